/**
 * The types of the replicated state machine: records, commands, results, events.
 *
 *         DeleteStream           grace over          every session drained          listing proved empty
 *  ACTIVE -------------> DELETED ------------> PURGING --------------------> PURGING -----------------> PURGED
 *    ^                      |    (point of    (DRAINING)  (the first delete                                |
 *    +--- UndeleteStream ---+     no return)               request may leave)     record kept, re-swept, then forgotten
 *
 * Times are milliseconds since the epoch, stamped by the leader before the proposal (C3).
 */
import * as api from '../../shared/vocabulary/enum-names.js';
import type { FieldViolation, Reason } from '../../shared/errors.js';
import type { Incarnation, MemberId, Revision, SessionId } from '../../shared/ids.js';
import type { PurgeTotals } from './purges/totals.js';
import type { StreamScope } from './sessions/scope.js';

export type { Incarnation, Revision, SessionId };

/** The catalog stores only some values of these enums of the API, each as its position in the list here. */
type PartOf<Names extends readonly string[]> = readonly Names[number][];

export const STREAM_STATES = api.STREAM_STATES;
export type StreamState = (typeof STREAM_STATES)[number];

/** A session that no longer delays any purge is deleted, so there is no third state. */
export const SESSION_STATES = ['OPEN', 'EXPIRED'] as const satisfies PartOf<typeof api.SESSION_STATES>;
export type SessionState = (typeof SESSION_STATES)[number];

export type NodeKind = (typeof api.NODE_KINDS)[number];

/** The phase of a purge, in addition to the stream's state. */
export const PURGE_PHASES = [
  /** ACTIVE: nothing to purge. */
  'NONE',
  /** DELETED: waits for purge_after. */
  'WAITING',
  /** PURGING: the leader works on it, or will do so when a slot is free. */
  'RUNNING',
  /** PURGING: the last attempt failed for a temporary reason. The next attempt is at nextAttemptTimeMs. */
  'RETRYING',
  /** PURGING: needs an operator (access denied, object lock, missing bucket, foreign marker). Retried at nextAttemptTimeMs. */
  'BLOCKED',
  /** PURGED. */
  'DONE',
  /** PURGING, past the point of no return: nodes are asked to forget the stream, and sessions drain it. Nothing is deleted yet. */
  'DRAINING',
] as const satisfies PartOf<['NONE', ...typeof api.PURGE_PHASES]>;
export type PurgePhase = (typeof PURGE_PHASES)[number];

/** The phases of a stream that is PURGING. */
export const PURGING_PHASES = [
  'DRAINING',
  'RUNNING',
  'RETRYING',
  'BLOCKED',
] as const satisfies readonly PurgePhase[];
export type PurgingPhase = (typeof PURGING_PHASES)[number];

/** The cause that an operator must remove before a BLOCKED purge can continue. */
export const BLOCKED_REASONS = [
  /** Not BLOCKED, or blocked by a version without reasons. */
  'NONE',
  ...api.BLOCKED_REASONS,
] as const;
export type BlockedReason = (typeof BLOCKED_REASONS)[number];

