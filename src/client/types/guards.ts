/** What protects streams from being destroyed by mistake, and the records of finished purges. */

/** Keeps a stream and its data until an admin releases it. */
export interface Hold {
  readonly reason: string;
  /** The principal that placed the hold. '' = unknown: access control was off. */
  readonly heldBy: string;
  readonly holdTimeMs: number | undefined;
}

/** An admin's permission for a purge beyond the budget. */
export interface Approval {
  /** '' = unknown: access control was off. */
  readonly approvedBy: string;
  readonly approveTimeMs: number | undefined;
}

/** The cluster's rules for deletes. They are replicated, so that no node's flags and no client can weaken them. */
export interface PolicyRules {
  /** The grace period of a delete that names none. Default: that of the node that receives the call. At most 10 years. */
  readonly defaultGracePeriodMs?: number | undefined;
  /** A shorter grace period is raised to this one. Default 0. At most 10 years. */
  readonly minGracePeriodMs?: number | undefined;
  /** The budget: further purges within an hour wait for an admin's approval. 0: all of them do. Default: no budget. */
  readonly purgesPerHourMax?: number | undefined;
  /** How long receipts are kept. Default 400 days. 1 day to 10 years. */
  readonly receiptRetentionMs?: number | undefined;
}

/** The rules that are in force, and who set them. */
export interface Policy extends PolicyRules {
  /** Pass it to a change that must apply only to this version of the policy. */
  readonly etag: string;
  /** '' = unknown: access control was off. */
  readonly updatedBy: string;
  readonly updateTimeMs: number | undefined;
}

/** The policy, and what the guards hold back in the whole cluster. */
export interface PolicyAnswer {
  /** Undefined: no policy is set. */
  readonly policy: Policy | undefined;
  readonly heldStreams: number;
  readonly awaitingApproval: number;
}

/**
 * Data that a purge cannot remove, or cannot see.
 *
 * - REPLICAS: the bucket replicates its objects to another bucket.
 * - SOFT_DELETED_COPIES: the store keeps deleted objects for a time.
 * - REPLICAS_NOT_CHECKED, SOFT_DELETE_NOT_CHECKED: the store did not say whether it does that.
 * - LATE_OBJECTS_NOT_CHECKED: the latest sweep was skipped, because another stream had taken over the prefix.
 * - UNLISTED_UPLOADS: the store does not list all unfinished multipart uploads.
 * - PARSEABLE_FIELD_STATS: Parseable keeps values of the stream's fields in its stream `pstats`.
 * - NEW_INCARNATION: a later incarnation uses the prefix, and its objects were left alone.
 * - STAGED_EVENTS: a node that was given up may have events of the stream in its staging folder.
 * - HOT_TIER: a query node has missed the delete, and may have files of the stream in its hot tier.
 */
export type Remainder =
  | 'REPLICAS'
  | 'SOFT_DELETED_COPIES'
  | 'REPLICAS_NOT_CHECKED'
  | 'SOFT_DELETE_NOT_CHECKED'
  | 'LATE_OBJECTS_NOT_CHECKED'
  | 'UNLISTED_UPLOADS'
  | 'PARSEABLE_FIELD_STATS'
  | 'NEW_INCARNATION'
  | 'STAGED_EVENTS'
  | 'HOT_TIER'
  | 'UNKNOWN';

/** The lasting record of one purge. It outlives the record of its stream, and is part of every backup. */
export interface PurgeReceipt {
  /** '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly prefix: string;
  /** The principals that created and deleted the stream. '' = unknown: access control was off. */
  readonly createdBy: string;
  readonly deletedBy: string;
  readonly createTimeMs: number | undefined;
  readonly deleteTimeMs: number | undefined;
  readonly gracePeriodMs: number | undefined;
  /** Undefined: the purge needed no approval. */
  readonly approval: Approval | undefined;
  /** The point of no return. */
  readonly drainTimeMs: number | undefined;
  /** When a listing proved that the prefix was empty. */
  readonly purgeTimeMs: number | undefined;
  /** Objects, old versions and delete markers. */
  readonly objectsDeleted: number;
  /** The part of `objectsDeleted` that was old versions and delete markers. */
  readonly versionsDeleted: number;
  readonly bytesDeleted: number;
  readonly uploadsAborted: number;
  /** False: the counts are a lower bound, for example because the leader changed during the purge. */
  readonly countsExact: boolean;
  /** An operator had data removed that was written after the delete. */
  readonly discardedNewWrites: boolean;
  /** Data of the stream that may still exist, as far as the bucket shows it. */
  readonly mayRemain: readonly Remainder[];
  /** What sweeps found and removed after `purgeTimeMs`. */
  readonly lateObjectsDeleted: number;
  readonly lateBytesDeleted: number;
  /** The number of sweeps that have listed the prefix. A skipped sweep does not count. */
  readonly sweeps: number;
}

/** One page of receipts, newest first. It may be empty although more pages follow. */
export interface ReceiptPage {
  readonly receipts: readonly PurgeReceipt[];
  /** '' = the last page. */
  readonly nextPageToken: string;
}
