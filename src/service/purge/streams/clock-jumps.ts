/**
 * C5 for a store without a clock: nothing can confirm a jump of the members' clocks, so a grace period counts only the time that the
 * monotonic clock has seen. The leader moves the deadlines by the jump, and commits that, so that it outlasts a restart.
 *
 * A suspended machine looks like a jump, and its sleep therefore does not count either. A jump while no leader runs looks like downtime,
 * which `after-outage.ts` handles.
 */
import { reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { propose, type PurgeEnvironment } from '../environment.js';

/** Clocks that differ by no more than this agree. */
export const TOLERANCE_MS = MINUTE_MS;

interface Jump {
  readonly jumpMs: number;
  /** What the clocks would show without the jump. */
  readonly fromMs: number;
  readonly committedMs: number;
}

export class ClockJumps {
  readonly #env: PurgeEnvironment;
  /**
   * The lowest value of the time minus monotonic time, with which any pending deadline was set or moved. A clock that is set back and
   * then jumps to the same wrong time again has therefore skipped nothing new.
   */
  #baseOffsetMs: number;

  constructor(env: PurgeEnvironment) {
    this.#env = env;
    this.#baseOffsetMs = this.#committedOffsetMs();
  }

  /** A grace period may have begun now. */
  sawDeadline(): void {
    this.#baseOffsetMs = Math.min(this.#baseOffsetMs, this.#committedOffsetMs());
  }

  /** Reads no record unless the clocks have jumped. False: they have jumped again meanwhile. After an error, a deadline may move twice. */
  async postponeDeadlines(): Promise<boolean> {
    const { clock, cluster, logger } = this.#env;
    const jumpMs = this.#jumpMs();
    if (jumpMs <= TOLERANCE_MS) return true;
    const offsetMs = this.#baseOffsetMs + jumpMs;
    const jump = { jumpMs, fromMs: clock.monotonicMs() + this.#baseOffsetMs, committedMs: clock.wallMs() };
    // The queue is ordered by deadline, so a postponed stream comes up again. There is at most one entry for each DELETED stream.
    const postponed = new Set<Incarnation>();
    for await (const stream of cluster.pendingPurges())
      if (!postponed.has(stream.incarnation) && (await this.#postpone(stream, jump)))
        postponed.add(stream.incarnation);
    this.#baseOffsetMs = offsetMs;
    if (postponed.size > 0)
      logger.warn(
        { jumpMs, streams: postponed.size },
        'the clock has jumped ahead, or the machine was suspended; that time does not count for grace periods',
      );
    return this.#jumpMs() <= TOLERANCE_MS;
  }

  /** False: the deadline has not moved. */
  async #postpone(stream: StreamRecord, { jumpMs, fromMs, committedMs }: Jump): Promise<boolean> {
    const { state, incarnation, tombstoneRevision, deleteLagMs: knownLagMs = 0 } = stream;
    if (state !== 'DELETED' || !reliesOnClock(stream)) return false;
    const { deleteTimeMs, purgeAfterMs } = tombstoneOf(stream);
    // The delete may have come after the jump. Its grace period begins now at the latest.
    const deleteLagMs = Math.min(knownLagMs + jumpMs, Math.ceil(committedMs - deleteTimeMs));
    if (purgeAfterMs <= fromMs || deleteLagMs <= knownLagMs) return false;
    const correction = { incarnation, tombstoneRevision, realDeleteTimeMs: undefined, deleteLagMs };
    const result = await propose(this.#env, { kind: 'correctDeleteTime', ...correction });
    // Otherwise the stream has been undeleted meanwhile.
    return result.ok && result.changed;
  }

  /** By the members' clocks, because they end a grace period even while committed time is ahead. */
  #jumpMs(): number {
    return Math.ceil(this.#committedOffsetMs() - this.#env.committedAheadMs() - this.#baseOffsetMs);
  }

  #committedOffsetMs(): number {
    return this.#env.clock.wallMs() - this.#env.clock.monotonicMs();
  }
}
