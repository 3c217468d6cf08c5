/** The purge protocol with and without faults: P1, P2, P7, and a prompt stop at the end of leadership. */
import { describe, expect, it } from 'vitest';
import { AssertionError } from '../../../../src/shared/assert.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { storeError } from '../../../support/memory-object-store.js';
import { PurgeWorld, streamJson } from './purge-world.js';

const PREPARED_BATCHES_MAX = 32;
const HOUR_MS = 3_600_000;

describe('a purge', () => {
  it('removes every object of the dead stream, none of the live one, and commits the totals', async () => {
    const world = new PurgeWorld({ pageKeys: 100 });
    const dead = world.stream('dead', 1_234);
    const alive = world.stream('alive', 50);
    world.catalog.markDeleted('dead');
    world.lead();
    await world.until(dead, 'PURGED');
    expect(world.store.residue(dead.prefix)).toBe(0);
    expect(world.store.keys(alive.prefix)).toHaveLength(52);
    const bytesDeleted = 1_235 * 10 + streamJson(0).length;
    const { purge, reusableAfterMs } = world.catalog.stream(dead.incarnation) ?? dead;
    expect(purge).toMatchObject({ phase: 'DONE', objectsDeleted: 1_236, bytesDeleted, attempts: 0 });
    expect(reusableAfterMs).toBeGreaterThan(world.clock.wallMs() + 60_000);
    await world.assertClean();
  });

  it('P1: nothing is deleted before the grace period is over and beginPurge is applied', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    const { purgeAfterMs } = world.catalog.markDeleted('app', 3_600_000);
    const { leader } = world.lead();
    leader.proposeMs = 500;
    await world.clock.advance(purgeAfterMs! - world.clock.wallMs() - 1);
    expect(world.catalog.count('beginPurge')).toBe(0);
    await world.until(stream, 'PURGED');
    const begun = world.store.requestsOf('delete')[0]?.atMs ?? 0;
    expect(begun).toBeGreaterThanOrEqual(3_600_000 + 500);
    await world.assertClean();
  });

  it.each(['beginDrain', 'beginPurge', 'markPurged'] as const)(
    'is retried, and not reported as an error, when leadership is in doubt at its %s',
    async (kind) => {
      const world = new PurgeWorld();
      const stream = world.stream('app', 10);
      const { leader } = world.lead();
      const propose = leader.propose.bind(leader);
      let failures = 0;
      leader.propose = (command) =>
        command.kind === kind && failures++ === 0
          ? Promise.reject(new SextonError('OUTCOME_UNKNOWN', 'the leader changed'))
          : propose(command);
      world.catalog.markDeleted('app');
      await world.until(stream, 'PURGED');
      expect(failures).toBeGreaterThan(1);
      expect(world.logged.filter(({ level }) => level === 'error' || level === 'warn')).toEqual([]);
      await world.assertClean();
    },
  );

  it('skips a stream that was undeleted after the scan had read its key', async () => {
    const world = new PurgeWorld();
    const undeleted = world.stream('web', 1);
    const keys = world.store.keys(undeleted.prefix);
    const stream = world.stream('app', 1);
    world.catalog.markDeleted('app');
    const pending = world.catalog.pending.bind(world.catalog);
    world.catalog.pending = function* () {
      yield undeleted;
      yield* pending();
    };
    world.lead();
    await world.until(stream, 'PURGED');
    expect(world.store.keys(undeleted.prefix)).toEqual(keys);
    await world.assertClean();
  });

  it('C5: a tombstone waits for the end of its grace period although committed time has jumped past it', async () => {
    const world = new PurgeWorld();
    const before = world.stream('before', 10);
    world.catalog.markDeleted('before', HOUR_MS);
    world.clock.wallOffsetMs += 2 * HOUR_MS;
    const after = world.stream('after', 10);
    world.catalog.markDeleted('after', HOUR_MS / 2);
    world.lead({}, { committedAheadMs: () => 2 * HOUR_MS });
    await world.clock.advance(HOUR_MS - 60_000);
    expect(world.catalog.count('beginDrain')).toBe(0);
    await world.until(before, 'PURGED');
    expect(world.clock.monotonicMs()).toBeGreaterThanOrEqual(HOUR_MS);
    expect(world.clock.monotonicMs()).toBeLessThan(HOUR_MS + 120_000);
    // The operator was told a time that lies two and a half hours after the start.
    await world.clock.advance(2.5 * HOUR_MS - 60_000 - world.clock.monotonicMs());
    expect(world.state(after)).toBe('DELETED');
    await world.until(after, 'PURGED');
    await world.assertClean();
  });

  it('P1: sends nothing more once the stream is no longer PURGING here', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 20 });
    const { incarnation } = world.stream('app', 500);
    world.catalog.markDeleted('app');
    world.lead();
    await world.clock.runUntil(() => world.store.requestsOf('delete').length > 5);
    world.catalog.must({
      kind: 'markPurged',
      incarnation,
      objectsDeleted: 0,
      bytesDeleted: 0,
      uploadsAborted: 0,
      reusableAfterMs: 0,
      nextSweepTimeMs: undefined,
    });
    const sent = world.store.requestsOf('delete').length;
    await world.clock.advance(600_000);
    expect(world.store.requestsOf('delete')).toHaveLength(sent);
    await world.assertClean();
  });

  it('lets an undelete win before the purge has begun', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app', 60_000);
    world.lead();
    await world.clock.advance(59_000);
    world.catalog.apply({
      kind: 'undelete',
      tenant: '',
      name: 'app',
      incarnation: undefined,
      ifRevision: undefined,
    });
    await world.clock.advance(600_000);
    expect(world.state(stream)).toBe('ACTIVE');
    expect(world.store.requestsOf('delete')).toEqual([]);
    await world.assertClean();
  });

  it('P3: waits for the barrier although the grace period is over', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app');
    let drained = false;
    world.catalog.sessionsDrained = () => drained;
    world.lead();
    await world.clock.advance(30_000);
    expect([world.state(stream), world.phase(stream)]).toEqual(['PURGING', 'DRAINING']);
    expect(world.store.requestsOf('delete')).toEqual([]);
    expect(world.catalog.count('beginPurge')).toBe(0);
    drained = true;
    await world.until(stream, 'PURGED', 10_000);
    await world.assertClean();
  });

  it('P3: begins the drain as soon as the grace period is over, and names that drain in beginPurge', async () => {
    const world = new PurgeWorld();
    const { incarnation } = world.stream('app', 10);
    world.catalog.markDeleted('app', 60_000);
    world.catalog.sessionsDrained = () => false;
    world.lead();
    await world.clock.advance(59_999);
    expect(world.catalog.count('beginDrain')).toBe(0);
    await world.clock.runUntil(() => world.catalog.count('beginDrain') === 1, 5_000);
    const { drainRevision } = world.catalog.stream(incarnation) ?? {};
    expect(drainRevision).toBe(world.catalog.index);
    world.catalog.sessionsDrained = () => true;
    await world.clock.runUntil(() => world.catalog.count('beginPurge') === 1, 10_000);
    expect(world.catalog.log.find(({ kind }) => kind === 'beginPurge')).toMatchObject({ drainRevision });
    await world.assertClean();
  });

  it('P1: after the drain is applied, nothing is deleted while beginPurge is in flight', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app');
    const { leader } = world.lead();
    leader.proposeMs = 10_000;
    await world.untilPhase(stream, 'DRAINING', 20_000);
    await world.clock.advance(9_999);
    expect([world.phase(stream), world.store.requestsOf('delete')]).toEqual(['DRAINING', []]);
    await world.until(stream, 'PURGED', 120_000);
    await world.assertClean();
  });

  it('continues a drain that an earlier leader began, and does not begin it twice', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app');
    world.catalog.sessionsDrained = () => false;
    world.lead();
    await world.untilPhase(stream, 'DRAINING', 20_000);
    world.terms[0]?.leader.depose();
    world.catalog.sessionsDrained = () => true;
    world.lead();
    await world.until(stream, 'PURGED', 60_000);
    expect([world.catalog.count('beginDrain'), world.catalog.count('beginPurge')]).toEqual([1, 1]);
    await world.assertClean();
  });

  it('P2: a deposed leader that has not noticed sends at most the requests confirmed before', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 50 });
    world.store.deleteSlowness = 10;
    const stream = world.stream('app', 5_000);
    world.catalog.markDeleted('app');
    const { leader } = world.lead({ deleteBatchMax: 10 });
    await world.clock.runUntil(() => world.store.requestsOf('delete').length > 100);
    const before = world.store.requestsOf('delete').length;
    leader.depose(10_000);
    await world.clock.advance(9_999);
    expect(world.store.requestsOf('delete').length - before).toBeLessThanOrEqual(PREPARED_BATCHES_MAX);
    expect(world.state(stream)).toBe('PURGING');
    await world.clock.advance(1);
    const atNotice = world.store.requests.length;
    await world.clock.advance(60_000);
    expect(world.store.requests.length).toBe(atNotice);
    await world.assertClean();
  });

  it('stops at once when leadership ends: requests aborted, no timer left, done resolved', async () => {
    const world = new PurgeWorld({ pageKeys: 50, latencyMs: 1_000 });
    world.stream('app', 2_000);
    world.catalog.markDeleted('app');
    world.store.deleteSlowness = 10;
    const { leader, purger, timers } = world.lead();
    await world.clock.runUntil(() => world.store.requestsOf('delete').length > 3);
    expect(world.store.inFlight).toBeGreaterThan(0);
    const atMs = world.clock.monotonicMs();
    leader.depose();
    await world.clock.run(purger.done);
    expect(world.clock.monotonicMs()).toBe(atMs);
    expect(timers.active).toBe(0);
    expect(world.store.inFlight).toBe(0);
    expect(purger.status()).toMatchObject({ running: false, active: [], requestsInFlight: 0 });
    await world.assertClean();
  });

  it('does not wait for a store that never answers when leadership ends', async () => {
    const world = new PurgeWorld();
    world.stream('app', 10);
    world.catalog.markDeleted('app');
    const { leader, purger } = world.lead();
    await world.clock.runUntil(() => world.store.requestsOf('listObjects').length > 0);
    world.store.latencyMs = 3_600_000;
    await world.clock.advance(1_000);
    leader.depose();
    const atMs = world.clock.monotonicMs();
    await world.clock.run(purger.done);
    expect(world.clock.monotonicMs()).toBe(atMs);
    await world.assertClean();
  });

  it('the next leader takes over in the middle, and the totals continue', async () => {
    const world = new PurgeWorld({ pageKeys: 100, latencyMs: 20 });
    const stream = world.stream('app', 30_000);
    world.catalog.markDeleted('app');
    const { leader } = world.lead({ progressObjects: 5_000, progressIntervalMs: 60_000 });
    await world.clock.runUntil(() => world.catalog.count('recordPurgeProgress') > 0);
    await world.clock.advance(100);
    leader.depose();
    const committed = world.catalog.stream(stream.incarnation)?.purge.objectsDeleted ?? 0;
    expect(committed).toBeGreaterThanOrEqual(5_000);
    world.lead();
    await world.until(stream, 'PURGED');
    const total = world.catalog.stream(stream.incarnation)?.purge.objectsDeleted ?? 0;
    expect(total).toBeGreaterThan(committed);
    // Wrong by at most the keys that were in flight or not yet committed.
    expect(Math.abs(30_002 - total)).toBeLessThanOrEqual(5_000 + PREPARED_BATCHES_MAX * 100);
    await world.assertClean();
  });

  it('rethrows a broken invariant through done, and stops everything first', async () => {
    const world = new PurgeWorld();
    world.stream('app', 10);
    world.stream('other', 5_000);
    world.catalog.markDeleted('app');
    world.catalog.markDeleted('other');
    const { purger, timers } = world.lead();
    world.store.onKey = ({ key }) => {
      if (key.startsWith('app')) throw new AssertionError('a broken invariant');
      return undefined;
    };
    await expect(world.clock.run(purger.done)).rejects.toThrow('a broken invariant');
    expect(timers.active).toBe(0);
    expect(world.store.inFlight).toBe(0);
    expect(world.catalog.listeners.size).toBe(0);
  });

  it('turns an unexpected exception into RETRYING with its message, and recovers', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app');
    let broken = true;
    world.onRequest = ({ kind }) => {
      if (kind === 'listUploads' && broken) throw new TypeError('cannot read properties of undefined');
      return undefined;
    };
    world.lead();
    await world.untilPhase(stream, 'RETRYING');
    expect(world.catalog.stream(stream.incarnation)?.purge.lastError).toContain('cannot read properties');
    broken = false;
    await world.until(stream, 'PURGED', 10_000);
    await world.assertClean();
  });
});

