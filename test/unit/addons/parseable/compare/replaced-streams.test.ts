/** A held stream that Parseable has deleted, and that a client has created again. */
import { describe, expect, it } from 'vitest';
import { ReplacedStreams } from '../../../../../src/addons/parseable/compare/replaced-streams.js';
import { ParseableNode, type NodeKind } from '../../../../../src/addons/parseable/parseable-node.js';
import { memoryHttp, type FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import { USER } from '../../../../support/parseable/parseable-model.js';
import { catalog, clock, node, useSyncWorld } from '../sync/sync-world.js';

useSyncWorld();

const HOLD = { reason: 'case', heldBy: '', holdTimeMs: Date.parse('2025-01-01') };
const LATER = '2026-01-01T00:00:00+00:00';

function worker(fake: FakeParseable, kind: NodeKind) {
  const settings = { credentials: USER, callTimeoutMs: 1_000, deploymentId: undefined };
  return {
    node: new ParseableNode(fake.url, kind, settings, memoryHttp([fake], clock)),
    state: 'UP' as const,
  };
}

async function holding(...names: readonly string[]) {
  const [query, ingest] = [await node('Distributed (Query)'), await node()];
  const held = names.map((name, incarnation) => {
    ingest.streams.add(name);
    catalog.change('CREATED', { name, incarnation, hold: HOLD });
    return { stream: catalog.streams.get(`/${name}`)!, inParseable: { tenant: '', name } };
  });
  const replaced = new ReplacedStreams(catalog.client);
  const workers = [worker(query, 'query'), worker(ingest, 'ingest')];
  const { signal } = new AbortController();
  await workers[1]!.node.identify(signal);
  const find = () => Array.fromAsync(replaced.find(held, workers, signal), ({ name }) => name);
  return { query, ingest, find };
}

describe('a held stream', () => {
  it('is found once if it is younger than its hold, without a question to a query node', async () => {
    const { query, ingest, find } = await holding('web', 'app');
    expect(await find()).toEqual([]);
    ingest.createdAt.set('app', LATER);
    expect(await find()).toEqual(['app']);
    expect(await find()).toEqual([]);
    expect(query.requests).toEqual([]);
  });

  it('gets its turn among many, also if it was replaced before the first question', async () => {
    const { ingest, find } = await holding(...Array.from({ length: 15 }, (_, at) => `s${at}`));
    ingest.createdAt.set('s14', LATER);
    expect(await find()).toEqual([]);
    expect(await find()).toEqual(['s14']);
    ingest.createdAt.set('s5', LATER);
    expect(await find()).toEqual(['s5']);
  });
});
