/** What a scan has found, and what the leader answers about its scans. Plain data; times are by the wall clock. */
import type { FindingKind } from '../../../service/audit/findings.js';
import type { StreamRecord } from '../../../service/catalog/types.js';
import type { CheckFinding, CheckMemo, StreamUsage } from '../check/findings.js';
import { judge, notCompared, type Coverage, type Verdict } from '../../../shared/vocabulary/verdict.js';
import type { Amount, History } from './history.js';

export type Usage = Omit<StreamUsage, 'unfinishedUploads'>;

export type StreamId = Pick<StreamRecord, 'tenant' | 'name' | 'incarnation'>;

export interface ScannedStream extends StreamId {
  readonly prefix: string;
  /** When it was listed. It is from an earlier scan if the last one could not list it. */
  readonly scannedMs: number;
  readonly usage: Usage;
  /** What its purge had deleted at that time. Undefined: the stream was ACTIVE. */
  readonly purged: Amount | undefined;
  readonly isDamaged: boolean;
  /** Empty beyond the limit of findings, also if the stream is damaged. */
  readonly findings: readonly CheckFinding[];
  /** Absent in the first form of the stored entries. */
  readonly coverage?: Coverage | undefined;
  /** For the next check. It includes the retention policy that was last seen. */
  readonly memo: CheckMemo | undefined;
  readonly history: History;
}

const NOT_RECORDED = notCompared(
  'an earlier version of Sexton made this scan, and did not record what it left out',
);

export function judgeEntry({
  coverage = NOT_RECORDED,
  findings,
  isDamaged,
}: ScannedStream): ReturnType<typeof judge> {
  return judge(coverage, findings, isDamaged);
}

/** A finding of the audit. */
export interface PrefixFinding extends Amount {
  readonly kind: FindingKind;
  readonly prefix: string;
  /** It is old enough, will never be needed again, and no purge removes it. */
  readonly isResidue: boolean;
  readonly isThrowaway?: boolean | undefined;
  readonly note: string | undefined;
}

/** Over all streams, also those that have no entry of their own. */
export interface ScanTotals {
  /** ACTIVE streams. */
  readonly live: Usage;
  /** DELETED and PURGING streams. */
  readonly deleted: Usage;
  /** Complete streams that the catalog does not know. */
  readonly unknown: Amount;
  /** The writer's own streams, which are never adopted. They do not count as unknown. Absent: none. */
  readonly internal?: Amount | undefined;
  /** Nor do throwaway streams. Absent: none. */
  readonly throwaway?: Amount | undefined;
  /** Unfinished uploads count as objects without bytes. */
  readonly residue: Amount;
  /** Streams of the catalog that have objects. */
  readonly streams: number;
  readonly damagedStreams: number;
  readonly residuePrefixes: number;
}

export interface ScanReport {
  /** Counts the scans of the bucket. */
  readonly number: number;
  readonly startMs: number;
  readonly endMs: number;
  /** Undefined: every listing and every read has succeeded. A corrupt file and a limit are findings. */
  readonly incompleteReason: string | undefined;
  readonly objectsListed: number;
  readonly requestsMade: number;
  readonly manifestsRead: number;
  readonly totals: ScanTotals;
  /** Of live, deleted, unknown and residue together. */
  readonly history: History;
  /** At most `SCAN_LIMITS.streamsMax`: damaged streams first, then the largest. */
  readonly streams: readonly ScannedStream[];
  /** At most `SCAN_LIMITS.prefixFindingsMax`: residue first, then the largest. */
  readonly prefixFindings: readonly PrefixFinding[];
}

export interface ScanProgress {
  readonly number: number;
  readonly startMs: number;
  readonly streamsDone: number;
  readonly objectsListed: number;
  /** What the last scan listed, for an estimate. Undefined: this is the first scan. */
  readonly objectsExpected: number | undefined;
}

export interface ScanStatus {
  /** Undefined: there are no regular scans. A request still starts one. */
  readonly everyMs: number | undefined;
  /** A new leader has not read the stored results yet. A missing report then means nothing. */
  readonly isLoading: boolean;
  readonly running: ScanProgress | undefined;
  /** Undefined: a scan runs, or none is planned. */
  readonly nextMs: number | undefined;
  /** Scans in a row that have failed or were incomplete. */
  readonly failures: number;
  /** Why the last of them did. */
  readonly lastFailure: string | undefined;
  /** Why results are only in the leader's memory, or why their old copies stay in the bucket. Undefined: all is well. */
  readonly storeProblem: string | undefined;
}

/** Every call answers from memory. */
export interface Scans {
  status(): ScanStatus;
  /** The last scan that has ended, complete or not. The object stays the same until the next one ends. */
  report(): ScanReport | undefined;
  /** The entry in the report. Undefined: the stream is newer or empty, or it is beyond the limit. */
  stream(id: StreamId): ScannedStream | undefined;
  /** The state in the catalog now, for an entry in the report. A forgotten stream is PURGED. */
  stateOf(stream: ScannedStream): StreamRecord['state'];
  /** The entries with one of these verdicts whose streams pass `isKept` now. The alarm and all totals count these. */
  keptStreams(...verdicts: Verdict[]): readonly ScannedStream[];
  /** What the purge of this stream has yet to delete, by the last scan. Undefined: the stream has no entry. */
  willFree(id: StreamId): Amount | undefined;
  /**
   * Starts a scan now, or after the one that runs. Returns the `number` of the first report that shows the bucket after this
   * call. A request is lost if the leader changes before the scan has stored its position: repeat it.
   */
  scanNow(): Promise<number>;
}
