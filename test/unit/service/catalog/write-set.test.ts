import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CatalogWrite } from '../../../../src/service/catalog/types.js';
import { WriteSet } from '../../../../src/service/catalog/write-set.js';
import { hashBytes } from '../../../../src/shared/binary.js';
import { cases } from '../../../support/suite/random-cases.js';

describe('WriteSet', () => {
  it('behaves like a map over the bytes of the keys, while it grows', async () => {
    const keys = fc.array(fc.uint8Array({ maxLength: 4, max: 5 }), { minLength: 300 });
    await fc.assert(
      fc.property(keys, (all) => {
        const set = new WriteSet();
        const model = new Map<string, CatalogWrite>();
        for (const [at, key] of all.entries()) {
          const write = { key, value: Uint8Array.of(at) };
          expect(set.get(key)).toBe(model.get(key.join()));
          expect(set.set(write)).toBe(model.get(key.join()));
          model.set(key.join(), write);
        }
        expect(set.writes).toEqual([...model.values()]);
      }),
      { numRuns: cases(10) },
    );
  });

  it('keeps keys with the same hash apart', () => {
    const first = { key: Buffer.from('costarring'), value: undefined };
    const second = { key: Buffer.from('liquid'), value: undefined };
    expect(hashBytes(first.key)).toBe(hashBytes(second.key));
    const set = new WriteSet();
    set.set(first);
    expect(set.get(second.key)).toBeUndefined();
    set.set(second);
    expect([set.get(first.key), set.get(second.key)]).toEqual([first, second]);
  });
});
