/** What a purge or a sweep keeps in doubt: an operator can decide about it, and the receipt mentions it. */
import { describe, expect, it } from 'vitest';
import { levelOf, NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { readReceiptOf } from '../../../../src/service/catalog/purges/receipts.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { PurgeWorld } from './purge-world.js';

const LEVEL_BEFORE = levelOf('keptObjects') - 1;

async function deleted(level: number, olderKeys: readonly string[], graceMs: number) {
  const world = new PurgeWorld({ level });
  for (const key of olderKeys) world.store.put(key);
  await world.clock.advance(DAY_MS);
  const stream = world.stream('web', 2, 'web/');
  await world.clock.advance(MINUTE_MS);
  world.catalog.markDeleted('web', graceMs);
  const { purger } = world.lead();
  await world.clock.advance(5 * MINUTE_MS);
  const record = () => world.catalog.stream(stream.incarnation)!;
  const problem = () =>
    purger.status().heldBack.get(stream.incarnation)?.lastError ?? record().purge.lastError;
  return { world, stream, record, problem };
}

describe.each([0, 1_000])(
  'folders that are older than the stream, with a grace period of %i ms',
  (graceMs) => {
    const KEYS = ['web/.hoodie/a', 'web/2025/b'];

    it('are shown, and purged after one answer', async () => {
      const { world, stream, problem } = await deleted(NEWEST_LEVEL, KEYS, graceMs);
      expect(problem()).toMatch(/\.hoodie\/a" and "web\/2025\/b" are older.*--discard-new-writes/);
      expect(world.store.requestsOf('delete')).toEqual([]);
      world.catalog.retry('web', true);
      await world.until(stream, 'PURGED', MINUTE_MS);
      expect(world.store.keys('web/')).toEqual([]);
      await world.assertClean();
    });

    it('need a new answer if the first one promised to spare dot folders', async () => {
      const { world, stream } = await deleted(LEVEL_BEFORE, KEYS, graceMs);
      const state = world.state(stream);
      world.catalog.retry('web', true);
      world.catalog.raiseLevel();
      world.catalog.retry('web');
      await world.clock.advance(HOUR_MS);
      expect([world.state(stream), world.store.requestsOf('delete')]).toEqual([state, []]);
      world.catalog.retry('web', true);
      await world.until(stream, 'PURGED', MINUTE_MS);
    });

    it('stay if they contain a backup', async () => {
      const { world, problem } = await deleted(
        NEWEST_LEVEL,
        [...KEYS, 'web/.saved/logs-20261221T041500Z.backup'],
        graceMs,
      );
      world.catalog.retry('web', true);
      await world.clock.advance(HOUR_MS);
      expect(problem()).toContain('a backup');
      expect(world.store.requestsOf('delete')).toEqual([]);
    });
  },
);

describe('the receipt', () => {
  const copyBack = (world: PurgeWorld) => world.store.put('web/copy.log', 'x', world.clock.wallMs() - DAY_MS);

  async function swept(write: (world: PurgeWorld) => unknown) {
    const { world, record } = await deleted(NEWEST_LEVEL, [], 0);
    const purged = record();
    write(world);
    await world.clock.advance(2 * HOUR_MS);
    return { world, mayRemain: () => readReceiptOf(world.catalog.reader, purged)?.mayRemain };
  }

  it('says that a sweep has kept objects, until a sweep finds them gone', async () => {
    const { world, mayRemain } = await swept(copyBack);
    expect(mayRemain()).toContain('LATE_OBJECTS_KEPT');
    expect(world.catalog.count('amendReceipt')).toBe(1);
    world.store.remove('web/copy.log');
    await world.clock.advance(HOUR_MS);
    expect(mayRemain()).not.toContain('LATE_OBJECTS_KEPT');
  });

  it('still says so when the objects have been adopted', async () => {
    const { mayRemain } = await swept((world) => world.recreate('web/'));
    expect(mayRemain()).toEqual(expect.arrayContaining(['LATE_OBJECTS_KEPT', 'LATE_OBJECTS_NOT_CHECKED']));
  });
});
