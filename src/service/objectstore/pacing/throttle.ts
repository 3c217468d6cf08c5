/**
 * Limits the number of parallel requests to the store, over all streams. Throttling is back-pressure (P6):
 *
 * - The limit starts small and doubles per round trip until the store first asks us to slow down (slow start). After that it
 *   grows by one per round trip (additive increase), and only while the limit is what restricts us.
 * - A throttled response halves the limit, at most once per round trip: responses to requests that were sent before the last
 *   halving carry no information about the new limit.
 * - After a halving no request is sent for a while (doubling, with jitter). A store that splits its partitions needs a pause,
 *   not fewer requests. The failure behind this design is icechunk #2408: fifty parallel batches used up an SDK retry quota
 *   within a second.
 *
 * An optional cap spaces the starts evenly, independently of the limit. Waiters are served in order. The queue itself has no
 * bound: each job waits for at most {@link Throttle.limit} + 1 requests at a time.
 */
import { assert } from '../../../shared/assert.js';
import { backoffMs } from '../../../shared/backoff.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import type { Random } from '../../../shared/random.js';
import { Rate } from './rate.js';
import { onAbort } from '../../../shared/abort.js';

export interface ThrottleOptions {
  readonly initialLimit: number;
  readonly maxLimit: number;
  /** 0 = no cap. */
  readonly requestsPerSecondMax: number;
  readonly quietInitialMs: number;
  readonly quietMaxMs: number;
}

/** Permission to have one request in flight. */
export interface Permit {
  /** Reports that the store asked us to slow down, for the request or for a key in it. */
  throttled(): void;
  /** Call it exactly once. `clean`: the store served the request without an error. */
  release(clean: boolean): void;
}

interface Waiter {
  readonly grant: () => void;
}

export class Throttle {
  readonly #options: ThrottleOptions;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #onChange: (inFlight: number, limit: number) => void;
  readonly #waiting = new Set<Waiter>();
  #limit: number;
  #inFlight = 0;
  #throttledTotal = 0;
  #slowStart = true;
  /** Counts the times that the limit was reached; a permit remembers the count at its start. */
  #saturations = 0;
  /** Counts halvings; a permit remembers the count at its start. */
  #epoch = 0;
  #quietUntilMs = 0;
  #quietStep = 0;
  #cleanSinceHalving = 0;
  #nextStartMs = 0;
  readonly #starts: Rate;
  #timer: Timer | undefined;

  constructor(
    options: ThrottleOptions,
    clock: Clock,
    random: Random,
    onChange: (inFlight: number, limit: number) => void = () => undefined,
  ) {
    assert(options.initialLimit >= 1 && options.initialLimit <= options.maxLimit, () => {
      return `initial limit ${options.initialLimit} is not within 1 and ${options.maxLimit}`;
    });
    this.#options = options;
    this.#clock = clock;
    this.#random = random;
    this.#onChange = onChange;
    this.#limit = options.initialLimit;
    this.#starts = new Rate(clock);
  }

  /** The limit on parallel requests, a whole number of at least 1. */
  get limit(): number {
    return Math.floor(this.#limit);
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  get throttledTotal(): number {
    return this.#throttledTotal;
  }

  /** Requests started, averaged over about the last ten seconds. */
  get requestsPerSecond(): number {
    return this.#starts.perSecond();
  }

  /** Time until requests may start again after the store asked us to slow down. */
  get quietMs(): number {
    return Math.max(0, this.#quietUntilMs - this.#clock.monotonicMs());
  }

  /** Waits for a free slot. Rejects with the signal's reason and leaves nothing behind. */
  acquire(signal: AbortSignal): Promise<Permit> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(signal.reason as Error);
        return;
      }
      const waiter: Waiter = {
        grant: () => {
          forget();
          resolve(this.#permit());
        },
      };
      const forget = onAbort(signal, () => {
        this.#waiting.delete(waiter);
        if (this.#waiting.size === 0) this.#cancelTimer();
        reject(signal.reason as Error);
      });
      this.#waiting.add(waiter);
      this.#dispatch();
    });
  }

  #permit(): Permit {
    const epoch = this.#epoch;
    const saturations = this.#saturations;
    if (this.#inFlight >= this.limit) this.#saturations++;
    let released = false;
    let wasThrottled = false;
    return {
      throttled: () => {
        wasThrottled = true;
        this.#throttledTotal++;
        if (epoch === this.#epoch) this.#halve();
      },
      release: (clean) => {
        assert(!released, 'a permit was released twice');
        released = true;
        this.#inFlight--;
        if (clean && !wasThrottled && epoch === this.#epoch) this.#grow(this.#saturations > saturations);
        this.#onChange(this.#inFlight, this.limit);
        this.#dispatch();
      },
    };
  }

  #halve(): void {
    this.#epoch++;
    this.#slowStart = false;
    this.#cleanSinceHalving = 0;
    this.#limit = Math.max(1, this.#limit / 2);
    this.#quietStep++;
    const { quietInitialMs, quietMaxMs } = this.#options;
    const quietMs = backoffMs(
      { initialMs: quietInitialMs, maxMs: quietMaxMs },
      this.#quietStep,
      this.#random,
    );
    this.#quietUntilMs = this.#clock.monotonicMs() + quietMs;
  }

  #grow(saturated: boolean): void {
    this.#cleanSinceHalving++;
    if (this.#cleanSinceHalving >= this.#limit) this.#quietStep = 0;
    // A limit that was never reached is untested. If it grew, the next burst would be uncontrolled.
    if (!saturated) return;
    const step = this.#slowStart ? 1 : 1 / this.#limit;
    this.#limit = Math.min(this.#options.maxLimit, this.#limit + step);
  }

  #dispatch(): void {
    for (const waiter of this.#waiting) {
      if (this.#inFlight >= this.limit) return;
      const nowMs = this.#clock.monotonicMs();
      const startMs = Math.max(this.#quietUntilMs, this.#nextStartMs);
      if (nowMs < startMs) {
        this.#armTimer(startMs - nowMs);
        return;
      }
      const cap = this.#options.requestsPerSecondMax;
      if (cap > 0) this.#nextStartMs = nowMs + 1_000 / cap;
      this.#waiting.delete(waiter);
      this.#inFlight++;
      this.#starts.add(1);
      this.#onChange(this.#inFlight, this.limit);
      waiter.grant();
    }
  }

  #armTimer(delayMs: number): void {
    this.#cancelTimer();
    this.#timer = this.#clock.setTimer(delayMs, () => {
      this.#timer = undefined;
      this.#dispatch();
    });
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
