/** One page of receipts, newest first. Receipts are numbered in the order of their times, so a binary search finds a time. */
import { receiptKey } from '../../catalog/keys.js';
import {
  type PurgeReceipt,
  decodeReceipt,
  oldestReceiptTimeMs,
  readReceipt,
  readReceiptNumbers,
} from '../../catalog/purges/receipts.js';
import { assertDefined } from '../../../shared/assert.js';
import { asRevision } from '../../../shared/ids.js';
import type { CatalogView } from '../../storage/node-storage.js';
import type { ReceiptPage, ReceiptQuery } from '../api/purges-api.js';

/** Limit of receipts read for one page. A filter that matches nothing must not read a million in one call. */
const SCAN_LIMIT = 20_000;
/** Receipts decoded in one turn of the event loop. */
const STEP = 250;

export async function readReceiptPage(
  view: CatalogView,
  { pageSize, before = Infinity, sinceMs = 0, untilMs, select }: ReceiptQuery,
  nowMs: number,
): Promise<ReceiptPage> {
  const first = firstNumberFrom(view, Math.max(sinceMs, oldestReceiptTimeMs(view, nowMs)));
  let end = Math.min(
    before,
    untilMs === undefined ? readReceiptNumbers(view).end : firstNumberFrom(view, untilMs),
  );
  const lowest = Math.max(first, end - SCAN_LIMIT);
  const receipts: PurgeReceipt[] = [];
  while (end > lowest && receipts.length < pageSize) {
    const keys: Uint8Array[] = [];
    for (let number = end - 1; number >= lowest && keys.length < STEP; number--)
      keys.push(receiptKey(number));
    for (const value of await view.getMany(keys)) {
      if (receipts.length === pageSize) break;
      end--;
      const receipt = decodeReceipt(assertDefined(value, `receipt ${end} is missing`));
      if (select?.(receipt) ?? true) receipts.push(receipt);
    }
  }
  return { receipts, next: end > first ? end : undefined, revision: asRevision(view.appliedIndex) };
}

/** The number of the first receipt of a purge at or after this time. It is the next free number if there is none. */
function firstNumberFrom(view: CatalogView, timeMs: number): number {
  let { first, end } = readReceiptNumbers(view);
  while (first < end) {
    const middle = Math.floor((first + end) / 2);
    if (readReceipt(view, middle).purgeTimeMs < timeMs) first = middle + 1;
    else end = middle;
  }
  return first;
}
