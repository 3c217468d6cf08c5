/** Aligned columns for terminals. Widths are counted in terminal cells: CJK characters and emoji take two. */
import { printable } from '../../shared/text.js';
import { type Paint, plain } from './style.js';

/** The package `string-width` knows more emoji, but it would add a fifth to the start of every command. */
const WIDE =
  /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe4f\uff00-\uff60\uffe0-\uffe6\u{1f300}-\u{1faff}\u{20000}-\u{3fffd}]/u;
const ZERO = /\p{Mark}|\p{Cf}/u;
const GAP = '  ';
/** A column is never made narrower than this or than its title. */
const WIDTH_MIN = 8;

export function displayWidth(text: string): number {
  let width = 0;
  for (const char of text) width += char < '\u0300' ? 1 : ZERO.test(char) ? 0 : WIDE.test(char) ? 2 : 1;
  return width;
}

export interface Column {
  readonly title: string;
  readonly align?: 'left' | 'right';
}

export interface TableLook {
  /** The width of the terminal; 0 (default) = no limit. */
  readonly columns?: number;
  readonly paint?: Paint;
}

function pad(text: string, width: number, align: Column['align']): string {
  const fill = ' '.repeat(Math.max(0, width - displayWidth(text)));
  return align === 'right' ? fill + text : text + fill;
}

function cut(text: string, width: number): string {
  if (displayWidth(text) <= width) return text;
  let kept = '';
  let used = 0;
  for (const char of text) {
    used += displayWidth(char);
    if (used > width - 1) break;
    kept += char;
  }
  return `${kept}…`;
}

/**
 * Writes a table in parts. The titles are written once, and columns only get wider. The pages of a long listing
 * therefore line up without being kept in memory.
 */
export class TableWriter {
  readonly #columns: readonly Column[];
  readonly #look: Required<TableLook>;
  #widths: number[];
  #begun = false;

  constructor(columns: readonly Column[], look: TableLook = {}) {
    this.#columns = columns;
    this.#look = { columns: look.columns ?? 0, paint: look.paint ?? plain };
    this.#widths = columns.map(({ title }) => displayWidth(title));
  }

  /** Returns the lines of these rows, each with '\n' at its end. The first call also returns the titles. */
  add(rows: readonly (readonly string[])[]): string {
    const cells = rows.map((row) => row.map(printable));
    this.#widths = this.#widths.map((width, at) =>
      cells.reduce((widest, row) => Math.max(widest, displayWidth(row[at] ?? '')), width),
    );
    if (this.#look.columns > 0) this.#fit(this.#look.columns);
    const titles = this.#begun
      ? ''
      : this.#line(
          this.#columns.map(({ title }) => title),
          plain,
        );
    this.#begun = true;
    return titles + cells.map((row) => this.#line(row, this.#look.paint)).join('');
  }

  #line(row: readonly string[], paint: Paint): string {
    const last = this.#columns.length - 1;
    const parts = this.#columns.map(({ align }, at) => {
      const width = this.#widths[at] ?? 0;
      const text = cut(row[at] ?? '', width);
      // The last column is not padded: spaces at the end could wrap the line.
      return paint(at === last && align !== 'right' ? text : pad(text, width, align));
    });
    return `${parts.join(GAP).trimEnd()}\n`;
  }

  /** Makes the widest column narrower until the line fits, or until every column has its minimum width. */
  #fit(columns: number): void {
    const least = this.#columns.map(({ title }) => Math.max(WIDTH_MIN, displayWidth(title)));
    let excess = this.#widths.reduce((sum, width) => sum + width + GAP.length, -GAP.length) - columns;
    while (excess > 0) {
      const widest = this.#widths.reduce(
        (best, width, at) =>
          width > (least[at] ?? 0) && (best < 0 || width > (this.#widths[best] ?? 0)) ? at : best,
        -1,
      );
      if (widest < 0) return;
      this.#widths[widest] = (this.#widths[widest] ?? 0) - 1;
      excess -= 1;
    }
  }
}

export function renderTable(
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
  look: TableLook = {},
): string {
  return new TableWriter(columns, look).add(rows);
}

/** Returns one line `name   value` for each field. */
export function renderFields(fields: readonly (readonly [name: string, value: string])[]): string {
  const width = Math.max(...fields.map(([name]) => displayWidth(name)));
  return fields
    .map(([name, value]) => `${pad(name, width, 'left')}${GAP}${printable(value)}`.trimEnd() + '\n')
    .join('');
}
