/**
 * Raises PURGE_OVERDUE when the extensions of a grace period have added up. It follows from the catalog alone, so a leader that
 * keeps restarting raises it at once.
 */
import { postponedByLeaderMs, reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { endGraceCommand } from '../../../shared/vocabulary/extended-grace.js';
import { inQuotes, qualifiedName } from '../../../shared/text.js';
import { HOUR_MS } from '../../../shared/time-units.js';
import type { AlarmView } from '../api/alarm.js';

/** A restart of every member, one after the other, delays a purge by less than this. */
const LATE_AFTER_MS = HOUR_MS;

/** `queued`: the streams that no guard stops. `nowMs`: by the members' clocks. */
export function extendedPurgeAlarms(queued: readonly StreamRecord[], nowMs: number): readonly AlarmView[] {
  const [first, ...others] = queued.filter((stream) => isLate(stream, nowMs));
  if (first === undefined) return [];
  const more = others.length > 0 ? `. 'sexton purge list' shows ${others.length} more with an extension` : '';
  const message =
    `the purge of ${qualifiedName(first)} was due at ${new Date(unextendedDeadlineOf(first)).toISOString()}, but ` +
    `${extensionText(first)}. Otherwise it ends by itself, unless the leader restarts again${more}`;
  return [{ kind: 'PURGE_OVERDUE', memberId: undefined, message, raisedMs: undefined, hasLasted: true }];
}

/** For a stream whose deadline the leader has moved. */
export function extensionText(stream: StreamRecord): string {
  const causes = [
    stream.extendedMs !== undefined && 'the cluster was down or its leader has restarted',
    stream.deleteLagMs !== undefined &&
      'a clock was wrong (or, below feature level 47, the cluster was down)',
  ].filter((cause) => cause !== false);
  const until = new Date(tombstoneOf(stream).purgeAfterMs).toISOString();
  // A start with a clock that is ahead looks like an outage.
  return (
    `the grace period is extended until ${until}, because ${causes.join(', and ')}. Check the clocks. ` +
    `If the whole grace period has really passed, an admin who did not delete the stream can end the wait with ${inQuotes(endGraceCommand(stream))}`
  );
}

/** After the extended deadline the purge waits for something else, which has its own alarm. */
function isLate(stream: StreamRecord, nowMs: number): boolean {
  if (stream.state !== 'DELETED' || !reliesOnClock(stream)) return false;
  return nowMs >= unextendedDeadlineOf(stream) + LATE_AFTER_MS && nowMs < tombstoneOf(stream).purgeAfterMs;
}

/** A person has chosen the time of a hold, so that does not count as a delay. */
function unextendedDeadlineOf(stream: StreamRecord): number {
  return tombstoneOf(stream).purgeAfterMs - postponedByLeaderMs(stream);
}
