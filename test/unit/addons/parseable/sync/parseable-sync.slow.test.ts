/** The complete helper: ingest nodes, the catalog, settings. For query nodes see confirmations.test.ts. */
import { describe, expect, it } from 'vitest';
import { ParseableSync } from '../../../../../src/addons/parseable/sync/parseable-sync.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { VIRTUAL_EPOCH_MS } from '../../../../support/clocks.js';
import { NONE } from '../../../../support/parseable/fake-parseable.js';
import { streamOf } from '../../../../support/parseable/fixtures.js';
import { USER } from '../../../../support/parseable/parseable-model.js';
import {
  catalog,
  clock,
  DAY_MS,
  GRACE_MS,
  DEADLINE_MS,
  DELETED,
  deps,
  MINUTE_MS,
  node,
  run,
  sessions,
  statusOf,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

describe('an ingest node', () => {
  it('is not asked to forget a stream in its grace period, and delays no purge for it', async () => {
    const ingest = await node();
    ingest.streams.add('web');
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    const revision = catalog.change('DELETED', { name: 'web', ...DELETED });
    await clock.advance(GRACE_MS);
    expect(ingest.deletes).toEqual([]);
    expect([...ingest.streams]).toEqual(['web']);
    expect(sessions.drained(ingest.url)).toBe(revision);
    expect(statusOf(sync, ingest)).toMatchObject({ pending: 0, settling: 0 });
  });

  it('keeps everything that it uploaded when a stream is undeleted in its grace period', async () => {
    const ingest = [await node(), await node(), await node()];
    for (const each of ingest) {
      each.post('web');
      each.upload('web');
    }
    const sync = run({ ingestNodes: ingest.map(({ url }) => url) });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.change('DELETED', { name: 'web', ...DELETED });
    await clock.advance(GRACE_MS / 2);
    const revision = catalog.change('UNDELETED', { name: 'web', state: 'ACTIVE' });
    await clock.runUntil(() => sync.status().revision === revision);
    await clock.advance(GRACE_MS);
    for (const each of ingest) {
      expect(each.deletes).toEqual([]);
      each.post('web');
      each.upload('web');
    }
    expect(ingest[0]?.visibleEvents('web')).toBe(6);
  });

  it('forgets a stream after the point of no return, and the purge waits until it has been quiet for one deadline', async () => {
    const ingest = await node();
    ingest.streams.add('web').add('app');
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    const revision = catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1);
    const letGoMs = clock.monotonicMs();
    expect([...ingest.streams]).toEqual(['app']);
    await clock.advance(DEADLINE_MS - 1_000);
    expect(sessions.holdsUp(ingest.url, revision)).toBe(true);
    await clock.runUntil(() => statusOf(sync, ingest).settling === 0);
    expect(clock.monotonicMs() - letGoMs).toBeGreaterThanOrEqual(DEADLINE_MS);
    expect(clock.monotonicMs() - letGoMs).toBeLessThan(DEADLINE_MS + 1_000);
    expect(sessions.holdsUp(ingest.url, revision)).toBe(false);
    // Each half minute, and none of them but the first found anything.
    expect([ingest.infoRequests, ingest.deletes]).toEqual([11, ['/api/v1/logstream/web/sync']]);
    expect(statusOf(sync, ingest)).toMatchObject({
      state: 'UP',
      session: 'OPEN',
      pending: 0,
      takenUp: 0,
      acknowledgedTotal: 11,
      heldAgainTotal: 0,
      lastError: '',
      version: 'v2.9.5',
    });
    expect(catalog.reads).toBe(1);
    await clock.advance(GRACE_MS);
    expect(ingest.infoRequests).toBe(11);
  });

  it('forgets a stream whose name is not ASCII', async () => {
    const ingest = await node();
    ingest.streams.add('Größe').add('日志');
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.drain('Größe', { prefix: 'Gr%C3%B6%C3%9Fe/' });
    catalog.drain('日志', { prefix: '%E6%97%A5%E5%BF%97/' });
    await clock.runUntil(() => statusOf(sync, ingest).settling === 2);
    expect([...ingest.streams]).toEqual([]);
  });

  it('is asked about streams that began to drain before the helper started, and about no others', async () => {
    const ingest = await node();
    for (const name of ['web', 'app', 'old', 'live', 'grace', 'other']) ingest.streams.add(name);
    catalog.drain('web');
    catalog.drain('app');
    catalog.beginPurge('app');
    catalog.purged('old', VIRTUAL_EPOCH_MS + DAY_MS);
    catalog.change('CREATED', { name: 'live' });
    catalog.change('DELETED', { name: 'grace', ...DELETED });
    catalog.drain('other', { prefix: 'other/77/' });
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => statusOf(sync, ingest).acknowledgedTotal === 1);
    await clock.advance(2 * DEADLINE_MS);
    expect(new Set(ingest.deletes)).toEqual(new Set(['/api/v1/logstream/web/sync']));
  });

  it('that is down holds up purges until it is back and has forgotten the stream, and delays no other node', async () => {
    const [up, down] = [await node(), await node()];
    up.streams.add('web');
    down.streams.add('web');
    await down.stop();
    const sync = run({ ingestNodes: [down.url, up.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    const revision = catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, up).settling === 1);
    expect(statusOf(sync, up).lastAcknowledgedTimeMs).toBeLessThan(VIRTUAL_EPOCH_MS + 1_000);
    await clock.advance(3 * 60 * MINUTE_MS);
    expect(sessions.holdsUp(up.url, revision)).toBe(false);
    expect(sessions.holdsUp(down.url, revision)).toBe(true);
    expect(statusOf(sync, down)).toMatchObject({ state: 'DOWN', session: 'OPEN', pending: 1 });
    expect(statusOf(sync, down).lastError).toMatch(/ECONNREFUSED/);
    const backAtMs = clock.monotonicMs();
    await down.listen();
    await clock.runUntil(() => statusOf(sync, down).settling === 1);
    // The longest wait between two tries is a minute.
    expect(clock.monotonicMs() - backAtMs).toBeLessThanOrEqual(MINUTE_MS);
    expect(down.streams.size).toBe(0);
    await clock.advance(DEADLINE_MS);
    expect(sessions.holdsUp(down.url, revision)).toBe(false);
  });

  it('that fails for one stream alone is asked about the others', async () => {
    const ingest = await node();
    ingest.streams.add('bad');
    ingest.poisoned.add('bad');
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    const bad = catalog.drain('bad');
    catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1);
    await clock.advance(60 * MINUTE_MS);
    expect(statusOf(sync, ingest)).toMatchObject({ state: 'UP', pending: 1, settling: 0 });
    expect(statusOf(sync, ingest).lastError).toBe('answered 500: cannot remove bad (bad/)');
    expect(sessions.drained(ingest.url)).toBe(catalog.revision);
    expect(sessions.named.get(ingest.url)).toMatchObject([{ problem: 'answered 500: cannot remove bad' }]);
    expect(sessions.holdsUp(ingest.url, bad)).toBe(true);
    const tries = ingest.deletes.filter((path) => path.includes('bad')).length;
    expect(tries).toBeGreaterThan(50);
    expect(tries).toBeLessThan(150);
    ingest.poisoned.clear();
    await clock.advance(2 * MINUTE_MS + DEADLINE_MS);
    expect(sessions.drained(ingest.url)).toBe(catalog.revision);
    expect(sessions.holdsUp(ingest.url, bad)).toBe(false);
    expect(statusOf(sync, ingest).lastError).toBe('');
  });

  it('is asked again after a lost answer, and its 404 counts', async () => {
    const ingest = await node();
    ingest.streams.add('web');
    ingest.fault = { kind: 'reset-after-effect' };
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.drain('web');
    await clock.runUntil(() => ingest.streams.size === 0 && statusOf(sync, ingest).state === 'DOWN');
    expect(statusOf(sync, ingest)).toMatchObject({ pending: 1, acknowledgedTotal: 0 });
    ingest.fault = NONE;
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1);
    expect([ingest.infoRequests, ingest.deletes.length]).toEqual([2, 1]);
  });

  it('is not believed when it says 404 and is no Parseable node', async () => {
    const impostor = await node();
    impostor.aboutFault = { kind: 'status', status: 404 };
    const sync = run({ ingestNodes: [impostor.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    const revision = catalog.drain('web');
    await clock.advance(60 * MINUTE_MS);
    expect(impostor.deletes).toEqual([]);
    expect(sessions.drained(impostor.url)).toBe(revision - 1);
    expect(statusOf(sync, impostor)).toMatchObject({ state: 'DOWN', pending: 1 });
  });

  it('must identify itself again after a failure, however recent its last identification is', async () => {
    const ingest = await node();
    ingest.streams.add('web');
    ingest.fault = { kind: 'status', status: 503 };
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => statusOf(sync, ingest).state === 'UP');
    catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).state === 'DOWN');
    // Behind the same address there is now something that says 404 to everything.
    ingest.streams.clear();
    ingest.fault = NONE;
    ingest.aboutFault = { kind: 'status', status: 404 };
    const before = ingest.deletes.length;
    await clock.advance(10_000);
    expect(ingest.deletes).toHaveLength(before);
    expect(statusOf(sync, ingest)).toMatchObject({ state: 'DOWN', pending: 1 });
  });

  it('is not asked any more after the purge has begun', async () => {
    const ingest = await node();
    await ingest.stop();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).pending === 1);
    catalog.beginPurge('web');
    await clock.runUntil(() => statusOf(sync, ingest).pending === 0);
    await ingest.listen();
    await clock.runUntil(() => statusOf(sync, ingest).state === 'UP');
    await clock.advance(10 * MINUTE_MS);
    expect(ingest.deletes).toEqual([]);
  });

  it('is not asked for a session that came after the purge: the catalog is read first, and the name may live again', async () => {
    const ingest = await node();
    await ingest.stop();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).pending === 1);
    // The lease runs out, everything happens without this node, and the watch is behind.
    sessions.leaseRemainingMs = 0;
    catalog.streams.set('/web', streamOf({ name: 'web', incarnation: 999, state: 'ACTIVE' }));
    sessions.end(ingest.url);
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    sessions.leaseRemainingMs = 3_600_000;
    ingest.streams.add('web');
    await ingest.listen();
    await clock.advance(DEADLINE_MS);
    expect(ingest.deletes).toEqual([]);
    expect([...ingest.streams]).toEqual(['web']);
  });

  it('waits while the cluster cannot confirm that the stream is still draining', async () => {
    const ingest = await node();
    ingest.streams.add('web');
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.readProblem = new SextonError('NO_LEADER', 'nobody leads');
    const revision = catalog.drain('web');
    await clock.advance(10 * MINUTE_MS);
    expect(ingest.deletes).toEqual([]);
    expect(statusOf(sync, ingest).lastError).toMatch(/cluster cannot confirm .*nobody leads \(web\/\)/);
    catalog.readProblem = undefined;
    await clock.advance(MINUTE_MS + DEADLINE_MS);
    expect(sessions.holdsUp(ingest.url, revision)).toBe(false);
  });
});

