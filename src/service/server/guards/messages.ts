/** Holds, approvals, the policy and receipts: validates their requests, and converts their records to messages. */
import type { Guards } from '../../catalog/guards/state.js';
import {
  RECEIPT_RETENTION_MS_DEFAULT,
  RECEIPT_RETENTION_MS_MAX,
  RECEIPT_RETENTION_MS_MIN,
} from '../../catalog/limits.js';
import { nameViolations } from '../../catalog/names.js';
import type { PurgeReceipt } from '../../catalog/purges/receipts.js';
import { totalsOf } from '../../catalog/purges/totals.js';
import type {
  AmendReceipt,
  ApprovePurge,
  EndGracePeriod,
  Hold,
  HoldStream,
  Policy,
  RecordLateEvents,
  ReleaseHold,
  Remainder,
  SetPolicy,
  Signature,
} from '../../catalog/types.js';
import type { AmendReceiptRequest__Output } from '../../../generated/sexton/v1/AmendReceiptRequest.js';
import type { Approval__Output } from '../../../generated/sexton/v1/Approval.js';
import type { ApprovePurgeRequest__Output } from '../../../generated/sexton/v1/ApprovePurgeRequest.js';
import type { EndGracePeriodRequest__Output } from '../../../generated/sexton/v1/EndGracePeriodRequest.js';
import type { GetPolicyRequest__Output } from '../../../generated/sexton/v1/GetPolicyRequest.js';
import type { GetPolicyResponse__Output } from '../../../generated/sexton/v1/GetPolicyResponse.js';
import type { GraceEnd__Output } from '../../../generated/sexton/v1/GraceEnd.js';
import type { Hold__Output } from '../../../generated/sexton/v1/Hold.js';
import type { HoldStreamRequest__Output } from '../../../generated/sexton/v1/HoldStreamRequest.js';
import type { ListReceiptsRequest__Output } from '../../../generated/sexton/v1/ListReceiptsRequest.js';
import type { Policy__Output } from '../../../generated/sexton/v1/Policy.js';
import type { PurgeReceipt__Output } from '../../../generated/sexton/v1/PurgeReceipt.js';
import type { RecordLateEventsRequest__Output } from '../../../generated/sexton/v1/RecordLateEventsRequest.js';
import type { ReleaseHoldRequest__Output } from '../../../generated/sexton/v1/ReleaseHoldRequest.js';
import type { SetPolicyRequest__Output } from '../../../generated/sexton/v1/SetPolicyRequest.js';
import type { Consistency } from '../../node/api/calls.js';
import type { ReceiptPage, ReceiptQuery } from '../../node/api/purges-api.js';
import { unlessEmpty } from '../../../shared/absent.js';
import { isDeletedBy } from '../../../shared/vocabulary/deleter.js';
import {
  consistencyOf,
  GRACE_PERIOD,
  namePrefixOf,
  pageSizeOf,
  targetOf,
  tenantFilterOf,
  toWrite,
  type WriteRequest,
} from '../convert/common-fields.js';
import { fromEtag, toEtag } from '../convert/etag.js';
import { decodeNumber, decodePageToken, encodeNumber, encodePageToken } from '../convert/page-token.js';
import {
  type DurationBounds,
  durationMs,
  timestampMs,
  toDuration,
  toOptionalDuration,
  toTimestamp,
} from '../convert/time.js';
import { Violations } from '../convert/violations.js';

// ------------------------------------------------------------------------------------------------- requests

const RECEIPT_RETENTION: DurationBounds = {
  minMs: RECEIPT_RETENTION_MS_MIN,
  maxMs: RECEIPT_RETENTION_MS_MAX,
  text: '1 day to 10 years (3,650 days)',
};

export function fromHoldStream(request: HoldStreamRequest__Output): WriteRequest<HoldStream> {
  return toWrite({ kind: 'holdStream', ...targetOf(request), reason: request.reason }, request);
}

export function fromReleaseHold(request: ReleaseHoldRequest__Output): WriteRequest<ReleaseHold> {
  return toWrite({ kind: 'releaseHold', ...targetOf(request), reason: unlessEmpty(request.reason) }, request);
}

export function fromApprovePurge(request: ApprovePurgeRequest__Output): WriteRequest<ApprovePurge> {
  const violations = new Violations();
  const ifRevision = fromEtag(request.etag, violations);
  return toWrite({ kind: 'approvePurge', ...targetOf(request), ifRevision }, request, violations);
}

