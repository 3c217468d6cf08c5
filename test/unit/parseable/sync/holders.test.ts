/** Stale entries of ingest nodes, and standalone nodes. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../src/shared/errors.js';
import { findingOf, streamOf } from '../../../support/parseable/fixtures.js';
import {
  bucket,
  catalog,
  clock,
  DAY_MS,
  DEADLINE_MS,
  DELETED,
  MINUTE_MS,
  node,
  run,
  sessions,
  statusOf,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

describe('an ingest node with a stale entry', () => {
  /** A node that has loaded a purged stream after the helper's last request, and what it has uploaded since was swept. */
  async function staleWorld(withQueryNode: boolean) {
    const [ingest, query] = [await node(), await node('Distributed (Query)')];
    catalog.purged('web', clock.wallMs());
    const sync = run({ ingestNodes: [ingest.url], queryNodes: withQueryNode ? [query.url] : [] });
    await clock.runUntil(() => statusOf(sync, ingest).state === 'UP' && sync.status().revision !== undefined);
    if (withQueryNode) await clock.runUntil(() => statusOf(sync, query).state === 'UP');
    await clock.advance(1_000);
    ingest.streams.add('web');
    ingest.requests.length = 0;
    return { ingest, query, sync };
  }

  it('is asked to forget it after a sweep, and delays no purge', async () => {
    const { ingest, sync } = await staleWorld(true);
    await clock.advance(MINUTE_MS);
    expect(ingest.deletes).toEqual([]);
    const revision = catalog.swept('web');
    await clock.runUntil(() => ingest.streams.size === 0);
    expect(ingest.deletes).toEqual(['/api/v1/logstream/web/sync']);
    await clock.runUntil(() => statusOf(sync, ingest).pending === 0);
    expect(sessions.drained(ingest.url)).toBe(revision);
  });

  it('is not asked when the bucket has an incarnation of the name, whatever the catalog contains', async () => {
    const { ingest, sync } = await staleWorld(true);
    bucket.set('web/.stream/.stream.json', '1');
    catalog.swept('web');
    await clock.runUntil(() => ingest.requests.some(({ path }) => path.endsWith('/info')));
    await clock.runUntil(() => statusOf(sync, ingest).pending === 0);
    expect(ingest.deletes).toEqual([]);
  });

  it('is not asked when it holds nothing, and causes no other requests', async () => {
    const { ingest, query, sync } = await staleWorld(true);
    ingest.streams.clear();
    query.requests.length = 0;
    catalog.swept('web');
    await clock.runUntil(() => ingest.requests.some(({ path }) => path.endsWith('/info')));
    await clock.runUntil(() => statusOf(sync, ingest).pending === 0);
    expect(ingest.deletes).toEqual([]);
    expect(query.requests.filter(({ path }) => path === '/api/v1/logstream')).toEqual([]);
  });

  it('is not asked when the catalog has another incarnation of the name', async () => {
    const { ingest, sync } = await staleWorld(true);
    catalog.swept('web');
    catalog.streams.set('/web', streamOf({ name: 'web', incarnation: 999, state: 'ACTIVE' }));
    await clock.runUntil(() => ingest.requests.some(({ path }) => path.endsWith('/info')));
    await clock.runUntil(() => statusOf(sync, ingest).pending === 0);
    expect(ingest.deletes).toEqual([]);
  });

  it('waits and reports the reason while no query node answers', async () => {
    const { ingest, query, sync } = await staleWorld(true);
    await query.stop();
    await clock.runUntil(() => statusOf(sync, query).state === 'DOWN');
    catalog.swept('web');
    await clock.advance(10 * MINUTE_MS);
    expect(ingest.deletes).toEqual([]);
    expect(statusOf(sync, ingest)).toMatchObject({ state: 'UP', pending: 1 });
    expect(statusOf(sync, ingest).lastError).toMatch(/^no query node answers, and .* \(web\/\)$/);
    await query.listen();
    await clock.runUntil(() => ingest.streams.size === 0);
  });

  it('waits while no query node of its deployment is known', async () => {
    const { ingest, query, sync } = await staleWorld(true);
    query.deploymentId = '01BX5ZZKBKACTAV9WEVGEMMVS0';
    await clock.advance(MINUTE_MS);
    catalog.swept('web');
    await clock.advance(10 * MINUTE_MS);
    expect(ingest.deletes).toEqual([]);
    expect(statusOf(sync, ingest).pending).toBe(1);
  });

  it('waits when no query node is configured', async () => {
    const { ingest, sync } = await staleWorld(false);
    catalog.swept('web');
    await clock.advance(10 * MINUTE_MS);
    expect(ingest.deletes).toEqual([]);
    expect(statusOf(sync, ingest).lastError).toMatch(/^no query node answers/);
  });

  it('keeps its pending entry during a new listing', async () => {
    const { ingest, query, sync } = await staleWorld(true);
    await query.stop();
    await clock.runUntil(() => statusOf(sync, query).state === 'DOWN');
    catalog.swept('web');
    await clock.runUntil(() => statusOf(sync, ingest).pending === 1);
    catalog.breakWatch(new SextonError('REVISION_COMPACTED', 'too old'));
    await clock.runUntil(() => catalog.listings === 2);
    await clock.advance(MINUTE_MS);
    expect(statusOf(sync, ingest).pending).toBe(1);
    await query.listen();
    await clock.runUntil(() => ingest.streams.size === 0);
  });
});

