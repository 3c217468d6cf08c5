/** Nodes that still have purged streams, and standalone nodes. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../../src/shared/errors.js';
import { findingOf, streamOf } from '../../../../support/parseable/fixtures.js';
import {
  bucket,
  catalog,
  clock,
  DAY_MS,
  GRACE_MS,
  DEADLINE_MS,
  DELETED,
  MINUTE_MS,
  node,
  problemsOf,
  run,
  sessions,
  statusOf,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

describe.each([
  ['Distributed (Ingest)', 'ingestNodes'],
  ['Distributed (Query)', 'queryNodes'],
] as const)('a node in mode %s that has a purged stream', (mode, flag) => {
  it('gets no delete, delays no purge, and has an alarm until its restart', async () => {
    const fake = await node(mode);
    fake.streams.add('web');
    catalog.purged('web', clock.wallMs() + DAY_MS);
    const sync = run({ [flag]: [fake.url] });
    await clock.advance(MINUTE_MS);
    const alarm = { nodeProblem: expect.stringMatching(/in memory \(web\).* Restart this node/) as string };
    expect(problemsOf(fake)).toEqual(alarm);
    // The next listing no longer shows the purged stream.
    catalog.change('CREATED', { name: 'web', incarnation: 999, state: 'ACTIVE' });
    catalog.breakWatch(new SextonError('REVISION_COMPACTED', 'too old'));
    await clock.advance(DEADLINE_MS);
    expect(problemsOf(fake)).toEqual(alarm);
    expect(sessions.drained(fake.url)).toBe(catalog.revision);
    fake.streams.clear();
    await clock.advance(MINUTE_MS);
    expect([problemsOf(fake), fake.deletes, statusOf(sync, fake).missedTotal]).toEqual([{}, [], 1]);
  });

  it('has a remedy that also covers the streams that the alarm does not name', async () => {
    const fake = await node(mode);
    for (const name of 'abcdefg') {
      fake.streams.add(name);
      catalog.purged(name, clock.wallMs() + DAY_MS);
    }
    run({ [flag]: [fake.url] });
    await clock.advance(MINUTE_MS);
    expect(problemsOf(fake)?.nodeProblem).toMatch(/and 2 more\).* all streams in 'sexton purge history'/);
  });

  it.each([
    ['a later stream', 'createdAt', DAY_MS],
    ['a stream that was copied back', 'firstEventAt', -DAY_MS],
  ] as const)('is not assumed for %s', async (_name, field, offsetMs) => {
    const [fake, query] = [await node(mode), await node('Distributed (Query)')];
    for (const each of [fake, query]) {
      each.streams.add('web');
      each[field].set('web', new Date(clock.wallMs() + offsetMs).toISOString());
    }
    catalog.findings.set('web/', findingOf('UNKNOWN_STREAM', 'web'));
    catalog.purged('web', clock.wallMs());
    run({ queryNodes: [query.url], [flag]: [fake.url] });
    await clock.advance(MINUTE_MS);
    const { infoRequests } = fake;
    await clock.advance(DEADLINE_MS);
    expect([problemsOf(fake), fake.deletes, fake.infoRequests]).toEqual([{}, [], infoRequests]);
  });
});

it('finds an ingest node that has uploaded old events into the next stream of the name', async () => {
  const [ingest, query] = [await node('Distributed (Ingest)'), await node('Distributed (Query)')];
  for (const each of [ingest, query]) {
    each.streams.add('web');
    each.firstEventAt.set('web', new Date(clock.wallMs() - MINUTE_MS).toISOString());
  }
  query.createdAt.set('web', new Date(clock.wallMs() + MINUTE_MS).toISOString());
  catalog.findings.set('web/', findingOf('UNKNOWN_STREAM', 'web'));
  catalog.purged('web', clock.wallMs());
  run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
  await clock.advance(MINUTE_MS);
  const alarm = { nodeProblem: expect.stringMatching(/in memory \(web\)/) as string };
  expect([problemsOf(ingest), problemsOf(query)]).toEqual([alarm, {}]);
  await query.stop();
  await clock.advance(2 * MINUTE_MS);
  expect(problemsOf(ingest)).toEqual(alarm);
  ingest.createdAt.set('web', query.createdAt.get('web')!);
  await clock.advance(MINUTE_MS);
  expect([problemsOf(ingest), ingest.deletes]).toEqual([{}, []]);
});

describe('a standalone node', () => {
  it('receives the delete only after the point of no return, and purges wait for it', async () => {
    const logs = await node('Standalone');
    logs.post('web');
    logs.upload('web');
    const sync = run({ standaloneNodes: [logs.url] });
    await clock.runUntil(() => sync.status().revision !== undefined);
    catalog.change('DELETED', { name: 'web', ...DELETED });
    await clock.advance(GRACE_MS);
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

  it('delays a purge that began before the helper, and keeps a stream that returns until it is discarded', async () => {
    const logs = await node('Standalone');
    logs.post('web');
    const revision = catalog.drain('web');
    const sync = run({ standaloneNodes: [logs.url] });
    await clock.runUntil(() => sessions.holders.has(logs.url));
    expect(sessions.holdsUp(logs.url, revision)).toBe(true);
    await clock.runUntil(() => logs.streams.size === 0);
    logs.post('web'); // It has the old time of creation, like a stream that was put back.
    await clock.advance(DEADLINE_MS / 2);
    expect(bucket.size).toBeGreaterThan(0);
    const stream = catalog.streams.get('/web')!;
    catalog.streams.set('/web', { ...stream, purge: { ...stream.purge!, discardNewWrites: true } });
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
    for (const name of ['web', 'app'])
      logs.createdAt.set(name, new Date(clock.wallMs() + DAY_MS).toISOString());
    catalog.findings.set('web/', findingOf('UNKNOWN_STREAM', 'web', { leftover: false }));
    run({ standaloneNodes: [logs.url] });
    await clock.advance(MINUTE_MS);
    const reported = () => sessions.holders.get(logs.url)?.problems().nodeProblem;
    expect(logs.deletes).toEqual([]);
    expect(reported()).toMatch(/still has purged streams in memory \(ap[pi], ap[pi]\)/);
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
    expect(sessions.holders.get(logs.url)?.problems().nodeProblem).toMatch(/in memory \(web\)/);
    logs.streams.clear();
    await clock.advance(2 * MINUTE_MS);
    expect(statusOf(sync, logs).lastError).toBe('');
  });
});
