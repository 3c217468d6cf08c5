/**
 * Estimates the store's time from the `Date` headers of its responses. There are two estimates for two uses:
 *
 * - {@link StoreTime.nowMs} signs requests (P11). It is never later than the store's own time, so that no request lives longer
 *   there than intended, however wrong this machine's clock is. The store sets `Date` before the response arrives, and the
 *   monotonic clock counts the time since the arrival. The estimate is too early by the way back, by up to two seconds for the
 *   rounding of `Date`, by the age of a `Date` that the server caches, and by any time for which the machine was suspended. A
 *   request that is signed too early expires sooner, and the response that reports this contains the right time.
 * - {@link StoreTime.offsetMs} is the middle of the possible range of the clock difference, and {@link StoreTime.errorMs} is
 *   half of that range. They are for alarms, and for the ages of objects. `docs/internals/stores.md` lists the margins.
 *
 * Not covered: a proxy that sets `Date` by a clock ahead of the store's, a store whose clock is set back, and clocks that run at
 * different speeds (a few ms a minute; the newest response is seldom older, because a prefix is listed directly before its
 * objects are deleted). The clock margin of `reusable_after` covers those.
 */
import type { Clock } from '../../shared/clock.js';
import { STORE_TIME_MS_MAX } from './store-numbers.js';

/** `Date` counts whole seconds. Amazon S3 rounds it up, and most other servers round it down. */
const DATE_RESOLUTION_MS = 1_000;
/**
 * How old a `Date` may be when it is sent. Servers cache the text and renew it by a timer, usually once a second. The observed
 * total lag was 0.07 to 1.9 s. Comparing responses does not reveal it: the lag looks like a slower clock.
 */
const DATE_CACHED_MS_MAX = 1_500;
/** From the earliest to the latest time at which a store may send one and the same `Date`. */
export const DATE_RANGE_MS = 2 * DATE_RESOLUTION_MS + DATE_CACHED_MS_MAX;

export class StoreTime {
  readonly #clock: Clock;
  #answered = false;
  /** From the newest response with a date. An older one could only show an older clock. */
  #seen: { readonly earliestMs: number; readonly receivedMs: number } | undefined;
  /** The store's clock minus our monotonic one. It stays valid when our wall clock is set. */
  #offset: { readonly aheadMs: number; readonly roundTripMs: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it when the head of a response has arrived. `sentMs` (monotonic): when its request was sent. */
  answered(date: string | undefined, sentMs: number): void {
    this.#answered = true;
    const dateMs = date === undefined ? NaN : Date.parse(date);
    if (!(dateMs > 0 && dateMs <= STORE_TIME_MS_MAX)) return; // Requests cannot be signed with such a time.
    const receivedMs = this.#clock.monotonicMs();
    const earliestMs = dateMs - DATE_RESOLUTION_MS;
    this.#seen = { earliestMs, receivedMs };
    const roundTripMs = receivedMs - sentMs;
    const errorMs = (DATE_RANGE_MS + roundTripMs) / 2;
    const aheadMs = earliestMs + errorMs - receivedMs;
    const known = this.#offset;
    // A slow response is less exact. It counts only if it rules the estimate out, as after a sleep of this machine.
    const isSlow = known !== undefined && roundTripMs > known.roundTripMs * 2;
    if (isSlow && Math.abs(aheadMs - known.aheadMs) <= this.errorMs + errorMs) return;
    this.#offset = { aheadMs, roundTripMs };
  }

  /** A response has arrived, with or without a date. Before that, {@link nowMs} is only our own clock. */
  get hasAnswer(): boolean {
    return this.#answered;
  }

  /** The store reports its time. RFC 9110 §6.6.1 requires this of every server with a clock. */
  get isReported(): boolean {
    return this.#seen !== undefined;
  }

  /** Never later than the store's time, if it reports one; otherwise our wall clock. Whole ms since the epoch. */
  nowMs(): number {
    if (this.#seen === undefined) return this.#clock.wallMs();
    return Math.floor(this.#seen.earliestMs + (this.#clock.monotonicMs() - this.#seen.receivedMs));
  }

  /** The store's clock minus ours, from the response with the shortest round trip. Undefined if the store reports no time. */
  get offsetMs(): number | undefined {
    if (this.#offset === undefined) return undefined;
    return Math.round(this.#offset.aheadMs + this.#clock.monotonicMs() - this.#clock.wallMs());
  }

  /** The possible error of the offset. */
  get errorMs(): number {
    return (DATE_RANGE_MS + (this.#offset?.roundTripMs ?? 0)) / 2;
  }
}
