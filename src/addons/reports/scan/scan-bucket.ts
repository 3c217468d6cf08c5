/**
 * One scan: it reads a bucket and a list of streams, and returns findings. It is an audit of the whole bucket in which each
 * stream is listed once, for its check and its size.
 */
import { agesAt, audit, openLister, type ReadingDeps } from '../../../service/audit/audit.js';
import type { AuditCounts, AuditSummary, Finding } from '../../../service/audit/findings.js';
import type { StreamRecord } from '../../../service/catalog/types.js';
import { isWorthChecking } from '../check/targets.js';
import { assertDefined } from '../../../shared/assert.js';
import { notCompared } from '../../../shared/vocabulary/verdict.js';
import { withPoint } from './history.js';
import { forEachInTurns, type BucketScanDeps } from './options.js';
import { previousScan, recordOf, type PreviousScan } from './previous-scan.js';
import type { ScannedStream, ScanReport, ScanTotals } from './report.js';
import { keyOf, type Checkpoint, type ScanResults } from './state.js';
import { NOT_LISTED, PURGE_BEGUN, StreamResults } from './stream-results.js';
import { DetailBudget, topFindings, topStreams, NO_USAGE, ScanTally, storedIn, withStream } from './tally.js';

/** After this many streams that cannot be listed, the store is taken to be down. */
const UNLISTED_MAX = 20;
const PURGED_EMPTY = { usage: NO_USAGE, isDamaged: false, findings: [], coverage: PURGE_BEGUN };

export interface ScanListener {
  progressed(totals: ScanTotals): void;
  /** Each finding of the audit, with the details that the report does not keep. */
  found?(finding: Finding): void;
  /** Also called while a large stream is listed. */
  listed?(counts: AuditCounts): void;
  /** Called at most once in `checkpointEveryMs`. The scan waits for it. */
  reached(checkpoint: Omit<Checkpoint, 'clusterUid'>): Promise<void>;
}

/** Continues `from`, after the scan `last`. Throws like {@link audit}. A failed listing or read makes the report incomplete. */
export async function scanBucket(
  deps: BucketScanDeps,
  last: ScanReport | undefined,
  from: ScanResults & { readonly resumeToken?: string },
  listener: ScanListener,
): Promise<ScanReport> {
  const { store, catalog, clusterId, clock, random, limits, settings, signal } = deps;
  const previous = await previousScan(deps, last);
  const tally = new ScanTally(
    from,
    limits,
    (stream) => previous.stream(stream) !== undefined || isHeld(deps, stream),
  );
  const streamHook = new StreamResults(deps, previous);
  const pace = {
    unitsAtOnce: limits.prefixesAtOnce,
    requestsPerSecondMax: settings.requestsPerSecondMax,
    ...(deps.readAhead && { requestsMax: deps.readAhead.limits.requestsMax }),
  };
  const auditDeps = { store, catalog, clusterId, clock, random, limits: pace, streamHook };
  let { resumeToken } = from;
  let savedMs = clock.monotonicMs();
  let summary: AuditSummary | undefined;
  const erased: StreamRecord[] = [];
  for await (const item of audit(
    auditDeps,
    { prefix: '', minimumAgeMs: limits.residueAgeMs, includeUsage: true, resumeToken },
    signal,
  )) {
    if (item.kind === 'summary') summary = item;
    if (item.kind === 'finding') {
      const { kind, stream } = item.finding;
      if (kind === 'USAGE' && stream !== undefined) tally.addStream(streamHook.take(stream));
      else tally.addFinding(item.finding);
      if (kind === 'MISSING_METADATA' && item.finding.objects === 0 && stream?.origin === 'ADOPTED')
        erased.push(stream);
      listener.found?.(item.finding);
      listener.progressed(tally.totals);
    }
    if (item.kind === 'progress') listener.listed?.(item);
    // Under an unchanged token, the tally may contain findings that a resumed audit would repeat.
    if (item.kind !== 'progress' || item.resumeToken === resumeToken) continue;
    ({ resumeToken } = item);
    if (resumeToken === undefined || clock.monotonicMs() - savedMs < limits.checkpointEveryMs) continue;
    await listener.reached({
      ...tally.results(item.requestsMade),
      resumeToken,
    });
    savedMs = clock.monotonicMs();
  }
  const { complete, incompleteReason, requestsMade } = assertDefined(summary, 'an audit without a summary');
  const emptied = await checkEmptied(deps, auditDeps, previous, tally, erased);
  return concludeScan(
    deps,
    previous,
    tally.results(requestsMade + emptied.requestsMade),
    complete ? emptied.unlistedReason : incompleteReason,
  );
}

/**
 * The audit does not meet a stream without objects. If the last scan did, the check must say what became of them. This also
 * follows an incomplete audit: one forbidden folder must not hide the losses of all others.
 * `erased`: empty streams that had objects at their adoption, whether or not a scan has seen those.
 */
