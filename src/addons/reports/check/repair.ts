/**
 * Heals dangling entries. Retention removes the entries only of days that have a folder, so the repair puts one small object
 * into the folder of each such day. The writer's next retention run then removes the entries and that object.
 *
 * The repair writes only where the policy already covers the day, and only into an empty folder. It therefore gives
 * retention nothing to delete but its own object.
 *
 * Only a running node removes the entries of its snapshot. For a node that is gone, the repair describes the edit and leaves it
 * to the operator: Sexton cannot prove that the node is stopped, and a running node would overwrite the edit or lose entries.
 */
import type { AuditDeps } from '../../../service/audit/audit.js';
import { notReady } from '../../../service/audit/bucket-facts.js';
import { ListingFailed } from '../../../service/audit/lister.js';
import type { Day } from '../../../service/bucket-layout/live-format.js';
import { ObjectStoreError } from '../../../service/objectstore/object-store.js';
import { contextOf, liveFormatOf } from './check-stream.js';
import { Comparison, type DanglingEntry } from './comparison.js';
import { hasObjects } from './day-listing.js';
import type { RepairResult, RepairStep } from './findings.js';
import type { CheckContext } from './metadata-reader.js';
import { openCheck, type RequestDeps, type StreamName } from './open.js';
import { INTERNAL_INCARNATION, targetsNamed, type CheckedStream } from './targets.js';

const CONTENT = new TextEncoder().encode(
  'Written by `sexton check --repair`. The next retention run removes this folder and its dangling entries.\n',
);

/** One answer describes the edit for this many entries. The next repair describes the rest. */
const EDITED_ENTRIES_MAX = 500;

export interface RepairRequest extends StreamName {
  /** The days to repair, for example those that a preview showed. If this is undefined, all days are repaired. */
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
  const targets = await targetsNamed(deps.catalog, request, signal);
  // The others are only examined, for the reason of the refusal.
  const stream = targets.find(({ state }) => state === 'ACTIVE') ?? targets.at(-1);
  const format = stream && liveFormatOf(stream);
  if (stream === undefined || format === undefined || stream.state === 'PURGED')
    return { steps: [], nextStep: undefined };
  const opened = await openCheck(deps, signal);
  const [context, comparison] = await deps.budget.withShare(signal, true, async (share) => {
    const shared = { ...contextOf({ ...opened, share }, stream), format };
    return [shared, await examine(shared, stream, deps.store.description)] as const;
  });
  const dangling = comparison.dangling.filter(({ day }) => request.days?.includes(day) ?? true);
  const healable = dangling.filter(({ isNodeGone }) => !isNodeGone);

  const steps: RepairStep[] = [];
  for (const [day, { length: entries }] of grouped(healable, (entry) => entry.day)) {
    const key = context.prefix + format.folderOf(day) + format.repair.fileName;
    const reason = comparison.healingObstacle(day);
    const outcome: Outcome =
      reason === undefined
        ? await repairDay({ deps, context, stream, signal }, day, request.preview ? undefined : key)
        : { outcome: 'REFUSED', reason };
    steps.push({ day, entries, key, ...outcome });
  }
  const willHeal = steps.some(({ outcome }) => outcome !== 'REFUSED' && outcome !== 'FAILED');
  const ofGoneNodes = dangling.filter(({ isNodeGone }) => isNodeGone);
  const nextSteps = [...(willHeal ? [format.repair.nextStep] : []), ...editsFor(context, ofGoneNodes)];
  return {
    steps: [...steps, ...refusalsFor(ofGoneNodes)],
    nextStep: nextSteps.length === 0 ? undefined : nextSteps.join('\n'),
  };
}

function refusalsFor(ofGoneNodes: readonly DanglingEntry[]): RepairStep[] {
  return grouped(ofGoneNodes, ({ snapshot }) => snapshot.key).flatMap(([key, ofNode]) =>
    grouped(ofNode, ({ day }) => day).map(([day, { length: entries }]) => {
      const reason = `the node of ${key} is released or no longer registered, so you must edit that snapshot by hand`;
      return { day, entries, key, outcome: 'REFUSED', reason };
    }),
  );
}

function editsFor({ format }: CheckContext, ofGoneNodes: readonly DanglingEntry[]): string[] {
  const edits = grouped(ofGoneNodes.slice(0, EDITED_ENTRIES_MAX), ({ snapshot }) => snapshot.key).map(
    ([key, ofNode]) => format.repair.editOf(key, [...new Set(ofNode.map(({ path }) => path))]),
  );
  if (ofGoneNodes.length > EDITED_ENTRIES_MAX)
    edits.push(
      `This removes only ${EDITED_ENTRIES_MAX} of ${ofGoneNodes.length} entries. Repeat the repair afterwards for the rest.`,
    );
  return edits;
}

/** Groups the items by key, and returns the groups in the order of their keys. */
function grouped<T>(items: readonly T[], keyOf: (item: T) => string): [string, T[]][] {
  const groups = new Map<string, T[]>(items.map((item) => [keyOf(item), []]));
  for (const item of items) groups.get(keyOf(item))?.push(item);
  return [...groups].sort(([one], [other]) => (one < other ? -1 : 1));
}

async function examine(
  context: CheckContext,
  stream: CheckedStream,
  description: string,
): Promise<Comparison> {
  const comparison = new Comparison(context, { previous: undefined, stream, entriesOnly: true });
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

function streamObstacle(stream: CheckedStream, now: CheckedStream | undefined): string | undefined {
  if (stream.incarnation === INTERNAL_INCARNATION) return undefined;
  if (now?.incarnation !== stream.incarnation || now.state !== 'ACTIVE') return 'the stream is deleted';
  return now.hold === undefined ? undefined : 'the stream is held';
}

interface Repairing {
  readonly deps: AuditDeps;
  readonly context: CheckContext;
  readonly stream: CheckedStream;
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
