/** Checks one live stream with one listing of its prefix. It only reads. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ListingFailed, type Listed } from '../audit/lister.js';
import { layoutOf } from '../bucket-layout/layouts.js';
import type { LiveFormat } from '../bucket-layout/live-format.js';
import type { StreamRecord } from '../catalog/types.js';
import { addCounts } from '../objectstore/store-numbers.js';
import { CheckBudget, Share } from './budget.js';
import { Comparison } from './comparison.js';
import type { CheckMemo, StreamCheck, StreamUsage } from './findings.js';
import type { CheckContext } from './metadata-reader.js';
import { CHECK_LIMITS, type CheckDeps } from './options.js';
import { IN_PROCESS_PARSER } from './parse-file.js';
import { Report } from './report.js';

type Usage = { -readonly [Field in keyof StreamUsage]: number };
type Context = Omit<CheckContext, 'format'>;

/**
 * `previous`: the memo of an earlier check. A failure of the store makes the result incomplete. Throws the signal's reason,
 * and SextonError if the catalog cannot be read.
 */
export async function checkStream(
  deps: CheckDeps,
  stream: StreamRecord,
  previous?: CheckMemo,
): Promise<StreamCheck> {
  const { tenant, name, incarnation, prefix } = stream;
  const context = contextOf(deps, stream);
  const { report } = context;
  const format = liveFormatOf(stream);
  const comparison =
    format &&
    new Comparison(
      { ...context, format },
      {
        ...deps,
        previous: previous?.incarnation === incarnation ? previous : undefined,
        isHeld: stream.hold !== undefined,
      },
    );
  const usage = await listStream(deps, context, comparison);
  const isGone = !(await isIntact(deps, stream));
  const retention = comparison?.policy;
  const oldestEntryDay = comparison?.snapshots?.oldestDay;
  const facts = { hasTenant: tenant !== '', retentionDays: retention?.days, oldestEntryDay };
  const incompleteReasons = isGone ? [] : report.incomplete.first;
  return {
    tenant,
    name,
    incarnation,
    prefix,
    scope: isGone ? 'GONE' : comparison?.hasSnapshots === true ? 'COMPARED' : 'USAGE_ONLY',
    findings: isGone ? [] : report.findings(format, facts),
    usage,
    leftOut: report.leftOut,
    complete: incompleteReasons.length === 0,
    incompleteReasons,
    failure: isGone ? undefined : report.incomplete.failure,
    manifestsRead: comparison?.manifestsRead ?? 0,
    memo: { incarnation, ...(retention && { retention }), days: comparison?.fingerprints ?? {} },
  };
}

export function liveFormatOf(stream: StreamRecord): LiveFormat | undefined {
  return layoutOf(stream).liveFormat;
}

export function contextOf(deps: CheckDeps, { tenant, name, prefix }: StreamRecord): Context {
  const { lister, storeNowMs, signal, takeTurn = nextTurn } = deps;
  const limits = { ...CHECK_LIMITS, ...deps.limits };
  return {
    lister,
    prefix,
    owner: { tenant, name, prefix },
    share: deps.share ?? new Share(new CheckBudget(IN_PROCESS_PARSER), signal, false),
    limits,
    report: new Report(limits.sampleMax),
    storeNowMs,
    settledMs: storeNowMs() - limits.settleMs,
    takeTurn: async () => {
      await takeTurn();
      signal.throwIfAborted();
    },
  };
}

/** Whether no purge of the stream has begun by now. */
async function isIntact({ catalog, signal }: CheckDeps, stream: StreamRecord): Promise<boolean> {
  const { owner } = await catalog.lookUp(stream.prefix, signal);
  return owner?.incarnation === stream.incarnation && (owner.state === 'ACTIVE' || owner.state === 'DELETED');
}

/** Undefined: the listing has failed. */
async function listStream(
  deps: CheckDeps,
  context: Context,
  comparison: Comparison | undefined,
): Promise<StreamUsage | undefined> {
  const { lister, prefix, report } = context;
  const usage = { objects: 0, bytes: 0, oldVersions: 0, oldVersionBytes: 0, unfinishedUploads: 0 };
  const attempt = async (work: () => Promise<void> | undefined): Promise<boolean> => {
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof ListingFailed)) throw error;
      report.incomplete.add(error.message);
      return false;
    }
  };
  const isListed = await attempt(async () => {
    for await (const page of lister.objects(prefix)) {
      deps.onListed?.(page);
      for (const object of page) count(usage, report, object);
      await comparison?.add(page);
    }
    if (usage.objects === 0 && (await lister.isHidden(prefix)))
      throw new ListingFailed(prefix, 'an object with the name of this folder hides its keys');
  });
  if (!isListed) return undefined;
  await attempt(() => comparison?.finish());
  if (deps.skipUploads !== true) await attempt(() => countUploads(context, usage));
  return usage;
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
