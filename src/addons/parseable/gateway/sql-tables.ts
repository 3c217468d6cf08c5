/**
 * Finds the tables that a statement reads, in one pass over its tokens for each dialect. Pure. A parser is not needed for that, and would
 * give any client ways to keep the gateway busy.
 *
 * - A table is named after FROM or JOIN, or after a comma or an opening parenthesis among the tables of a FROM. In a statement such as
 *   DESCRIBE or COPY, every name before its query counts.
 * - Of a qualified name, the last part counts.
 * - A name from a WITH hides the table, from the end of its definition to the end of its query. With RECURSIVE it does so from the UNION
 *   in its definition on.
 * - Almost any keyword can also be a column or an alias. One word is therefore enough to expect a table, but it takes a pair of words
 *   that has no other meaning to stop expecting tables.
 */
import { DIALECTS, sqlTokens, type SqlToken } from './sql-tokens.js';

/** The text between two brackets, or the whole statement. */
interface Level {
  /** `start`: no query has begun, as among the arguments of `extract(year from x)`. `rest`: any other part of a query. */
  clause: 'start' | 'statement' | 'with' | 'from' | 'rest';
  /** The names that it hides. */
  readonly defined: string[];
  /** The name that its WITH is defining. */
  defining?: string | undefined;
  isRecursive?: boolean;
  /** This level is the query of a definition in the level around it. */
  readonly isDefinition: boolean;
  /** The name of that definition, if it is recursive. */
  readonly ownName?: string | undefined;
  hidesOwnName?: boolean;
  /** The last brackets in this level were those of DISTINCT ON, which are not an operand. */
  isAfterDistinctOn?: boolean;
}

/** Parseable refuses a statement with more than about 50 levels. Beyond this limit every name counts, and no more levels are kept. */
const LEVELS_MAX = 1_000;
const TOKENS_BEHIND = 7;
const TOKENS_AHEAD = 2;
const NO_TOKEN: SqlToken = { kind: 'other', text: '' };

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));
const STATEMENTS_ABOUT_A_TABLE = words('describe desc copy show insert update delete truncate create drop');
const SET_OPERATORS = words('union except intersect minus');
/** `name` is the end of `union by name`. */
const BEFORE_QUERY = words('( union except intersect minus all distinct name');
const BEFORE_BY = words('group order cluster distribute sort');
/** After these words, `is` is a column or a window. Parseable does not execute the other forms that its parser knows, such as TOP. */
const BEFORE_OPERAND = words('all distinct not and or xor like ilike rlike regexp to div over');

/** A table may occur several times. The search goes only as far as the caller reads. */
export function* tablesOf(sql: string): Generator<string, void, undefined> {
  for (const dialect of DIALECTS) {
    const finder = new TableFinder(sqlTokens(sql, dialect));
    while (finder.advance()) {
      const table = finder.take();
      if (table !== undefined) yield table;
    }
  }
}

class TableFinder {
  readonly #tokens: Iterator<SqlToken, void>;
  /** The present token and its neighbours. */
  readonly #window = new Array<SqlToken>(TOKENS_BEHIND + 1 + TOKENS_AHEAD).fill(NO_TOKEN);
  /** For each name, how many open levels define it. */
  readonly #hidden = new Map<string, number>();
  readonly #outer: Level[] = [];
  #level: Level = { clause: 'start', defined: [], isDefinition: false };
  #expectsTable = false;

  constructor(tokens: Iterator<SqlToken, void>) {
    this.#tokens = tokens;
    for (let read = 0; read < TOKENS_AHEAD; read++) this.advance();
  }

  /** False: the text has ended. */
  advance(): boolean {
    this.#window.shift();
    this.#window.push(this.#tokens.next().value ?? NO_TOKEN);
    return this.#token(0) !== NO_TOKEN;
  }

