/**
 * Decides how many calls a node works on at once. Calls in progress delay each other and the traffic between members, and can no longer
 * be refused. Too few would leave the node idle while it waits for a disk or for another member.
 *
 * The window is therefore reviewed while calls wait for it. It doubles if the node was mostly idle. Otherwise it follows the answers: it
 * shrinks if they were slow, and grows if they were not.
 */
import type { Clock } from '../../../shared/clock.js';

export interface WindowLimits {
  readonly inProgressMin: number;
  readonly inProgressMax: number;
}

export interface WindowDeps {
  readonly clock: Clock;
  /** The time that the event loop has been idle since the process began. */
  readonly idleMs: () => number;
}

/** `early`: the call continues, so its time says nothing about the node's speed. */
export type LeaveWindow = (how?: 'answered' | 'early') => void;

/** An answer is slow if it takes this long, or this share of its call's timeout. */
const SLOW_MS = 150;
const SLOW_SHARE = 1 / 4;
/** The factor of one review on a busy node. */
const STEP = 1.2;
/** The weight of one answer in the average time. */
const ANSWER_WEIGHT = 1 / 64;

export class CallWindow {
  readonly #deps: WindowDeps;
  readonly #limits: WindowLimits;
  #size: number;
  #inProgress = 0;
  #answerMs = 0;
  /** Since the last review: slow answers minus the others, and whether the window has held a call back. */
  #slowLead = 0;
  #wasFull = false;
  #period = { beganMs: 0, idleMs: 0 };

  constructor(deps: WindowDeps, limits: WindowLimits) {
    this.#deps = deps;
    this.#limits = limits;
    this.#size = Math.min(4 * limits.inProgressMin, limits.inProgressMax);
  }

  /** How many more calls may begin. */
  get room(): number {
    return Math.max(0, Math.round(this.#size) - this.#inProgress);
  }

  /** How long recent calls were in progress. */
  get answerMs(): number {
    return this.#answerMs;
  }

  /** Counts a call until the result is first called. */
  enter(timeoutMs: number): LeaveWindow {
    const { clock } = this.#deps;
    const beganMs = clock.monotonicMs();
    this.#inProgress++;
    this.#wasFull ||= this.room === 0;
    let hasLeft = false;
    return (how = 'answered') => {
      if (hasLeft) return;
      hasLeft = true;
      this.#inProgress--;
      if (how === 'early') return;
      const tookMs = clock.monotonicMs() - beganMs;
      this.#answerMs += (tookMs - this.#answerMs) * ANSWER_WEIGHT;
      this.#slowLead += tookMs > Math.min(SLOW_MS, timeoutMs * SLOW_SHARE) ? 1 : -1;
    };
  }

  /** Begins the time that the next review judges. */
  observe(): void {
    this.#period = { beganMs: this.#deps.clock.monotonicMs(), idleMs: this.#deps.idleMs() };
    this.#slowLead = 0;
    this.#wasFull = this.room === 0;
  }

  review(): void {
    const { inProgressMin, inProgressMax } = this.#limits;
    this.#size = Math.min(inProgressMax, Math.max(inProgressMin, this.#size * this.#factor()));
    this.observe();
  }

  #factor(): number {
    const { clock, idleMs } = this.#deps;
    const wasIdle = idleMs() - this.#period.idleMs > (clock.monotonicMs() - this.#period.beganMs) / 2;
    if (wasIdle) return this.#wasFull ? 2 : 1;
    if (this.#slowLead > 0) return 1 / STEP;
    return this.#wasFull && this.#slowLead < 0 ? STEP : 1;
  }
}
