import { expect, it, onTestFinished } from 'vitest';
import { nodeProblem } from '../../../../../src/addons/parseable/gateway/node-problem.js';
import { NO_INGEST_NODE } from '../../../../../src/addons/parseable/gateway/refusal.js';
import { ReleasedNodes } from '../../../../../src/addons/parseable/gateway/released-nodes.js';
import { UpstreamPool } from '../../../../../src/addons/parseable/gateway/upstreams.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';

const ADDRESSES: Record<string, string[]> = {
  a: ['10.0.0.1'],
  b: ['10.0.0.2'],
  both: ['10.0.0.1', '10.0.0.2'],
  gone: [],
};
const lookUp = (host: string) =>
  host === 'hangs' ? new Promise<never>(() => undefined) : Promise.resolve(ADDRESSES[host] ?? [host]);

function gatewayWith(hosts: string[], released: string[], followed: string[]) {
  const pool = new UpstreamPool(hosts, '--ingest');
  const pools = { ingest: pool, query: new UpstreamPool(['q'], '--query') };
  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const catalog = { released, followed, hasNames: true, onlyListed: '', isAway: false, helperSilentMs: 0 };
  const entry = (openIds: string[]) => (host: string) => ({
    nodeId: `http://${host}`,
    openIds,
    isIdentified: openIds.length > 0 && host !== catalog.onlyListed,
    abandonedForMs: openIds.length > 0 ? catalog.helperSilentMs : Infinity,
  });
  const hasReleases = () =>
    catalog.isAway
      ? Promise.reject(new SextonError('DEADLINE_EXCEEDED', 'away'))
      : Promise.resolve(catalog.released.length > 0);
  const entries = () =>
    catalog.isAway
      ? Promise.reject(new SextonError('DEADLINE_EXCEEDED', 'away'))
      : Promise.resolve([...catalog.released.map(entry([])), ...catalog.followed.map(entry(['1']))]);
  const releases = new ReleasedNodes(pools, {
    hasReleases,
    entries,
    lookUp: (host) => lookUp(catalog.hasNames || !(host in ADDRESSES) ? host : 'gone'),
    clock,
    logger: silentLogger,
  });
  const following = releases.run(stop.signal);
  onTestFinished(() => {
    stop.abort();
    return following;
  });
  const usedAfter = async (waitMs: number) => {
    await clock.advance(waitMs);
    return [...new Set(hosts.flatMap(() => pool.next(clock.monotonicMs())?.address.hostname ?? []))].sort();
  };
  return {
    pool,
    queryNode: pools.query.upstreams[0]!,
    catalog,
    asked: () => releases.asked(5_000, stop.signal),
    usedAfter,
    problem: () => nodeProblem(pools, clock.monotonicMs()),
  };
}

it.each([
  { host: 'a', released: 'a', followed: ['b'], isUsed: false },
  { host: 'a', released: '10.0.0.1', followed: ['b'], isUsed: false },
  { host: '10.0.0.1', released: 'a', followed: ['b'], isUsed: false },
  { host: 'gone', released: 'gone', followed: ['b'], isUsed: false },
  { host: 'hangs', released: 'hangs', followed: ['b'], isUsed: false },
  { host: 'a', released: 'a:81', followed: ['b'], isUsed: true },
  { host: 'a', released: 'a', followed: ['10.0.0.1', 'b'], isUsed: true },
  { host: 'both', released: 'a', followed: ['b'], isUsed: true },
])(
  '$host is used after the release of $released beside $followed: $isUsed',
  async ({ host, released, followed, isUsed }) => {
    const used = await gatewayWith([host, 'b'], [released], followed).usedAfter(5_000);
    expect(used.includes(host)).toBe(isUsed);
  },
);

it('avoids a released node until the helper has found it again', async () => {
  const { pool, catalog, usedAfter } = gatewayWith(['a', 'b'], ['a'], ['b']);
  pool.upstreams[0]!.checkPassed(0);
  pool.upstreams[1]!.checkFailed('refused', 0);
  expect(await usedAfter(5_000)).toEqual(['b']);
  expect(pool.notReadyBecause(3_000)).toBe(NO_INGEST_NODE);
  Object.assign(catalog, { released: [], followed: ['a', 'b'] });
  expect([await usedAfter(5_000), pool.notReadyBecause(10_000)]).toEqual([['a'], undefined]);
});

