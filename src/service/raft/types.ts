/**
 * The inputs and outputs of the consensus core. Pure data. The core (`core.ts`) is a function of the inputs
 * that the driver feeds to it, and of nothing else.
 *
 *   driver                      core
 *     | step(tick|message|...)   |
 *     | ------------------------>|   any number of inputs ...
 *     | takeEffects()            |
 *     | ------------------------>|
 *     |            Effects       |   ... one record of everything that the driver has to do
 *     | <------------------------|
 *     | persisted / applied      |   later, reports of what the driver has done
 *     | ------------------------>|
 *
 * The vocabulary is that of Ongaro's thesis. Indexes and terms are safe integers; 0 means "before the first".
 * `upTo` and `from` are inclusive, `after` and `end` are exclusive. The ids R1, R2, ... name the invariants
 * in docs/internals/invariants.md.
 */

import type { LogIndex, MemberId, Term } from '../../shared/ids.js';

export type { LogIndex, MemberId, Term };

/** A member as the configuration records it. The core itself reads only `id`. */
export interface Member {
  readonly id: MemberId;
  /** `host:port` of the member's gRPC listener, for peers and clients. The core does not interpret it. */
  readonly address: string;
  /**
   * Random id of the member's data directory. Undefined until the leader has learned it (S6). The core does not
   * interpret it.
   */
  readonly directoryId: string | undefined;
}

/**
 * The members of the cluster. Voters elect leaders and commit entries. Learners receive the log and do neither.
 * Both lists are sorted by id and have no member in common. There is at least one voter, except on a new node that
 * waits to be added.
 */
export interface Configuration {
  readonly voters: readonly Member[];
  readonly learners: readonly Member[];
  /**
   * The highest id that any member ever had. Set only when it is above all ids listed here. New members get higher
   * ids; therefore the id of a removed member never comes back on another disk (S6).
   */
  readonly highestId?: MemberId;
}

/**
 * The content of an entry. A new leader appends a `noop` to learn what is committed (R21). The driver proposes
 * a `command` and applies it when it is committed; the core does not interpret its data. Only the core creates a
 * `configuration`, in answer to `changeMembership`.
 */
export type EntryPayload =
  | { readonly kind: 'noop' }
  | { readonly kind: 'command'; readonly data: Uint8Array }
  | { readonly kind: 'configuration'; readonly configuration: Configuration };

/** One position of the log. Immutable: the core shares entries with the driver and with messages. */
export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly payload: EntryPayload;
}

/**
 * The state that a member must not forget in a crash (thesis §3.8). The core returns it in an `Effects` record, and
 * the driver makes it durable before any message that depends on it leaves (R3).
 */
export interface HardState {
  readonly term: Term;
  /** The candidate that this member voted for in `term`. Undefined: it has not voted. */
  readonly votedFor: MemberId | undefined;
  /** The commit index at the last write. Only a hint for the restart: the real one may be higher. */
  readonly commitIndex: LogIndex;
}

/** What a snapshot covers: everything up to the entry `index`, and the configuration at that entry. */
export interface SnapshotMeta {
  readonly index: LogIndex;
  readonly term: Term;
  readonly configuration: Configuration;
}

/**
 * The durable log, as the driver's storage offers it to the core. All reads are synchronous: an implementation
 * answers from memory or by point reads. The core never reads an entry here before the driver has reported it
 * `persisted`; until then it keeps the entry in its own memory.
 */
export interface LogReader {
  /**
   * Index and term of the last entry before the first readable one: the end of the snapshot. {0, 0} for a new log.
   */
  readonly start: { readonly index: LogIndex; readonly term: Term };
  readonly lastIndex: LogIndex;
  /** The term of the entry at `index`, for start.index <= index <= lastIndex; undefined outside that range. */
  termAt(index: LogIndex): Term | undefined;
  /** The entries from `from` to before `end`, cut so that their sizes stay within `maxBytes`, but at least one. */
  entries(from: LogIndex, end: LogIndex, maxBytes: number): readonly Entry[];
}

