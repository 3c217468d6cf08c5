/**
 * The port to the other members. `grpc-transport.ts` implements it; the simulator has a network that loses,
 * repeats, reorders and delays messages.
 *
 * No message has to arrive, because consensus repeats what matters. Therefore `send` never waits and never
 * fails. What does not fit the bounded queue of a slow or absent peer is dropped and counted.
 */
import type { LogIndex, Member, MemberId, Message, Term } from '../raft/types.js';
import type { SnapshotHeader, SnapshotProgress, SnapshotSource } from '../storage/node-storage.js';
import type { StateDigest } from '../catalog/digest.js';

export type { StateDigest };

/** A command that the node that received the call forwards to the leader. */
export interface ForwardedProposal {
  readonly sequence: number;
  /** Identifies the proposer's process, so that a result never answers a call of an earlier process. */
  readonly processEpoch: number;
  /** Request id and command; see `service/node/driver/proposals.ts`. */
  readonly command: Uint8Array;
  /** Names the span of the proposal. Undefined: it is not traced. */
  readonly traceparent?: string | undefined;
}

/** Names the span of the proposal that made an entry; see `service/node/driver/entry-traces.ts`. */
export interface EntryTrace {
  readonly index: LogIndex;
  readonly term: Term;
  readonly traceparent: string;
}

export const PROPOSAL_REFUSAL_CAUSES = ['notLeader', 'overloaded', 'transferring', 'tooLarge'] as const;
export type ProposalRefusalCause = (typeof PROPOSAL_REFUSAL_CAUSES)[number];

/** The proposal was certainly not appended and never will be. */
export interface ProposalRefusal {
  readonly sequence: number;
  readonly processEpoch: number;
  readonly cause: ProposalRefusalCause;
  /** Undefined: the node that refuses knows no leader. */
  readonly leaderHint: MemberId | undefined;
}

/** Sent by the leader to a member with a different state at the same index (S7). */
export interface DigestNotice {
  /** The term in which the sender leads. */
  readonly term: Term;
  readonly index: LogIndex;
  /** The digest that the receiver reported, and the digest of the sender, 16 hexadecimal digits each. */
  readonly reported: string;
  readonly expected: string;
  /** The number of voters known to have `expected`, including the sender, and the number of all voters. */
  readonly agreeing: number;
  readonly voters: number;
}

/** An estimate with an error of at most `errorMs`: half of the round trip in which it was made. */
export interface ClockMeasurement {
  /** The other clock minus this node's clock. */
  readonly offsetMs: number;
  readonly errorMs: number;
}

/** What the sender knows about its link from one other member. */
export interface HeardMember {
  readonly member: MemberId;
  /** Time since it last received a message from the member, by its monotonic clock. */
  readonly agoMs: number;
  /** Absent: not measured yet. */
  readonly clock?: ClockMeasurement;
}

/**
 * Sent by every member to every other at an interval; see `service/node/monitoring/peer-reports.ts`. Times to the
 * microsecond.
 */
export interface PeerReport {
  /** Grows with each report of the sender. The receiver returns it in `echo`. */
  readonly sequence: number;
  /** The sender's wall clock when it sent the report. */
  readonly wallMs: number;
  /** The `sequence` of the latest report that the sender received from the receiver. Undefined: none. */
  readonly echo: number | undefined;
  /** The time since the sender received that report, by its monotonic clock. */
  readonly echoHeldMs: number;
  /** At most 64. */
  readonly heard: readonly HeardMember[];
  /**
   * How long the sender has been running. With this the receiver can tell a silent member from a sender that
   * has just started. Absent: not reported.
   */
  readonly runningMs?: number;
  /** The highest feature level that the sender accepts. Undefined: not reported. */
  readonly featureLevel: number | undefined;
  /** How long the log write in progress has taken, or else the latest one. Absent: not reported. */
  readonly logWriteMs?: number;
  /** For the status. Absent: not reported. */
  readonly appliedIndex?: number;
  /** For the status. Absent: not reported. */
  readonly httpAddress?: string;
  /** The sender's `--default-grace-period`. Absent: 0, or not reported. */
  readonly defaultGracePeriodMs?: number;
  /** For the status: why the sender cannot read from the object store. */
  readonly storeProblem?: string;
  /** For the status: equal on members that admit the same callers. */
  readonly accessDigest?: string;
  /** For the status: the sender's alarms about itself, worst first. Absent: not reported. */
  readonly alarms?: readonly ReportedAlarm[];
  /** The sender's values of the settings that must be the same on all members. At most 64. */
  readonly settings?: readonly ReportedSetting[];
  /** Absent: the sender has no store, and confirms no bucket. */
  readonly bucket?: BucketReport;
  /** From a leader: the backup that the receiver should see in its own backup location. */
  readonly newestBackup?: string;
  /** For the status: why the sender does not see that backup. A clause whose subject is the sender. */
  readonly backupProblem?: string;
}

