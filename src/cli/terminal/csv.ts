/** CSV as RFC 4180 defines it, in which a spreadsheet takes text for text. */
import { printable } from '../../shared/text.js';
import type { CliIo } from '../io.js';

export type CsvCell = string | number | boolean | Date | undefined;

/** Without a byte order mark, Excel reads UTF-8 in the machine's old code page. */
export const CSV_START = '\ufeff';

/** A formula, or something that may become a number, a date or a truth value. An apostrophe is marked too, so that marks can be removed. */
const NOT_READ_AS_TEXT =
  /^\s*[=+\-@'\d.#(]|^\s*(true|false|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[- ]?\d+)\s*$/i;

/** A spreadsheet that splits at semicolons ignores the quotes of a later cell, and begins a new cell there. */
const BEFORE_FORMULA = /;(?=[\s"]*[=+\-@'])/g;

/** By the title of each column. */
export type CsvColumns<Row> = Readonly<Record<string, (row: Row) => CsvCell>>;

/** A whole file, for `CliIo.stdoutBytes`: `stdout` would escape the byte order mark. */
export function csvFile<Row>(columns: CsvColumns<Row>, rows: readonly Row[]): Buffer {
  const lines = rows.map((row) => csvLine(Object.values(columns).map((cell) => cell(row))));
  return Buffer.from(CSV_START + csvLine(Object.keys(columns)) + lines.join(''));
}

/** Each page is printed before the next one is requested. Nothing is printed if the first one fails. */
export async function printCsvPages<Row>(
  io: CliIo,
  columns: CsvColumns<Row>,
  pages: AsyncIterable<readonly Row[]>,
): Promise<void> {
  let text = CSV_START + csvLine(Object.keys(columns));
  for await (const page of pages) {
    for (const row of page) text += csvLine(Object.values(columns).map((cell) => cell(row)));
    await io.stdoutBytes(Buffer.from(text));
    text = '';
  }
}

export function csvLine(cells: readonly CsvCell[]): string {
  return `${cells.map(csvCell).join(',')}\r\n`;
}

function csvCell(cell: CsvCell): string {
  if (cell instanceof Date) return cell.toISOString();
  if (typeof cell !== 'string') return String(cell ?? '');
  const text = printable(cell).replace(BEFORE_FORMULA, ";'");
  const marked = NOT_READ_AS_TEXT.test(text) ? `'${text}` : text;
  // Spreadsheets in many languages also split at a semicolon.
  return /[",;]/.test(marked) ? `"${marked.replaceAll('"', '""')}"` : marked;
}