// ---------------------------------------------------------------------------------------- messages

/** The fields that every message has. */
interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  /**
   * The sender's term. Pre-vote requests and granted pre-votes carry the term of the election asked about (thesis
   * §9.6).
   */
  readonly term: Term;
}

/**
 * A pre-candidate asks whether the receiver would vote for it in `term`. Neither side changes its term or its
 * vote (R5).
 */
export interface PreVoteRequest extends Envelope {
  readonly kind: 'preVoteRequest';
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
}
/**
 * Granted: the receiver of the request would vote for the pre-candidate. Refused: `term` is the refusing member's
 * own.
 */
export interface PreVoteResponse extends Envelope {
  readonly kind: 'preVoteResponse';
  readonly granted: boolean;
}
/** A candidate asks for a vote in its new term. Leaves only after the candidate's own vote is durable (R3). */
export interface VoteRequest extends Envelope {
  readonly kind: 'voteRequest';
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /**
   * The leader itself asked this candidate to take over. Voters then grant the vote although they still hear that
   * leader (R6).
   */
  readonly leadershipTransfer: boolean;
}
/** The answer of a voter. A grant leaves only after it is durable (R3). */
export interface VoteResponse extends Envelope {
  readonly kind: 'voteResponse';
  readonly granted: boolean;
}
/**
 * The leader sends entries that follow `prevLogIndex`. Without entries the request asks whether the logs agree at
 * `prevLogIndex`, or reports a new commit index.
 */
export interface AppendRequest extends Envelope {
  readonly kind: 'appendRequest';
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly commitIndex: LogIndex;
}
/**
 * The answer to an append request. An acceptance leaves only after the entries are durable (R12). A rejection
 * promises nothing and leaves at once.
 */
export type AppendResponse = AppendAccepted | AppendRejected;
export interface AppendAccepted extends Envelope {
  readonly kind: 'appendResponse';
  readonly rejected: false;
  /** The follower's log agrees with the leader's up to this index and is durable up to there. */
  readonly matchIndex: LogIndex;
}
export interface AppendRejected extends Envelope {
  readonly kind: 'appendResponse';
  readonly rejected: true;
  /** The `prevLogIndex` of the request, where the logs differ. */
  readonly conflictIndex: LogIndex;
  /**
   * The highest index at which the logs may agree, and the follower's term there. The leader continues from there and
   * skips whole terms at a time (§5.3).
   */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
  /**
   * The leader's log contradicts an entry that the follower knows to be committed; see {@link Contradiction}. Absent
   * means no.
   */
  readonly contradictsCommitted?: true;
}
/**
 * The leader shows that it is alive, and asks the follower to confirm that it still leads. Carries no entries and
 * does not compare logs.
 */
export interface HeartbeatRequest extends Envelope {
  readonly kind: 'heartbeatRequest';
  /** The leader's commit index, but never more than the receiver has acknowledged (R18). */
  readonly commitIndex: LogIndex;
  /** The latest read round. The answer confirms this round and all earlier ones (thesis §6.4). */
  readonly readSequence: number;
}
/** The follower still accepts the sender as the leader of `term`. Says nothing about its log. */
export interface HeartbeatResponse extends Envelope {
  readonly kind: 'heartbeatResponse';
  readonly readSequence: number;
}
/** A follower asks the leader for a read index for the reads of its own callers. */
export interface ReadIndexRequest extends Envelope {
  readonly kind: 'readIndexRequest';
  readonly context: number;
}
/** The leader's answer to a follower's read. */
export type ReadIndexResponse = ReadIndexGranted | ReadIndexRefused;
export interface ReadIndexGranted extends Envelope {
  readonly kind: 'readIndexResponse';
  readonly context: number;
  readonly refused: false;
  /** The read index: the read is linearizable as soon as its node has applied the entry there. */
  readonly index: LogIndex;
}
/** The sender cannot serve reads as a leader. The caller has to ask again. */
export interface ReadIndexRefused extends Envelope {
  readonly kind: 'readIndexResponse';
  readonly context: number;
  readonly refused: true;
}
/** The leader asks its chosen successor to start an election at once (thesis §3.10). */
export interface TimeoutNow extends Envelope {
  readonly kind: 'timeoutNow';
}

