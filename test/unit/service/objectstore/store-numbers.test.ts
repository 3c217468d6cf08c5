/** The numbers of a store are made valid for codecs at the source. `test/unit/service/purge/hostile-numbers.test.ts` tests the other end. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TIME_MS_MAX } from '../../../../src/service/catalog/limits.js';
import {
  addCounts,
  STORE_TIME_MS_MAX,
  storeSizeBytes,
  storeTimeMs,
  withCheckedNumbers,
} from '../../../../src/service/objectstore/store-numbers.js';

const anyNumber = fc.oneof(
  fc.double(),
  fc.integer(),
  fc.constantFrom(NaN, Infinity, -Infinity, -0, 1_796_063_410_643.784, -1, 2 ** 53, 2 ** 63),
);

describe('numbers of a store', () => {
  it('are times that the catalog accepts, or are refused', async () => {
    expect(STORE_TIME_MS_MAX).toBe(TIME_MS_MAX);
    await fc.assert(
      fc.property(anyNumber, (value) => {
        if (Number.isNaN(value)) {
          expect(() => storeTimeMs(value, 'k')).toThrow('not a time');
          return;
        }
        const timeMs = storeTimeMs(value, 'k');
        expect(Number.isSafeInteger(timeMs) && timeMs >= 0 && timeMs <= TIME_MS_MAX).toBe(true);
        if (value >= 0 && value <= TIME_MS_MAX) expect(timeMs).toBe(Math.floor(value) + 0);
      }),
    );
  });

  it('are sizes that the catalog accepts, or are refused; sums stop at the limit of the codecs', async () => {
    await fc.assert(
      fc.property(anyNumber, anyNumber, (value, other) => {
        if (!(value >= 0)) {
          expect(() => storeSizeBytes(value, 'k')).toThrow('not a size');
          return;
        }
        const sizeBytes = storeSizeBytes(value, 'k');
        expect(Number.isSafeInteger(sizeBytes) && sizeBytes >= 0).toBe(true);
        if (other >= 0)
          expect(Number.isSafeInteger(addCounts(sizeBytes, storeSizeBytes(other, 'k')))).toBe(true);
      }),
    );
  });

  it('leave an item unchanged if its numbers are valid', () => {
    const item = { key: 'k', sizeBytes: 1, lastModifiedMs: 2, etag: '"e"' };
    expect(withCheckedNumbers(item)).toBe(item);
    expect(withCheckedNumbers({ ...item, lastModifiedMs: 2.5 })).toEqual(item);
    expect(withCheckedNumbers({ key: 'k', uploadId: 'u', initiatedMs: -7.5 })).toEqual({
      key: 'k',
      uploadId: 'u',
      initiatedMs: 0,
    });
  });
});
