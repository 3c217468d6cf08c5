/** ListHistory: validates the request, and converts the histories to messages. */
import { nameViolations, tenantViolations } from '../../catalog/names.js';
import { describeName } from '../../catalog/refusals.js';
import type { History__Output } from '../../../generated/sexton/v1/History.js';
import type { History, PurgesApi } from '../../node/api/purges-api.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import { SextonError } from '../../../shared/errors.js';
import { consistencyOf, pageSizeOf, safeInteger, targetOf } from '../convert/common-fields.js';
import { decodeNumber, decodePageToken, encodeNumber, encodePageToken } from '../convert/page-token.js';
import { toTimestamp } from '../convert/time.js';
import { Violations } from '../convert/violations.js';
import type { Caller } from '../grpc/call-scope.js';
import { toPolicy } from './messages.js';

export async function listHistory(
  purges: Pick<PurgesApi, 'listHistory'>,
  request: RequestOf<'ListHistory'>,
  caller: Caller,
): Promise<ResponseOf<'ListHistory'>> {
  const violations = new Violations();
  const { target } = request;
  if (target) {
    violations.addAll(tenantViolations(target.tenant));
    violations.addAll(nameViolations(target.name, 'unicode', 'target.name'));
    safeInteger(target.incarnation, 'target.incarnation', violations);
  }
  const stream = target ? targetOf(target) : undefined;
  const consistency = consistencyOf(request.consistency, violations);
  const pageSize = pageSizeOf(request.pageSize, violations);
  const bound = ['ListHistory', stream, consistency];
  const position = decodePageToken(request.pageToken, bound, decodeNumber, violations)?.after;
  violations.throwIfAny();

  const after = position && decodeNumber(position);
  const { histories, next } = await purges.listHistory({ stream, pageSize, after }, consistency, caller);
  if (stream !== undefined && histories.length === 0 && (after ?? next) === undefined) {
    const which = stream.incarnation === undefined ? '' : ` with incarnation ${stream.incarnation}`;
    throw new SextonError(
      'STREAM_NOT_FOUND',
      `there is no history of a stream ${describeName(stream)}${which}`,
    );
  }
  return {
    histories: histories.map(toHistory),
    nextPageToken:
      next === undefined ? '' : encodePageToken({ revision: 0, stage: 0, after: encodeNumber(next) }, bound),
  };
}

export function toHistory({
  incarnation = 0,
  decisions,
  droppedCount,
  beginTimeMs,
}: History): History__Output {
  return {
    incarnation,
    decisions: decisions.map(
      ({ kind, revision, timeMs, by = '', note = '', reason = '', policy, throwawayPrefixes }) => ({
        kind: `DECISION_KIND_${kind}`,
        revision,
        decideTime: toTimestamp(timeMs),
        decidedBy: by,
        note,
        reason,
        policy: toPolicy({ policy: policy && { ...policy, by, timeMs, revision }, throwawayPrefixes }),
      }),
    ),
    droppedCount,
    beginTime: toTimestamp(beginTimeMs),
  };
}