export type Message =
  | PreVoteRequest
  | PreVoteResponse
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | HeartbeatRequest
  | HeartbeatResponse
  | ReadIndexRequest
  | ReadIndexResponse
  | TimeoutNow;

// ------------------------------------------------------------------------------------------ inputs

/** Everything that the driver can feed to `RaftCore.step`. */
export type Input =
  /** One tick of the driver's clock has passed. Ticks are the only time that the core knows. */
  | { readonly kind: 'tick' }
  /** A message arrived from a peer. The core ignores it if it is malformed (R34). */
  | { readonly kind: 'message'; readonly message: Message }
  /** A leader appends the payloads to its log, all or none. The core never queues them; see {@link StepOutcome}. */
  | { readonly kind: 'propose'; readonly payloads: readonly EntryPayload[] }
  /**
   * Everything in `Effects.entries` up to `index` is durable. `term` is the term of the entry at `index`. The index
   * alone is not enough: while the write ran, the core may have truncated and rewritten the log, and the report would
   * acknowledge entries that were never written (R14; etcd-io/raft rawnode.go, the ABA problem).
   */
  | { readonly kind: 'persisted'; readonly index: LogIndex; readonly term: Term }
  /** The state machine has applied all entries up to `index`. */
  | { readonly kind: 'applied'; readonly index: LogIndex }
  /** Asks for a linearizable read point. The core answers with a {@link ReadState} of the same context. */
  | { readonly kind: 'readIndex'; readonly context: number }
  /** The leader hands over to the voter `target`. Undefined: to the voter with the most complete log. */
  | { readonly kind: 'transferLeadership'; readonly target: MemberId | undefined }
  /** The leader appends the configuration after `change`, if the change is safe now (R26, R27, R28). */
  | { readonly kind: 'changeMembership'; readonly change: MembershipChange }
  /**
   * The connection to a peer broke and the peer refuses new ones. A hint that makes failover fast; the core does
   * not treat it as proof that the peer is dead.
   */
  | { readonly kind: 'peerUnreachable'; readonly member: MemberId }
  /** Exactly these members cannot store entries now, although they may answer. A hint that only makes a leader refuse more (R28). */
  | { readonly kind: 'disksStalled'; readonly members: readonly MemberId[] }
  /** A voter that knows no leader asks for pre-votes now, without waiting for its timeout. This disturbs no leader (R5, R6). */
  | { readonly kind: 'campaign' }
  /**
   * A received snapshot is durable and has replaced the log. `from` and `term` are those of the leader that sent it.
   */
  | {
      readonly kind: 'snapshotInstalled';
      readonly from: MemberId;
      readonly term: Term;
      readonly meta: SnapshotMeta;
    }
  /** The snapshot stream that an earlier `Effects.snapshotsToSend` asked for has ended. */
  | { readonly kind: 'snapshotSent'; readonly to: MemberId; readonly index: LogIndex; readonly ok: boolean }
  /** The durable snapshot covers all entries up to `upTo`, and the LogReader no longer has them. */
  | { readonly kind: 'compacted'; readonly upTo: LogIndex }
  /** The driver's tick came too late, or its disk stalled. A leader steps down. */
  | { readonly kind: 'stepDown'; readonly cause: string };

/** One change of the configuration. The leader appends at most one at a time (R27). */
export type MembershipChange =
  | { readonly kind: 'addLearner'; readonly member: Member }
  | { readonly kind: 'promote'; readonly id: MemberId }
  /** Records the data directory of a member that was added without one (S6). It never changes afterwards. */
  | { readonly kind: 'bindDirectory'; readonly id: MemberId; readonly directoryId: string }
  | { readonly kind: 'remove'; readonly id: MemberId };

