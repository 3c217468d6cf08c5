/** C5: how far an outage moves a deadline. The simulator's scenes have the outages themselves. */
import { describe, expect, it } from 'vitest';
import { Outages } from '../../../../src/service/node/leader/outages.js';
import type { ObjectStore } from '../../../../src/service/objectstore/object-store.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { VirtualClock } from '../../../support/clocks.js';
import { endGrace } from '../catalog/support/memory-catalog.js';
import { PurgeWorld } from './purge-world.js';

interface Story {
  readonly graceMs?: number;
  /** From the delete to the start of the leader. */
  readonly downMs?: number;
  readonly before?: (world: PurgeWorld) => void;
  readonly kind?: 'server' | 'directory' | 'server without a clock';
}

function leadAfterOutage(world: PurgeWorld, kind: Story['kind']) {
  world.catalog.outageEndMs = world.clock.monotonicMs();
  const store = world.store.as(`leader-${world.catalog.term + 1}`);
  const probe: ObjectStore['probe'] = async (call) => ({
    ...(await store.probe(call)),
    clockOffsetMs: kind === 'server without a clock' ? undefined : 0,
  });
  return world.lead(
    {},
    { store: { ...store, probe, directory: kind === 'directory' ? '/srv/bucket' : undefined } },
  );
}

async function afterOutage({ graceMs = DAY_MS, downMs = 2 * DAY_MS, before, kind = 'server' }: Story) {
  const world = new PurgeWorld();
  const { catalog, clock } = world;
  const stream = world.stream('web', 1);
  catalog.markDeleted('web', graceMs);
  before?.(world);
  await clock.advance(downMs);
  return { world, stream, startMs: clock.wallMs(), ...leadAfterOutage(world, kind) };
}

it.each<[string, Story, number]>([
  ['has ended during an outage lasts a quarter of an hour more', {}, 15 * MINUTE_MS],
  ['ends seconds after an outage does so too', { downMs: DAY_MS - 10_000 }, 15 * MINUTE_MS],
  ['is short is at most repeated', { graceMs: 2 * MINUTE_MS }, 2 * MINUTE_MS],
  ['ends minutes after an outage stays', { downMs: DAY_MS - 5 * MINUTE_MS }, 5 * MINUTE_MS],
  ['is 0 stays', { graceMs: 0 }, -2 * DAY_MS],
  ['has a discard is extended too', { before: ({ catalog }) => catalog.retry('web', true) }, 15 * MINUTE_MS],
  [
    'a restart has missed on a directory is not repeated',
    { kind: 'directory', downMs: DAY_MS + HOUR_MS / 2 },
    15 * MINUTE_MS,
  ],
  [
    'has ended hours ago on a directory is repeated',
    { kind: 'directory', downMs: DAY_MS + 2 * HOUR_MS },
    DAY_MS,
  ],
  [
    'has ended a week ago, by one clock alone, is repeated',
    { kind: 'server without a clock', downMs: 8 * DAY_MS },
    DAY_MS,
  ],
])('a grace period that %s', async (_, story, leftMs) => {
  const { world, stream, startMs } = await afterOutage(story);
  await world.until(stream, 'PURGED', Math.max(0, leftMs) + 10_000);
  expect(world.catalog.stream(stream.incarnation)?.purgeAfterMs).toBe(startMs + leftMs);
  await world.assertClean();
});

describe('after a boot on a directory, eight days later by its clock', () => {
  const BOOT: Story = { kind: 'directory', downMs: 8 * DAY_MS };

  it('the grace period is repeated although a pause has outlasted the short extension', async () => {
    const { world, stream } = await afterOutage({
      ...BOOT,
      before: ({ catalog }) => catalog.pause('web', true),
    });
    await world.clock.advance(HOUR_MS);
    world.catalog.pause('web', false);
    await world.clock.advance(22 * HOUR_MS);
    expect(world.state(stream)).toBe('DELETED');
    await world.until(stream, 'PURGED', HOUR_MS + MINUTE_MS);
  });

  it('a machine that is switched off again gets no second repetition', async () => {
    const { world, stream, leader } = await afterOutage(BOOT);
    await world.clock.advance(8 * HOUR_MS);
    leader.depose();
    await world.clock.advance(3 * DAY_MS);
    leadAfterOutage(world, 'directory');
    await world.clock.advance(14 * MINUTE_MS);
    expect(world.state(stream)).toBe('DELETED');
    await world.until(stream, 'PURGED', 2 * MINUTE_MS);
  });

  it.each([0, MINUTE_MS])('an admin ends the wait, %i ms after the start', async (afterMs) => {
    const { world, stream } = await afterOutage(BOOT);
    if (afterMs > 0) await world.clock.advance(afterMs);
    world.catalog.apply(endGrace('web'));
    await world.until(stream, 'PURGED', MINUTE_MS);
  });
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
