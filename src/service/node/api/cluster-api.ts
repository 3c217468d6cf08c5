/** The members, the leader, and the state of this node. */
import type { Recovery } from '../../catalog/cluster/recovery.js';
import type { CatalogSummary, Revision, StreamRecord } from '../../catalog/types.js';
import type { PurgeStatus } from '../../purge/purge-status.js';
import type { Configuration, CoreStatus, LogIndex, Member, MemberId, Term } from '../../raft/types.js';
import { SextonError } from '../../../shared/errors.js';
import type { CatalogSnapshot } from '../../storage/node-storage.js';
import type { ClockMeasurement } from '../../transport/transport.js';
import type { AlarmView } from './alarm.js';
import type { CallContext } from './calls.js';

export interface MemberView {
  readonly id: MemberId;
  readonly address: string;
  readonly role: 'voter' | 'learner';
  /** As the member reported it last. Absent: not reported. */
  readonly httpAddress?: string | undefined;
}

/** Peers as the leader sees them. */
export interface PeerView extends MemberView {
  readonly progress: 'leader' | 'probe' | 'replicate' | 'snapshot';
  readonly matchIndex: LogIndex;
  readonly trailingEntries: number;
  /** As the member reported it last. Absent: not reported. */
  readonly appliedIndex?: LogIndex | undefined;
  /** Undefined: no contact in this term. 0 for the leader itself. */
  readonly lastContactMs: number | undefined;
  readonly reachable: boolean;
  readonly directoryId: string | undefined;
  /** Why it cannot be promoted now, as a clause; undefined: it can be, or is a voter. */
  readonly promotionObstacle: string | undefined;
  /** Its state was equal to the leader's at this index (S7); undefined: not compared in this term. */
  readonly digestEqualIndex: LogIndex | undefined;
  /** Its clock, compared with the leader's. Undefined: not measured yet, or the leader itself. */
  readonly clock: ClockMeasurement | undefined;
  /** The leader knows its own alarms, from a recent report. */
  readonly alarmsReported: boolean;
  /** Progress of the snapshot that the leader is sending to it, including interrupted streams that this one resumes. */
  readonly snapshot?: { readonly sentBytes: number; readonly approximateBytes: number };
}

/** One direction between two members. */
export interface LinkView {
  /** The receiver. */
  readonly from: MemberId;
  /** The sender. */
  readonly to: MemberId;
  /** unknown: `from` has not reported lately, or has only just started. */
  readonly state: 'heard' | 'silent' | 'unknown';
  /** As measured by `from`. Undefined: never, or unknown. */
  readonly lastHeardMs: number | undefined;
  /** The clock of `to`, as measured by `from`. */
  readonly clock: ClockMeasurement | undefined;
}

/** The next stream to be purged. Held, paused and unapproved streams do not count. */
export interface NextPurge {
  /** The first that passes the point of no return, or else the oldest purge in progress. Undefined: there is no such stream. */
  readonly stream: StreamRecord | undefined;
  readonly streamCount: number;
}

export interface LeaderView {
  readonly clusterId: string;
  readonly leaderId: MemberId;
  readonly leaderAddress: string;
  readonly term: Term;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly leaderSinceMs: number;
  readonly peers: readonly PeerView[];
  /** The whole matrix, as far as the members have reported it. */
  readonly links: readonly LinkView[];
  readonly summary: CatalogSummary;
  readonly recovery: Recovery;
  /** Committed time, as it would be stamped now. */
  readonly nowMs: number;
  /** The index of the state that `summary` describes. */
  readonly digestIndex: LogIndex;
  readonly purge: PurgeStatus;
  /** Absent: not known yet. */
  readonly nextPurge?: NextPurge | undefined;
  /** Purges that are drained, except on nodes that have taken the stream up again. */
  readonly clientsStillSending: number;
  readonly objectStore: string;
  /** The configuration in force is not committed yet. */
  readonly membershipChangePending: boolean;
  /** The feature level in use, and the highest one that this program knows. */
  readonly featureLevel: number;
  readonly featureLevelMax: number;
  /** The members that have not accepted the highest level yet. Empty when it is in use. */
  readonly featureLevelWaitsFor: readonly MemberId[];
  /** Conditions that need an operator, worst first. */
  readonly alarms: readonly AlarmView[];
}

