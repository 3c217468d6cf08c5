/** The gateway over real connections: forwarded requests, refusals, and failures. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SextonError } from '../../../../../src/client/index.js';
import { EDITOR, WRITER } from '../../../../support/parseable/parseable-model.js';
import { pemPath } from '../../../../support/tls/files.js';
import {
  call,
  fakeNode,
  gateway,
  NODE_ID,
  raw,
  reasonOf,
  until,
  untilReady,
  useGatewayWorld,
} from './world.js';

useGatewayWorld();

const auth = { authorization: WRITER };
const PURGE_AFTER_MS = Date.UTC(2099, 0, 1);
const DELETED = { state: 'DELETED', purgeAfterMs: PURGE_AFTER_MS, tombstoneRevision: 90 } as const;

it('fails to listen with a status after which a supervisor tries again', async () => {
  const { url } = await fakeNode();
  const start = gateway({ node: url, listen: new URL(url).host });
  await expect(start).rejects.toMatchObject({ kind: 'PORT_IN_USE' });
});

describe('forwarding', () => {
  it('sends events to the ingest nodes in turn and everything else to the query node, unchanged', async () => {
    const [one, two, query] = [await fakeNode(), await fakeNode(), await fakeNode()];
    const world = await gateway({ ingest: [one.url, two.url], query: query.url });
    await untilReady(world);
    for (const body of ['a', 'b', 'c', 'd']) {
      const headers = { ...auth, 'x-p-stream': 'web', 'content-type': 'application/json' };
      expect(await call(world.port, 'POST', '/api/v1/ingest?x=1', { headers, body })).toMatchObject({
        status: 200,
      });
    }
    expect(one.events).toHaveLength(2);
    expect(two.events).toHaveLength(2);
    const target = '/api/v1/query?fields=true&%7Eodd=%2F';
    const asked = await call(world.port, 'POST', target, {
      headers: { ...auth, host: 'logs.example' },
      body: '{}',
    });
    expect(asked.headers['x-served-by']).toBe(query.url);
    expect(query.requests[0]).toMatchObject({
      target,
      body: '{}',
      headers: {
        host: 'logs.example',
        'x-forwarded-host': 'logs.example',
        'x-forwarded-for': '127.0.0.1',
        'x-forwarded-proto': 'http',
      },
    });
  });

  it('removes the headers of one connection before it reads the others', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url }, (catalog) => catalog.drain('web'));
    await untilReady(world);
    const headers = {
      ...auth,
      'x-p-stream': 'web',
      connection: 'x-p-stream, close',
      te: 'trailers',
      'x-kept': 'yes',
    };
    await call(world.port, 'POST', '/api/v1/ingest', { headers, body: '{}' });
    expect(node.requests[0]?.headers).toMatchObject({ 'x-kept': 'yes' });
    expect(node.requests[0]?.headers['x-p-stream']).toBeUndefined();
    expect(node.requests[0]?.headers['te']).toBeUndefined();
  });

  it('streams in both directions without buffering a body', async () => {
    const node = await fakeNode();
    const pieces: string[] = [];
    node.handler = (request, response) => {
      response.writeHead(200);
      request.on('data', (chunk: Buffer) => {
        pieces.push(chunk.toString());
        response.write(`got ${chunk.toString()};`);
      });
      request.on('end', () => response.end('end'));
      return true;
    };
    const world = await gateway({ node: node.url });
    const sent = http.request({ port: world.port, method: 'POST', path: '/api/v1/query', agent: false });
    const received: string[] = [];
    const over = new Promise<void>((resolve) =>
      sent.on('response', (response) => {
        response.on('data', (chunk: Buffer) => received.push(chunk.toString()));
        response.on('end', () => resolve());
      }),
    );
    sent.write('first');
    await until(() => received.join('').includes('got first;'));
    expect(pieces).toEqual(['first']);
    sent.end('second');
    await over;
    expect(received.join('')).toBe('got first;got second;end');
  });

  it('passes large bodies unchanged in both directions, although it frees each chunk early', async () => {
    const node = await fakeNode();
    node.handler = (request, response) => request.pipe(response) === response;
    const world = await gateway({ node: node.url });
    const body = Array.from({ length: 500_000 }, (_, at) => at).join();
    const answer = await call(world.port, 'POST', '/api/v1/query', { body });
    expect(answer.body === body).toBe(true);
  });

  it('applies back-pressure of a slow node to the client', async () => {
    const node = await fakeNode();
    let taken = 0;
    let resume: (() => void) | undefined;
    node.handler = (request, response) => {
      request.pause();
      request.on('data', (chunk: Buffer) => (taken += chunk.length));
      request.pause();
      request.on('end', () => response.end(String(taken)));
      resume = () => request.resume();
      return true;
    };
    const world = await gateway({ node: node.url });
    await untilReady(world);
    const size = 256 * 1_048_576;
    const headers = { ...auth, 'x-p-stream': 'web', 'content-length': size };
    const sent = http.request({
      port: world.port,
      method: 'POST',
      path: '/api/v1/ingest',
      headers,
      agent: false,
    });
    const answered = new Promise<string>((resolve) =>
      sent.on('response', (response) => response.on('data', (chunk: Buffer) => resolve(chunk.toString()))),
    );
    const chunk = Buffer.alloc(1_048_576, 'x');
    let written = 0;
    let isFull = false;
    const pour = (): void => {
      isFull = false;
      while (written < size && !isFull) {
        written += chunk.length;
        isFull = !sent.write(chunk);
      }
      if (written >= size) sent.end();
      else sent.once('drain', pour);
    };
    const startBytes = process.memoryUsage().arrayBuffers;
    pour();
    // It stands: sockets and buffers between client and node are full.
    let before = -1;
    let quiet = 0;
    await until(() => {
      quiet = resume !== undefined && isFull && written === before ? quiet + 1 : 0;
      before = written;
      return quiet === 50;
    });
    expect(taken).toBe(0);
    expect(written).toBeLessThan(size);
    resume?.();
    expect(await answered).toBe(String(size));
    // Much of it is garbage that is not collected yet.
    expect(process.memoryUsage().arrayBuffers - startBytes).toBeLessThan(size / 2);
  });

  it('ends the request at the node when the client disconnects', async () => {
    const node = await fakeNode();
    let ended = false;
    let begun = false;
    node.handler = (request) => {
      begun = true;
      request.on('error', () => undefined);
      request.socket.once('close', () => (ended = true));
      request.resume();
      return true;
    };
    const world = await gateway({ node: node.url });
    await untilReady(world);
    const headers = { ...auth, 'x-p-stream': 'web', 'transfer-encoding': 'chunked' };
    const sent = http.request({
      port: world.port,
      method: 'POST',
      path: '/api/v1/ingest',
      headers,
      agent: false,
    });
    sent.on('error', () => undefined);
    sent.write('some');
    await until(() => begun);
    expect(world.link.writesInFlight).toBe(1);
    sent.destroy();
    await until(() => ended);
    await until(() => world.link.writesInFlight === 0);
    // It is not the fault of the node.
    expect(world.warnings).toEqual([]);
    // The node may be busy with it still: a purge of the stream waits.
    const revision = world.catalog.drain('web');
    await until(() => world.link.states.revision === revision);
    expect(world.sessions.drained(NODE_ID)).toBe(revision - 1);
  });

  it('frames each request so that a node cannot mistake where it ends', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: `${node.url}/below` });
    const start = 'POST /api/v1/query HTTP/1.1\r\nhost: x\r\nconnection: close, content-length\r\n';
    await raw(world.port, `${start}transfer-encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n`);
    await raw(world.port, `${start}content-length: 2\r\n\r\n{}`);
    await raw(world.port, 'POST /api/v1/query HTTP/1.0\r\n\r\n');
    const both = await raw(
      world.port,
      `${start}content-length: 5\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n`,
    );
    expect(both).toMatch(/^HTTP\/1.1 400/);
    const zipped = await raw(world.port, `${start}transfer-encoding: gzip, chunked\r\n\r\n0\r\n\r\n`);
    expect(zipped).toMatch(/^HTTP\/1.1 400.*"reason":"INVALID_ARGUMENT"/s);
    expect(node.requests).toMatchObject([
      { body: '{}', headers: { 'transfer-encoding': 'chunked', connection: 'close' } },
      { body: '{}', headers: { 'content-length': '2', connection: 'keep-alive' } },
      { target: '/below/api/v1/query', headers: { 'content-length': '0', host: new URL(node.url).host } },
    ]);
  });

  it('passes on a 304 that states the length of the body that it omits', async () => {
    const node = await fakeNode();
    node.handler = (_request, response) => Boolean(response.writeHead(304, { 'content-length': 5 }).end());
    const world = await gateway({ node: node.url });
    expect(await call(world.port, 'GET', '/logo.svg')).toMatchObject({ status: 304 });
  });

  it('checks the certificate of a node against the name of the node, not against the Host header', async () => {
    const [cert, key, ca] = (['member', 'member-key', 'authority'] as const).map((name) =>
      readFileSync(pemPath(name), 'utf8'),
    );
    const node = https.createServer({ cert, key }, (request, response) => request.pipe(response));
    onTestFinished(() => void node.close());
    await once(node.listen(0, '127.0.0.1'), 'listening');
    const url = `https://127.0.0.1:${(node.address() as net.AddressInfo).port}`;
    const ask = async (settings: object) =>
      call((await gateway({ node: url, ...settings })).port, 'POST', '/', {
        headers: { host: 'logs.example' },
        body: 'echo',
      });
    expect(await ask({ ca })).toMatchObject({ status: 200, body: 'echo' });
    expect((await ask({})).status).toBe(503);
  });

  it('forwards WebSockets in both directions', async () => {
    const node = await fakeNode();
    node.onUpgrade = (socket, head) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: Upgrade\r\n\r\n');
      if (head.length > 0) socket.write(head);
      socket.pipe(socket);
    };
    const world = await gateway({ node: node.url });
    const socket = net.connect(world.port, '127.0.0.1');
    let received = '';
    socket.on('data', (chunk: Buffer) => (received += chunk.toString()));
    socket.write(
      'GET /api/v1/tail HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: websocket\r\nsec-websocket-key: k\r\n\r\n',
    );
    await until(() => received.includes('101 Switching'));
    socket.write('echo this');
    await until(() => received.endsWith('echo this'));
    socket.destroy();
    await until(() => node.sockets.size === 0);
  });

  it('ignores the offer of HTTP/2 in a request', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url });
    await untilReady(world);
    const answer = await raw(
      world.port,
      `POST /api/v1/ingest HTTP/1.1\r\nhost: x\r\nauthorization: ${WRITER}\r\nx-p-stream: web\r\n` +
        'connection: Upgrade, HTTP2-Settings, close\r\nupgrade: h2c\r\nhttp2-settings: AAMAAABk\r\ncontent-length: 4\r\n\r\nbody',
    );
    expect(answer).toMatch(/^HTTP\/1.1 200/);
    expect(node.events).toEqual([{ stream: 'web', body: 'body' }]);
  });

  it('sends 100 Continue only for a request that it forwards', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url }, (catalog) => catalog.drain('dead'));
    await untilReady(world);
    const expecting = (name: string): Promise<readonly [boolean, number]> =>
      new Promise((resolve, reject) => {
        let asked = false;
        const headers = { ...auth, 'x-p-stream': name, expect: '100-continue', 'content-length': 4 };
        const sent = http.request({
          port: world.port,
          method: 'POST',
          path: '/api/v1/ingest',
          headers,
          agent: false,
        });
        sent.on('continue', () => {
          asked = true;
          sent.end('body');
        });
        sent.on('error', reject);
        sent.on('response', (response) => {
          response.resume();
          resolve([asked, response.statusCode ?? 0]);
          if (!asked) sent.destroy();
        });
        sent.flushHeaders();
      });
    expect(await expecting('web')).toEqual([true, 200]);
    expect(await expecting('dead')).toEqual([false, 503]);
  });
});

describe('refusals', () => {
  it('refuses events from the point of no return on, and says until when a stream can be undeleted', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url }, (catalog) => {
      catalog.change('DELETED', { name: 'dead', ...DELETED });
      catalog.drain('dying');
    });
    await untilReady(world);
    for (const path of ['/api/v1/ingest', '/v1/logs', '/api/v1/logstream/dying'])
      expect(
        await call(world.port, 'POST', path, { headers: { ...auth, 'x-p-stream': 'dying' }, body: '{}' }),
      ).toMatchObject({ status: 503, headers: { 'content-type': 'application/json' } });
    expect(node.events).toEqual([]);
    const info = await call(world.port, 'GET', '/api/v1/logstream/dead/info', { headers: auth });
    expect(info.status).toBe(404);
    expect(JSON.parse(info.body)).toEqual({
      error:
        'stream dead is deleted; until 2099-01-01T00:00:00.000Z it can be undeleted: sexton stream undelete dead --incarnation 7',
      reason: 'STREAM_DELETED',
      stream: 'dead',
      state: 'DELETED',
      undeletable_until: '2099-01-01T00:00:00.000Z',
    });
    const metrics = await call(world.port, 'GET', '/sexton/metrics');
    expect(metrics.body).toContain('sexton_gateway_refusals_total{reason="STREAM_PURGING"} 3');
  });

  it('removes dead names from the list', async () => {
    const node = await fakeNode();
    for (const name of ['web', 'dead', 'other']) node.create(name);
    const world = await gateway({ node: node.url });
    await untilReady(world);
    const list = async (): Promise<unknown> =>
      JSON.parse((await call(world.port, 'GET', '/api/v1/logstream', { headers: auth })).body);
    expect(await list()).toEqual([{ name: 'web' }, { name: 'dead' }, { name: 'other' }]);
    const revision = world.catalog.change('DELETED', { name: 'dead', ...DELETED, tombstoneRevision: 101 });
    await until(() => world.link.states.revision === revision);
    expect(await list()).toEqual([{ name: 'web' }, { name: 'other' }]);
  });

  it.each([
    ['DELETE', '/api/v1/logstream/web/sync', 403],
    ['PUT', '/api/v1/logstream/web/sync', 403],
    ['DELETE', '/api/v1//logstream/web', 400],
    ['DELETE', '/api/v1/logstream/x/../web', 400],
    ['DELETE', '/api/v1/logstream/we%2562', 400],
    ['DELETE', 'http://other/api/v1//logstream/web', 400],
  ])('does not forward %s %s', async (method, target, status) => {
    const node = await fakeNode();
    node.create('web');
    const world = await gateway({ node: node.url });
    await untilReady(world);
    expect((await call(world.port, method, target, { headers: { authorization: EDITOR } })).status).toBe(
      status,
    );
    expect(node.calls()).toEqual([]);
  });

  it('stays ready and forwards events of every kind when the catalog is silent, except to deleted streams', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url, staleAfterMs: 20 }, (catalog) => {
      catalog.change('CREATED', { name: 'gone' });
      catalog.change('DELETED', { name: 'gone', state: 'DELETED' });
    });
    await until(() => world.link.unknownBecause()?.includes('could not be followed') === true);
    const send = (method: string, path: string, name = 'web') =>
      call(world.port, method, path, {
        headers: { ...auth, 'x-p-stream': name },
        ...(method === 'POST' && { body: '{}' }),
      });
    for (const path of ['/api/v1/ingest', '/api/v1/logstream/web', '/v1/logs'])
      expect((await send('POST', path)).status, path).toBe(200);
    expect((await send('POST', '/v1/logs', 'gone')).status).toBe(503);
    for (const [method, below] of [
      ['PUT', ''],
      ['DELETE', ''],
      ['PUT', '/retention'],
    ] as const) {
      const refused = await call(world.port, method, `/api/v1/logstream/web${below}`, {
        headers: auth,
        body: '[["","delete","1d"]]',
      });
      expect(JSON.parse(refused.body)).toMatchObject({ reason: 'STATE_UNKNOWN' });
    }
    const ready = await send('GET', '/sexton/readyz');
    expect(ready.status).toBe(200);
    expect(ready.body).toContain('only for events and reads: the catalog could not be followed');
    expect((await send('GET', '/sexton/metrics')).body.split('\n')).toEqual(
      expect.arrayContaining([
        'sexton_gateway_ready 1',
        'sexton_gateway_state_known 0',
        'sexton_gateway_unchecked_requests_total 3',
      ]),
    );
  });

  it('keeps running when a proxy in front of the cluster knows no method', async () => {
    const world = await gateway({ node: 'http://127.0.0.1:9' });
    await untilReady(world);
    world.catalog.breakWatch(new SextonError('UNIMPLEMENTED', 'no route'));
    await until(() => world.catalog.listings === 2);
    await expect(world.stop()).resolves.toBeUndefined();
    expect(world.closings).toEqual([{ settled: true }]);
  });

  it('does not wait long for a silent catalog when it stops', async () => {
    const world = await gateway({ node: 'http://127.0.0.1:9', staleAfterMs: 20 });
    await until(() => world.link.unknownBecause()?.includes('could not be followed') === true);
    await world.stop();
    expect(world.closings).toEqual([{ settled: true, timeoutMs: 1_000 }]);
  });

  it('refuses every write until the catalog has been listed if configured, and forwards reads', async () => {
    const node = await fakeNode();
    let list = (): void => undefined;
    const world = await gateway({ node: node.url, refusesWhenStale: true }, (catalog) => {
      catalog.listingMayBegin = new Promise((resolve) => (list = resolve));
    });
    const post = () =>
      call(world.port, 'POST', '/api/v1/ingest', { headers: { ...auth, 'x-p-stream': 'web' } });
    const refused = await post();
    expect(refused).toMatchObject({ status: 503, headers: { 'retry-after': '5' } });
    expect(JSON.parse(refused.body)).toMatchObject({ reason: 'STATE_UNKNOWN', stream: 'web' });
    for (const method of ['PUT', 'DELETE'])
      expect((await call(world.port, method, '/api/v1/logstream/web', { headers: auth })).status).toBe(503);
    expect((await call(world.port, 'GET', '/sexton/readyz')).status).toBe(503);
    expect((await call(world.port, 'GET', '/sexton/livez')).status).toBe(200);
    expect((await call(world.port, 'GET', '/api/v1/about', { headers: auth })).status).toBe(200);
    list();
    await untilReady(world);
    expect((await post()).status).toBe(200);
    expect((await call(world.port, 'GET', '/sexton/readyz')).status).toBe(200);
  });

  it('is not ready while no ingest node answers, and reports that without delaying purges', async () => {
    const world = await gateway({ node: (await fakeNode()).url });
    await untilReady(world);
    const [upstream] = world.pools.ingest.upstreams;
    const [holder] = world.sessions.holders.values();
    const seen = async () => [
      (await call(world.port, 'GET', '/sexton/readyz')).status,
      holder?.problems(),
      holder?.isNodeDown(),
    ];
    upstream?.checkFailed('refused', -10_000);
    expect(await seen()).toEqual([
      503,
      { nodeProblem: expect.stringContaining('reaches no ingest node') as string },
      false,
    ]);
    upstream?.checkPassed(0);
    expect(await seen()).toEqual([200, {}, false]);
  });

  it('is ready as soon as it has a session, although nothing changes in the catalog', async () => {
    const world = await gateway({ node: 'http://127.0.0.1:9' }, (catalog, sessions) => {
      const open = sessions.open.bind(sessions);
      sessions.open = async (...args) => {
        // Time enough for a listing that does not wait.
        await new Promise((resolve) => setImmediate(resolve));
        // An open session is an entry in the cluster's log.
        sessions.initialDrainWatermark = ++catalog.revision;
        return open(...args);
      };
    });
    await untilReady(world);
    expect(world.catalog.listings).toBe(1);
  });

  it('lets a delete wait for the watch if the session has opened late', async () => {
    const world = await gateway({ node: (await fakeNode()).url });
    await untilReady(world);
    world.sessions.initialDrainWatermark = ++world.catalog.revision;
    world.sessions.end(NODE_ID);
    await until(() => world.link.unknownBecause()?.includes('the session begins') === true);
    const answer = call(world.port, 'DELETE', '/api/v1/logstream/web');
    await until(() => world.server.requestsInFlight === 1);
    world.catalog.progress();
    // The request has no login, and has got as far as Parseable.
    expect((await answer).status).toBe(401);
  });

  it('refuses events if configured when the catalog is silent for too long, and without a session', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url, staleAfterMs: 20, refusesWhenStale: true });
    const post = () =>
      call(world.port, 'POST', '/api/v1/ingest', { headers: { ...auth, 'x-p-stream': 'web' } });
    await until(() => world.link.unknownBecause()?.includes('could not be followed') === true);
    expect((await post()).status).toBe(503);
    const other = await gateway({ node: node.url });
    await untilReady(other);
    other.sessions.refuse = new SextonError('NO_LEADER', 'nobody leads');
    other.sessions.end(NODE_ID);
    await until(() => other.link.unknownBecause()?.includes('no open session') === true);
    other.sessions.refuse = undefined;
    await untilReady(other);
  });

  it('forwards events during a restore, and lets clients keep those of a stream that is being purged', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url }, (catalog, sessions) => {
      catalog.drain('dead');
      sessions.refuse = new SextonError('SESSION_NOT_READY', 'the restore is not finished');
    });
    const post = async (name: string) =>
      (await call(world.port, 'POST', '/api/v1/ingest', { headers: { ...auth, 'x-p-stream': name } })).status;
    await until(() => world.link.states.isListed);
    expect([await post('web'), await post('dead')]).toEqual([200, 503]);
  });

  it('refuses names that are not in the catalog if configured', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url, unknownStreams: 'refuse' }, (catalog) =>
      catalog.change('CREATED', { name: 'web' }),
    );
    await untilReady(world);
    const post = (name: string) =>
      call(world.port, 'POST', '/api/v1/ingest', { headers: { ...auth, 'x-p-stream': name } });
    expect((await post('web')).status).toBe(200);
    const refused = await post('stray');
    expect(refused.status).toBe(404);
    expect(JSON.parse(refused.body)).toMatchObject({ reason: 'STREAM_UNKNOWN', stream: 'stray' });
  });

  it('refuses requests beyond its limits', async () => {
    const node = await fakeNode();
    const waiting: http.ServerResponse[] = [];
    node.handler = (_request, response) => waiting.push(response) > 0;
    const world = await gateway({ node: node.url, requestsMax: 1, headerBytesMax: 4_096 });
    const first = call(world.port, 'GET', '/api/v1/about');
    await until(() => waiting.length === 1);
    expect((await call(world.port, 'GET', '/api/v1/about')).status).toBe(503);
    waiting[0]?.end('done');
    expect((await first).body).toBe('done');
    const large = await call(world.port, 'GET', '/', { headers: { 'x-large': 'x'.repeat(5_000) } });
    expect(large.status).toBe(431);
  });
});

describe('when a node fails', () => {
  it('uses another node if nothing was sent, and skips the dead one', async () => {
    const [dead, alive] = [await fakeNode(), await fakeNode()];
    const world = await gateway({ ingest: [dead.url, alive.url], query: alive.url });
    await untilReady(world);
    await dead.stop();
    for (const body of ['a', 'b', 'c']) {
      const headers = { ...auth, 'x-p-stream': 'web' };
      expect((await call(world.port, 'POST', '/api/v1/ingest', { headers, body })).status).toBe(200);
    }
    expect(alive.events.map(({ body }) => body)).toEqual(['a', 'b', 'c']);
    const { body } = await call(world.port, 'GET', '/sexton/metrics');
    expect(body).toContain(`sexton_gateway_node_unreachable_total{node="${dead.url}"} 1`);
  });

  it('sends no body twice', async () => {
    const [broken, other] = [await fakeNode(), await fakeNode()];
    broken.handler = (request) => {
      request.once('data', () => request.socket.resetAndDestroy());
      return true;
    };
    const world = await gateway({ ingest: [broken.url, other.url], query: other.url });
    await untilReady(world);
    const headers = { ...auth, 'x-p-stream': 'web' };
    const answer = await call(world.port, 'POST', '/api/v1/ingest', { headers, body: 'once' });
    expect(answer.status).toBe(503);
    expect(JSON.parse(answer.body)).toMatchObject({ reason: 'NODE_UNREACHABLE' });
    expect(other.events).toEqual([]);
  });

  it('avoids a node that answers 503, and closes its connections so that it can stop', async () => {
    const [stopping, other] = [await fakeNode(), await fakeNode()];
    const world = await gateway({ ingest: [stopping.url, other.url], query: other.url });
    const post = async (body: string): Promise<number> =>
      (await call(world.port, 'POST', '/api/v1/ingest', { headers: { ...auth, 'x-p-stream': 'web' }, body }))
        .status;
    await Promise.all(['a', 'b', 'c', 'd'].map(post));
    await until(() => stopping.sockets.size > 0);
    stopping.aboutFault = { kind: 'status', status: 503 };
    const statuses: number[] = [];
    for (const body of ['e', 'f', 'g', 'h']) statuses.push(await post(body));
    expect(statuses.sort((a, b) => a - b)).toEqual([200, 200, 200, 503]);
    expect(stopping.requests.length + other.requests.length).toBe(8);
    const closedAtOnce = Date.now() + 3_000;
    await until(() => stopping.sockets.size === 0 || Date.now() > closedAtOnce);
    expect(stopping.sockets.size).toBe(0);
  });

  it('keeps using a node whose 503 concerns only one stream', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url });
    await untilReady(world);
    node.handler = ({ method }, response) =>
      method === 'POST' && response.writeHead(503, { 'retry-after': '60' }).end() === response;
    const answer = await call(world.port, 'POST', '/api/v1/ingest', {
      headers: { ...auth, 'x-p-stream': 'waiting' },
      body: 'a',
    });
    expect([answer.status, answer.headers['retry-after']]).toEqual([503, '60']);
    expect(world.warnings).toEqual([]);
  });

  it('answers a health check by an ingest node while the query node is down', async () => {
    const node = await fakeNode();
    node.handler = (_request, response) => response.end('alive').writableEnded;
    const world = await gateway({ ingest: [node.url], query: 'http://127.0.0.1:9' });
    expect(await call(world.port, 'GET', '/api/v1/liveness')).toMatchObject({ status: 200, body: 'alive' });
    await node.stop();
    expect((await call(world.port, 'GET', '/api/v1/liveness')).status).toBe(503);
  });

  it('passes on an answer after which the node has closed, while the client still sends', async () => {
    const node = await fakeNode();
    const world = await gateway({ node: node.url });
    const client = net.connect(world.port, '127.0.0.1');
    let received = '';
    client.on('data', (chunk: Buffer) => (received += chunk.toString()));
    node.handler = ({ socket }) => {
      // The gateway finds more of the body first, and writes it to a connection that is reset.
      client.write('more');
      socket.write('HTTP/1.1 413 Payload Too Large\r\ncontent-length: 3\r\n\r\nbig');
      socket.resetAndDestroy();
      return true;
    };
    const rest = Buffer.alloc(4_000_000);
    client.write(
      `POST /api/v1/ingest HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-length: ${rest.length + 8}\r\n\r\nsome`,
    );
    await until(() => received.includes('\r\n\r\n'));
    client.write(rest);
    // Rejects if the gateway resets the connection.
    await once(client, 'close');
    expect(received).toMatch(/^HTTP\/1.1 413 .*big$/s);
  });

  it('breaks the connection of the client when an answer is incomplete', async () => {
    const node = await fakeNode();
    node.aboutFault = { kind: 'half-answer' };
    const world = await gateway({ node: node.url });
    await expect(call(world.port, 'GET', '/api/v1/about')).rejects.toThrow(/aborted|hang up/);
  });

  it('does not blame the node when the body of a client stalls', async () => {
    const world = await gateway({ node: (await fakeNode()).url, idleTimeoutMs: 50 });
    const answer = await call(world.port, 'POST', '/api/v1/ingest', {
      headers: { 'content-length': 9 },
      body: 'half',
    });
    expect(answer.body).toContain('the body of the request did not arrive in time');
    expect(world.warnings).toEqual([]);
  });

  it('answers 503 without a reachable node, and 504 when a node is silent', async () => {
    const node = await fakeNode();
    node.handler = () => true;
    const world = await gateway({ node: node.url, idleTimeoutMs: 50 });
    const silent = await call(world.port, 'GET', '/api/v1/about');
    expect([silent.status, reasonOf(silent)]).toEqual([504, 'NODE_TIMEOUT']);
    await node.stop();
    const gone = await call(world.port, 'GET', '/api/v1/about');
    expect([gone.status, reasonOf(gone)]).toEqual([503, 'NODE_UNREACHABLE']);
  });

  it('turns the 408 of a node into 503, only for events', async () => {
    const node = await fakeNode();
    node.aboutFault = { kind: 'status', status: 408 };
    const world = await gateway({ node: node.url });
    const events = await call(world.port, 'POST', '/api/v1/logstream/web', { body: '{}' });
    expect([events.status, reasonOf(events)]).toEqual([503, 'NODE_TIMEOUT']);
    expect((await call(world.port, 'GET', '/api/v1/about')).status).toBe(408);
  });

  it('limits the time of a write, and delays purges until it has ended', async () => {
    const node = await fakeNode();
    const waiting: http.ServerResponse[] = [];
    node.handler = (request, response) => {
      request.resume();
      return waiting.push(response) > 0;
    };
    const world = await gateway({ node: node.url, writeTimeoutMs: 1_000, brokenWriteMs: 1 });
    await untilReady(world);
    const headers = { ...auth, 'x-p-stream': 'web' };
    const answer = call(world.port, 'POST', '/api/v1/ingest', { headers, body: '{}' });
    await until(() => waiting.length === 1);
    const revision = world.catalog.drain('web');
    await until(() => world.link.states.revision === revision);
    expect(world.sessions.drained(NODE_ID)).toBe(revision - 1);
    expect(await answer).toMatchObject({ status: 503, body: expect.stringContaining('NODE_TIMEOUT') });
    await until(() => world.sessions.drained(NODE_ID) === revision);
  });
});