/** The totals survive a failover, and may lag slightly. */
export interface PurgeProgress extends PurgeTotals {
  readonly phase: PurgePhase;
  /** NONE unless BLOCKED. */
  readonly blockedReason: BlockedReason;
  readonly attempts: number;
  /** Undefined if the last attempt had no error. At most 1,024 bytes; the purger cuts longer text. */
  readonly lastError: string | undefined;
  /** Committed time of the failure in `lastError`. Undefined: none. */
  readonly lastErrorTimeMs: number | undefined;
  /** RETRYING and BLOCKED: the time of the next automatic attempt. Undefined otherwise. */
  readonly nextAttemptTimeMs: number | undefined;
  /** Committed time of beginDrain, the point of no return. Undefined before it, and for purges by versions without drains. */
  readonly drainTimeMs: number | undefined;
  /** Committed time of beginPurge; undefined before. */
  readonly beginTimeMs: number | undefined;
  /**
   * An operator decided to delete what nodes write after the tombstone too. The purge then does not wait for nodes that load the
   * stream again, and does not look for a new incarnation below the prefix. The decision ends when the prefix is first emptied.
   */
  readonly discardNewWrites: boolean;
  /** That decision covers dot folders that are older than the stream. Before the level of `keptObjects` it promised to spare them. */
  readonly discardsDotFolders?: true | undefined;
  /** The purge of this stream has at least one pause. See `purges/pauses.ts`. */
  readonly paused: boolean;
  /** Committed time of the oldest pause. Undefined: not paused. */
  readonly pauseTimeMs: number | undefined;
  /** Absent: not paused, or paused below the level of `pauseReason`. */
  readonly pause?: Pause | undefined;
  /** Of the oldest pause. Absent: not paused, or paused below the level of `pauseCause`. Ask `pauseCauseOf`. */
  readonly pauseCause?: PauseCause | undefined;
  /** A person's pause behind one with another cause. */
  readonly laterPause?: Pause | undefined;
  /** P15: the prefix was empty, and the purge waits for nodes to confirm. Absent in every other step. */
  readonly emptied?: Emptied | undefined;
  /** P8: a node, or an earlier round of this purge, has emptied the prefix. */
  readonly wasEmptied?: true | undefined;
}

