/**
 * Reads a file of `NAME=value` lines by the rules of systemd's EnvironmentFile=, which Parseable's own units use. No variable is
 * expanded. A line may also begin with `export`. No message quotes a value.
 */
import { FILE_BYTES_MAX, FileProblem, requireUnicode } from './user-file.js';

/** A value in quotes may have several lines. So may any other, with a backslash at the end of a line. */
const ASSIGNMENT =
  /(?<![^\n])[^\S\n]*(?:export[^\S\n]+)?(\w+)[^\S\n]*=([^\S\n]*)(?:'((?:[^']|'\\'')*)'|"((?:[^"\\]|\\[^])*)")?((?:[^\n\\]|\\[^]?)*)/g;
/** The lines after an open quote are read again. Without a limit, that could take quadratic time. */
const CHARACTERS_READ_MAX = 4 * FILE_BYTES_MAX;

/** Returns the variables that the caller uses. Throws FileProblem, but never for the line of another variable. */
export function parseVariables(text: string, isUsed: (name: string) => boolean): Record<string, string> {
  const found: Record<string, string> = {};
  const assignments = new RegExp(ASSIGNMENT);
  let line = 1;
  let countedTo = 0;
  let charactersRead = 0;
  for (let match = assignments.exec(text); match !== null; match = assignments.exec(text)) {
    charactersRead += match[0].length;
    if (charactersRead > CHARACTERS_READ_MAX)
      throw new FileProblem('has too many values that continue in the next line');
    const [, name = '', space = '', single, double, rest = ''] = match;
    // Parseable writes an apostrophe into its own file as a shell needs it.
    const quoted = single?.replaceAll("'\\''", "'") ?? double?.replace(/\\(["\\`$])|\\\n/g, '$1');
    const hasTextAfterQuote = quoted !== undefined && !/^(\s+#.*|\s*)$/.test(rest);
    if (!isUsed(name)) {
      // A quote that was left open must not hide the lines up to the next quote.
      if (hasTextAfterQuote) assignments.lastIndex = match.index + 1;
      continue;
    }
    line += text.slice(countedTo, match.index).split('\n').length - 1;
    countedTo = match.index;
    const problem = (what: string): FileProblem => new FileProblem(`has ${what} in line ${line} (${name})`);
    if (hasTextAfterQuote) throw problem('text after the closing quote');
    if (quoted === undefined && /^["']/.test(rest)) throw problem('a quote that is not closed');
    // systemd and Docker take it for a part of the value, a shell and Compose for a comment.
    if (quoted === undefined && /\s#/.test(space + rest))
      throw new FileProblem(
        `has a '#' in line ${line} (${name}) that may begin a comment; remove the comment, or put the value in quotes`,
      );
    found[name] = quoted ?? rest.trim().replace(/\\(.)|\\\n/g, '$1');
    requireUnicode(found[name], line);
  }
  return found;
}
