/**
 * Limits the retries of one request within one attempt at a stream. A throttled request waits in the throttle (P6: this is
 * back-pressure, so it gets many retries). A request that got no answer waits here for a short time. After the last retry the
 * whole attempt ends, and the stream releases its slot (P5).
 */
import { ObjectStoreError } from '../../objectstore/object-store.js';
import { backoffMs } from '../../../shared/backoff.js';
import { delay } from '../../../shared/clock.js';
import { failureOf, type StoreAction } from '../failure.js';
import type { PrefixDeletion } from './prefix-deletion.js';

const THROTTLED_TRIES_MAX = 8;
const DIED_TRIES_MAX = 4;
const DIED_BACKOFF = { initialMs: 200, maxMs: 5_000 };

/** Repeats `request` until it succeeds or a retry is pointless. Throws PurgeFailure, PurgeStopped. */
export async function retried<T>(
  deletion: PrefixDeletion,
  action: StoreAction,
  subject: string,
  request: () => Promise<T>,
): Promise<T> {
  const retry = new RequestRetry(deletion, action);
  for (;;) {
    deletion.stopSignal.throwIfAborted();
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      await retry.afterError(error, subject);
    }
  }
}

export class RequestRetry {
  readonly #deletion: PrefixDeletion;
  readonly #action: StoreAction;
  #throttled = 0;
  #died = 0;

  constructor(deletion: PrefixDeletion, action: StoreAction) {
    this.#deletion = deletion;
    this.#action = action;
  }

  succeeded(): void {
    this.#throttled = 0;
    this.#died = 0;
  }

  /** Resolves when the request may be retried. Throws PurgeFailure when a retry is pointless. */
  async afterError(error: ObjectStoreError, subject: string): Promise<void> {
    const { env } = this.#deletion;
    if (error.kind === 'THROTTLED' && ++this.#throttled < THROTTLED_TRIES_MAX) return;
    const died = error.kind === 'TRANSIENT' || error.kind === 'EXPIRED';
    if (died && ++this.#died < DIED_TRIES_MAX) {
      await delay(env.clock, backoffMs(DIED_BACKOFF, this.#died, env.random), this.#deletion.stopSignal);
      return;
    }
    throw failureOf(error, this.#action, subject, this.#deletion);
  }
}
