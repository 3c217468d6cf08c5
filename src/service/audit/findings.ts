/**
 * The items of an audit: one header, findings with progress between them, and one summary. `storage_service.proto` uses
 * the same terms and specifies each field.
 */
import type { Revision, StreamRecord } from '../catalog/types.js';
import type { AUDIT_FINDING_KINDS } from '../../shared/vocabulary/enum-names.js';

export type FindingKind = (typeof AUDIT_FINDING_KINDS)[number];

/** The kinds that can be residue: objects that will never be needed again. The other kinds are only information. */
export const RESIDUE_KINDS: ReadonlySet<FindingKind> = new Set([
  'RESIDUE',
  'PURGED_PREFIX',
  'UNFINISHED_UPLOAD',
]);

export const SAMPLE_KEYS_MAX = 5;
export const WRITERS_MAX = 20;

/** Objects, versions and delete markers, added up. */
export interface Totals {
  readonly objects: number;
  readonly bytes: number;
  /** In the store's time; undefined: nothing was counted. */
  readonly oldestWriteMs: number | undefined;
  readonly newestWriteMs: number | undefined;
  /** When the newest content was created. Ages are judged by it. Never later than `newestWriteMs`. */
  readonly newestMadeMs: number;
  /** At most {@link SAMPLE_KEYS_MAX}. */
  readonly sampleKeys: readonly string[];
  /** At most {@link WRITERS_MAX}, sorted. */
  readonly writerNodeIds: readonly string[];
}

export interface Finding extends Totals {
  readonly kind: FindingKind;
  /** Ends in `/`. */
  readonly prefix: string;
  /** '' is the tenant without a name. A finding without a `name` has this tenant too. */
  readonly tenant: string;
  /** Undefined if the layout does not determine it. */
  readonly name: string | undefined;
  readonly stream: StreamRecord | undefined;
  readonly tooYoung: boolean;
  readonly adoptable: boolean;
  /** Only young data below the prefix keeps it from being adopted as DELETED. The next finding has that data. */
  readonly isAdoptableLater?: true;
  /** A complete stream that the policy leaves to Parseable. */
  readonly isThrowaway?: true;
  /** It will never be needed again, and it is not work in progress. */
  readonly leftover: boolean;
  /** For people: what is unusual, or why the prefix cannot be adopted. Undefined: nothing. */
  readonly note: string | undefined;
  /** For the USAGE of a deleted stream: a symbolic link among its objects. */
  readonly linkKey?: string;
}

export interface AuditHeader {
  readonly kind: 'header';
  readonly description: string;
  readonly revision: Revision;
  readonly startMs: number;
  /** Undefined: no Parseable deployment uses the bucket, or its file is unreadable. */
  readonly parseableDeploymentId: string | undefined;
  /** An unusual property of the bucket; undefined: none. */
  readonly note: string | undefined;
}

export interface AuditCounts {
  readonly objectsListed: number;
  readonly bytesListed: number;
  readonly requestsMade: number;
}

export interface AuditProgress extends AuditCounts {
  readonly kind: 'progress';
  /** Undefined before the first key. */
  readonly lastKey: string | undefined;
  /** All findings up to this point have been reported; undefined: none yet. */
  readonly resumeToken: string | undefined;
}

export interface AuditSummary extends AuditCounts {
  readonly kind: 'summary';
  readonly complete: boolean;
  readonly incompleteReason: string;
  readonly findingCount: number;
  /** The totals of the findings that are residue. */
  readonly leftoverObjects: number;
  readonly leftoverBytes: number;
  readonly elapsedMs: number;
  readonly byKind: ReadonlyMap<FindingKind, { readonly objects: number; readonly bytes: number }>;
}

export type AuditItem =
  | AuditHeader
  | { readonly kind: 'finding'; readonly finding: Finding }
  | AuditProgress
  | AuditSummary;
