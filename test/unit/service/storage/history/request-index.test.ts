import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RequestIndex } from '../../../../../src/service/storage/history/request-index.js';

test('the index finds exactly what was added and not removed, also if hashes are equal or wrap around the table', async () => {
  const hashes = fc.array(fc.integer({ min: -4, max: 4 }), { minLength: 30, maxLength: 30 });
  await fc.assert(
    fc.property(hashes, fc.array(fc.nat(29), { size: 'medium' }), (hashOf, toggled) => {
      const index = new RequestIndex();
      const expected = hashOf.map((): number | undefined => undefined);
      for (const number of toggled) {
        const hash = hashOf[number] as number;
        const removed = index.remove(hash, (found) => found === number);
        expect(removed).toBe(expected[number]);
        if (removed === undefined) index.add(hash, number);
        expected[number] = removed === undefined ? number : undefined;
      }
      expect(hashOf.map((hash, number) => index.find(hash, (found) => found === number))).toEqual(expected);
    }),
  );
});
