/** The peer port, on real sockets. */
import { once } from 'node:events';
import type { Http2Server } from 'node:http2';
import { type AddressInfo, connect, createServer } from 'node:net';
import { promisify } from 'node:util';
import { Client, Server } from '@grpc/grpc-js';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openPorts } from '../../../../../src/service/server/grpc/grpc-ports.js';
import { createGrpcServer } from '../../../../../src/service/server/grpc/grpc-server.js';
import { createMetrics } from '../../../../../src/service/server/metrics.js';
import { PeerPortWatch } from '../../../../../src/service/server/process/peer-port-watch.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { MemberAuthenticator } from '../../../../../src/service/transport/member-authenticator.js';
import { freePorts } from '../../../../../src/addons/demo/local-cluster.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { NO_ROLLBACKS } from '../../../../support/no-rollbacks.js';

const HOST = '127.0.0.1';

async function twoPorts() {
  const [port, peerPort] = (await freePorts(HOST, 2)).toSorted((a, b) => a - b) as [number, number];
  return { port, peerPort, address: `${HOST}:${port}`, offset: peerPort - port };
}

async function open(address: string, peerPortOffset?: number) {
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  const listeners: Record<string, Http2Server> = {};
  await openPorts(server, {
    address,
    peerPortOffset,
    credentials: undefined,
    onListener: (listener, use) => (listeners[use] = listener),
  });
  return listeners;
}

async function silentListener(port: number) {
  const server = createServer((socket) => socket.on('error', () => undefined).unref()).listen(port, HOST);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
}

function connectAsMember(address: string, peerPortOffset: number) {
  const client = new MemberAuthenticator({ clock: systemClock, peerPortOffset }).connect(Client, address, {});
  onTestFinished(() => client.close());
  return promisify(client.waitForReady.bind(client))(Infinity);
}

it('a member comes to the peer port first', async () => {
  const { address, offset } = await twoPorts();
  const used: string[] = [];
  for (const [use, listener] of Object.entries(await open(address, offset)))
    listener.on('connection', () => used.push(use));
  await connectAsMember(address, offset);
  expect(used[0]).toBe('peers');
});

it.each(['closed', 'silent'])('a member uses the gRPC port if the peer port is %s', async (state) => {
  const { address, offset, peerPort } = await twoPorts();
  if (state === 'silent') await silentListener(peerPort);
  expect(Object.keys(await open(address))).toEqual(['shared']);
  await expect(connectAsMember(address, offset)).resolves.toBeUndefined();
});

it('has an alarm from the fourth failed probe of a peer port until it answers', async () => {
  const { address, offset, peerPort } = await twoPorts();
  const watch = new PeerPortWatch({ clock: systemClock, offset, addresses: () => [address] });
  for (let probes = 0; probes < 3; probes++) await watch.probe();
  expect(watch.alarms()).toEqual([]);
  await watch.probe();
  expect(watch.alarms()[0]?.message).toContain(`cannot reach the peer port ${HOST}:${peerPort}`);
  await silentListener(peerPort);
  await watch.probe();
  expect(watch.alarms()).toEqual([]);
});

it('names the flag if the peer port is taken or does not exist', async () => {
  const { address, offset, peerPort } = await twoPorts();
  await silentListener(peerPort);
  await expect(open(address, offset)).rejects.toThrow(/this port is in use.*--peer-port-offset/);
  await expect(open(`${HOST}:0`, 65_535)).rejects.toThrow('(--peer-port-offset): the highest port is 65535');
});

it("shortens the clients' queue while the member is busy, and never that of the peers", async () => {
  const { address, offset } = await twoPorts();
  const { clients, peers } = await open(address, offset);
  const load = vi.spyOn(performance, 'eventLoopUtilization');
  onTestFinished(() => load.mockRestore());
  const backlogsOf = async (listener: Http2Server) => {
    const { _handle: handle } = listener as unknown as { _handle: { listen(backlog: number): number } };
    const listen = vi.spyOn(handle, 'listen');
    for (const utilization of [1, 0.5]) {
      load.mockReturnValue({ active: 1_000 * utilization, idle: 1_000 * (1 - utilization), utilization });
      const socket = connect((listener.address() as AddressInfo).port, HOST);
      await once(listener, 'connection');
      socket.destroy();
    }
    return listen.mock.calls.flat();
  };
  expect(await backlogsOf(clients!)).toEqual([16, 256]);
  expect(await backlogsOf(peers!)).toEqual([]);
});

// Other systems do not let two sockets bind one port.
it.runIf(process.platform === 'linux')(
  'closes a second connection from the address and port of an open one, whose rights it would get',
  async () => {
    const { address, offset, port, peerPort } = await twoPorts();
    const metrics = createMetrics({ version: '1', processMetrics: false }).requests;
    const server = createGrpcServer({
      node: new FakeNode(),
      logger: silentLogger,
      metrics,
      history: NO_ROLLBACKS,
    });
    onTestFinished(() => server.stop(0));
    await server.listen(address, offset);
    const [localPort] = await freePorts(HOST, 1);
    const first = connect({ host: HOST, port: peerPort, localPort }).resume();
    await once(first, 'data');
    await once(connect({ host: HOST, port, localPort }).resume(), 'close');
    expect(first.destroyed).toBe(false);
    first.destroy();
  },
);
