import { expect, it } from 'vitest';
import { EDITOR } from '../../../../support/parseable/parseable-model.js';
import { call, fakeNode, gateway, reasonOf, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

it.each([
  ['POST', '/api/v1/ingest'],
  ['POST', '/api/v1/query'],
  ['GET', '/api/v1/liveness'],
  ['GET', '/api/v1/logstream'],
  ['PUT', '/api/v1/logstream/web'],
  ['DELETE', '/api/v1/logstream/web'],
])('answers %s %s with 503 if only released nodes answer, and sends them nothing', async (method, path) => {
  const [ingest, stopped, query] = [await fakeNode(), await fakeNode(), await fakeNode()];
  const world = await gateway({ ingest: [ingest.url, stopped.url], query: query.url });
  await untilReady(world);
  world.pools.ingest.upstreams[0]!.releasedAs = ingest.url;
  world.pools.query.upstreams[0]!.releasedAs = query.url;
  await stopped.stop();
  const answer = await call(world.port, method, path, {
    headers: { authorization: EDITOR, 'x-p-stream': 'web', origin: 'https://console.example.com' },
  });
  expect([answer.status, reasonOf(answer)]).toEqual([503, 'NODE_UNREACHABLE']);
  expect([...ingest.calls(), ...query.calls()]).toEqual([]);
});
