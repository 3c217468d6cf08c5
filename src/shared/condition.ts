/**
 * A condition variable: any number of loops wait for a change of state, and the code that makes the change wakes all of them. A
 * notification is not remembered. Check the state and begin to wait in one turn of the event loop, and none is missed. A single loop
 * that awaits something between check and wait needs a {@link WakeUp}.
 */
import { onAbort } from './abort.js';
import { TIMER_MAX_MS, type Clock } from './clock.js';

/** What ends a wait besides a notification. */
export interface WaitLimits {
  readonly clock: Clock;
  /** Default: no time limit. A wait of weeks may end early, and its caller checks its condition again. */
  readonly maxMs?: number;
  readonly signal?: AbortSignal;
}

export class Condition {
  readonly #waiting = new Set<() => void>();

  notify(): void {
    for (const wake of this.#waiting) wake();
  }

  /** Resolves at the next notification, after `maxMs`, or when the signal aborts. Never rejects. */
  wait(limits?: WaitLimits): Promise<void> {
    return this.#next(() => true, limits);
  }

  /**
   * Resolves when `isMet` returns true: at once, or at a notification. Also resolves after `maxMs`, and when the signal aborts: the
   * caller then finds out which of them it was. Never rejects.
   */
  until(isMet: () => boolean, limits?: WaitLimits): Promise<void> {
    return isMet() ? Promise.resolve() : this.#next(isMet, limits);
  }

  #next(isMet: () => boolean, limits: WaitLimits | undefined): Promise<void> {
    return new Promise((resolve) => {
      const { clock, maxMs = Infinity, signal } = limits ?? {};
      if (signal?.aborted) {
        resolve();
        return;
      }
      const end = (): void => {
        this.#waiting.delete(wake);
        timer?.cancel();
        forget?.();
        resolve();
      };
      const wake = (): void => {
        if (isMet()) end();
      };
      this.#waiting.add(wake);
      const timer = maxMs === Infinity ? undefined : clock?.setTimer(Math.min(maxMs, TIMER_MAX_MS), end);
      const forget = signal && onAbort(signal, end);
    });
  }
}

/**
 * Wakes one loop that works, then sleeps until there is more to do. A notification during the work is remembered and ends the next wait
 * at once, so that none is lost between "nothing to do" and the sleep. Several notifications count as one.
 */
export class WakeUp {
  readonly #clock: Clock;
  readonly #changed = new Condition();
  #isNotified = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  notify(): void {
    this.#isNotified = true;
    this.#changed.notify();
  }

  /**
   * Resolves at a notification since the last wait, after `maxMs` (Infinity: no time limit; the wait may end earlier after weeks), or
   * when the signal aborts. Never rejects.
   */
  async wait(maxMs: number, signal: AbortSignal): Promise<void> {
    await this.#changed.until(() => this.#isNotified, { clock: this.#clock, maxMs, signal });
    this.#isNotified = false;
  }
}
