/** Parseable's own streams, which an earlier release let into the catalog. */
import { describe, expect, it } from 'vitest';
import { WRITER_LAYOUT } from '../../../../src/service/bucket-layout/layouts.js';
import { DAY_MS, MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld } from './purge-world.js';

function deleted() {
  const world = new PurgeWorld();
  const stream = world.stream('pstats', 2, 'pstats/');
  world.catalog.markDeleted('pstats');
  return { world, stream };
}

describe('a deleted pstats', () => {
  it('waits before the point of no return in a bucket of Parseable, until it is undeleted', async () => {
    const { world, stream } = deleted();
    world.store.put(WRITER_LAYOUT.deployment.key, '{}');
    const { purger } = world.lead();
    await world.clock.advance(60 * MINUTE_MS);
    expect([world.state(stream), world.store.requestsOf('delete')]).toEqual(['DELETED', []]);
    expect(purger.status().heldBack.get(stream.incarnation)?.lastError).toContain(
      `sexton stream undelete 'pstats' --incarnation ${stream.incarnation}`,
    );
    const { tenant, name, incarnation } = stream;
    world.catalog.must({ kind: 'undelete', tenant, name, incarnation, ifRevision: undefined });
    expect(purger.status().heldBack.size).toBe(0);
    await world.assertClean();
  });

  it('is purged in another bucket, and is not adopted when Parseable creates it there', async () => {
    const { world, stream } = deleted();
    const { purger } = world.lead();
    await world.until(stream, 'PURGED');
    await world.clock.advance(10 * MINUTE_MS);
    world.store.put(WRITER_LAYOUT.deployment.key, '{}');
    const keys = world.recreate('pstats/');
    await world.clock.advance(DAY_MS);
    expect([world.catalog.count('adoptStream'), purger.status().rebornStreams]).toEqual([0, []]);
    expect(world.store.keys('pstats/')).toEqual(keys.toSorted());
    await world.assertClean();
  });
});
