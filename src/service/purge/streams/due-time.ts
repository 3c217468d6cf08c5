/**
 * Decides when a stream's purge may be worked on, from its record alone. It is pure: the scheduler calls it for records from
 * scans and from events, and both get the same answer.
 */
import { purgeObstacleOf } from '../../catalog/guards/rules.js';
import type { StreamRecord } from '../../catalog/types.js';

/**
 * P5: streams that have failed before wait in a separate queue, so that any number of them leaves capacity for the others.
 */
export type Lane = 'fresh' | 'retry';

export type DueTime =
  | { readonly kind: 'now'; readonly lane: Lane }
  /** Not before this wall-clock time. */
  | { readonly kind: 'at'; readonly timeMs: number }
  /** Another event must change the record first. */
  | { readonly kind: 'never' };

export interface DueTimeContext {
  /** The leader's wall clock. The catalog checks `purge_after` again by the time of the log entry. */
  readonly nowMs: number;
  /** See `PurgeCluster.noteSessionWait`. It is called only for a stream whose grace period is over. */
  readonly noteSessionWait: (stream: StreamRecord) => boolean;
  /** How soon to ask again about a stream that waits for sessions. */
  readonly barrierPollMs: number;
  /**
   * No backoff is longer than this. A next attempt further away was stamped by a leader whose clock ran ahead: it is due
   * now.
   */
  readonly longestBackoffMs: number;
}

const NEVER: DueTime = { kind: 'never' };

export function dueTimeOf(stream: StreamRecord, context: DueTimeContext): DueTime {
  const { nowMs } = context;
  if (purgeObstacleOf(stream) !== undefined) return NEVER;
  const nextPoll: DueTime = { kind: 'at', timeMs: nowMs + context.barrierPollMs };
  switch (stream.state) {
    case 'ACTIVE':
    case 'PURGED':
      return NEVER;
    case 'DELETED':
      if (stream.purgeAfterMs !== undefined && stream.purgeAfterMs > nowMs)
        return { kind: 'at', timeMs: stream.purgeAfterMs };
      return context.noteSessionWait(stream) ? nextPoll : { kind: 'now', lane: 'fresh' };
    case 'PURGING': {
      const { phase, nextAttemptTimeMs } = stream.purge;
      if (context.noteSessionWait(stream)) return nextPoll;
      const failedBefore = phase === 'RETRYING' || phase === 'BLOCKED';
      if (failedBefore && nextAttemptTimeMs !== undefined) {
        const waitMs = nextAttemptTimeMs - nowMs;
        if (waitMs > 0 && waitMs <= context.longestBackoffMs)
          return { kind: 'at', timeMs: nextAttemptTimeMs };
      }
      return { kind: 'now', lane: failedBefore ? 'retry' : 'fresh' };
    }
  }
}