describe('a standalone node', () => {
  it('receives the delete only after the point of no return, and purges wait for it', async () => {
    const logs = await node('Standalone');
    logs.post('web');
    logs.upload('web');
    const sync = run({ standaloneNodes: [logs.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.change('DELETED', { name: 'web', ...DELETED });
    await clock.advance(DAY_MS);
    expect(logs.deletes).toEqual([]);
    expect(logs.visibleEvents('web')).toBe(1);
    const revision = catalog.drain('web');
    await clock.runUntil(() => logs.streams.size === 0);
    expect(bucket.size).toBe(0);
    expect(new Set(logs.deletes)).toEqual(new Set(['/api/v1/logstream/web']));
    expect(sessions.holdsUp(logs.url, revision)).toBe(true);
    await clock.advance(DEADLINE_MS + 1_000);
    expect(sessions.holdsUp(logs.url, revision)).toBe(false);
    // The call empties the prefix: the catalog is read before each of them, and before the count.
    expect(catalog.reads).toBe(logs.deletes.length + 1);
  });

  it('is not asked because of a watch that lags behind: the name may live again', async () => {
    const logs = await node('Standalone');
    await logs.stop();
    const sync = run({ standaloneNodes: [logs.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, logs).pending === 1);
    catalog.streams.set('/web', streamOf({ name: 'web', incarnation: 999, state: 'ACTIVE' }));
    logs.post('web');
    await logs.listen();
    await clock.runUntil(() => statusOf(sync, logs).pending === 0);
    expect(logs.deletes).toEqual([]);
    expect(logs.streams.size).toBe(1);
  });

  it('delays a purge that began to drain before the helper was started', async () => {
    const logs = await node('Standalone');
    logs.post('web');
    const revision = catalog.drain('web');
    const sync = run({ standaloneNodes: [logs.url] });
    await clock.runUntil(() => sessions.holders.has(logs.url));
    expect(sessions.holdsUp(logs.url, revision)).toBe(true);
    await clock.runUntil(() => logs.streams.size === 0);
    logs.post('web'); // A client is still there.
    await clock.runUntil(() => statusOf(sync, logs).takenUp === 1);
    expect(bucket.size).toBe(0);
    expect(sessions.holdsUp(logs.url, revision)).toBe(true);
    await clock.advance(DEADLINE_MS + MINUTE_MS);
    expect(sessions.holdsUp(logs.url, revision)).toBe(false);
  });

  it('gets no delete for a stream that was purged while the helper was away, but an alarm', async () => {
    const logs = await node('Standalone');
    logs.streams.add('web').add('app').add('api');
    for (const name of ['web', 'app', 'api']) catalog.purged(name, clock.wallMs());
    catalog.findings.set('web/', findingOf('UNKNOWN_STREAM', 'web', { leftover: false }));
    run({ standaloneNodes: [logs.url] });
    await clock.advance(MINUTE_MS);
    const reported = () => sessions.holders.get(logs.url)?.problems().nodeProblem;
    expect(logs.deletes).toEqual([]);
    expect(reported()).toMatch(/still has purged streams .* \(2 in all\): ap[pi]\/, ap[pi]\/$/);
    logs.streams.clear();
    await clock.advance(2 * MINUTE_MS);
    expect(reported()).toBeUndefined();
  });

  it('gets no delete after a sweep either, because it may have staged new events', async () => {
    const logs = await node('Standalone');
    const sync = run({ standaloneNodes: [logs.url] });
    catalog.purged('web', clock.wallMs());
    await clock.advance(MINUTE_MS);
    logs.streams.add('web');
    catalog.swept('web');
    await clock.advance(MINUTE_MS);
    expect(logs.deletes).toEqual([]);
    expect(sessions.holders.get(logs.url)?.problems().nodeProblem).toMatch(/\(1 in all\): web\/$/);
    logs.streams.clear();
    await clock.advance(2 * MINUTE_MS);
    expect(statusOf(sync, logs).lastError).toBe('');
  });
});