export interface ReportedSetting {
  /** The flag, such as `--backup-to`. */
  readonly name: string;
  readonly value: string;
}

/** `unwritten`: the store has refused the token. */
export type TokenFinding = 'found' | 'missing' | 'unwritten';

/** See `service/node/monitoring/bucket-comparison.ts`. */
export interface BucketReport {
  /** A random id of the sender's process. */
  readonly process: string;
  /** The process of the receiver for which the other fields hold. */
  readonly receiverProcess: string | undefined;
  /** What the sender has written to its bucket. Empty: the store has refused it. Undefined: it has not tried yet. */
  readonly token: string | undefined;
  /** About the receiver's token. */
  readonly finding: TokenFinding | undefined;
}

export interface ReportedAlarm {
  /** A newer sender may use a kind that this version does not know. */
  readonly kind: string;
  readonly message: string;
}

/** Everything that a connection to a peer carries, except snapshots. */
export type PeerItem =
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'proposal'; readonly proposal: ForwardedProposal }
  | { readonly kind: 'refusal'; readonly refusal: ProposalRefusal }
  /** A member's state at an index, for the leader to compare (S7). */
  | { readonly kind: 'digest'; readonly digest: StateDigest }
  | { readonly kind: 'digestNotice'; readonly notice: DigestNotice }
  | { readonly kind: 'report'; readonly report: PeerReport }
  | { readonly kind: 'trace'; readonly trace: EntryTrace };

/** A peer's state during the first start (S6). Request and response have the same shape. */
export interface HandshakeInfo {
  readonly clusterId: string;
  readonly from: MemberId;
  /** Undefined: whichever member answers. */
  readonly to: MemberId | undefined;
  readonly directoryId: string;
  readonly initialized: boolean;
  readonly knownDirectories: ReadonlyMap<MemberId, string>;
  /** The members' addresses as far as the sender knows them. Its own is always included once it runs. */
  readonly addresses?: ReadonlyMap<MemberId, string>;
  /** What the receiver has promised, as far as the sender remembers. Absent: nothing. */
  readonly remembered?: RememberedPromise;
  /** See `MembershipState`. */
  readonly restoredFrom?: string;
  /** The highest feature level that the sender's program knows. Absent: its version does not report it. */
  readonly featureLevelMax?: number | undefined;
}

/** Why a peer refuses to talk to this node. A retry does not help. */
export type HandshakeRefusal =
  | 'CLUSTER_MISMATCH'
  | 'DIRECTORY_MISMATCH'
  | 'NOT_A_MEMBER'
  | 'WRONG_MEMBER'
  | 'PROTOCOL_MISMATCH'
  /** The sender's program does not know the feature level that the cluster has agreed on. */
  | 'PROGRAM_TOO_OLD'
  /** Only on a first start: the two directories began with different states. */
  | 'BACKUP_MISMATCH';

export type HandshakeOutcome =
  | { readonly kind: 'answered'; readonly info: HandshakeInfo }
  | { readonly kind: 'refused'; readonly refusal: HandshakeRefusal; readonly message: string }
  | { readonly kind: 'unreachable'; readonly message: string };

