/** The fields that a stream's record has from a certain state on, for callers that know the state. Any other state is a bug. */
import { assert, assertDefined } from '../../../shared/assert.js';
import type { Revision, StreamRecord } from '../types.js';

/** For a stream that is not ACTIVE. */
export function tombstoneOf({ deleteTimeMs, purgeAfterMs }: StreamRecord): {
  readonly deleteTimeMs: number;
  readonly purgeAfterMs: number;
} {
  assert(deleteTimeMs !== undefined && purgeAfterMs !== undefined, 'the stream has no tombstone');
  return { deleteTimeMs, purgeAfterMs };
}

/**
 * For a stream that is not ACTIVE: the end of its grace period before any hold moved it. A cluster that a restore has replaced may have
 * released the hold at another time, but has not begun the purge earlier. The exception is an admin who ended the grace period after the
 * backup. The stream is then DELETED in the backup, and any object from after its delete stops it (`mayHaveLostUndelete`).
 */
export function firstDeadlineOf(stream: StreamRecord): number {
  return tombstoneOf(stream).purgeAfterMs - (stream.postponedMs ?? 0);
}

/** The fields that move the deadline of a DELETED stream later, and keep its first deadline. */
export function postponedBy(
  stream: StreamRecord,
  delayMs: number,
): Pick<StreamRecord, 'purgeAfterMs' | 'postponedMs'> {
  return {
    purgeAfterMs: tombstoneOf(stream).purgeAfterMs + delayMs,
    postponedMs: (stream.postponedMs ?? 0) + delayMs,
  };
}

/** By how much outages and wrong clocks have moved the deadline. */
export function postponedByLeaderMs({ deleteLagMs = 0, extendedMs = 0 }: StreamRecord): number {
  return deleteLagMs + extendedMs;
}

/** For a stream that is DRAINING. */
export function drainRevisionOf({ drainRevision }: StreamRecord): Revision {
  return assertDefined(drainRevision, 'the stream has not begun to drain');
}

/** For a stream that is PURGED. */
export function purgeEndOf({ purgeTimeMs, reusableAfterMs }: StreamRecord): {
  readonly purgeTimeMs: number;
  readonly reusableAfterMs: number;
} {
  assert(purgeTimeMs !== undefined && reusableAfterMs !== undefined, 'the stream is not purged');
  return { purgeTimeMs, reusableAfterMs };
}

/** An admin who has ended the grace period, or chosen none, does not rely on any clock. */
export function reliesOnClock(stream: StreamRecord): boolean {
  const { deleteTimeMs, purgeAfterMs } = tombstoneOf(stream);
  return purgeAfterMs > deleteTimeMs && stream.graceEnd === undefined;
}

/** Whether an operator has ever discarded new writes. The answer can end during the purge, but its part about dot folders stays. */
export function wasDiscarded({ purge }: StreamRecord): boolean {
  return purge.discardNewWrites || purge.discardsDotFolders === true;
}
