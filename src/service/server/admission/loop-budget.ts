/**
 * The one limit on the work for clients in an iteration of the event loop: a time. Calls, watches and handshakes do their work in short
 * steps, and each queue has at most one step waiting here, so the queues take turns. Raft's messages and timers never pass through here,
 * and wait for one budget at most.
 *
 * Without a peer port, accepting connections goes first. Node accepts only one in each iteration (libuv #3696), and other members wait in
 * the same queue of the kernel as clients. While connections arrive, the work therefore pauses between two budgets.
 */
import type { Clock } from '../../../shared/clock.js';

export const BUDGET_MS = 10;
/** A pause ends at either limit. It accepts several times more connections than a budget can serve, so the kernel's queue stays short. */
export const PAUSE_ACCEPTS_MAX = 48;
export const PAUSE_MS_MAX = 200;

export class LoopBudget {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #steps: (() => void)[] = [];
  #isPlanned = false;
  readonly #parked: { readonly step: () => void; readonly untilAccepts: number }[] = [];
  #accepts = 0;
  #acceptsSeen = 0;
  /** The last iteration has accepted a connection. */
  #isAccepting = false;
  #pause = { untilAccepts: 0, untilMs: -Infinity };

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Runs the step when the sockets have been read, in this iteration or a later one. */
  readonly defer = (step: () => void): void => {
    this.#steps.push(step);
    if (!this.#isPlanned) this.#plan();
  };

  /** The same for a step that brings more work, such as a handshake. While connections arrive, it waits for a whole pause of them. */
  readonly deferBehindAccepts = (step: () => void): void => {
    if (!this.#isAccepting) this.#steps.push(step);
    else this.#parked.push({ step, untilAccepts: this.#accepts + PAUSE_ACCEPTS_MAX });
    if (!this.#isPlanned) this.#plan();
  };

  /** A listener has accepted a connection, so more may be waiting. */
  noteAccepted(): void {
    this.#accepts++;
  }

  #plan(): void {
    this.#isPlanned = true;
    setImmediate(() => {
      const nowMs = this.#clock.monotonicMs();
      this.#isAccepting = this.#accepts > this.#acceptsSeen;
      this.#acceptsSeen = this.#accepts;
      for (const parked of this.#parked.splice(0)) {
        if (this.#isAccepting && this.#accepts < parked.untilAccepts) this.#parked.push(parked);
        else this.#steps.push(parked.step);
      }
      const { untilAccepts, untilMs } = this.#pause;
      if (this.#isAccepting && this.#accepts <= untilAccepts && nowMs < untilMs) this.#plan();
      else this.#work(nowMs + BUDGET_MS);
    });
  }

  #work(untilMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    const step = nowMs < untilMs ? this.#steps.shift() : undefined;
    if (step === undefined) {
      this.#pause = { untilAccepts: this.#accepts + PAUSE_ACCEPTS_MAX, untilMs: nowMs + PAUSE_MS_MAX };
      this.#isPlanned = false;
      if (this.#steps.length + this.#parked.length > 0) this.#plan();
      return;
    }
    // Most of a step's work is in the ticks and promises that it starts. A tick that a promise asks for runs after all of those.
    queueMicrotask(() => process.nextTick(() => this.#work(untilMs)));
    step();
  }
}
