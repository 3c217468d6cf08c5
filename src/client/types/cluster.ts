/** Members, and the status of the cluster and of its nodes. */
import type { LINK_STATES, MEMBER_ROLES, NODE_ROLES, REPLICATION_STATES } from '../../shared/enum-names.js';
import type { PurgeSummary, StoreLoad } from './purges.js';
import type { Stream, StreamState } from './streams.js';

/** A LEARNER receives the log and has no vote. */
export type MemberRole = (typeof MEMBER_ROLES)[number] | 'UNKNOWN';

/** A member of the cluster, as the current configuration names it. */
export interface Member {
  readonly memberId: number;
  /** `host:port` for clients and members alike. */
  readonly address: string;
  /** '' = not reported. */
  readonly httpAddress: string;
  readonly role: MemberRole;
  readonly directoryId: string;
}

/** How the leader replicates to a member. */
export type ReplicationState = (typeof REPLICATION_STATES)[number] | 'UNKNOWN';

/** How far a member has followed the leader. */
export interface MemberProgress {
  readonly member: Member;
  /** The highest log index known to be on its disk. */
  readonly matchIndex: number;
  /** The leader's last log index minus `matchIndex`. */
  readonly trailingEntries: number;
  /** The time since the leader last heard from the member; undefined = not at all since it became leader. */
  readonly lastContactMs: number | undefined;
  readonly reachable: boolean;
  /** Undefined for the leader itself. */
  readonly state: ReplicationState | undefined;
  /** 0 = not reported yet. */
  readonly appliedIndex: number;
  readonly snapshotBytesSent: number;
  readonly snapshotBytesApproximate: number;
  /** The member is a learner and can be promoted now. */
  readonly promotable: boolean;
  /** Why a learner cannot be promoted now. */
  readonly promotionObstacle: string;
  /**
   * The highest log index at which its state was equal to the leader's; 0 = not compared since this leader was elected.
   */
  readonly digestEqualIndex: number;
  /** Its clock compared with the leader's; undefined = not measured, or the leader itself. */
  readonly clock: ClockMeasurement | undefined;
}

/** The offset of a clock. The error of the measurement is at most `errorMs`. */
export interface ClockMeasurement {
  readonly offsetMs: number;
  readonly errorMs: number;
}

/** Whether one member receives messages from another one. */
export interface MemberLink {
  /** The receiving member, which reports the link. */
  readonly from: number;
  /** The member from which it receives messages, or does not. */
  readonly to: number;
  /** UNKNOWN: there is no recent report from `from`. */
  readonly state: (typeof LINK_STATES)[number] | 'UNKNOWN';
  readonly lastHeardMs: number | undefined;
  /** The clock of `to`, as measured by `from`. */
  readonly clock: ClockMeasurement | undefined;
}

/** The member to add. */
export interface AddMemberInput {
  /** `host:port` at which clients and members reach the new member. */
  readonly address: string;
  /** Default: the next id that was never used. */
  readonly memberId?: number;
  /** Accept only this data directory as the member. Default: the first one that answers at the address with this id. */
  readonly directoryId?: string;
}

/** The added member, and what its node needs to start. */
export interface AddMemberAnswer {
  readonly member: Member;
  /** All members, including the new one. The new node needs them as a setting. */
  readonly members: readonly Member[];
  readonly clusterId: string;
}

/** The new voter, and all members. */
export interface PromoteMemberAnswer {
  readonly member: Member;
  readonly members: readonly Member[];
}

/** The configuration after the removal. */
export interface RemoveMemberAnswer {
  /** The remaining members. */
  readonly members: readonly Member[];
}

/** The bucket, as the leader has examined it. */
export interface ObjectStoreStatus {
  /** A text for people, without credentials. */
  readonly description: string;
  /** False: nothing is purged; `problem` has the reason. */
  readonly ready: boolean;
  readonly problem: string;
  readonly versioned: boolean;
  readonly enforcesExpiry: boolean;
  readonly conditionalDelete: boolean;
  readonly deleteBatchLimit: number;
  /** What the probe could not check, or what a purge cannot reach in this store: one sentence each. */
  readonly limits?: readonly string[];
  /** The store's clock compared with the leader's; undefined = it has none, or is not measured yet. */
  readonly clock: ClockMeasurement | undefined;
  readonly load: StoreLoad;
  /** Undefined: the store was not probed yet, and its capabilities are not known. */
  readonly probeTimeMs: number | undefined;
}

