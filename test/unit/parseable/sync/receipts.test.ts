/** The complete helper: what it adds to receipts, and the nodes that it asks again after PURGED. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../src/shared/errors.js';
import { findingOf } from '../../../support/parseable/fixtures.js';
import { catalog, clock, DEADLINE_MS, MINUTE_MS, node, run, useSyncWorld } from './sync-world.js';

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

describe('the hot tier of a query node', () => {
  const FENCE_MS = 3 * MINUTE_MS;

  it.each([
    { downMs: 0, holds: true, isNamed: false },
    { downMs: 0, holds: false, isNamed: false },
    { downMs: 5_000, holds: true, isNamed: false },
    { downMs: 5_000, holds: false, isNamed: true },
    { downMs: Infinity, holds: true, isNamed: true },
  ])(
    'down for $downMs ms and then holding the stream: $holds, is named: $isNamed',
    async ({ downMs, holds, isNamed }) => {
      const fake = await node('Distributed (Query)');
      if (holds) fake.streams.add('web');
      run({ queryNodes: [fake.url] });
      await clock.advance(1_000);
      if (downMs > 0) await fake.stop();
      catalog.purged('web', clock.wallMs() + FENCE_MS);
      if (downMs > 0 && downMs < Infinity) {
        await clock.advance(downMs);
        await fake.listen();
      }
      catalog.amendProblem = new SextonError('NO_LEADER', 'none');
      await clock.advance(2 * FENCE_MS);
      catalog.amendProblem = undefined;
      await clock.advance(2 * MINUTE_MS);
      expect(catalog.amendments).toEqual(isNamed ? [{ ...WEB, mayRemain: ['HOT_TIER'] }] : []);
    },
  );
});

describe('an ingest node that holds a PURGED stream', () => {
  async function purge(reusableInMs: number) {
    const [ingest, query] = [await node(), await node('Distributed (Query)')];
    ingest.streams.add('web');
    catalog.purged('web', clock.wallMs() + reusableInMs);
    return { ingest, start: () => run({ ingestNodes: [ingest.url], queryNodes: [query.url] }) };
  }

  it.each([MINUTE_MS, -MINUTE_MS])('forgets it when the fence ends in %i ms', async (reusableInMs) => {
    const { ingest, start } = await purge(reusableInMs);
    start();
    await clock.advance(10_000);
    expect(ingest.streams).toEqual(new Set());
    expect(catalog.amendments).toEqual([]);
  });

  it('keeps it if a client has created it again', async () => {
    const { ingest, start } = await purge(MINUTE_MS);
    ingest.bucket.set('web/.stream/.ingestor.a.stream.json', '{}');
    start();
    await clock.advance(DEADLINE_MS);
    expect(ingest.deletes).toEqual([]);
  });
});
