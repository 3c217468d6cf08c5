/** A kept connection stays with its server even after the host name has moved to another one. */
import type { Agent } from 'node:http';
import type { Socket } from 'node:net';

/** Closes the idle connections now, and each busy one when its request has ended. */
export function retireConnections(agent: Agent): void {
  for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
  // This listener must run before that of the agent, which would hand the socket to the next request.
  for (const socket of Object.values(agent.sockets).flat())
    socket?.off('free', close).prependOnceListener('free', close);
}

function close(this: Socket): void {
  this.destroy();
}