/** A problem that needs an operator. */
export interface Alarm {
  /** In UPPER_SNAKE_CASE, for example `DIGEST_MISMATCH`; 'UNKNOWN' for a kind that this client does not know. */
  readonly kind: string;
  /** 0 = the whole cluster. */
  readonly memberId: number;
  /** What happened, and what to do. */
  readonly message: string;
  readonly raiseTimeMs: number | undefined;
}

/** The status of the cluster as the leader sees it. A majority has confirmed the leader. */
export interface LeaderStatus {
  readonly clusterId: string;
  readonly leader: Member;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly leaderSinceMs: number | undefined;
  readonly members: readonly MemberProgress[];
  /** States without any stream are omitted. */
  readonly streamCounts: Readonly<Partial<Record<StreamState, number>>>;
  readonly purges: PurgeSummary;
  readonly objectStore: ObjectStoreStatus;
  /** Hexadecimal; equal on every member at the same `digestIndex`. */
  readonly appliedDigest: string;
  readonly digestIndex: number;
  /** The most serious alarm is first. */
  readonly alarms: readonly Alarm[];
  readonly openSessions: number;
  readonly membershipChangePending: boolean;
  /** Which members receive messages from which others. */
  readonly links: readonly MemberLink[];
  /** The level of features that the cluster uses. Older programs are refused. 0: the leader does not report it. */
  readonly featureLevel: number;
  /** The highest level that the leader's program knows. */
  readonly featureLevelMax: number;
  /** Ids of the members for which the cluster still waits before it moves to `featureLevelMax`. */
  readonly featureLevelWaitsFor: readonly number[];
  /** Undefined: the leader is new or of an older version, or the stream is outside the caller's limits. */
  readonly nextPurge?: NextPurge | undefined;
}

/** What is destroyed next. Streams that are held, paused individually or waiting for approval are left out. */
export interface NextPurge {
  /** The DELETED stream with the earliest deadline, or else the oldest purge in progress. Undefined: there is no such stream. */
  readonly stream: Stream | undefined;
  /** The number of DELETED and PURGING streams, including `stream`. */
  readonly streamCount: number;
}

/** What a node does in its cluster. JOINING: it waits until it is a member. REMOVED: it was a member. */
export type NodeRole = (typeof NODE_ROLES)[number] | 'UNKNOWN';

/** What one node reports about itself. */
export interface NodeStatus {
  /** '' = the node belongs to no cluster yet. */
  readonly clusterId: string;
  readonly memberId: number;
  readonly directoryId: string;
  readonly role: NodeRole;
  readonly term: number;
  /** 0 = no vote in this term. */
  readonly votedFor: number;
  /** 0 = the node knows no leader. */
  readonly leaderId: number;
  /** '' = the node knows no leader. */
  readonly leaderAddress: string;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly firstLogIndex: number;
  readonly lastLogIndex: number;
  readonly snapshotIndex: number;
  readonly revision: number;
  readonly dataBytes: number;
  readonly diskFreeBytes: number;
  readonly version: string;
  readonly startTimeMs: number | undefined;
  readonly eventLoopLagMs: number | undefined;
  readonly diskSyncP50Ms: number | undefined;
  readonly diskSyncP99Ms: number | undefined;
  readonly residentMemoryBytes: number;
  readonly openWatches: number;
  readonly pendingProposals: number;
  readonly members: readonly Member[];
  readonly appliedDigest: string;
  readonly digestIndex: number;
  /** Problems of this node that need an operator. */
  readonly alarms: readonly Alarm[];
  /** From which other members this node receives messages. */
  readonly links: readonly MemberLink[];
}

/** The new leader and its term. */
export interface TransferAnswer {
  readonly leader: Member;
  readonly term: number;
}

/** The result of a linearizable read through one endpoint. */
export type HealthAnswer =
  | { readonly endpoint: string; readonly healthy: true; readonly tookMs: number }
  | {
      readonly endpoint: string;
      readonly healthy: false;
      readonly tookMs: number;
      /** The error of the read: UNREACHABLE, NO_LEADER, … */
      readonly error: Error;
    };