describe('clients that never stop', () => {
  it('delay only the purge of their stream, which is named with the time', async () => {
    const ingest = await node();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    ingest.post('web');
    const web = catalog.drain('web', { incarnation: 8 });
    for (let minute = 0; minute < 30; minute++) {
      await clock.advance(MINUTE_MS);
      ingest.post('web');
    }
    const app = catalog.drain('app', { incarnation: 9 });
    for (let minute = 0; minute < 10; minute++) {
      await clock.advance(MINUTE_MS);
      ingest.post('web');
    }
    expect(sessions.holdsUp(ingest.url, web, 8)).toBe(true);
    expect(sessions.holdsUp(ingest.url, app, 9)).toBe(false);
    const [name] = sessions.named.get(ingest.url) ?? [];
    expect(clock.wallMs() - name!.lastSeenTimeMs!).toBeLessThanOrEqual(MINUTE_MS + 30_000);
    expect(statusOf(sync, ingest)).toMatchObject({ takenUp: 1, settling: 1, pending: 0 });
    expect(statusOf(sync, ingest).heldAgainTotal).toBeGreaterThan(30);
    // They stop.
    await clock.advance(DEADLINE_MS + MINUTE_MS);
    expect(sessions.holdsUp(ingest.url, web, 8)).toBe(false);
    expect(sessions.named.get(ingest.url)).toEqual([]);
    expect(statusOf(sync, ingest)).toMatchObject({ takenUp: 0, settling: 0 });
  });

  it('still delay the purge after another run of the helper has taken over', async () => {
    const ingest = await node();
    const web = catalog.drain('web');
    const listing = Promise.withResolvers<void>();
    catalog.listingMayBegin = listing.promise;
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    // Until the catalog was seen only the lease is renewed.
    expect(sessions.holdsUp(ingest.url, web)).toBe(true);
    expect(sessions.renewals).toBe(1);
    listing.resolve();
    await clock.runUntil(() => sync.status().revision !== undefined);
    expect(sessions.holdsUp(ingest.url, web)).toBe(true);
    expect(sessions.renewals).toBe(1);
    await clock.advance(DEADLINE_MS + 1_000);
    expect(sessions.holdsUp(ingest.url, web)).toBe(false);
  });

  it('are named for up to 1,000 streams; more streams keep the revision down', async () => {
    const ingest = await node();
    const drains = Array.from({ length: 1_001 }, (_, at) =>
      catalog.drain(`s${at}`, { incarnation: 5_000 + at }),
    );
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1_001);
    for (let at = 0; at <= 1_000; at++) ingest.post(`s${at}`);
    await clock.runUntil(() => statusOf(sync, ingest).takenUp === 1_001);
    expect(sessions.drained(ingest.url)).toBe(drains[1_000]! - 1);
    expect(sessions.named.get(ingest.url)).toHaveLength(1_000);
    await clock.advance(DEADLINE_MS + MINUTE_MS);
    expect(sessions.drained(ingest.url)).toBe(catalog.revision);
    expect(sessions.named.get(ingest.url)).toEqual([]);
  });
});

