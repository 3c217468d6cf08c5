/**
 * Notices when the cluster has a leader again after a time without one. The log cannot show that, because an idle leader writes
 * nothing, and one in a crash loop writes at every start. Every member watches, because any of them may lead next.
 *
 * A member that has just started cannot know how long the cluster was down, so its first leader ends an outage too.
 */
import type { Clock } from '../../../shared/clock.js';
import { MINUTE_MS } from '../../../shared/time-units.js';

/** An ordinary election is shorter than this, and clients wait for it. */
const ELECTION_MS_MAX = MINUTE_MS;

export class Outages {
  readonly #clock: Clock;
  #leaderSeen = { monotonicMs: -Infinity, wallMs: -Infinity };
  /** Monotonic. */
  #endMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it at each tick while this member knows a leader. */
  sawLeader(): void {
    const before = this.#leaderSeen;
    const now = { monotonicMs: this.#clock.monotonicMs(), wallMs: this.#clock.wallMs() };
    // The monotonic clock stands still while a machine is suspended.
    const gapMs = Math.max(now.monotonicMs - before.monotonicMs, now.wallMs - before.wallMs);
    if (gapMs > ELECTION_MS_MAX) this.#endMs = now.monotonicMs;
    this.#leaderSeen = now;
  }

  /** For the leader, which may ask before the first tick after an outage. */
  msSinceLast(): number {
    this.sawLeader();
    return this.#leaderSeen.monotonicMs - this.#endMs;
  }
}
