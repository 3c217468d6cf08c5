/** Requests that Parseable accepts although few clients send them, and requests that make it fail. */
import { once } from 'node:events';
import http from 'node:http';
import { describe, expect, it } from 'vitest';
import { CrossOrigin } from '../../../../../src/addons/parseable/gateway/cross-origin.js';
import { UpstreamPool } from '../../../../../src/addons/parseable/gateway/upstreams.js';
import { HttpFailure, type HttpPort } from '../../../../../src/addons/parseable/http-call.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { WRITER } from '../../../../support/parseable/parseable-model.js';
import { call, fakeNode, gateway, NODE_ID, until, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

const INGEST = '/api/v1/ingest';
const WEB = { authorization: WRITER, 'x-p-stream': 'web' };
const ORIGIN = 'https://console.example';

async function start(settings: Parameters<typeof gateway>[0] = {}) {
  const [node, other] = [await fakeNode(), await fakeNode()];
  const world = await gateway({ ingest: [node.url, other.url], query: node.url, ...settings }, (catalog) =>
    catalog.drain('dead'),
  );
  await untilReady(world);
  const post = async (headers: http.OutgoingHttpHeaders, target = INGEST): Promise<number> =>
    (await call(world.port, 'POST', target, { headers: { ...WEB, ...headers }, body: '{}' })).status;
  const sendHead = async (target = INGEST): Promise<http.ClientRequest> => {
    const sent = http.request(`http://127.0.0.1:${world.port}${target}`, {
      method: 'POST',
      headers: WEB,
      agent: false,
    });
    sent.flushHeaders();
    await until(() => world.server.requestsInFlight === 1);
    return sent;
  };
  return { node, other, world, post, sendHead };
}

describe('a body that begins after its head', () => {
  it.each(['late', ''])('occupies no node meanwhile, and can still move to another: %j', async (body) => {
    const { node, other, world, sendHead } = await start();
    const sent = await sendHead();
    expect(world.pools.ingest.upstreams.map(({ inFlight }) => inFlight)).toEqual([0, 0]);
    await node.stop();
    const [answer] = (await once(sent.end(body), 'response')) as [http.IncomingMessage];
    expect(answer.resume().statusCode).toBe(200);
    expect(other.requests).toMatchObject([{ body }]);
  });

  it.each(['idleTimeoutMs', 'writeTimeoutMs'])('is limited by %s', async (limit) => {
    const { world } = await start({ [limit]: 20 });
    const { status } = await call(world.port, 'POST', INGEST, { headers: { ...WEB, 'content-length': 9 } });
    expect([status, world.link.writesInFlight, world.warnings]).toEqual([503, 0, []]);
  });

  it('is refused if a purge has begun while the gateway waited to examine it', async () => {
    const { node, other, world, sendHead } = await start();
    const sent = await sendHead();
    const revision = world.catalog.drain('web');
    await until(() => world.sessions.drained(NODE_ID) === revision);
    const [answer] = (await once(sent.end('{}'), 'response')) as [http.IncomingMessage];
    expect([answer.resume().statusCode, node.events, other.events]).toEqual([503, [], []]);
  });

  it('otherwise delays a purge until its client leaves', async () => {
    const { world, sendHead } = await start();
    const sent = await sendHead('/v1/logs');
    const revision = world.catalog.drain('web');
    await until(() => world.link.states.revision === revision);
    expect(world.sessions.drained(NODE_ID)).toBeLessThan(revision);
    await once(sent.destroy(), 'error');
    await until(() => world.sessions.drained(NODE_ID) === revision);
  });
});

describe('the head of a request', () => {
  it('may have an absolute URL, which neither chooses the node nor avoids a refusal', async () => {
    const { node, other, post } = await start();
    expect(await post({}, `${other.url}${INGEST}?a=%2F`)).toBe(200);
    expect(await post({}, `${other.url}/api/v1/logstream/dead`)).toBe(503);
    expect(await post({}, `${other.url}/x/..${INGEST}`)).toBe(400);
    expect(await post({}, `${other.url}/${INGEST}`)).toBe(400);
    expect(await post({}, `${other.url.replace('//', '//user@')}${INGEST}`)).toBe(400);
    expect(node.requests).toMatchObject([
      { target: `${INGEST}?a=%2F`, headers: { host: new URL(other.url).host } },
    ]);
    // The check of the login has the next turn.
    expect(other.requests).toMatchObject([{ path: '/api/v1/logstream/dead', body: '' }]);
  });

  it('may repeat a header with one value', async () => {
    const { node, post } = await start();
    await post({ 'x-p-stream': ['web', 'web'], 'x-p-one': 'a, a', 'x-p-two': ['a', 'b'] });
    expect(node.requests).toMatchObject([
      { headers: { 'x-p-stream': 'web', 'x-p-one': 'a, a', 'x-p-two': 'a, b' } },
    ]);
    expect(await post({ 'x-p-stream': ['dead', 'dead'] })).toBe(503);
  });
});

describe('an error that the request may have caused', () => {
  it('does not leave its connection to the next client', async () => {
    const node = await fakeNode();
    const { post } = await start({ ingest: [node.url] });
    const sockets: unknown[] = [];
    node.handler = (request, response) => {
      response.statusCode = sockets.push(request.socket) === 2 ? 401 : 200;
      request.resume().on('end', () => response.end());
      return true;
    };
    expect([await post({}), await post({}), await post({})]).toEqual([200, 401, 200]);
    expect(sockets.map((socket) => socket === sockets[0])).toEqual([true, true, false]);
  });

  it.each([
    [500, (response: http.ServerResponse) => response.writeHead(500).end()],
    [503, (response: http.ServerResponse) => response.destroy()],
  ])('counts against the node, but leaves it up: %i', async (status, fail) => {
    const { node, world, post } = await start();
    node.handler = (_request, response) => fail(response) === response;
    expect([await post({}), await post({}), await post({})]).toEqual([status, 200, 200]);
    expect(world.pools.ingest.upstreams.map((each) => each.sickness(0))).toEqual([0, 0]);
  });
});

describe("CORS headers on the gateway's answers", () => {
  it('are there for the origins that the node allows', async () => {
    const { node, world } = await start();
    const allowed = { 'access-control-allow-origin': ORIGIN, 'access-control-allow-credentials': 'true' };
    node.handler = ({ headers }, response) =>
      response
        .writeHead(headers['content-length'] === '0' ? 400 : 401, headers.origin === ORIGIN ? allowed : {})
        .end().writableEnded;
    const from = (origin: string, method: string) =>
      call(world.port, method, '/api/v1/logstream/dead', { headers: { origin } });
    expect(await from(ORIGIN, 'POST')).toMatchObject({ status: 503, headers: allowed });
    expect(await from(ORIGIN, 'DELETE')).toMatchObject({ status: 401, headers: allowed });
    expect((await from('https://other.example', 'POST')).headers).not.toHaveProperty(
      'access-control-allow-origin',
    );
  });

  it('are asked for once a minute, outlast the node, and are kept for 256 origins', async () => {
    const clock = new VirtualClock();
    let calls = 0;
    const port: HttpPort = {
      call: async () => {
        if (++calls > 1) throw new HttpFailure('refused');
        return { status: 200, body: '', location: undefined, allowOrigin: ORIGIN };
      },
      close: () => undefined,
    };
    const pool = new UpstreamPool(['a:1'], '--query');
    const cors = new CrossOrigin({ http: port, pool, clock, logger: silentLogger, timeoutMs: 1 });
    await Promise.all([cors.learn(ORIGIN), cors.learn(ORIGIN)]);
    await clock.advance(60_000);
    await cors.learn(ORIGIN);
    expect([calls, cors.headersFor(ORIGIN)['access-control-allow-origin']]).toEqual([2, ORIGIN]);
    pool.upstreams[0]?.checkFailed('frozen', 0);
    await clock.advance(60_000);
    await cors.learn(ORIGIN);
    expect(calls, 'a node that is down is not asked').toBe(2);
    for (let at = 0; at < 256; at++) await cors.learn(`${ORIGIN}:${at}`);
    expect(cors.headersFor(ORIGIN)).toEqual({ vary: 'Origin' });
  });
});
