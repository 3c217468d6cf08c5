/**
 * Counts TLS connections against the limit of their listener during the handshake. An HTTP server reports a connection only after
 * the handshake. Clients that never finish one could otherwise use up all file descriptors.
 *
 * It also paces handshakes. The answer to a client's first message needs a key exchange and a signature, about a millisecond. Node
 * answers all that have arrived in one turn of the event loop: 500 at once cost the leader of a busy machine its leadership. A connection
 * therefore reaches TLS only after its first bytes, and only a few do in each turn.
 */
import type { Server, Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { assertDefined } from '../../shared/assert.js';
import type { ConnectionLimit } from './connection-limit.js';

/**
 * Beyond this, the oldest one is closed. A real handshake takes two round trips. Thousands of waiting connections that all
 * continue or end at the same moment would occupy one turn of the event loop, and a leader would miss its heartbeats.
 */
export const UNFINISHED_MAX = 1_024;
export const BEGUN_PER_TURN = 4;
/** For a connection that sends nothing. Node has the same limit for the handshake itself. */
const SILENCE_MS_MAX = 120_000;

export class TlsHandshakes {
  readonly #limit: Pick<ConnectionLimit<Socket>, 'opened' | 'closed'>;
  /** By the addresses of both ends: a TLS socket does not expose its TCP socket. */
  readonly #unfinished = new Map<string, Socket>();
  /** Those of them that have sent something and wait for their turn, with the function that begins their handshake. */
  readonly #ready = new Map<Socket, () => void>();
  #isTurnAsked = false;

  constructor(limit: Pick<ConnectionLimit<Socket>, 'opened' | 'closed'>) {
    this.#limit = limit;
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
    // The bytes stay in the socket, and TLS reads them from there.
    socket.once('readable', () => {
      socket.setTimeout(0);
      if (socket.readableLength === 0) socket.destroy();
      else this.#ready.set(socket, begin);
      this.#askForTurn();
    });
  }

  #askForTurn(): void {
    if (this.#isTurnAsked || this.#ready.size === 0) return;
    this.#isTurnAsked = true;
    setImmediate(() => {
      this.#isTurnAsked = false;
      let begun = 0;
      for (const [socket, begin] of this.#ready) {
        this.#ready.delete(socket);
        if (!socket.destroyed) begin();
        if (++begun === BEGUN_PER_TURN) break;
      }
      this.#askForTurn();
    });
  }

  #closeOldest(): void {
    const [oldest] = this.#unfinished;
    const [ends, socket] = assertDefined(oldest, 'there is no unfinished handshake');
    this.#release(ends, socket);
    socket.destroy();
  }

  #release(ends: string, socket: Socket): void {
    if (this.#unfinished.get(ends) === socket) this.#unfinished.delete(ends);
    this.#ready.delete(socket);
    this.#limit.closed(socket);
  }
}

function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