export interface Emptied {
  /** Index of the mark-emptied entry, to which confirmations refer. */
  readonly revision: Revision;
  /** For the receipt. False: the totals are a lower bound. */
  readonly countsExact: boolean;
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

/** What may still exist of a purged stream. Stored by position: only append to this list. */
export const REMAINDERS = [
  /** The bucket is replicated, and deletes may not reach the replicas. */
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
  /** A query node may have missed the delete, and may have copies of the stream's files on its disk. */
  'HOT_TIER',
  /** A sweep has found objects below the prefix, and has kept them. */
  'LATE_OBJECTS_KEPT',
] as const;
export type Remainder = (typeof REMAINDERS)[number];

/** What the bucket does not show about a purge. */
export interface Amendment {
  /** The contents of the prefix right before a node was asked to empty it. Undefined: no node was. */
  readonly deletedByNode: { readonly objects: number; readonly bytes: number } | undefined;
  readonly mayRemain: readonly Remainder[];
}

/** Who did something, and when. */
export interface Signature {
  /** The principal. Absent: access control was off. */
  readonly by?: string;
  /** Committed time. */
  readonly timeMs: number;
}

/** A held stream cannot be deleted, and its purge cannot advance. A PURGED stream is never held. */
export interface Hold extends Signature {
  /** Identifies the hold among those of its stream. */
  readonly reason: string;
}

/** The command that began a pause. It is only shown to people, and decides nothing. */
export interface Pause extends Signature {
  /** '' = none was given. */
  readonly reason: string;
}

/** Stored by position: only append to this list. */
export const PAUSE_CAUSES = ['PERSON', 'DELETED_IN_RECOVERY', 'INHERITED'] as const;
export type PauseCause = (typeof PAUSE_CAUSES)[number];

/** P14: the events that clients have sent through a gateway since the delete. */
export interface LateEvents {
  readonly firstTimeMs: number;
  readonly latestTimeMs: number;
  /** Of the latest event. Users' text, which decides nothing. */
  readonly sender: string;
}

/** How a stream got its prefix. Stored by position: only append to this list. */
export const ORIGINS = [
  /** Created, although the prefix may have had objects. */
  'CREATED',
  /** Created right after a listing had shown no object below the prefix. */
  'CREATED_EMPTY',
  /** It has taken over the objects below the prefix. */
  'ADOPTED',
] as const;
export type Origin = (typeof ORIGINS)[number];

export interface StreamRecord {
  /** '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly state: StreamState;
  /** Ends in '/'. */
  readonly prefix: string;
  /** True if the caller chose the prefix. It need not contain the incarnation, so a later incarnation may own it again. */
  readonly prefixReusable: boolean;
  /** Absent: the stream has a default prefix that was not seen empty, or it began below the level of `streamOrigin`. */
  readonly origin?: Origin | undefined;
  /** Sorted by key. */
  readonly labels: readonly (readonly [key: string, value: string])[];
  /** Index of the last entry that changed this record's lifecycle. Serves as the etag. */
  readonly revision: Revision;
  readonly createTimeMs: number;
  /** Undefined until deleted. Undelete clears it. */
  readonly deleteTimeMs: number | undefined;
  /** C5: committed, so that a failover neither restarts nor shortens the grace period. Only `graceEnd` moves it earlier. */
  readonly purgeAfterMs: number | undefined;
  /** Index of the mark-deleted entry. Undefined while ACTIVE. */
  readonly tombstoneRevision: Revision | undefined;
  /** Index of the begin-drain entry, to which sessions refer (P3). Undefined before it, and for purges by versions without drains. */
  readonly drainRevision: Revision | undefined;
  readonly purgeTimeMs: number | undefined;
  /** A reusable prefix may be reassigned only after this time (P11). Undefined until PURGED. */
  readonly reusableAfterMs: number | undefined;
  readonly purge: PurgeProgress;
  readonly sweep: StreamSweep;
  /** Who asked for it. Absent: nobody was recognised, because access control was off. */
  readonly createdBy?: string;
  readonly deletedBy?: string | undefined;
  /** For whom `deletedBy` has acted. Users' text, which decides nothing. Undelete clears it. */
  readonly deleteNote?: string | undefined;
  /** They keep the stream DELETED until an operator discards its new writes. Undelete clears them. */
  readonly lateEvents?: LateEvents | undefined;
  /** A hold has been released. Only such a stream can have a suspended retention that the helper must restore. */
  readonly wasHeld?: true | undefined;
  /** The oldest hold. */
  readonly hold?: Hold | undefined;
  /** The other holds, oldest first. Absent unless there are any. */
  readonly laterHolds?: readonly Hold[] | undefined;
  /** The stream is DELETED and over the budget. It stays DELETED until it is approved or undeleted. */
  readonly awaitsApproval?: true | undefined;
  /** Exempts this delete from the budget. Undelete clears it. */
  readonly approval?: Signature | undefined;
  /** The caller asked for a grace period below the policy's minimum, and got the minimum. */
  readonly gracePeriodRaised?: true | undefined;
  /** Present if `deleteTimeMs` was ahead of the members' clocks: the earliest time at which the delete can have happened. */
  readonly realDeleteTimeMs?: number | undefined;
  /** By how much `deleteTimeMs` was behind the store's clock, or the clocks have jumped since. The grace period begins so much later. */
  readonly deleteLagMs?: number | undefined;
  /** The sum of the extensions after outages. Below the level of `extendedGrace`, they are a part of `deleteLagMs`. */
  readonly extendedMs?: number | undefined;
  /** By how much holds, `deleteLagMs` and `extendedMs` have moved `purgeAfterMs`. Undelete clears it. */
  readonly postponedMs?: number | undefined;
  /** An admin ended the grace period, whatever any clock shows. Undelete clears it. */
  readonly graceEnd?: Signature | undefined;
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

/** P3: the replicated part of an ingest node's lease. Only the leader knows leases and drained revisions. */
export interface SessionRecord {
  readonly id: SessionId;
  /** The node's own name. Two sessions may share it. */
  readonly nodeId: string;
  readonly state: SessionState;
  readonly ttlMs: number;
  /** The maximum time from the beginning of an upload until the store applies it. */
  readonly uploadDeadlineMs: number;
  /** The session delays no stream that began to drain at or before this revision. 0: it covers every draining stream. */
  readonly openedRevision: Revision;
  readonly openTimeMs: number;
  /** EXPIRED: when the deadline of its last upload has passed, so that the record may be deleted. Undefined while OPEN. */
  readonly settledAfterMs: number | undefined;
  /** The principal that opened it. Absent: everybody may use it. */
  readonly by?: string;
  /** It delays only the purges of these streams. Absent: all. */
  readonly scope?: StreamScope | undefined;
  /** Absent: an ordinary client, a holder that sent no kind, or opened below the level of `markEmptied`. */
  readonly nodeKind?: NodeKind | undefined;
}

/** The parts beside Parseable that a leader has found missing. Only alarms and the notes in receipts depend on it. */
export interface Absences {
  /** NONE: no gateway has ever reported, or the last one was released. */
  readonly gateway: 'NONE' | 'PRESENT' | 'GONE';
  /** Sessions for which the helper does not report. */
  readonly silent: readonly SessionId[];
  /** Sessions whose last report had a problem. */
  readonly troubled: readonly SessionId[];
  /** The query nodes that had no hot tier when they last answered. Absent: none. Needs the level of `finishRecovery`. */
  readonly withoutHotTier?: readonly string[] | undefined;
}

// ---------------------------------------------------------------------------------------- commands

/** A command by which a caller addresses an existing stream. */
export interface StreamTarget {
  readonly tenant: string;
  readonly name: string;
  /** Undefined: the current one. */
  readonly incarnation: Incarnation | undefined;
  /** As in {@link CreateStream}. */
  readonly by?: string;
}

export interface CreateStream {
  readonly kind: 'createStream';
  readonly tenant: string;
  readonly name: string;
  /** Undefined: the default, `name/incarnation/` (`tenant/name/incarnation/`). */
  readonly prefix: string | undefined;
  readonly labels: readonly (readonly [key: string, value: string])[];
  /** The principal that asked for it. Absent: access control is off, or the entry is from before feature level 20. */
  readonly by?: string;
  /** The caller named no prefix, and the member has taken `prefix` from the bucket's layout. */
  readonly isPrefixDerived?: true | undefined;
  /** The default prefixes of these incarnations already have objects, so the stream must not get one of them. */
  readonly occupiedIncarnations?: readonly number[] | undefined;
  /** The member has just listed `prefix`, and has found no object. Without `prefix`: `occupiedIncarnations` is complete. */
  readonly isPrefixEmpty?: true | undefined;
}
export interface MarkDeleted extends StreamTarget {
  readonly kind: 'markDeleted';
  readonly gracePeriodMs: number;
  /** The caller named no grace period. `gracePeriodMs` is the node's default, and the policy's default replaces it. */
  readonly usesDefaultGrace?: true | undefined;
  /** The revision that the caller saw. Undefined: do not check. */
  readonly ifRevision: Revision | undefined;
  /** If the stream does not exist, the command succeeds and changes nothing. */
  readonly allowMissing: boolean;
  /** Becomes {@link StreamRecord.deleteNote}. */
  readonly note?: string | undefined;
}
export interface Undelete extends StreamTarget {
  readonly kind: 'undelete';
  readonly ifRevision: Revision | undefined;
}
/** By the leader, after an outage, or when another clock contradicts the time of a delete. Each field can only make the purge more cautious. */
export interface CorrectDeleteTime {
  readonly kind: 'correctDeleteTime';
  readonly incarnation: Incarnation;
  /** The delete that is meant. */
  readonly tombstoneRevision: Revision | undefined;
  /** As in {@link StreamRecord}. Undefined: unchanged. */
  readonly realDeleteTimeMs: number | undefined;
  readonly deleteLagMs: number | undefined;
  readonly extendedMs?: number | undefined;
}
/** By a gateway, before it forwards the first events to a DELETED stream, and then at intervals. */
export interface RecordLateEvents extends StreamTarget {
  readonly kind: 'recordLateEvents';
  readonly incarnation: Incarnation;
  /** The delete that the events have followed. */
  readonly tombstoneRevision: Revision;
  /** The age of the latest event. The gateway's wall clock may be wrong. */
  readonly ageMs: number;
  readonly sender: string;
}
/** The point of no return: the grace period is over, undelete is refused from now on, and nodes may be asked to forget the stream. */
export interface BeginDrain {
  readonly kind: 'beginDrain';
  readonly incarnation: Incarnation;
}
/** P1, P3: every session has drained the stream. The first delete request may be sent when this is applied. */
export interface BeginPurge {
  readonly kind: 'beginPurge';
  readonly incarnation: Incarnation;
  /** The drain that every session has drained. */
  readonly drainRevision: Revision;
}
/** Purges a DELETED stream without a drain. No longer proposed; kept for the entries of older logs. */
export interface BeginPurgeUndrained {
  readonly kind: 'beginPurgeUndrained';
  readonly incarnation: Incarnation;
  /** The tombstone that every session had drained. Undefined: do not check (entries of version 1). */
  readonly tombstoneRevision: Revision | undefined;
}
/** Committed at intervals, not for each batch: the progress that survives a failover of the purger. */
export interface RecordPurgeProgress extends PurgeTotals {
  readonly kind: 'recordPurgeProgress';
  readonly incarnation: Incarnation;
  readonly phase: 'RUNNING' | 'RETRYING' | 'BLOCKED';
  /** NONE unless BLOCKED. */
  readonly blockedReason: BlockedReason;
  readonly attempts: number;
  readonly lastError: string | undefined;
  readonly nextAttemptTimeMs: number | undefined;
}
/** What only the purger knows about a finished purge. */
export interface PurgeFindings {
  /** Absent or false: the counts are a lower bound. */
  readonly countsExact?: boolean | undefined;
  readonly mayRemain?: readonly Remainder[] | undefined;
}
/** P15: a complete listing was empty. Asks the nodes to forget the stream, and voids their earlier confirmations. */
export interface MarkEmptied extends PurgeTotals {
  readonly kind: 'markEmptied';
  readonly incarnation: Incarnation;
  readonly countsExact: boolean;
}
/** P4: only after a complete listing was empty after the last delete. */
export interface MarkPurged extends PurgeTotals, PurgeFindings {
  readonly kind: 'markPurged';
  readonly incarnation: Incarnation;
  readonly reusableAfterMs: number;
  /** P8: when the prefix is first listed again, for objects that arrived late. Undefined: no sweep. */
  readonly nextSweepTimeMs: number | undefined;
}
/** Adds to the receipt of a purge that has passed its point of no return. Counts only grow, so a repetition changes nothing. */
export interface AmendReceipt extends StreamTarget, Amendment {
  readonly kind: 'amendReceipt';
  readonly incarnation: Incarnation;
  /** The node has finished the delete that an earlier `deletedByNode` has announced, if there was one. */
  readonly nodeFinished?: true | undefined;
}
/**
 * P11: a sweep has found objects below the prefix of a PURGED stream and is about to delete them. No stream may own the prefix until
 * `reusableAfterMs`, because the objects are identified only by their keys and a delete request may arrive late.
 */
export interface BeginSweep {
  readonly kind: 'beginSweep';
  readonly incarnation: Incarnation;
  /** Never earlier than recorded. */
  readonly reusableAfterMs: number;
}
/**
 * P8: a sweep of a PURGED stream has ended. Its findings are added to the record. A sweep that was not due in committed time changes
 * nothing, so that a repetition is not counted twice.
 */
export interface RecordSweep {
  readonly kind: 'recordSweep';
  readonly incarnation: Incarnation;
  /** Found and deleted by this sweep. */
  readonly objectsFound: number;
  readonly bytesFound: number;
  /** Undefined: nothing was found. */
  readonly newestWriteMs: number | undefined;
  /** Undefined: it was the last sweep. */
  readonly nextSweepTimeMs: number | undefined;
  /** The objects had no metadata beside them: a node that still holds the stream wrote them, and must be notified again. */
  readonly foundDataOnly: boolean;
  /** False: the counts are a lower bound. Absent: exact only if nothing was found. */
  readonly countsExact?: boolean | undefined;
}
export interface ForgetStream {
  readonly kind: 'forgetStream';
  readonly incarnation: Incarnation;
}
/** By an operator: retry a BLOCKED or RETRYING purge now. */
export interface RetryPurge extends StreamTarget {
  readonly kind: 'retryPurge';
  /** Sets {@link PurgeProgress.discardNewWrites}. */
  readonly discardNewWrites: boolean;
  readonly isNotAdmin?: true | undefined;
}
/** By an operator: pause or resume purges. Without a name: for the whole cluster. */
export interface SetPurgePaused {
  readonly kind: 'setPurgePaused';
  readonly tenant: string;
  readonly name: string | undefined;
  readonly incarnation: Incarnation | undefined;
  readonly paused: boolean;
  readonly by?: string;
  readonly isNotAdmin?: true | undefined;
  readonly reason?: string | undefined;
  /** By the leader, with a pause of the cluster: `reason` is evidence that the catalog is outdated. */
  readonly isOutdated?: true | undefined;
}

/** By the leader, see `service/backup/witnesses.ts`. The generation never falls. */
export interface RaiseGeneration {
  readonly kind: 'raiseGeneration';
  readonly generation: number;
}

/** By an admin: releases the inherited deletes, see `cluster/recovery.ts`. Changes nothing without a recovery. */
export interface FinishRecovery {
  readonly kind: 'finishRecovery';
  /** Names the recovery that the proposer has checked. */
  readonly inheritedUpTo: Revision;
  readonly by?: string;
}

/** Changes nothing if the stream already has a hold with this reason. */
export interface HoldStream extends StreamTarget {
  readonly kind: 'holdStream';
  readonly reason: string;
}

/** The grace period of a DELETED stream continues when its last hold ends. */
export interface ReleaseHold extends StreamTarget {
  readonly kind: 'releaseHold';
  /** Which hold ends. Absent: the only one. */
  readonly reason?: string | undefined;
}

/** Refused for the principal that deleted the stream. It does not shorten the grace period. */
export interface ApprovePurge extends StreamTarget {
  readonly kind: 'approvePurge';
  /** The revision that the caller saw. Undefined: do not check. */
  readonly ifRevision: Revision | undefined;
}

/** Moves the deadline of a DELETED stream to now, and lifts no other guard. Refused under a hold, and for the principal that deleted it. */
export interface EndGracePeriod extends StreamTarget {
  readonly kind: 'endGracePeriod';
  /** The revision that the caller saw. It names one tombstone of one incarnation. The server requires it, except for a preview. */
  readonly ifRevision: Revision | undefined;
}

/** Replaces the whole policy. Deadlines and waiting streams stay as they are. */
export interface SetPolicy {
  readonly kind: 'setPolicy';
  /** Undefined removes the policy. */
  readonly policy: Policy | undefined;
  /** Absent: they stay, unless the policy is removed. */
  readonly throwawayPrefixes?: readonly string[];
  /** The revision of the policy that the caller saw. Undefined: do not check. */
  readonly ifRevision: Revision | undefined;
  readonly by?: string;
}

/**
 * P9: from now on the marker of the cluster's bucket has this id. A bucket without it is a different one, or a directory without its
 * volume, and an empty listing there proves nothing. Changes nothing unless `replaces` is the bound id.
 */
export interface BindBucket {
  readonly kind: 'bindBucket';
  /** 1 to 64 characters of printable ASCII. */
  readonly bucketId: string;
  /** Undefined: no id is bound yet. Otherwise the id that an operator has given up. */
  readonly replaces: string | undefined;
}

/** Proposed once for a cluster, see `cluster/identity.ts`. Changes nothing if there is a uid. */
export interface AssignClusterUid {
  readonly kind: 'assignClusterUid';
  /** 32 lower-case hexadecimal digits. */
  readonly clusterUid: string;
}

/** From now on the members may use the features of this level, see `features.ts`. Changes nothing if the level is not higher. */
export interface RaiseFeatureLevel {
  readonly kind: 'raiseFeatureLevel';
  /** Above that of programs that do not know this command. */
  readonly level: number;
  /** A version of the program that knows the level, for messages. 1 to 64 characters of printable ASCII without spaces. */
  readonly programVersion: string;
}

/** Adds an existing prefix of the bucket to the catalog: as ACTIVE, or as DELETED with its tombstone in the same entry. */
export interface AdoptStream {
  readonly kind: 'adoptStream';
  readonly tenant: string;
  readonly name: string;
  readonly prefix: string;
  readonly labels: readonly (readonly [key: string, value: string])[];
  readonly state: 'ACTIVE' | 'DELETED';
  /** 0 with ACTIVE. */
  readonly gracePeriodMs: number;
  /** As in {@link MarkDeleted}. */
  readonly usesDefaultGrace?: true | undefined;
  readonly by?: string;
}
export interface OpenSession {
  readonly kind: 'openSession';
  readonly nodeId: string;
  readonly ttlMs: number;
  readonly uploadDeadlineMs: number;
  /**
   * The holder represents a node that may hold streams from before the session. The session then delays every draining purge, whenever
   * the drain began. False: only drains that begin after the session.
   */
  readonly coversEarlier: boolean;
  /** The limits of the principal. */
  readonly scope?: StreamScope | undefined;
  readonly nodeKind?: NodeKind | undefined;
  readonly by?: string;
}
/** The holder reports that it has finished. */
export interface CloseSession {
  readonly kind: 'closeSession';
  readonly sessionId: SessionId;
  /** Nothing is in flight or unsettled: the record is deleted. Otherwise the session becomes EXPIRED. */
  readonly settled: boolean;
  /** The principal may close only sessions that it opened itself. Absent: all. */
  readonly by?: string;
  /** In place of `by`, for a principal that may close all sessions. The request id belongs to it. */
  readonly operator?: string | undefined;
}
/** Only by the leader. OPEN becomes EXPIRED when its lease is over or its node is released. EXPIRED is gone after its upload deadline. */
export interface ExpireSession {
  readonly kind: 'expireSession';
  readonly sessionId: SessionId;
  /** The released node has nothing on its disk that a receipt must mention. Needs the level of `finishRecovery`. */
  readonly keepsNoData?: true | undefined;
}

/** Only by the leader, so that its successor continues its alarms. */
export interface RecordAbsences extends Absences {
  readonly kind: 'recordAbsences';
}

export type Command =
  | CreateStream
  | MarkDeleted
  | Undelete
  | CorrectDeleteTime
  | RecordLateEvents
  | BeginDrain
  | BeginPurge
  | BeginPurgeUndrained
  | RecordPurgeProgress
  | MarkEmptied
  | MarkPurged
  | ForgetStream
  | RetryPurge
  | SetPurgePaused
  | BeginSweep
  | RecordSweep
  | AdoptStream
  | AmendReceipt
  | EndGracePeriod
  | GuardCommand
  | SessionCommand
  | ClusterCommand;

/** Commands about the whole cluster, not about a stream or session. */
export type ClusterCommand =
  | BindBucket
  | AssignClusterUid
  | RaiseFeatureLevel
  | SetPolicy
  | RecordAbsences
  | RaiseGeneration
  | FinishRecovery;

export type GuardCommand = HoldStream | ReleaseHold | ApprovePurge | SetPolicy;

export type SessionCommand = OpenSession | CloseSession | ExpireSession;

export type CommandKind = Command['kind'];
export type SessionCommandKind = SessionCommand['kind'];
export type StreamCommandKind = Exclude<CommandKind, SessionCommandKind | ClusterCommand['kind']>;

/** Identifies the call that a committed entry answers. Only the member and process that made it match it. */
export interface ProposalId {
  readonly member: MemberId;
  /** Random per process start, so that a restarted node never answers with a result of its previous process. */
  readonly processEpoch: number;
  readonly sequence: number;
}

/** A command as the log carries it. */
export interface CommandEnvelope {
  readonly proposal: ProposalId;
  /** Undefined: none. Else a UUID: the same id is never executed twice (AIP-155). */
  readonly requestId: string | undefined;
  /** The leader's wall clock at the proposal. Apply takes max(this, last committed time) (C3). */
  readonly stampMs: number;
  readonly command: Command;
}

// ----------------------------------------------------------------------------------------- results

/** An outcome that the table does not allow. It is replicated data, never an exception. */
export interface Refusal {
  readonly reason: Reason;
  readonly message: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** INVALID_ARGUMENT: which fields, in proto spelling. Absent otherwise. */
  readonly violations?: readonly FieldViolation[];
}

export type CommandResult =
  | {
      readonly ok: true;
      /** Undefined for commands without a stream, and for allowMissing. */
      readonly stream: StreamRecord | undefined;
      /** For session commands: the present or last record. Undefined if none is known. */
      readonly session?: SessionRecord | undefined;
      /** False: a repetition, or there was nothing to change. */
      readonly changed: boolean;
    }
  | { readonly ok: false; readonly refusal: Refusal };

export const EVENT_KINDS = [
  'CREATED',
  'DELETED',
  'UNDELETED',
  'PURGE_STARTED',
  'PURGED',
  'FORGOTTEN',
  /** Every session has drained the stream: objects are deleted from here on. */
  'DRAINED',
  /** P8: a sweep removed data without metadata. A node that still holds the stream wrote it. */
  'RESIDUE_SWEPT',
  /** P15: the prefix is empty, and the nodes must confirm that they have forgotten the stream. */
  'EMPTIED',
] as const satisfies PartOf<typeof api.STREAM_EVENT_TYPES>;
export type EventKind = (typeof EVENT_KINDS)[number];

export interface StreamEvent {
  readonly kind: EventKind;
  /** The index of the entry. One entry creates at most one event. */
  readonly revision: Revision;
  readonly timeMs: number;
  /** The record after the change. */
  readonly stream: StreamRecord;
}

/** What a person has decided, see `history/decisions.ts`. */
export interface Decision extends Signature {
  readonly kind: (typeof api.DECISION_KINDS)[number];
  /** For whom the principal has acted. */
  readonly note?: string | undefined;
  /** Of the hold or the pause that begins or ends. */
  readonly reason?: string | undefined;
  /** SET_POLICY: the new rules. */
  readonly policy?: Policy | undefined;
  /** SET_POLICY: those in force afterwards. Absent: none. */
  readonly throwawayPrefixes?: readonly string[] | undefined;
}

/** With what the state after the entry no longer shows. */
export interface AppliedDecision extends Decision {
  /** The hold that a release has ended, or the person's pause that a resume or an undelete has ended. */
  readonly ended?: Hold | Pause | undefined;
  /** The catalog was outdated, so the person may not have known of earlier decisions. */
  readonly isInRecovery: boolean;
}

// ------------------------------------------------------------------------------------ state access

/** Point reads of the catalog's key space: all that apply may read (C1, C3). */
export interface CatalogReader {
  get(key: Uint8Array): Uint8Array | undefined;
}

export interface CatalogWrite {
  readonly key: Uint8Array;
  /** Undefined deletes. */
  readonly value: Uint8Array | undefined;
}

/** All effects of one entry, to be written in one atomic batch with its index (C4). */
export interface AppliedEntry {
  readonly result: CommandResult;
  readonly writes: readonly CatalogWrite[];
  readonly event: StreamEvent | undefined;
  /** It is about the stream of the result. Without one, it is about the cluster. */
  readonly decision: AppliedDecision | undefined;
}

/** Counters kept by apply, so that status needs no scan. */
export interface CatalogSummary {
  readonly streams: Readonly<Record<StreamState, number>>;
  /** Number of PURGING streams in each phase. */
  readonly purges: Readonly<Record<PurgingPhase, number>>;
  readonly purgesPaused: boolean;
  /** P10: the catalog is outdated, and no operator has resumed purges since. See `cluster/recovery.ts`. */
  readonly pausedByRestore: boolean;
  /** The evidence, until the recovery is finished. Undefined between `sexton restore` and the resume. */
  readonly outdatedBecause?: string | undefined;
  /** Of all purges. Undefined: not paused, paused only by a restore, or paused below the level of `pauseReason`. */
  readonly pause?: Pause | undefined;
  /** P9: the id that the marker of the bucket must have. Undefined: no bucket has been marked yet. */
  readonly bucketId: string | undefined;
  /** Streams that are paused by name, in any state. */
  readonly pausedStreams: number;
  readonly sessions: Readonly<Record<SessionState, number>>;
  readonly committedTimeMs: number;
  readonly revision: Revision;
  /** Events up to this revision are no longer kept. A watch must start at or after it. */
  readonly eventFloor: Revision;
  readonly objectsDeletedTotal: number;
  readonly bytesDeletedTotal: number;
  /** P8: the total that sweeps after PURGED found and deleted, including forgotten streams. */
  readonly objectsSweptTotal: number;
  readonly bytesSweptTotal: number;
  /** Rolling digest of everything applied (S7), as 16 hex digits. */
  readonly digest: string;
}
