/**
 * Time as an argument. All code that waits or reads the time takes a {@link Clock}, so that in the simulator one seed controls the
 * time of a whole cluster.
 */
import { onAbort } from './abort.js';

/** The longest time that a timer of Node takes; it fires a longer one at once. */
export const TIMER_MAX_MS = 2 ** 31 - 1;

/** A callback that has not run yet. */
export interface Timer {
  /** Idempotent. The callback does not run afterwards. */
  cancel(): void;
}

/** A source of time. The default is the clock of this machine. */
export interface Clock {
  /** Milliseconds that never run backwards; for timeouts, leases and measurements. */
  monotonicMs(): number;
  /** Milliseconds since the epoch, for timestamps that people read. Never for ordering. */
  wallMs(): number;
  /** Runs `callback` once, `delayMs` from now or later. Does not keep a process alive. */
  setTimer(delayMs: number, callback: () => void): Timer;
}

/** The machine's own clock. */
export const systemClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  setTimer: (delayMs, callback) => systemTimer(delayMs, callback, { keepsAlive: false }),
};

/** A timer of Node for any delay, however long. */
export function systemTimer(
  delayMs: number,
  callback: () => void,
  { keepsAlive }: { readonly keepsAlive: boolean },
): Timer {
  let timeout: NodeJS.Timeout;
  const arm = (leftMs: number): void => {
    timeout =
      leftMs > TIMER_MAX_MS
        ? setTimeout(arm, TIMER_MAX_MS, leftMs - TIMER_MAX_MS)
        : setTimeout(callback, leftMs);
    if (!keepsAlive) timeout.unref();
  };
  arm(delayMs);
  return { cancel: () => clearTimeout(timeout) };
}

/** Two readings of the clocks differ by less than this, unless the machine has slept or its clock was set. */
const JUMP_MS_MIN = 20;

/**
 * Monotonic milliseconds that also count what the wall clock gains, because the monotonic clock stands still while a machine sleeps.
 * A clock that is set forward looks the same. Use it for permissions that may end early, and never for a wait that must be complete.
 */
export function leaseClock(clock: Clock): () => number {
  let aheadMs = clock.wallMs() - clock.monotonicMs();
  let missedMs = 0;
  return () => {
    const nowMs = clock.monotonicMs();
    const gainedMs = clock.wallMs() - nowMs - aheadMs;
    if (Math.abs(gainedMs) >= JUMP_MS_MIN) {
      aheadMs += gainedMs;
      missedMs += Math.max(0, gainedMs);
    }
    return nowMs + missedMs;
  };
}

/**
 * Resolves after `delayMs`, or rejects with the signal's reason as soon as it aborts. In both cases no timer and no listener remains.
 */
export function delay(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason as Error);
      return;
    }
    const timer = clock.setTimer(delayMs, () => {
      forget?.();
      resolve();
    });
    const forget =
      signal &&
      onAbort(signal, () => {
        timer.cancel();
        reject(signal.reason as Error);
      });
  });
}

/** Like {@link delay}, for loops that check the signal themselves: also resolves when the signal aborts. Never rejects. */
export async function sleep(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  await delay(clock, delayMs, signal).catch(() => undefined);
}
