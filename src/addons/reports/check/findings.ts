/** The results of a check. All of them are plain data that survives JSON. */
import type { StreamState } from '../../../service/catalog/types.js';
import type { Day, Explanation, SEVERITIES } from '../../../service/bucket-layout/live-format.js';
import type { Coverage } from '../../../shared/vocabulary/verdict.js';

export type CheckFindingKind = keyof typeof SEVERITIES;
export type Severity = (typeof SEVERITIES)[CheckFindingKind];

export const DAMAGE_IDS_MAX = 10_000;

export interface FindingFile {
  /** The whole key. It is text from the bucket: escape it for display. */
  readonly key: string;
  readonly sizeBytes: number;
  /** Absent: no manifest has the number. */
  readonly rows?: number;
  /** For example "entered 3 times". It may contain a key. */
  readonly note?: string;
  /** A schema or a snapshot that cannot be parsed. A starting node parses those of every stream. */
  readonly stopsNodes?: true;
}

export function stoppingNodes(file: FindingFile): FindingFile {
  return { ...file, note: `${file.note}, which can keep Parseable from starting`, stopsNodes: true };
}

/** A stream has at most one finding of each kind. */
export interface CheckFinding extends Explanation {
  readonly kind: CheckFindingKind;
  readonly severity: Severity;
  /** It is damage, all of which an operator has acknowledged. Its severity is therefore NOTICE. */
  readonly isAcknowledged?: true;
  /** The oldest of the affected days, at most `sampleMax`. */
  readonly days: readonly Day[];
  readonly dayCount: number;
  /** All affected files, and their size. */
  readonly objects: number;
  readonly bytes: number;
  /** The rows that are hidden, lost or repeated. Undefined: the manifests do not have the number. */
  readonly rows: number | undefined;
  /** The first of the affected files, at most `sampleMax`. */
  readonly files: readonly FindingFile[];
}

export interface StreamUsage {
  /** Everything that is stored, including old versions and delete markers. */
  readonly objects: number;
  readonly bytes: number;
  readonly oldVersions: number;
  readonly oldVersionBytes: number;
  /** A listing does not have their size. */
  readonly unfinishedUploads: number;
}

/** The data that earlier checks saw, including what is lost by now. An empty object: the stream had objects. */
export interface Seen {
  /** Those with data, see `day-set.ts`. Absent: the stream never had a snapshot. */
  readonly days?: string;
  /** The lowest and the highest id of a data file in the newest day. */
  readonly newest?: { readonly day: Day; readonly first: string; readonly last: string };
  /** The stream had the snapshot with the policy. One that an ingest node has created lacks it until the query node loads it. */
  readonly hadPolicyFile?: true;
}

/** Distinguishes a stream from one that the writer creates later under the same prefix. See `recreation.ts`. */
export interface Identity {
  /** The different times of creation in its snapshots. */
  readonly createdMs: readonly number[];
  /** The id of its last data file. Absent: it had no data. */
  readonly file?: string;
}

/** What the next check of the same stream needs. About 30 bytes for each day, for at most `memoDaysMax` days. */
export interface CheckMemo {
  readonly incarnation: number;
  /** The last policy that was seen, and since when (store's clock). A lost policy stays, with `lostMs` instead. */
  readonly retention?: { readonly days: number; readonly sinceMs?: number; readonly lostMs?: number };
  /** Absent: no check has seen an object. */
  readonly seen?: Seen;
  /** Absent: no check has read all snapshots since the last scan of a release that does not keep this field. */
  readonly identity?: Identity;
  /** The time of the last complete check (store's clock). */
  readonly completeMs?: number;
  /** For each kind of present damage: `completeMs` before it began. Damage that heals and returns therefore has other ids. */
  readonly damagedAfterMs?: Readonly<Partial<Record<CheckFindingKind, number>>>;
  /** Fingerprints of the days in which nothing was wrong. Their manifests are not read again while they match. */
  readonly days: Readonly<Record<Day, string>>;
}

