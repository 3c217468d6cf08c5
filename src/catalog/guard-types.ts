/** The types of the guards against unwanted deletes (holds, the policy, approvals), and of the receipts that purges leave. */
import type { Incarnation, Revision } from '../shared/ids.js';

/** Who did something, and when. */
export interface Signature {
  /** The principal. Absent: access control was off. */
  readonly by?: string;
  /** Committed time. */
  readonly timeMs: number;
}

/** A held stream cannot be deleted, and its purge cannot advance. A PURGED stream is never held. */
export interface Hold extends Signature {
  readonly reason: string;
}

/** The part of a stream's record that the guards and receipts use. */
export interface GuardFields {
  readonly hold?: Hold | undefined;
  /** The stream is DELETED and over the budget. It stays DELETED until it is approved or undeleted. */
  readonly awaitsApproval?: true | undefined;
  /** Exempts this delete from the budget. Undelete clears it. */
  readonly approval?: Signature | undefined;
  /** The caller asked for a grace period below the policy's minimum, and got the minimum. */
  readonly gracePeriodRaised?: true | undefined;
  /** By how much holds have moved `purgeAfterMs`. Undelete clears it. */
  readonly postponedMs?: number | undefined;
  /** PURGED: the receipt that sweeps update. Absent: purged before the cluster kept receipts. */
  readonly receiptNumber?: number | undefined;
  /** PURGING: what its receipt will say beyond the findings of the purger. */
  readonly amendment?: Amendment | undefined;
}

export interface Policy {
  /** For a delete that names no grace period. Undefined: the node that takes the call decides. */
  readonly defaultGracePeriodMs: number | undefined;
  /** A shorter grace period is raised to this one. */
  readonly minGracePeriodMs: number;
  /** The budget: how many streams may pass the point of no return within an hour without approval. Undefined: any number. */
  readonly purgesPerHourMax: number | undefined;
  readonly receiptRetentionMs: number;
}

export interface PolicyRecord extends Policy, Signature {
  /** The index of the entry that set it. Serves as the etag. */
  readonly revision: Revision;
}

// ---------------------------------------------------------------------------------------- commands

interface StreamTarget {
  readonly tenant: string;
  readonly name: string;
  /** Undefined: the current one. */
  readonly incarnation: Incarnation | undefined;
  readonly by?: string;
}

/** Changes nothing if the stream is held already. */
export interface HoldStream extends StreamTarget {
  readonly kind: 'holdStream';
  readonly reason: string;
}

/** The grace period of a DELETED stream continues where the hold stopped it. */
export interface ReleaseHold extends StreamTarget {
  readonly kind: 'releaseHold';
}

/** Refused for the principal that deleted the stream. It does not shorten the grace period. */
export interface ApprovePurge extends StreamTarget {
  readonly kind: 'approvePurge';
  /** The revision that the caller saw. Undefined: do not check. */
  readonly ifRevision: Revision | undefined;
}

/** Replaces the whole policy. Deadlines and waiting streams stay as they are. */
export interface SetPolicy {
  readonly kind: 'setPolicy';
  /** Undefined removes the policy. */
  readonly policy: Policy | undefined;
  /** The revision of the policy that the caller saw. Undefined: do not check. */
  readonly ifRevision: Revision | undefined;
  readonly by?: string;
}

export type GuardCommand = HoldStream | ReleaseHold | ApprovePurge | SetPolicy;

// ---------------------------------------------------------------------------------------- receipts

/** What may still exist of a purged stream. Stored by position: only append to this list. */
export const REMAINDERS = [
  /** The bucket is replicated, and deletes do not reach the replicas. */
  'REPLICAS',
  /** The store keeps deleted objects for a while. */
  'SOFT_DELETED_COPIES',
  /** The store does not list every unfinished multipart upload. */
  'UNLISTED_UPLOADS',
  /** Parseable keeps frequent values of the stream's fields in its stream `pstats`. */
  'PARSEABLE_FIELD_STATS',
  /** The stream's writer created it again below the prefix. Those objects were not deleted. */
  'NEW_INCARNATION',
  /** The store did not say whether the bucket is replicated. */
  'REPLICAS_NOT_CHECKED',
  /** The store did not say whether it keeps deleted objects. */
  'SOFT_DELETE_NOT_CHECKED',
  /** The latest sweep was skipped, because another stream had taken over the prefix. */
  'LATE_OBJECTS_NOT_CHECKED',
  /** A node that was given up may have events of the stream on its disk. */
  'STAGED_EVENTS',
  /** A query node has missed the delete, and may have copies of the stream's files on its disk. */
  'HOT_TIER',
] as const;
export type Remainder = (typeof REMAINDERS)[number];

/** What only the purger knows about a finished purge. */
export interface PurgeFindings {
  /** The part of `objectsDeleted` that was versions and delete markers. */
  readonly versionsDeleted?: number | undefined;
  /** Absent or false: the counts are a lower bound. */
  readonly countsExact?: boolean | undefined;
  readonly mayRemain?: readonly Remainder[] | undefined;
}

/** What the bucket does not show about a purge. */
export interface Amendment {
  /** The contents of the prefix right before a node was asked to empty it. Undefined: no node was. */
  readonly deletedByNode: { readonly objects: number; readonly bytes: number } | undefined;
  readonly mayRemain: readonly Remainder[];
}

/** Adds to the receipt of a purge that has passed its point of no return. Counts only grow, so a repetition changes nothing. */
export interface AmendReceipt extends StreamTarget, Amendment {
  readonly kind: 'amendReceipt';
  readonly incarnation: Incarnation;
}

/** The sweeps after PURGED. They find what nodes wrote that no session covered. */
export interface StreamSweep {
  /** Number of sweeps that have ended. */
  readonly done: number;
  /** The earliest time of the next sweep. Undefined: none will follow, or the stream is not PURGED. */
  readonly nextTimeMs: number | undefined;
  /** The total that all sweeps found and deleted. */
  readonly objectsFound: number;
  readonly bytesFound: number;
  /** The time of the most recent write among them, by the store's clock. Undefined: nothing was found. */
  readonly newestWriteMs: number | undefined;
}

/** The record of one purge. It outlasts the record of the stream. */
export interface PurgeReceipt {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly prefix: string;
  readonly createdBy?: string | undefined;
  readonly createTimeMs: number;
  readonly deletedBy?: string | undefined;
  readonly deleteTimeMs: number;
  /** From the delete to its deadline. It includes any time that a hold stopped the clock. */
  readonly gracePeriodMs: number;
  readonly approval?: Signature | undefined;
  /** The point of no return. Undefined: the purge began in a version without drains. */
  readonly drainTimeMs: number | undefined;
  /** When the proof that the prefix is empty was committed. */
  readonly purgeTimeMs: number;
  /** Objects, versions and delete markers. */
  readonly objectsDeleted: number;
  readonly versionsDeleted: number;
  readonly bytesDeleted: number;
  readonly uploadsAborted: number;
  /** False: the counts of the purge or of a sweep are a lower bound. */
  readonly countsExact: boolean;
  readonly discardedNewWrites: boolean;
  readonly mayRemain: readonly Remainder[];
  readonly sweep: StreamSweep;
}
