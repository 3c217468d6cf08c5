/**
 * Nothing that a client or a node sends, resets or leaves half open ends the gateway or keeps a place in it. An error that nobody
 * handles fails the run of these tests.
 */
import { once } from 'node:events';
import net from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { WRITER } from '../../../../support/parseable/parseable-model.js';
import { cases } from '../../../../support/suite/random-cases.js';
import { call, fakeNode, gateway, raw, until, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

const HOST = 'host: x\r\n';
const WEB_SOCKET = 'connection: Upgrade\r\nupgrade: websocket\r\n';
const SWITCHING = `HTTP/1.1 101 Switching Protocols\r\n${WEB_SOCKET}\r\n`;
const EVENT = `POST /api/v1/ingest HTTP/1.1\r\n${HOST}authorization: ${WRITER}\r\nx-p-stream: web\r\ncontent-length: 4\r\n\r\n[{}]`;

/** It never closes its own side. */
function connect(port: number, text: string): net.Socket {
  const socket = net.connect({ port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(text);
  return socket;
}

it('answers pipelined requests in their order', async () => {
  const node = await fakeNode();
  const { port } = await gateway({ node: node.url });
  const own = `GET /sexton/none HTTP/1.1\r\n${HOST}\r\n`;
  const answers = await raw(port, `${EVENT}${own}${EVENT}GET / HTTP/1.1\r\n\r\n${EVENT}`);
  expect(answers.match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(['200', '404', '200', '400']);
  expect(node.events).toHaveLength(2);
});

it('closes a connection with more than 100 waiting requests', async () => {
  const node = await fakeNode();
  node.handler = () => true;
  const { port } = await gateway({ node: node.url });
  await once(connect(port, EVENT.repeat(102)).resume(), 'end').catch(() => undefined);
  expect(node.events).toEqual([]);
});

it.each([
  ['the gateway refuses', '/api/v1/logstream/web/sync', ''],
  ['the node refuses', '/tail', 'HTTP/1.1 401 Unauthorized\r\ncontent-length: 0\r\n\r\n'],
  ['the node does not answer', '/tail', ''],
  ['stays silent', '/tail', SWITCHING],
])('ends a WebSocket that %s, although nobody else does', async (_what, path, answer) => {
  const node = await fakeNode();
  node.onUpgrade = (socket) => socket.on('end', () => socket.destroy()).write(answer);
  const { port, server } = await gateway({ node: node.url, idleTimeoutMs: 100 });
  await once(connect(port, `GET ${path} HTTP/1.1\r\n${HOST}${WEB_SOCKET}\r\n`).resume(), 'end');
  await until(() => server.requestsInFlight === 0 && node.sockets.size === 0);
  expect((await call(port, 'GET', '/sexton/livez')).status).toBe(200);
});

it('gives up on a query whose body does not end', async () => {
  const node = await fakeNode();
  const world = await gateway({ node: node.url, idleTimeoutMs: 50 }, (catalog) => catalog.drain('dead'));
  await untilReady(world);
  const socket = connect(world.port, `POST /api/v1/query HTTP/1.1\r\n${HOST}content-length: 9\r\n\r\n{`);
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 408/);
});

const request = fc
  .tuple(
    fc.constantFrom(
      'POST /api/v1/ingest',
      'POST /api/v1/logstream/dead',
      'POST /api/v1/query',
      'GET /api/v1/logstream',
      'GET /api/v1/logstream/dead/info',
      'GET /tail',
      'HEAD /tail',
      'POST /sexton/livez',
      'GET //logstream/%ff',
      'CONNECT x:1',
    ),
    fc.constantFrom(
      ` HTTP/1.1\r\n${HOST}`,
      ` HTTP/1.1\r\n${HOST}x-p-stream: web\r\n`,
      ' HTTP/1.1\r\n',
      ' HTTP/1.0\r\n',
    ),
    fc.constantFrom(
      '',
      '',
      WEB_SOCKET,
      WEB_SOCKET,
      'connection: Upgrade\r\nupgrade: h2c\r\n',
      'connection: close\r\n',
      'expect: 100-continue\r\n',
      'expect: more\r\n',
      'content-encoding: gzip\r\n',
    ),
    fc.constantFrom(
      '\r\n',
      '\r\n',
      'content-length: 4\r\n\r\n[{}]',
      'content-length: 9\r\n\r\n[]',
      'content-length: 30\r\n\r\n{"query":"select * from dead"}',
      'transfer-encoding: chunked\r\n\r\n2\r\n[]\r\n0\r\n\r\n',
      'transfer-encoding: chunked\r\n\r\n2\r\n[]\r\nzz\r\n',
      `content-length: 70000\r\n\r\n${'x'.repeat(70_000)}`,
      '\u0000\r\n',
    ),
  )
  .map((parts) => parts.join(''));

const nodeAnswer = fc.constantFrom(
  'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n[]',
  'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n[]',
  'HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n[]',
  'HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\n[]',
  'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n2\r\n[]\r\nzz',
  'HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\n\r\n',
  'HTTP/1.1 204 No Content\r\ncontent-length: 2\r\n\r\n',
  'HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n',
  'HTTP/1.1 100 Continue\r\n\r\n',
  'HTTP/1.1 099 Odd\r\n\r\n',
  SWITCHING,
  `${SWITCHING}frame`,
  'HTTP/1.1 101 Switching Protocols\r\n\r\n',
  'nonsense',
  '',
);

const ending = fc.constantFrom('end', 'destroy', 'resetAndDestroy', undefined);

/** A script has its writes, the turns of the event loop between them, and how it ends. */
const client = fc.record({
  writes: fc.array(fc.array(request, { minLength: 1, maxLength: 4 }), { minLength: 1, maxLength: 3 }),
  turns: fc.nat(12),
  ending,
});

it('survives any sequence of requests, answers and resets, and gets every place back', async () => {
  let answers: readonly (readonly [string, 'end' | 'destroy' | 'resetAndDestroy' | undefined])[] = [];
  let answered = 0;
  const nodeSockets = new Set<net.Socket>();
  const node = net.createServer((socket) => {
    nodeSockets.add(socket);
    socket.on('error', () => undefined).on('close', () => nodeSockets.delete(socket));
    socket.on('data', (chunk: Buffer) => {
      if (!chunk.includes(' HTTP/1.1') || socket.writableEnded) return;
      const [text = '', end] = answers[answered++ % answers.length] ?? [];
      socket.write(text, () => end && !socket.destroyed && !socket.writableEnded && socket[end]());
    });
  });
  await once(node.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void node.close());
  const url = `http://127.0.0.1:${(node.address() as net.AddressInfo).port}`;
  const world = await gateway({ node: url, idleTimeoutMs: 40 }, (catalog) => catalog.drain('dead'));
  await untilReady(world);

  await fc.assert(
    fc.property(
      fc.array(client, { minLength: 8, maxLength: 8 }),
      fc.array(fc.tuple(nodeAnswer, ending), { minLength: 1, maxLength: 6 }),
      async (clients, script) => {
        [answers, answered] = [script, 0];
        const sockets = await Promise.all(
          clients.map(async ({ writes, turns, ending: end }) => {
            const socket = connect(world.port, '').resume();
            await once(socket, 'connect');
            for (const requests of writes) {
              socket.write(requests.join(''), 'latin1');
              for (let turn = 0; turn < turns; turn++) await nextTurn();
            }
            if (end !== undefined && !socket.destroyed) socket[end]();
            return socket;
          }),
        );
        // The remaining clients are still there, and send nothing more.
        expect((await call(world.port, 'GET', '/sexton/livez')).status).toBe(200);
        await until(() => world.server.requestsInFlight === 0 && world.link.writesInFlight === 0);
        for (const socket of sockets) socket.destroy();
      },
    ),
    { numRuns: cases(30) },
  );
  expect(world.errors).toEqual([]);
  await until(() => world.pools.query.upstreams.every(({ inFlight }) => inFlight === 0));
  for (const socket of nodeSockets) socket.destroy();
});
