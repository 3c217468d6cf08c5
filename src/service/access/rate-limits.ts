/** Limits the calls of each principal that has a limit in the access file, so that one caller cannot keep a node busy. */
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Principal } from './roles.js';

interface Bucket {
  /** Calls that may be made at once. Below 0 is never stored. */
  calls: number;
  atMs: number;
}

/** A caller that was quiet may make the calls of this time at once. */
const BURST_SECONDS = 2;

export class RateLimits {
  readonly #clock: Clock;
  /** As many as principals with a limit, which the access file bounds. */
  readonly #buckets = new Map<string, Bucket>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Counts one call. Throws TOO_MANY_REQUESTS with the time after which the next one is accepted. */
  count({ name, requestsPerSecond }: Principal): void {
    if (requestsPerSecond === undefined) return;
    const nowMs = this.#clock.monotonicMs();
    const most = Math.max(1, requestsPerSecond * BURST_SECONDS);
    const bucket = this.#buckets.get(name) ?? { calls: most, atMs: nowMs };
    this.#buckets.set(name, bucket);
    bucket.calls = Math.min(most, bucket.calls + ((nowMs - bucket.atMs) * requestsPerSecond) / 1000);
    bucket.atMs = nowMs;
    if (bucket.calls < 1) {
      const retryAfterMs = Math.ceil(((1 - bucket.calls) * 1000) / requestsPerSecond);
      const text = `${name} may make ${requestsPerSecond} calls per second`;
      throw new SextonError('TOO_MANY_REQUESTS', text, { retryAfterMs });
    }
    bucket.calls -= 1;
  }
}
