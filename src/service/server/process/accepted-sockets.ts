/**
 * Bounds the time that a listener needs to stop. Node closes its half of a connection and then waits for the other side, and a closed
 * HTTP server no longer ends requests that are late. A peer that has stopped reading could keep the process alive for ever.
 */
import type { Server, Socket } from 'node:net';
import type { Clock } from '../../../shared/clock.js';

export class AcceptedSockets {
  readonly #open = new Set<Socket>();

  watch(server: Server): void {
    server.on('connection', (socket: Socket) => {
      this.#open.add(socket);
      socket.once('close', () => this.#open.delete(socket));
    });
  }

  /** Waits until the listener has closed. Connections that are still open after `limitMs` are destroyed. */
  async destroyUnless(closed: Promise<void>, clock: Clock, limitMs: number): Promise<void> {
    const timer = clock.setTimer(limitMs, () => {
      for (const socket of this.#open) socket.destroy();
    });
    await closed.finally(() => timer.cancel());
  }
}