  /** Returns the table that the present token shows, if any. */
  take(): string | undefined {
    const expectsTable = this.#expectsTable;
    this.#expectsTable = false;
    const { kind, text } = this.#token(0);
    if (this.#outer.length >= LEVELS_MAX) return kind === 'other' ? undefined : text;
    if (kind === 'other') {
      this.#takeSign(text, expectsTable);
      return undefined;
    }
    // Any word is a name after a dot.
    const word = this.#word(-1) === '.' ? '' : this.#word(0);
    if (SET_OPERATORS.has(word) && this.#level.ownName !== undefined && !expectsTable)
      return this.#takeInRecursion(this.#level.ownName);
    if (this.#takeKeyword(word, expectsTable)) return undefined;
    if (expectsTable) return this.#takeTable();
    if (this.#level.clause === 'with') this.#takeInWith(word);
    return this.#level.clause === 'statement' ? text : undefined;
  }

  /** Counted from the present token. */
  #token(offset: number): SqlToken {
    return this.#window[TOKENS_BEHIND + offset] ?? NO_TOKEN;
  }

  /** A keyword or a sign. Text in quotes is neither. */
  #word(offset: number): string {
    const { kind, text } = this.#token(offset);
    return kind === 'quoted' ? '"' : text;
  }

  #takeSign(sign: string, expectsTable: boolean): void {
    if (sign === '(' || sign === '[' || sign === '{') this.#open(expectsTable);
    else if (sign === ')' || sign === ']' || sign === '}') this.#close();
    else if (sign === ',') this.#expectsTable = this.#level.clause === 'from';
    else if (sign === '.') this.#expectsTable = expectsTable;
  }

  /** False: the word is a name, or has no bearing on tables. */
  #takeKeyword(word: string, expectsTable: boolean): boolean {
    const level = this.#level;
    const before = this.#word(-1);
    if ((word === 'from' || word === 'join') && this.#endsComparison(-1)) return false;
    const isBeforeQuery = level.clause === 'start' || level.clause === 'statement';
    if (word === 'select' || (word === 'values' && this.#word(1) === '(')) {
      if (level.clause !== 'from' || BEFORE_QUERY.has(before)) level.clause = 'rest';
    } else if (word === 'by') {
      if (level.clause === 'from' && BEFORE_BY.has(before)) level.clause = 'rest';
    } else if (word === 'from') {
      if (!this.#beginsTables()) return true;
      level.clause = 'from';
      this.#expectsTable = true;
    } else if (
      (word === 'join' && before !== ',') ||
      (word === 'apply' && !expectsTable && level.clause === 'from')
    )
      this.#expectsTable = true;
    else if (word === 'with' && (isBeforeQuery || before === '(')) level.clause = 'with';
    else if (level.clause === 'start' && this.#outer.length === 0 && STATEMENTS_ABOUT_A_TABLE.has(word))
      level.clause = 'statement';
    else return false;
    return true;
  }

  /** For a FROM. */
  #beginsTables(): boolean {
    const isFirst = this.#word(-1) === '(' || this.#token(-1) === NO_TOKEN;
    if (this.#level.clause === 'start' && !isFirst) return false;
    if (this.#token(1).kind === 'other' && this.#word(1) !== '(') return false;
    return !this.#endsComparison(0);
  }

  /** Whether this token is the last word of IS DISTINCT FROM. */
  #endsComparison(offset: number): boolean {
    if (this.#word(offset) !== 'from' || this.#word(offset - 1) !== 'distinct') return false;
    const is = offset - (this.#word(offset - 2) === 'not' ? 3 : 2);
    return this.#word(is) === 'is' && this.#endsOperand(is - 1);
  }

  #endsOperand(offset: number): boolean {
    const word = this.#word(offset);
    if (word === ')') return this.#level.isAfterDistinctOn !== true;
    if (word === 'select' || word === 'from') return this.#mustBeName(offset);
    return this.#token(offset).kind === 'other' ? /[\d\]}]/.test(word) : !BEFORE_OPERAND.has(word);
  }

  /** At the start of a selected item, or after a dot, neither a query nor the end of IS DISTINCT FROM can stand. */
  #mustBeName(offset: number): boolean {
    const before = this.#word(offset - 1);
    return before === 'distinct'
      ? this.#word(offset - 2) === 'select'
      : [',', '.', 'select'].includes(before);
  }

  #open(expectsTable: boolean): void {
    const outer = this.#level;
    const isDefinition = outer.clause === 'with' && ['as', 'materialized'].includes(this.#word(-1));
    const ownName = isDefinition && outer.isRecursive === true ? outer.defining : undefined;
    outer.isAfterDistinctOn = this.#word(-1) === 'on' && this.#word(-2) === 'distinct';
    this.#outer.push(outer);
    this.#level = { clause: expectsTable ? 'from' : 'start', defined: [], isDefinition, ownName };
    this.#expectsTable = expectsTable;
  }

  #close(): void {
    const { defined, isDefinition } = this.#level;
    const outer = this.#outer.pop();
    if (outer === undefined) return;
    for (const name of defined) this.#hidden.set(name, (this.#hidden.get(name) ?? 0) - 1);
    this.#level = outer;
    if (isDefinition && outer.defining !== undefined) this.#define(outer.defining);
  }

  #takeInWith(word: string): void {
    if (word === 'recursive' && this.#word(-1) === 'with') this.#level.isRecursive = true;
    else if (['with', 'recursive', ','].includes(this.#word(-1))) this.#level.defining = this.#token(0).text;
  }

  /** For a set operator. Only the part after the last UNION reads the definition itself, so a further operator exposes the table. */
  #takeInRecursion(name: string): string | undefined {
    if (this.#level.hidesOwnName === true) return name;
    const next = ['all', 'distinct'].includes(this.#word(1)) ? this.#word(2) : this.#word(1);
    this.#level.hidesOwnName = this.#word(0) === 'union' && (next === 'select' || next === '(');
    if (this.#level.hidesOwnName) this.#define(name);
    return undefined;
  }

  #define(name: string): void {
    this.#level.defined.push(name);
    this.#hidden.set(name, (this.#hidden.get(name) ?? 0) + 1);
  }

  #takeTable(): string | undefined {
    const next = this.#word(1);
    this.#expectsTable = next === '.';
    const isFunctionOrWindow = next === '(' || (next === 'as' && this.#word(2) === '(');
    if (next === '.' || isFunctionOrWindow) return undefined;
    const { text } = this.#token(0);
    const isHidden = this.#word(-1) !== '.' && (this.#hidden.get(text) ?? 0) > 0;
    return isHidden ? undefined : text;
  }
}
