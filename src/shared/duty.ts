/** Notices that repeated work has stopped, whether its attempts fail or hang. Only for alarms. */
import type { Clock } from './clock.js';
import { errorText } from './error-text.js';
import { MINUTE_MS } from './time-units.js';

/** Work that is due, and has made no progress for this long, raises an alarm. */
export const STALLED_AFTER_MS = 5 * MINUTE_MS;

export class Duty {
  readonly #clock: Clock;
  readonly #stalledAfterMs: number;
  /** Monotonic. Infinity: nothing is due. */
  #idleSinceMs = Infinity;
  #failure: string | undefined;

  constructor(clock: Clock, stalledAfterMs = STALLED_AFTER_MS) {
    this.#clock = clock;
    this.#stalledAfterMs = stalledAfterMs;
  }

  /** Why the work has stopped. Undefined: it has not. */
  get problem(): string | undefined {
    if (this.#clock.monotonicMs() - this.#idleSinceMs < this.#stalledAfterMs) return undefined;
    return this.#failure ?? 'a request gets no answer';
  }

  /** Why the latest attempt failed, even if the work has not stalled yet. Undefined: it has not. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** The work is due from now until an attempt succeeds. */
  async attempt<T>(work: () => Promise<T>): Promise<T> {
    this.progressed();
    try {
      const result = await work();
      this.reset();
      return result;
    } catch (error) {
      this.#failure = errorText(error);
      throw error;
    }
  }

  /** Nothing is due any more. */
  reset(): void {
    this.#idleSinceMs = Infinity;
    this.#failure = undefined;
  }

  /** Call it during a long attempt. After a failure only success counts, because a retry repeats the same steps. */
  progressed(): void {
    if (this.#failure === undefined) this.#idleSinceMs = this.#clock.monotonicMs();
  }
}