describe('P7: data first', () => {
  it('skips a large `.stream/` instead of reading it', async () => {
    const world = new PurgeWorld({ pageKeys: 10 });
    const stream = world.stream('app', 5);
    for (let at = 0; at < 200; at++) world.store.put(`${stream.prefix}.stream/.ingestor.${at}.stream.json`);
    world.catalog.markDraining('app');
    world.lead();
    await world.clock.runUntil(() => world.store.requestsOf('delete').length > 0);
    const requests = world.store.requestsOf('listObjects').map(({ request }) => request);
    // One more request counts the folders, for the estimate of what is left.
    const lists = requests.filter((request) => !('delimiter' in request) || request.delimiter === undefined);
    expect(lists).toHaveLength(2);
    expect(lists[1]).toMatchObject({ startAfter: `${stream.prefix}.stream/~`, page: undefined });
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it('a jump in an unsorted listing hides data, and therefore proves nothing', async () => {
    const world = new PurgeWorld({ pageKeys: 1 });
    const stream = world.stream('app', 20);
    world.store.unsorted = true; // The first page is a key of `.stream/`, and no data sorts after the jump.
    world.catalog.markDeleted('app');
    world.lead();
    await world.until(stream, 'PURGED');
    expect(world.catalog.stream(stream.incarnation)?.purge).toMatchObject({
      objectsDeleted: 22,
      attempts: 0,
    });
    await world.assertClean();
  });

  it('keeps `.stream/` as long as one data key cannot be deleted', async () => {
    const world = new PurgeWorld({ versioning: 'enabled' });
    const stream = world.stream('app', 30);
    world.catalog.markDeleted('app');
    const locked = `${stream.prefix}date=2026-01-01/0000003.parquet`;
    world.store.onKey = ({ key }) =>
      key === locked ? { kind: 'failed', error: storeError('OBJECT_LOCKED') } : undefined;
    world.lead();
    await world.untilPhase(stream, 'BLOCKED');
    expect(world.store.keys(stream.prefix)).toHaveLength(3);
    world.store.onKey = () => undefined;
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it('keeps the delete markers of metadata as long as the versions behind them are locked', async () => {
    const world = new PurgeWorld({ versioning: 'enabled' });
    const stream = world.stream('app', 3);
    world.catalog.markDeleted('app');
    const metadata = [...world.store.contents.versionsUnder(`${stream.prefix}.stream/`)];
    const locked = new Set(metadata.map(({ versionId }) => versionId));
    for (const key of world.store.keys(stream.prefix)) world.store.remove(key);
    world.store.onKey = ({ versionId }) =>
      locked.has(versionId!) ? { kind: 'failed', error: storeError('OBJECT_LOCKED') } : undefined;
    world.lead();
    await world.untilPhase(stream, 'BLOCKED');
    expect(world.store.keys(stream.prefix)).toEqual([]);
    world.store.onKey = () => undefined;
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it('blocks on a listing that shows keys of other streams, and deletes none of them', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    const alive = world.stream('alive', 10);
    world.store.strayKey = world.store.keys(alive.prefix)[0];
    world.catalog.markDraining('app');
    world.lead();
    await world.untilPhase(stream, 'BLOCKED');
    expect(world.catalog.stream(stream.incarnation)?.purge.lastError).toContain('cannot be trusted');
    expect(world.store.requestsOf('delete')).toEqual([]);
    await world.assertClean();
  });
});
