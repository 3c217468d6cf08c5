/** Checks one live stream with one listing of its prefix. It only reads. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ListingFailed, type Listed } from '../../../service/audit/lister.js';
import { layoutOf } from '../../../service/bucket-layout/layouts.js';
import type { LiveFormat } from '../../../service/bucket-layout/live-format.js';
import { addCounts } from '../../../service/objectstore/store-numbers.js';
import { endangersHold, harmsOtherStreams } from '../../../shared/vocabulary/verdict.js';
import { readAcknowledged } from './acknowledged.js';
import { CheckBudget, Share } from './budget.js';
import { Comparison } from './comparison.js';
import type { CheckMemo, StreamCheck, StreamUsage } from './findings.js';
import { reportEmptied } from './inventory.js';
import { currentObject, type CheckContext } from './metadata-reader.js';
import { CHECK_LIMITS, type CheckDeps } from './options.js';
import { otherDirectoryNotice } from './other-directory.js';
import { IN_PROCESS_PARSER } from './parse-file.js';
import { Reasons, Report } from './report.js';
import { judgePolicy } from './retention.js';
import { readSnapshot } from './snapshots.js';
import { INTERNAL_INCARNATION, type CheckedStream } from './targets.js';

type Usage = { -readonly [Field in keyof StreamUsage]: number };
type Context = Omit<CheckContext, 'format'>;

/**
 * `memo`: of an earlier check. A failure of the store makes the result incomplete. Throws the signal's reason,
 * and SextonError if the catalog cannot be read.
 */
export async function checkStream(
  deps: CheckDeps,
  stream: CheckedStream,
  memo?: CheckMemo,
): Promise<StreamCheck> {
  const { incarnation } = stream;
  const previous = memo?.incarnation === incarnation ? memo : undefined;
  const context = contextOf(deps, stream, previous);
  const { report } = context;
  const format = liveFormatOf(stream);
  const comparison = format && new Comparison({ ...context, format }, { ...deps, previous, stream });
  const { lister, readAhead } = deps;
  const pages =
    format && readAhead ? readAhead.objects(lister, stream.prefix, format) : lister.objects(stream.prefix);
  const usage = await listStream(deps, context, pages, comparison).finally(() =>
    readAhead?.forget(stream.prefix),
  );
  const hasObjects = usage !== undefined && !isEmpty(usage);
  // An adoption needs objects. An older marker belongs to an earlier stream with this prefix.
  const hadObjects =
    previous?.seen !== undefined ||
    (format !== undefined && stream.origin === 'ADOPTED' && stream.state === 'ACTIVE') ||
    (comparison?.snapshotDeletedMs ?? 0) > stream.createTimeMs;
  if (usage !== undefined && !hasObjects && hadObjects) reportEmptied(report, stream.prefix);
  // Before the catalog is read again, because a purge that begins meanwhile causes a marker too.
  await report.attempt(() => findPendingDelete(context, stream));
  const { damageIds } = report;
  const acknowledged =
    damageIds.length === 0 ? undefined : await report.attempt(() => readAcknowledged(lister, stream));
  const isGone = !(await isIntact(deps, stream));
  const retention = comparison?.policy;
  const facts = {
    ...stream,
    retentionDays: retention?.days,
    oldestEntryDay: comparison?.snapshots?.oldestDay,
  };
  const findings = report.findings(format, facts, acknowledged);
  // A stream has one finding of each kind, and only a complete check may replace earlier damage with this notice.
  const mayNotice =
    report.incomplete.first.length === 0 && !findings.some(({ kind }) => kind === 'PATH_OUTSIDE_STREAM');
  if (mayNotice && format && comparison?.snapshots)
    findings.push(...otherDirectoryNotice({ ...context, format }, comparison.snapshots));
  const isLossKnown = findings.some(({ kind, isAcknowledged }) => kind === 'MISSING_DATA' && isAcknowledged);
  if (isLossKnown && hasObjects && report.incomplete.failure === undefined) comparison?.forgetLosses();
  const seen = comparison?.seen ?? previous?.seen ?? (hasObjects ? {} : undefined);
  const identity = comparison?.identity;
  return {
    ...emptyResult(stream, isGone ? new Reasons() : report.incomplete),
    scope: isGone ? 'GONE' : comparison?.hasSnapshots === true ? 'COMPARED' : 'USAGE_ONLY',
    // A hold also stops a purge that has begun, and Parseable must not finish it.
    findings: isGone
      ? findings.filter((one) => (stream.hold !== undefined && endangersHold(one)) || harmsOtherStreams(one))
      : findings,
    damageIds: isGone ? [] : damageIds,
    usage,
    leftOut: report.leftOut,
    unreadDays: report.incomplete.failure === undefined && !isGone ? comparison?.unreadDays : undefined,
    manifestsRead: comparison?.days?.manifestsRead ?? 0,
    memo: {
      incarnation,
      ...(retention && { retention }),
      ...(seen && { seen }),
      ...(identity && { identity }),
      ...report.times(deps.storeNowMs()),
      days: comparison?.fingerprints ?? {},
    },
  };
}

