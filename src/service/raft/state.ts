/**
 * The state of a core: the part common to all roles, and the role as a union. Leader state therefore exists only in a
 * leader. Plain data with the few transitions that all roles share; the rules are in `follower.ts`, `candidate.ts`,
 * `leader.ts` and `replication.ts`.
 *
 * Kept here:
 * - R1: the term and the commit index only grow, and the commit index stays within the log.
 * - R24: leaving a role refuses every read that waits in it.
 */
import { assert } from '../../shared/assert.js';
import type { ByteWindow } from './byte-window.js';
import type { RaftConfig } from './config.js';
import type { RaftLog } from './log.js';
import type { Membership } from './membership.js';
import type { Outbox } from './outbox.js';
import type { Progress } from './progress.js';
import { ForwardedReads, type LeaderReads, type ReadRequest } from './read-index.js';
import type { Contradiction, LogIndex, MemberId, Role, Term } from './types.js';

/** The longest election timeout is eight times the configured one. */
const TIMEOUT_DOUBLINGS_MAX = 3;

/** Follows a leader, or waits for one. A learner is a follower that is not a voter. */
export interface FollowerRole {
  readonly kind: 'follower';
  /** The leader that this node accepted in the current term. Undefined: it has accepted none. */
  leader: MemberId | undefined;
  /** The connection to the leader broke. The leader may be dead, so this node grants votes again (R6). */
  leaderUnreachable: boolean;
  /** Ticks since the last message of the leader, or since this node granted a vote. */
  elapsedTicks: number;
  readonly timeoutTicks: number;
  readonly reads: ForwardedReads;
}

/**
 * Asks the other voters for (pre-)votes. Exists from the first request until the election is won, lost or repeated.
 */
export interface CandidateRole {
  /** A pre-candidate asks whether it could win. It has changed neither its term nor its vote (R5, thesis §9.6). */
  readonly kind: 'preCandidate' | 'candidate';
  /** The answers so far, and this node's own vote. */
  readonly votes: Map<MemberId, boolean>;
  elapsedTicks: number;
  readonly timeoutTicks: number;
}

/** Exists for one term of leadership. A node that is elected again starts with a new record. */
export interface LeaderRole {
  readonly kind: 'leader';
  /** What the leader knows about the other members, sorted by id. */
  peers: readonly Progress[];
  /** The index of the no-op that opened this term. Everything before it is of an earlier term (R17, §5.4.2). */
  readonly firstOwnIndex: LogIndex;
  /**
   * Whether term and vote are known to be durable. The vote of another member proves it, because vote requests leave
   * only after the write (R3). A single voter wins without asking. Until its first write is durable it sends nothing
   * (R8): after a crash it could otherwise send two different entries with one index and term.
   */
  termIsDurable: boolean;
  heartbeatElapsedTicks: number;
  transfer: { readonly target: MemberId; elapsedTicks: number } | undefined;
  /** Proposals of this term that are not committed. */
  readonly uncommitted: ByteWindow;
  readonly reads: LeaderReads;
  /** A follower may need a new request. The next batch of effects checks all followers once. */
  flushDue: boolean;
  /** Reused by quorum counts, so that the hot path allocates nothing. */
  readonly scratch: number[];
}

export type RoleState = FollowerRole | CandidateRole | LeaderRole;

export interface RaftStateOptions {
  readonly id: MemberId;
  readonly config: RaftConfig;
  readonly log: RaftLog;
  readonly membership: Membership;
  readonly outbox: Outbox;
  readonly random: () => number;
  readonly term: Term;
  readonly votedFor: MemberId | undefined;
  readonly commitIndex: LogIndex;
}

export class RaftState {
  readonly id: MemberId;
  readonly config: RaftConfig;
  readonly log: RaftLog;
  readonly membership: Membership;
  readonly outbox: Outbox;
  readonly #random: () => number;
  term: Term;
  votedFor: MemberId | undefined;
  role: RoleState;
  nowTick = 0;
  /** The members that cannot store entries, as the driver last reported them (R28). */
  stalledMembers: readonly MemberId[] = [];
  /** Set once and never cleared. This node then takes part in nothing (R20); see `contradiction.ts`. */
  contradiction: Contradiction | undefined;
  #commitIndex: LogIndex;
  #nextReadToken: number;

  constructor(options: RaftStateOptions) {
    this.id = options.id;
    this.config = options.config;
    this.log = options.log;
    this.membership = options.membership;
    this.outbox = options.outbox;
    this.#random = options.random;
    this.term = options.term;
    this.votedFor = options.votedFor;
    this.#commitIndex = options.commitIndex;
    // R23: an answer to the process before a restart must not match a token of the process after it.
    this.#nextReadToken = Math.floor(options.random() * 2 ** 51);
    this.role = this.#newFollower(undefined);
  }

  get isVoter(): boolean {
    return this.membership.isVoter(this.id);
  }

