import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createSecureServer } from 'node:http2';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  type NodeConnection,
  NodeConnections,
} from '../../../../../src/addons/parseable/gateway/node-connections.js';
import { pemPath } from '../../../../support/tls/files.js';

const pem = (name: Parameters<typeof pemPath>[0]): string => readFileSync(pemPath(name), 'utf8');

function send(connection: NodeConnection): Promise<unknown> {
  return new Promise((resolve, reject) => {
    connection.send(
      { method: 'POST', path: '/' },
      {
        onRequestStart: () => undefined,
        onResponseStart: () => undefined,
        onResponseData: () => undefined,
        onResponseEnd: resolve,
        onResponseError: (_, error) => reject(error),
      },
    );
  });
}

async function connectionsTo(scheme: string, listener: RequestListener, ca = pem('authority')) {
  const tls = { cert: pem('member'), key: pem('member-key') };
  const server = scheme === 'http' ? createServer(listener) : createTlsServer(tls, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connections = new NodeConnections(
    `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ca,
  );
  onTestFinished(() => {
    connections.close();
    server.close();
  });
  return connections;
}

it.each(['http', 'https'])(
  'resets a connection after a refusal over %s, which frees its port',
  async (scheme) => {
    let ending: string | undefined;
    const connections = await connectionsTo(scheme, ({ socket }, answer) => {
      socket.on('error', (error: NodeJS.ErrnoException) => (ending ??= error.code));
      socket.on('close', () => (ending ??= 'closed in order'));
      answer.writeHead(401).end();
    });
    const connection = connections.take(0);
    await send(connection);
    connection.isClosedByNode = true;
    connections.release(connection, true, 0);
    await expect.poll(() => ending).toBe('ECONNRESET');
  },
);

it('refuses a node whose certificate it does not trust', async () => {
  const connections = await connectionsTo('https', (_, answer) => answer.end(), pem('foreign-authority'));
  await expect(send(connections.take(0))).rejects.toThrow(/certificate/);
});

it("reuses a connection, but not after half of Parseable's idle time", async () => {
  const server = createServer({ keepAliveTimeout: 0 }, (_, answer) => answer.end());
  let opened = 0;
  server.on('connection', () => opened++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connections = new NodeConnections(
    `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    undefined,
  );
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    connections.close();
    server.close();
    vi.useRealTimers();
  });

  let nowMs = 0;
  async function sendAfter(idleMs: number, { timersRun } = { timersRun: true }) {
    nowMs += idleMs;
    if (timersRun) vi.advanceTimersByTime(idleMs);
    const connection = connections.take(nowMs);
    await send(connection);
    connections.release(connection, true, nowMs);
    // undici starts its idle timer in the next turn of the event loop.
    await setImmediate();
  }

  await sendAfter(0);
  await sendAfter(1_000);
  expect(opened).toBe(1);
  await sendAfter(2_500);
  expect(opened).toBe(2);
  await sendAfter(2_500, { timersRun: false });
  expect(opened).toBe(3);
});

it('speaks HTTP/1.1 to a node that prefers HTTP/2', async () => {
  const versions: string[] = [];
  const server = createSecureServer(
    { cert: pem('member'), key: pem('member-key'), allowHTTP1: true },
    (request, answer) => {
      versions.push(request.httpVersion);
      answer.end();
    },
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connections = new NodeConnections(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, () =>
    pem('authority'),
  );
  onTestFinished(() => {
    connections.close();
    server.close();
  });
  await send(connections.take(0));
  expect(versions).toEqual(['1.1']);
});
