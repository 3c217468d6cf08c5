/**
 * Parses JSON that a person wrote. `JSON.parse` does not serve here: its messages quote the text, which may be a secret in the wrong
 * file, they often have no position, and it silently drops the first of two equal fields.
 */
import { FileProblem, requireUnicode } from './user-file.js';

const DEPTH_MAX = 64;
/** Each costs up to 300 bytes of memory. This leaves 30 for each principal of the largest access file. */
const VALUES_MAX = 300_000;
const LITERAL = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

/** For each parsed object, the line of each field. The key `undefined` has the line of the opening brace. */
const LINES = new WeakMap<object, ReadonlyMap<string | undefined, number>>();

/** `text`: from `decodeText`. Throws {@link FileProblem} with the cause, the line and the column. */
export function parseJson(text: string): unknown {
  requireUnicode(text);
  if (text.trim() === '') throw new FileProblem('is not JSON: it is empty');
  return new Parser(text).document();
}

/** The line of a field in an object from {@link parseJson}; the line of the object if it has no such field. */
export function lineOf(object: object, field?: string): number | undefined {
  const lines = LINES.get(object);
  return lines?.get(field) ?? lines?.get(undefined);
}

class Parser {
  readonly #text: string;
  #at = 0;
  #line = 1;
  #lineStart = 0;
  #values = 0;

  constructor(text: string) {
    this.#text = text;
  }

  document(): unknown {
    const value = this.#value(0);
    if (this.#next() !== '') throw this.#expected('the end of the file');
    return value;
  }

  #value(depth: number): unknown {
    if (depth > DEPTH_MAX) throw this.#problem(`it is nested more than ${DEPTH_MAX} levels deep`);
    if (++this.#values > VALUES_MAX)
      throw new FileProblem(`is too large: it has more than ${VALUES_MAX} values`);
    const next = this.#next();
    if (next === '{') return this.#object(depth);
    if (next === '"') return this.#string();
    if (next === '[') {
      const items: unknown[] = [];
      this.#each(']', () => items.push(this.#value(depth + 1)));
      return items;
    }
    LITERAL.lastIndex = this.#at;
    const literal = LITERAL.exec(this.#text)?.[0];
    if (literal === undefined) throw this.#expected('a value');
    this.#at += literal.length;
    return JSON.parse(literal);
  }

  #object(depth: number): object {
    const lines = new Map<string | undefined, number>([[undefined, this.#line]]);
    const fields: [string, unknown][] = [];
    this.#each('}', () => {
      if (this.#next() !== '"') throw this.#expected('the name of a field in double quotes');
      const name = this.#string();
      if (lines.has(name)) throw this.#problem(`this field repeats the field in line ${lines.get(name)}`);
      lines.set(name, this.#line);
      if (this.#next() !== ':') throw this.#expected('a colon');
      this.#at++;
      fields.push([name, this.#value(depth + 1)]);
    });
    const object = Object.fromEntries(fields);
    LINES.set(object, lines);
    return object;
  }

  /** Reads from an opening bracket to `close`. */
  #each(close: string, item: () => void): void {
    this.#at++;
    while (this.#next() !== close) {
      item();
      if (this.#next() === close) break;
      if (this.#next() !== ',') throw this.#expected(`a comma or ${close}`);
      this.#at++;
      if (this.#next() === close) throw this.#problem(`there is a comma before ${close}`);
    }
    this.#at++;
  }

  #string(): string {
    const text = this.#text;
    let end = this.#at + 1;
    for (; text[end] !== '"'; end += text[end] === '\\' ? 2 : 1)
      if (end >= text.length || text[end] === '\n') throw this.#problem('a text has no closing quote');
    try {
      const value = JSON.parse(text.slice(this.#at, end + 1)) as string;
      this.#at = end + 1;
      return value;
    } catch {
      throw this.#problem('a text has a control character, or a backslash that must be doubled');
    }
  }

  /** Skips white space. Returns the next character, or '' at the end. */
  #next(): string {
    for (; ; this.#at++) {
      const char = this.#text.charAt(this.#at);
      if (char === '\n') {
        this.#line++;
        this.#lineStart = this.#at + 1;
      } else if (char !== ' ' && char !== '\t' && char !== '\r') return char;
    }
  }

  #expected(what: string): FileProblem {
    const found = this.#next();
    if (found === '') return this.#problem(`the file ends before ${what}`);
    if (found === '/' || found === '#') return this.#problem('JSON has no comments');
    if (/['\u2018-\u201f]/.test(found)) return this.#problem('quotes must be straight double quotes');
    if (/[\s\p{C}]/u.test(found)) {
      const code = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
      return this.#problem(`there is an invisible character, U+${code}`);
    }
    return this.#problem(`expected ${what}`);
  }

  #problem(cause: string): FileProblem {
    return new FileProblem(
      `is not JSON: ${cause} (line ${this.#line}, column ${this.#at - this.#lineStart + 1})`,
    );
  }
}
