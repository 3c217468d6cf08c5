/** P15 in the complete helper: when a node confirms an emptied stream, and above all when it must get no delete. */
import { describe, expect, it, vi } from 'vitest';
import { NONE } from '../../../../support/parseable/fake-parseable.js';
import {
  bucket,
  catalog,
  clock,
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

const METADATA = 'web/.stream/.stream.json';

/** Both nodes have answered for long, and the query node has `web` in memory. */
async function deployment() {
  const [ingest, query] = [await node(), await node('Distributed (Query)')];
  query.streams.add('web');
  const sync = run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
  await clock.advance(DEADLINE_MS + 1_000);
  const answersAfter = async (ms: number, revision: number) => {
    await clock.advance(ms);
    return { ingest: sessions.answer(ingest.url, revision), query: sessions.answer(query.url, revision) };
  };
  return { ingest, query, sync, answersAfter };
}

const BOTH = { ingest: 'forgotten', query: 'forgotten' };

describe('a query node', () => {
  it('gets its delete when the prefix is emptied, and neither before nor after its answer', async () => {
    const { query, answersAfter } = await deployment();
    catalog.change('DELETED', { name: 'web', ...DELETED });
    catalog.drain('web');
    await clock.advance(2 * DEADLINE_MS);
    catalog.beginPurge('web');
    await clock.advance(DEADLINE_MS);
    expect([query.deletes, query.infoRequests]).toEqual([[], 0]);
    expect(await answersAfter(1_000, catalog.emptied('web'))).toEqual(BOTH);
    query.streams.add('web');
    await clock.advance(DEADLINE_MS);
    catalog.purged('web', clock.wallMs() + MINUTE_MS);
    await clock.advance(DEADLINE_MS);
    expect(query.deletes).toEqual(['/api/v1/logstream/web']);
  });

  it('that is away delays no drain, and confirms when it is back', async () => {
    const { query, answersAfter } = await deployment();
    await query.stop();
    const drain = catalog.drain('web');
    await clock.advance(MINUTE_MS);
    expect(sessions.holdsUp(query.url, drain)).toBe(false);
    const revision = catalog.emptied('web');
    expect(await answersAfter(90 * MINUTE_MS, revision)).toEqual({ ingest: 'forgotten' });
    await query.listen();
    expect(await answersAfter(2 * MINUTE_MS, revision)).toEqual(BOTH);
    expect(query.streams.size).toBe(0);
  });

  it('may be slow while it identifies itself, and must answer for a deadline after a delete without an answer', async () => {
    const { query, sync, answersAfter } = await deployment();
    query.fault = { kind: 'hang' };
    const revision = catalog.emptied('web');
    await clock.advance(MINUTE_MS);
    expect([statusOf(sync, query).state, query.deletes.length]).toEqual(['UP', 1]);
    query.aboutFault = { kind: 'hang' };
    await clock.advance(21_000);
    expect(statusOf(sync, query).state).toBe('DOWN');
    [query.fault, query.aboutFault] = [NONE, NONE];
    await clock.runUntil(() => query.streams.size === 0);
    expect(await answersAfter(DEADLINE_MS - 1_000, revision)).toEqual({ ingest: 'forgotten' });
    expect(await answersAfter(2_000, revision)).toEqual(BOTH);
  });

  it.each([
    { state: 'PURGED' },
    { state: 'DELETED' },
    { state: 'ACTIVE', incarnation: 999 },
    { incarnation: 999 },
    { purge: undefined },
  ] as const)('gets no delete because of a watch that has not shown %o yet', async (fields) => {
    const { query, answersAfter } = await deployment();
    const revision = catalog.emptied('web');
    catalog.streams.set('/web', { ...catalog.streams.get('/web')!, ...fields });
    expect((await answersAfter(DEADLINE_MS, revision)).query).toBeUndefined();
    expect(query.deletes).toEqual([]);
  });

  it('gets no delete from a helper that has not noticed the end of its session', async () => {
    const { query, sync } = await deployment();
    sessions.holders.delete(query.url);
    catalog.emptied('web');
    await clock.advance(MINUTE_MS);
    expect(query.deletes).toEqual([]);
    expect(statusOf(sync, query).lastError).toContain('session for this node has ended');
  });

  it.each([
    ['1.e559dfda', 1],
    ['12.e559dfda', 0],
  ])(
    'whose session 1 is older than the uid, and that is listed with %s, gets %i deletes',
    async (id, count) => {
      const { query } = await deployment();
      vi.spyOn(sessions, 'list').mockResolvedValue({ openIds: [id], isRenewed: true, isReleased: false });
      catalog.emptied('web');
      await clock.advance(MINUTE_MS);
      expect(query.deletes).toHaveLength(count);
    },
  );

  it.each([
    ['was frozen', () => clock.advance(MINUTE_MS)],
    ['slept with its machine', async () => void (clock.wallOffsetMs += MINUTE_MS)],
  ])('gets no delete from a helper that %s while it read the catalog', async (_name, pause) => {
    const { query } = await deployment();
    const read = Promise.withResolvers<void>();
    catalog.readMayEnd = read.promise;
    catalog.emptied('web');
    await clock.runUntil(() => catalog.reads === 1);
    await pause();
    bucket.set(METADATA, '1'); // Of the next incarnation.
    read.resolve();
    await clock.advance(MINUTE_MS);
    expect([query.deletes, bucket.size]).toEqual([[], 1]);
  });
});

describe('an ingest node', () => {
  it('that has loaded the stream again forgets it, and confirms one deadline later', async () => {
    const { ingest, answersAfter } = await deployment();
    ingest.streams.add('web');
    const revision = catalog.emptied('web');
    expect(await answersAfter(DEADLINE_MS - 1_000, revision)).toEqual({ query: 'forgotten' });
    expect(await answersAfter(2_000, revision)).toEqual(BOTH);
    expect(ingest.deletes).toEqual(['/api/v1/logstream/web/sync']);
  });

  it("that fails withdraws its answer for one deadline, because it may execute the query node's delete late", async () => {
    const { ingest, answersAfter } = await deployment();
    const revision = catalog.emptied('web');
    expect(await answersAfter(1_000, revision)).toEqual(BOTH);
    ingest.aboutFault = { kind: 'hang' };
    expect(await answersAfter(MINUTE_MS, revision)).toEqual({ query: 'forgotten' });
    ingest.aboutFault = NONE;
    expect(await answersAfter(DEADLINE_MS - 1_000, revision)).toEqual({ query: 'forgotten' });
    expect(await answersAfter(MINUTE_MS, revision)).toEqual(BOTH);
  });

  it('does not rely on the list of a query node of another deployment', async () => {
    const { ingest, query } = await deployment();
    query.deploymentId = '01BX5ZZKBKACTAV9WEVGEMMVS0';
    await clock.advance(MINUTE_MS);
    ingest.streams.add('web');
    catalog.auditProblem = 'the store is down';
    catalog.emptied('web');
    await clock.advance(MINUTE_MS);
    expect(ingest.deletes).toEqual([]);
    expect(sessions.holdsUp(ingest.url, 0)).toBe(true);
    expect(sessions.named.get(ingest.url)?.[0]?.problem).toContain('the store is down');
  });
});

describe('new metadata in the bucket', () => {
  it('keeps every delete back until the next round', async () => {
    const { ingest, query, answersAfter } = await deployment();
    ingest.post('web');
    expect(await answersAfter(1_000, catalog.emptied('web'))).toEqual({
      ingest: 'occupied',
      query: 'occupied',
    });
    expect([...ingest.deletes, ...query.deletes]).toEqual([]);
    bucket.clear();
    expect(await answersAfter(DEADLINE_MS + 1_000, catalog.emptied('web'))).toEqual(BOTH);
  });

  it('is given up when an operator discards new writes', async () => {
    const { ingest, answersAfter } = await deployment();
    ingest.post('web');
    expect(await answersAfter(1_000, catalog.emptied('web', { discardNewWrites: true }))).toEqual(BOTH);
    expect([ingest.streams.size, bucket.size]).toEqual([0, 0]);
  });
});
