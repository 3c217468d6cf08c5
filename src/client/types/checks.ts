/**
 * Checks and repairs of live streams. A manifest lists data files, and the entries of a snapshot name manifests. Keys are text from
 * the bucket: escape them for display. Days are in UTC, as `YYYY-MM-DD`.
 */
import type {
  CHECK_FINDING_KINDS,
  CHECK_SCOPES,
  CHECK_SEVERITIES,
  REPAIR_OUTCOMES,
  STREAM_STATES,
} from '../../shared/enum-names.js';

/** A number of objects, and their size. */
export interface Amount {
  readonly objectCount: number;
  readonly byteCount: number;
}

/** What is stored. Every version and every delete marker counts as an object. */
export interface StoredAmount extends Amount {
  /** The part of `objectCount` that is old versions and delete markers. */
  readonly oldVersionCount: number;
  readonly oldVersionBytes: number;
}

/** `check.proto` describes each kind. Later versions may add some: decide by the severity. */
export type CheckFindingKind = (typeof CHECK_FINDING_KINDS)[number] | 'UNKNOWN';

/** Everything of one kind that is wrong in one stream. The counts include all affected files. */
export interface CheckFinding extends Amount {
  readonly kind: CheckFindingKind;
  /** DAMAGE: queries are wrong or fail, or data is kept or deleted against the operator's will. */
  readonly severity: (typeof CHECK_SEVERITIES)[number] | 'UNKNOWN';
  /** It is damage, all of which was acknowledged. Its severity is therefore NOTICE. */
  readonly acknowledged: boolean;
  /** For people: what a user of the stream sees, the likely cause, and what to do. */
  readonly effect: string;
  readonly cause: string;
  readonly remedy: string;
  /** The oldest of the affected days, at most 20. */
  readonly days: readonly string[];
  readonly dayCount: number;
  /** The rows that are hidden, lost or repeated. Undefined: the manifests do not have the number. */
  readonly rowCount: number | undefined;
  /** The first of the affected files, at most 20. */
  readonly files: readonly CheckedFile[];
}

/** One file of a finding. */
export interface CheckedFile {
  readonly key: string;
  readonly byteCount: number;
  /** Undefined: no manifest has the number. */
  readonly rowCount: number | undefined;
  /** For people, for example "entered 3 times"; '' = none. */
  readonly note: string;
}

/** What was not judged, because it may still be changing. It does not make a check incomplete. */
export interface CheckLeftOut {
  /** Files that are younger than `settleTimeMs`, and that no snapshot leads to yet. */
  readonly youngFiles: number;
  /** Days that retention may be deleting, and their neighbours. */
  readonly days: number;
}

/** The first item of a check. */
export interface CheckHeader {
  readonly kind: 'header';
  /** The object store. */
  readonly description: string;
  readonly streamCount: number;
  readonly settleTimeMs: number;
  /** For people: what this check cannot find, and why; '' = nothing. */
  readonly note: string;
}

/** Up to 1,000 files whose rows no query returns. They come before the result of their stream. */
export interface HiddenFiles {
  readonly kind: 'hiddenFiles';
  readonly tenant: string;
  readonly name: string;
  readonly finding: CheckFindingKind;
  readonly files: readonly CheckedFile[];
}

/** The result for one stream. */
export interface StreamCheck {
  readonly kind: 'stream';
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly prefix: string;
  /** When the check began. A node of an older version sends UNKNOWN. */
  readonly state: (typeof STREAM_STATES)[number] | 'UNKNOWN';
  /** USAGE_ONLY: it has no snapshots, and was only counted. GONE: its purge has begun. RETENTION_ONLY: as requested. */
  readonly scope: (typeof CHECK_SCOPES)[number] | 'UNKNOWN';
  /** At most one of each kind, damage first. */
  readonly findings: readonly CheckFinding[];
  /** Opaque: the present damage, for `acknowledgeDamage`. */
  readonly damageIds: readonly string[];
  /** Undefined: the stream was not listed. */
  readonly stored: StoredAmount | undefined;
  readonly leftOut: CheckLeftOut;
  /** False: the findings are true, but there may be more. */
  readonly complete: boolean;
  readonly incompleteReasons: readonly string[];
  readonly manifestsRead: number;
}

/** A purged stream whose values the writer still keeps outside its prefix. */
export interface PurgedStreamCheck {
  readonly kind: 'purgedStream';
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly findings: readonly CheckFinding[];
}

/** Arrives at least every 10 seconds. */
export interface CheckProgress {
  readonly kind: 'progress';
  readonly streamsDone: number;
  readonly streamCount: number;
  readonly objectsListed: number;
  readonly bytesListed: number;
  readonly requestsMade: number;
  readonly elapsedMs: number;
}

/** The last item of a check. */
export interface CheckSummary extends Omit<CheckProgress, 'kind'> {
  readonly kind: 'summary';
  /** False: a listing or a read failed, and the absence of a finding proves nothing. */
  readonly complete: boolean;
  readonly incompleteReasons: readonly string[];
  readonly damagedStreams: number;
  /** Findings of each severity. */
  readonly damageCount: number;
  readonly noticeCount: number;
  readonly leftOut: CheckLeftOut;
}

/** A header, then results and progress, then a summary. */
export type CheckItem =
  | CheckHeader
  | HiddenFiles
  | StreamCheck
  | PurgedStreamCheck
  | CheckProgress
  | CheckSummary;

/** The repair of one day. */
export interface RepairStep {
  readonly day: string;
  /** The dangling entries of the day. */
  readonly entryCount: number;
  /** The object that heals the day. */
  readonly key: string;
  /** PLANNED: the object would be written. WAITING: the next retention run heals the day without it. */
  readonly outcome: (typeof REPAIR_OUTCOMES)[number] | 'UNKNOWN';
  /** Why the step was REFUSED, or has FAILED; otherwise ''. */
  readonly reason: string;
}

/** What a repair did, or would do. */
export interface RepairAnswer {
  /** Empty: the stream has no dangling entry. */
  readonly steps: readonly RepairStep[];
  /** For people: what completes the repair, in one or more lines; '' = nothing will. */
  readonly nextStep: string;
}
