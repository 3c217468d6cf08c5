/** Checks the requests about holds, approvals, the policy and receipts, and converts them to the node's types. */
import {
  RECEIPT_RETENTION_MS_DEFAULT,
  RECEIPT_RETENTION_MS_MAX,
  RECEIPT_RETENTION_MS_MIN,
} from '../../catalog/limits.js';
import { nameViolations } from '../../catalog/names.js';
import type { PurgeReceipt } from '../../catalog/purges/receipts.js';
import type {
  AmendReceipt,
  ApprovePurge,
  HoldStream,
  Policy,
  ReleaseHold,
  Remainder,
  SetPolicy,
} from '../../catalog/types.js';
import type { AmendReceiptRequest__Output } from '../../generated/sexton/v1/AmendReceiptRequest.js';
import type { ApprovePurgeRequest__Output } from '../../generated/sexton/v1/ApprovePurgeRequest.js';
import type { GetPolicyRequest__Output } from '../../generated/sexton/v1/GetPolicyRequest.js';
import type { HoldStreamRequest__Output } from '../../generated/sexton/v1/HoldStreamRequest.js';
import type { ListReceiptsRequest__Output } from '../../generated/sexton/v1/ListReceiptsRequest.js';
import type { Policy__Output } from '../../generated/sexton/v1/Policy.js';
import type { ReleaseHoldRequest__Output } from '../../generated/sexton/v1/ReleaseHoldRequest.js';
import type { SetPolicyRequest__Output } from '../../generated/sexton/v1/SetPolicyRequest.js';
import type { Consistency } from '../../node/api/calls.js';
import type { ReceiptPage, ReceiptQuery } from '../../node/api/purges-api.js';
import { unlessZero } from '../../shared/absent.js';
import { BinaryReader, BinaryWriter } from '../../shared/binary.js';
import { consistencyOf, namePrefixOf, pageSizeOf, tenantFilterOf } from '../convert/common-fields.js';
import { decodePageToken, encodePageToken } from '../convert/page-token.js';
import { type DurationBounds, durationMs, timestampMs } from '../convert/time.js';
import { Checks } from '../convert/violations.js';
import { fromEtag } from '../streams/etag.js';
import { finish, GRACE_PERIOD, type WriteRequest } from '../streams/requests.js';

const RECEIPT_RETENTION: DurationBounds = {
  minMs: RECEIPT_RETENTION_MS_MIN,
  maxMs: RECEIPT_RETENTION_MS_MAX,
  text: '1 day to 10 years (3,650 days)',
};

export function fromHoldStream(request: HoldStreamRequest__Output): WriteRequest<HoldStream> {
  const { tenant, name, incarnation, reason, requestId, validateOnly } = request;
  const command: HoldStream = {
    kind: 'holdStream',
    tenant,
    name,
    incarnation: unlessZero(incarnation),
    reason,
  };
  return finish(command, requestId, validateOnly, new Checks());
}

export function fromReleaseHold(request: ReleaseHoldRequest__Output): WriteRequest<ReleaseHold> {
  const { tenant, name, incarnation, requestId, validateOnly } = request;
  const command: ReleaseHold = { kind: 'releaseHold', tenant, name, incarnation: unlessZero(incarnation) };
  return finish(command, requestId, validateOnly, new Checks());
}

export function fromApprovePurge(request: ApprovePurgeRequest__Output): WriteRequest<ApprovePurge> {
  const checks = new Checks();
  const { tenant, name, incarnation, requestId, validateOnly } = request;
  const command: ApprovePurge = {
    kind: 'approvePurge',
    tenant,
    name,
    incarnation: unlessZero(incarnation),
    ifRevision: fromEtag(request.etag, checks),
  };
  return finish(command, requestId, validateOnly, checks);
}

export function fromAmendReceipt(request: AmendReceiptRequest__Output): WriteRequest<AmendReceipt> {
  const { tenant, name, incarnation, deletedByNode, requestId } = request;
  const command: AmendReceipt = {
    kind: 'amendReceipt',
    tenant,
    name,
    incarnation,
    deletedByNode: deletedByNode
      ? { objects: deletedByNode.objectCount, bytes: deletedByNode.byteCount }
      : undefined,
    // The check of the command refuses unknown kinds, which arrive as numbers.
    mayRemain: request.mayRemain.map(
      (each: string | number) => String(each).replace(/^REMAINDER_/, '') as Remainder,
    ),
  };
  return finish(command, requestId, false, new Checks());
}

export function fromGetPolicy(request: GetPolicyRequest__Output): Consistency {
  const checks = new Checks();
  const consistency = consistencyOf(request.consistency, checks);
  checks.throwIfAny();
  return consistency;
}

export function fromSetPolicy({
  policy,
  remove,
  etag,
  requestId,
}: SetPolicyRequest__Output): WriteRequest<SetPolicy> {
  const checks = new Checks();
  // A request that has lost its policy must not remove every guard.
  if (policy === null && !remove) checks.add('policy', 'is required, unless remove is set');
  if (policy !== null && remove) checks.add('policy', 'must be absent together with remove');
  const command: SetPolicy = {
    kind: 'setPolicy',
    policy: policy === null ? undefined : policyOf(policy, checks),
    ifRevision: fromEtag(etag, checks),
  };
  return finish(command, requestId, false, checks);
}

function policyOf(policy: Policy__Output, checks: Checks): Policy {
  return {
    defaultGracePeriodMs: durationMs(policy.defaultGracePeriod, 'default_grace_period', GRACE_PERIOD, checks),
    minGracePeriodMs: durationMs(policy.minGracePeriod, 'min_grace_period', GRACE_PERIOD, checks) ?? 0,
    purgesPerHourMax: policy.purgesPerHourMax,
    receiptRetentionMs:
      durationMs(policy.receiptRetention, 'receipt_retention', RECEIPT_RETENTION, checks) ??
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
  const checks = new Checks();
  const { name, principal } = request;
  const tenant = tenantFilterOf(request, checks);
  if (name !== '') checks.addAll(nameViolations(name));
  const namePrefix = namePrefixOf(request.namePrefix, checks);
  const sinceMs = timestampMs(request.since, 'since', checks);
  const untilMs = timestampMs(request.until, 'until', checks);
  const consistency = consistencyOf(request.consistency, checks);
  const pageSize = pageSizeOf(request.pageSize, checks);
  const bound = ['ListReceipts', tenant, name, namePrefix, principal, sinceMs, untilMs, consistency];
  const after = decodePageToken(request.pageToken, bound, decodeNumber, checks)?.after;
  checks.throwIfAny();
  return {
    query: { pageSize, before: after && decodeNumber(after), sinceMs, untilMs },
    matches: (receipt) =>
      (tenant === undefined || receipt.tenant === tenant) &&
      (name === '' || receipt.name === name) &&
      receipt.name.startsWith(namePrefix) &&
      (principal === '' || receipt.deletedBy === principal || receipt.approval?.by === principal),
    consistency,
    nextToken: ({ next, revision }) =>
      next === undefined
        ? ''
        : encodePageToken({ revision, stage: 0, after: new BinaryWriter().varint(next).finish() }, bound),
  };
}

function decodeNumber(bytes: Uint8Array): number {
  const reader = new BinaryReader(bytes);
  const number = reader.varint();
  reader.end();
  return number;
}
