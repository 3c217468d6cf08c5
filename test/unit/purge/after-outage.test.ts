/** C5: how far an outage moves a deadline. The simulator's scenes have the outages themselves. */
import { expect, it } from 'vitest';
import { Outages } from '../../../src/node/leader/outages.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../src/shared/time-units.js';
import { VirtualClock } from '../../support/clocks.js';
import { PurgeWorld } from './purge-world.js';

interface Story {
  readonly graceMs?: number;
  /** From the delete to the start of the leader. */
  readonly downMs?: number;
  readonly before?: (world: PurgeWorld) => void;
}

async function afterOutage({ graceMs = DAY_MS, downMs = 2 * DAY_MS, before }: Story) {
  const world = new PurgeWorld();
  const { catalog, clock } = world;
  const stream = world.stream('web', 1);
  catalog.markDeleted('web', graceMs);
  before?.(world);
  await clock.advance(downMs);
  catalog.outageEndMs = clock.monotonicMs();
  return { world, stream, startMs: clock.wallMs(), ...world.lead() };
}

it.each<[string, Story, number]>([
  ['has ended during an outage lasts a quarter of an hour more', {}, 15 * MINUTE_MS],
  ['ends seconds after an outage does so too', { downMs: DAY_MS - 10_000 }, 15 * MINUTE_MS],
  ['is short is at most repeated', { graceMs: 2 * MINUTE_MS }, 2 * MINUTE_MS],
  ['ends minutes after an outage stays', { downMs: DAY_MS - 5 * MINUTE_MS }, 5 * MINUTE_MS],
  ['is 0 stays', { graceMs: 0 }, -2 * DAY_MS],
  ['is followed by a discard stays', { before: ({ catalog }) => catalog.retry('web', true) }, -DAY_MS],
])('a grace period that %s', async (_, story, leftMs) => {
  const { world, stream, startMs } = await afterOutage(story);
  await world.until(stream, 'PURGED', Math.max(0, leftMs) + 10_000);
  expect(world.catalog.stream(stream.incarnation)?.purgeAfterMs).toBe(startMs + leftMs);
  await world.assertClean();
});

it('a stream that the last look stops keeps its alarm and its deadline', async () => {
  const { world, stream, purger } = await afterOutage({
    before: ({ store, owners }) => store.put(`${owners[0]!.prefix}logs-20261221T041500Z.backup`),
  });
  await world.clock.runUntil(() => purger.status().heldBack.has(stream.incarnation), MINUTE_MS);
  expect(world.catalog.count('correctDeleteTime')).toBe(0);
});

it('the sleep of a machine is an outage, and an election is not', async () => {
  const clock = new VirtualClock();
  const outages = new Outages(clock);
  outages.sawLeader();
  await clock.advance(50_000);
  expect(outages.msSinceLast()).toBe(50_000);
  clock.wallOffsetMs += HOUR_MS;
  expect(outages.msSinceLast()).toBe(0);
});
