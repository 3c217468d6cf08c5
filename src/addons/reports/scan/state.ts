/** Everything that one leader passes to the next. Plain data. */
import type { PrefixFinding, ScannedStream, ScanReport, ScanTotals, StreamId } from './report.js';

/** The results of a scan so far. */
export interface ScanResults {
  readonly number: number;
  readonly startMs: number;
  readonly totals: ScanTotals;
  /** Their histories are empty until the scan ends. */
  readonly streams: readonly ScannedStream[];
  readonly prefixFindings: readonly PrefixFinding[];
  readonly requestsMade: number;
  readonly manifestsRead: number;
  /** Why the first check was incomplete although its listing succeeded. */
  readonly unreadReason: string | undefined;
}

/** The results cover exactly the prefixes up to the token. */
export interface Checkpoint extends ScanResults {
  readonly resumeToken: string;
  /** A scan must compare the whole bucket with one catalog. */
  readonly clusterUid: string | undefined;
}

export interface ScanState {
  readonly report: ScanReport | undefined;
  readonly checkpoint: Checkpoint | undefined;
  /** The end of the last complete scan. */
  readonly completeMs: number | undefined;
  /** The scans since then. Undefined: none. */
  readonly failures: { readonly count: number; readonly lastMs: number; readonly reason: string } | undefined;
  /** Attempts in a row that began, and neither ended nor reached a checkpoint. Each is stored before it begins. */
  readonly unfinished: { readonly count: number; readonly lastMs: number } | undefined;
}

export const NO_STATE: ScanState = {
  report: undefined,
  checkpoint: undefined,
  completeMs: undefined,
  failures: undefined,
  unfinished: undefined,
};

/** An attempt that never ended counts as a failure: it may have ended its leader, and would end the next one. */
export function allFailures({ failures, unfinished }: ScanState): ScanState['failures'] {
  if (unfinished === undefined) return failures;
  const reason = 'the leader stopped or was replaced during the scan';
  return { count: (failures?.count ?? 0) + unfinished.count, lastMs: unfinished.lastMs, reason };
}

/** A catalog that was restored or created anew can give an incarnation to another stream. */
export function keyOf({ tenant, name, incarnation }: StreamId): string {
  return `${incarnation}/${tenant}/${name}`;
}
