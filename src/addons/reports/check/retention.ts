/** Judges the retention policy of a stream, and the days that it should have deleted. */
import type { Day } from '../../../service/bucket-layout/live-format.js';
import { RETENTION_DAYS_MAX } from '../../../service/bucket-layout/suspended-retention.js';
import { HOUR_MS } from '../../../shared/time-units.js';
import { hasObjects, type DayListing } from './day-listing.js';
import type { CheckMemo } from './findings.js';
import { currentObject, writtenMs, type CheckContext } from './metadata-reader.js';
import { daysOf, readSnapshot, type Snapshots } from './snapshots.js';

/** The clock of the node that runs retention may differ from the store's by this much. */
export const WRITER_SKEW_MS = HOUR_MS;

type Policy = CheckMemo['retention'];
/** The days of retention that were seen during the check, or by the one before. Undefined: no policy. */
export type Policies = readonly (number | undefined)[];

/** Returns the policy to remember. Throws ListingFailed. */
export async function judgePolicy(
  context: CheckContext,
  { policy }: Pick<Snapshots, 'policy'>,
  previous: Policy,
  isHeld: boolean,
): Promise<Policy> {
  const retention = policy?.retention ?? 'absent';
  const key = context.prefix + context.format.snapshots.policyKey;
  const file = { key, sizeBytes: policy?.file.sizeBytes ?? 0 };
  if (retention === 'off') return undefined;
  if (retention === 'absent') {
    if (previous !== undefined) context.report.add({ kind: 'RETENTION_LOST', file });
    return previous && { days: previous.days, lostMs: previous.lostMs ?? context.storeNowMs() };
  }
  const { days } = retention;
  if (isHeld && days < RETENTION_DAYS_MAX) context.report.add({ kind: 'RETENTION_ON_HOLD', file });
  if (previous?.days === days && previous.sinceMs !== undefined) return previous;
  // The listing came before the read, so its time may belong to an earlier policy.
  return { days, sinceMs: Math.min(await writtenMs(context, file.key), context.storeNowMs()) };
}

/** Reports an overdue day. Throws ListingFailed. */
export async function judgeAge(
  context: CheckContext,
  listing: DayListing,
  policy: Policy,
  snapshots: Snapshots,
): Promise<void> {
  if (policy?.sinceMs === undefined) return;
  const { format, prefix, report, settledMs } = context;
  const { day, objects, bytes, newestMs } = listing;
  const lastRunMs = settledMs - format.retentionPeriodMs;
  if (!isOverdue(context, day, policy.days)) return;
  const hasSurvivedRun = policy.sinceMs < lastRunMs && newestMs < lastRunMs;
  const awaitsRepair = listing.data.size + listing.manifests.size === 0;
  if (!hasSurvivedRun && awaitsRepair) return;
  // The listing may be older than the policy.
  if (!(await hasObjects(context, day))) return;
  // The remedy deletes the day, and the policy may have been extended since it was read.
  const latestDays = await latestPolicy(context, snapshots);
  if (typeof latestDays !== 'number' || !isOverdue(context, day, latestDays)) return;
  const file = { key: prefix + format.folderOf(day), sizeBytes: bytes };
  report.add({ kind: hasSurvivedRun ? 'RETENTION_STALLED' : 'PAST_RETENTION', day, file, objects });
}

/** Whether the day has been expired for longer than the time between two runs. */
export function isOverdue({ format, settledMs }: CheckContext, day: Day, retentionDays: number): boolean {
  return format.expiryMs(day, retentionDays) <= settledMs - format.retentionPeriodMs;
}

/** Whether a run under one of these policies may have begun to delete the day by `timeMs`. */
export function mayBeExpired(
  context: CheckContext,
  day: Day,
  policies: Policies,
  timeMs = context.storeNowMs(),
): boolean {
  const latestMs = timeMs + WRITER_SKEW_MS;
  return policies.some((days) => days !== undefined && context.format.expiryMs(day, days) <= latestMs);
}

/**
 * The days of the policy that an earlier check saw, if a node may still be applying it to this day. A node keeps a policy that
 * the file has lost until it stops. A day that has outlasted a run shows that no node has the policy any more.
 */
export function rememberedDays(
  { format, settledMs }: CheckContext,
  { day, newestMs }: DayListing,
  policy: Policy,
): number | undefined {
  if (policy?.lostMs === undefined) return policy?.days;
  const dueMs = Math.max(format.expiryMs(day, policy.days), newestMs, policy.lostMs);
  return dueMs < settledMs - format.retentionPeriodMs ? undefined : policy.days;
}

/**
 * Reads the policy again, because it can be set and run during the check. `unknown`: the check is incomplete.
 * Throws ListingFailed.
 */
export async function latestPolicy(
  context: CheckContext,
  snapshots: Snapshots | undefined,
): Promise<number | undefined | 'unknown'> {
  const key = context.prefix + context.format.snapshots.policyKey;
  const policyFile = snapshots?.policy?.file ?? (await currentObject(context.lister, key));
  const latest = policyFile && (await readSnapshot(context, policyFile));
  return latest === 'unusable' ? 'unknown' : daysOf(latest);
}