/** Reads only the retention policy, and looks only for what endangers a hold, with a few requests. Throws the signal's reason. */
export async function checkRetention(
  deps: CheckDeps,
  stream: CheckedStream,
  isNamed = false,
): Promise<StreamCheck> {
  const context = contextOf(deps, stream);
  const { report } = context;
  const format = liveFormatOf(stream);
  // The helper often asks about all streams, and needs no markers.
  if (stream.hold !== undefined || (isNamed && stream.state === 'ACTIVE'))
    await report.attempt(() => findPendingDelete(context, stream));
  const policy = await report.attempt(async () => {
    if (format === undefined) return undefined;
    const file = await currentObject(deps.lister, stream.prefix + format.snapshots.policyKey);
    const read = file && (await readSnapshot({ ...context, format }, file));
    if (file === undefined || typeof read !== 'object') return undefined;
    const found = { policy: { file, retention: read.retention } };
    return judgePolicy({ ...context, format }, found, undefined, stream.hold !== undefined);
  });
  const hasMetadata = await report.attempt(async () => {
    if (format === undefined || policy !== undefined) return format !== undefined;
    for await (const page of deps.lister.objects(stream.prefix + format.snapshots.keysPrefix))
      if (page.some(({ current }) => current)) return true;
    return false;
  });
  return {
    ...emptyResult(stream, report.incomplete),
    scope: 'RETENTION_ONLY',
    ...(hasMetadata !== undefined && { hasMetadata }),
    ...(policy !== undefined && { retentionDays: policy.days }),
    findings: report.findings(format, { ...stream, retentionDays: policy?.days, oldestEntryDay: undefined }),
  };
}

/** The result of a check that has listed and found nothing. */
export function emptyResult(
  stream: CheckedStream,
  { first: incompleteReasons, failure }: Reasons,
): StreamCheck {
  const { tenant, name, incarnation, prefix, state } = stream;
  return {
    tenant,
    name,
    incarnation,
    prefix,
    state,
    incompleteReasons,
    failure,
    scope: 'USAGE_ONLY',
    findings: [],
    damageIds: [],
    usage: undefined,
    leftOut: { youngFiles: 0, days: 0 },
    complete: incompleteReasons.length === 0,
    manifestsRead: 0,
    memo: { incarnation, days: {} },
  };
}

export function liveFormatOf(stream: CheckedStream): LiveFormat | undefined {
  return layoutOf(stream).liveFormat;
}

export function contextOf(
  deps: CheckDeps,
  { tenant, name, prefix }: CheckedStream,
  previous?: CheckMemo,
): Context {
  const { lister, readAhead, storeNowMs, signal, takeTurn = nextTurn } = deps;
  const limits = { ...CHECK_LIMITS, ...deps.limits };
  return {
    lister,
    readAhead,
    prefix,
    owner: { tenant, name, prefix },
    releasedNodeUrls: deps.catalog.releasedNodeUrls,
    share: deps.share ?? new Share(new CheckBudget(IN_PROCESS_PARSER), signal, false),
    limits,
    report: new Report(limits.sampleMax, previous),
    storeNowMs,
    settledMs: storeNowMs() - limits.settleMs,
    takeTurn: async () => {
      await takeTurn();
      signal.throwIfAborted();
    },
  };
}

/** Throws ListingFailed. */
async function findPendingDelete({ lister, report }: Context, stream: CheckedStream): Promise<void> {
  for (const key of layoutOf(stream).deployment?.deletionMarkerKeys(stream.prefix) ?? []) {
    const marker = await currentObject(lister, key);
    if (marker !== undefined)
      report.add({ kind: 'DELETE_PENDING', file: { key, sizeBytes: marker.sizeBytes } });
  }
}

/** Whether no purge of the stream has begun by now. */
async function isIntact({ catalog, signal }: CheckDeps, stream: CheckedStream): Promise<boolean> {
  if (stream.incarnation === INTERNAL_INCARNATION) return true;
  const { owner } = await catalog.lookUp(stream.prefix, signal);
  return owner?.incarnation === stream.incarnation && (owner.state === 'ACTIVE' || owner.state === 'DELETED');
}

/** Undefined: the listing has failed. */
async function listStream(
  deps: CheckDeps,
  context: Context,
  pages: AsyncIterable<readonly Listed[]>,
  comparison: Comparison | undefined,
): Promise<StreamUsage | undefined> {
  const { lister, prefix, report } = context;
  const usage = { objects: 0, bytes: 0, oldVersions: 0, oldVersionBytes: 0, unfinishedUploads: 0 };
  const isListed = await report.attempt(async () => {
    for await (const page of pages) {
      for (const object of page) count(usage, report, object);
      await comparison?.add(page);
    }
    if (usage.objects === 0 && (await lister.isHidden(prefix)))
      throw new ListingFailed(prefix, 'an object with the name of this folder hides its keys');
    return true;
  });
  if (isListed === undefined) return undefined;
  await report.attempt(async () => {
    await comparison?.finish();
    await comparison?.findLosses(isEmpty(usage));
  });
  if (deps.skipUploads !== true) await report.attempt(() => countUploads(context, usage));
  return usage;
}

function isEmpty({ objects, oldVersions }: StreamUsage): boolean {
  return objects === oldVersions;
}

function count(usage: Usage, report: Report, { key, sizeBytes, current }: Listed): void {
  usage.objects++;
  usage.bytes = addCounts(usage.bytes, sizeBytes);
  if (current) return;
  usage.oldVersions++;
  usage.oldVersionBytes = addCounts(usage.oldVersionBytes, sizeBytes);
  report.add({ kind: 'OLD_VERSIONS', file: { key, sizeBytes } });
}

async function countUploads({ lister, prefix, report, settledMs }: Context, usage: Usage): Promise<void> {
  for await (const uploads of lister.uploads(prefix)) {
    for (const { key, initiatedMs } of uploads) {
      usage.unfinishedUploads++;
      if (initiatedMs < settledMs) report.add({ kind: 'UNFINISHED_UPLOADS', file: { key, sizeBytes: 0 } });
    }
  }
}
