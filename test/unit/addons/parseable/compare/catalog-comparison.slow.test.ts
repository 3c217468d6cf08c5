/** The comparison as a part of the helper, in virtual time: questions, adoptions and deletions. */
import { describe, expect, it } from 'vitest';
import type { AuditFinding, AuditFindingKind, Stream } from '../../../../../src/client/index.js';
import type {
  ComparisonSettings,
  ComparisonStatus,
} from '../../../../../src/addons/parseable/compare/catalog-comparison.js';
import type { ParseableSync } from '../../../../../src/addons/parseable/sync/parseable-sync.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import type { FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import { catalog, clock, MINUTE_MS, node, run, sessions, useSyncWorld } from '../sync/sync-world.js';
import { findingOf, streamOf } from '../../../../support/parseable/fixtures.js';

useSyncWorld();

const SETTINGS: ComparisonSettings = {
  compareEveryMs: MINUTE_MS,
  adoptNew: true,
  missingAfterMs: 10 * MINUTE_MS,
  followDeletes: false,
};
const FOLLOWING = { ...SETTINGS, followDeletes: true };

function metadata(...names: readonly string[]): readonly string[] {
  return names.map((name) => `${name}/.stream/.stream.json`);
}

function put(fake: FakeParseable, ...names: readonly string[]): void {
  for (const key of metadata(...names)) fake.bucket.set(key, '0');
}

function remove(fake: FakeParseable, ...names: readonly string[]): void {
  for (const key of metadata(...names)) fake.bucket.delete(key);
}

function comparison(sync: ParseableSync): ComparisonStatus {
  const found = sync.status().comparison;
  expect(found).toBeDefined();
  return found!;
}

function finding(kind: AuditFindingKind, name: string, fields: Partial<AuditFinding> = {}): void {
  catalog.findings.set(`${name}/`, findingOf(kind, name, fields));
}

/** An ingest node and a query node, and a catalog with what the query node lists. */
async function deployment(...names: readonly string[]) {
  const [ingest, query] = [await node(), await node('Distributed (Query)')];
  put(query, ...names, 'pmeta', 'pstats');
  for (const name of names) {
    ingest.streams.add(name);
    catalog.change('CREATED', { name });
  }
  const start = (settings: ComparisonSettings = SETTINGS): ParseableSync =>
    run({ ingestNodes: [ingest.url], queryNodes: [query.url], comparison: settings });
  return { ingest, query, start };
}

