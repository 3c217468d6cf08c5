/**
 * Postpones the expiry of sessions while a fleet reconnects. If many holders come back late, the silent ones probably still wait for a
 * connection. Ending their sessions would make each of them open a new one and list all streams, when the members have the least time.
 *
 * A later expiry is always safe. A holder stops uploading when its own count of the lease ends, and purges only wait longer.
 */
import type { SessionId } from '../../catalog/types.js';

/** A fleet is returning while so many sessions were renewed late within the window. */
export const LATE_SESSIONS_MIN = 10;
export const WINDOW_MS = 15_000;
/** Holders that always renew late must not keep a dead node's session for ever. */
export const POSTPONE_MS_MAX = 300_000;

export class ReturningFleet {
  /** When the most recent ones were renewed, the oldest first. */
  readonly #late = new Map<SessionId, number>();
  #sinceMs = Infinity;
  #untilMs = -Infinity;

  renewedLate(id: SessionId, nowMs: number): void {
    this.#late.delete(id);
    this.#late.set(id, nowMs);
    const [oldest] = this.#late;
    if (oldest === undefined || this.#late.size < LATE_SESSIONS_MIN) return;
    const [oldestId, oldestMs] = oldest;
    this.#late.delete(oldestId);
    if (nowMs >= this.#untilMs) this.#sinceMs = nowMs;
    this.#untilMs = oldestMs + WINDOW_MS;
  }

  /** A session that was due before the fleet began to return stays due, because its holder may have been told so. */
  postponed(dueMs: number): number {
    if (dueMs <= this.#sinceMs) return dueMs;
    return Math.max(dueMs, Math.min(this.#untilMs, dueMs + POSTPONE_MS_MAX));
  }
}
