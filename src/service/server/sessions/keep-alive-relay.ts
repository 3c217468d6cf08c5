/**
 * Takes the keep-alives of this member's clients to whichever member leads. A frame is held here during an election, so a change of
 * leader ends no call. Otherwise a whole fleet would reconnect at once, to members that are busy electing.
 *
 *   frame ---> held ---> in a batch to the leader ---> answered or refused
 *               ^                   |
 *               +---- no leader ----+
 *
 * Holding is safe because this member grants nothing. Only a confirmed leader does, and the holder counts its lease from its own
 * sending. The leader learns how long each frame was held, and takes no report that a newer one may have overtaken.
 *
 * Memory: each call has at most one frame here.
 */
import { noLeader } from '../../node/driver/refusals.js';
import type { ResponseOf } from '../../../rpc/methods.js';
import { type Reason, SextonError } from '../../../shared/errors.js';
import type { MemberId } from '../../../shared/ids.js';
import { type RelayDeps, relayTo } from './relay-call.js';
import { type ReceivedFrame, renewalOf, type RenewalOutcome, renewAsLeader } from './renewal.js';

/** Longer than an election. A member that is cut off then sends its clients away. */
export const HOLD_MS = 5_000;
export const BATCH_EVERY_MS = 50;
/** The leader works through a batch without a break. */
export const BATCH_FRAMES_MAX = 256;
export const BATCHES_IN_FLIGHT_MAX = 4;

/** These refusals concern the member that was asked, and not the frame. */
const ASK_AGAIN: ReadonlySet<Reason> = new Set(['NO_LEADER', 'NOT_LEADER', 'NODE_STOPPING']);
const CALL_ENDED = new SextonError('CANCELLED', 'the call of this frame has ended');

interface Held {
  readonly received: ReceivedFrame;
  readonly answer: PromiseWithResolvers<ResponseOf<'KeepAlive'>>;
  /** Why its last try has failed. */
  failure: string | undefined;
}

export class KeepAliveRelay {
  readonly #deps: RelayDeps;
  #held: Held[] = [];
  /** The batches that are on their way, each with its receiver. */
  readonly #inFlight = new Map<AbortController, MemberId>();
  #isPlanned = false;

  constructor(deps: RelayDeps) {
    this.#deps = deps;
  }

  /** Rejects with the leader's refusal, with CANCELLED if the call has ended, or with NO_LEADER after {@link HOLD_MS}. */
  renew(received: ReceivedFrame): Promise<ResponseOf<'KeepAlive'>> {
    const held: Held = { received, answer: Promise.withResolvers(), failure: undefined };
    if (this.#deps.sessions.asLeader() === undefined) this.#hold(held);
    else this.#renewHere(held);
    return held.answer.promise;
  }

  #hold(held: Held): void {
    this.#held.push(held);
    this.#plan(0);
  }

  #plan(afterMs: number): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#deps.clock.setTimer(afterMs, () => {
      this.#isPlanned = false;
      this.#dropLate();
      this.#sendBatch();
      if (this.#held.length > 0 || this.#inFlight.size > 0) this.#plan(BATCH_EVERY_MS);
    });
  }

  #dropLate(): void {
    const { clock, cluster } = this.#deps;
    const oldestMs = clock.monotonicMs() - HOLD_MS;
    const kept: Held[] = [];
    for (const held of this.#held) {
      const { received, answer, failure } = held;
      if (received.isGone()) answer.reject(CALL_ENDED);
      else if (received.receivedMs > oldestMs) kept.push(held);
      else if (cluster.leaderHint() === undefined) answer.reject(noLeader(cluster.whyNoLeader()));
      else answer.reject(new SextonError('NO_LEADER', failure ?? 'the leader has not answered in time'));
    }
    this.#held = kept;
  }

  #sendBatch(): void {
    const { cluster, sessions } = this.#deps;
    const leader = cluster.leaderHint();
    // A frozen leader would keep these frames until their deadline.
    for (const [batch, receiver] of this.#inFlight) if (receiver !== leader?.id) batch.abort();
    if (sessions.asLeader() !== undefined) {
      for (const held of this.#held.splice(0, BATCH_FRAMES_MAX)) this.#renewHere(held);
      return;
    }
    if (leader?.address === undefined || leader.id === cluster.memberId) return;
    if (this.#held.length === 0 || this.#inFlight.size >= BATCHES_IN_FLIGHT_MAX) return;
    void this.#relay(leader.id, leader.address, this.#held.splice(0, BATCH_FRAMES_MAX));
  }

  #renewHere(held: Held): void {
    renewAsLeader(this.#deps, renewalOf(held.received, this.#deps.clock)).then(
      (outcome) => this.#settle(held, outcome),
      held.answer.reject,
    );
  }

  async #relay(leaderId: MemberId, address: string, batch: readonly Held[]): Promise<void> {
    const sending = new AbortController();
    this.#inFlight.set(sending, leaderId);
    try {
      const frames = batch.map(({ received }) => received);
      const context = { signal: sending.signal, deadlineMs: HOLD_MS };
      const outcomes = await relayTo(this.#deps, address, frames, context);
      for (const [at, held] of batch.entries()) this.#settle(held, outcomes[at]);
    } catch (error) {
      for (const { answer } of batch) answer.reject(error);
    } finally {
      this.#inFlight.delete(sending);
    }
  }

  /** `outcome` undefined: the frame did not fit into its batch. */
  #settle(held: Held, outcome: RenewalOutcome | undefined): void {
    if (outcome === undefined) this.#hold(held);
    else if (!(outcome instanceof SextonError)) held.answer.resolve(outcome);
    else if (!ASK_AGAIN.has(outcome.reason)) held.answer.reject(outcome);
    else {
      held.failure = outcome.rawMessage;
      this.#held.push(held);
      this.#plan(BATCH_EVERY_MS);
    }
  }
}