export interface NodeView {
  /** The cluster has removed this member, which no longer takes part. */
  readonly removed: boolean;
  /** Not in a cluster yet: in its first start, or waiting to be added. */
  readonly joining: boolean;
  readonly clusterId: string;
  readonly memberId: MemberId;
  readonly directoryId: string;
  readonly address: string;
  readonly version: string;
  readonly startedMs: number;
  readonly core: CoreStatus;
  /** Of the members that have reported one. */
  readonly httpAddresses?: ReadonlyMap<MemberId, string> | undefined;
  readonly firstLogIndex: LogIndex;
  readonly snapshotIndex: LogIndex;
  readonly dataBytes: number;
  /** Free for this process on the file system of the data directory. Undefined: not known. */
  readonly diskFreeBytes: number | undefined;
  readonly eventLoopLagMs: number;
  readonly diskSyncP50Ms: number | undefined;
  readonly diskSyncP99Ms: number | undefined;
  readonly residentMemoryBytes: number;
  readonly openWatches: number;
  readonly pendingProposals: number;
  /** Of the catalog at `digestIndex`. */
  readonly digest: string;
  readonly digestIndex: LogIndex;
  /** Index of the last entry that changed something, as applied here. */
  readonly revision: Revision;
  /** This node's own row of the matrix. */
  readonly links: readonly LinkView[];
  /** Conditions of this node that need an operator. */
  readonly alarms: readonly AlarmView[];
}

export interface NewMember {
  /** Undefined: the next id that was never used. */
  readonly id: MemberId | undefined;
  readonly address: string;
  /** Undefined: take the directory of the first node that answers at the address with this id. */
  readonly directoryId: string | undefined;
}

export interface MembershipAnswer {
  /** False: the members were already as requested. */
  readonly changed: boolean;
  /** The member that the call named, as it is now. Undefined: it is no longer a member. */
  readonly member: Member | undefined;
  /** All members, after the change. */
  readonly configuration: Configuration;
  /** The flags and values with which a new member agrees with this one. */
  readonly joinArguments?: readonly string[] | undefined;
}

/** Of the file system that holds the data directory. */
export interface DiskSpace {
  /** For this process. */
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** Absent or 0 for both: the file system has no fixed number of inodes. */
  readonly freeInodes?: number;
  readonly totalInodes?: number;
  /** A file of the data directory that has been removed, replaced or truncated while the node ran. */
  readonly missingFile?: string;
}

/** A member, and where to reach it. */
export interface LeaderHint {
  readonly id: MemberId;
  /** Undefined: not known yet to a node that lags behind. */
  readonly address: string | undefined;
}

/** What a member that was removed while it ran answers to calls. */
export function removedRefusal(memberId: MemberId): SextonError {
  return new SextonError('NODE_STOPPING', `member ${memberId} was removed from the cluster; ask another one`);
}

export interface ClusterApi {
  readonly memberId: MemberId;
  readonly clusterId: string;
  /** Random, assigned once in the life of the cluster; undefined while this node does not know it. */
  clusterUid(): string | undefined;
  /** This member was removed while it ran. `onLeaderChanged` reports the change. */
  isRemoved(): boolean;
  /** The cluster's time, which deadlines in the catalog are compared with. Undefined while this node does not know it. */
  clusterTimeMs(): number | undefined;
  /** The same, or the best estimate while it is not known. Not for deadlines. Undefined before this node belongs to a cluster. */
  estimatedTimeMs(): number | undefined;
  /** The highest log index applied on this node; 0 before it belongs to a cluster. */
  appliedIndex(): LogIndex;
  /** Resolves after a real linearizable read (quorum round trip and apply). */
  linearizableRead(context: CallContext): Promise<{ readonly readIndex: LogIndex }>;
  /** The state that this node has applied. The caller closes the snapshot. */
  openSnapshot(): Promise<CatalogSnapshot>;
  /** Undefined when this node does not lead. `checkWaitMs`: how long to wait for a rollback check that stops the purges. */
  leaderView(options?: { readonly checkWaitMs: number }): Promise<LeaderView | undefined>;
  nodeView(): Promise<NodeView>;
  /** The leader as this node knows it; undefined: no leader is known. */
  leaderHint(): LeaderHint | undefined;
  /** Why no leader is known, as a clause; undefined: this node knows no reason. */
  whyNoLeader(): string | undefined;
  /** Whether this member has a vote in the latest configuration that it knows. */
  isVoter(): boolean;
  /** The running members with which this node has not exchanged messages yet. With `until`, the list is empty after its first minute. */
  unlinkedMembers(until?: 'firstMinute'): readonly MemberId[];
  /** An undefined `target`: the most up-to-date voter. */
  transferLeadership(
    target: MemberId | undefined,
    context: CallContext,
  ): Promise<{ readonly leaderId: MemberId; readonly term: Term }>;
  /**
   * Changes of membership, on the leader: resolve once committed by a majority and applied here. Repeating
   * one is a success that changes nothing. All reject with NOT_LEADER, NO_LEADER or OUTCOME_UNKNOWN, and each with its own
   * refusals (`service/node/membership/changes.ts`).
   */
  addMember(member: NewMember, context: CallContext): Promise<MembershipAnswer>;
  promoteMember(id: MemberId, context: CallContext): Promise<MembershipAnswer>;
  removeMember(id: MemberId, context: CallContext): Promise<MembershipAnswer>;
  /** Called when leadership or the known leader changes. Returns unsubscribe. */
  onLeaderChanged(listener: () => void): () => void;
}
