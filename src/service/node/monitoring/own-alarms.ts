/**
 * The alarms of a member about itself. Its own status shows them, and its reports carry them to the other members
 * (`peer-reports.ts`), so that every leader shows them too. A new alarm of the process only has to be in `processAlarms`.
 */
import type { MemberId } from '../../raft/types.js';
import { worstFirst } from '../../../shared/vocabulary/alarm-table.js';
import type { ReportedAlarm } from '../../transport/transport.js';
import { ALARM_KINDS, type AlarmView, type ProcessAlarm } from '../api/alarm.js';

/** `found`: the alarms of this member's monitors, which may be about other members too. */
export function ownAlarms(
  memberId: MemberId,
  found: readonly AlarmView[],
  ofProcess: readonly ProcessAlarm[] = [],
): readonly AlarmView[] {
  return worstFirst([
    ...found.filter((alarm) => alarm.memberId === memberId),
    ...ofProcess.map(({ kind, message }) => ({
      kind,
      memberId,
      message: `member ${memberId}: ${message}`,
      raisedMs: undefined,
    })),
  ]);
}

/** An alarm that another member has reported. The kind of a newer version is lost, but its message is still shown. */
export function fromReport(memberId: MemberId, { kind, message }: ReportedAlarm): AlarmView {
  const known = ALARM_KINDS.find((each) => each === kind);
  return known === undefined
    ? { kind: 'UNSPECIFIED', memberId, message: `${kind}: ${message}`, raisedMs: undefined }
    : { kind: known, memberId, message, raisedMs: undefined };
}
