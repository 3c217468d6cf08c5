/** The complete helper at the gate: pauses, holds, later incarnations, names that are never listed, and tenants. */
import { describe, expect, it, vi } from 'vitest';
import type { PurgePage, Stream } from '../../../../../src/client/index.js';
import { VIRTUAL_EPOCH_MS } from '../../../../support/clocks.js';
import type { FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import { findingOf, purgeOf, streamOf } from '../../../../support/parseable/fixtures.js';
import type { Mode } from '../../../../support/parseable/parseable-model.js';
import {
  catalog,
  clock,
  DEADLINE_MS,
  MINUTE_MS,
  node,
  problemsOf,
  run,
  sessions,
  statusOf,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

const FLAGS = {
  'Distributed (Ingest)': 'ingestNodes',
  'Distributed (Query)': 'queryNodes',
  Standalone: 'standaloneNodes',
} as const;

async function holding(mode: Mode, name = 'web'): Promise<FakeParseable> {
  const fake = await node(mode);
  fake.streams.add(name);
  return fake;
}

const help = (fake: FakeParseable, more = {}) => run({ [FLAGS[fake.mode]]: [fake.url], ...more });
const afterTombstone = (ms: number) => new Date(VIRTUAL_EPOCH_MS + ms).toISOString();

/** Holds and pauses make no event. */
function setSilently(fields: Partial<Stream>): void {
  catalog.streams.set('/web', { ...catalog.streams.get('/web')!, ...fields });
}

const GUARDS: Record<string, (isOn: boolean) => void> = {
  'a hold': (isOn) =>
    setSilently({ hold: isOn ? { reason: 'audit', heldBy: '', holdTimeMs: 1 } : undefined }),
  'a pause of the cluster': (isOn) => (catalog.isPaused = isOn),
  'a pause of the stream': (isOn) =>
    setSilently({
      purge: purgeOf({ ...catalog.streams.get('/web')?.purge, pauseTimeMs: isOn ? 1 : undefined }),
    }),
};

describe('a later incarnation with another prefix', () => {
  it.each(Object.keys(FLAGS) as Mode[])('does not keep a node in mode %s from forgetting', async (mode) => {
    const fake = await holding(mode);
    if (mode === 'Distributed (Query)') catalog.emptied('web');
    else catalog.drain('web');
    catalog.shadows.set('/web', streamOf({ name: 'web', incarnation: 8, prefix: 'elsewhere/' }));
    help(fake);
    await clock.advance(1_000);
    expect(fake.deletes).toHaveLength(1);
  });
});

it('does not back off while the leader is still checking for a rollback', async () => {
  const fake = await holding('Distributed (Ingest)');
  const checking = { summary: { clusterPaused: true } } as PurgePage;
  vi.spyOn(catalog.client, 'listPurgesPage').mockResolvedValueOnce(checking).mockResolvedValueOnce(checking);
  catalog.drain('web');
  help(fake);
  await clock.advance(400);
  expect(fake.deletes).toHaveLength(1);
});

describe.each(Object.entries(GUARDS))('%s', (_name, guard) => {
  it.each(Object.keys(FLAGS) as Mode[])(
    'keeps every delete from a node in mode %s until it ends',
    async (mode) => {
      const fake = await holding(mode);
      if (mode === 'Distributed (Query)') catalog.emptied('web');
      else catalog.drain('web');
      guard(true);
      const sync = help(fake);
      await clock.advance(2 * DEADLINE_MS);
      expect(fake.deletes).toEqual([]);
      expect(statusOf(sync, fake).lastError).toMatch(/(paused|held), and no node may forget/);
      guard(false);
      await clock.advance(MINUTE_MS + 1_000);
      expect(fake.deletes).toHaveLength(1);
    },
  );

  it('that begins during the drain stops the next delete', async () => {
    const fake = await holding('Distributed (Ingest)');
    const revision = catalog.drain('web');
    help(fake);
    await clock.runUntil(() => fake.deletes.length === 1);
    guard(true);
    fake.post('web');
    await clock.advance(2 * DEADLINE_MS);
    expect(fake.staged.get('web')).toBe(1);
    expect(sessions.holdsUp(fake.url, revision)).toBe(true);
  });
});

describe('a node with another store', () => {
  const [OURS, OTHER] = ['http://minio:9000/logs', 'http://minio:9000/original'];

  it.each(Object.keys(FLAGS) as Mode[])(
    'gets no delete in mode %s, even right after it has moved',
    async (mode) => {
      const fake = await holding(mode);
      fake.store = OURS;
      const sync = help(fake);
      await clock.advance(2_000);
      expect(statusOf(sync, fake).state).toBe('UP');
      fake.store = OTHER;
      if (mode === 'Distributed (Query)') catalog.emptied('web');
      else catalog.drain('web');
      await clock.advance(2 * DEADLINE_MS);
      expect(fake.deletes).toEqual([]);
      expect(statusOf(sync, fake).lastError).toContain(`--same-store '${OTHER}=${OURS}'`);
    },
  );

  it('does not count as drained although it lacks the stream', async () => {
    const fake = await node();
    fake.store = OTHER;
    const revision = catalog.drain('web');
    help(fake);
    await clock.advance(2 * DEADLINE_MS);
    expect(sessions.holdsUp(fake.url, revision)).toBe(true);
  });

  it('is not reported as down, and gets a new session at once if an operator releases it', async () => {
    const fake = await node();
    fake.store = OTHER;
    help(fake);
    await clock.advance(MINUTE_MS);
    expect(sessions.holders.get(fake.url)?.isNodeDown()).toBe(false);
    sessions.end(fake.url);
    await clock.advance(5_000);
    expect(problemsOf(fake)?.objection).toContain(OTHER);
    // A node that is merely down may be released.
    await fake.stop();
    await clock.advance(MINUTE_MS);
    expect(problemsOf(fake)?.nodeProblem).toContain(`${fake.url}: stores its data in ${OTHER}`);
  });

  it('keeps streams DELETED until every node is known to use the right one', async () => {
    const [ingest, query] = [await node(), await node('Distributed (Query)')];
    [ingest.store, query.store] = [OURS, OTHER];
    await ingest.stop();
    run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(2_000);
    expect(problemsOf(ingest)?.objection).toContain(`${ingest.url} has not answered`);
    await ingest.listen();
    await query.stop();
    await clock.advance(MINUTE_MS);
    expect(problemsOf(query)?.objection).toContain(`${query.url} stores its data in ${OTHER}`);
    query.store = OURS;
    await query.listen();
    await clock.advance(2 * MINUTE_MS);
    expect([ingest, query].map(problemsOf)).toEqual([{}, {}]);
    await query.stop();
    await clock.advance(MINUTE_MS);
    expect(problemsOf(query)).toEqual({
      nodeFault: 'AWAY',
      nodeProblem: expect.stringContaining(query.url) as string,
    });
  });
});

describe('a later incarnation of a draining stream', () => {
  it.each<Mode>(['Standalone', 'Distributed (Ingest)'])(
    'is left alone in mode %s, and delays no purge',
    async (mode) => {
      const fake = await holding(mode);
      fake.createdAt.set('web', afterTombstone(MINUTE_MS));
      const revision = catalog.drain('web');
      help(fake);
      await clock.advance(DEADLINE_MS + 1_000);
      expect(fake.deletes).toEqual([]);
      expect(sessions.holdsUp(fake.url, revision)).toBe(false);
    },
  );

  it("is left alone after the helper's own delete on a standalone node", async () => {
    const fake = await holding('Standalone');
    const revision = catalog.drain('web');
    help(fake);
    await clock.runUntil(() => fake.deletes.length === 1);
    fake.createdAt.set('web', afterTombstone(MINUTE_MS));
    fake.post('web');
    await clock.advance(2 * DEADLINE_MS);
    expect(fake.deletes).toHaveLength(1);
    expect(sessions.holdsUp(fake.url, revision)).toBe(false);
  });

  it.each([afterTombstone(2_000), 'unreadable'])(
    'may have the time %s: the purge waits for an operator',
    async (time) => {
      const fake = await holding('Standalone');
      fake.createdAt.set('web', time);
      const revision = catalog.drain('web');
      const sync = help(fake);
      await clock.advance(2 * DEADLINE_MS);
      expect([fake.deletes, sessions.holdsUp(fake.url, revision)]).toEqual([[], true]);
      expect(statusOf(sync, fake).lastError).toContain('--discard-new-writes');
      setSilently({ purge: purgeOf({ phase: 'DRAINING', discardNewWrites: true }) });
      await clock.advance(MINUTE_MS + 1_000);
      expect(fake.deletes).toHaveLength(1);
    },
  );

  it.each([afterTombstone(-100), ''])('is not assumed for the time %j', async (time) => {
    const fake = await holding('Standalone');
    fake.createdAt.set('web', time);
    catalog.drain('web');
    const sync = help(fake);
    await clock.advance(5_000);
    // The first ten seconds after the delete of a young stream are a wait, and not a failure.
    expect([fake.deletes.length, statusOf(sync, fake).lastError]).toEqual([time === '' ? 1 : 0, '']);
    await clock.advance(MINUTE_MS);
    expect(fake.deletes).toHaveLength(1);
  });
});

describe('an emptied stream that no node lists', () => {
  it('is deleted on a query node only if a complete audit finds no object', async () => {
    const [name, prefix] = ['Größe', 'Gr%C3%B6%C3%9Fe/'];
    const fake = await holding('Distributed (Query)', name);
    catalog.findings.set(prefix, findingOf('USAGE', name, { prefix, objectCount: 1 }));
    const revision = catalog.emptied(name);
    help(fake);
    await clock.advance(DEADLINE_MS + 1_000);
    expect([fake.deletes, sessions.answer(fake.url, revision)]).toEqual([[], 'occupied']);
    catalog.findings.clear();
    catalog.auditProblem = 'a listing failed';
    catalog.emptied(name);
    await clock.advance(DEADLINE_MS);
    expect(fake.deletes).toEqual([]);
    catalog.auditProblem = '';
    await clock.advance(MINUTE_MS + 1_000);
    expect(fake.deletes).toHaveLength(1);
  });
});

describe('the permission to delete', () => {
  it.each([
    [403, 'privilege admin or editor'],
    [404, 'not that of a gateway or proxy'],
  ])(
    'is checked before any purge is due, and a bare %i objects until it is corrected',
    async (status, advice) => {
      const fake = await node('Distributed (Query)');
      fake.probeFault = { kind: 'status', status };
      help(fake);
      await clock.advance(1_000);
      const problems = problemsOf(fake);
      expect(problems?.nodeFault).toBe('REFUSES_HELPER');
      expect(problems?.objection).toContain(advice);
      await clock.advance(DEADLINE_MS);
      expect(problemsOf(fake)).toEqual(problems);
      fake.probeFault = { kind: 'none' };
      await clock.advance(2 * MINUTE_MS);
      expect(problemsOf(fake)).toEqual({});
    },
  );

  it('is checked every five minutes, with a name that no stream can have', async () => {
    const fake = await node();
    help(fake);
    await clock.advance(4 * MINUTE_MS);
    expect(fake.calls('DELETE')).toEqual(['DELETE /api/v1/logstream/sexton.permission.probe/sync']);
    fake.probeFault = { kind: 'status', status: 403 };
    await clock.advance(2 * MINUTE_MS);
    expect(problemsOf(fake)?.nodeFault).toBe('REFUSES_HELPER');
  });
});

describe('tenants', () => {
  it.each([
    { declared: undefined, deleted: 'acme', isForgotten: false },
    { declared: undefined, deleted: '', isForgotten: false },
    { declared: 'acme', deleted: 'globex', isForgotten: false },
    { declared: 'acme', deleted: '', isForgotten: false },
    { declared: 'acme', deleted: 'acme', isForgotten: true },
  ])(
    'with --tenant $declared, a delete in $deleted reaches acme: $isForgotten',
    async ({ declared, deleted, isForgotten }) => {
      const fake = await holding('Standalone', 'acme/web');
      fake.tenant = 'acme';
      const revision = catalog.drain('web', { tenant: deleted });
      help(fake, { tenant: declared });
      await clock.advance(2 * DEADLINE_MS);
      expect(fake.streams.has('acme/web')).toBe(!isForgotten);
      expect(sessions.holdsUp(fake.url, revision)).toBe(!isForgotten);
    },
  );

  it('of the catalog are not the concern of a Parseable without tenants', async () => {
    const fake = await holding('Standalone');
    const revision = catalog.drain('web', { tenant: 'acme' });
    help(fake);
    await clock.advance(2 * DEADLINE_MS);
    expect([fake.deletes, sessions.holdsUp(fake.url, revision)]).toEqual([[], false]);
  });
});
