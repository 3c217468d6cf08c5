/**
 * Splits SQL into tokens by the rules of the dialect in which Parseable executes it, the generic one of DataFusion. Pure, and linear
 * in the length of the text. Text that is not valid gives some tokens too: Parseable refuses it anyway.
 */

export interface SqlToken {
  /** `word`: a keyword or a name without quotes. `quoted`: in any quotes, because a table's name may also have those of a string. */
  readonly kind: 'word' | 'quoted' | 'other';
  /** A word is in lower case, as far as it is ASCII. Quotes are removed. */
  readonly text: string;
}

/** A longer token comes before its own beginning. */
const TOKEN =
  /(?<blank>\s+|--[^\n]*)|(?<opening>\/\*!\d*|\/\*|[ex]?'|["`]|\$[\p{Alphabetic}\d_]*\$)|(?<word>[\p{Alphabetic}_#@][\p{Alphabetic}\d_#@$]*)|\d+(?:\.\d*)?(?:e[+-]?\d+)?|[^]/iuy;

export function* sqlTokens(sql: string): Generator<SqlToken, void, undefined> {
  // The contents of a comment that begins with `/*!` are executed.
  let isInHint = false;
  for (let at = 0; at < sql.length;) {
    if (isInHint && sql.startsWith('*/', at)) {
      isInHint = false;
      at += 2;
      continue;
    }
    TOKEN.lastIndex = at;
    const { 0: text = '', groups: { blank, opening, word } = {} } = TOKEN.exec(sql) ?? { groups: undefined };
    at += text.length;
    if (word !== undefined)
      yield { kind: 'word', text: word.replace(/[A-Z]+/g, (upper) => upper.toLowerCase()) };
    else if (opening === undefined) {
      if (blank === undefined) yield { kind: 'other', text };
    } else if (opening.startsWith('/*!')) isInHint = true;
    else if (opening === '/*') at = afterComment(sql, at);
    else {
      const closing = opening.startsWith('$') ? opening : opening.slice(-1);
      const end = closingAt(sql, at, closing, opening.length > closing.length);
      yield { kind: 'quoted', text: sql.slice(at, end) };
      at = end + closing.length;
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
