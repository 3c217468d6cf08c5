/** What the gateway reports about its nodes. */
import { request } from 'node:http';
import { describe, expect, it } from 'vitest';
import { nodeProblem } from '../../../../../src/addons/parseable/gateway/node-problem.js';
import { type Upstream, UpstreamPool } from '../../../../../src/addons/parseable/gateway/upstreams.js';
import { WRITER } from '../../../../support/parseable/parseable-model.js';
import { call, fakeNode, gateway, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

function deployment() {
  const pools = {
    ingest: new UpstreamPool(['a:1', 'b:1'], '--ingest'),
    query: new UpstreamPool(['q:1'], '--query'),
  };
  const [a, , query] = [...pools.ingest.upstreams, ...pools.query.upstreams] as [
    Upstream,
    Upstream,
    Upstream,
  ];
  return { a, query, at: (nowMs: number) => nodeProblem(pools, nowMs) };
}

it('names a query node that is down, until it answers', () => {
  const { query, at } = deployment();
  query.checkFailed('refused', 0);
  expect([at(2_999), at(3_000)]).toEqual([undefined, expect.stringMatching(/no query node.*q:1: refused/)]);
  query.checkPassed(3_001);
  expect(at(3_002)).toBeUndefined();
});

it('leaves room for its advice when many nodes are out', () => {
  const urls = Array.from({ length: 20 }, (_, at) => `ingest-${at}.ingest.parseable.svc.cluster.local:8000`);
  const ingest = new UpstreamPool(urls, '--ingest');
  for (const node of ingest.upstreams) node.releasedAs = node.url;
  expect(nodeProblem({ ingest, query: ingest }, 0)?.slice(0, 1_024)).toMatch(
    /and 17 more.*'sexton session list'$/,
  );
});

describe('a node that fails events', () => {
  const headers = { authorization: WRITER, 'x-p-stream': 'web' };

  async function watchedNode() {
    const node = await fakeNode();
    const world = await gateway({ node: node.url });
    await untilReady(world);
    const seen: string[] = [];
    const [upstream] = world.pools.ingest.upstreams as [Upstream];
    upstream.failedEvents.accepted = () => void seen.push('accepted');
    upstream.failedEvents.failed = () => void seen.push('failed');
    return { node, world, upstream, seen };
  }

  it.each([
    { events: '-----', everyMs: 15_000, isNamed: true },
    { events: '--------', everyMs: 1_000, isNamed: false },
    { events: '----', everyMs: 60_000, isNamed: false },
    { events: '----+----', everyMs: 15_000, isNamed: false },
    { events: '-----+', everyMs: 15_000, isNamed: false },
  ])('is named after a minute without an accepted event (+): %j', ({ events, everyMs, isNamed }) => {
    const { a, at } = deployment();
    for (const [step, event] of events.split('').entries())
      if (event === '+') a.failedEvents.accepted();
      else a.failedEvents.failed(step * everyMs);
    const endMs = events.length * everyMs;
    expect(at(endMs)).toEqual(isNamed ? expect.stringMatching(/only errors .* http:\/\/a:1 for/) : undefined);
    expect(at(endMs + 15 * 60_000)).toBeUndefined();
  });

  it('is judged by its answers to events alone', async () => {
    const { node, world, seen } = await watchedNode();
    for (const status of [500, 400, 200, 'broken', 408] as const) {
      node.handler = (_request, response) => {
        if (status === 'broken') response.destroy();
        else response.writeHead(status).end();
        return true;
      };
      await call(world.port, 'POST', '/api/v1/ingest', { headers, body: '{}' });
      await call(world.port, 'GET', '/api/v1/liveness');
    }
    expect(seen).toEqual(['failed', 'accepted', 'failed', 'failed']);
  });

  it.each([
    { sent: '{}', counted: ['failed'] },
    { sent: '{', counted: [] },
  ])('is blamed for a client that gives up only if the body was complete: %j', async ({ sent, counted }) => {
    const { world, upstream, node, seen } = await watchedNode();
    node.handler = ({ method }) => method === 'POST';
    const client = request(`http://127.0.0.1:${world.port}/api/v1/ingest`, {
      method: 'POST',
      headers: { ...headers, 'content-length': 2 },
    });
    client.on('error', () => undefined).write(sent);
    await expect.poll(() => upstream.inFlight).toBe(1);
    client.destroy();
    await expect.poll(() => upstream.inFlight).toBe(0);
    expect(seen).toEqual(counted);
  });

  it('is not blamed for the events that find it down', async () => {
    const { world, upstream, node, seen } = await watchedNode();
    await node.stop();
    upstream.checkFailed('refused', Infinity);
    expect((await call(world.port, 'POST', '/api/v1/ingest', { headers, body: '{}' })).status).toBe(503);
    expect(seen).toEqual([]);
  });
});
