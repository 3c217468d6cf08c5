/** Parseable and the operator know a node by different addresses, or by one that means "this machine". */
import { describe, expect, it } from 'vitest';
import {
  catalog,
  clock,
  DEADLINE_MS,
  hosts,
  MINUTE_MS,
  node,
  problemsOf,
  run,
  sessions,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

const WILDCARD = 'http://0.0.0.0:8000';
const [ALIAS, OTHER] = ['http://alias:1', 'http://other:1'];
const ingestor = (url: string, reachable = true) => ({
  domain_name: `${url}/`,
  node_type: 'ingestor',
  reachable,
});
const querier = (url: string) => ({ ...ingestor(url), node_type: 'querier' });
const pair = async () => [await node('Distributed (Query)'), await node()] as const;
const roster = async () => new Set((await sessions.entries()).map(({ nodeId }) => nodeId));

describe('with named nodes', () => {
  it('erases the sessions and releases of their listed addresses', async () => {
    const [[query, first], second] = [await pair(), await node()];
    query.clusterInfo = [querier(WILDCARD), ingestor(ALIAS), ingestor(OTHER)];
    sessions.abandoned.set(ALIAS, Infinity);
    sessions.released.add(OTHER);
    run({ queryNodes: [query.url], ingestNodes: [first.url, second.url] });
    await clock.advance(20_000);
    expect(await roster()).toEqual(new Set([query.url, first.url, second.url]));
  });

  it.each([
    'is down',
    'is not listed',
    'runs while the named one is down',
    'has a running helper',
    'runs while one node is named twice',
    'runs while the named one is listed as a wildcard',
  ] as const)('keeps the session of a node that %s', async (situation) => {
    const [query, ingest] = await pair();
    const ingestNodes = [ingest.url];
    sessions.abandoned.set(OTHER, situation === 'has a running helper' ? 0 : Infinity);
    query.clusterInfo = {
      'is down': [ingestor(ALIAS), ingestor(OTHER, false)],
      'is not listed': [ingestor(ALIAS)],
      'runs while the named one is down': [ingestor(ALIAS, false), ingestor(OTHER)],
      'has a running helper': [ingestor(OTHER)],
      'runs while one node is named twice': [ingestor(ALIAS), ingestor(OTHER)],
      'runs while the named one is listed as a wildcard': [ingestor(WILDCARD, false), ingestor(OTHER)],
    }[situation];
    if (situation === 'runs while the named one is down') await ingest.stop();
    if (situation === 'runs while one node is named twice') {
      hosts.set('twin', '127.0.0.1');
      ingestNodes.push(ingest.url.replace('127.0.0.1', 'twin'));
    }
    run({ queryNodes: [query.url], ingestNodes });
    await clock.advance(2 * DEADLINE_MS);
    expect(await roster()).toContain(OTHER);
  });

  it.each(['misses one list', 'has just stopped'] as const)(
    'does not take a returning node for the named one, which %s',
    async (situation) => {
      const [query, ingest] = await pair();
      const before = [ingestor(ALIAS), ingestor(OTHER, false)];
      query.clusterInfo = before;
      sessions.abandoned.set(OTHER, Infinity);
      run({ queryNodes: [query.url], ingestNodes: [ingest.url] });
      await clock.advance(50_000);
      query.clusterInfo = [ingestor(ALIAS, false), ingestor(OTHER)];
      // Between the lists at 60 s and 65 s. The worker asks its node again only at 90 s.
      await clock.advance(12_000);
      if (situation === 'has just stopped') await ingest.stop();
      else query.clusterInfo = before;
      await clock.advance(DEADLINE_MS);
      expect(await roster()).toContain(OTHER);
    },
  );

  it.each([true, false])(
    'erases the IP address of one without a query node, if it answers: %s',
    async (answers) => {
      const [query, ingest] = await pair();
      await query.stop();
      if (!answers) await ingest.stop();
      hosts.set('same', '127.0.0.1');
      const named = ingest.url.replace('127.0.0.1', 'same');
      sessions.abandoned.set(ingest.url, Infinity).set(OTHER, Infinity);
      run({ queryNodes: [query.url], ingestNodes: [named] });
      await clock.advance(20_000);
      expect(await roster()).toEqual(new Set([query.url, named, OTHER, ...(answers ? [] : [ingest.url])]));
    },
  );

  it('keeps another host name at the same address, which may be a proxy', async () => {
    const [query, ingest] = await pair();
    await query.stop();
    hosts.set('one', '127.0.0.1').set('two', '127.0.0.1');
    const named = ingest.url.replace('127.0.0.1', 'one');
    const silent = ingest.url.replace('127.0.0.1', 'two');
    sessions.abandoned.set(silent, Infinity);
    run({ queryNodes: [query.url], ingestNodes: [named] });
    await clock.advance(20_000);
    expect(await roster()).toEqual(new Set([query.url, named, silent]));
  });

  it('names the address that may make the list fail', async () => {
    const [query, former] = await pair();
    query.clusterInfoStatus = 400;
    await former.stop();
    run({ queryNodes: [query.url], ingestNodes: [former.url] });
    await clock.advance(MINUTE_MS);
    expect(problemsOf(query)?.nodeProblem).toContain(`it may be ${former.url}. `);
  });

  it('blames no address for a list that fails at the object store', async () => {
    const [query, ingest] = await pair();
    query.clusterInfoStatus = 500;
    query.clusterInfoError = 'ObjectStorageError: timed out';
    run({ queryNodes: [query.url], ingestNodes: [ingest.url] });
    await clock.advance(MINUTE_MS);
    expect(problemsOf(query)?.nodeProblem).toMatch(/timed out.* Check the object store[^.]*$/);
  });

  it('waits only for the surplus node once the list shows which one that is', async () => {
    const [query, ingest] = await pair();
    query.clusterInfo = [ingestor(ALIAS), ingestor(OTHER)];
    run({ queryNodes: [query.url], ingestNodes: [ingest.url] });
    await clock.advance(MINUTE_MS);
    query.clusterInfo = [ingestor(ALIAS), ingestor(OTHER, false)];
    await clock.advance(MINUTE_MS);
    expect(await roster()).toEqual(new Set([query.url, ingest.url, OTHER]));
  });

  it('keeps the session of a wildcard for which no named node can stand', async () => {
    const [query, ingest] = await pair();
    query.clusterInfo = [ingestor(ingest.url), ingestor(WILDCARD, false)];
    sessions.abandoned.set(WILDCARD, Infinity);
    run({ queryNodes: [query.url], ingestNodes: [ingest.url] });
    await clock.advance(DEADLINE_MS);
    expect(await roster()).toContain(WILDCARD);
  });

  it('objects at once to a list that fails, and raises an alarm if that lasts', async () => {
    const [query, ingest] = await pair();
    query.clusterInfoStatus = 400;
    run({ queryNodes: [query.url], ingestNodes: [ingest.url] });
    await clock.advance(10_000);
    expect(problemsOf(ingest)).toEqual({ objection: expect.stringContaining('may not know all') as string });
    await clock.advance(MINUTE_MS);
    expect(problemsOf(ingest)?.nodeProblem).toContain('.parseable/ingestor.*.json');
    query.clusterInfoStatus = 200;
    await clock.advance(10_000);
    expect(problemsOf(ingest)).toEqual({});
  });

  it('confirms nothing while the list is unavailable, but trusts the flags if it is forbidden', async () => {
    const [query, ingest] = await pair();
    query.clusterInfoStatus = 503;
    run({ queryNodes: [query.url], ingestNodes: [ingest.url] });
    await clock.advance(10_000);
    const revision = catalog.emptied('web');
    await clock.advance(10_000);
    expect(problemsOf(query)?.nodeProblem).toContain('gives no list');
    expect(sessions.answer(query.url, revision)).toBeUndefined();
    query.clusterInfoStatus = 403;
    await clock.advance(10_000);
    expect([problemsOf(query), sessions.answer(query.url, revision)]).toEqual([{}, 'forgotten']);
  });
});

describe('with --discover', () => {
  it.each([WILDCARD, 'http://[::]:8000'])(
    'takes a query node at %s for the one that it asks',
    async (url) => {
      const [query, ingest] = await pair();
      query.clusterInfo = [querier(url), ingestor(ingest.url)];
      sessions.abandoned.set(url, Infinity);
      const sync = run({ discover: query.url });
      await clock.advance(MINUTE_MS);
      expect(await roster()).toEqual(new Set([query.url, ingest.url]));
      expect(sync.status()).toMatchObject({ discoveryError: '', nodes: { length: 2 } });
    },
  );

  it.each([true, false])(
    'objects to an ingest node without an address (reachable: %s)',
    async (isReachable) => {
      const [query] = await pair();
      query.clusterInfo = [querier(WILDCARD), ingestor('http://0.0.0.0:8001', isReachable)];
      run({ discover: query.url });
      await clock.advance(MINUTE_MS);
      expect(problemsOf(query)?.objection).toContain('Set P_INGESTOR_ENDPOINT');
      expect(sessions.opened).toEqual([query.url]);
    },
  );

  it('has a session for its URL only while it cannot use the listed query node', async () => {
    const [[service], [pod]] = [await pair(), await pair()];
    service.clusterInfo = pod.clusterInfo = [querier(pod.url)];
    run({ discover: service.url });
    await clock.advance(MINUTE_MS);
    expect(await roster()).toEqual(new Set([pod.url]));
    await pod.stop();
    sessions.end(pod.url);
    await clock.advance(3 * MINUTE_MS);
    expect(await roster()).toEqual(new Set([service.url]));
  });

  it('erases an earlier session only if its name leads to a listed node', async () => {
    const [query, ingest] = await pair();
    query.clusterInfo = [querier(query.url), ingestor(ingest.url)];
    hosts.set('same', '127.0.0.1');
    const [same = '', gone = ''] = ['same', 'gone'].map((host) => ingest.url.replace('127.0.0.1', host));
    sessions.abandoned.set(same, Infinity).set(gone, Infinity);
    run({ discover: query.url });
    await clock.advance(MINUTE_MS);
    expect(await roster()).toEqual(new Set([query.url, ingest.url, gone]));
  });

  it('drains a former query node that has become an ingest node', async () => {
    const [query, changed] = await pair();
    query.clusterInfo = [querier(query.url), querier(changed.url), ingestor(changed.url)];
    changed.streams.add('web');
    run({ discover: query.url });
    await clock.advance(MINUTE_MS);
    catalog.drain('web');
    await clock.advance(3 * MINUTE_MS);
    expect([sessions.holders.get(changed.url)?.nodeKind, changed.streams.size]).toEqual(['INGEST', 0]);
  });
});
