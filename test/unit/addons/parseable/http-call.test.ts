/** Calls over connections that the node closes while they are kept, against a server that counts both. */
import http from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { HttpCaller, HttpFailure, type HttpRequest } from '../../../../src/addons/parseable/http-call.js';
import { systemClock } from '../../../../src/shared/clock.js';

const never = new AbortController().signal;
const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

/** Answers the first requests of each connection, and closes it when the next one comes. */
async function start(answersPerConnection: number) {
  const seen: string[] = [];
  const counts = new Map<Socket, number>();
  const server = http.createServer(({ method = '', socket }, response) => {
    const count = (counts.get(socket) ?? 0) + 1;
    counts.set(socket, count);
    seen.push(`${method} ${count}. on connection ${[...counts.keys()].indexOf(socket) + 1}`);
    if (count > answersPerConnection) socket.destroy();
    else response.end('well');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const caller = new HttpCaller({ clock: systemClock });
  ends.push(
    () => caller.close(),
    () => new Promise((resolve) => server.close(resolve)),
  );
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const call = (method: HttpRequest['method']) =>
    caller.call({ method, url, headers: {}, timeoutMs: 10_000, bodyBytesMax: 100 }, never);
  return { seen, call };
}

describe('a kept connection that the node closes', () => {
  it('is replaced, and a GET is sent again', async () => {
    const { seen, call } = await start(1);
    await call('GET');
    expect(await call('GET')).toMatchObject({ status: 200, body: 'well' });
    expect(seen).toEqual(['GET 1. on connection 1', 'GET 2. on connection 1', 'GET 1. on connection 2']);
  });

  it('is not used for a DELETE', async () => {
    const { seen, call } = await start(1);
    await call('GET');
    await call('DELETE');
    await call('DELETE');
    expect(seen.slice(1)).toEqual(['DELETE 1. on connection 2', 'DELETE 1. on connection 3']);
  });
});

describe('a new connection that the node closes', () => {
  it.each(['GET', 'DELETE'] as const)('fails a %s, which is not repeated', async (method) => {
    const { seen, call } = await start(0);
    await expect(call(method)).rejects.toThrow(HttpFailure);
    expect(seen).toHaveLength(1);
  });
});
