/**
 * Prints long lists. Each page is printed before the next one is requested, so that memory does not grow with the list.
 */
import { type CliIo, tableColumns } from '../io.js';
import { paintFor } from './style.js';
import { type Column, TableWriter } from './table.js';

export interface ListFormat<Item> {
  readonly columns: readonly Column[];
  readonly row: (item: Item) => readonly string[];
}

/** JSON output has one object on each line. A table has its titles even if the list is empty. */
export async function printPages<Item>(
  io: CliIo,
  output: 'table' | 'json',
  pages: AsyncIterable<readonly Item[]>,
  { columns, row }: ListFormat<Item>,
): Promise<void> {
  const table = new TableWriter(columns, { columns: tableColumns(io), paint: paintFor(io) });
  for await (const items of pages) {
    if (output === 'json') for (const item of items) io.stdout(`${JSON.stringify(item)}\n`);
    else io.stdout(table.add(items.map(row)));
    await io.drained();
  }
}
