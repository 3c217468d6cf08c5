/**
 * Opens the gRPC port, and the peer port if there is one. Both serve the same calls under the same rules of access. They differ in who
 * waits in the kernel's queue of connections:
 *
 *   shared   Members wait among clients, so the queue is long and is emptied before other work. That work grows with the fleet.
 *   clients  A connection is accepted only when there is time to serve it, and a busy member keeps the queue short. The kernel drops
 *            the other attempts, which costs this process nothing however large the fleet is. TCP repeats them.
 *   peers    Only members come here, so nobody waits.
 */
import { type Server, ServerCredentials } from '@grpc/grpc-js';
import type { Http2Server } from 'node:http2';
import { assert } from '../../../shared/assert.js';
import { PORT_MAX, withPort } from '../../../shared/host-port.js';
import { bindError } from '../../../shared/bind-error.js';

export type PortUse = 'shared' | 'clients' | 'peers';

/** A slow member accepts so many connections well before their clients give up. */
const BACKLOGS: Readonly<Record<PortUse, number>> = { shared: 2_048, clients: 256, peers: 256 };
/** A repeated attempt has used up most of its time, and a handshake with it would be wasted after a longer wait. */
const BUSY_BACKLOG = 16;
const BUSY_SHARE = 0.9;
const REVIEW_EVERY_MS = 500;

export interface PortSettings {
  readonly address: string;
  /** The peer port is higher by this number. Without it, no peer port is opened. */
  readonly peerPortOffset: number | undefined;
  /** Undefined: plain text. */
  readonly credentials: ServerCredentials | undefined;
  /** A host name can have several listeners. */
  readonly onListener: (listener: Http2Server, use: PortUse) => void;
}

/** Resolves to the gRPC port. Rejects with FatalError. */
export async function openPorts(server: Server, settings: PortSettings): Promise<number> {
  const { address, peerPortOffset } = settings;
  if (peerPortOffset === undefined) return openPort(server, address, 'shared', settings);
  const port = await openPort(server, address, 'clients', settings);
  const peerAddress = withPort(address, port + peerPortOffset);
  if (port + peerPortOffset > PORT_MAX)
    throw portError('peers', peerAddress, `the highest port is ${PORT_MAX}`);
  await openPort(server, peerAddress, 'peers', settings);
  return port;
}

async function openPort(
  server: Server,
  address: string,
  use: PortUse,
  { credentials = ServerCredentials.createInsecure(), onListener }: PortSettings,
): Promise<number> {
  const earlier = listenersOf(server);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync(address, credentials, (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  }).catch((cause: unknown) => {
    throw portError(use, address, cause);
  });
  const added = listenersOf(server).filter((listener) => !earlier.includes(listener));
  assert(added.length > 0, () => 'grpc-js no longer keeps its listeners in the field http2Servers');
  for (const listener of added) {
    setBacklog(listener, BACKLOGS[use]);
    if (use === 'clients') shortenBacklogWhileBusy(listener);
    onListener(listener, use);
  }
  return port;
}

function portError(use: PortUse, address: string, cause: unknown): Error {
  return use === 'peers'
    ? bindError('other members', '--peer-port-offset', address, cause)
    : bindError('gRPC', '--listen', address, cause);
}

/** A queue that was always short would delay every burst of connections by a second, such as those of a proxy. */
function shortenBacklogWhileBusy(listener: Http2Server): void {
  let reviewed = performance.eventLoopUtilization();
  listener.on('connection', () => {
    const { active, idle, utilization } = performance.eventLoopUtilization(reviewed);
    if (active + idle < REVIEW_EVERY_MS) return;
    reviewed = performance.eventLoopUtilization();
    setBacklog(listener, utilization > BUSY_SHARE ? BUSY_BACKLOG : BACKLOGS.clients);
  });
}

/** grpc-js has no setting for it, so this listens again on Node's private handle. If that fails, the port works with Node's 511. */
function setBacklog(listener: Http2Server, backlog: number): void {
  const { _handle: handle } = listener as { readonly _handle?: { listen?(backlog: number): number } };
  handle?.listen?.(backlog);
}

/** grpc-js exposes neither sockets nor sessions, so this reads a private field. */
function listenersOf(server: Server): readonly Http2Server[] {
  const { http2Servers } = server as unknown as { readonly http2Servers?: ReadonlyMap<Http2Server, unknown> };
  return [...(http2Servers?.keys() ?? [])];
}
