/** Converts holds, approvals, the policy and receipts from catalog records to messages. */
import type { PolicyRecord, Guards } from '../../catalog/guards/state.js';
import type { PurgeReceipt } from '../../catalog/purges/receipts.js';
import type { Hold, Signature } from '../../catalog/types.js';
import type { Approval__Output } from '../../generated/sexton/v1/Approval.js';
import type { GetPolicyResponse } from '../../generated/sexton/v1/GetPolicyResponse.js';
import type { Hold__Output } from '../../generated/sexton/v1/Hold.js';
import type { Policy } from '../../generated/sexton/v1/Policy.js';
import type { PurgeReceipt as WireReceipt } from '../../generated/sexton/v1/PurgeReceipt.js';
import { toDuration, toTimestamp } from '../convert/time.js';
import { toEtag } from '../streams/etag.js';

export function toHold(hold: Hold | undefined): Hold__Output | null {
  if (hold === undefined) return null;
  return { reason: hold.reason, heldBy: hold.by ?? '', holdTime: toTimestamp(hold.timeMs) };
}

export function toApproval(approval: Signature | undefined): Approval__Output | null {
  if (approval === undefined) return null;
  return { approvedBy: approval.by ?? '', approveTime: toTimestamp(approval.timeMs) };
}

export function toPolicy(policy: PolicyRecord | undefined): Policy | null {
  if (policy === undefined) return null;
  const { defaultGracePeriodMs, purgesPerHourMax } = policy;
  return {
    defaultGracePeriod: defaultGracePeriodMs === undefined ? null : toDuration(defaultGracePeriodMs),
    minGracePeriod: toDuration(policy.minGracePeriodMs),
    ...(purgesPerHourMax === undefined ? {} : { purgesPerHourMax }),
    receiptRetention: toDuration(policy.receiptRetentionMs),
    etag: toEtag(policy.revision),
    updatedBy: policy.by ?? '',
    updateTime: toTimestamp(policy.timeMs),
  };
}

export function toPolicyAnswer(guards: Guards): GetPolicyResponse {
  return {
    policy: toPolicy(guards.policy),
    heldStreams: guards.heldStreams,
    awaitingApproval: countAwaitingApproval(guards),
  };
}

export function countAwaitingApproval({ awaitingApproval }: Guards): number {
  return awaitingApproval.reduce((sum, { streams }) => sum + streams, 0);
}

export function toReceipt(receipt: PurgeReceipt): WireReceipt {
  return {
    tenant: receipt.tenant,
    name: receipt.name,
    incarnation: receipt.incarnation,
    prefix: receipt.prefix,
    createdBy: receipt.createdBy ?? '',
    createTime: toTimestamp(receipt.createTimeMs),
    deletedBy: receipt.deletedBy ?? '',
    deleteTime: toTimestamp(receipt.deleteTimeMs),
    gracePeriod: toDuration(receipt.gracePeriodMs),
    approval: toApproval(receipt.approval),
    drainTime: toTimestamp(receipt.drainTimeMs),
    purgeTime: toTimestamp(receipt.purgeTimeMs),
    objectsDeleted: receipt.objectsDeleted,
    versionsDeleted: receipt.versionsDeleted,
    bytesDeleted: receipt.bytesDeleted,
    uploadsAborted: receipt.uploadsAborted,
    countsExact: receipt.countsExact,
    discardedNewWrites: receipt.discardedNewWrites,
    mayRemain: receipt.mayRemain.map((remainder) => `REMAINDER_${remainder}` as const),
    lateObjectsDeleted: receipt.sweep.objectsFound,
    lateBytesDeleted: receipt.sweep.bytesFound,
    sweeps: receipt.sweep.done,
  };
}
