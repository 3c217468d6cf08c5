/**
 * Limits the calls of one kind that a client works on at once. Without a limit, the tries of a large burst would time out while they wait for
 * each other, and be sent again and again. The client would then be too busy to keep its sessions alive.
 *
 * The queue is limited by time, not by length. A program that repeats a refused call at once would otherwise never yield to its event loop.
 */
import { onAbort } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';

/** A member begins about this many calls at once. Further ones would wait there, while the time of their tries runs out. */
export const CALLS_AT_ONCE_MAX = 256;
/** A call waits for at most this share of its timeout. A write that is sent later would probably end with an unknown outcome. */
const WAIT_SHARE = 0.9;
const RETRY_AFTER_MS = 500;
/** The time of a whole burst is up at the same moment. Refusing it at once would stall the event loop, and with it the uploads. */
export const REFUSALS_AT_ONCE_MAX = 64;

export class CallSlots {
  readonly #clock: Clock;
  /** In the order of the calls. Each returns false if its call no longer waits. */
  readonly #waiting: (() => boolean)[] = [];
  /** Rejects each call that has left the queue because its time is up. */
  readonly #late: ((error: SextonError) => void)[] = [];
  #next = 0;
  #free: number;

  constructor(clock: Clock, count = CALLS_AT_ONCE_MAX) {
    this.#clock = clock;
    this.#free = count;
  }

  /** Undefined: a slot was free. Rejects with TOO_MANY_REQUESTS or with the signal's reason, and has then taken none. */
  take(timeoutMs: number, signal?: AbortSignal): Promise<void> | undefined {
    if (this.#free > 0) {
      this.#free--;
      return undefined;
    }
    const waitMs = timeoutMs * WAIT_SHARE;
    const untilMs = this.#clock.monotonicMs() + waitMs;
    return new Promise((resolve, reject) => {
      let isWaiting = true;
      const end = (settle: () => void): boolean => {
        if (!isWaiting) return false;
        isWaiting = false;
        timer.cancel();
        forget?.();
        settle();
        return true;
      };
      const refuse = (): void => void end(() => this.#refuseSoon(reject));
      const timer = this.#clock.setTimer(waitMs, refuse);
      const forget = signal && onAbort(signal, () => end(() => reject(signal.reason as Error)));
      this.#waiting.push(() => {
        // In a busy process, a slot can come back before the timer has run.
        if (this.#clock.monotonicMs() >= untilMs) refuse();
        return end(resolve);
      });
    });
  }

  giveBack(): void {
    const waiting = this.#waiting;
    let isTaken = false;
    while (!isTaken && this.#next < waiting.length) isTaken = waiting[this.#next++]?.() === true;
    if (!isTaken) this.#free++;
    // Removing the first element each time would be slow for a long queue.
    if (this.#next < waiting.length / 2) return;
    waiting.splice(0, this.#next);
    this.#next = 0;
  }

  #refuseSoon(reject: (error: SextonError) => void): void {
    if (this.#late.push(reject) === 1) this.#clock.setTimer(0, () => this.#refuseSome());
  }

  #refuseSome(): void {
    for (const reject of this.#late.splice(0, REFUSALS_AT_ONCE_MAX)) reject(notSent());
    if (this.#late.length > 0) this.#clock.setTimer(0, () => this.#refuseSome());
  }
}

function notSent(): SextonError {
  const text = 'this client has more calls than the cluster answers in time, and did not send this one';
  return new SextonError('TOO_MANY_REQUESTS', text, { retryAfterMs: RETRY_AFTER_MS });
}
