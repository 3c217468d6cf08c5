/** Counts how often each fault has begun lately. Pure: the monotonic time is an argument. */
import { MINUTE_MS } from '../../shared/time-units.js';

export const RECURRENCE_WINDOW_MS = 30 * MINUTE_MS;
/** A member counts in its memory, so its own restart starts the count again. Rolling restarts therefore stay below this, however many. */
export const RECURRENCES_MIN = 5;

export class Recurrences {
  /** Oldest first, and never empty. */
  readonly #timesMs = new Map<string, readonly number[]>();

  add(fault: string, nowMs: number): void {
    this.#timesMs.set(fault, [...(this.#timesMs.get(fault) ?? []), nowMs]);
  }

  expire(nowMs: number): void {
    for (const [fault, timesMs] of this.#timesMs) {
      const recent = timesMs.filter((timeMs) => nowMs - timeMs <= RECURRENCE_WINDOW_MS);
      if (recent.length === 0) this.#timesMs.delete(fault);
      else this.#timesMs.set(fault, recent);
    }
  }

  /** Since when the fault comes and goes. Undefined: it has not come often enough. */
  sinceMs(fault: string): number | undefined {
    const timesMs = this.#timesMs.get(fault) ?? [];
    return timesMs.length >= RECURRENCES_MIN ? timesMs[0] : undefined;
  }
}
