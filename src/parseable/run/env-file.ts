/**
 * Reads Parseable's settings from its env file, by the rules of systemd's EnvironmentFile=, which Parseable's own units use. No
 * variable is expanded. A line may also begin with `export`. No message quotes a value.
 */
import { decodeText, FileProblem, requireUnicode } from '../../shared/user-file.js';

/** Parseable's own variables, and those that the libraries for object stores read. */
const WANTED = /^(P_|AWS_|AZURE_|S3_PROXY_URL$)/;
/** A value in quotes may have several lines. So may any other, with a backslash at the end of a line. */
const ASSIGNMENT =
  /^[^\S\n]*(?:export[^\S\n]+)?(\w+)[^\S\n]*=([^\S\n]*)(?:'([^']*)'|"((?:[^"\\]|\\[^])*)")?((?:[^\n\\]|\\[^]?)*)/gm;

/** Throws FileProblem. */
export function parseEnvFile(bytes: Buffer): Record<string, string> {
  const text = decodeText(bytes);
  const found: Record<string, string> = {};
  let line = 1;
  let countedTo = 0;
  for (const match of text.matchAll(ASSIGNMENT)) {
    const [, name = '', space = '', single, double, rest = ''] = match;
    if (!WANTED.test(name)) continue;
    line += text.slice(countedTo, match.index).split('\n').length - 1;
    countedTo = match.index;
    const problem = (what: string) => new FileProblem(`has ${what} in line ${line} (${name})`);
    const quoted = single ?? double?.replace(/\\(["\\`$])|\\\n/g, '$1');
    if (quoted !== undefined && !/^(\s+#.*|\s*)$/.test(rest)) throw problem('text after the closing quote');
    if (quoted === undefined && /^["']/.test(rest)) throw problem('a quote that is not closed');
    // systemd and Docker take it for a part of the value, a shell and Compose for a comment.
    if (quoted === undefined && /\s#/.test(space + rest))
      throw new FileProblem(
        `has a '#' in line ${line} (${name}) that may begin a comment; remove the comment, or put the value in quotes`,
      );
    found[name] = quoted ?? rest.trim().replace(/\\(.)|\\\n/g, '$1');
    requireUnicode(found[name], line);
  }
  if (!Object.keys(found).some((name) => name.startsWith('P_')))
    throw new FileProblem("has none of Parseable's settings, which are lines such as P_USERNAME=admin");
  return found;
}
