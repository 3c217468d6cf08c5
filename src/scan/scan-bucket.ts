/**
 * One scan: it reads a bucket and a list of streams, and returns findings. It is an audit of the whole bucket in which each
 * stream is listed once, for its check and its size.
 */
import { audit } from '../audit/audit.js';
import type { AuditSummary } from '../audit/findings.js';
import { assertDefined } from '../shared/assert.js';
import { concludeScan } from './conclusion.js';
import type { BucketScanDeps } from './options.js';
import { PreviousScan } from './previous-scan.js';
import type { ScanReport, ScanTotals } from './report.js';
import type { Checkpoint, ScanResults } from './state.js';
import { StreamResults } from './stream-results.js';
import { ScanTally } from './tally.js';

export interface ScanListener {
  progressed(totals: ScanTotals): void;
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
  const previous = await PreviousScan.of(deps, last);
  const tally = new ScanTally(from, limits, (stream) => previous.stream(stream) !== undefined);
  const streamHook = new StreamResults(deps, previous);
  const pace = { unitsAtOnce: limits.prefixesAtOnce, requestsPerSecondMax: settings.requestsPerSecondMax };
  let { resumeToken } = from;
  let savedMs = clock.monotonicMs();
  let summary: AuditSummary | undefined;
  for await (const item of audit(
    { store, catalog, clusterId, clock, random, limits: pace, streamHook },
    { prefix: '', minimumAgeMs: limits.residueAgeMs, includeUsage: true, resumeToken },
    signal,
  )) {
    if (item.kind === 'summary') summary = item;
    if (item.kind === 'finding') {
      const { kind, stream } = item.finding;
      if (kind === 'USAGE' && stream !== undefined) tally.addStream(streamHook.take(stream));
      else tally.addFinding(item.finding);
      listener.progressed(tally.totals);
    }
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
  return concludeScan(deps, previous, tally.results(requestsMade), complete ? undefined : incompleteReason);
}
