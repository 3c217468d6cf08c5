/**
 * A store may report any number as the time or the size of an object: fractions, times before 1970 or after 9999, sizes that
 * exceed every number type. The leader neither fails nor loses count.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { TIME_MS_MAX } from '../../../../src/service/catalog/limits.js';
import { unlessZero } from '../../../../src/shared/absent.js';
import { cases } from '../../../support/suite/random-cases.js';
import { PurgeWorld } from './purge-world.js';

const HOUR_MS = 3_600_000;
const LATE = [1, 2].map((nth) => `app/date=2026-01-01/hour=00/minute=00/host${nth}.data.parquet`);

const writtenMs = fc.oneof(
  fc.double(),
  fc.constantFrom(
    NaN,
    Infinity,
    -Infinity,
    -0.5,
    0,
    1_796_063_410_643.784,
    4_102_444_800_000.5,
    TIME_MS_MAX + 1,
    8.64e15,
    2 ** 60,
  ),
);
const sizeBytes = fc.oneof(
  fc.double(),
  fc.constantFrom(NaN, Infinity, -1, 0.5, Number.MAX_SAFE_INTEGER, 2 ** 63),
);
const numbers = fc.record({ writtenMs, sizeBytes });
const versioning = fc.constantFrom('never' as const, 'enabled' as const);

it('purges and sweeps succeed and are counted, whatever numbers the store reports', async () => {
  await fc.assert(
    fc.property(numbers, numbers, versioning, async (first, second, kept) => {
      const world = new PurgeWorld({ versioning: kept });
      let isMended = false;
      world.store.numbersOf = (key) => (isMended ? {} : /1(\.data)?\.parquet$/.test(key) ? first : second);
      const dead = world.stream('app', 3, 'app/');
      world.store.putUpload('app/part-1.parquet');
      world.catalog.markDraining('app');
      const { purger } = world.lead();
      await world.clock.advance(60_000);
      const isNumber = [first, second].every(
        (reported) => !Number.isNaN(reported.writtenMs) && reported.sizeBytes >= 0,
      );
      // A listing with a value that is not a number is rejected and requested again.
      expect(world.state(dead)).toBe(isNumber ? 'PURGED' : 'PURGING');
      isMended = true;
      await world.until(dead, 'PURGED', HOUR_MS);
      isMended = false;
      const { purgeTimeMs = 0 } = world.catalog.stream(dead.incarnation) ?? {};
      for (const key of LATE) world.store.put(key);
      await world.clock.advance(HOUR_MS + 60_000);
      const sweep = world.catalog.stream(dead.incarnation)?.sweep;
      // A sweep keeps objects from long before the delete.
      const isSwept = isNumber && Math.min(first.writtenMs, second.writtenMs) >= dead.createTimeMs - HOUR_MS;
      expect(sweep?.done).toBe(isSwept ? 1 : 0);
      if (isSwept) {
        expect(sweep?.objectsFound).toBe(2);
        const latestMs = Math.max(first.writtenMs, second.writtenMs, 0);
        expect(sweep?.newestWriteMs).toBe(unlessZero(Math.floor(Math.min(latestMs, TIME_MS_MAX))));
      }
      isMended = true;
      await world.clock.advance(HOUR_MS);
      expect(world.catalog.stream(dead.incarnation)?.sweep).toMatchObject({ done: 1, objectsFound: 2 });
      expect(world.store.leftBelow('app/')).toEqual([]);
      expect(purgeTimeMs).toBeGreaterThan(0);
      expect(purger.status().active).toEqual([]);
      await world.assertClean();
    }),
    { numRuns: cases(60), endOnFailure: true },
  );
});
