/** How the complete helper finds the nodes of Parseable. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../../src/shared/errors.js';
import {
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

describe('discovery', () => {
  it('adds nodes when the deployment lists them, and each receives a complete listing', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    ingest.streams.add('web');
    catalog.drain('web');
    const sync = run({ discover: query.url });
    await clock.runUntil(() => sync.status().revision !== undefined);
    await clock.advance(MINUTE_MS);
    query.clusterInfo = [
      { domain_name: `${ingest.url}/`, node_type: 'ingestor' },
      { domain_name: `${query.url}/`, node_type: 'querier' },
      { domain_name: 'http://127.0.0.1:1/', node_type: 'prism' },
    ];
    await clock.runUntil(() => sync.status().nodes.length === 2);
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    // Until it has received everything, it reports nothing, however far the catalog has come.
    const listing = Promise.withResolvers<void>();
    catalog.listingMayBegin = listing.promise;
    catalog.progress();
    await clock.advance(MINUTE_MS);
    expect(catalog.listings).toBe(2);
    expect(sessions.drained(ingest.url)).toBe(sessions.initialDrainWatermark);
    listing.resolve();
    await clock.runUntil(() => ingest.streams.size === 0);
    await clock.advance(DEADLINE_MS + MINUTE_MS);
    expect(sessions.drained(ingest.url)).toBe(catalog.revision);
    expect(sync.status().nodes.map(({ kind, session }) => [kind, session])).toEqual([
      ['query', 'OPEN'],
      ['ingest', 'OPEN'],
    ]);
    query.clusterInfo = [];
    await clock.advance(10 * MINUTE_MS);
    expect(sync.status().nodes).toHaveLength(2);
  });

  it('reports why it fails', async () => {
    const query = await node('Distributed (Query)');
    query.clusterInfo = [{ domain_name: 'http://a:b@c/', node_type: 'ingestor' }];
    const sync = run({ discover: query.url });
    await clock.runUntil(() => sync.status().discoveryError.startsWith('lists a node'));
    await query.stop();
    await clock.runUntil(() => sync.status().discoveryError.includes('ECONNREFUSED'));
  });

  it.each([
    [{ domain_name: 'http://a:b@c/', node_type: 'ingestor' }, /unusable address/],
    [{ domain_name: 'http://somewhere:8000/', node_type: 'ingest-v2' }, /ingest-v2/],
    [{ node_type: 'ingestor' }, /without/],
    ['nonsense', /without/],
  ])('adds all usable nodes although %j is listed first, and reports it', async (odd, message) => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    query.clusterInfo = [odd, { domain_name: `${ingest.url}/`, node_type: 'ingestor' }];
    const sync = run({ discover: query.url });
    await clock.runUntil(() => sync.status().discoveryError.startsWith('lists a node'));
    expect(sync.status().discoveryError).toMatch(message);
    expect(sync.status().nodes.map(({ node: url }) => url)).toEqual([query.url, ingest.url]);
    await clock.advance(1_000);
    expect(problemsOf(ingest)?.objection).toMatch(message);
  });

  it('ignores nodes that hold no streams', async () => {
    const query = await node('Distributed (Query)');
    query.clusterInfo = ['prism', 'indexer'].map((type) => ({ domain_name: 'http://b:1/', node_type: type }));
    const sync = run({ discover: query.url });
    await clock.runUntil(() => sync.status().discoveryError === '');
    expect(sync.status().nodes).toMatchObject([{ node: query.url }]);
  });
});

describe('a helper that may not know all nodes', () => {
  const row = (url: string, reachable = true) => ({
    domain_name: `${url}/`,
    node_type: 'ingestor',
    reachable,
  });
  const doubt = (text: RegExp) => ({
    nodeProblem: expect.stringMatching(text) as string,
    objection: expect.stringMatching(text) as string,
  });

  it('vouches for nothing without a query node', async () => {
    const ingest = await node();
    const [drain, emptied] = [catalog.drain('web'), catalog.emptied('app')];
    run({ ingestNodes: [ingest.url], queryNodes: [] });
    await clock.advance(2 * DEADLINE_MS);
    expect(problemsOf(ingest)).toEqual(doubt(/no query node/));
    expect([sessions.holdsUp(ingest.url, drain), sessions.answer(ingest.url, emptied)]).toEqual([
      true,
      undefined,
    ]);
  });

  it('objects until its first list, and when the list is refused, but not while the query node is away', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    query.aboutFault = { kind: 'hang' };
    run({ discover: query.url, ingestNodes: [ingest.url], queryNodes: [] });
    await clock.advance(1_000);
    expect(problemsOf(ingest)).toEqual({ objection: "the helper has not listed Parseable's nodes yet" });
    await clock.advance(MINUTE_MS);
    expect(problemsOf(ingest)).toEqual(doubt(/may not know all .* no answer/));
    for (const kind of ['none', 'hang'] as const) {
      query.aboutFault = { kind };
      await clock.advance(DEADLINE_MS);
      expect(problemsOf(ingest)).toEqual({});
    }
    query.aboutFault = { kind: 'status', status: 403 };
    await clock.advance(MINUTE_MS);
    expect(problemsOf(ingest)).toEqual(doubt(/may not know all .* refuses the credentials/));
  });

  it('objects without --discover while more nodes run than it was given, whatever their addresses are', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    query.clusterInfo = [row('http://a:1'), row('http://b:1', false)];
    run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(10_000);
    expect(problemsOf(ingest)).toEqual({});
    query.clusterInfo = [row('http://a:1'), row('http://b:1')];
    const revision = catalog.emptied('web');
    await clock.advance(1_000);
    expect(problemsOf(ingest)).toEqual(doubt(/1 more ingest node than the helper has/));
    expect(sessions.answer(query.url, revision)).toBeUndefined();
    query.clusterInfo = [row('http://a:1')];
    await clock.advance(10_000);
    expect([problemsOf(ingest), sessions.answer(query.url, revision)]).toEqual([{}, 'forgotten']);
  });

  it('keeps a session for a node that it was not given, without contacting it', async () => {
    const [query, ingest, surplus] = [await node('Distributed (Query)'), await node(), await node()];
    query.clusterInfo = [row(ingest.url), row(surplus.url)];
    run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(10_000);
    query.clusterInfo = [row(ingest.url), row(surplus.url, false)];
    await clock.advance(2 * MINUTE_MS);
    expect(problemsOf(surplus)).toMatchObject({
      nodeFault: 'AWAY',
      nodeProblem: `${surplus.url}: belongs to the deployment, but is not in the helper's flags`,
    });
    expect(surplus.requests).toEqual([]);
  });

  it('opens no second session for a node that it has under another address', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    query.clusterInfo = [row('http://alias:1')];
    run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(10_000);
    query.clusterInfo = [row('http://alias:1'), row('http://added:1')];
    await clock.advance(2 * MINUTE_MS);
    expect(['http://alias:1', 'http://added:1'].map((url) => sessions.holders.has(url))).toEqual([
      false,
      true,
    ]);
  });

  it('ends the release of a node that it was not given when that node runs again', async () => {
    const [query, ingest, surplus] = [await node('Distributed (Query)'), await node(), await node()];
    sessions.released.add(surplus.url);
    query.clusterInfo = [row(ingest.url), row(surplus.url)];
    run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(10_000);
    expect(sessions.holders.has(surplus.url)).toBe(true);
  });

  it('does not take over from a helper that has all nodes while it lacks one', async () => {
    const [query, ingest, other] = [await node('Distributed (Query)'), await node(), await node()];
    query.clusterInfo = [row(ingest.url), row(other.url)];
    run({ ingestNodes: [ingest.url, other.url], queryNodes: [query.url] });
    await clock.advance(10_000);
    const second = run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(10_000);
    query.clusterInfo = [row(ingest.url), row(other.url, false)];
    await clock.advance(2 * MINUTE_MS);
    expect(second.status().nodes.map(({ session }) => session)).toEqual(['STANDBY', 'STANDBY', 'STANDBY']);
  });

  it('does not count the old row of a node that has changed its kind', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    query.clusterInfo = [row(ingest.url), row(query.url), { ...row(query.url), node_type: 'querier' }];
    run({ ingestNodes: [ingest.url], queryNodes: [query.url] });
    await clock.advance(10_000);
    expect(problemsOf(ingest)).toEqual({});
  });

  it('confirms a stream only when a node that has just joined has a session', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    run({ discover: query.url });
    await clock.advance(1_000);
    query.clusterInfo = [row(ingest.url)];
    sessions.refuse = new SextonError('NO_LEADER', 'nobody leads');
    const revision = catalog.emptied('web');
    await clock.advance(5_000);
    expect(sessions.answer(query.url, revision)).toBeUndefined();
    sessions.refuse = undefined;
    await clock.advance(MINUTE_MS);
    expect(sessions.answer(query.url, revision)).toBe('forgotten');
  });

  it('asks another query node for the list when that of --discover is gone', async () => {
    const [first, second] = [await node('Distributed (Query)'), await node('Distributed (Query)')];
    first.clusterInfo = [{ ...row(second.url), node_type: 'querier' }];
    run({ discover: first.url });
    await clock.advance(1_000);
    await first.stop();
    sessions.end(first.url);
    const revision = catalog.emptied('web');
    await clock.advance(2 * DEADLINE_MS);
    expect(sessions.answer(second.url, revision)).toBe('forgotten');
  });

  it.each(['before', 'after'])(
    'keeps purges waiting until its first list, although the query node is released %s its start',
    async (when) => {
      const [query, ingest] = [await node('Distributed (Query)'), await node()];
      query.clusterInfo = [row(ingest.url)];
      await query.stop();
      if (when === 'before') sessions.released.add(query.url);
      const sync = run({ discover: query.url });
      await clock.advance(10_000);
      if (when === 'after') sessions.end(query.url);
      await clock.advance(10_000);
      expect(sync.status().nodes).toMatchObject([{ session: 'OPEN' }]);
      // A fault would make the alarm advise a release.
      expect(problemsOf(query)).toEqual(doubt(/ECONNREFUSED.*another query node into --discover/));
      expect(sessions.holders.get(query.url)?.isNodeDown()).toBe(false);
      await query.listen();
      await clock.advance(MINUTE_MS);
      expect([problemsOf(query), problemsOf(ingest)]).toEqual([{}, {}]);
    },
  );

  it('confirms streams without its released query node once all nodes are named', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    await query.stop();
    sessions.released.add(query.url);
    const revision = catalog.emptied('web');
    run({ queryNodes: [query.url], ingestNodes: [ingest.url] });
    await clock.advance(2 * DEADLINE_MS);
    expect([sessions.opened, sessions.answer(ingest.url, revision)]).toEqual([[ingest.url], 'forgotten']);
  });

  it('says so when its only query node is released, whose own alarm ends then', async () => {
    const [query, ingest] = [await node('Distributed (Query)'), await node()];
    query.clusterInfo = [row(ingest.url)];
    run({ discover: query.url });
    await clock.advance(1_000);
    await query.stop();
    sessions.end(query.url);
    await clock.advance(DEADLINE_MS);
    expect(problemsOf(ingest)).toEqual(doubt(/is released, and no other query node answers/));
    await query.listen();
    await clock.advance(MINUTE_MS);
    expect(problemsOf(ingest)).toEqual({});
  });
});
