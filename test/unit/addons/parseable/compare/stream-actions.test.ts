/** The checks before one stream is adopted, or deleted in the catalog. */
import { beforeEach, describe, expect, it } from 'vitest';
import {
  adopt,
  deleteMissing,
  obstacleOf,
  type ComparedNode,
} from '../../../../../src/addons/parseable/compare/stream-actions.js';
import { ParseableNode, type NodeKind } from '../../../../../src/addons/parseable/parseable-node.js';
import type { NodeState } from '../../../../../src/addons/parseable/parseable-node.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { FakeCatalog } from '../../../../support/parseable/fake-catalog.js';
import { memoryHttp, type FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import { USER, type Mode } from '../../../../support/parseable/parseable-model.js';
import { findingOf, streamOf } from '../../../../support/parseable/fixtures.js';
import { clock, node, useSyncWorld } from '../sync/sync-world.js';

useSyncWorld();

const { signal } = new AbortController();
const KINDS: Readonly<Record<Mode, NodeKind>> = {
  'Distributed (Ingest)': 'ingest',
  'Distributed (Query)': 'query',
  Standalone: 'standalone',
};

function worker(fake: FakeParseable, state: NodeState = 'UP'): ComparedNode {
  const settings = { credentials: USER, callTimeoutMs: 1_000, deploymentId: undefined };
  return { node: new ParseableNode(fake.url, KINDS[fake.mode], settings, memoryHttp([fake], clock)), state };
}

describe('the question to every node whether it holds a stream', () => {
  const WEB = { tenant: '', name: 'web' };

  it('finds no obstacle when no node holds it, and asks query nodes last, because they list the bucket', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    query.streams.add('web');
    ingest.streams.add('web');
    const workers = [worker(query), worker(ingest)];
    expect(await obstacleOf(workers, WEB, signal)).toBe(`${ingest.url} holds it`);
    expect(query.requests).toEqual([]);
    ingest.streams.clear();
    expect(await obstacleOf(workers, WEB, signal)).toBe(`${query.url} holds it`);
    query.streams.clear();
    expect(await obstacleOf(workers, WEB, signal)).toBeUndefined();
  });

  it.each<NodeState>(['DOWN', 'UNKNOWN'])(
    'is not absent while a node is %s: nobody is asked',
    async (state) => {
      const [up, away] = [await node(), await node()];
      const workers = [worker(up), worker(away, state)];
      expect(await obstacleOf(workers, WEB, signal)).toBe(`${away.url} is ${state}, and may hold it`);
      expect(up.requests).toEqual([]);
    },
  );

  it('does not trust a 404 from a process that is no longer a node of this kind', async () => {
    const ingest = await node();
    const workers = [worker(ingest)];
    ingest.mode = 'Distributed (Query)';
    expect(await obstacleOf(workers, WEB, signal)).toMatch(/is not a node of the kind 'ingest'/);
  });
});

describe('a new stream', () => {
  const APP = { tenant: '', name: 'app', prefix: 'app/' };
  const taken = new SextonError('STREAM_EXISTS', "stream 'app' already exists and is ACTIVE");

  /** Somebody else creates the stream after the helper has looked for it. */
  function createdMeanwhile(prefix: string) {
    const catalog = new FakeCatalog();
    const adoptStream = () => {
      catalog.streams.set('/app', streamOf({ name: 'app', prefix }));
      return Promise.reject(taken);
    };
    return { ...catalog.client, adoptStream };
  }

  it('that an operator adopts at the same time is known, not refused', async () => {
    expect(await adopt(createdMeanwhile('app/'), APP, signal)).toBe('known');
  });

  it('whose name gets another prefix at the same time is refused', async () => {
    expect(await adopt(createdMeanwhile('elsewhere/'), APP, signal)).toEqual({ refusal: taken.message });
  });
});

describe('a missing stream', () => {
  const APP = { tenant: '', name: 'app', prefix: 'app/', incarnation: 7, wasListed: true };
  const HOUR_MS = 3_600_000;
  let catalog: FakeCatalog;

  beforeEach(() => {
    catalog = new FakeCatalog();
    catalog.streams.set('/app', streamOf({ name: 'app', etag: 'as seen' }));
    catalog.findings.set('app/', findingOf('MISSING_METADATA', 'app'));
  });

  it.each([
    ['was listed before', true, HOUR_MS],
    ['was never listed, and may be about to be created', false, 24 * HOUR_MS],
  ])('that %s must have a minimum age in the catalog', async (_what, wasListed, minimumAgeMs) => {
    expect(await deleteMissing(catalog.client, { ...APP, wasListed }, signal)).toBeUndefined();
    expect(catalog.audits).toEqual([{ prefix: 'app/', minimumAgeMs }]);
    expect(catalog.deletions).toEqual([{ tenant: '', name: 'app', incarnation: 7, etag: 'as seen' }]);
  });

  it.each<[string, () => unknown]>([
    ['another life', () => catalog.streams.set('/app', streamOf({ name: 'app', incarnation: 8 }))],
    ['a tombstone', () => catalog.streams.set('/app', streamOf({ name: 'app', state: 'DELETED' }))],
    ['no record', () => catalog.streams.clear()],
  ])('is not deleted when the catalog now has %s of it', async (_what, happens) => {
    happens();
    expect(await deleteMissing(catalog.client, APP, signal)).toBe(
      'the catalog has no such incarnation any more',
    );
    expect(catalog.deletions).toEqual([]);
  });

  it('that has lost only its metadata is not deleted', async () => {
    catalog.findings.set('app/', findingOf('MISSING_METADATA', 'app', { objectCount: 1 }));
    expect(await deleteMissing(catalog.client, APP, signal)).toMatch(/still has objects.*sexton check app/);
    expect(catalog.deletions).toEqual([]);
  });

  it('that the cluster refuses to delete does not count as a failure of the cluster', async () => {
    const refusal = new SextonError('ETAG_MISMATCH', 'it has changed');
    const client = { ...catalog.client, deleteStream: () => Promise.reject(refusal) };
    expect(await deleteMissing(client, APP, signal)).toBe(refusal.message);
  });

  it('causes a ClusterProblem when the cluster cannot be reached', async () => {
    const client = {
      ...catalog.client,
      getStream: () => Promise.reject(new SextonError('NO_LEADER', 'none')),
    };
    await expect(deleteMissing(client, APP, signal)).rejects.toThrow(/^the cluster cannot be reached/);
  });
});
