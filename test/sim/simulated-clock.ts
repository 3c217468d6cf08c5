/**
 * The clocks of a machine, derived from the time of the world. The monotonic clock drifts; the wall clock drifts and jumps. Timers
 * reach a process through its scope: a paused process gets them late, and a dead one never.
 */
import type { Clock, Timer } from '../../src/shared/clock.js';
import { VIRTUAL_EPOCH_MS } from '../support/clocks.js';
import type { ProcessScope } from './process-scope.js';
import type { Scheduler } from './scheduler.js';

/** The clock hardware of a machine. It outlives the machine's processes. */
export class MachineClock {
  readonly #scheduler: Scheduler;
  /** The monotonic time and the true time at the last change of the rate. */
  #baseMs = 0;
  #baseTrueMs = 0;
  #rate = 1;
  /** Error of the wall clock only. */
  offsetMs = 0;
  /** Additional error of a clock that is wrong by hours or a year. */
  wrongByMs = 0;
  /** The true time that both clocks have missed, because the machine slept or was a snapshot. */
  missedMs = 0;
  /** The largest error of the wall clock that a process has read, and may have passed on to other members. */
  shownErrorMsMax = 0;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /** Local milliseconds for each true millisecond. Quartz clocks are accurate to 100 ppm, bad virtual machines to one percent. */
  get rate(): number {
    return this.#rate;
  }

  set rate(rate: number) {
    this.#baseMs = this.monotonicMs + this.missedMs;
    this.#baseTrueMs = this.#scheduler.nowMs;
    this.#rate = rate;
  }

  get monotonicMs(): number {
    return this.#baseMs + (this.#scheduler.nowMs - this.#baseTrueMs) * this.#rate - this.missedMs;
  }

  get wallMs(): number {
    return VIRTUAL_EPOCH_MS + Math.floor(this.monotonicMs + this.offsetMs + this.wrongByMs);
  }

  /** The distance of the wall clock from the true time. */
  get errorMs(): number {
    return Math.abs(this.wallMs - VIRTUAL_EPOCH_MS - this.#scheduler.nowMs);
  }
}

/**
 * With a drifting clock, the rest of a wait can be too short for a floating-point number to advance. A program that then waits again
 * would wait for ever. Real timers take at least 1 ms.
 */
const TIMER_MS_MIN = 0.001;

export class SimulatedClock implements Clock {
  readonly #scheduler: Scheduler;
  readonly #scope: ProcessScope;
  readonly #machine: MachineClock;

  constructor(scheduler: Scheduler, scope: ProcessScope, machine = new MachineClock(scheduler)) {
    this.#scheduler = scheduler;
    this.#scope = scope;
    this.#machine = machine;
  }

  monotonicMs(): number {
    return this.#machine.monotonicMs;
  }

  wallMs(): number {
    const machine = this.#machine;
    machine.shownErrorMsMax = Math.max(machine.shownErrorMsMax, machine.errorMs);
    return machine.wallMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    let cancelled = false;
    const machine = this.#machine;
    const dueMs = machine.monotonicMs + delayMs;
    const arm = (waitMs: number): Timer => {
      const { missedMs } = machine;
      return this.#scheduler.after(Math.max(waitMs > 0 ? TIMER_MS_MIN : 0, waitMs / machine.rate), () => {
        this.#scope.enter(() => {
          // The timer may have been cancelled while the process was paused.
          if (cancelled) return;
          if (machine.missedMs === missedMs) callback();
          else event = arm(dueMs - machine.monotonicMs);
        });
      });
    };
    let event = arm(delayMs);
    return {
      cancel: () => {
        cancelled = true;
        event.cancel();
      },
    };
  }
}
