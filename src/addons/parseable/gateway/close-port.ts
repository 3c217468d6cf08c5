/**
 * Closing a port resets the connections in the kernel's accept queue. Their clients may have sent a POST already, which they cannot
 * repeat. Node accepts one connection in each iteration of the event loop, so the queue is empty after an iteration without one.
 */
import { Server } from 'node:net';
import { setImmediate as nextIteration } from 'node:timers/promises';

/** Node's default backlog. Connections that keep arriving must not hold the port open. */
const QUEUED_MAX = 512;

/** Accepts the waiting connections, and then stops listening. Open connections stay. */
export async function closePort(server: Server): Promise<void> {
  let accepted = 0;
  const count = (): number => accepted++;
  server.on('connection', count);
  // The current iteration may have polled its sockets already.
  await nextIteration();
  let acceptedBefore: number;
  do {
    acceptedBefore = accepted;
    await nextIteration();
  } while (accepted > acceptedBefore && accepted < QUEUED_MAX);
  server.off('connection', count);
  // An HTTP server's own `close` would also close idle connections at once, under requests that are on their way.
  Server.prototype.close.call(server);
}