/**
 * What `RaftCore.step` returns. For `propose`, `transferLeadership` and `changeMembership` it is the immediate
 * result; all other inputs return `done`.
 */
export type StepOutcome =
  | { readonly kind: 'done' }
  /**
   * The leader appended the entries from `firstIndex` on in `term`. They are not committed yet. They are when
   * `Effects.committed` returns an entry at that index with the same term; an entry of another term has replaced
   * them.
   */
  | { readonly kind: 'appended'; readonly firstIndex: LogIndex; readonly term: Term }
  /** This node does not lead. `leader` is the leader that it follows, if it knows one. */
  | { readonly kind: 'notLeader'; readonly leader: MemberId | undefined }
  /** The leader holds `maxUncommittedBytes` of uncommitted entries. It appended nothing. */
  | { readonly kind: 'overloaded' }
  /** The leader is handing over to `target` and accepts no proposals meanwhile (R33). */
  | { readonly kind: 'transferring'; readonly target: MemberId }
  | {
      readonly kind: 'refused';
      /** The reason as a clause, with the numbers that led to it. */
      readonly cause: string;
      /** The same reason for programs. The core always sets it. */
      readonly reason?: RefusalReason;
    };

/**
 * Why the core refuses a transfer, a membership change or a malformed proposal. The names are those of
 * shared/errors.ts.
 */
export type RefusalReason =
  | 'MEMBER_EXISTS'
  | 'MEMBER_NOT_FOUND'
  | 'MEMBERSHIP_CHANGE_PENDING'
  | 'LEARNER_NOT_READY'
  | 'QUORUM_AT_RISK'
  | 'NOT_A_VOTER'
  | 'TRANSFER_FAILED'
  | 'INVALID_ARGUMENT';

/**
 * The core's decision about a snapshot that a leader offers; see `RaftCore.judgeSnapshot` (R31).
 *
 * - `install`: the snapshot contains entries that this node lacks.
 * - `stale`: the sender does not lead any more, or the offer is not one that a leader can make. Drop the snapshot.
 * - `present`: the log agrees with the leader's up to `matchIndex`. It may contain acknowledged entries after the
 *   snapshot, and installing would lose them. Drop the snapshot.
 */
export type SnapshotVerdict =
  | { readonly kind: 'install' }
  | { readonly kind: 'stale'; readonly term: Term }
  | { readonly kind: 'present'; readonly matchIndex: LogIndex };

// ----------------------------------------------------------------------------------------- effects

/** The part that a member plays. A learner is a follower that is not a voter. */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader' | 'learner';

/** The role of this node after a change. The driver starts and stops the leader's services by it. */
export interface RoleChange {
  readonly role: Role;
  readonly term: Term;
  /** The leader of `term`. Undefined: not known. */
  readonly leader: MemberId | undefined;
}

/** The answer to a `readIndex` input. */
export interface ReadState {
  readonly context: number;
  /**
   * The read is linearizable as soon as this node has applied the entry at `index`. Undefined: refused, because there
   * is no leader or it changed. Ask again under a new context.
   */
  readonly index: LogIndex | undefined;
}

/**
 * The evidence that a leader of the current term has another entry where this node has a committed one. That cannot
 * happen while all disks are sound (leader completeness, §5.4). It means that the cluster lost acknowledged entries,
 * because the disks of other members were restored from an older copy. This node may hold the only copy of them
 * (R20).
 */
export interface Contradiction {
  /** Undefined: not known. */
  readonly leader: MemberId | undefined;
  /** The term in which `leader` leads. */
  readonly term: Term;
  /** The first index at which this node saw a difference. Earlier entries may differ too. */
  readonly index: LogIndex;
  /** The term of the committed entry on this node. Undefined: it is compacted. */
  readonly ourTerm: Term | undefined;
  /**
   * The term of the leader's entry at that index. The same as `ourTerm` if only the contents differ. Undefined: the
   * leader has not committed an entry there.
   */
  readonly theirTerm: Term | undefined;
}