it.each(['catalog', 'helper', 'query node'])('keeps a release while the %s is away', async (part) => {
  const { pool, queryNode, catalog, usedAfter } = gatewayWith(['a', 'b'], ['a'], ['b']);
  await usedAfter(1_000);
  catalog.isAway = part === 'catalog';
  if (part === 'helper') catalog.helperSilentMs = 30_000;
  if (part === 'query node') queryNode.checkFailed('refused', 0);
  expect(await usedAfter(5_000)).toEqual(['b']);
  pool.upstreams[1]!.checkFailed('refused', 0);
  expect(await usedAfter(100_000)).toEqual(['b']);
});

it('keeps a release when the released name leaves DNS', async () => {
  const { catalog, usedAfter } = gatewayWith(['10.0.0.1', 'b'], ['a'], ['b']);
  await usedAfter(5_000);
  catalog.hasNames = false;
  expect(await usedAfter(100_000)).toEqual(['b']);
});

it('keeps a release while Parseable merely lists the address', async () => {
  const { catalog, usedAfter } = gatewayWith(['10.0.0.1', 'b'], ['a'], ['b']);
  await usedAfter(5_000);
  Object.assign(catalog, { followed: ['10.0.0.1', 'b'], onlyListed: '10.0.0.1' });
  expect(await usedAfter(5_000)).toEqual(['b']);
  catalog.onlyListed = '';
  expect(await usedAfter(5_000)).toEqual(['10.0.0.1', 'b']);
});

it('knows the releases when it has asked for the first time', async () => {
  const { pool, asked } = gatewayWith(['a'], ['a'], ['b']);
  await asked();
  expect(pool.next(0)).toBeUndefined();
});

it('does not use even its only node during a release, and names the remedy', async () => {
  const { catalog, usedAfter, problem } = gatewayWith(['a'], ['a'], ['b']);
  expect(await usedAfter(100_000)).toEqual([]);
  expect(problem()).toMatch(/http:\/\/a: it is released.*restart it if it was unregistered.* the helper/);
  Object.assign(catalog, { released: [], followed: ['a', 'b'] });
  expect([await usedAfter(5_000), problem()]).toEqual([['a'], undefined]);
});

it('reports nothing about a released node while another one works', async () => {
  const { usedAfter, problem } = gatewayWith(['a', 'b'], ['a'], ['b']);
  expect([await usedAfter(100_000), problem()]).toEqual([['b'], undefined]);
});

it('keeps using the successor at a released address while a new leader has no report, until that is released too', async () => {
  const { catalog, usedAfter } = gatewayWith(['a'], ['10.0.0.1'], ['a', 'q']);
  await usedAfter(5_000);
  catalog.onlyListed = 'a';
  expect(await usedAfter(100_000)).toEqual(['a']);
  Object.assign(catalog, { released: ['10.0.0.1', 'a'], followed: ['q'] });
  expect(await usedAfter(5_000)).toEqual([]);
  Object.assign(catalog, { released: ['10.0.0.1'], followed: ['a', 'q'] });
  expect(await usedAfter(5_000)).toEqual([]);
});

it('ends the release of a Service that the helper has erased in favour of the node behind it', async () => {
  const { catalog, usedAfter } = gatewayWith(['service'], ['service'], ['q']);
  expect(await usedAfter(5_000)).toEqual([]);
  Object.assign(catalog, { released: [], followed: ['a', 'q'] });
  expect(await usedAfter(5_000)).toEqual(['service']);
});

it('stays with the retirement of the helper until a new one has identified a node', async () => {
  const { catalog, usedAfter } = gatewayWith(['a', 'b'], ['a', 'b', 'q'], []);
  await usedAfter(5_000);
  Object.assign(catalog, { released: ['a', 'b'], followed: ['q'], onlyListed: 'q' });
  expect(await usedAfter(100_000)).toEqual(['a', 'b']);
  Object.assign(catalog, { released: ['a'], followed: ['b', 'q'], onlyListed: '' });
  expect(await usedAfter(5_000)).toEqual(['b']);
});

it('obeys a first release although the helper has not reported to this leader', async () => {
  const { catalog, usedAfter } = gatewayWith(['a', 'b'], [], ['a', 'b']);
  await usedAfter(5_000);
  Object.assign(catalog, { released: ['a'], followed: ['b'], onlyListed: 'b' });
  expect(await usedAfter(5_000)).toEqual(['b']);
});

it('uses all nodes, and reports nothing, after the helper was retired', async () => {
  const { usedAfter, problem } = gatewayWith(['a', 'b'], ['a', 'b'], []);
  expect([await usedAfter(100_000), problem()]).toEqual([['a', 'b'], undefined]);
});
