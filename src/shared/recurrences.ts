/** Counts how often each fault has begun lately. Pure: the monotonic time is an argument. */
import { MINUTE_MS } from './time-units.js';

const RECURRENCE_WINDOW_MS = 30 * MINUTE_MS;
/** A member counts in its memory, so its own restart starts the count again. Rolling restarts therefore stay below this, however many. */
const RECURRENCES_MIN = 5;
export const RECURRENCES_TEXT = `${RECURRENCES_MIN} times or more in ${RECURRENCE_WINDOW_MS / MINUTE_MS} minutes`;
/** A fault that comes and goes has ended when it has stayed away for this long. */
export const RECURRING_ENDED_AFTER_MS = 10 * MINUTE_MS;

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
