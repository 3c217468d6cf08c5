/** The complete helper: a node that an operator has released. */
import { describe, expect, it } from 'vitest';
import type { FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import {
  catalog,
  clock,
  hosts,
  MINUTE_MS,
  node,
  problemsOf,
  run,
  sessions,
  statusOf,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

const STORE = 'http://minio:9000/logs';

function row(url: string, type: string, reachable = true) {
  return { domain_name: `${url}/`, node_type: type, reachable };
}

async function deployment() {
  const [query, ingest] = [await node('Distributed (Query)'), await node()];
  query.store = ingest.store = STORE;
  query.clusterInfo = [row(query.url, 'querier'), row(ingest.url, 'ingestor')];
  return { query, ingest };
}

async function stopAndRelease(fake: FakeParseable, url = fake.url) {
  await clock.advance(2 * MINUTE_MS);
  await fake.stop();
  await clock.advance(MINUTE_MS);
  sessions.released.add(url);
  sessions.end(url);
  await clock.advance(MINUTE_MS);
}

describe('a node with another store at a released address', () => {
  it.each([
    { deploymentId: 'another', session: 'RELEASED' },
    { deploymentId: undefined, session: 'OPEN' },
  ])('ends the release only if it belongs to this deployment: %j', async ({ deploymentId, session }) => {
    const { query, ingest } = await deployment();
    const sync = run({ discover: query.url });
    await stopAndRelease(ingest);
    ingest.store = 'http://minio:9000/other';
    ingest.deploymentId = deploymentId ?? query.deploymentId;
    await ingest.listen();
    await clock.advance(2 * MINUTE_MS);
    expect(statusOf(sync, ingest).session).toBe(session);
  });

  it('is not reported with the version of the node that was there before', async () => {
    const { query, ingest } = await deployment();
    const reported = () => sessions.holders.get(ingest.url)!.problems().nodeVersion;
    run({ discover: query.url });
    await stopAndRelease(ingest);
    ingest.store = 'http://minio:9000/copy';
    await ingest.listen();
    await clock.advance(MINUTE_MS);
    expect(reported()).toBeUndefined();
    ingest.store = STORE;
    await clock.advance(MINUTE_MS);
    expect(reported()).toBeDefined();
  });

  it('does not end the release by answering a new helper first', async () => {
    const { query, ingest } = await deployment();
    Object.assign(ingest, { store: 'http://minio:9000/other', deploymentId: 'another' });
    sessions.released.add(ingest.url);
    run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(2 * MINUTE_MS);
    expect(sessions.opened).toEqual([query.url]);
  });

  it('counts as away before the release, so that the leader accepts one', async () => {
    const { query, ingest } = await deployment();
    Object.assign(ingest, { store: 'http://minio:9000/other', deploymentId: 'another' });
    run({ discover: query.url });
    await clock.advance(2 * MINUTE_MS);
    expect(problemsOf(ingest)).toMatchObject({
      nodeFault: 'AWAY',
      nodeProblem: expect.stringContaining('a node of another deployment'),
    });
  });
});

it('forgets a discovered node that is released and no longer listed, until it is listed again', async () => {
  const { query, ingest } = await deployment();
  const listed = query.clusterInfo;
  const sync = run({ discover: query.url });
  await stopAndRelease(ingest);
  expect(statusOf(sync, ingest).session).toBe('RELEASED');
  query.clusterInfo = [row(query.url, 'querier')];
  await clock.advance(2 * MINUTE_MS);
  expect(sync.status().nodes.map(({ node: url }) => url)).toEqual([query.url]);
  await ingest.listen();
  query.clusterInfo = listed;
  await clock.advance(21_000);
  expect(statusOf(sync, ingest).session).toBe('OPEN');
});

it('finds a named node within 20 s, however long it was released', async () => {
  const { query, ingest } = await deployment();
  const sync = run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
  for (const minutes of [3, 4, 5]) {
    await stopAndRelease(ingest);
    await clock.advance(minutes * MINUTE_MS);
    expect(statusOf(sync, ingest).session).toBe('RELEASED');
    await ingest.listen();
    await clock.advance(20_000);
    expect(statusOf(sync, ingest).session).toBe('OPEN');
  }
});

it('raises no alarm when the query node reaches a returning node first, under another address', async () => {
  const { query, ingest } = await deployment();
  hosts.set('ingest-1', '127.0.0.1');
  const named = ingest.url.replace('127.0.0.1', 'ingest-1');
  run({ ingestNodes: [named], queryNodes: [query.url] });
  query.clusterInfo = [row(query.url, 'querier'), row(ingest.url, 'ingestor', false)];
  await stopAndRelease(ingest, named);
  await ingest.listen();
  query.clusterInfo = [row(query.url, 'querier'), row(ingest.url, 'ingestor')];
  catalog.emptied('web');
  await clock.advance(100);
  expect(problemsOf(query)).toEqual({});
  expect([...sessions.holders.keys()].toSorted()).toEqual([named, query.url].toSorted());
});

it('finds a missing stream without an answer of the released node', async () => {
  const { query, ingest } = await deployment();
  for (const name of ['api', 'auth']) query.create(name);
  for (const name of ['api', 'auth', 'web'])
    catalog.change('CREATED', { name, prefix: `${name}/`, state: 'ACTIVE' });
  await ingest.stop();
  const comparison = {
    compareEveryMs: MINUTE_MS,
    adoptNew: false,
    missingAfterMs: MINUTE_MS,
    followDeletes: false,
  };
  const sync = run({ discover: query.url, comparison });
  await clock.advance(10 * MINUTE_MS);
  expect(sync.status().comparison?.missingStreams).toEqual([]);
  await stopAndRelease(ingest);
  await clock.advance(10 * MINUTE_MS);
  expect(sync.status().comparison?.missingStreams).toMatchObject([{ name: 'web' }]);
});
