/**
 * Counts TLS connections against the limit of their listener during the handshake. An HTTP server reports a connection only after
 * the handshake. Clients that never finish one could otherwise use up all file descriptors.
 */
import type { Server, Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { assertDefined } from '../shared/assert.js';
import type { ConnectionLimit } from './connection-limit.js';

/**
 * Beyond this, the oldest one is closed. A real handshake takes two round trips. Thousands of waiting connections that all
 * continue or end at the same moment would occupy one turn of the event loop, and a leader would miss its heartbeats.
 */
export const UNFINISHED_MAX = 1_024;

export class TlsHandshakes {
  readonly #limit: Pick<ConnectionLimit<Socket>, 'opened' | 'closed'>;
  /** By the addresses of both ends: a TLS socket does not expose its TCP socket. */
  readonly #unfinished = new Map<string, Socket>();

  constructor(limit: Pick<ConnectionLimit<Socket>, 'opened' | 'closed'>) {
    this.#limit = limit;
  }

  /** Does nothing for a server without TLS. */
  watch(server: Server): void {
    if (!(server instanceof TlsServer)) return;
    server.on('connection', (socket: Socket) => {
      if (this.#unfinished.size >= UNFINISHED_MAX) this.#closeOldest();
      const ends = endsOf(socket);
      this.#unfinished.set(ends, socket);
      this.#limit.opened(socket);
      socket.once('close', () => this.#release(ends, socket));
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

function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
