/** A purge that waits for an upload with an unknown outcome has a cause and an end. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { TTL_MS, World } from './session-world.js';

let world: World;
beforeEach(async () => {
  world = new World();
  await world.lead();
});
afterEach(() => world.depose());

it('each purge ends with the last upload to a stream that was deleted no later than its own', async () => {
  const id = world.open();
  const streams = ['before', 'web', 'idle', 'app'].map((name) => world.draining(name));
  const startMs = world.clock.wallMs();
  const unsettled = [
    { tombstoneRevision: streams[1]!.tombstoneRevision!, remainingMs: 20_000 },
    { tombstoneRevision: streams[3]!.tombstoneRevision!, remainingMs: 50_000 },
  ];
  await world.keepAlive(id, id, { countsDeletes: true, unsettled });
  const waits = () =>
    streams.map((stream) => {
      const { unsettledNodeIds, endTimeMs } = world.service.waitingFor(stream);
      return [unsettledNodeIds, endTimeMs && endTimeMs - startMs];
    });
  await world.clock.advance(5_000);
  expect(waits()).toEqual([
    [[], undefined],
    [['node'], 20_000],
    [['node'], 20_000],
    [['node'], 50_000],
  ]);

  // The time is only a statement: the purge still needs the report.
  await world.clock.advance(16_000);
  expect(waits()[1]).toEqual([[], undefined]);
  expect(world.mayProceed(streams[1]!)).toBe(false);
});

it('the wait is that of a crash once the session has expired', async () => {
  const id = world.open();
  const stream = world.draining('web');
  const unsettled = [{ tombstoneRevision: stream.tombstoneRevision!, remainingMs: 50_000 }];
  await world.keepAlive(id, id, { countsDeletes: true, unsettled });
  await world.clock.advance(TTL_MS + 10_000);
  const { silentNodeIds, unsettledNodeIds, endTimeMs } = world.service.waitingFor(stream);
  expect([silentNodeIds, unsettledNodeIds]).toEqual([['node'], []]);
  expect(endTimeMs).toBeGreaterThan(world.clock.wallMs() + 50_000);
});
