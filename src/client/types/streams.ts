/** Streams, and what a watch yields. */
import type {
  BLOCKED_REASONS,
  DRAIN_WAITS,
  PURGE_PHASES,
  STREAM_EVENT_TYPES,
  STREAM_STATES,
} from '../../shared/enum-names.js';
import type { Approval, Hold } from './guards.js';

/** The states follow each other in this order. The only way back is an undelete, from DELETED to ACTIVE. */
export type StreamState = (typeof STREAM_STATES)[number] | 'UNKNOWN';

/** The progress of removing a deleted stream's objects. */
export type PurgePhase = (typeof PURGE_PHASES)[number] | 'UNKNOWN';

/** The cause that an operator has to remove before a BLOCKED purge can continue. */
export type BlockedReason = (typeof BLOCKED_REASONS)[number] | 'UNKNOWN';

/** What a purge in DRAINING waits for: sessions that have not drained, or clients that still send to the stream. */
export type DrainWait = (typeof DRAIN_WAITS)[number] | 'UNKNOWN';

/** The progress of the purge of one stream, as last committed. */
export interface PurgeStatus {
  readonly phase: PurgePhase;
  /** Objects, old versions and delete markers that the store confirmed as deleted. */
  readonly objectsDeleted: number;
  readonly bytesDeleted: number;
  readonly uploadsAborted: number;
  readonly attempts: number;
  /** The latest error; '' = none since the last progress. In DONE: of a sweep that will be retried, from the leader only. */
  readonly lastError: string;
  readonly lastErrorTimeMs: number | undefined;
  readonly nextAttemptTimeMs: number | undefined;
  /** Set only in BLOCKED. */
  readonly blockedReason: BlockedReason | undefined;
  readonly beginTimeMs: number | undefined;
  /** Set when the purge of this stream was paused individually. */
  readonly pauseTimeMs: number | undefined;
  /** Objects, versions and unfinished uploads that sweeps found after PURGED and removed. */
  readonly lateObjectsDeleted: number;
  /** Sessions that have not drained the stream, while DRAINING. */
  readonly waitingSessions: number;
  /** When the point of no return was committed. */
  readonly drainTimeMs: number | undefined;
  /** Set only in DRAINING, and only by the leader. */
  readonly drainWait: DrainWait | undefined;
  /** An operator has decided that data written after the tombstone is removed too. */
  readonly discardNewWrites: boolean;
  /** The purge is beyond the policy's budget. The stream stays DELETED until an admin approves, and can be undeleted. */
  readonly awaitsApproval?: boolean;
  /** Undefined: nobody has approved the purge. */
  readonly approval?: Approval | undefined;
  /** The delete asked for less than the policy's minimum grace period, and got the minimum. */
  readonly gracePeriodRaised?: boolean;
  /** The part of `objectsDeleted` that was old versions and delete markers. */
  readonly versionsDeleted?: number;
}

/** One incarnation of a log stream. Streams that have the same name after each other differ in `incarnation`. */
export interface Stream {
  /** '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
  /** 0 only in the answer to a `validateOnly` create. */
  readonly incarnation: number;
  readonly state: StreamState;
  /** The prefix of the keys that this incarnation owns in the bucket; ends in `/`. */
  readonly prefix: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The log index of the last entry that changed this stream. */
  readonly revision: number;
  /** Pass it to a change that must apply only to this version of the stream. */
  readonly etag: string;
  /** The log index of the tombstone. Undefined while ACTIVE, and with older servers. */
  readonly tombstoneRevision: number | undefined;
  /** The log index of the point of no return, with which drained revisions are compared. Undefined before it. */
  readonly drainRevision: number | undefined;
  /** The principals that created and deleted it. '' = unknown: access control was off. */
  readonly createdBy: string;
  readonly deletedBy: string;
  readonly createTimeMs: number | undefined;
  /** When the stream was marked as deleted. */
  readonly deleteTimeMs: number | undefined;
  /** The end of the grace period. Until then the stream can be undeleted, and nothing is removed. */
  readonly purgeAfterMs: number | undefined;
  /** When a listing had proved that the prefix is empty. */
  readonly purgeTimeMs: number | undefined;
  /** When another stream may own the same prefix. */
  readonly reusableAfterMs: number | undefined;
  /** Undefined while ACTIVE. */
  readonly purge: PurgeStatus | undefined;
  /** Undefined: the stream is not held. A hold makes no event, so watches and views may not show it: use `getStream`. */
  readonly hold?: Hold | undefined;
}

/** A stream, and the revision at which it was read. */
export interface StreamAnswer {
  readonly stream: Stream;
  /** The revision that the answering node had applied. A watch from here misses nothing. */
  readonly revision: number;
}

/** One page of a listing. */
export interface StreamPage {
  readonly streams: readonly Stream[];
  /** '' = the last page. */
  readonly nextPageToken: string;
  /** The revision from which to start a watch; the same on every page of one listing. */
  readonly revision: number;
}

/**
 * 'linearizable': the read sees every write that was acknowledged before the read began. 'local': the read may return
 * old data, but needs no leader.
 */
export type Consistency = 'linearizable' | 'local';

/** What happened to the stream. To decide only whether it may be written, use `Stream.state`. */
export type StreamEventType = (typeof STREAM_EVENT_TYPES)[number];

/** One change of one stream. */
export interface StreamEvent {
  readonly kind: 'event';
  readonly type: StreamEventType;
  /** The log index of the entry that made the change. */
  readonly revision: number;
  /** The stream right after the change; for FORGOTTEN, right before it. */
  readonly stream: Stream;
}

/** All matching changes up to and including `revision` have been yielded. Repeated while nothing changes. */
export interface WatchProgress {
  readonly kind: 'progress';
  readonly revision: number;
}

/**
 * One page of all matching streams at `revision`. The pages from `first` to `last` together replace everything that the
 * caller knew before: a stream that is on no page no longer exists. Later events may repeat a change that a page
 * already contained; use the stream with the higher `Stream.revision`.
 */
export interface WatchSnapshot {
  readonly kind: 'snapshot';
  readonly streams: readonly Stream[];
  readonly revision: number;
  readonly first: boolean;
  readonly last: boolean;
}

/** What a watch yields: changes, confirmations that none is missing, and, if requested, listings. */
export type WatchItem = StreamEvent | WatchProgress | WatchSnapshot;