export function fromEndGracePeriod(request: EndGracePeriodRequest__Output): WriteRequest<EndGracePeriod> {
  const violations = new Violations();
  // A call that arrives late must not end the grace period of a later delete.
  if (request.etag === '' && !request.validateOnly)
    violations.add(
      'etag',
      'is required, unless validate_only is set: it identifies the delete that the request applies to',
    );
  const ifRevision = fromEtag(request.etag, violations);
  return toWrite({ kind: 'endGracePeriod', ...targetOf(request), ifRevision }, request, violations);
}

export function fromAmendReceipt(request: AmendReceiptRequest__Output): WriteRequest<AmendReceipt> {
  const { tenant, name, incarnation, deletedByNode } = request;
  const command: AmendReceipt = {
    kind: 'amendReceipt',
    tenant,
    name,
    incarnation,
    deletedByNode: deletedByNode
      ? { objects: deletedByNode.objectCount, bytes: deletedByNode.byteCount }
      : undefined,
    ...(request.nodeFinished && { nodeFinished: true }),
    // The validation of the command refuses unknown kinds, which arrive as numbers.
    mayRemain: request.mayRemain.map(
      (each: string | number) => String(each).replace(/^REMAINDER_/, '') as Remainder,
    ),
  };
  const violations = new Violations();
  if (command.mayRemain.includes('LATE_OBJECTS_KEPT'))
    violations.add('may_remain', 'must not contain LATE_OBJECTS_KEPT, which only a sweep sets');
  return toWrite(command, request, violations);
}

export function fromRecordLateEvents(
  request: RecordLateEventsRequest__Output,
): WriteRequest<RecordLateEvents> {
  const violations = new Violations();
  const { tenant, name, incarnation, tombstoneRevision, sender } = request;
  const ageMs = durationMs(request.age, 'age', GRACE_PERIOD, violations) ?? 0;
  const command: RecordLateEvents = {
    kind: 'recordLateEvents',
    tenant,
    name,
    incarnation,
    tombstoneRevision,
    ageMs,
    sender,
  };
  return toWrite(command, { requestId: '' }, violations);
}

export function fromGetPolicy(request: GetPolicyRequest__Output): Consistency {
  const violations = new Violations();
  const consistency = consistencyOf(request.consistency, violations);
  violations.throwIfAny();
  return consistency;
}

export function fromSetPolicy(request: SetPolicyRequest__Output): WriteRequest<SetPolicy> {
  const { policy, remove, removeThrowawayPrefixes, etag } = request;
  const throwawayPrefixes = policy?.throwawayPrefixes ?? [];
  const violations = new Violations();
  // A request that has lost its policy must not remove every guard.
  if (policy === null && !remove) violations.add('policy', 'is required, unless remove is set');
  if (policy !== null && remove) violations.add('policy', 'must be absent if remove is set');
  if (throwawayPrefixes.length > 0 && removeThrowawayPrefixes)
    violations.add('throwaway_prefixes', 'must be empty if remove_throwaway_prefixes is set');
  const command: SetPolicy = {
    kind: 'setPolicy',
    policy: policy === null ? undefined : policyOf(policy, violations),
    // A client of an earlier release does not know the prefixes, and must not remove them.
    ...((throwawayPrefixes.length > 0 || removeThrowawayPrefixes) && { throwawayPrefixes }),
    ifRevision: fromEtag(etag, violations),
  };
  return toWrite(command, request, violations);
}

function policyOf(policy: Policy__Output, violations: Violations): Policy {
  return {
    defaultGracePeriodMs: durationMs(
      policy.defaultGracePeriod,
      'default_grace_period',
      GRACE_PERIOD,
      violations,
    ),
    minGracePeriodMs: durationMs(policy.minGracePeriod, 'min_grace_period', GRACE_PERIOD, violations) ?? 0,
    purgesPerHourMax: policy.purgesPerHourMax,
    receiptRetentionMs:
      durationMs(policy.receiptRetention, 'receipt_retention', RECEIPT_RETENTION, violations) ??
      RECEIPT_RETENTION_MS_DEFAULT,
  };
}

export interface ListReceiptsCall {
  readonly query: Omit<ReceiptQuery, 'select'>;
  readonly matches: (receipt: PurgeReceipt) => boolean;
  readonly consistency: Consistency;
  /** '' after the last page. */
  readonly nextToken: (page: ReceiptPage) => string;
}

