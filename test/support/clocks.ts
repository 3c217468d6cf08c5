/** The clocks of all tests outside the simulator. Use {@link VirtualClock} unless a test needs real time. */
import { systemClock, type Clock, type Timer } from '../../src/shared/clock.js';
import { DAY_MS } from '../../src/shared/time-units.js';

interface PendingTimer {
  readonly atMs: number;
  readonly sequence: number;
  readonly callback: () => void;
}

/** 2026-01-01T00:00:00Z. */
export const VIRTUAL_EPOCH_MS = 1_767_225_600_000;

/**
 * Time for tests: it moves only on request, from one timer to the next, and lets everything that a timer
 * started run to its end before the next one fires. Deterministic; a day passes in milliseconds.
 */
export class VirtualClock implements Clock {
  readonly #timers: PendingTimer[] = [];
  #nowMs = 0;
  #sequence = 0;
  /** Added to the wall clock: steps and drift. */
  wallOffsetMs = 0;
  /** Added to the timers that are set from now on: they fire late, as when the event loop stood still. */
  lateMs = 0;

  monotonicMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return VIRTUAL_EPOCH_MS + Math.floor(this.#nowMs) + this.wallOffsetMs;
  }

  get pendingTimers(): number {
    return this.#timers.length;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer: PendingTimer = {
      atMs: this.#nowMs + Math.max(0, delayMs) + this.lateMs,
      sequence: this.#sequence++,
      callback,
    };
    let low = 0;
    let high = this.#timers.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = this.#timers[middle] as PendingTimer;
      // Sorted latest first, so that the next one is popped.
      if (other.atMs > timer.atMs || (other.atMs === timer.atMs && other.sequence > timer.sequence))
        low = middle + 1;
      else high = middle;
    }
    this.#timers.splice(low, 0, timer);
    return {
      cancel: () => {
        const at = this.#timers.indexOf(timer);
        if (at >= 0) this.#timers.splice(at, 1);
      },
    };
  }

  /** Runs every timer of the next `ms`, in order. */
  async advance(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    await settle();
    while (this.#hasTimerUntil(endMs)) await this.#step();
    this.#nowMs = endMs;
    await settle();
  }

  /** Like {@link advance}, within one turn of the event loop: no promise settles between two timers. */
  advanceSync(ms: number): void {
    const endMs = this.#nowMs + ms;
    while (this.#hasTimerUntil(endMs)) this.#fire();
    this.#nowMs = endMs;
  }

  /** Moves from timer to timer until `condition` holds. Fails after `withinMs` of virtual time. */
  async runUntil(condition: () => boolean, withinMs = DAY_MS): Promise<void> {
    const endMs = this.#nowMs + withinMs;
    const realEndMs = performance.now() + 60_000;
    await settle();
    while (!condition()) {
      if (this.#nowMs > endMs) throw new Error(`the condition did not hold within ${withinMs} virtual ms`);
      if (this.#timers.length > 0) await this.#step();
      // Without a timer the test waits for real I/O.
      else if (performance.now() > realEndMs)
        throw new Error('nothing happens any more, and the condition does not hold');
      else await settle();
    }
  }

  /** Runs until `promise` is settled, and returns what it returns. */
  async run<T>(promise: Promise<T>, withinMs?: number): Promise<T> {
    let settled = false;
    const mark = (): void => {
      settled = true;
    };
    promise.then(mark, mark);
    await this.runUntil(() => settled, withinMs);
    return promise;
  }

  #hasTimerUntil(endMs: number): boolean {
    return (this.#timers.at(-1)?.atMs ?? Infinity) <= endMs;
  }

  async #step(): Promise<void> {
    this.#fire();
    await settle();
  }

  #fire(): void {
    const timer = this.#timers.pop();
    if (timer === undefined) return;
    this.#nowMs = Math.max(this.#nowMs, timer.atMs);
    timer.callback();
  }
}

/** Another clock with a wall clock that is wrong, or that a test moves as an operator or NTP would. */
export class SkewedClock implements Clock {
  readonly #clock: Clock;
  shiftMs: number;

  constructor(shiftMs = 0, clock = systemClock) {
    this.shiftMs = shiftMs;
    this.#clock = clock;
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  wallMs(): number {
    return this.#clock.wallMs() + this.shiftMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    return this.#clock.setTimer(delayMs, callback);
  }
}

/** Counts the timers of one component that are still set. */
export class TimerCount implements Clock {
  readonly #clock: Clock;
  active = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  wallMs(): number {
    return this.#clock.wallMs();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    let over = false;
    const end = (): void => {
      if (!over) this.active--;
      over = true;
    };
    this.active++;
    const timer = this.#clock.setTimer(delayMs, () => {
      end();
      callback();
    });
    return {
      cancel: () => {
        end();
        timer.cancel();
      },
    };
  }
}

const STEP_MAX_MS = 20;
const LOOK_EVERY_MS = 5;

/**
 * The machine's time, without the time in which this process did not run. Between two readings it advances by
 * `STEP_MAX_MS` at most. Nodes that share a process stand still together, so none of them should take that for the
 * silence of another one, or for a stall of its own. A slow disk still counts, because the process runs meanwhile.
 */
export class SteadyClock implements Clock {
  #seenMs = systemClock.monotonicMs();
  #nowMs = 0;
  readonly #look = setInterval(() => this.monotonicMs(), LOOK_EVERY_MS).unref();

  monotonicMs(): number {
    const realMs = systemClock.monotonicMs();
    this.#nowMs += Math.min(realMs - this.#seenMs, STEP_MAX_MS);
    this.#seenMs = realMs;
    return this.#nowMs;
  }

  wallMs(): number {
    return systemClock.wallMs();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs;
    let timer: Timer;
    const arm = (waitMs: number): void => {
      timer = systemClock.setTimer(waitMs, () => {
        const leftMs = dueMs - this.monotonicMs();
        if (leftMs > 0) arm(leftMs);
        else callback();
      });
    };
    arm(delayMs);
    return {
      cancel: () => {
        timer.cancel();
      },
    };
  }

  /** Stops the timer. The clock may still be read. */
  stop(): void {
    clearInterval(this.#look);
  }
}

/** One turn of the event loop: every queued microtask has run to its end. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** A seeded generator (mulberry32): the same seed, the same run. */
export function seededRandom(seed: number): { next(): number } {
  let state = seed >>> 0;
  return {
    next() {
      state = (state + 0x6d2b79f5) >>> 0;
      let mixed = Math.imul(state ^ (state >>> 15), state | 1);
      mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
      return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
    },
  };
}
