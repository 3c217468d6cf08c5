/** The complete helper: what it adds to receipts. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../../src/shared/errors.js';
import type { FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import { findingOf } from '../../../../support/parseable/fixtures.js';
import {
  bucket,
  catalog,
  clock,
  DEADLINE_MS,
  MINUTE_MS,
  node,
  problemsOf,
  run,
  sessions,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

const WEB = { tenant: '', name: 'web', incarnation: 7 };

describe('the delete of a standalone node', () => {
  async function drain() {
    const fake = await node('Standalone');
    fake.streams.add('web');
    catalog.drain('web');
    run({ standaloneNodes: [fake.url] });
    await clock.advance(1_000);
    return fake;
  }

  it('waits until the count is recorded', async () => {
    catalog.findings.set('web/', findingOf('USAGE', 'web', { objectCount: 30_242, byteCount: 9 }));
    catalog.amendProblem = new SextonError('NO_LEADER', 'none');
    const fake = await drain();
    expect(fake.deletes).toEqual([]);
    catalog.amendProblem = undefined;
    await clock.advance(DEADLINE_MS);
    expect(catalog.amendments).toEqual([{ ...WEB, deletedByNode: { objects: 30_242, bytes: 9 } }]);
    expect(fake.deletes).toHaveLength(1);
  });

  it('waits until the prefix can be listed, because it may have a link', async () => {
    catalog.auditProblem = 'the store is down';
    const fake = await drain();
    expect(fake.deletes).toEqual([]);
    catalog.auditProblem = '';
    await clock.advance(DEADLINE_MS);
    expect(fake.deletes).toHaveLength(1);
    expect(catalog.amendments).toEqual([{ ...WEB, deletedByNode: { objects: 0, bytes: 0 } }]);
  });

  it.each(['FEATURE_NOT_ENABLED', 'UNIMPLEMENTED'] as const)(
    'does not wait for a cluster that answers %s',
    async (reason) => {
      catalog.amendProblem = new SextonError(reason, 'too old');
      expect((await drain()).deletes).toHaveLength(1);
    },
  );
});

describe('the question to a query node about its hot tier', () => {
  async function idleNode() {
    const fake = await node('Distributed (Query)');
    fake.hasHotTier = true;
    bucket.set('web/.stream/.stream.json', '0');
    run({ queryNodes: [fake.url] });
    await clock.advance(1_000);
    return fake;
  }

  async function notesAfterPurge(fake: FakeParseable) {
    catalog.beginPurge('web');
    bucket.clear();
    const revision = catalog.emptied('web');
    await clock.advance(2 * MINUTE_MS);
    expect(sessions.answer(fake.url, revision)).toBe('forgotten');
    return catalog.amendments.flatMap(({ mayRemain }) => mayRemain);
  }

  it.each([
    { isInHotTier: false, restarts: false, notes: [] },
    { isInHotTier: false, restarts: true, notes: [] },
    { isInHotTier: true, restarts: false, notes: [] },
    { isInHotTier: true, restarts: true, notes: ['HOT_TIER'] },
  ])('leads to a note exactly if the folder stays: %j', async ({ isInHotTier, restarts, notes }) => {
    const fake = await idleNode();
    if (isInHotTier) fake.inHotTier.add('web');
    catalog.drain('web');
    await clock.advance(DEADLINE_MS);
    if (restarts) fake.streams.clear();
    expect(await notesAfterPurge(fake)).toEqual(notes);
    expect(fake.inHotTier.size).toBe(notes.length);
  });

  it('is repeated after a failure, and delays no drain', async () => {
    const fake = await idleNode();
    catalog.readProblem = new SextonError('NO_LEADER', 'none');
    const revision = catalog.drain('web');
    await clock.advance(MINUTE_MS);
    expect(sessions.holdsUp(fake.url, revision)).toBe(false);
    expect(problemsOf(fake)).toEqual({});
    catalog.readProblem = undefined;
    await clock.advance(MINUTE_MS);
    expect(await notesAfterPurge(fake)).toEqual([]);
  });

  it('is not asked during a pause, nor so late that the node could write into the purge', async () => {
    const fake = await idleNode();
    catalog.isPaused = true;
    catalog.drain('web');
    await clock.advance(DEADLINE_MS / 2);
    catalog.isPaused = false;
    await clock.advance(DEADLINE_MS / 2);
    expect(fake.streams.size).toBe(0);
    expect(await notesAfterPurge(fake)).toEqual(['HOT_TIER']);
  });

  it('is not asked once the purge removes objects', async () => {
    const fake = await idleNode();
    catalog.drain('web');
    catalog.beginPurge('web');
    await clock.advance(MINUTE_MS);
    expect(fake.streams.size).toBe(0);
  });
});

describe('the hot tier of a query node', () => {
  it.each([true, false])('is named if Parseable may list several nodes as one: %s', async (isHidden) => {
    const fake = await node('Distributed (Query)');
    fake.hasHotTier = true;
    fake.streams.add('web');
    const address = isHidden ? 'http://0.0.0.0:8000' : fake.url;
    fake.clusterInfo = [{ domain_name: `${address}/`, node_type: 'querier', reachable: true }];
    run({ discover: fake.url });
    await clock.advance(1_000);
    const revision = catalog.emptied('web');
    await clock.advance(2 * MINUTE_MS);
    expect(sessions.answer(fake.url, revision)).toBe('forgotten');
    expect(catalog.amendments).toEqual(isHidden ? [{ ...WEB, mayRemain: ['HOT_TIER'] }] : []);
  });

  it.each([
    { hasHotTier: true, holds: true, isNamed: false },
    { hasHotTier: true, holds: false, isNamed: true },
    { hasHotTier: false, holds: false, isNamed: false },
  ])(
    'is named before the confirmation only if no delete has cleared it: %j',
    async ({ hasHotTier, holds, isNamed }) => {
      const fake = await node('Distributed (Query)');
      fake.hasHotTier = hasHotTier;
      if (holds) fake.streams.add('web');
      run({ queryNodes: [fake.url] });
      await clock.advance(1_000);
      catalog.amendProblem = new SextonError('NO_LEADER', 'none');
      const revision = catalog.emptied('web');
      await clock.advance(MINUTE_MS);
      expect(sessions.answer(fake.url, revision)).toBe(isNamed ? undefined : 'forgotten');
      catalog.amendProblem = undefined;
      await clock.advance(2 * MINUTE_MS);
      expect(sessions.answer(fake.url, revision)).toBe('forgotten');
      expect(catalog.amendments).toEqual(isNamed ? [{ ...WEB, mayRemain: ['HOT_TIER'] }] : []);
    },
  );
});
