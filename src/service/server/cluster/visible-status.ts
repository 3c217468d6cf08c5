/** What a principal with limits sees of a status. It sees nothing of other streams. */
import type { StreamLimits } from '../../access/roles.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { PurgeSummary__Output } from '../../../generated/sexton/v1/PurgeSummary.js';
import type { ResponseOf } from '../../../rpc/methods.js';
import { describeAlarm } from '../../../shared/vocabulary/alarm-table.js';

/** `kind` is spelled with or without `ALARM_KIND_`. */
export function withVisibleAlarms<
  Status extends { readonly alarms?: readonly { readonly kind?: string | number }[] },
>(limits: StreamLimits | undefined, status: Status): Status {
  if (limits === undefined) return status;
  const alarms = status.alarms?.map((alarm) =>
    describeAlarm(String(alarm.kind).replace('ALARM_KIND_', '')).mayNameStreams
      ? {
          ...alarm,
          message: 'the details of this alarm are hidden, because your access is limited to some streams',
        }
      : alarm,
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
