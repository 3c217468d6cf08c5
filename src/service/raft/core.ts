/**
 * The consensus core: a function of the inputs that it was fed. `step` takes one input, `takeEffects` returns everything
 * that the driver has to do. `types.ts` has the contract, docs/internals/raft.md the duties of the driver.
 *
 * This file only distributes inputs: messages to `receive.ts`, everything else to the current role. It has no clock,
 * no randomness of its own and no I/O.
 *
 * It throws AssertionError for damaged local state and for a driver that breaks the contract, never for anything that
 * came over the network (R34).
 */
import { assert, assertNever } from '../../shared/assert.js';
import { campaign, tickCandidate } from './candidate.js';
import type { RaftConfig } from './config.js';
import { whyUnfit } from './fitness.js';
import {
  adoptSnapshot,
  askLeader,
  flushFollower,
  handlePeerUnreachable,
  judgeSnapshot,
  tickFollower,
} from './follower.js';
import { changeMembership } from './leader-membership.js';
import { handlePersisted, propose, resign, tickLeader } from './leader.js';
import { RaftLog } from './log.js';
import { Membership } from './membership.js';
import { Outbox } from './outbox.js';
import { receive } from './receive.js';
import { flush, handleSnapshotSent, peerOf } from './replication.js';
import { ReportedState } from './reported-state.js';
import { RaftState } from './state.js';
import { transferLeadership } from './transfer.js';
import type {
  Configuration,
  CoreStatus,
  Effects,
  HardState,
  Input,
  LogIndex,
  LogReader,
  MemberId,
  Role,
  SnapshotMeta,
  SnapshotVerdict,
  StepOutcome,
  Term,
} from './types.js';

const DONE: StepOutcome = Object.freeze({ kind: 'done' });

export interface RaftCoreOptions {
  readonly id: MemberId;
  readonly config: RaftConfig;
  /** The core reads it whenever it needs a durable entry, not only at the start. */
  readonly log: LogReader;
  /** As the driver last persisted it; {0, 0, 0} for a new node. */
  readonly hardState: HardState;
  /** The configuration at log.start. Without members: a new node that waits to be added. */
  readonly snapshotConfiguration: Configuration;
  /** The last entry that the driver has applied. The core hands out all committed entries after it again. */
  readonly appliedIndex: LogIndex;
  /** Uniform in [0, 1). Members need different seeds, or their election timeouts collide. */
  readonly random: () => number;
}

export class RaftCore {
  readonly #state: RaftState;
  readonly #reported: ReportedState;