describe('the catalog', () => {
  it('is listed again when the watch cannot continue', async () => {
    const ingest = await node();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.breakWatch(new SextonError('REVISION_COMPACTED', 'too old'));
    await clock.runUntil(() => sync.status().catalogError !== '');
    catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1);
    expect(catalog.listings).toBe(2);
    expect(sync.status().catalogError).toBe('');
    await clock.advance(DEADLINE_MS);
    expect(sessions.drained(ingest.url)).toBe(catalog.revision);
  });

  it('is listed page by page, and an earlier page does not remove streams of a later one', async () => {
    const ingest = await node();
    for (const name of ['a', 'b', 'c']) catalog.drain(name);
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => statusOf(sync, ingest).settling === 3);
    catalog.breakWatch(new SextonError('REVISION_COMPACTED', 'too old'));
    await clock.advance(10_000);
    expect(catalog.listings).toBe(2);
    expect(statusOf(sync, ingest).settling).toBe(3);
    expect(ingest.infoRequests).toBe(3);
  });

  it('ends the helper when it refuses the watch permanently', async () => {
    const ingest = await node();
    const sync = new ParseableSync(
      {
        ingestNodes: [ingest.url],
        queryNodes: [],
        standaloneNodes: [],
        discover: undefined,
        credentials: USER,
        deploymentId: undefined,
        uploadDeadlineMs: DEADLINE_MS,
        callTimeoutMs: 10_000,
      },
      deps(),
    );
    const done = sync.run(new AbortController().signal);
    catalog.breakWatch(new SextonError('UNIMPLEMENTED', 'an old server'));
    await expect(clock.run(done)).rejects.toThrow('an old server');
  });
});

describe('settings', () => {
  it.each([
    [{}, /names no node/],
    [{ ingestNodes: ['http://'] }, /--ingest-node/],
    [
      { ingestNodes: ['a:1'], queryNodes: ['http://a:1/'] },
      /--query-node: names http:\/\/a:1, which another flag names too/,
    ],
    [{ queryNodes: ['a:1'], standaloneNodes: ['a:1'] }, /which another flag names too/],
    [{ standaloneNodes: ['http://'] }, /--standalone-node/],
    [{ discover: 'nonsense://x' }, /--discover/],
  ])('%j are refused', (settings, message) => {
    expect(() => run(settings)).toThrow(message);
  });
});