export type SnapshotSendOutcome =
  | { readonly kind: 'installed'; readonly matchIndex: LogIndex }
  | { readonly kind: 'failed'; readonly message: string };

/** The snapshot that a leader offers to send; see TransportHandler.offerSnapshot. */
export interface SnapshotOffer {
  readonly from: MemberId;
  readonly term: Term;
  readonly header: SnapshotHeader;
}

export type SnapshotOfferAnswer =
  /**
   * `held`: the part of exactly this snapshot that is already stored here. The stream may continue after it.
   */
  | { readonly kind: 'wanted'; readonly held: SnapshotProgress }
  /** The same answer as if the snapshot had been installed or refused: see `receiveSnapshot`. */
  | { readonly kind: 'notWanted'; readonly term: Term; readonly matchIndex: LogIndex };

export interface IncomingSnapshot {
  readonly from: MemberId;
  readonly term: Term;
  readonly header: SnapshotHeader;
  /**
   * These chunks are already stored here; the stream continues after them. Undefined: it begins with the
   * first chunk.
   */
  readonly after?: SnapshotProgress;
  /** Checked chunks, in order. Ends only after the sender's end frame was verified; otherwise throws. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** The node's part: it handles what arrives. `receive` and `peerUnreachable` are synchronous. */
export interface TransportHandler {
  /** Answers a peer's handshake, or returns the reason for refusing it. */
  handshake(
    request: HandshakeInfo,
  ): Promise<HandshakeInfo | { readonly refusal: HandshakeRefusal; readonly message: string }>;
  receive(from: MemberId, item: PeerItem): void;
  /** The connection to the peer broke and a new one was refused: a hint for a fast failover. */
  peerUnreachable(member: MemberId): void;
  /** Called before each snapshot stream. A network that does not call it starts with the first chunk. */
  offerSnapshot(offer: SnapshotOffer): Promise<SnapshotOfferAnswer>;
  /** Returns the receiver's term, and the index up to which its log now equals the sender's. */
  receiveSnapshot(
    snapshot: IncomingSnapshot,
  ): Promise<{ readonly term: Term; readonly matchIndex: LogIndex }>;
}

/** Why this node has no connection to a member. */
export interface PeerOutage {
  /** Why the latest attempt failed. */
  readonly cause: string;
  /** Why the latest handshake of this outage failed, whichever side began it. A refused node often exits, and then only its port is closed. */
  readonly handshakeFailure: string | undefined;
}

export interface Transport {
  /** Must be called before anything is received. Earlier calls from peers are refused as unreachable. */
  start(handler: TransportHandler): void;
  /** Opens links to these members (not to this node) and closes all others. */
  setPeers(members: readonly Member[]): void;
  send(to: MemberId, item: PeerItem): void;
  /** Makes one attempt, with a time limit. */
  handshake(member: Member, request: HandshakeInfo): Promise<HandshakeOutcome>;
  /**
   * Streams the part of the snapshot that the receiver does not have. Always closes `source`. After a
   * failure, the snapshot may be sent again, and continues where it stopped if `source` supports that.
   */
  sendSnapshot(
    to: MemberId,
    term: Term,
    source: SnapshotSource,
    signal: AbortSignal,
  ): Promise<SnapshotSendOutcome>;
  isConnected(member: MemberId): boolean;
  /** A sentence for each member whose last connection failed because of a secret, a certificate or its identity. Only for messages. */
  readonly refusals?: ReadonlyMap<MemberId, string>;
  /** Undefined: the member is connected, or no attempt has failed yet. Only for messages. */
  outageOf?(member: MemberId): PeerOutage | undefined;
  close(): Promise<void>;
}

export interface RememberedPromise {
  /** The member has acted in this term, so its hard state must contain it. */
  readonly term: Term;
  /**
   * In this term the member acknowledged the log up to `ackIndex`, durable on its disk. 0: nothing is
   * remembered.
   */
  readonly ackTerm: Term;
  readonly ackIndex: LogIndex;
}