describe('a stream that Parseable has created itself', () => {
  it('is adopted after two comparisons have found it, under the prefix that Parseable uses', async () => {
    const { query, start } = await deployment('web');
    put(query, 'app');
    const sync = start();
    await clock.advance(MINUTE_MS + 1_000);
    expect(catalog.adoptions).toEqual([]);
    await clock.advance(MINUTE_MS);
    expect(catalog.adoptions).toEqual([
      { tenant: '', name: 'app', prefix: 'app/', as: 'ACTIVE', execute: true, unlessThrowaway: true },
    ]);
    await clock.advance(10 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ adoptedTotal: 1, newCount: 0, missingCount: 0, problem: '' });
    expect(catalog.adoptions).toHaveLength(1);
    // No audit: nothing of the name was ever purged.
    expect(catalog.audits).toEqual([]);
  });

  it('is adopted only for the tenant of the credentials, whose list every request returns', async () => {
    const query = await node('Distributed (Query)');
    query.tenant = 'acme';
    for (const tenant of ['acme', 'globex']) catalog.change('CREATED', { tenant, name: 'api' });
    put(query, 'acme/api', 'acme/app', 'globex/api');
    const sync = run({ queryNodes: [query.url], comparison: SETTINGS, tenant: 'acme' });
    await clock.advance(10 * MINUTE_MS);
    expect(catalog.adoptions.map(({ prefix }) => prefix)).toEqual(['acme/app/']);
    expect(comparison(sync).problem).toContain('the streams of the tenant globex cannot be listed');
  });

  it('cannot be found while a node fails to list its streams, and the sessions report that', async () => {
    const { query, ingest, start } = await deployment('web');
    const reported = () => sessions.holders.get(ingest.url)?.problems().nodeProblem;
    query.listFault = { kind: 'status', status: 500, body: 'stray folder' };
    start();
    await clock.advance(MINUTE_MS + 1_000);
    expect(reported()).toBeUndefined();
    await clock.advance(MINUTE_MS);
    expect(reported()).toContain(
      `${query.url}, the query node: answered the request for its streams with 500: stray folder`,
    );
    query.listFault = undefined;
    await clock.advance(MINUTE_MS);
    expect(reported()).toBeUndefined();
  });

  it('is reported by the sessions while a stream with its name owns another prefix', async () => {
    const { query, ingest, start } = await deployment('web');
    const reported = () => sessions.holders.get(ingest.url)?.problems().nodeProblem;
    catalog.change('CREATED', { name: 'app', prefix: 'app/5/', incarnation: 5 });
    catalog.adoptionRefusals.set('app/', new SextonError('STREAM_EXISTS', 'taken'));
    put(query, 'app');
    start();
    await clock.advance(20 * MINUTE_MS);
    expect(reported()).toMatch(/owns 'app\/5\/' and not 'app\/'.*purge now 'app' --incarnation 5/);
    catalog.adoptionRefusals.set('app/', new SextonError('PURGE_PENDING', 'fenced'));
    await clock.advance(MINUTE_MS + 1_000);
    expect(reported()).toMatch(/'app\/' is not in the catalog.*fenced/);
    catalog.adoptionRefusals.clear();
    await clock.advance(MINUTE_MS + 1_000);
    expect(reported()).toBeUndefined();
  });

  it('is looked for again within 30 s while that is reported, however long the interval is', async () => {
    const { query, ingest, start } = await deployment('web');
    const reported = () => sessions.holders.get(ingest.url)?.problems().nodeProblem;
    query.listFault = { kind: 'status', status: 500, body: 'stray folder' };
    start({ ...SETTINGS, compareEveryMs: 3 * MINUTE_MS });
    await clock.advance(6 * MINUTE_MS + 1_000);
    expect(reported()).toContain('stray folder');
    query.listFault = undefined;
    await clock.advance(30_000);
    expect(reported()).toBeUndefined();
  });

  it('is shown and not adopted when the option is off', async () => {
    const { query, start } = await deployment('web');
    put(query, 'app');
    const sync = start({ ...SETTINGS, adoptNew: false });
    await clock.advance(5 * MINUTE_MS);
    expect(catalog.adoptions).toEqual([]);
    expect(comparison(sync)).toMatchObject({ newCount: 1, newStreams: [{ name: 'app', problem: '' }] });
  });

  it.each(['PREFIX_OVERLAP', 'PURGE_PENDING', 'PREFIX_EMPTY', 'STORAGE_NOT_READY'] as const)(
    'is shown with the reason when it is refused with %s, tried again less and less often, and holds up no other',
    async (reason) => {
      const { query, start } = await deployment('web');
      put(query, 'app', 'later');
      catalog.adoptionRefusals.set('app/', new SextonError(reason, 'not now'));
      const sync = start();
      await clock.advance(60 * MINUTE_MS);
      expect(comparison(sync)).toMatchObject({ adoptedTotal: 1, newCount: 1 });
      expect(comparison(sync).newStreams[0]?.problem).toContain('not now');
      const tries = catalog.adoptions.filter(({ name }) => name === 'app').length;
      expect(tries).toBeGreaterThan(5);
      expect(tries).toBeLessThan(20);
      catalog.adoptionRefusals.clear();
      await clock.advance(11 * MINUTE_MS);
      expect(comparison(sync)).toMatchObject({ adoptedTotal: 2, newCount: 0 });
    },
  );

  it('is tried again at the next comparison when the cluster cannot be reached', async () => {
    const { query, start } = await deployment('web');
    put(query, 'app');
    catalog.adoptionRefusals.set('app/', new SextonError('NO_LEADER', 'an election'));
    const sync = start();
    await clock.advance(2 * MINUTE_MS + 1_000);
    expect(comparison(sync).problem).toMatch(/^the cluster cannot be reached: .*an election/);
    catalog.adoptionRefusals.clear();
    await clock.advance(MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ adoptedTotal: 1, problem: '' });
  });

  it.each<[string, AuditFindingKind, boolean, string | undefined]>([
    ['a life of its own', 'UNKNOWN_STREAM', true, undefined],
    ['unclear, or fenced', 'UNKNOWN_STREAM', false, 'says the audit'],
    [
      'left of the purged one',
      'PURGED_PREFIX',
      false,
      'the stream was purged, and the objects below its prefix are not a later incarnation of it (says the audit)',
    ],
  ])(
    'and that was purged before is adopted or not by the findings of the audit: %s',
    async (_what, kind, adoptable, problem) => {
      const { query, start } = await deployment('web');
      catalog.change('PURGED', { name: 'app', state: 'PURGED' });
      put(query, 'app');
      finding(kind, 'app', { adoptable, note: 'says the audit' });
      const sync = start();
      await clock.advance(5 * MINUTE_MS);
      expect(catalog.adoptions).toHaveLength(problem === undefined ? 1 : 0);
      expect(comparison(sync).newStreams.map((stream) => stream.problem)).toEqual(
        problem === undefined ? [] : [problem],
      );
    },
  );

  it('and that a sweep has adopted meanwhile causes no error', async () => {
    const { query, start } = await deployment('web');
    put(query, 'app');
    // The watch is diff: only a read shows it.
    const sync = start();
    await clock.advance(MINUTE_MS + 1_000);
    catalog.streams.set('/app', streamOf({ name: 'app', incarnation: 200 }));
    await clock.advance(10 * MINUTE_MS);
    expect(catalog.adoptions).toEqual([]);
    expect(comparison(sync)).toMatchObject({ adoptedTotal: 0, problem: '' });
  });
});

