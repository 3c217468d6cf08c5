/**
 * Parses JSON that a person wrote. `JSON.parse` does not serve here: its messages quote the text, which may be a secret in the wrong
 * file, they often have no position, and it silently drops the first of two equal fields.
 */
import { printParseErrorCode, visit } from 'jsonc-parser';
import { FileProblem, requireUnicode } from '../../shared/user-file.js';

const DEPTH_MAX = 64;
/** Each costs up to 300 bytes of memory. This leaves 30 for each principal of the largest access file. */
const VALUES_MAX = 300_000;

const CAUSES: Readonly<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidSymbol: 'a text must be in straight double quotes',
  InvalidNumberFormat: 'a number is not valid',
  PropertyNameExpected: 'expected the name of a field in double quotes',
  ValueExpected: 'expected a value',
  ColonExpected: 'expected a colon',
  CommaExpected: 'expected a comma',
  CloseBraceExpected: 'the file ends before }',
  CloseBracketExpected: 'the file ends before ]',
  EndOfFileExpected: 'expected the end of the file',
  InvalidCommentToken: 'JSON has no comments',
  UnexpectedEndOfComment: 'JSON has no comments',
  UnexpectedEndOfString: 'a text has no closing quote',
  UnexpectedEndOfNumber: 'a number is incomplete',
  InvalidUnicode: 'a text has a backslash that must be doubled',
  InvalidEscapeCharacter: 'a text has a backslash that must be doubled',
  InvalidCharacter: 'a text has a control character',
  '<unknown ParseErrorCode>': 'the syntax is not valid',
};

/** For each parsed object, the line of each field. The key `undefined` has the line of the opening brace. */
const LINES = new WeakMap<object, ReadonlyMap<string | undefined, number>>();

/** An object or a list whose end has not been read yet. */
interface Container {
  readonly values: unknown[];
  /** The line of each field, in the order of `values`. Empty for a list. */
  readonly lines: Map<string | undefined, number>;
  readonly firstLine: number;
}

/** `text`: from `decodeText`. Throws {@link FileProblem} with the cause, the line and the column. */
export function parseJson(text: string): unknown {
  requireUnicode(text);
  if (text.trim() === '') throw new FileProblem('is not JSON: it is empty');
  const outer: Container[] = [];
  let current: Container = { values: [], lines: new Map(), firstLine: 1 };
  let valueCount = 0;
  const add = (value: unknown): void => {
    if (++valueCount > VALUES_MAX)
      throw new FileProblem(`is too large: it has more than ${VALUES_MAX} values`);
    current.values.push(value);
  };
  const begin = (_offset: number, _length: number, line: number, column: number): void => {
    if (outer.push(current) > DEPTH_MAX)
      throw notJson(`it is nested more than ${DEPTH_MAX} levels deep`, line, column);
    current = { values: [], lines: new Map(), firstLine: line + 1 };
  };
  const end = (value: unknown): void => {
    current = outer.pop() ?? current;
    add(value);
  };
  visit(
    text,
    {
      onLiteralValue: add,
      onArrayBegin: begin,
      onArrayEnd: () => end(current.values),
      onObjectBegin: begin,
      onObjectProperty: (name, _offset, _length, line, column) => {
        const earlier = current.lines.get(name);
        if (earlier !== undefined)
          throw notJson(`this field repeats the field in line ${earlier}`, line, column);
        current.lines.set(name, line + 1);
      },
      onObjectEnd: () => end(objectOf(current)),
      onError: (code, offset, length, line, column) => {
        throw notJson(commonMistake(text, offset, length) ?? CAUSES[printParseErrorCode(code)], line, column);
      },
    },
    { disallowComments: true },
  );
  return current.values[0];
}

/** The line of a field in an object from {@link parseJson}; the line of the object if it has no such field. */
export function lineOf(object: object, field?: string): number | undefined {
  const lines = LINES.get(object);
  return lines?.get(field) ?? lines?.get(undefined);
}

function objectOf({ values, lines, firstLine }: Container): object {
  const object = Object.fromEntries(
    Array.from(lines.keys(), (name, at) => [String(name), values[at]] as const),
  );
  LINES.set(object, lines.set(undefined, firstLine));
  return object;
}

/** Names the mistakes that the parser's code for this token would not explain. */
function commonMistake(text: string, offset: number, length: number): string | undefined {
  const token = text.slice(offset, offset + length);
  if (token.startsWith('#')) return CAUSES.InvalidCommentToken;
  if (/^[\]}]/.test(token) && text.slice(0, offset).trimEnd().endsWith(','))
    return `there is a comma before ${token}`;
  const invisible = /^["/]/.test(token) ? undefined : /[\s\p{C}]/u.exec(token)?.[0].codePointAt(0);
  if (invisible === undefined) return undefined;
  return `there is an invisible character, U+${invisible.toString(16).toUpperCase().padStart(4, '0')}`;
}

/** The parser counts lines and columns from 0. */
function notJson(cause: string, line: number, column: number): FileProblem {
  return new FileProblem(`is not JSON: ${cause} (line ${line + 1}, column ${column + 1})`);
}
