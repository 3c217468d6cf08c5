/** Alarms about deletes that a guard has stopped or delayed, or that are more urgent than usual. They begin with the delete, and name who ordered it. */
import type { Guards, PrincipalCount } from '../../catalog/guards/state.js';
import type { AlarmKind, AlarmView } from '../api/alarm.js';

export function guardAlarms(
  { awaitingApproval, gracePeriodRaised }: Guards,
  shortGrace: readonly PrincipalCount[] = [],
): AlarmView[] {
  return [
    ...alarmAbout(
      'PURGES_AWAIT_APPROVAL',
      awaitingApproval,
      "over the policy's budget, and not purged until approved",
    ),
    ...alarmAbout(
      'GRACE_PERIOD_RAISED',
      gracePeriodRaised,
      "deleted with a grace period below the policy's minimum, which applies instead",
    ),
    ...alarmAbout('GRACE_PERIOD_SHORT', shortGrace, "deleted with a grace period below the policy's default"),
  ];
}

function alarmAbout(kind: AlarmKind, counts: readonly PrincipalCount[], what: string): AlarmView[] {
  if (counts.length === 0) return [];
  const total = counts.reduce((sum, { streams }) => sum + streams, 0);
  const principals = counts
    .toSorted((a, b) => b.streams - a.streams)
    .map(
      ({ principal, streams }) => `${streams} deleted by ${principal === '' ? 'unnamed callers' : principal}`,
    );
  const message =
    `${total === 1 ? '1 stream is' : `${total} streams are`} ${what} (${principals.join(', ')}): ` +
    'undelete what was deleted by mistake, and have an admin approve the rest';
  return [{ kind, memberId: undefined, message, raisedMs: undefined }];
}
