/**
 * Reads messages from one node, for a watch or an audit, and ends the connection if the node sends nothing for too
 * long. Only the time spent waiting for the node counts, not the time in which the caller processes a message. The
 * caller decides which node to use next.
 */
import type { Clock } from '../../shared/clock.js';
import type { Lifetime, Scope } from '../calls/lifetime.js';
import { TransportError } from './transport.js';

export interface NodeMessagesDeps {
  readonly lifetime: Lifetime;
  readonly clock: Clock;
}

/** A node that reads its store is silent while that store hangs. */
export const STORE_HINT = '; the node or its object store does not answer';

/**
 * Ends when the node ends the connection. Throws TransportError `timeout` if no message arrives within `patienceMs`,
 * which is called before each message. `hint` is appended to that error.
 */
export async function* nodeMessages<T>(
  { lifetime, clock }: NodeMessagesDeps,
  endpoint: string,
  signal: AbortSignal,
  open: (signal: AbortSignal) => AsyncIterable<T>,
  patienceMs: () => number,
  hint = '',
): AsyncGenerator<T, void, undefined> {
  const attempt = lifetime.begin(signal);
  let messages: AsyncIterator<T> | undefined;
  try {
    messages = open(attempt.signal)[Symbol.asyncIterator]();
    while (true) {
      const next = await withPatience(messages, patienceMs(), endpoint, attempt, clock, hint);
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    attempt.abort(undefined);
    attempt.end();
    await messages?.return?.();
  }
}

async function withPatience<T>(
  messages: AsyncIterator<T>,
  patienceMs: number,
  endpoint: string,
  attempt: Scope,
  clock: Clock,
  hint: string,
): Promise<IteratorResult<T>> {
  let silent = false;
  const timer = clock.setTimer(patienceMs, () => {
    silent = true;
    attempt.abort(undefined);
  });
  try {
    return await messages.next();
  } catch (error) {
    if (!silent) throw error;
    throw new TransportError('timeout', endpoint, `no message for ${Math.round(patienceMs)} ms${hint}`, {
      cause: error,
    });
  } finally {
    timer.cancel();
  }
}
