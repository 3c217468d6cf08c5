/** P13: a stream that was created in a folder with objects does not purge them without asking. */
import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../src/service/catalog/types.js';
import type { ObjectStore } from '../../../../src/service/objectstore/object-store.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { PurgeWorld, stagedKey, streamJson } from './purge-world.js';

const APP = { tenant: '', name: 'app', prefix: 'app/', labels: [] } as const;
const CREATE: Command = { kind: 'createStream', ...APP };
const ADOPT: Command = { kind: 'adoptStream', ...APP, state: 'ACTIVE', gracePeriodMs: 0 };
const SEEN_EMPTY: Command = { ...CREATE, isPrefixEmpty: true };
const DEFAULT_SEEN_EMPTY: Command = { ...SEEN_EMPTY, prefix: undefined };
const CONTRACTS = ['app/contract-1.pdf', 'app/contract-2.pdf'];
const OF_PARSEABLE = ['app/.stream/.stream.json', 'app/date=2026-01-01/hour=00/minute=00/a.data.parquet'];

interface Story {
  readonly begin?: Command;
  readonly level?: number;
  readonly keys?: readonly string[];
  /** The time of the objects by the store's clock, before the start of the stream. */
  readonly ageMs?: number;
  readonly storeLeadMs?: number;
  /** The bucket has versioning, and the objects are deleted. */
  readonly isRestorable?: boolean;
  /** The key that is not deleted. */
  readonly current?: string;
}

/** Returns when the purge has ended, or the last look has stopped it. */
async function deleted(story: Story) {
  const { begin = CREATE, level = 45, keys = CONTRACTS, ageMs = DAY_MS, storeLeadMs = 0 } = story;
  const world = new PurgeWorld({ level, ...(story.isRestorable && { versioning: 'enabled' }) });
  const { catalog, clock } = world;
  const stream = catalog.must(begin);
  catalog.raiseLevel();
  for (const key of keys.map((each) => each.replace('app/', stream.prefix))) {
    world.store.put(key, streamJson(clock.wallMs() - ageMs), clock.wallMs() - ageMs);
    if (story.isRestorable && key !== story.current) world.store.remove(key);
  }
  world.owners.push(stream);
  await clock.advance(2 * HOUR_MS);
  if (stream.state === 'ACTIVE') catalog.markDeleted('app');
  const store = world.store.as('leader-1');
  const probe: ObjectStore['probe'] = async (call) => ({
    ...(await store.probe(call)),
    clockOffsetMs: storeLeadMs,
  });
  const { purger } = world.lead({}, { store: { ...store, probe } });
  const alarm = () => purger.status().heldBack.get(stream.incarnation)?.lastError;
  await clock.runUntil(() => alarm() !== undefined || world.state(stream) === 'PURGED', HOUR_MS);
  return { world, stream, alarm: alarm() };
}

describe('objects that are older than their stream', () => {
  it.each<[string, Story]>([
    ['it was created', {}],
    ['they are only minutes older', { ageMs: 2 * MINUTE_MS }],
    ['they are a stream of Parseable', { keys: OF_PARSEABLE }],
    ["the store's clock is behind", { storeLeadMs: -HOUR_MS, ageMs: HOUR_MS + 2 * MINUTE_MS }],
    ['they are deleted, but restorable', { isRestorable: true }],
    ['the folder seemed empty, because they are deleted', { begin: SEEN_EMPTY, isRestorable: true }],
    ['they are restorable in a dot folder', { keys: ['app/.hoodie/a'], isRestorable: true }],
    [
      'they are restorable below a default prefix',
      { begin: DEFAULT_SEEN_EMPTY, level: 46, isRestorable: true },
    ],
    ['nobody has listed its default prefix', { begin: { ...CREATE, prefix: undefined }, level: 46 }],
    ['its record has no origin', { level: 44 }],
    [
      'its record has no origin, and they only look like log data',
      { level: 44, keys: ['app/date=2026-01-01/part-0.parquet'] },
    ],
  ])('stop the purge until it is allowed if %s', async (_, story) => {
    const { world, stream, alarm } = await deleted(story);
    expect(alarm).toMatch(/older than the stream.*stream undelete 'app'.*--discard-new-writes/);
    expect([world.state(stream), world.store.requestsOf('delete')]).toEqual(['DELETED', []]);
    world.catalog.retry('app', true);
    await world.until(stream, 'PURGED', MINUTE_MS);
    await world.assertClean();
  });

  it("stop the purge of Parseable's adopted stream if they are restorable files of others", async () => {
    const story = { begin: ADOPT, isRestorable: true, current: OF_PARSEABLE[0]! };
    const { world, stream, alarm } = await deleted({ ...story, keys: [...OF_PARSEABLE, ...CONTRACTS] });
    expect(alarm).toMatch(/contract-1.pdf" was not written by Parseable, and has a restorable version/);
    world.catalog.retry('app', true);
    await world.until(stream, 'PURGED', MINUTE_MS);
    expect((await deleted({ ...story, keys: OF_PARSEABLE })).alarm).toBeUndefined();
  });

  it('no longer stop it when they are moved away', async () => {
    const { world, stream, alarm } = await deleted({});
    expect(alarm).toContain('2 objects, such as "app/contract-1.pdf", are older');
    for (const key of CONTRACTS) world.store.remove(key);
    await world.until(stream, 'PURGED', 11 * MINUTE_MS);
  });

  it.each<[string, Story]>([
    ['it was adopted', { begin: ADOPT }],
    ['they are copies in a folder that was empty', { begin: SEEN_EMPTY }],
    ['they are copies in a default prefix that was empty', { begin: DEFAULT_SEEN_EMPTY, level: 46 }],
    ['they are old versions of an adopted stream', { begin: ADOPT, isRestorable: true }],
    ['they are old versions from the moment of the create', { ageMs: 30_000, isRestorable: true }],
    [
      "its record has no origin, and Parseable's own delete has left them",
      {
        begin: ADOPT,
        level: 44,
        keys: [...OF_PARSEABLE, 'app/date=2026-01-01/manifest.json'],
        isRestorable: true,
      },
    ],
    ['they are from the moment of the create', { ageMs: 30_000 }],
    ["only the store's slow clock makes them older", { storeLeadMs: -HOUR_MS, ageMs: HOUR_MS }],
    ["the store's clock has run ahead since", { storeLeadMs: HOUR_MS, ageMs: 0 }],
    ['they are folder markers', { keys: ['app/'] }],
    [
      'its record has no origin, beside the metadata of Parseable',
      { begin: ADOPT, level: 44, keys: OF_PARSEABLE },
    ],
    [
      "its record has no origin, and they have Parseable's names",
      { begin: ADOPT, level: 44, keys: [stagedKey(1)] },
    ],
    ['its record has no origin, but began as deleted', { begin: { ...ADOPT, state: 'DELETED' }, level: 44 }],
  ])('are purged without a question if %s', async (_, story) => {
    const { world, alarm } = await deleted(story);
    expect([alarm, world.store.keys('app/')]).toEqual([undefined, []]);
  });
});