async function checkEmptied(
  deps: BucketScanDeps,
  auditDeps: ReadingDeps & { readonly streamHook: StreamResults },
  previous: PreviousScan,
  tally: ScanTally,
  erased: readonly StreamRecord[],
): Promise<{ readonly requestsMade: number; readonly unlistedReason: string | undefined }> {
  const { clock, signal } = deps;
  const met = new Set(tally.results(0).streams.map(keyOf));
  const emptied = erased.filter((stream) => !met.has(keyOf(stream)) && previous.stream(stream) === undefined);
  await forEachInTurns(deps, previous.report?.streams ?? [], (entry) => {
    const stream = met.has(keyOf(entry)) ? undefined : recordOf(deps, entry);
    if (stream !== undefined && isWorthChecking(stream)) emptied.push(stream);
  });
  if (emptied.length === 0) return { requestsMade: 0, unlistedReason: undefined };
  const { lister, capabilities } = await openLister(auditDeps, signal);
  let unlistedReason: string | undefined;
  const tools = {
    lister,
    ages: () => agesAt(clock, capabilities, 0),
    incomplete: (reason: string) => void (unlistedReason ??= reason),
    signal,
  };
  let unlisted = 0;
  for (const stream of emptied) {
    const result = await auditDeps.streamHook.check(stream, tools);
    if (result !== undefined) tally.addStream(result);
    else if (++unlisted === UNLISTED_MAX) break;
  }
  return { requestsMade: lister.counts.requestsMade, unlistedReason };
}

/**
 * Makes the report of a scan from its results and the report before it. If a listing has failed, the absence of a stream or
 * of residue proves nothing: the earlier results stay, and the bucket's history gets no point.
 *
 * `unlistedReason`: why a listing has failed. Rejects only with the signal's reason.
 */
async function concludeScan(
  deps: BucketScanDeps,
  previous: PreviousScan,
  results: ScanResults,
  unlistedReason: string | undefined,
): Promise<ScanReport> {
  const { number, startMs, requestsMade, manifestsRead, unreadReason } = results;
  const atMs = deps.clock.wallMs();
  const isListed = unlistedReason === undefined;
  const { streams, totals } = await mergeStreams(deps, previous, results, { atMs, isListed });
  const history = previous.report?.history ?? [];
  const report: ScanReport = {
    number,
    startMs,
    endMs: atMs,
    incompleteReason: unlistedReason ?? unreadReason,
    objectsListed: storedIn(results.totals).objects,
    requestsMade,
    manifestsRead,
    totals,
    history: isListed ? withPoint(history, { atMs, ...storedIn(totals) }) : history,
    streams,
    prefixFindings: results.prefixFindings,
  };
  return isListed || previous.report === undefined
    ? report
    : withEarlierFindings(report, previous.report, deps.limits.prefixFindingsMax);
}

async function mergeStreams(
  deps: BucketScanDeps,
  previous: PreviousScan,
  results: ScanResults,
  { atMs, isListed }: { readonly atMs: number; readonly isListed: boolean },
): Promise<Pick<ScanReport, 'streams' | 'totals'>> {
  const merged = new Map<string, ScannedStream>();
  const addMeasured = (entry: ScannedStream): void => {
    const history = withPoint(previous.stream(entry)?.history ?? [], { atMs, ...entry.usage });
    merged.set(keyOf(entry), { ...entry, history });
  };
  let { totals } = results;
  await forEachInTurns(deps, results.streams, addMeasured);
  await forEachInTurns(deps, previous.report?.streams ?? [], (entry) => {
    if (merged.has(keyOf(entry)) || (recordOf(deps, entry)?.state ?? 'PURGED') === 'PURGED') return;
    if (isListed) {
      // Its purge has removed all objects.
      addMeasured({ ...entry, ...PURGED_EMPTY, scannedMs: atMs });
      return;
    }
    merged.set(keyOf(entry), { ...entry, coverage: notCompared(NOT_LISTED) });
    totals = withStream(totals, entry);
  });
  const budget = new DetailBudget(deps.limits);
  const streams: ScannedStream[] = [];
  const held = new Set<ScannedStream>();
  await forEachInTurns(deps, merged.values(), (entry) => {
    if (isHeld(deps, entry)) held.add(entry);
  });
  const kept = topStreams([...merged.values()], deps.limits.streamsMax, held);
  await forEachInTurns(deps, kept, (entry) => streams.push(budget.admit(entry)));
  return { streams, totals };
}

/** Only an entry can show a later loss, so held streams get one before others, however small they are. */
function isHeld(deps: BucketScanDeps, entry: ScannedStream): boolean {
  return recordOf(deps, entry)?.hold !== undefined;
}

/** The lists are cut, so the two totals cannot be merged exactly. The larger one is a lower bound of the truth. */
function withEarlierFindings(report: ScanReport, earlier: ScanReport, countMax: number): ScanReport {
  const { totals, prefixFindings } = report;
  const missing = earlier.prefixFindings.filter(
    ({ kind, prefix }) => !prefixFindings.some((each) => each.kind === kind && each.prefix === prefix),
  );
  const larger = (part: 'residue' | 'unknown' | 'internal' | 'throwaway') =>
    (earlier.totals[part]?.objects ?? 0) > (totals[part]?.objects ?? 0) ? earlier.totals : totals;
  const { residue, residuePrefixes } = larger('residue');
  return {
    ...report,
    totals: {
      ...totals,
      residue,
      residuePrefixes,
      unknown: larger('unknown').unknown,
      internal: larger('internal').internal,
      throwaway: larger('throwaway').throwaway,
    },
    prefixFindings: topFindings([...prefixFindings, ...missing], countMax),
  };
}
