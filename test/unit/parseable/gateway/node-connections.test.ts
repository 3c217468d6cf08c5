import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { NodeConnections } from '../../../../src/parseable/gateway/node-connections.js';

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
    await new Promise((resolve, reject) => {
      connection.send(
        { method: 'POST', path: '/' },
        {
          onRequestStart: () => undefined,
          onResponseEnd: resolve,
          onResponseError: (_, error) => reject(error),
        },
      );
    });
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
