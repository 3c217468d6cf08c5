/** C5: the start of a grace period does not depend on one clock, nor on the memory of one leader. */
import { describe, expect, it } from 'vitest';
import { folderOfMinute } from '../../../../src/service/bucket-layout/parseable/keys.js';
import type { ObjectStore } from '../../../../src/service/objectstore/object-store.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { PurgeWorld } from './purge-world.js';

const GRACE_MS = 2 * HOUR_MS;

/** `clocks.storeLeadMs` is what the next probe finds. */
async function led(storeLeadMs: number, { directory = undefined as string | undefined } = {}) {
  const world = new PurgeWorld();
  const clocks = { storeLeadMs, committedAheadMs: 0 };
  const stream = world.stream('web', 0, 'web/');
  const failOver = async () => {
    world.terms.at(-1)?.leader.depose();
    const store = world.store.as(`leader-${world.catalog.term + 1}`);
    const probe: ObjectStore['probe'] = async (call) => ({
      ...(await store.probe(call)),
      clockOffsetMs: clocks.storeLeadMs,
    });
    world.lead(
      {},
      { store: { ...store, directory, probe }, committedAheadMs: () => clocks.committedAheadMs },
    );
    await world.clock.advance(1_000);
  };
  const remove = async (graceMs = GRACE_MS) => {
    const deleted = world.catalog.markDeleted('web', graceMs);
    await world.clock.advance(1_000);
    return deleted;
  };
  const correctClock = () => {
    world.clock.wallOffsetMs += 8 * DAY_MS;
    clocks.storeLeadMs = 0;
  };
  const expectWholeGracePeriod = async () => {
    await world.clock.advance(GRACE_MS - MINUTE_MS);
    expect(world.state(stream)).toBe('DELETED');
    await world.until(stream, 'PURGED', 3 * MINUTE_MS);
    expect(world.catalog.count('correctDeleteTime')).toBe(1);
    await world.assertClean();
  };
  await failOver();
  return { world, stream, clocks, failOver, remove, correctClock, expectWholeGracePeriod };
}

describe('a delete while the members are eight days behind', () => {
  it('keeps its grace period through failovers, and is postponed once', async () => {
    const { remove, failOver, correctClock, expectWholeGracePeriod } = await led(8 * DAY_MS);
    await remove();
    await failOver();
    correctClock();
    await failOver();
    await expectWholeGracePeriod();
  });

  it.each([undefined, '/srv/bucket'])(
    'keeps it if no probe has shown the error before the clock is set: %s',
    async (directory) => {
      const { remove, correctClock, expectWholeGracePeriod } = await led(0, { directory });
      await remove();
      correctClock();
      await expectWholeGracePeriod();
    },
  );

  it('is corrected by the next leader', async () => {
    const { world, remove, failOver, correctClock, expectWholeGracePeriod } = await led(8 * DAY_MS);
    world.terms[0]!.leader.depose();
    await remove();
    await failOver();
    correctClock();
    await expectWholeGracePeriod();
  });

  it('is corrected although the first proposal fails', async () => {
    const { world, remove, correctClock, expectWholeGracePeriod } = await led(8 * DAY_MS);
    const { leader } = world.terms[0]!;
    const propose = leader.propose.bind(leader);
    leader.propose = () => Promise.reject(new Error('no answer'));
    await remove();
    correctClock();
    await world.clock.advance(5_000);
    leader.propose = propose;
    await expectWholeGracePeriod();
  });

  it('does not wait if it has no grace period', async () => {
    const { world, stream, remove } = await led(8 * DAY_MS);
    await remove(0);
    await world.until(stream, 'PURGED', MINUTE_MS);
  });

  it('leaves no correction to the next delete', async () => {
    const { world, stream, remove } = await led(8 * DAY_MS);
    await remove();
    world.catalog.must({
      kind: 'undelete',
      tenant: '',
      name: 'web',
      incarnation: undefined,
      ifRevision: undefined,
    });
    const { purgeAfterMs } = world.catalog.markDeleted('web', GRACE_MS);
    const earlier = world.catalog.log.find(({ kind }) => kind === 'correctDeleteTime')!;
    expect(world.catalog.apply(earlier)).toMatchObject({ changed: false });
    await world.clock.advance(1_000);
    expect(world.catalog.stream(stream.incarnation)?.purgeAfterMs).toBe(purgeAfterMs! + 8 * DAY_MS);
  });
});

describe('no deadline moves', () => {
  it("for the leader's own clock, which a directory reports", async () => {
    const { world, remove } = await led(8 * DAY_MS, { directory: '/srv/bucket' });
    await remove();
    expect(world.catalog.count('correctDeleteTime')).toBe(0);
  });

  it('once a probe has confirmed the time of the delete', async () => {
    const { world, clocks, remove } = await led(0);
    await remove();
    await world.clock.advance(15 * MINUTE_MS);
    clocks.storeLeadMs = 8 * DAY_MS;
    await world.clock.advance(15 * MINUTE_MS);
    expect(world.catalog.count('correctDeleteTime')).toBe(0);
  });
});

it.each([0, 15 * MINUTE_MS])(
  'a later leader sees new events after a delete that proved to be stamped ahead after %i ms',
  async (afterMs) => {
    const { world, stream, clocks, remove, failOver } = await led(0);
    if (afterMs === 0) clocks.committedAheadMs = HOUR_MS;
    const eventMs = (await remove()).deleteTimeMs! - HOUR_MS / 2;
    await world.clock.advance(afterMs);
    clocks.committedAheadMs = HOUR_MS;
    await world.clock.advance(afterMs);
    clocks.committedAheadMs = 0;
    await failOver();
    world.store.put(`web/${folderOfMinute(eventMs)}/host.data.parquet`, 'x', eventMs);
    await world.clock.advance(2 * GRACE_MS);
    expect(world.terms[1]!.purger.status().heldBack.get(stream.incarnation)?.lastError).toContain(
      'events from after the delete',
    );
  },
);
