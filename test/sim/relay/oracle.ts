/** Compares what the holders were told with what the newest leader knows. */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { LeaderSessions, SessionView } from '../../../src/service/node/api/session-api.js';
import { HOLD_MS } from '../../../src/service/server/sessions/keep-alive-relay.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { Machine } from '../machine.js';
import { Violation } from '../violation.js';
import type { Holder } from './holder.js';
import type { RelayWorld } from './world.js';

/** Enough for a few reconnections, batches and quorum rounds. */
const PROMPT_MS = 1_000;
const ANY_STREAM = { tenant: 'acme', name: 'web' } as StreamRecord;

export class RelayOracle {
  readonly #world: RelayWorld;
  /** When each holder last had a reason to wait. */
  readonly #hinderedMs = new Map<Holder, number>();

  constructor(world: RelayWorld) {
    this.#world = world;
  }

  /** Runs after every event. */
  look(): void {
    const { holders, leader, scheduler } = this.#world;
    const sessions = leader?.node?.sessions.asLeader();
    const views = sessions?.list() ?? [];
    for (const holder of holders) {
      if (holder.member.isPaused && holder.sentMs !== undefined) holder.undated.add(holder.sequence);
      if (!this.#hinderedMs.has(holder) || !this.#reaches(holder.member, leader))
        this.#hinderedMs.set(holder, scheduler.nowMs);
      if (sessions === undefined) continue;
      this.#checkSafety(
        holder,
        views.find(({ record }) => record.id === holder.plan.sessionId),
      );
      this.#checkProgress(holder, sessions);
    }
  }

  answered(holder: Holder, sequence: number, leaseMs: number): void {
    this.#world.count('leases');
    if (holder.plan.kind === 'intruding')
      this.#fail('a frame has only the rights of its principal', holder, 'got a lease');
    if (sequence !== holder.sequence || leaseMs !== holder.plan.ttlMs)
      this.#fail('each frame gets its own answer', holder, `got ${leaseMs} ms for frame ${sequence}`);
  }

  ended(holder: Holder, error: Error): void {
    const { scheduler } = this.#world;
    const { kind } = holder.plan;
    // Other errors mean that the member is down.
    if (!(error instanceof SextonError) || kind === 'intruding') return;
    this.#world.count(`${kind}: ${error.reason}`);
    if (error.advice === 'never')
      this.#fail('a live session is not refused', holder, `got: ${error.message}`);
    const waitedMs = scheduler.nowMs - (holder.sentMs ?? Infinity);
    const isTooOld = waitedMs >= HOLD_MS;
    if (kind === 'plain' && !isTooOld && error.reason !== 'NODE_STOPPING')
      this.#fail('a change of leader ends no call', holder, `got: ${error.message}`);
  }

  #checkSafety(holder: Holder, view: SessionView | undefined): void {
    const { scheduler } = this.#world;
    const { sequence, leaseEndMs } = holder.acknowledged;
    const excessMs = leaseEndMs - scheduler.nowMs - (view?.leaseRemainingMs ?? 0);
    if (excessMs > 0)
      this.#fail('no lease outlasts what the leader waits for', holder, `has ${excessMs} ms more`);
    // A leader without a report lets no purge begin.
    if (holder.plan.kind !== 'taking up' || view?.drainedRevision === undefined) return;
    const inForce = view.takenUpStreams;
    if (inForce < sequence && !holder.undated.has(inForce))
      this.#fail(
        'no older report replaces an acknowledged one',
        holder,
        `got an answer to frame ${sequence}, but the leader acts on frame ${inForce}`,
      );
  }

  #checkProgress(holder: Holder, sessions: LeaderSessions): void {
    const longAgoMs = this.#world.scheduler.nowMs - PROMPT_MS;
    if (this.#hinderedMs.get(holder)! > longAgoMs) return;
    if ((holder.sentMs ?? Infinity) < longAgoMs)
      this.#fail(
        'a member that knows the leader answers promptly',
        holder,
        `still waits with frame ${holder.sequence}`,
      );
    if (holder.plan.kind === 'objecting' && sessions.objectionTo(ANY_STREAM) === undefined)
      this.#fail('a new leader hears of an objection promptly', holder, 'has not repeated it');
  }

  #reaches(member: Machine, leader: Machine | undefined): boolean {
    const { network, scheduler, lastRelayFaultMs } = this.#world;
    return (
      leader?.isPaused === false &&
      !member.isPaused &&
      member.core?.term === leader.core?.term &&
      member.status?.leader === leader.member &&
      !network.isCut(member.host, leader.host) &&
      !network.hidesBreak(member.host, leader.host) &&
      !network.hidesBreak(leader.host, member.host) &&
      this.#world.machines.some((other) => other !== leader && !network.isCut(other.host, leader.host)) &&
      // A lost batch keeps its frames until its deadline.
      scheduler.nowMs > lastRelayFaultMs + HOLD_MS
    );
  }

  #fail(invariant: string, holder: Holder, facts: string): void {
    this.#world.loop.violated(new Violation(invariant, `${holder.name} ${facts}`));
  }
}
