/**
 * Counts TLS connections against the limit of their listener during the handshake. An HTTP server reports a connection only after
 * the handshake. Clients that never finish one could otherwise use up all file descriptors.
 *
 * It also paces handshakes. Each costs as much as ten calls, and Node would answer all that have arrived without a break. A connection
 * therefore reaches TLS only after its first bytes, as a step of the loop's budget:
 *
 * - Members have a queue of their own, so they wait for one client's handshake at most.
 * - In a long queue the newest connection goes first. The oldest ones are about to give up, and their handshakes would be wasted.
 * - A connection whose client has left is closed without a handshake.
 */
import type { Server, Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { MEMBER_MARK } from '../../../rpc/member-credentials.js';
import { assertDefined } from '../../../shared/assert.js';
import type { ConnectionLimit } from './connection-limit.js';
import type { LoopBudget } from './loop-budget.js';

/** Beyond this, the oldest one is closed. Its client would only come back at once, so the limit has room for a large fleet. */
export const UNFINISHED_MAX = 4_096;
/** A queue of up to this length is served in order. Even a slow machine gets through it in a second. */
export const IN_ORDER_MAX = 64;
/** A client sends only its first message before it gets an answer, and that has one or two KiB. */
const HELLO_BYTES_MAX = 32 * 1024;
/** For a connection that sends nothing, or never gets its turn. Node has the same limit for the handshake itself. */
const SILENCE_MS_MAX = 120_000;

export class TlsHandshakes {
  readonly #limit: Pick<ConnectionLimit<Socket>, 'opened' | 'closed'>;
  /** By the addresses of both ends: a TLS socket does not expose its TCP socket. */
  readonly #unfinished = new Map<string, Socket>();
  readonly #members: HandshakeQueue;
  readonly #clients: HandshakeQueue;

  constructor(
    limit: Pick<ConnectionLimit<Socket>, 'opened' | 'closed'>,
    budget: Pick<LoopBudget, 'defer' | 'deferBehindAccepts'>,
  ) {
    this.#limit = limit;
    this.#members = new HandshakeQueue(budget.defer);
    this.#clients = new HandshakeQueue(budget.deferBehindAccepts);
  }

  /** Does nothing for a server without TLS. */
  watch(server: Server): void {
    if (!(server instanceof TlsServer)) return;
    const tlsListeners = server.listeners('connection');
    server.removeAllListeners('connection');
    server.on('connection', (socket: Socket) => {
      if (this.#unfinished.size >= UNFINISHED_MAX) this.#closeOldest();
      const ends = endsOf(socket);
      this.#unfinished.set(ends, socket);
      this.#limit.opened(socket);
      socket.once('close', () => this.#release(ends, socket));
      this.#pace(socket, () => {
        for (const listener of tlsListeners) listener.call(server, socket);
      });
    });
    // This listener runs first, so that the connection is never counted twice.
    server.prependListener('secureConnection', (secure: Socket) => {
      const ends = endsOf(secure);
      const socket = this.#unfinished.get(ends);
      if (socket !== undefined) this.#release(ends, socket);
    });
  }

  /** A server that closes would wait for these connections. */
  closeAll(): void {
    for (const socket of this.#unfinished.values()) socket.destroy();
  }

  #pace(socket: Socket, begin: () => void): void {
    // A connection that breaks before its handshake concerns only its client.
    socket.on('error', () => socket.destroy());
    socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy());
    // The socket is read while it waits, because only that shows when its client leaves.
    const chunks: Buffer[] = [];
    const leave = (): void => void socket.destroy();
    const handOver = (): void => {
      socket.pause().off('data', collect).off('end', leave).setTimeout(0);
      // TLS reads these bytes from the socket's buffer.
      socket.unshift(Buffer.concat(chunks.splice(0)));
      begin();
    };
    const collect = (chunk: Buffer): void => {
      chunks.push(chunk);
      if (socket.bytesRead > HELLO_BYTES_MAX) socket.destroy();
      if (chunks.length > 1) return;
      if (chunk.includes(MEMBER_MARK)) this.#members.add(socket, handOver);
      // If the client has left while it waited to be accepted, only the next iteration reads that.
      else setImmediate(() => setImmediate(() => this.#clients.add(socket, handOver)));
    };
    socket.on('data', collect).on('end', leave);
  }

  #closeOldest(): void {
    const [oldest] = this.#unfinished;
    const [ends, socket] = assertDefined(oldest, 'there is no unfinished handshake');
    this.#release(ends, socket);
    socket.destroy();
  }

  #release(ends: string, socket: Socket): void {
    if (this.#unfinished.get(ends) === socket) this.#unfinished.delete(ends);
    this.#limit.closed(socket);
  }
}

/** Begins one handshake in each step. */
class HandshakeQueue {
  readonly #defer: (step: () => void) => void;
  #waiting: { readonly socket: Socket; readonly begin: () => void }[] = [];

  constructor(defer: (step: () => void) => void) {
    this.#defer = defer;
  }

  add(socket: Socket, begin: () => void): void {
    if (this.#waiting.length === 0) this.#defer(() => this.#step());
    // Under a lasting overload, no step reaches the closed connections at the bottom.
    if (this.#waiting.length >= 2 * UNFINISHED_MAX)
      this.#waiting = this.#waiting.filter((each) => !each.socket.destroyed);
    this.#waiting.push({ socket, begin });
  }

  #step(): void {
    const take = () => (this.#waiting.length > IN_ORDER_MAX ? this.#waiting.pop() : this.#waiting.shift());
    let next = take();
    while (next?.socket.destroyed === true) next = take();
    if (this.#waiting.length > 0) this.#defer(() => this.#step());
    next?.begin();
  }
}

function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
