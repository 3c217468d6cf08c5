/** Pages of receipts: order, filters and expiry. */
import { describe, expect, it } from 'vitest';
import { RECEIPT_RETENTION_MS_DEFAULT } from '../../../../../src/service/catalog/limits.js';
import type { ReceiptQuery } from '../../../../../src/service/node/api/purges-api.js';
import { readReceiptPage } from '../../../../../src/service/node/calls/receipt-page.js';
import { FakeView, hex } from '../../../../support/fake-node/catalog-view.js';
import { START_MS, TestCatalog } from '../../catalog/support/memory-catalog.js';

/** Stream `sN` is purged N seconds after the start. */
const catalog = TestCatalog.guarded();
for (let second = 0; second < 5; second++) {
  catalog.nowMs = START_MS + 1_000 * second;
  catalog.streamIn('PURGED', `s${second}`);
}
const view = new FakeView(
  catalog.index,
  new Map(catalog.store.entries().map(([key, value]) => [hex(key), value])),
);

async function pages(query: Partial<ReceiptQuery>, nowMs = catalog.nowMs): Promise<string[]> {
  const found: string[] = [];
  let { before } = query;
  do {
    const page = await readReceiptPage(view, { pageSize: 2, ...query, before }, nowMs);
    found.push(page.receipts.map(({ name }) => name).join(' '));
    before = page.next;
  } while (before !== undefined);
  return found;
}

describe('the pages of receipts', () => {
  it.each<[Partial<ReceiptQuery>, string[]]>([
    [{}, ['s4 s3', 's2 s1', 's0']],
    [{ sinceMs: START_MS + 1_000, untilMs: START_MS + 3_000 }, ['s2 s1']],
    [{ sinceMs: START_MS + 3_000, untilMs: START_MS + 1_000 }, ['']],
    [{ select: ({ name }) => name !== 's3' }, ['s4 s2', 's1 s0']],
    [{ before: 1_000, pageSize: 9 }, ['s4 s3 s2 s1 s0']],
    [{ before: 0 }, ['']],
  ])('for %j are %j', async (query, expected) => {
    expect(await pages(query)).toEqual(expected);
  });

  it('leave out expired receipts that are still stored', async () => {
    expect(await pages({}, START_MS + RECEIPT_RETENTION_MS_DEFAULT + 2_001)).toEqual(['s4 s3']);
  });
});
