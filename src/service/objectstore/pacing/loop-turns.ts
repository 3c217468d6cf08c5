/**
 * Shares the event loop between the store's requests and the node's callers.
 *
 * To read or write the XML of 1,000 keys takes 5 to 15 ms, and a purge has up to 32 requests in flight. Their responses often arrive
 * together. A write needs several turns of the loop, and waited for all of them in each: more than a second during a large purge.
 *
 * Such steps therefore run one at a time, each in a turn of its own. While writes wait, the next step waits for them, but only for
 * a multiple of the time that the last step took. A purge on a busy node becomes slower, and never stops.
 *
 * The queue has no limit of its own: it has at most one step for each request that a throttle has admitted.
 */
import { delay, type Clock } from '../../../shared/clock.js';

/** Steps get at least a quarter of the loop's time. */
const PAUSE_PER_STEP = 3;
/** A step may seem long because the process was stopped. */
const PAUSE_MS_MAX = 100;
const POLL_MS = 2;
/** No write waits while the callers read their answers and send the next ones. Such a gap does not end the pause. */
const GAP_MS = 10;

export class LoopTurns {
  readonly #clock: Clock;
  readonly #areWritesWaiting: () => boolean;
  readonly #waiting: (() => void)[] = [];
  #isRunning = false;
  #writesSeenMs = -Infinity;

  constructor(clock: Clock, areWritesWaiting: () => boolean = () => false) {
    this.#clock = clock;
    this.#areWritesWaiting = areWritesWaiting;
  }

  /** Resolves when the caller may run one step. The step lasts until the caller next waits for the loop. Never rejects. */
  take(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (!this.#isRunning) void this.#run();
    });
  }

  /** Like {@link take}, but before all that wait: for the next step of work that loses its value with time. */
  takeNext(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.unshift(resolve);
      if (!this.#isRunning) void this.#run();
    });
  }

  async #run(): Promise<void> {
    const clock = this.#clock;
    this.#isRunning = true;
    while (this.#waiting.length > 0) {
      const stepMs = await this.#step();
      const untilMs = clock.monotonicMs() + Math.min(PAUSE_PER_STEP * stepMs, PAUSE_MS_MAX);
      // Writes that have arrived during the step are read in the next turn.
      await new Promise((resolve) => setImmediate(resolve));
      while (this.#areWritesArriving() && clock.monotonicMs() < untilMs) await delay(clock, POLL_MS);
    }
    this.#isRunning = false;
  }

  #areWritesArriving(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (this.#areWritesWaiting()) this.#writesSeenMs = nowMs;
    return nowMs - this.#writesSeenMs < GAP_MS;
  }

  /** Returns the duration of the step. Between two callbacks of one turn, Node runs only what the first one has resolved. */
  #step(): Promise<number> {
    return new Promise((resolve) => {
      let startedMs = 0;
      setImmediate(() => {
        startedMs = this.#clock.monotonicMs();
        this.#waiting.shift()?.();
      });
      setImmediate(() => resolve(this.#clock.monotonicMs() - startedMs));
    });
  }
}
