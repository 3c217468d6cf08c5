/** The result of an inspection. It is plain data, and `sexton inspect -o json` prints it as it is. */
import type { CheckFinding } from '../check/findings.js';
import type { Verdict } from '../../../shared/vocabulary/verdict.js';

export interface Size {
  readonly objectCount: number;
  readonly byteCount: number;
}

/**
 * LIVE: Parseable has metadata of it. INTERNAL: Parseable's own stream. RESIDUE: old log data without metadata, in a bucket that no cluster
 * owns. UNCLEAR: it may be residue, or be needed. FOREIGN: not log data, and not counted.
 */
export type PrefixKind = 'LIVE' | 'INTERNAL' | 'RESIDUE' | 'UNCLEAR' | 'FOREIGN';

export interface InspectedFinding
  extends
    Size,
    Pick<CheckFinding, 'kind' | 'severity' | 'effect' | 'cause' | 'remedy' | 'days' | 'dayCount'> {
  readonly rowCount: number | undefined;
  readonly files: readonly {
    readonly key: string;
    readonly byteCount: number;
    readonly rowCount: number | undefined;
    readonly note: string;
  }[];
}

/** The size includes old versions and delete markers. */
export interface InspectedPrefix extends Size {
  readonly prefix: string;
  /** '' = none. */
  readonly tenant: string;
  /** '' = the prefix is not that of a stream. */
  readonly name: string;
  readonly kind: PrefixKind;
  /** Its snapshots and manifests were compared with its objects, as far as they could be read. */
  readonly checked: boolean;
  readonly damaged: boolean;
  /** Undefined: it is not a live stream. */
  readonly verdict: Verdict | undefined;
  /** What was not compared, and why. '' = nothing. */
  readonly leftOut: string;
  /** False: its size is not known, and is given as 0. */
  readonly measured: boolean;
  /** Known only if it was checked, and the store lists them. */
  readonly oldVersions: Size | undefined;
  /** Those that are older than the minimum age. A listing does not have their size. Undefined: the store does not list them. */
  readonly unfinishedUploads: number | undefined;
  readonly findings: readonly InspectedFinding[];
  /** A top-level folder without metadata in the directory of a `local-store`. It keeps Parseable from starting. */
  readonly stray?: true;
  /** '' = nothing is unusual. */
  readonly note: string;
}

export interface Inspection {
  /** The first that applies: DAMAGE, INCOMPLETE, RESIDUE, UNCLEAR, PARTIAL, OK. PARTIAL: something was left out. */
  readonly verdict: 'DAMAGE' | 'INCOMPLETE' | 'RESIDUE' | 'UNCLEAR' | 'PARTIAL' | 'OK';
  readonly description: string;
  /** The Sexton cluster that owns the bucket. '' = its marker cannot be read. Undefined: no cluster owns it. */
  readonly clusterId: string | undefined;
  /** Ingest nodes are registered in the bucket. */
  readonly distributed: boolean;
  /** Empty: every listing and every read has succeeded. */
  readonly incompleteReasons: readonly string[];
  /** What the inspection cannot know, one sentence each. */
  readonly unknowns: readonly string[];
  readonly totals: Readonly<Record<'live' | 'internal' | 'residue' | 'unclear', Size>> & {
    /** Of the checked streams. Undefined, like `unfinishedUploads`: the store does not list them. */
    readonly oldVersions: Size | undefined;
    readonly damagedStreams: number;
    readonly unfinishedUploads: number | undefined;
  };
  /** Damage first, then residue and what is unclear, and the largest first among them. */
  readonly prefixes: readonly InspectedPrefix[];
  readonly requestsMade: number;
  readonly elapsedMs: number;
}

export interface InspectionProgress {
  readonly streamCount: number;
  readonly streamsDone: number;
  readonly objectsListed: number;
  readonly bytesListed: number;
}
