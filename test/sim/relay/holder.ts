/** A holder that sends one frame at a time, and opens another call when one fails. It records what the oracle needs to know. */
import type { KeepAliveCall } from '../../../src/client/transport/transport.js';
import { durationMs } from '../../../src/rpc/plain-values.js';
import type { SimulatedClientTransport } from '../client-transport.js';
import type { Machine } from '../machine.js';
import type { ScheduledEvent } from '../scheduler.js';
import type { RelayWorld } from './world.js';

export interface HolderPlan {
  /**
   * `plain` stays at its member. `taking up` names one more stream in each frame, so the leader's count shows which report is in force.
   * `objecting` always objects. `intruding` has no right to its session.
   */
  readonly kind: 'plain' | 'taking up' | 'objecting' | 'intruding';
  readonly sessionId: number;
  readonly ttlMs: number;
  readonly everyMs: number;
  /** It then tries the next member. The last member does not notice that, as if the connection had gone silent. */
  readonly patienceMs: number;
  readonly transport: SimulatedClientTransport;
}

const RECONNECT_MS = 100;

export class Holder {
  readonly plan: HolderPlan;
  member: Machine;
  /** It sends no more frames. */
  isSilent = false;
  /** The sequence of the last frame. It continues across calls. */
  sequence = 0;
  /** When the unanswered frame was sent. */
  sentMs: number | undefined;
  /** The last frame that got a lease. */
  acknowledged = { sequence: 0, leaseEndMs: 0 };
  /** The frames that a frozen member has read late. No member can know their age. */
  readonly undated = new Set<number>();
  readonly #world: RelayWorld;
  #call: KeepAliveCall | undefined;
  #timer: ScheduledEvent | undefined;

  constructor(world: RelayWorld, member: Machine, plan: HolderPlan) {
    this.#world = world;
    this.member = member;
    this.plan = plan;
    this.#sendAfter(0);
  }

  get name(): string {
    return `the ${this.plan.kind} holder of session ${this.plan.sessionId} at ${this.member.host}`;
  }

  #sendAfter(waitMs: number): void {
    this.sentMs = undefined;
    this.#timer?.cancel();
    this.#timer = this.#world.scheduler.after(waitMs, () => this.#send());
  }

  #send(): void {
    if (this.isSilent) return;
    const { scheduler, trace } = this.#world;
    const { kind, sessionId, patienceMs } = this.plan;
    const sequence = ++this.sequence;
    trace.write('holders', () => `${this.name} sends frame ${sequence}`);
    this.sentMs = scheduler.nowMs;
    this.#timer = scheduler.after(patienceMs, () => this.#leave());
    this.#call ??= this.#open();
    this.#call.send({
      sessionId: String(sessionId),
      sequence,
      drainedRevision: sessionId,
      takenUp: Array.from({ length: kind === 'taking up' ? sequence : 0 }, (_, at) => ({
        incarnation: at + 1,
      })),
      objection: kind === 'objecting' ? 'the node uses another store' : '',
    });
  }

  #open(): KeepAliveCall {
    const { oracle, scheduler, trace } = this.#world;
    const { transport, everyMs } = this.plan;
    const call = transport.openKeepAlive(`${this.member.host}:7401`, {
      onAnswer: ({ sequence, leaseRemaining }) => {
        if (call !== this.#call) return;
        trace.write('holders', () => `${this.name} gets a lease for frame ${sequence}`);
        const leaseMs = durationMs(leaseRemaining) ?? 0;
        oracle.answered(this, sequence, leaseMs);
        this.acknowledged = { sequence, leaseEndMs: this.sentMs! + leaseMs };
        // Holders send at the same moments, so that their frames share batches.
        this.#sendAfter(everyMs - (scheduler.nowMs % everyMs));
      },
      onEnd: (error) => {
        if (call !== this.#call) return;
        trace.write('holders', () => `${this.name} loses its call: ${error.message}`);
        oracle.ended(this, error);
        this.#leave();
      },
    });
    return call;
  }

  #leave(): void {
    const { machines } = this.#world;
    const { kind, everyMs } = this.plan;
    const stays = kind === 'plain' || kind === 'intruding';
    this.#call = undefined;
    if (!stays) this.member = machines[this.member.member % machines.length]!;
    this.#sendAfter(stays ? everyMs : RECONNECT_MS);
  }
}
