/** A gateway that stops refuses nothing on a connection that it has accepted, and does not outlast its last request. */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import net from 'node:net';
import { describe, expect, it } from 'vitest';
import { call, fakeNode, gateway, until, useGatewayWorld } from './world.js';

useGatewayWorld();

/** Longer than any test: a stop that waits for it fails. */
const drainTimeoutMs = 600_000;

async function connect(port: number) {
  const socket = net.connect(port, '127.0.0.1');
  let received = '';
  socket.on('data', (chunk: Buffer) => (received += chunk.toString()));
  const closed = once(socket, 'close').then(() => received);
  await once(socket, 'connect');
  const get = (path: string): boolean => socket.write(`GET ${path} HTTP/1.1\r\nhost: x\r\n\r\n`);
  return { get, closed, has: (text: string) => received.includes(text) };
}

async function slowNode() {
  const node = await fakeNode();
  const waiting: ServerResponse[] = [];
  node.handler = ({ url }, response) => {
    if (url === '/slow') waiting.push(response);
    else if (url === '/sse') response.writeHead(200, { 'content-type': 'text/event-stream' }).write('ping');
    else response.end(`served ${url}`);
    return true;
  };
  return { node, waiting };
}

describe('a stop', () => {
  it('closes the port, and serves busy, kept and new connections one last time', async () => {
    const { node, waiting } = await slowNode();
    const { port, server } = await gateway({ node: node.url, drainTimeoutMs });
    const [fresh, probe, kept, busy] = [
      await connect(port),
      await connect(port),
      await connect(port),
      await connect(port),
    ];
    kept.get('/first');
    busy.get('/slow');
    await until(() => waiting.length === 1 && kept.has('served /first'));
    const stopped = server.stop();
    await expect.poll(() => call(port, 'GET', '/').catch(String)).toContain('ECONNREFUSED');
    kept.get('/kept');
    fresh.get('/fresh');
    probe.get('/api/v1/liveness');
    expect(await kept.closed).toMatch(/Connection: close.*served \/kept$/s);
    expect(await fresh.closed).toMatch(/Connection: close.*served \/fresh$/s);
    expect(await probe.closed).toMatch(/^HTTP\/1.1 503.*STOPPING/s);
    waiting[0]?.end('done');
    expect(await busy.closed).toMatch(/Connection: close.*done$/s);
    await stopped;
  });

  it('serves the connections that still wait to be accepted', async () => {
    const { node } = await slowNode();
    const { port, server } = await gateway({ node: node.url, drainTimeoutMs });
    const clients = await Promise.all(Array.from({ length: 20 }, () => connect(port)));
    for (const client of clients) client.get('/queued');
    const [answers] = await Promise.all([Promise.all(clients.map(({ closed }) => closed)), server.stop()]);
    for (const answer of answers) expect(answer).toMatch(/served \/queued$/);
  });

  it('waits neither for idle connections, nor for WebSockets and server-sent events', async () => {
    const { node } = await slowNode();
    node.onUpgrade = (socket) =>
      socket.write('HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: Upgrade\r\n\r\n');
    const { port, server } = await gateway({ node: node.url, drainTimeoutMs });
    const [idle, events] = [await connect(port), await connect(port)];
    idle.get('/first');
    events.get('/sse');
    const webSocket = net.connect(port, '127.0.0.1');
    webSocket.write('GET /tail HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: websocket\r\n\r\n');
    await once(webSocket, 'data');
    await until(() => idle.has('served') && events.has('ping'));
    await Promise.all([server.stop(), idle.closed, events.closed, once(webSocket, 'close')]);
    await until(() => server.requestsInFlight === 0);
    expect(await idle.closed).toMatch(/served \/first$/);
  });

  it('cuts a request at the drain timeout', async () => {
    const { node, waiting } = await slowNode();
    const world = await gateway({ node: node.url, drainTimeoutMs: 10 });
    const busy = await connect(world.port);
    busy.get('/slow');
    await until(() => waiting.length === 1);
    await world.server.stop();
    expect(await busy.closed).toBe('');
    expect(world.warnings).toEqual([]);
  });
});
