/** C5: where the store has no clock, a grace period counts only the time that the monotonic clock has seen. */
import { describe, expect, it } from 'vitest';
import { ClusterClock } from '../../../../src/service/node/time/cluster-clock.js';
import type { ObjectStore } from '../../../../src/service/objectstore/object-store.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { PurgeWorld } from './purge-world.js';

const GRACE_MS = 2 * HOUR_MS;
const JUMP_MS = 8 * DAY_MS;

/** One member, whose store is a directory or sends no time. `web` was deleted an hour ago, and has an hour left. */
async function halfway(kind: 'directory' | 'server without a clock' = 'directory') {
  const world = new PurgeWorld();
  const { catalog, clock } = world;
  const clusterClock = new ClusterClock(clock);
  catalog.listeners.add(() => clusterClock.committed(catalog.summary().committedTimeMs));
  const restart = async () => {
    world.terms.at(-1)?.leader.depose();
    const store = world.store.as(`leader-${catalog.term + 1}`);
    const directory = kind === 'directory' ? '/srv/bucket' : undefined;
    const probe: ObjectStore['probe'] = async (call) => ({
      ...(await store.probe(call)),
      clockOffsetMs: directory === undefined ? undefined : 0,
    });
    const committedAheadMs = () => clusterClock.committedAheadMs;
    world.lead({}, { store: { ...store, directory, probe }, clock: clusterClock, committedAheadMs });
    await clock.advance(1_000);
  };
  const jump = async (byMs: number) => {
    clock.wallOffsetMs += byMs;
    await clock.advance(2 * MINUTE_MS);
  };
  const stream = world.stream('web', 1);
  const { purgeAfterMs } = catalog.markDeleted('web', GRACE_MS);
  await restart();
  await clock.advance(HOUR_MS);
  const movedMs = () => catalog.stream(stream.incarnation)!.purgeAfterMs! - purgeAfterMs!;
  return { world, stream, restart, jump, movedMs };
}

describe('a jump of the clock', () => {
  it.each(['directory', 'server without a clock'] as const)(
    'leaves the rest of a grace period on a %s, also after a restart',
    async (kind) => {
      const { world, stream, restart, jump } = await halfway(kind);
      await jump(JUMP_MS);
      await restart();
      await world.clock.advance(55 * MINUTE_MS);
      expect(world.state(stream)).toBe('DELETED');
      await world.until(stream, 'PURGED', 5 * MINUTE_MS);
    },
  );

  it('counts for nothing in small steps either, and each sleep of the machine adds up', async () => {
    const { jump, movedMs } = await halfway();
    for (const byMs of [40_000, 40_000, HOUR_MS, HOUR_MS]) await jump(byMs);
    expect(movedMs()).toBe(80_000 + 2 * HOUR_MS);
  });

  it('moves a deadline once if the clock keeps returning to the same wrong time', async () => {
    const { world, stream, jump, movedMs } = await halfway();
    for (let flaps = 0; flaps < 3; flaps++) for (const byMs of [HOUR_MS, -HOUR_MS]) await jump(byMs);
    expect([movedMs(), world.catalog.count('correctDeleteTime')]).toEqual([HOUR_MS, 1]);
    await world.until(stream, 'PURGED', GRACE_MS);
  });

  it('moves a deadline once although the stream comes up again in the queue', async () => {
    const { world, stream, jump, movedMs } = await halfway();
    world.terms[0]!.leader.pendingPurges = async function* () {
      for (let times = 0; times < 2; times++)
        yield await Promise.resolve(world.catalog.stream(stream.incarnation)!);
    };
    await jump(JUMP_MS);
    expect(movedMs()).toBe(JUMP_MS);
  });

  it('does not delay a delete that came after it', async () => {
    const { world } = await halfway();
    const later = world.stream('api', 1);
    world.clock.wallOffsetMs += JUMP_MS;
    world.catalog.markDeleted('api', 10 * MINUTE_MS);
    await world.until(later, 'PURGED', 11 * MINUTE_MS);
  });

  it('does not delay a stream whose grace period was over', async () => {
    const { world, stream, jump } = await halfway();
    world.catalog.pause('web', true);
    await world.clock.advance(GRACE_MS);
    await jump(JUMP_MS);
    world.catalog.pause('web', false);
    await world.until(stream, 'PURGED', MINUTE_MS);
    expect(world.catalog.count('correctDeleteTime')).toBe(0);
  });
});

it('downtime and a small correction move no deadline', async () => {
  const { world, stream, restart, jump } = await halfway();
  await jump(30_000);
  world.terms[0]!.leader.depose();
  world.clock.wallOffsetMs += HOUR_MS;
  await restart();
  await world.until(stream, 'PURGED', MINUTE_MS);
  expect(world.catalog.count('correctDeleteTime')).toBe(0);
});