  constructor(options: RaftCoreOptions) {
    const { hardState, appliedIndex } = options;
    const log = new RaftLog(options.log);
    assert(
      appliedIndex >= log.start.index && appliedIndex <= log.lastIndex,
      () => `applied up to ${appliedIndex}, but the log runs from ${log.start.index} to ${log.lastIndex}`,
    );
    assert(
      hardState.commitIndex <= log.lastIndex,
      () => `entry ${hardState.commitIndex} was committed, but the log ends at ${log.lastIndex}`,
    );
    // R1: the term only grows, also over a restart.
    // An installed snapshot may bring a later term, and it is durable before the hard state follows. This node
    // cannot have voted in that term, because the hard state would then contain it.
    const isSnapshotAhead = log.lastTerm > hardState.term && log.lastIndex === log.start.index;
    assert(
      log.lastTerm <= hardState.term || isSnapshotAhead,
      () => `log of term ${log.lastTerm}, hard state of term ${hardState.term}`,
    );
    this.#state = new RaftState({
      id: options.id,
      config: options.config,
      log,
      membership: Membership.recover(
        options.log,
        options.snapshotConfiguration,
        options.config.maxMessageBytes,
      ),
      outbox: new Outbox(),
      random: options.random,
      term: isSnapshotAhead ? log.lastTerm : hardState.term,
      votedFor: isSnapshotAhead ? undefined : hardState.votedFor,
      // Applied entries were committed. The stored commit index is a hint and may be lower.
      commitIndex: Math.max(hardState.commitIndex, appliedIndex),
    });
    this.#reported = new ReportedState(this.#state, hardState, appliedIndex);
  }

  get role(): Role {
    return this.#state.publicRole;
  }

  get term(): Term {
    return this.#state.term;
  }

  /** The leader of the current term, if it is known. */
  get leader(): MemberId | undefined {
    return this.#state.leader;
  }

  get commitIndex(): LogIndex {
    return this.#state.commitIndex;
  }

  get lastIndex(): LogIndex {
    return this.#state.log.lastIndex;
  }

  /** The configuration in force, committed or not. The same object until it changes. */
  get configuration(): Configuration {
    return this.#state.membership.current;
  }

  /** The index of the entry that brought the configuration in force. */
  get configurationIndex(): LogIndex {
    return this.#state.membership.currentIndex;
  }

  /** The term of an entry, durable or not; undefined if the entry is not in the log or is compacted. */
  termAt(index: LogIndex): Term | undefined {
    return this.#state.log.termAt(index);
  }

  /** Why this leader would not rely on the member now, as a clause. Undefined: it would, or it does not lead. */
  whyUnfit(id: MemberId): string | undefined {
    const { role } = this.#state;
    return role.kind === 'leader' ? whyUnfit(this.#state, role, id) : undefined;
  }

  /** The configuration at an entry that is not compacted. A snapshot at `index` has to contain it. */
  configurationAt(index: LogIndex): Configuration {
    return this.#state.membership.at(index);
  }

  /**
   * Whether to install a snapshot that a leader of `term` offers (R31). The driver asks when the offer arrives, and
   * again right before it swaps the snapshot in. At the second question every earlier write must be durable and every
   * committed entry applied, and `snapshotInstalled` must be the next input. The offer can reveal a contradiction.
   */
  judgeSnapshot(offer: {
    /** The leader, for the report of a contradiction. Absent: not known. */
    readonly from?: MemberId;
    readonly term: Term;
    readonly meta: SnapshotMeta;
  }): SnapshotVerdict {
    return judgeSnapshot(this.#state, { from: undefined, ...offer });
  }

  /** Takes one input. Sends and writes nothing: the results gather until the next batch of effects. */
  step(input: Input): StepOutcome {
    const state = this.#state;
    const { role } = state;
    switch (input.kind) {
      case 'tick':
        this.#tick();
        return DONE;
      case 'message':
        receive(state, input.message);
        return DONE;
      case 'propose':
        return role.kind === 'leader' ? propose(state, role, input.payloads) : this.#notLeader();
      case 'persisted':
        state.log.persisted(input.index, input.term);
        if (role.kind === 'leader') handlePersisted(state, role);
        return DONE;
      case 'applied':
        this.#reported.applied(input.index);
        return DONE;
      case 'readIndex':
        this.#readIndex(input.context);
        return DONE;
      case 'transferLeadership':
        return role.kind === 'leader' ? transferLeadership(state, role, input.target) : this.#notLeader();
      case 'changeMembership':
        return role.kind === 'leader' ? changeMembership(state, role, input.change) : this.#notLeader();
      case 'peerUnreachable':
        this.#peerUnreachable(input.member);
        return DONE;
      case 'disksStalled':
        state.stalledMembers = input.members;
        return DONE;
      case 'campaign':
        if (state.leader === undefined && role.kind !== 'candidate') campaign(state);
        return DONE;
      case 'snapshotInstalled':
        adoptSnapshot(state, input.from, input.term, input.meta);
        this.#reported.skipTo(input.meta.index);
        return DONE;
      case 'snapshotSent':
        if (role.kind === 'leader') handleSnapshotSent(state, role, input);
        return DONE;
      case 'compacted':
        assert(
          input.upTo <= this.#reported.appliedIndex && input.upTo <= state.log.start.index,
          () =>
            `compacted up to ${input.upTo}, log start ${state.log.start.index}, applied ${this.#reported.appliedIndex}`,
        );
        state.membership.compact(input.upTo);
        return DONE;
      case 'stepDown':
        if (role.kind === 'leader') resign(state, role);
        return DONE;
      default:
        return assertNever(input);
    }
  }

  #notLeader(): StepOutcome {
    return { kind: 'notLeader', leader: this.#state.leader };
  }

  #tick(): void {
    const state = this.#state;
    const { role } = state;
    state.nowTick++;
    if (state.contradiction !== undefined) return;
    switch (role.kind) {
      case 'leader':
        tickLeader(state, role);
        return;
      case 'follower':
        tickFollower(state, role);
        return;
      case 'preCandidate':
      case 'candidate':
        tickCandidate(state, role);
        return;
    }
  }

  #readIndex(context: number): void {
    const state = this.#state;
    const { role } = state;
    if (state.contradiction === undefined && role.kind === 'follower') {
      askLeader(state, role, context);
    } else if (role.kind !== 'leader' || !role.reads.add({ from: state.id, context })) {
      state.outbox.answerRead(context, undefined);
    }
  }

  #peerUnreachable(member: MemberId): void {
    const state = this.#state;
    const { role } = state;
    if (role.kind === 'follower') {
      handlePeerUnreachable(state, role, member);
    } else if (role.kind === 'leader') {
      peerOf(role, member)?.unreachable();
    }
  }

  /** Whether `takeEffects` would return anything to do. */
  hasEffects(): boolean {
    const { log, outbox, role, commitIndex } = this.#state;
    return (
      !outbox.isEmpty ||
      log.hasNewEntries ||
      this.#reported.isAnythingDue ||
      (role.kind === 'leader' &&
        (role.flushDue || (role.reads.canStart && commitIndex >= role.firstOwnIndex))) ||
      (role.kind === 'follower' && role.reads.canSend)
    );
  }

  /** Returns everything to do since the last call; {@link Effects} has the order. */
  takeEffects(): Effects {
    const state = this.#state;
    const { role } = state;
    if (role.kind === 'leader') flush(state, role);
    else if (role.kind === 'follower') flushFollower(state, role);

    const { entries, truncateFrom } = state.log.takeNewEntries();
    return {
      hardState: this.#reported.takeHardState({ hasEntries: entries.length > 0 }),
      truncateFrom,
      entries,
      committed: this.#reported.takeCommitted(),
      roleChange: this.#reported.takeRoleChange(),
      ...state.outbox.take(),
    };
  }

  /** A copy of the state, for display only. */
  status(): CoreStatus {
    const state = this.#state;
    const { role, log, config, nowTick } = state;
    const isLeader = role.kind === 'leader';
    return {
      id: state.id,
      role: state.publicRole,
      term: state.term,
      votedFor: state.votedFor,
      leader: state.leader,
      commitIndex: state.commitIndex,
      appliedIndex: this.#reported.appliedIndex,
      persistedIndex: log.persistedIndex,
      lastIndex: log.lastIndex,
      configuration: state.membership.current,
      transferTarget: isLeader ? role.transfer?.target : undefined,
      uncommittedBytes: isLeader ? role.uncommitted.bytes : 0,
      peers: isLeader ? role.peers.map((peer) => peer.status(nowTick, config)) : [],
    };
  }
}
