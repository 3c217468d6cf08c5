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
  setTimer(delayMs, callback) {
    const timeout = setTimeout(callback, delayMs);
    timeout.unref();
    return {
      cancel: () => {
        clearTimeout(timeout);
      },
    };
  },
};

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
