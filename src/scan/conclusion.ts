/**
 * Makes the report of a scan from its results and the report before it. If a listing has failed, the absence of a stream or
 * of residue proves nothing: the earlier results stay, and the bucket's history gets no point.
 */
import { DetailBudget, topFindings, topStreams } from './bounds.js';
import { withPoint } from './history.js';
import { forEachInTurns, type BucketScanDeps } from './options.js';
import { recordOf, type PreviousScan } from './previous-scan.js';
import type { ScannedStream, ScanReport } from './report.js';
import { keyOf, type ScanResults } from './state.js';
import { NO_USAGE, storedIn, withStream } from './tally.js';

/** `unlistedReason`: why a listing has failed. Rejects only with the signal's reason. */
export async function concludeScan(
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
      addMeasured({ ...entry, scannedMs: atMs, usage: NO_USAGE, isDamaged: false, findings: [] });
      return;
    }
    merged.set(keyOf(entry), entry);
    totals = withStream(totals, entry);
  });
  const budget = new DetailBudget(deps.limits);
  const streams: ScannedStream[] = [];
  const kept = topStreams([...merged.values()], deps.limits.streamsMax);
  await forEachInTurns(deps, kept, (entry) => streams.push(budget.admit(entry)));
  return { streams, totals };
}

/** The lists are cut, so the two totals cannot be merged exactly. The larger one is a lower bound of the truth. */
function withEarlierFindings(report: ScanReport, earlier: ScanReport, countMax: number): ScanReport {
  const { totals, prefixFindings } = report;
  const missing = earlier.prefixFindings.filter(
    ({ kind, prefix }) => !prefixFindings.some((each) => each.kind === kind && each.prefix === prefix),
  );
  const larger = (part: 'residue' | 'unknown' | 'internal') =>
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
    },
    prefixFindings: topFindings([...prefixFindings, ...missing], countMax),
  };
}