export function fromListReceipts(request: ListReceiptsRequest__Output): ListReceiptsCall {
  const violations = new Violations();
  const { name, principal } = request;
  const tenant = tenantFilterOf(request, violations);
  if (name !== '') violations.addAll(nameViolations(name));
  const namePrefix = namePrefixOf(request.namePrefix, violations);
  const sinceMs = timestampMs(request.since, 'since', violations);
  const untilMs = timestampMs(request.until, 'until', violations);
  const consistency = consistencyOf(request.consistency, violations);
  const pageSize = pageSizeOf(request.pageSize, violations);
  const bound = ['ListReceipts', tenant, name, namePrefix, principal, sinceMs, untilMs, consistency];
  const after = decodePageToken(request.pageToken, bound, decodeNumber, violations)?.after;
  violations.throwIfAny();
  return {
    query: { pageSize, before: after && decodeNumber(after), sinceMs, untilMs },
    matches: (receipt) =>
      (tenant === undefined || receipt.tenant === tenant) &&
      (name === '' || receipt.name === name) &&
      receipt.name.startsWith(namePrefix) &&
      (principal === '' ||
        isDeletedBy(receipt, principal) ||
        [receipt.approval?.by, receipt.graceEnd?.by].includes(principal)),
    consistency,
    nextToken: ({ next, revision }) =>
      next === undefined ? '' : encodePageToken({ revision, stage: 0, after: encodeNumber(next) }, bound),
  };
}

// -------------------------------------------------------------------------------------------------- answers

export function toHold(hold: Hold): Hold__Output {
  return { reason: hold.reason, heldBy: hold.by ?? '', holdTime: toTimestamp(hold.timeMs) };
}

export function toApproval(approval: Signature | undefined): Approval__Output | null {
  if (approval === undefined) return null;
  return { approvedBy: approval.by ?? '', approveTime: toTimestamp(approval.timeMs) };
}

export function toGraceEnd(end: Signature | undefined): GraceEnd__Output | null {
  return end === undefined ? null : { endedBy: end.by ?? '', endTime: toTimestamp(end.timeMs) };
}

export function toPolicy({
  policy,
  throwawayPrefixes = [],
}: Pick<Guards, 'policy' | 'throwawayPrefixes'>): Policy__Output | null {
  if (policy === undefined) return null;
  const { purgesPerHourMax } = policy;
  return {
    defaultGracePeriod: toOptionalDuration(policy.defaultGracePeriodMs),
    minGracePeriod: toDuration(policy.minGracePeriodMs),
    ...(purgesPerHourMax === undefined ? {} : { purgesPerHourMax }),
    receiptRetention: toDuration(policy.receiptRetentionMs),
    throwawayPrefixes: [...throwawayPrefixes],
    etag: toEtag(policy.revision),
    updatedBy: policy.by ?? '',
    updateTime: toTimestamp(policy.timeMs),
  };
}

export function toPolicyAnswer(guards: Guards): GetPolicyResponse__Output {
  return {
    policy: toPolicy(guards),
    heldStreams: guards.heldStreams,
    awaitingApproval: countAwaitingApproval(guards),
  };
}

export function countAwaitingApproval({ awaitingApproval }: Guards): number {
  return awaitingApproval.reduce((sum, { streams }) => sum + streams, 0);
}

export function toReceipt(receipt: PurgeReceipt): PurgeReceipt__Output {
  return {
    ...receipt,
    ...totalsOf(receipt),
    createdBy: receipt.createdBy ?? '',
    createTime: toTimestamp(receipt.createTimeMs),
    deletedBy: receipt.deletedBy ?? '',
    deleteNote: receipt.deleteNote ?? '',
    deleteTime: toTimestamp(receipt.deleteTimeMs),
    gracePeriod: toDuration(receipt.gracePeriodMs),
    approval: toApproval(receipt.approval),
    graceEnd: toGraceEnd(receipt.graceEnd),
    drainTime: toTimestamp(receipt.drainTimeMs),
    purgeTime: toTimestamp(receipt.purgeTimeMs),
    mayRemain: receipt.mayRemain.map((remainder) => `REMAINDER_${remainder}` as const),
    lateObjectsDeleted: receipt.sweep.objectsFound,
    lateBytesDeleted: receipt.sweep.bytesFound,
    sweeps: receipt.sweep.done,
  };
}