describe('the scan for a stream that Parseable has lost', () => {
  const HOLD = { reason: 'case', heldBy: '', holdTimeMs: 0 };

  async function lose(fields: Partial<Stream>, settings = SETTINGS): Promise<void> {
    const { ingest, query, start } = await deployment('web', 'app', 'api');
    start(settings);
    await clock.advance(2 * MINUTE_MS);
    catalog.change('DELETED', { name: 'app', ...fields });
    remove(query, 'app');
    ingest.streams.delete('app');
    await clock.advance(MINUTE_MS + 1_000);
  }

  it.each<[string, Partial<Stream>, ComparisonSettings, number]>([
    ['an active stream', {}, SETTINGS, 1],
    ['a deleted stream that is held', { state: 'DELETED', hold: HOLD }, SETTINGS, 1],
    ['a held stream although deletes are followed', { hold: HOLD }, FOLLOWING, 1],
    ['a deleted stream', { state: 'DELETED' }, SETTINGS, 0],
    ['a stream that is being purged', { state: 'PURGING' }, SETTINGS, 0],
    ['an active stream while deletes are followed', {}, FOLLOWING, 0],
  ])('is asked for at the next comparison if it should be kept: %s', async (_, fields, settings, scans) => {
    await lose(fields, settings);
    expect(catalog.scans).toBe(scans);
  });

  it('is not repeated while the stream stays missing', async () => {
    await lose({});
    await clock.advance(30 * MINUTE_MS);
    expect(catalog.scans).toBe(1);
  });

  it('is asked for at the first comparison if the stream was lost while no helper ran', async () => {
    const { query, start } = await deployment('web', 'app', 'api');
    remove(query, 'app');
    start();
    await clock.advance(MINUTE_MS + 1_000);
    expect(catalog.scans).toBe(1);
  });

  it('is not asked for while scans are off', async () => {
    catalog.scanEveryMs = undefined;
    await lose({});
    expect(catalog.scans).toBe(0);
  });

  it('is asked for again if the cluster could not be reached', async () => {
    catalog.scanProblem = new SextonError('NO_LEADER', 'election');
    await lose({});
    catalog.scanProblem = undefined;
    await clock.advance(MINUTE_MS);
    expect(catalog.scans).toBe(1);
  });
});

