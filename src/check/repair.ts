/**
 * Heals dangling entries. Retention removes the entries only of days that have a folder, so the repair puts one small object
 * into the folder of each such day. The writer's next retention run then removes the entries and that object.
 *
 * The repair writes only where the policy already covers the day, and only into an empty folder. It therefore gives
 * retention nothing to delete but its own object.
 */
import type { AuditDeps } from '../audit/audit.js';
import { notReady } from '../audit/bucket-facts.js';
import { ListingFailed } from '../audit/lister.js';
import type { Day } from '../bucket-layout/live-format.js';
import type { StreamRecord } from '../catalog/types.js';
import { ObjectStoreError } from '../objectstore/object-store.js';
import { contextOf, liveFormatOf } from './check-stream.js';
import { Comparison } from './comparison.js';
import { hasObjects } from './day-listing.js';
import type { RepairResult, RepairStep } from './findings.js';
import type { CheckContext } from './metadata-reader.js';
import { findStream, openCheck, type RequestDeps, type StreamName } from './open.js';
import { WRITER_SKEW_MS } from './retention.js';

const CONTENT = new TextEncoder().encode(
  'Written by `sexton check --repair`. The next retention run removes this folder and its dangling entries.\n',
);

export interface RepairRequest extends StreamName {
  /** Only these days, for example those of a preview. Undefined: all. */
  readonly days: readonly Day[] | undefined;
  /** Writes nothing. */
  readonly preview: boolean;
}

type Outcome = Pick<RepairStep, 'outcome' | 'reason'>;

/** Throws STREAM_NOT_FOUND, STORAGE_NOT_READY if the entries cannot be examined, and the signal's reason. */
export async function repair(
  deps: RequestDeps,
  request: RepairRequest,
  signal: AbortSignal,
): Promise<RepairResult> {
  const stream = await findStream(deps, request, signal);
  const format = liveFormatOf(stream);
  if (format === undefined || stream.state === 'PURGED') return { steps: [], nextStep: undefined };
  const opened = await openCheck(deps, signal);
  const [context, comparison] = await deps.budget.withShare(signal, true, async (share) => {
    const shared = { ...contextOf({ ...opened, share }, stream), format };
    return [shared, await examine(shared, deps.store.description)] as const;
  });
  const entriesByDay = new Map<Day, number>();
  for (const { day } of comparison.dangling)
    if (request.days?.includes(day) ?? true) entriesByDay.set(day, (entriesByDay.get(day) ?? 0) + 1);

  const steps: RepairStep[] = [];
  for (const [day, entries] of [...entriesByDay].sort(([one], [other]) => (one < other ? -1 : 1))) {
    const key = context.prefix + format.folderOf(day) + format.repair.fileName;
    const reason = format.repair.obstacle(stream.tenant) ?? policyObstacle(context, comparison, day);
    const outcome: Outcome =
      reason === undefined
        ? await repairDay({ deps, context, stream, signal }, day, request.preview ? undefined : key)
        : { outcome: 'REFUSED', reason };
    steps.push({ day, entries, key, ...outcome });
  }
  const willHeal = steps.some(({ outcome }) => outcome !== 'REFUSED' && outcome !== 'FAILED');
  return { steps, nextStep: willHeal ? format.repair.nextStep : undefined };
}

async function examine(context: CheckContext, description: string): Promise<Comparison> {
  const comparison = new Comparison(context, { previous: undefined, isHeld: false, entriesOnly: true });
  try {
    for await (const page of context.lister.objects(context.prefix)) await comparison.add(page);
    await comparison.finish();
  } catch (error) {
    throw error instanceof ListingFailed ? notReady(description, error.message, error) : error;
  }
  const [reason] = context.report.incomplete.first;
  if (reason !== undefined) throw notReady(description, reason);
  return comparison;
}

function policyObstacle(
  { format, storeNowMs }: CheckContext,
  comparison: Comparison,
  day: Day,
): string | undefined {
  const days = comparison.snapshots?.retentionDays;
  if (days === undefined) return 'the stream has no retention policy';
  if (comparison.isRetentionBlocked) return 'a folder without a valid date makes every retention run fail';
  const coveredMs = format.expiryMs(day, days) + WRITER_SKEW_MS;
  if (coveredMs <= storeNowMs()) return undefined;
  return `the retention policy covers this day only from ${new Date(coveredMs).toISOString()}`;
}

function streamObstacle(stream: StreamRecord, now: StreamRecord | undefined): string | undefined {
  if (now?.incarnation !== stream.incarnation || now.state !== 'ACTIVE') return 'the stream is deleted';
  return now.hold === undefined ? undefined : 'the stream is held';
}

interface Repairing {
  readonly deps: AuditDeps;
  readonly context: CheckContext;
  readonly stream: StreamRecord;
  readonly signal: AbortSignal;
}

/** `key`: the object to write. Undefined: a preview. */
async function repairDay(
  { deps, context, stream, signal }: Repairing,
  day: Day,
  key: string | undefined,
): Promise<Outcome> {
  try {
    const hasFolder = await hasObjects(context, day);
    // Directly before the write. If a delete still overtakes it, the purge or its sweep removes the object like any late upload.
    const reason = streamObstacle(stream, await deps.catalog.current(stream.tenant, stream.name, signal));
    if (reason !== undefined) return { outcome: 'REFUSED', reason };
    if (hasFolder) return { outcome: 'WAITING', reason: undefined };
    if (key === undefined) return { outcome: 'PLANNED', reason: undefined };
    await deps.store.putObject(key, CONTENT, {}, { signal });
    return { outcome: 'WRITTEN', reason: undefined };
  } catch (error) {
    if (!(error instanceof ObjectStoreError || error instanceof ListingFailed)) throw error;
    return { outcome: 'FAILED', reason: error.message };
  }
}