/**
 * Everything that the driver has to do since the last batch of effects. The core writes the record once and then forgets it:
 * the driver owns it and must carry it out completely, or stop. The order is:
 *
 * 1. Send `sendNow` at once. It does not wait for the write: replication runs beside the leader's own disk write.
 * 2. Write `truncateFrom`, then `entries`, then `hardState`, as one synced batch. Batches become durable in the order
 *    of their batches.
 * 3. Send `sendAfterPersist` only when this batch and all earlier ones are durable. These messages are promises: a
 *    vote, or an acceptance of entries. If they left earlier, a crash could make this node forget a promise that
 *    others have already counted (R3, R12). An empty batch waits for the earlier ones too.
 * 4. Apply `committed` in order. It contains only entries that are committed and durable on this node (R19).
 * 5. Report `persisted` and `applied` as inputs.
 */
export interface Effects {
  /** Undefined: unchanged since the last batch of effects. */
  readonly hardState: HardState | undefined;
  /** Drop all entries from this index on before appending `entries`. */
  readonly truncateFrom: LogIndex | undefined;
  /** Consecutive entries to append to the durable log. */
  readonly entries: readonly Entry[];
  /** Messages that promise nothing a crash could take back. */
  readonly sendNow: readonly Message[];
  /** Messages that promise something that this batch, or an earlier one, makes durable. */
  readonly sendAfterPersist: readonly Message[];
  /** Entries to apply. Each entry appears once. `maxApplyingBytes` limits their size. */
  readonly committed: readonly Entry[];
  /** Answers to `readIndex` inputs. */
  readonly readStates: readonly ReadState[];
  /** Members that need a snapshot. Start a stream to each of them and report its end with `snapshotSent`. */
  readonly snapshotsToSend: readonly { readonly to: MemberId; readonly term: Term }[];
  /** Set when the role, the term or the known leader changed. Contains only the last change since the last batch of effects. */
  readonly roleChange: RoleChange | undefined;
  /**
   * Set once. From then on the core takes part in nothing. The driver must stop serving and keep the data directory.
   * It continues to feed messages for a short time, so that the core can report the reason to the leader.
   */
  readonly contradiction: Contradiction | undefined;
  /** On a leader: the members that reported a contradiction with this leader's log. */
  readonly contradictedBy: readonly MemberId[];
}

// ------------------------------------------------------------------------------------------ status

/** What a leader knows about one follower, for status pages and metrics; see `progress.ts`. */
export interface PeerStatus {
  readonly id: MemberId;
  /**
   * `probe`: the leader looks for the point where the logs agree. `replicate`: it sends entries ahead of the answers.
   * `snapshot`: it waits for the end of a snapshot stream.
   */
  readonly progress: 'probe' | 'replicate' | 'snapshot';
  /** The follower has acknowledged everything up to here. */
  readonly matchIndex: LogIndex;
  /** The first entry of the next append request. */
  readonly nextIndex: LogIndex;
  /** The follower answered within the last election timeout. */
  readonly recentlyActive: boolean;
  /** Ticks since the follower's last answer of any kind. */
  readonly lastContactTicks: number;
}

/** A copy of the core's state, for status pages, metrics and tests. Decides nothing. */
export interface CoreStatus {
  readonly id: MemberId;
  readonly role: Role;
  readonly term: Term;
  readonly votedFor: MemberId | undefined;
  /** Undefined: not known. */
  readonly leader: MemberId | undefined;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly persistedIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly configuration: Configuration;
  /** The member that this leader is handing over to. Undefined: there is no transfer. */
  readonly transferTarget: MemberId | undefined;
  readonly uncommittedBytes: number;
  /** The other members, sorted by id. Empty unless this node leads. */
  readonly peers: readonly PeerStatus[];
}