describe("a stream that Parseable's own API has deleted", () => {
  it('is shown as missing, and stays in the catalog by default', async () => {
    const { ingest, query, start } = await deployment('web', 'app', 'api');
    const sync = start();
    await clock.advance(2 * MINUTE_MS);
    remove(query, 'app');
    ingest.streams.delete('app');
    await clock.advance(10 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ missingCount: 0, unlistedCount: 1 });
    await clock.advance(5 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({
      missingCount: 1,
      missingStreams: [{ name: 'app', incarnation: 7, wasListed: true, problem: '' }],
    });
    await clock.advance(24 * 60 * MINUTE_MS);
    expect(catalog.deletions).toEqual([]);
    expect(catalog.audits).toEqual([]);
  });

  it('is deleted in the catalog if enabled: exactly the incarnation that was seen, with the grace period of the server', async () => {
    const { ingest, query, start } = await deployment('web', 'app', 'api');
    finding('MISSING_METADATA', 'app');
    const sync = start(FOLLOWING);
    await clock.advance(2 * MINUTE_MS);
    remove(query, 'app');
    ingest.streams.delete('app');
    await clock.advance(16 * MINUTE_MS);
    expect(catalog.deletions).toEqual([{ tenant: '', name: 'app', incarnation: 7, etag: 'e7' }]);
    expect(comparison(sync)).toMatchObject({ followedTotal: 1, missingCount: 0, unlistedCount: 0 });
  });

  it.each<[string, (world: Awaited<ReturnType<typeof deployment>>) => unknown, RegExp]>([
    [
      'the bucket has its metadata by an audit',
      () => finding('USAGE', 'app', { note: 'all is well' }),
      /^an audit does not confirm it.*\(all is well\)$/,
    ],
    [
      'the audit misses another life of it',
      () => finding('MISSING_METADATA', 'app', { stream: streamOf({ name: 'app', incarnation: 8 }) }),
      /^an audit does not confirm it/,
    ],
    [
      'the audit is not complete',
      () => (catalog.auditProblem = 'a page failed'),
      /not complete: a page failed/,
    ],
    ['a node is down', ({ ingest }) => ingest.stop(), /is DOWN, and may hold it$/],
    ['a node holds it again', ({ ingest }) => ingest.streams.add('app'), /^http:\S+ holds it$/],
    [
      'a node cannot say',
      ({ ingest }) => (ingest.aboutFault = { kind: 'status', status: 403 }),
      /refuses the credentials|is DOWN/,
    ],
  ])('is not deleted in the catalog while %s', async (_what, happens, problem) => {
    const world = await deployment('web', 'app', 'api');
    const sync = world.start(FOLLOWING);
    await clock.advance(2 * MINUTE_MS);
    remove(world.query, 'app');
    world.ingest.streams.delete('app');
    // Missing, and the audit says nothing yet.
    await clock.advance(15 * MINUTE_MS);
    expect(comparison(sync).missingCount).toBe(1);
    finding('MISSING_METADATA', 'app');
    await happens(world);
    await clock.advance(60 * MINUTE_MS);
    expect(catalog.deletions).toEqual([]);
    expect(comparison(sync).missingStreams[0]?.problem).toMatch(problem);
  });

  it('is not missing while an ingest node holds it, because late uploads may follow', async () => {
    const { query, start } = await deployment('web', 'app', 'api');
    const sync = start(FOLLOWING);
    await clock.advance(2 * MINUTE_MS);
    remove(query, 'app');
    await clock.advance(60 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ missingCount: 0, unlistedCount: 1 });
  });

  it('is not deleted when more than half of the catalog is missing at once', async () => {
    const { ingest, query, start } = await deployment('web', 'app', 'api');
    finding('MISSING_METADATA', 'app');
    finding('MISSING_METADATA', 'api');
    const sync = start(FOLLOWING);
    await clock.advance(2 * MINUTE_MS);
    remove(query, 'app', 'api');
    ingest.streams.clear();
    await clock.advance(60 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ missingCount: 2, followedTotal: 0 });
    expect(comparison(sync).heldBack).toMatch(/more than half/);
    expect(catalog.deletions).toEqual([]);
  });
});

