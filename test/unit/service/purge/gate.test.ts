/** P13: what stops a purge or a sweep at the gate. */
import { describe, expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld, streamJson } from './purge-world.js';

const recordOf = (world: PurgeWorld, { incarnation }: StreamRecord) => world.catalog.stream(incarnation)!;

/** A stream of a writer that is not Parseable: it has no metadata. */
function plainStream(world: PurgeWorld, name: string, prefix: string | undefined): StreamRecord {
  const record = world.catalog.create(name, prefix);
  world.owners.push(record);
  return record;
}

describe('a numbered folder that another program has used before', () => {
  it.each([
    ['the default prefix', undefined, ''],
    ["below Parseable's prefix", 'web/', '2025/'],
  ])('is not purged until an admin decides: %s', async (_, prefix, folder) => {
    const world = new PurgeWorld();
    const stream = plainStream(world, 'web', prefix);
    await world.clock.advance(1_000);
    const key = `${stream.prefix}${folder}01/17/access.log.gz`;
    world.store.put(key);
    world.store.numbersOf = () => ({ writtenMs: stream.createTimeMs - 2 * HOUR_MS });
    world.catalog.markDraining('web');
    world.lead();
    await world.untilPhase(stream, 'BLOCKED');
    expect(recordOf(world, stream).purge.lastError).toContain(`"${key}" is older than the stream`);
    expect(world.store.requestsOf('delete')).toEqual([]);
    world.catalog.retry('web', true);
    await world.until(stream, 'PURGED', MINUTE_MS);
    await world.assertClean();
  });
});

describe('a hold', () => {
  it('stops the deletes of a running purge, records what is gone, and lets the purge end after its release', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 50 });
    const stream = world.stream('app', 300);
    world.catalog.markDeleted('app');
    world.lead();
    await world.clock.runUntil(() => world.store.keys('app/').length < 280);
    world.catalog.hold('app');
    const sent = world.store.requestsOf('delete').length;
    await world.clock.advance(1_000);
    const entries = world.catalog.log.length;
    await world.clock.advance(10 * MINUTE_MS);
    expect(world.store.requestsOf('delete')).toHaveLength(sent);
    expect(world.catalog.log).toHaveLength(entries);
    const left = world.store.keys('app/').length;
    expect(left).toBeGreaterThan(0);
    expect(recordOf(world, stream).purge).toMatchObject({ phase: 'RUNNING', objectsDeleted: 302 - left });
    world.catalog.release('app');
    await world.until(stream, 'PURGED', MINUTE_MS);
    await world.assertClean();
  });

  it('on a stream in its grace period does not delay the streams behind it', async () => {
    const world = new PurgeWorld();
    const [held, next] = [world.stream('held', 1), world.stream('next', 1)];
    world.catalog.markDeleted('held', 5_000);
    world.catalog.markDeleted('next', 10_000);
    world.catalog.hold('held');
    world.lead();
    await world.until(next, 'PURGED', 12_000);
    expect(world.state(held)).toBe('DELETED');
    await world.assertClean();
  });
});

it('streams that wait for approval cost no log entry and two scans a minute, and delay no approved one', async () => {
  const world = new PurgeWorld();
  const policy = {
    defaultGracePeriodMs: undefined,
    minGracePeriodMs: 0,
    purgesPerHourMax: 0,
    receiptRetentionMs: DAY_MS,
  };
  world.catalog.apply({ kind: 'setPolicy', policy, ifRevision: undefined });
  const streams = Array.from({ length: 50 }, (_, at) => world.stream(`s${at}`, 1));
  for (const { name } of streams) world.catalog.markDeleted(name);
  const { leader, purger } = world.lead({ dueWindowMax: 16 });
  await world.clock.advance(10 * MINUTE_MS);
  expect(world.catalog.count('beginDrain')).toBe(0);
  // Eleven scans, ten rounds of the watch for stalls, and two of the watch for new events.
  expect(leader.pendingRead).toBeLessThanOrEqual(23 * streams.length);
  expect(purger.status().oldestPendingAgeMs).toBeUndefined();
  world.catalog.must({
    kind: 'approvePurge',
    tenant: '',
    name: 's49',
    incarnation: undefined,
    ifRevision: undefined,
  });
  await world.until(streams[49]!, 'PURGED', 1_000);
  await world.assertClean();
});

