/** Unfinished handshakes have a limit of their own. `connection-limit.test.ts` has those on real ports. */
import { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Server } from 'node:tls';
import { expect, it } from 'vitest';
import {
  BEGUN_PER_TURN,
  TlsHandshakes,
  UNFINISHED_MAX,
} from '../../../src/server/admission/tls-handshakes.js';

it('closes the oldest unfinished handshakes, and no finished one', () => {
  const server = new Server().removeAllListeners('connection');
  new TlsHandshakes({ opened: () => undefined, closed: () => undefined }).watch(server);
  const sockets = Array.from({ length: UNFINISHED_MAX + 3 }, (_, value) =>
    Object.defineProperty(new Socket(), 'remotePort', { value }),
  );
  for (const socket of sockets) {
    server.emit('connection', socket);
    if (socket.remotePort === 0) server.emit('secureConnection', socket);
  }
  expect(sockets.filter(({ destroyed }) => destroyed).map(({ remotePort }) => remotePort)).toEqual([1, 2]);
  for (const socket of sockets) socket.destroy();
});

it('begins a few handshakes in each turn, and none for a client that has sent nothing', async () => {
  const begun: Socket[] = [];
  const server = new Server()
    .removeAllListeners('connection')
    .on('connection', (socket: Socket) => begun.push(socket));
  const handshakes = new TlsHandshakes({ opened: () => undefined, closed: () => undefined });
  handshakes.watch(server);
  const sockets = Array.from({ length: 3 * BEGUN_PER_TURN + 1 }, (_, value) =>
    Object.defineProperty(new Socket(), 'remotePort', { value }),
  );
  for (const socket of sockets) server.emit('connection', socket);
  for (const socket of sockets.slice(1)) socket.push('hello');
  for (let turn = 1; turn <= 5; turn++) {
    await nextTurn();
    expect(begun.length).toBeLessThanOrEqual(turn * BEGUN_PER_TURN);
  }
  expect(begun.map(({ remotePort }) => remotePort)).toEqual(
    sockets.slice(1).map(({ remotePort }) => remotePort),
  );
  handshakes.closeAll();
});
