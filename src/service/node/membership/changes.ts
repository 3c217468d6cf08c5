/**
 * Calls that change members. The leader's core accepts or refuses a change. The call returns when the change is committed
 * and applied here. This class adds the rules that the core does not know, in the same turn in which it asks the core:
 *
 * - A change that was already made is a success that changes nothing, so that a call can be repeated.
 * - Ids only grow (S6). Members cannot share an address, because they would then answer for each other.
 * - A learner is promoted only if it can serve, which needs a bound data directory (S6).
 *
 * A refusal, and a success without a change, is answered only after a majority has confirmed that this node leads: a
 * leader that was paused and deposed meanwhile does not know the present members.
 *
 * When leadership moves before the result of a change is known, the call ends with OUTCOME_UNKNOWN.
 */
import type { RaftCore } from '../../raft/core.js';
import { highestIdOf } from '../../raft/membership.js';
import type {
  Configuration,
  LogIndex,
  Member,
  MemberId,
  MembershipChange,
  StepOutcome,
  Term,
} from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { memberOf } from './identity.js';
import type { MembershipAnswer, NewMember } from '../api/cluster-api.js';
import { noLeader, notLeader } from '../driver/refusals.js';

/** The pending change commits within a round trip or two. */
const PENDING_RETRY_MS = 200;
/** Time for a learner to catch up. */
const NOT_READY_RETRY_MS = 500;

export interface MemberChangesDeps {
  readonly core: RaftCore;
  readonly clock: Clock;
  readonly appliedIndex: () => LogIndex;
  readonly addressOf: (member: MemberId) => string | undefined;
  readonly whyCannotServe: (member: MemberId) => string | undefined;
  readonly change: (change: MembershipChange) => StepOutcome;
  /** Resolves when a majority has confirmed that this node leads. */
  readonly confirm: (timeoutMs: number) => Promise<unknown>;
}

interface Waiter {
  readonly index: LogIndex;
  readonly term: Term;
  readonly resolve: () => void;
  readonly reject: (error: SextonError) => void;
  readonly expiresAtMs: number;
}

type Appended = Extract<StepOutcome, { kind: 'appended' }>;

/** The change that a call needs, given the present members. Undefined: no change is needed. */
type Plan = (now: Configuration) => MembershipChange | undefined;

export class MemberChanges {
  readonly #deps: MemberChangesDeps;
  #waiters: readonly Waiter[] = [];

  constructor(deps: MemberChangesDeps) {
    this.#deps = deps;
  }

  /** Calls that wait for their entry to be applied. A leader that removes itself is a follower by then. */
  get pendingCount(): number {
    return this.#waiters.length;
  }

  /** As a learner. MEMBER_EXISTS, MEMBERSHIP_CHANGE_PENDING, QUORUM_AT_RISK. */
  async add(input: NewMember, timeoutMs: number): Promise<MembershipAnswer> {
    const { changed, configuration } = await this.#carryOut((now) => planAdd(now, input), timeoutMs);
    const member = existing(configuration, input);
    return { changed, member, configuration };
  }

  /** MEMBER_NOT_FOUND, LEARNER_NOT_READY, MEMBERSHIP_CHANGE_PENDING, QUORUM_AT_RISK. */
  async promote(id: MemberId, timeoutMs: number): Promise<MembershipAnswer> {
    const { changed, configuration } = await this.#carryOut((now) => this.#planPromote(now, id), timeoutMs);
    return { changed, member: memberOf(configuration, id), configuration };
  }

  /** MEMBER_NOT_FOUND, QUORUM_AT_RISK, MEMBERSHIP_CHANGE_PENDING. */
  async remove(id: MemberId, timeoutMs: number): Promise<MembershipAnswer> {
    const { changed, configuration } = await this.#carryOut((now) => planRemove(now, id), timeoutMs);
    return { changed, member: memberOf(configuration, id), configuration };
  }

  async confirmLead(timeoutMs: number): Promise<void> {
    const { core, confirm } = this.#deps;
    const { term } = core;
    await confirm(timeoutMs);
    if (core.role !== 'leader' || core.term !== term) throw this.#notLeader(core.leader);
  }

