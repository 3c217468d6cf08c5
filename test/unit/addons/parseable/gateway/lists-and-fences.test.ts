/** What the gateway's view of the catalog changes over real connections: lists of streams, and the end of a fence. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../../../src/shared/clock.js';
import { purgeOf } from '../../../../support/parseable/fixtures.js';
import { call, gateway, NODE_ID, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

/** A node that answers every request with this body. */
async function nodeAnswering(body: string): Promise<string> {
  const server = http.createServer((req, res) => req.resume().on('end', () => res.end(body)));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const ALERT = { name: 'dead', resource_type: 'Alert' };

it.each<readonly [string, string, (names: readonly string[]) => unknown]>([
  ['GET', '/api/prism/v1/home', (names) => ({ datasets: names.map((title) => ({ title })), checklist: {} })],
  [
    'GET',
    '/api/prism/v1/home/search?key=e',
    (names) => ({ resources: [ALERT, ...names.map((name) => ({ name, resource_type: 'DataSet' }))] }),
  ],
  ['POST', '/api/prism/v1/datasets', (names) => names.map((stream) => ({ stream, info: {} }))],
])('removes deleted streams, and nothing else, from %s %s', async (method, target, listOf) => {
  const node = await nodeAnswering(JSON.stringify(listOf(['web', 'dead'])));
  const world = await gateway({ node }, (catalog) =>
    catalog.change('DELETED', { name: 'dead', state: 'DELETED' }),
  );
  await untilReady(world);
  const { body } = await call(world.port, method, target, method === 'POST' ? { body: '{}' } : {});
  expect(JSON.parse(body)).toEqual(listOf(['web']));
});

it('asks shippers to keep the events of a deleted stream until the leader has vouched for the delete', async () => {
  const world = await gateway({ node: await nodeAnswering('') }, (catalog, sessions) => {
    catalog.change('DELETED', {
      name: 'dead',
      state: 'DELETED',
      tombstoneRevision: 1,
      purgeAfterMs: Date.UTC(2099, 0, 1),
      purge: purgeOf({ discardNewWrites: true }),
    });
    sessions.onOpened = () => undefined;
  });
  await untilReady(world);
  const send = () => call(world.port, 'POST', '/api/v1/logstream/dead', { body: '{}' });
  expect((await send()).status).toBe(503);
  world.sessions.confirm(NODE_ID, 1);
  expect((await send()).status).toBe(410);
});

it('ends a fence at the time that it names, between two messages of the watch', async () => {
  const elapsed = vi.spyOn(systemClock, 'monotonicMs').mockReturnValue(0);
  onTestFinished(() => elapsed.mockRestore());
  const world = await gateway({ node: await nodeAnswering('') }, (catalog) => {
    catalog.timeMs = () => 1_000_000;
    catalog.purged('web', 1_003_000);
    catalog.purged('later', 1_020_000);
  });
  await untilReady(world);
  const postAt = (elapsedMs: number, name: string) => {
    elapsed.mockReturnValue(elapsedMs);
    return call(world.port, 'POST', `/api/v1/logstream/${name}`, { body: '{}' });
  };
  expect(await postAt(2_999, 'web')).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
  expect((await postAt(3_000, 'web')).status).toBe(200);
  // The watch has been silent for too long to estimate the cluster's time.
  expect((await postAt(25_000, 'later')).status).toBe(503);
});
