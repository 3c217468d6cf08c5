/**
 * Decides how long a try may take. A near node that hangs is left after `perTryTimeoutMs`. A distant or busy node gets more time,
 * because the next node would be just as slow, and no try would ever finish.
 */

/** TCP, TLS and HTTP/2 take one round trip each. By default, this allows five of 600 ms. */
const CONNECT_FACTOR = 1.5;

/** The wait for a connection. A call with little time left keeps some of it for another node. */
export function connectTimeoutMs(perTryTimeoutMs: number, remainingMs: number): number {
  const longerMs = Math.min(CONNECT_FACTOR * perTryTimeoutMs, remainingMs / 2);
  return Math.min(remainingMs, Math.max(perTryTimeoutMs, longerMs));
}

/**
 * The wait for an answer. Each earlier timeout doubles it: a large answer takes a round trip for each 64 KiB, from whichever node.
 *
 * The time that this try has needed to connect shows the distance. The node may need as long to connect to its leader, and as long
 * again for the call. That addition is limited, so that a node that connects late and then hangs leaves time for another.
 */
export function answerTimeoutMs(perTryTimeoutMs: number, timeouts: number, connectingMs: number): number {
  return perTryTimeoutMs * 2 ** timeouts + 2 * Math.min(connectingMs, perTryTimeoutMs);
}
