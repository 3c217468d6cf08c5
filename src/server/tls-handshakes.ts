/**
 * Counts TLS connections against the limit of their listener during the handshake. An HTTP server reports a connection only after
 * the handshake. Clients that never finish one could otherwise use up all file descriptors.
 */
import type { Server, Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import type { ConnectionLimit } from './connection-limit.js';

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

  #release(ends: string, socket: Socket): void {
    if (this.#unfinished.get(ends) === socket) this.#unfinished.delete(ends);
    this.#limit.closed(socket);
  }
}

function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
