/**
 * Finds the tables that a query reads, in one pass over its tokens. Pure. A parser is not needed for that, and would give any client
 * ways to keep the gateway busy.
 *
 * - A table is named after FROM, JOIN, DESCRIBE or COPY, or after a comma or an opening parenthesis among the tables of a FROM.
 * - Of a qualified name, the last part counts.
 * - A name from a WITH hides the table, from the end of its definition to the end of its query. With RECURSIVE it does so within its definition too.
 */
import { sqlTokens, type SqlToken } from './sql-tokens.js';

/** The text between two brackets, or the whole statement. */
interface Level {
  /** `arguments`: of a function that has FROM among them. */
  clause: 'start' | 'with' | 'from' | 'arguments' | 'other';
  /** The names that its WITH has defined so far. */
  readonly defined: Set<string>;
  /** The name that its WITH is defining. */
  defining?: string | undefined;
  isRecursive?: boolean;
  /** This level is the query of a definition in the level around it. */
  readonly isDefinition: boolean;
}

const FUNCTIONS_WITH_FROM = new Set(['extract', 'substring', 'substr', 'trim', 'overlay']);
const STATEMENTS_ABOUT_A_TABLE = new Set(['describe', 'desc', 'copy']);
/** Commas after these words separate something other than tables. */
const OTHER_LISTS = new Set(['select', 'by']);

export function tablesOf(sql: string): ReadonlySet<string> {
  return new TableFinder([...sqlTokens(sql)]).find();
}

class TableFinder {
  readonly #tokens: readonly SqlToken[];
  readonly #tables = new Set<string>();
  /** For each name, how many open levels define it. */
  readonly #hidden = new Map<string, number>();
  readonly #outer: Level[] = [];
  #level: Level = { clause: 'start', defined: new Set(), isDefinition: false };
  #at = 0;

  constructor(tokens: readonly SqlToken[]) {
    this.#tokens = tokens;
  }

  find(): ReadonlySet<string> {
    for (let expectsTable = false; this.#at < this.#tokens.length; this.#at++)
      expectsTable = this.#take(expectsTable);
    return this.#tables;
  }

  /** True: the next token may name a table. */
  #take(expectsTable: boolean): boolean {
    const level = this.#level;
    const word = this.#word(0);
    if (word === '(' || word === '[' || word === '{') return this.#open(expectsTable);
    if (word === ')' || word === ']' || word === '}') return this.#close();
    if (word === ',') return level.clause === 'from';
    // Any word is a name there.
    if (!expectsTable && (this.#word(-1) === '.' || this.#word(-1) === 'as')) return false;
    if (word === 'from') return this.#from();
    if (OTHER_LISTS.has(word) || (word === 'values' && this.#word(1) === '(')) level.clause = 'other';
    else if (word === 'with' && this.#beginsQuery()) level.clause = 'with';
    else if (level.clause === 'with') this.#takeInWith(word);
    else if (expectsTable) this.#takeTable();
    else if (level.clause === 'start' && this.#outer.length === 0) return STATEMENTS_ABOUT_A_TABLE.has(word);
    else return word === 'join' || (word === 'apply' && level.clause === 'from');
    return false;
  }

  /** A keyword or a sign, counted from the present token. Text in quotes is neither. */
  #word(offset: number): string {
    const token = this.#tokens[this.#at + offset];
    return token === undefined || token.kind === 'quoted' ? '' : token.text;
  }

  #beginsQuery(): boolean {
    return this.#level.clause === 'start' || this.#word(-1) === '(';
  }

  #from(): boolean {
    const isComparison = this.#word(-1) === 'distinct' && ['is', 'not'].includes(this.#word(-2));
    if (isComparison || this.#level.clause === 'arguments') return false;
    this.#level.clause = 'from';
    return true;
  }

  #open(expectsTable: boolean): boolean {
    const before = this.#word(-1);
    const isDefinition = this.#level.clause === 'with' && (before === 'as' || before === 'materialized');
    const clause = expectsTable ? 'from' : FUNCTIONS_WITH_FROM.has(before) ? 'arguments' : 'start';
    if (isDefinition && this.#level.isRecursive === true) this.#define(this.#level);
    this.#outer.push(this.#level);
    this.#level = { clause, defined: new Set(), isDefinition };
    return expectsTable;
  }

  #close(): boolean {
    const { defined, isDefinition } = this.#level;
    const outer = this.#outer.pop();
    if (outer === undefined) return false;
    for (const name of defined) this.#hidden.set(name, (this.#hidden.get(name) ?? 0) - 1);
    this.#level = outer;
    if (isDefinition) this.#define(outer);
    return false;
  }

  #takeInWith(word: string): void {
    if (word === 'recursive' && this.#word(-1) === 'with') this.#level.isRecursive = true;
    else if (['with', 'recursive', ','].includes(this.#word(-1)))
      this.#level.defining = this.#tokens[this.#at]?.text;
  }

  #define({ defining, defined }: Level): void {
    if (defining === undefined || defined.has(defining)) return;
    defined.add(defining);
    this.#hidden.set(defining, (this.#hidden.get(defining) ?? 0) + 1);
  }

  #takeTable(): void {
    const first = this.#at;
    while (this.#word(1) === '.') this.#at += 2;
    const name = this.#tokens[this.#at];
    const isFunctionOrWindow = this.#word(1) === '(' || (this.#word(1) === 'as' && this.#word(2) === '(');
    if (name === undefined || name.kind === 'other' || isFunctionOrWindow) return;
    const isHidden = this.#at === first && (this.#hidden.get(name.text) ?? 0) > 0;
    if (!isHidden) this.#tables.add(name.text);
  }
}
