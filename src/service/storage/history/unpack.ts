/** Turns stored records, which may be pages (`page.ts`), into the records that apply wrote. */
import { compareBytes, eventKey, KEY_SPACE, requestKey, requestQueueKey } from '../../catalog/keys.js';
import { BinaryReader } from '../../../shared/binary.js';
import type { CatalogRecord } from '../snapshot/chunk.js';
import {
  decodePage,
  isHistoryKey,
  isPageKey,
  numberInKey,
  PAGE_SLOTS,
  pageStart,
  REQUEST_ID_BYTES,
} from './page.js';

/** Throws DecodeError. */
export function unpackRecord(stored: CatalogRecord): CatalogRecord[] {
  const [key, value] = stored;
  if (!isPageKey(key)) return [stored];
  const start = pageStart(numberInKey(key));
  return decodePage(value).flatMap((record, slot): CatalogRecord[] => {
    if (record === undefined) return [];
    if (key[0] === KEY_SPACE.EVENT) return [[eventKey(start + slot), record]];
    if (key[0] === KEY_SPACE.REQUEST_QUEUE) return [[requestQueueKey(start + slot), record]];
    const reader = new BinaryReader(record);
    return [[requestKey(reader.raw(REQUEST_ID_BYTES)), reader.rest()]];
  });
}

/**
 * Unpacks a scan, and keeps the order of keys. Only the outcomes of requests have no order among themselves. It reads at most
 * `PAGE_SLOTS` stored records ahead. Throws DecodeError.
 */
export async function* unpackScan(scan: AsyncIterable<CatalogRecord>): AsyncGenerator<CatalogRecord> {
  // A page follows the single records in its range of numbers. Its own records belong between them.
  const waiting: CatalogRecord[] = [];
  for await (const stored of scan) {
    const [key] = stored;
    waiting.push(...unpackRecord(stored));
    if (isPageKey(key)) waiting.sort(([a], [b]) => compareBytes(a, b));
    const heldBack = isHistoryKey(key) && !isPageKey(key) ? PAGE_SLOTS - 1 : 0;
    yield* waiting.splice(0, waiting.length - heldBack);
  }
  yield* waiting;
}