  /** Applied index, role or term moved. */
  settle(): void {
    if (this.#waiters.length > 0) this.#waiters = this.#waiters.filter((waiter) => !this.#isSettled(waiter));
  }

  stop(): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) waiter.reject(unknownOutcome('this node is stopping'));
  }

  async #carryOut(
    plan: Plan,
    timeoutMs: number,
  ): Promise<{ readonly changed: boolean; readonly configuration: Configuration }> {
    const { core } = this.#deps;
    if (core.role !== 'leader') throw this.#notLeader(core.leader);
    let begun: Appended | undefined;
    try {
      begun = this.#begin(plan);
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      await this.confirmLead(timeoutMs);
      begun = this.#begin(plan);
    }
    if (begun === undefined) return this.#confirmed(timeoutMs);
    await this.#applied(begun.firstIndex, begun.term, timeoutMs);
    return { changed: true, configuration: core.configurationAt(begun.firstIndex) };
  }

  /** Undefined: no change is needed. */
  #begin(plan: Plan): Appended | undefined {
    const change = plan(this.#deps.core.configuration);
    if (change === undefined) return undefined;
    const outcome = this.#deps.change(change);
    if (outcome.kind !== 'appended') throw this.#refusal(outcome);
    return outcome;
  }

  /** A success without a change must be as certain as a change: committed, and not the view of a deposed leader. */
  async #confirmed(
    timeoutMs: number,
  ): Promise<{ readonly changed: boolean; readonly configuration: Configuration }> {
    const { core } = this.#deps;
    const { configuration, configurationIndex, term } = core;
    const of = core.termAt(configurationIndex) ?? term;
    await this.#applied(configurationIndex, of, timeoutMs);
    await this.confirmLead(timeoutMs);
    return { changed: false, configuration };
  }

  #applied(index: LogIndex, term: Term, timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const expiresAtMs = this.#deps.clock.monotonicMs() + timeoutMs;
      const waiter = { index, term, resolve, reject, expiresAtMs };
      if (!this.#isSettled(waiter)) this.#waiters = [...this.#waiters, waiter];
    });
  }

  #isSettled({ index, term, resolve, reject, expiresAtMs }: Waiter): boolean {
    const { core, clock, appliedIndex } = this.#deps;
    // No term means that the entry was compacted, and therefore applied.
    const isThere = (core.termAt(index) ?? term) === term;
    if (isThere && appliedIndex() >= index) resolve();
    else if (!isThere) reject(unknownOutcome('another leader took over'));
    // A leader that removed itself resigns when the removal is committed, and applies it a moment later.
    else if (core.commitIndex < index && (core.role !== 'leader' || core.term !== term)) {
      reject(unknownOutcome('the leader changed'));
    } else if (clock.monotonicMs() >= expiresAtMs) reject(unknownOutcome('the deadline passed'));
    else return false;
    return true;
  }

  #refusal(outcome: Exclude<StepOutcome, { kind: 'appended' }>): SextonError {
    switch (outcome.kind) {
      case 'notLeader':
        return this.#notLeader(outcome.leader);
      case 'transferring':
        return this.#notLeader(outcome.target);
      case 'refused': {
        const { reason, cause } = outcome;
        if (reason === undefined) return new SextonError('NODE_STOPPING', cause);
        const isPending = reason === 'MEMBERSHIP_CHANGE_PENDING';
        return new SextonError(reason, cause, isPending ? { retryAfterMs: PENDING_RETRY_MS } : {});
      }
      case 'done':
      case 'overloaded':
        return new SextonError('INTERNAL', `a membership change ended as ${outcome.kind}`);
    }
  }

  #planPromote(now: Configuration, id: MemberId): MembershipChange | undefined {
    if (now.voters.some((member) => member.id === id)) return undefined;
    if (isGone(now, id))
      throw new SextonError('MEMBER_NOT_FOUND', `member ${id} is no longer in the cluster`);
    const obstacle = memberOf(now, id) && this.#deps.whyCannotServe(id);
    if (obstacle === undefined) return { kind: 'promote', id };
    const { lastIndex, peers } = this.#deps.core.status();
    const matchIndex = peers.find((peer) => peer.id === id)?.matchIndex ?? 0;
    throw new SextonError('LEARNER_NOT_READY', obstacle, {
      metadata: { trailing_entries: String(lastIndex - matchIndex) },
      retryAfterMs: NOT_READY_RETRY_MS,
    });
  }

  #notLeader(leader: MemberId | undefined): SextonError {
    if (leader === undefined || leader === this.#deps.core.status().id) return noLeader();
    return notLeader(leader, this.#deps.addressOf(leader));
  }
}

function planAdd(now: Configuration, input: NewMember): MembershipChange | undefined {
  const { id, address, directoryId } = input;
  const same = existing(now, input);
  if (same?.address === address && (directoryId === undefined || same.directoryId === directoryId))
    return undefined;
  if (same !== undefined) {
    const which = same.directoryId === undefined ? '' : `, with data directory ${same.directoryId}`;
    throw new SextonError(
      'MEMBER_EXISTS',
      `member ${same.id} is already in the cluster, at ${same.address}${which}`,
    );
  }
  const neighbour = all(now).find((member) => member.address === address);
  if (neighbour !== undefined) {
    throw new SextonError(
      'MEMBER_EXISTS',
      `${address} is member ${neighbour.id}'s address; remove that member first`,
    );
  }
  const next = highestIdOf(now) + 1;
  if (id !== undefined && id < next) {
    throw new SextonError(
      'MEMBER_EXISTS',
      `member id ${id} was already used or skipped, and ids are never reused: use ${next} or a higher one`,
      { metadata: { next_member_id: String(next) } },
    );
  }
  return { kind: 'addLearner', member: { id: id ?? next, address, directoryId } };
}

function planRemove(now: Configuration, id: MemberId): MembershipChange | undefined {
  return isGone(now, id) ? undefined : { kind: 'remove', id };
}

function isGone(now: Configuration, id: MemberId): boolean {
  return memberOf(now, id) === undefined && id <= highestIdOf(now);
}

/** Finds the member that the input names by its id or, without an id, by its address. */
function existing(now: Configuration, { id, address }: NewMember): Member | undefined {
  return id === undefined ? all(now).find((member) => member.address === address) : memberOf(now, id);
}

function all({ voters, learners }: Configuration): readonly Member[] {
  return [...voters, ...learners];
}

function unknownOutcome(why: string): SextonError {
  return new SextonError(
    'OUTCOME_UNKNOWN',
    `${why} before the commit of the change was confirmed; repeat the call: a change that was already made is a success`,
  );
}