describe.each(['never', 'enabled'] as const)("somebody else's data, with versioning %s", (versioning) => {
  it.each([
    ['a tenant', 'acme/', 'acme/.parseable.json'],
    ['a complete stream', 'acme/', 'acme/web/.stream/.stream.json'],
    ['a complete stream of an old version', 'acme/', 'acme/web/.stream.json'],
    ['a backup', 'acme/', 'acme/logs-20261221T041500Z.backup'],
    ['a backup in a day', 'acme/', 'acme/date=2026-12-21/logs-20261221T041500Z.backup'],
    ['a dot folder that is older than the stream', 'acme/', 'acme/.users/alice.json'],
    ['a dot folder as the prefix', 'web/.stream/', 'web/.stream/.schema'],
    ['a stream above', 'web/date=2026-01-01/', 'web/.stream/.stream.json'],
  ])('blocks the purge before its first delete: %s', async (_, prefix, key) => {
    // Only an earlier release could take a dot folder as a prefix, and its answers promised to spare dot folders.
    const world = new PurgeWorld({
      versioning,
      level: prefix.includes('/.') || key.includes('.users') ? 21 : NEWEST_LEVEL,
    });
    world.store.put(key);
    await world.clock.advance(MINUTE_MS);
    const stream = plainStream(world, 'mine', prefix);
    world.store.put(`${prefix}web/date=2026-01-01/a.parquet`);
    world.catalog.markDraining('mine');
    world.lead();
    await world.untilPhase(stream, 'BLOCKED');
    expect(world.catalog.retry('mine', true).ok).toBe(true);
    await world.clock.advance(5 * MINUTE_MS);
    expect(world.store.requestsOf('delete')).toEqual([]);
    expect(recordOf(world, stream).purge.lastError).toContain(prefix.includes('/.') ? 'dot folder' : key);
    await world.assertClean();
  });

  it('is not what the stream wrote into a dot folder itself, and no longer blocks once it is removed', async () => {
    const world = new PurgeWorld({ versioning });
    const stream = plainStream(world, 'mine', 'mine/');
    for (const key of ['.tmp/a', '.parseable.json', 'date=2026-01-01/k=/.stream.json'])
      world.store.put(`mine/${key}`);
    world.catalog.markDraining('mine');
    world.lead();
    await world.untilPhase(stream, 'BLOCKED');
    world.store.remove('mine/.parseable.json');
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it('is not swept', async () => {
    const world = new PurgeWorld({ versioning });
    const stream = plainStream(world, 'acme', 'acme/');
    world.catalog.markDeleted('acme');
    const { purger } = world.lead({}, { sweepAfterMs: [5 * MINUTE_MS] });
    await world.until(stream, 'PURGED');
    world.store.put('acme/.parseable.json');
    await world.clock.advance(6 * MINUTE_MS);
    expect(world.store.keys('acme/')).toHaveLength(1);
    expect(world.catalog.count('beginSweep')).toBe(0);
    expect(purger.status().rebornStreams).toHaveLength(1);
    await world.assertClean();
  });
});

describe('after a restore', () => {
  /** `web` is past its point of no return in the backup. Five minutes later, the old cluster's time, `write` happens. */
  async function restored(prefix: string | undefined, write: (world: PurgeWorld, prefix: string) => void) {
    const world = new PurgeWorld({ pageKeys: 2, latencyMs: 20 });
    const stream = plainStream(world, 'web', prefix);
    for (let at = 0; at < 60; at++) world.store.put(`${stream.prefix}${at}.log`);
    world.catalog.markDeleted('web');
    world.catalog.must({ kind: 'beginDrain', incarnation: stream.incarnation });
    await world.clock.advance(5 * MINUTE_MS);
    write(world, stream.prefix);
    world.catalog.restored();
    world.catalog.recover();
    const { purger } = world.lead({}, { sweepAfterMs: [5 * MINUTE_MS] });
    return { world, stream, purger };
  }

  it('a later incarnation is neither purged nor swept, and an operator can adopt it', async () => {
    const { world, stream, purger } = await restored('web/', ({ store }) => {
      for (const key of store.keys('web/')) store.remove(key);
      store.put('web/second.log');
    });
    await world.until(stream, 'PURGED');
    await world.clock.advance(10 * MINUTE_MS);
    expect(world.store.requestsOf('delete')).toEqual([]);
    expect(purger.status().retryingSweeps).toMatchObject([
      { lastError: expect.stringContaining('sexton adopt') },
    ]);
    expect(purger.status().rebornStreams).toHaveLength(1);
    const adoption = { tenant: '', name: 'web', prefix: 'web/', labels: [], gracePeriodMs: 0 };
    world.catalog.must({ kind: 'adoptStream', state: 'ACTIVE', ...adoption });
    await world.clock.runUntil(() => world.state(stream) === undefined, HOUR_MS);
    expect(world.store.keys('web/')).toEqual(['web/second.log']);
    await world.assertClean();
  });

  it('a hold from the backup, which moves the grace period, does not hide a later incarnation', async () => {
    const world = new PurgeWorld();
    const stream = plainStream(world, 'web', 'web/');
    world.catalog.markDeleted('web', MINUTE_MS);
    world.catalog.hold('web');
    await world.clock.advance(5 * MINUTE_MS);
    world.store.put('web/second.log');
    world.catalog.restored();
    world.catalog.recover();
    world.catalog.release('web');
    const { purger } = world.lead();
    await world.clock.runUntil(() => purger.status().heldBack.has(stream.incarnation));
    expect(world.store.keys('web/')).toEqual(['web/second.log']);
    await world.assertClean();
  });

  it('old objects beside newer ones wait for an operator, wherever the newer ones are listed', async () => {
    const { world, stream } = await restored('web/', ({ store }) => store.put('web/z.log'));
    await world.untilPhase(stream, 'BLOCKED');
    expect(recordOf(world, stream).purge.blockedReason).toBe('STREAM_REBORN');
    expect(world.store.requestsOf('delete')).toEqual([]);
    world.catalog.retry('web', true);
    await world.until(stream, 'PURGED');
    expect(world.store.keys('web/')).toEqual([]);
    await world.assertClean();
  });

  it.each([
    ['only old objects', 'web/', []],
    ['a default prefix', undefined, ['z.log']],
    ['metadata of the deleted incarnation', 'web/', ['z.log', '.stream/.stream.json']],
  ])('a purge needs no operator with %s', async (_, chosen, names) => {
    const { world, stream } = await restored(chosen, ({ store, clock }, prefix) => {
      for (const name of names) store.put(prefix + name, streamJson(clock.wallMs() - DAY_MS));
    });
    await world.until(stream, 'PURGED');
    expect(world.store.keys(stream.prefix)).toEqual([]);
    await world.assertClean();
  });
});

it('counts the age of a pending purge from the end of its grace period', async () => {
  const world = new PurgeWorld();
  const stream = plainStream(world, 'web', undefined);
  world.store.put(`${stream.prefix}other/.stream/.stream.json`);
  world.store.numbersOf = () => ({ writtenMs: stream.createTimeMs - 2 * HOUR_MS });
  world.catalog.markDeleted('web', HOUR_MS);
  const { purger } = world.lead();
  await world.clock.advance(HOUR_MS + MINUTE_MS);
  expect(purger.status().oldestPendingAgeMs).toBe(MINUTE_MS);
});
