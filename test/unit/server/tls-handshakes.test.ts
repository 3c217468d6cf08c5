/** Unfinished handshakes have a limit of their own. `connection-limit.test.ts` has those on real ports. */
import { Socket } from 'node:net';
import { Server } from 'node:tls';
import { expect, it } from 'vitest';
import { TlsHandshakes, UNFINISHED_MAX } from '../../../src/server/tls-handshakes.js';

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
});
