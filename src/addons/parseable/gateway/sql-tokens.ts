/**
 * Splits SQL into tokens by the rules of the dialects in which Parseable executes it. Pure, and linear in the length of the text. Text
 * that is not valid gives some tokens too: Parseable refuses it anyway.
 */

export interface SqlToken {
  /** `word`: a keyword or a name without quotes. `quoted`: in any quotes, because a table's name may also have those of a string. */
  readonly kind: 'word' | 'quoted' | 'other';
  /** A word is in lower case, as far as it is ASCII. Quotes are removed. */
  readonly text: string;
}

/** The patterns are sticky, and have no repeated group, which would need memory for each repetition. */
export interface Dialect {
  /** White space, or a comment to the end of the line. */
  readonly blank: RegExp;
  readonly word: RegExp;
  /** Whether the contents of a comment that begins with `/*!` are executed. */
  readonly hasHints: boolean;
}

export const DIALECTS: readonly Dialect[] = [
  // Parseable 3 executes DataFusion's dialect for PostgreSQL. Every character outside ASCII is a letter there.
  {
    blank: /[\t-\r ]+|--[^\r\n]*/y,
    word: /[A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*/y,
    hasHints: false,
  },
  // Parseable 2 executes the generic one.
  {
    blank: /\p{White_Space}+|--[^\n]*/uy,
    word: /[\p{Alphabetic}_#@][\p{Alphabetic}\d_#@$]*/uy,
    hasHints: true,
  },
];

const OPENING = /\/\*|[exEX]?'|["`]|\$[\p{Alphabetic}\p{N}_]*\$/uy;
const HINT = /\/\*!\d*/y;
/** A word may follow a number without a space. */
const NUMBER = /0x[\da-fA-F_]*|(?:\d[\d_]*\.?|\.\d)[\d_]*(?:[eE][+-]?\d[\d_]*)?L?/y;

export function* sqlTokens(sql: string, dialect: Dialect): Generator<SqlToken, void, undefined> {
  let at = 0;
  const take = (pattern: RegExp): boolean => {
    pattern.lastIndex = at;
    if (!pattern.test(sql)) return false;
    at = pattern.lastIndex;
    return true;
  };
  let isInHint = false;
  while (at < sql.length) {
    const start = at;
    if (take(dialect.blank)) continue;
    if (isInHint && sql.startsWith('*/', at)) {
      isInHint = false;
      at += 2;
    } else if (dialect.hasHints && take(HINT)) isInHint = true;
    else if (take(OPENING)) {
      const opening = sql.slice(start, at);
      if (opening === '/*') {
        at = afterComment(sql, at);
        continue;
      }
      const closing = opening.startsWith('$') ? opening : opening.slice(-1);
      const end = closingAt(sql, at, closing, opening.length > closing.length);
      yield { kind: 'quoted', text: sql.slice(at, end) };
      at = end + closing.length;
    } else if (take(dialect.word))
      yield { kind: 'word', text: sql.slice(start, at).replace(/[A-Z]+/g, (upper) => upper.toLowerCase()) };
    else {
      if (!take(NUMBER)) at += 1;
      yield { kind: 'other', text: sql.slice(start, at) };
    }
  }
}

/** Comments can be nested. */
function afterComment(sql: string, from: number): number {
  let at = from;
  for (let depth = 1; depth > 0 && at < sql.length;) {
    const step = sql.startsWith('/*', at) ? 1 : sql.startsWith('*/', at) ? -1 : 0;
    depth += step;
    at += step === 0 ? 1 : 2;
  }
  return at;
}

/** A quote that is doubled does not close. `hasEscapes`: nor does one after a backslash. */
function closingAt(sql: string, from: number, closing: string, hasEscapes: boolean): number {
  if (closing.length > 1) return sql.includes(closing, from) ? sql.indexOf(closing, from) : sql.length;
  for (let at = from; at < sql.length; at++) {
    if (sql[at] === closing && sql[at + 1] !== closing) return at;
    if (sql[at] === closing || (hasEscapes && sql[at] === '\\')) at++;
  }
  return sql.length;
}
