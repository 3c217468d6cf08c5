/** Converts the messages of the policy and of receipts. The rules are those of `streams.ts`. */
import type { Policy as WirePolicy, Policy__Output } from '../../generated/sexton/v1/Policy.js';
import type { PurgeReceipt__Output } from '../../generated/sexton/v1/PurgeReceipt.js';
import { invalidArgument } from '../../shared/errors.js';
import { within } from '../options.js';
import type { Policy, PolicyRules, PurgeReceipt, Remainder } from '../types.js';
import { TEN_YEARS_MS } from './requests.js';
import { durationMs, enumName, timeMs, toApproval, wireDuration } from './streams.js';

const REMAINDERS: readonly Remainder[] = [
  'REPLICAS',
  'SOFT_DELETED_COPIES',
  'REPLICAS_NOT_CHECKED',
  'SOFT_DELETE_NOT_CHECKED',
  'LATE_OBJECTS_NOT_CHECKED',
  'UNLISTED_UPLOADS',
  'PARSEABLE_FIELD_STATS',
  'NEW_INCARNATION',
  'STAGED_EVENTS',
  'HOT_TIER',
];

/** Throws INVALID_ARGUMENT for a value that the message cannot represent. */
export function wirePolicy(rules: PolicyRules): WirePolicy {
  const period = (field: string, ms: number | undefined) =>
    ms === undefined ? null : wireDuration(within(field, ms, 0, TEN_YEARS_MS));
  const { purgesPerHourMax } = rules;
  // Protobuf would turn -1 into a budget of four thousand million.
  if (purgesPerHourMax !== undefined && purgesPerHourMax >>> 0 !== purgesPerHourMax)
    throw invalidArgument(
      'purges_per_hour_max',
      `${purgesPerHourMax} is not a whole number from 0 to 4294967295`,
    );
  return {
    defaultGracePeriod: period('default_grace_period', rules.defaultGracePeriodMs),
    minGracePeriod: period('min_grace_period', rules.minGracePeriodMs),
    receiptRetention: period('receipt_retention', rules.receiptRetentionMs),
    ...(purgesPerHourMax === undefined ? {} : { purgesPerHourMax }),
  };
}

export function toPolicy(wire: Policy__Output | null): Policy | undefined {
  if (!wire) return undefined;
  return {
    defaultGracePeriodMs: durationMs(wire.defaultGracePeriod),
    minGracePeriodMs: durationMs(wire.minGracePeriod),
    purgesPerHourMax: wire.purgesPerHourMax,
    receiptRetentionMs: durationMs(wire.receiptRetention),
    etag: wire.etag,
    updatedBy: wire.updatedBy,
    updateTimeMs: timeMs(wire.updateTime),
  };
}

export function toReceipt(wire: PurgeReceipt__Output): PurgeReceipt {
  return {
    tenant: wire.tenant,
    name: wire.name,
    incarnation: wire.incarnation,
    prefix: wire.prefix,
    createdBy: wire.createdBy,
    deletedBy: wire.deletedBy,
    createTimeMs: timeMs(wire.createTime),
    deleteTimeMs: timeMs(wire.deleteTime),
    gracePeriodMs: durationMs(wire.gracePeriod),
    approval: toApproval(wire.approval),
    drainTimeMs: timeMs(wire.drainTime),
    purgeTimeMs: timeMs(wire.purgeTime),
    objectsDeleted: wire.objectsDeleted,
    versionsDeleted: wire.versionsDeleted,
    bytesDeleted: wire.bytesDeleted,
    uploadsAborted: wire.uploadsAborted,
    countsExact: wire.countsExact,
    discardedNewWrites: wire.discardedNewWrites,
    mayRemain: wire.mayRemain.map((each) => enumName(each, 'REMAINDER_', REMAINDERS) ?? 'UNKNOWN'),
    lateObjectsDeleted: wire.lateObjectsDeleted,
    lateBytesDeleted: wire.lateBytesDeleted,
    sweeps: wire.sweeps,
  };
}
