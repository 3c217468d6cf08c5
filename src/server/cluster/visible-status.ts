/** What a principal with limits sees of a status. It sees nothing of other streams. */
import type { StreamLimits } from '../../access/roles.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { PurgeSummary__Output } from '../../generated/sexton/v1/PurgeSummary.js';
import type { AlarmKind } from '../../node/api/alarm.js';
import type { ResponseOf } from '../../rpc/methods.js';

/** Alarms about members, clocks and the store. The text of any other kind, also of a future one, may name streams or principals. */
const NAMELESS_ALARMS: ReadonlySet<string> = new Set<AlarmKind>([
  'COMMITTED_ENTRIES_LOST',
  'DIGEST_MISMATCH',
  'TIME_UNKNOWN',
  'NO_FAULT_TOLERANCE',
  'MEMBER_UNREACHABLE',
  'MEMBERS_DISCONNECTED',
  'DISK_NEARLY_FULL',
  'STORAGE_NOT_READY',
  'MEMBER_WITHOUT_STORE',
  'FOREIGN_MARKER',
  'PURGES_PAUSED_AFTER_RESTORE',
  'PURGES_STOPPED',
  'COMMITTED_TIME_AHEAD',
  'CLOCK_OFFSET',
  'INSECURE',
]);

/** `kind` is spelled with or without `ALARM_KIND_`. */
export function withVisibleAlarms<
  Status extends { readonly alarms?: readonly { readonly kind?: string | number }[] },
>(limits: StreamLimits | undefined, status: Status): Status {
  if (limits === undefined) return status;
  const alarms = status.alarms?.map((alarm) =>
    NAMELESS_ALARMS.has(String(alarm.kind).replace('ALARM_KIND_', ''))
      ? alarm
      : {
          ...alarm,
          message: 'the details of this alarm are hidden, because your access is limited to some streams',
        },
  );
  return { ...status, alarms };
}

/** The reason for a pause of all purges may name any stream. */
export function visiblePurgeSummary(
  limits: StreamLimits | undefined,
  summary: PurgeSummary__Output,
): PurgeSummary__Output {
  return limits === undefined ? summary : { ...summary, clusterPause: null };
}

export function visibleLeaderStatus(
  limits: StreamLimits,
  status: ResponseOf<'GetLeaderStatus'>,
): ResponseOf<'GetLeaderStatus'> {
  const next = status.nextPurge?.stream;
  return withVisibleAlarms(limits, {
    ...status,
    purges: status.purges && visiblePurgeSummary(limits, status.purges),
    nextPurge: !next || isInScope(limits, next) ? status.nextPurge : null,
  });
}
