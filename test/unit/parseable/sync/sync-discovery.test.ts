/** How the complete helper finds the nodes of Parseable. */
import { describe, expect, it } from 'vitest';
import { deferred } from '../../../../src/shared/deferred.js';
import { catalog, clock, DEADLINE_MS, MINUTE_MS, node, run, sessions, useSyncWorld } from './sync-world.js';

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
    const listing = deferred<void>();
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
      ['ingest', 'OPEN'],
      ['query', 'NONE'],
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
    expect(sync.status().nodes.map(({ node: url }) => url)).toEqual([ingest.url]);
    await clock.runUntil(() => sessions.holders.has(ingest.url));
  });

  it('ignores nodes that hold no streams', async () => {
    const query = await node('Distributed (Query)');
    query.clusterInfo = ['prism', 'indexer'].map((type) => ({ domain_name: 'http://b:1/', node_type: type }));
    const sync = run({ discover: query.url });
    await clock.runUntil(() => sync.status().discoveryError === '');
    expect(sync.status().nodes).toEqual([]);
  });
});
