import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { rememberRequest } from '../../../src/catalog/idempotency.js';
import { eventKey, requestQueueKey } from '../../../src/catalog/keys.js';
import { REQUESTS_MAX, TIME_MS_MAX } from '../../../src/catalog/limits.js';
import { EMPTY_META } from '../../../src/catalog/record-codec.js';
import { catalogKey } from '../../../src/storage/keys.js';
import { RequestQueueCache } from '../../../src/storage/request-queue-cache.js';

describe('RequestQueueCache', () => {
  it('never returns anything but the stored value, also for keys that share a slot', () => {
    const keys = [0, 1, 2 ** 18, 2 ** 32].flatMap((ordinal) => [
      catalogKey(0, requestQueueKey(ordinal)),
      catalogKey(1, requestQueueKey(ordinal)),
      catalogKey(0, eventKey(ordinal)),
    ]);
    const values = fc.option(fc.uint8Array({ maxLength: 30, size: 'max' }), { nil: undefined });
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.constantFrom(...keys), values), { minLength: 20 }), (writes) => {
        const cache = new RequestQueueCache();
        const stored = new Map<Uint8Array, Uint8Array | undefined>();
        for (const [key, value] of writes) {
          cache.stored(value === undefined ? { kind: 'delete', key } : { kind: 'put', key, value });
          stored.set(key, value);
          const cached = keys.filter((each) => cache.get(each) !== undefined);
          expect(cached.map((each) => cache.get(each))).toEqual(cached.map((each) => stored.get(each)));
        }
      }),
    );
  });

  it('still has the oldest record of a full queue', () => {
    const request = { command: { high: 0, low: 0 }, outcome: { ok: true, subject: 1 } } as const;
    const { writes } = rememberRequest(
      EMPTY_META,
      '3f2b8c1e-5d0b-4c9e-9c57-2f1f2f0d3b11',
      request,
      TIME_MS_MAX,
    );
    const value = writes.at(-1)!.value!;
    const cache = new RequestQueueCache();
    for (let ordinal = 0; ordinal <= REQUESTS_MAX; ordinal++)
      cache.stored({ kind: 'put', key: catalogKey(0, requestQueueKey(ordinal)), value });
    expect(cache.get(catalogKey(0, requestQueueKey(0)))).toEqual(value);
  });
});
