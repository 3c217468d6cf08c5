/**
 * Decides how long a try may take. A near node that hangs is left after `perTryTimeoutMs`. A distant or busy node gets more time,
 * because the next node would be just as slow, and no try would ever finish.
 */

/** TCP, TLS and HTTP/2 take one round trip each. By default, this allows five of 600 ms. */
const CONNECT_FACTOR = 1.5;

/**
 * The limit for the connection and the answer together. A slow node may also hang, so its extra time must not use up the call.
 * Half a try stays for the last of the `untriedNodes`, and a whole one for a node before that.
 */
export function tryLimitMs(perTryTimeoutMs: number, remainingMs: number, untriedNodes: number): number {
  const keptTries = (untriedNodes > 0 ? 0.5 : 0) + (untriedNodes > 1 ? 1 : 0);
  return Math.min(remainingMs, Math.max(perTryTimeoutMs, remainingMs - keptTries * perTryTimeoutMs));
}

/** The wait for a connection. */
export function connectTimeoutMs(perTryTimeoutMs: number): number {
  return CONNECT_FACTOR * perTryTimeoutMs;
}

/**
 * The wait for an answer. Each earlier timeout doubles it: a large answer takes a round trip for each 64 KiB, from whichever node.
 *
 * The time that this try has needed to connect shows the distance. The node may need as long to connect to its leader, and as long
 * again for the call.
 */
export function answerTimeoutMs(perTryTimeoutMs: number, timeouts: number, connectingMs: number): number {
  return perTryTimeoutMs * 2 ** timeouts + 2 * connectingMs;
}
