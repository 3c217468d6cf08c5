/**
 * Postpones the expiry of sessions while a fleet reconnects. If many holders come back late, the silent ones probably still wait for a
 * connection. Ending their sessions would make each of them open a new one and list all streams, when the members have the least time.
 *
 * A later expiry is always safe. A holder stops uploading when its own count of the lease ends, and purges only wait longer.
 */

/** A fleet is returning while so many sessions were renewed late for the first time within the window. */
const LATE_SESSIONS_MIN = 10;
const WINDOW_MS = 15_000;
/** New sessions that renew late must not keep a dead node's session for ever. */
const POSTPONE_MS_MAX = 300_000;

export class ReturningFleet {
  /** When the most recent ones were renewed, the oldest first. */
  readonly #lateMs: number[] = [];
  #sinceMs = Infinity;
  #untilMs = -Infinity;

  /** Call it once for each session: a holder that is always late is not returning. */
  renewedLate(nowMs: number): void {
    if (this.#lateMs.push(nowMs) < LATE_SESSIONS_MIN) return;
    if (nowMs >= this.#untilMs) this.#sinceMs = nowMs;
    this.#untilMs = (this.#lateMs.shift() ?? nowMs) + WINDOW_MS;
  }

  /** A session that was due before the fleet began to return stays due, because its holder may have been told so. */
  postponed(dueMs: number): number {
    if (dueMs <= this.#sinceMs) return dueMs;
    return Math.max(dueMs, Math.min(this.#untilMs, dueMs + POSTPONE_MS_MAX));
  }
}