export interface StreamCheck extends Coverage {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly prefix: string;
  readonly state: StreamState;
  /**
   * COMPARED: snapshots and manifests were compared with the bucket. USAGE_ONLY: the layout has no such files, or the stream
   * has no snapshot. GONE: the purge of the stream has begun, and only what `endangersHold` or `harmsOtherStreams` is reported.
   * RETENTION_ONLY: only the policy was read.
   */
  readonly scope: 'COMPARED' | 'USAGE_ONLY' | 'GONE' | 'RETENTION_ONLY';
  /** Both only with RETENTION_ONLY. */
  readonly hasMetadata?: boolean;
  readonly retentionDays?: number;
  readonly findings: readonly CheckFinding[];
  /** What an operator may acknowledge: one for each kind and day of damage, at most {@link DAMAGE_IDS_MAX}. */
  readonly damageIds: readonly string[];
  /** Undefined: the stream was not listed. */
  readonly usage: StreamUsage | undefined;
  /** False: the findings are true, but there may be more. */
  readonly complete: boolean;
  /** The first reason that another check may not meet. Undefined: there are only limits and corrupt files, which are findings. */
  readonly failure: string | undefined;
  /** Set if no request has failed: the days in which the check cannot tell whether earlier damage has healed. */
  readonly unreadDays?: readonly Day[] | undefined;
  readonly manifestsRead: number;
  /** Also valid after an incomplete check. */
  readonly memo: CheckMemo;
}

/** A purged stream whose values the writer still keeps. */
export interface PurgedStreamFinding {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly finding: CheckFinding;
}

export interface CheckProgress {
  readonly streamsDone: number;
  readonly streamCount: number;
  readonly objectsListed: number;
  readonly bytesListed: number;
  readonly requestsMade: number;
  readonly elapsedMs: number;
}

export interface CheckSummary extends CheckProgress, Omit<Coverage, 'scope'> {
  /** These counts, and `complete`, include a deleted stream only if it is held or was named. */
  readonly damagedStreams: number;
  /** Numbers of findings. */
  readonly damageCount: number;
  readonly noticeCount: number;
  readonly complete: boolean;
}

/** A header, then the streams in order with progress between them, then purged streams, then a summary. */
export type CheckItem =
  | {
      readonly kind: 'header';
      /** Of the store. */
      readonly description: string;
      readonly streamCount: number;
      readonly settleMs: number;
    }
  /** With `listFiles`: up to 1,000 hidden files. These items come before the `stream` item that they belong to. */
  | {
      readonly kind: 'files';
      readonly tenant: string;
      readonly name: string;
      readonly finding: CheckFindingKind;
      readonly files: readonly FindingFile[];
    }
  | { readonly kind: 'stream'; readonly result: StreamCheck }
  | ({ readonly kind: 'purged' } & PurgedStreamFinding)
  | { readonly kind: 'progress'; readonly progress: CheckProgress }
  | { readonly kind: 'summary'; readonly summary: CheckSummary };

/** One day with dangling entries. Those of nodes that are gone are a step of their own. */
export interface RepairStep {
  readonly day: Day;
  readonly entries: number;
  /** The object that heals the day. */
  readonly key: string;
  /**
   * PLANNED: a preview; the object would be written. WAITING: the folder of the day exists, so the next retention run heals it
   * anyway. REFUSED and FAILED have a reason.
   */
  readonly outcome: 'PLANNED' | 'WRITTEN' | 'WAITING' | 'REFUSED' | 'FAILED';
  readonly reason: string | undefined;
}

export interface RepairResult {
  /** Empty: the stream has no dangling entry. */
  readonly steps: readonly RepairStep[];
  /** What the operator must do now, in one or more lines. Undefined if nothing will heal an entry. */
  readonly nextStep: string | undefined;
}