describe('nothing is concluded', () => {
  it('without a node that can list the streams', async () => {
    const ingest = await node();
    catalog.change('CREATED', { name: 'web' });
    const sync = run({ ingestNodes: [ingest.url], queryNodes: [], comparison: FOLLOWING });
    await clock.advance(60 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ missingCount: 0, unlistedCount: 0 });
    expect(comparison(sync).problem).toMatch(/only query nodes and standalone nodes can list streams/);
  });

  it('while the node that lists them is down; the comparison continues when it is back', async () => {
    const { query, start } = await deployment('web');
    put(query, 'app');
    await query.stop();
    const sync = start();
    await clock.advance(60 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ problem: 'none of the nodes that can list streams answers' });
    await query.listen();
    await clock.advance(5 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ problem: '', adoptedTotal: 1 });
  });

  it('while the catalog is not followed', async () => {
    const { query, start } = await deployment('web');
    const sync = start();
    await clock.advance(2 * MINUTE_MS);
    put(query, 'app');
    const listing = Promise.withResolvers<void>();
    catalog.listingMayBegin = listing.promise;
    catalog.breakWatch(new SextonError('NO_LEADER', 'nobody leads'));
    await clock.advance(5 * MINUTE_MS);
    expect(catalog.adoptions).toEqual([]);
    expect(comparison(sync).problem).toMatch(/^the catalog is not followed: .*nobody leads/);
    listing.resolve();
    await clock.advance(5 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ problem: '', adoptedTotal: 1 });
  });

  it('when a standalone node answers the request for its streams with an error', async () => {
    const standalone = await node('Standalone');
    catalog.change('CREATED', { name: 'web' });
    put(standalone, 'web', 'app');
    const sync = run({ standaloneNodes: [standalone.url], comparison: SETTINGS });
    await clock.advance(MINUTE_MS + 1_000);
    standalone.aboutFault = { kind: 'status', status: 500 };
    await clock.advance(5 * MINUTE_MS);
    expect(comparison(sync).problem).not.toBe('');
    expect(catalog.adoptions).toEqual([]);
    standalone.aboutFault = { kind: 'none' };
    await clock.advance(5 * MINUTE_MS);
    expect(comparison(sync)).toMatchObject({ problem: '', adoptedTotal: 1 });
  });
});

describe('a stream whose name is not ASCII', () => {
  const created = { name: 'größe', prefix: 'gr%C3%B6%C3%9Fe/' };

  it('is reported beside a distributed Parseable, until it is deleted', async () => {
    const { ingest, start } = await deployment('web');
    const reported = () => sessions.holders.get(ingest.url)?.problems();
    start();
    await clock.advance(2 * MINUTE_MS);
    expect(reported()?.nodeProblem).toBeUndefined();
    catalog.change('CREATED', created);
    await clock.advance(2 * MINUTE_MS);
    expect(reported()?.nodeProblem).toMatch(/^the events of größe .*outside ASCII/);
    expect(reported()?.objection).toBeUndefined();
    catalog.change('DELETED', { ...created, state: 'DELETED' });
    await clock.advance(2 * MINUTE_MS);
    expect(reported()?.nodeProblem).toBeUndefined();
  });

  it('is reported beside a standalone Parseable', async () => {
    const standalone = await node('Standalone');
    catalog.change('CREATED', created);
    run({ standaloneNodes: [standalone.url], comparison: SETTINGS });
    await clock.advance(5 * MINUTE_MS);
    expect(sessions.holders.get(standalone.url)?.problems().nodeProblem).toMatch(/^the events of größe /);
  });
});
