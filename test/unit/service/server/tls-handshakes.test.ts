/** Which connection gets the next handshake. `connection-limit.test.ts` has the limits on real ports. */
import { once } from 'node:events';
import { type AddressInfo, createServer, Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Server } from 'node:tls';
import { Client } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { CertificateFiles } from '../../../../src/rpc/certificate-files.js';
import { MEMBER_MARK } from '../../../../src/rpc/member-credentials.js';
import {
  IN_ORDER_MAX,
  TlsHandshakes,
  UNFINISHED_MAX,
} from '../../../../src/service/server/admission/tls-handshakes.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { MemberAuthenticator } from '../../../../src/service/transport/member-authenticator.js';

function port() {
  const begun: string[] = [];
  const steps: (() => void)[] = [];
  const server = new Server()
    .removeAllListeners('connection')
    .on('connection', (socket: Socket) => begun.push(String(socket.read())));
  const defer = (step: () => void) => void steps.push(step);
  const handshakes = new TlsHandshakes(
    { opened: () => undefined, closed: () => undefined },
    { defer, deferBehindAccepts: defer },
  );
  handshakes.watch(server);
  onTestFinished(() => handshakes.closeAll());
  let count = 0;
  const connect = (...chunks: (string | null)[]) => {
    const socket = Object.defineProperty(new Socket(), 'remotePort', { value: count++ });
    server.emit('connection', socket);
    for (const chunk of chunks) socket.push(chunk);
    return socket;
  };
  /** Returns what TLS has read from each connection that began. */
  const after = async (stepCount: number) => {
    for (let turn = 0; turn < 3; turn++) await nextTurn();
    for (let step = 0; step < stepCount; step++) steps.shift()?.();
    return begun;
  };
  return { server, connect, after, steps };
}

it('closes the oldest unfinished handshakes, and no finished one', () => {
  const { server, connect } = port();
  const finished = connect();
  server.emit('secureConnection', finished);
  const sockets = [finished, ...Array.from({ length: UNFINISHED_MAX + 2 }, () => connect())];
  expect(sockets.filter(({ destroyed }) => destroyed).map(({ remotePort }) => remotePort)).toEqual([1, 2]);
  finished.destroy();
});

it('begins one handshake in each step, with all its bytes, and the newest first while the queue is long', async () => {
  const { connect, after } = port();
  connect('old');
  for (let at = 1; at < IN_ORDER_MAX; at++) connect('other');
  connect('n', 'ew');
  expect(await after(1)).toEqual(['new']);
  expect(await after(1)).toEqual(['new', 'old']);
});

it('begins none for a client that is silent, has left, or sends too much', async () => {
  const { connect, after } = port();
  connect('waits');
  const others = [
    connect(),
    connect('left', null),
    Object.defineProperty(connect('much'), 'bytesRead', { value: 40_000 }),
  ];
  expect(await after(9)).toEqual(['waits']);
  expect(others.map(({ destroyed }) => destroyed)).toEqual([false, true, true]);
});

it('begins none for a client whose departure is read one iteration after its first bytes', async () => {
  const { connect, after, steps } = port();
  const socket = connect('left');
  await once(socket, 'data');
  await nextTurn();
  steps.shift()?.();
  socket.push(null);
  expect(await after(9)).toEqual([]);
});

it('lets a member pass older and newer clients', async () => {
  const { connect, after } = port();
  for (let at = 0; at < 100; at++) connect(at === 50 ? `h2 ${MEMBER_MARK}` : 'h2');
  expect(await after(2)).toEqual([`h2 ${MEMBER_MARK}`, 'h2']);
});

it("finds the mark and the host's name in the first packet of a real member", async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const certificate = new CertificateFiles(
    {},
    { cert: '', key: '', ca: '' },
    { clock: systemClock, logger: silentLogger },
  );
  const address = `localhost:${(server.address() as AddressInfo).port}`;
  const client = new MemberAuthenticator({ clock: systemClock, certificate }).connect(Client, address, {});
  client.getChannel().getConnectivityState(true);
  const [socket] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => {
    for (const each of [client, certificate, server]) each.close();
    socket.destroy();
  });
  const [hello] = (await once(socket, 'data')) as [Buffer];
  const packet = hello.toString('latin1', 0, 1_200);
  expect(packet).toContain(MEMBER_MARK);
  expect(packet).toContain('localhost');
});