  /**
   * R30: voters may campaign, and so may a voter whose removal is in its log but not known to be committed. It may be
   * the only member with that entry; then no other member can win. Its own vote does not count (thesis §4.2.2).
   */
  get mayCampaign(): boolean {
    if (this.contradiction !== undefined) return false;
    if (this.isVoter) return true;
    return this.membership.at(this.#commitIndex).voters.some(({ id }) => id === this.id);
  }

  get leader(): MemberId | undefined {
    if (this.role.kind === 'leader') return this.id;
    return this.role.kind === 'follower' ? this.role.leader : undefined;
  }

  get publicRole(): Role {
    if (this.role.kind === 'follower') return this.isVoter ? 'follower' : 'learner';
    return this.role.kind;
  }

  get commitIndex(): LogIndex {
    return this.#commitIndex;
  }

  commitTo(index: LogIndex): void {
    if (index <= this.#commitIndex) return;
    assert(
      index <= this.log.lastIndex,
      () => `commit ${index} beyond the end of the log, ${this.log.lastIndex}`,
    );
    this.#commitIndex = index;
  }

  /** A number that identifies one request to the leader. Never reused, also not after a restart (R23). */
  takeReadToken(): number {
    return this.#nextReadToken++;
  }

  /** Uniform in [electionTicks, 2 * electionTicks), so that split votes become rare (§5.2). */
  drawElectionTimeout(): number {
    const { electionTicks } = this.config;
    return electionTicks + Math.min(electionTicks - 1, Math.floor(this.#random() * electionTicks));
  }

  /**
   * The timeout of a member that waits for the result of an election. An election needs two writes in a row (R3), and on slow disks
   * each new term would interrupt the previous one. The wait therefore doubles with each term that has added nothing to the log.
   */
  #drawTimeoutForResult(): number {
    const failedTerms = this.term - this.log.lastTerm - 1;
    const doublings = Math.max(0, Math.min(failedTerms, TIMEOUT_DOUBLINGS_MAX));
    return this.drawElectionTimeout() * 2 ** doublings;
  }

  /**
   * R6: whether this node believes that a leader is alive. Then it votes for no one else: a node that was cut off
   * must not depose a leader that all others still hear (thesis §4.2.3). A leader vouches for itself; if it has lost
   * its majority, check-quorum makes it step down (R9).
   */
  get hasFreshLeader(): boolean {
    const { role } = this;
    if (role.kind === 'leader') return true;
    if (role.kind !== 'follower' || role.leader === undefined || role.leaderUnreachable) return false;
    return role.elapsedTicks < this.config.electionTicks;
  }

  /**
   * Enters `term`, which may be the current one but never a lower one, and follows `leader`, if it is known.
   */
  becomeFollower(term: Term, leader: MemberId | undefined): void {
    this.#leaveRole();
    this.#enterTerm(term);
    this.role = this.#newFollower(leader);
  }

  becomePreCandidate(): CandidateRole {
    return this.#becomeCandidate('preCandidate');
  }

  /** Opens a new term and votes for itself in it. */
  becomeCandidate(): CandidateRole {
    this.#enterTerm(this.term + 1);
    this.votedFor = this.id;
    return this.#becomeCandidate('candidate');
  }

  becomeLeader(role: LeaderRole): void {
    assert(this.role.kind === 'candidate', () => `${this.role.kind} cannot become a leader`);
    this.role = role;
  }

  #becomeCandidate(kind: CandidateRole['kind']): CandidateRole {
    this.#leaveRole();
    const role: CandidateRole = {
      kind,
      votes: new Map([[this.id, true]]),
      elapsedTicks: 0,
      timeoutTicks: kind === 'candidate' ? this.#drawTimeoutForResult() : this.drawElectionTimeout(),
    };
    this.role = role;
    return role;
  }

  #newFollower(leader: MemberId | undefined): FollowerRole {
    return {
      kind: 'follower',
      leader,
      leaderUnreachable: false,
      elapsedTicks: 0,
      timeoutTicks: leader === undefined ? this.#drawTimeoutForResult() : this.drawElectionTimeout(),
      reads: new ForwardedReads(this.config.maxPendingReads),
    };
  }

  #enterTerm(term: Term): void {
    assert(term >= this.term, () => `term ${term} after term ${this.term}`);
    if (term === this.term) return;
    this.term = term;
    this.votedFor = undefined;
  }

  #leaveRole(): void {
    const { role } = this;
    if (role.kind === 'leader') {
      for (const request of role.reads.abandon()) this.answerRead(request, undefined);
    } else if (role.kind === 'follower') {
      for (const context of role.reads.abandon()) this.outbox.answerRead(context, undefined);
    }
  }

  /** Answers this node's driver directly, and other members by a message. An undefined `index` refuses the read. */
  answerRead(request: ReadRequest, index: LogIndex | undefined): void {
    const { from, context } = request;
    if (from === this.id) {
      this.outbox.answerRead(context, index);
      return;
    }
    const answer = { kind: 'readIndexResponse', from: this.id, to: from, term: this.term, context } as const;
    this.outbox.sendNow(
      index === undefined ? { ...answer, refused: true } : { ...answer, refused: false, index },
    );
  }
}
