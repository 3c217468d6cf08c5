/** Prints answers and lists, as text or as JSON. */
import { printable } from '../../shared/text.js';
import { type CliIo, tableColumns } from '../io.js';
import { paintFor } from './style.js';
import { type Column, type TableLook, TableWriter } from './table.js';

export function tableLook(io: CliIo): TableLook {
  return { columns: tableColumns(io), paint: paintFor(io) };
}

/** Prints the one answer of a command: `json` with indentation, or the text. */
export function printAnswer(
  io: CliIo,
  { output }: { readonly output: 'table' | 'json' },
  json: unknown,
  text: () => string,
): void {
  io.stdout(output === 'json' ? jsonDocument(json) : text());
}

export function jsonDocument(json: unknown): string {
  return `${JSON.stringify(json, undefined, 2)}\n`;
}

/** For output with one JSON document on each line. */
export function jsonLine(json: unknown): string {
  return `${JSON.stringify(json)}\n`;
}

export interface ListFormat<Item> {
  readonly columns: readonly Column[];
  readonly row: (item: Item) => readonly string[];
}

/**
 * Each page is printed before the next one is requested, so that memory does not grow with the list. JSON output has one object on each
 * line. A table has its titles even if the list is empty.
 */
export async function printPages<Item>(
  io: CliIo,
  output: 'table' | 'json',
  pages: AsyncIterable<readonly Item[]> | Iterable<readonly Item[]>,
  { columns, row }: ListFormat<Item>,
): Promise<void> {
  const table = new TableWriter(columns, tableLook(io));
  for await (const items of pages) {
    if (output === 'json') for (const item of items) io.stdout(jsonLine(item));
    // The titles wait for the first rows, which decide the widths.
    else if (items.length > 0) io.stdout(table.add(items.map(row)));
    await io.drained();
  }
  const titles = table.add([]);
  if (output === 'table' && titles !== '') io.stdout(titles);
}

/** Yields the items of each page, until the list ends or `limit` items have been read. */
export async function* pagesUpTo<Page extends { readonly nextPageToken: string }, Item>(
  limit: number,
  pageSizeMax: number,
  read: (page: { readonly pageSize: number; readonly pageToken: string }) => Promise<Page>,
  itemsOf: (page: Page) => readonly Item[],
): AsyncGenerator<readonly Item[]> {
  let left = limit;
  let pageToken = '';
  do {
    const page = await read({ pageSize: Math.min(left, pageSizeMax), pageToken });
    const items = itemsOf(page);
    yield items;
    left -= items.length;
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && left > 0);
}

/** The options of a call that protects data. A command that makes many such calls shows each note once. */
export function warningOfNotes(io: CliIo): { readonly onNote: (note: string) => void } {
  const shown = new Set<string>();
  return {
    onNote(note) {
      if (!shown.has(note)) io.stderr(`warning: ${printable(note)}\n`);
      shown.add(note);
    },
  };
}
