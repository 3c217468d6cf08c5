/** Tests connections to an address that accepts them and stays silent, as the old address of a moved pod may. */
import { promises as dns } from 'node:dns';
import { once } from 'node:events';
import { createConnection, createServer, type AddressInfo, type Socket } from 'node:net';
import { Client, connectivityState, credentials, type ServiceError } from '@grpc/grpc-js';
import { afterEach, expect, it, vi } from 'vitest';
import { openCredentials } from '../../../src/client/transport/credentials.js';
import { ConnectAttempts } from '../../../src/rpc/connect-timeout.js';
import { openConnection } from '../../../src/rpc/connection.js';
import { fromCallError } from '../../../src/rpc/status.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { startNodes } from '../../support/scripted-node.js';
import { clientTls } from '../../support/tls/files.js';

const cleanUp: (() => unknown)[] = [];
afterEach(() => {
  for (const each of cleanUp.splice(0)) each();
  vi.restoreAllMocks();
  vi.useRealTimers();
});

async function silentServer() {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanUp.push(() => server.close());
  const accepted = once(server, 'connection') as Promise<[Socket]>;
  return { port: (server.address() as AddressInfo).port, accepted };
}

function connect(address: string, timeoutMs: number, security = {}): Client {
  const client = openConnection(Client, address, {}, security, timeoutMs);
  cleanUp.push(() => client.close());
  return client;
}

/** Resolves with the error of a call without a deadline. */
function call(client: Client): Promise<ServiceError | null> {
  const same = (bytes: Buffer): Buffer => bytes;
  return new Promise((resolve) =>
    client.makeUnaryRequest('/none.None/None', same, same, Buffer.alloc(0), resolve),
  );
}

it.each([
  ['plain text', {}],
  ['TLS', { tls: clientTls() }],
])('a call fails as never sent: %s', async (_, options) => {
  const { port } = await silentServer();
  const security = openCredentials(options, silentLogger);
  cleanUp.push(() => security.close());
  const error = await call(connect(`127.0.0.1:${port}`, 200, security));
  expect(fromCallError(error, { readOnly: false })).toMatchObject({
    reason: 'UNREACHABLE',
    rawMessage: 'the connection was not established in time',
  });
});

it('the name is resolved again after the timeout', async () => {
  const { port } = await silentServer();
  const lookup = vi.spyOn(dns, 'lookup').mockResolvedValue([{ address: '127.0.0.1', family: 4 }] as never);
  await call(connect(`moved.invalid:${port}`, 100));
  await expect.poll(() => lookup.mock.calls.length).toBeGreaterThan(1);
});

it('a call whose lookup fails was never sent, and a later call finds the node', async () => {
  const [node] = await startNodes(1);
  cleanUp.push(() => node!.stop());
  vi.spyOn(dns, 'lookup')
    .mockRejectedValueOnce(new Error('getaddrinfo EAI_AGAIN'))
    .mockResolvedValue([{ address: '127.0.0.1', family: 4 }] as never);
  const client = connect(node!.address.replace('127.0.0.1', 'late.invalid'), 60_000);
  const failure = async () => fromCallError(await call(client), { readOnly: false });
  expect(await failure()).toMatchObject({
    reason: 'UNREACHABLE',
    rawMessage: 'Name resolution failed: getaddrinfo EAI_AGAIN',
  });
  await expect.poll(failure).toMatchObject({ reason: 'UNIMPLEMENTED' });
});

it('closing the channel closes a socket that is still connecting', async () => {
  const { port, accepted } = await silentServer();
  const client = connect(`127.0.0.1:${port}`, 3_600_000);
  client.getChannel().getConnectivityState(true);
  const [socket] = await accepted;
  client.close();
  await once(socket, 'close');
  expect(socket.destroyed).toBe(true);
});

it('an established connection outlives the timeout', async () => {
  const [node] = await startNodes(1);
  cleanUp.push(() => node!.stop());
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const client = connect(node!.address, 1_000);
  await call(client);
  await vi.advanceTimersByTimeAsync(2_000);
  await new Promise(setImmediate);
  expect(client.getChannel().getConnectivityState(false)).toBe(connectivityState.READY);
});

it('an attempt ends when its name gets another address', async () => {
  const { port } = await silentServer();
  const attempts = new ConnectAttempts(3_600_000);
  const { target, options } = attempts.settings(`replaced.invalid:${port}`);
  const client = new Client(target, credentials.createInsecure(), {
    ...options,
    'grpc.enable_http_proxy': 0,
  });
  cleanUp.push(() => client.close());
  attempts.bind(client.getChannel());
  const [old, current] = ['127.0.0.2', '127.0.0.1'].map((host) => attempts.begin({ host, port }));
  vi.spyOn(dns, 'lookup').mockResolvedValue([{ address: '127.0.0.1', family: 4 }] as never);
  client.getChannel().getConnectivityState(true);
  await expect.poll(() => old!.aborted).toBe(true);
  expect(current!.aborted).toBe(false);
});

// grpc-js begins such an attempt when a back-off ends after the channel was closed.
it('leaves no socket open for an attempt that begins on a closed channel', async () => {
  const address = { host: '127.0.0.1', port: (await silentServer()).port };
  const client = connect(`${address.host}:${address.port}`, 60_000);
  const attempts = new ConnectAttempts(60_000);
  attempts.bind(client.getChannel());
  client.close();
  const socket = createConnection({ ...address, signal: attempts.begin(address) });
  cleanUp.push(() => socket.destroy());
  await once(socket, 'error');
  expect(socket.destroyed).toBe(true);
});
