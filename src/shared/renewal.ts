/**
 * What a restart would cure, the process cures by itself: a failed request renews what the process keeps about the other side, at
 * most once in 10 s. The kind of failure does not matter, because servers do not agree on their error codes. Successes do not matter
 * either, because an outdated key may still be allowed to read.
 */
import type { Clock } from './clock.js';
import { SECOND_MS } from './time-units.js';

export const RENEW_AFTER_MS = 10 * SECOND_MS;

export class Renewal {
  readonly #clock: Clock;
  readonly #renew: () => void;
  #renewedMs: number;

  /** `renew` must not disturb requests in flight, and must keep whatever it cannot replace. */
  constructor(clock: Clock, renew: () => void) {
    this.#clock = clock;
    this.#renew = renew;
    this.#renewedMs = clock.monotonicMs();
  }

  requestFailed(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#renewedMs < RENEW_AFTER_MS) return;
    this.#renewedMs = nowMs;
    this.#renew();
  }
}

/** Reads a source again in the background. Only one read runs at a time, so that reads of a source that hangs do not pile up. */
export class Reload {
  readonly #read: () => Promise<void>;
  #running: Promise<void> | undefined;

  constructor(read: () => Promise<void>) {
    this.#read = read;
  }

  /** Never rejects. Undefined: no read is running. */
  get running(): Promise<void> | undefined {
    return this.#running;
  }

  /** After a failed read, the old value stays in use. If that value is outdated, its requests report the failure and cause another read. */
  start(): void {
    const end = (): void => {
      this.#running = undefined;
    };
    this.#running ??= this.#read().then(end, end);
  }
}
