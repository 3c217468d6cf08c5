/** The inputs and results of audits and adoptions. `storage_service.proto` specifies every field. */
import type { AuditFindingKind, AuditHeader, Stream } from '../../generated/plain-types.js';
import type { StreamName } from '../calls/requests.js';

/** What to examine. */
export interface AuditInput {
  /** Only keys that start with this text. Default: the whole bucket. */
  readonly prefix?: string;
  /** Residue with younger data is reported as `tooYoung`. Default 24 h. 1 hour to 10 years. */
  readonly minimumAgeMs?: number;
  /** Also count the objects of live streams, which lists the whole bucket. Default false. */
  readonly includeUsage?: boolean;
  /** An {@link AuditProgress.resumeToken} of an earlier audit of the same `prefix`, to continue that audit. */
  readonly resumeToken?: string;
}

/** How an audit deals with nodes that do not answer. */
export interface AuditOptions {
  /** The audit fails after no node has answered for this long. Default: the client's `requestTimeoutMs`. */
  readonly patienceMs?: number;
  /** Called each time that the client gives up a node and tries another one. */
  readonly onDisconnect?: (error: Error, endpoint: string) => void;
  /** Ends the audit with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** Objects below one prefix that need a look. */
export interface AuditFinding {
  readonly kind: 'finding';
  readonly finding: AuditFindingKind;
  readonly prefix: string;
  readonly tenant: string;
  readonly name: string;
  readonly stream: Stream | undefined;
  readonly objectCount: number;
  readonly byteCount: number;
  readonly oldestWriteTimeMs: number | undefined;
  readonly newestWriteTimeMs: number | undefined;
  readonly sampleKeys: readonly string[];
  readonly writerNodeIds: readonly string[];
  readonly tooYoung: boolean;
  readonly adoptable: boolean;
  /** No stream needs the objects, and no future purge will remove them. */
  readonly leftover: boolean;
  readonly note: string;
  /** For the USAGE of a deleted stream in a local directory: a symbolic link among its objects. */
  readonly linkKey?: string;
  /** An UNKNOWN_STREAM that the policy leaves to Parseable. It is reported only with the usage, or in an audit of a prefix. */
  readonly throwaway?: true;
}

/** How far the audit has read the bucket. */
export interface AuditProgress {
  readonly kind: 'progress';
  readonly objectsListed: number;
  readonly bytesListed: number;
  readonly requestsMade: number;
  readonly lastKey: string;
  /** The position up to which all findings have been yielded; '' = the beginning. */
  readonly resumeToken: string;
}

/** The last item: the totals. */
export interface AuditSummary {
  readonly kind: 'summary';
  /** False: parts of the bucket were not read, so a missing finding proves nothing. */
  readonly complete: boolean;
  readonly incompleteReason: string;
  readonly objectsListed: number;
  readonly bytesListed: number;
  /** The number of findings of all kinds except USAGE. */
  readonly findingCount: number;
  readonly leftoverObjects: number;
  readonly leftoverBytes: number;
  readonly elapsedMs: number;
}

/** What an audit yields: one header, then findings and progress, then one summary. */
export type AuditItem = AuditHeader | AuditFinding | AuditProgress | AuditSummary;

/** The prefix to put under the catalog, and the stream that it becomes. */
export interface AdoptStreamInput extends StreamName {
  /** Default: `name/`, or `tenant/name/`, as Parseable encodes it: `Gr%C3%B6%C3%9Fe/` for `Größe`. */
  readonly prefix?: string;
  readonly as: 'ACTIVE' | 'DELETED';
  readonly labels?: Readonly<Record<string, string>>;
  /** Only with `as: 'DELETED'`. Default: the cluster's setting. */
  readonly gracePeriodMs?: number;
  /** Only with `as: 'DELETED'`: refuse a prefix that holds younger data. Default 24 h. 1 hour to 10 years. */
  readonly minimumAgeMs?: number;
  /** Only with `as: 'DELETED'`: also adopt a complete stream, or objects that are not log data. */
  readonly force?: boolean;
  /** Make the change. Default false: change nothing, and return what would be done. */
  readonly execute?: boolean;
  /** Adopt nothing if the stream is throwaway. The answer then has `throwaway`. */
  readonly unlessThrowaway?: boolean;
}
