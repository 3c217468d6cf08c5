/** C5: the last look after the members' clocks have jumped ahead of the store's. */
import { describe, expect, it } from 'vitest';
import { ClusterClock } from '../../../../src/service/node/time/cluster-clock.js';
import type { ObjectStore } from '../../../../src/service/objectstore/object-store.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { SkewedClock } from '../../../support/clocks.js';
import { endGrace } from '../catalog/support/memory-catalog.js';
import { PurgeWorld } from './purge-world.js';

const GRACE_MS = 6 * HOUR_MS;

/** `web` is deleted, and has had no writer since. The store keeps the right time. */
async function afterJump(jumpMs: number) {
  const world = new PurgeWorld();
  const { catalog } = world;
  const stream = world.stream('web', 3);
  catalog.markDeleted('web', GRACE_MS);
  const machine = new SkewedClock(0, world.clock);
  const clock = new ClusterClock(machine);
  const store = world.store.as('leader-1');
  const probe: ObjectStore['probe'] = async (call) => ({
    ...(await store.probe(call)),
    clockOffsetMs: world.clock.wallMs() - clock.wallMs(),
  });
  const committedAheadMs = () => clock.committedAheadMs;
  const { purger } = world.lead({}, { clock, committedAheadMs, store: { ...store, probe } });
  await world.clock.advance(MINUTE_MS);
  machine.shiftMs = jumpMs;
  await world.clock.advance(2 * MINUTE_MS);
  const result = () => purger.status().heldBack.get(stream.incarnation);
  return { world, stream, machine, clock, result };
}

describe('a jump beyond the deadline', () => {
  it('is blamed on the clocks, and no discard is offered', async () => {
    const { result } = await afterJump(2 * DAY_MS);
    expect(result()?.blockedReason).toBe('METADATA_UNCLEAR');
    expect(result()?.lastError).toMatch(
      /^a clock is wrong: .*sexton stream undelete 'web' .*sexton purge now web /,
    );
    expect(result()?.lastError).not.toMatch(/in use|discard/);
  });

  it("waits for the store's clock despite a discard", async () => {
    const { world, stream, result } = await afterJump(2 * DAY_MS);
    world.catalog.retry('web', true);
    await world.clock.advance(GRACE_MS - 10 * MINUTE_MS);
    expect([world.state(stream), result()?.blockedReason]).toEqual(['DELETED', 'METADATA_UNCLEAR']);
    await world.until(stream, 'PURGING', 10 * MINUTE_MS);
  });

  it.each(['before', 'after'])(
    'ends its alarm with a correction %s committed time has followed',
    async (when) => {
      const { world, stream, machine, clock, result } = await afterJump(DAY_MS);
      if (when === 'after') clock.committed(clock.wallMs());
      machine.shiftMs = 0;
      await world.clock.advance(2 * MINUTE_MS);
      expect(result()).toBeUndefined();
      await world.clock.advance(GRACE_MS - 10 * MINUTE_MS);
      expect(world.state(stream)).toBe('DELETED');
      await world.until(stream, 'PURGING', 10 * MINUTE_MS);
    },
  );
});

it("an admin ends the wait for a store's clock that is behind", async () => {
  const world = new PurgeWorld();
  const stream = world.stream('web', 3);
  world.catalog.markDeleted('web', GRACE_MS);
  await world.clock.advance(GRACE_MS);
  const store = world.store.as('leader-1');
  const probe: ObjectStore['probe'] = async (call) => ({
    ...(await store.probe(call)),
    clockOffsetMs: -HOUR_MS / 2,
  });
  const { purger } = world.lead({}, { store: { ...store, probe } });
  await world.clock.runUntil(() => purger.status().blockedChecks === 1, MINUTE_MS);
  world.catalog.apply(endGrace('web'));
  await world.until(stream, 'PURGED', MINUTE_MS);
});

describe('once the grace period is over by both clocks', () => {
  it('objects that only the jump makes look new are not called a use', async () => {
    const { world, stream, machine, result } = await afterJump(3 * HOUR_MS);
    await world.clock.advance(GRACE_MS);
    expect([world.state(stream), result()?.blockedReason]).toEqual(['DELETED', 'METADATA_UNCLEAR']);
    expect(result()?.lastError).toMatch(/^a clock is wrong: the object store's clock is 180 min behind/);
    machine.shiftMs = 0;
    await world.until(stream, 'PURGED', HOUR_MS);
  });

  it('a real writer is still reported', async () => {
    const { world, stream, result } = await afterJump(3 * HOUR_MS);
    await world.clock.advance(2 * HOUR_MS);
    world.store.put(`${stream.prefix}batch.log`);
    await world.clock.advance(GRACE_MS);
    expect(result()).toMatchObject({
      blockedReason: 'STREAM_REBORN',
      lastError: expect.stringContaining('batch.log'),
    });
  });
});
