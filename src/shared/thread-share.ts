/**
 * Node runs file calls and name lookups on one pool of threads, and cannot cancel them. A call to a mount that hangs therefore keeps its
 * thread, whatever time limit its caller has. Each part outside the data directory may use only its share of the pool (`thread-pool.ts`).
 */
import { setMaxListeners } from 'node:events';
import { onAbort } from './abort.js';
import { type Clock, systemClock, type Timer } from './clock.js';
import { THREADS } from './thread-pool.js';

/** A part that has not answered for this long counts as hung. */
export const HUNG_AFTER_MS = 10_000;
/** An aborted request may use this time to remove its temporary files. */
const CLEAN_UP_MS = 2_000;
const ABANDONED_MAX = 1_000;

export class ThreadShare {
  readonly #threads: number;
  readonly #clock: Clock;
  /** Each request makes a limited number of calls at once, and {@link request} admits none while the part hangs. */
  readonly #waiting: (() => void)[] = [];
  #running = 0;
  #abandoned = 0;
  #progressAtMs = 0;

  constructor(threads: number, clock: Clock = systemClock) {
    this.#threads = threads;
    this.#clock = clock;
  }

  /** How long calls have been running without any of them returning. */
  get silentMs(): number {
    return this.#running === 0 ? 0 : this.#clock.monotonicMs() - this.#progressAtMs;
  }

  /** `call` makes one system call at a time, and must not use this share again. It keeps its place until it settles. */
  async run<T>(call: () => Promise<T>): Promise<T> {
    if (this.#running === this.#threads) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else if (this.#running++ === 0) this.#progressAtMs = this.#clock.monotonicMs();
    try {
      return await call();
    } finally {
      this.#progressAtMs = this.#clock.monotonicMs();
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }

  /** Throws ETIMEDOUT if new work would only join a queue that does not move. */
  refuseIfHung(): void {
    const isStuck = this.#running === this.#threads && this.silentMs >= HUNG_AFTER_MS;
    if (!isStuck && this.#abandoned < ABANDONED_MAX) return;
    const problem = 'the file system has not answered earlier calls; check its mount and its server';
    throw Object.assign(new Error(problem), { code: 'ETIMEDOUT' });
  }

  /**
   * Runs work that consists of calls of {@link run}, unless the part hangs. Rejects soon after `signal` aborts, even if a call has not
   * returned. The work then continues when the call returns, like that of a process that was paused.
   */
  async request<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    this.refuseIfHung();
    const working = work();
    if (signal === undefined) return working;
    setMaxListeners(0, signal); // One for each request in flight. The callers limit those.
    return new Promise((resolve, reject) => {
      let timer: Timer | undefined;
      let isAbandoned = false;
      const forget = onAbort(signal, () => {
        timer = this.#clock.setTimer(CLEAN_UP_MS, () => {
          isAbandoned = true;
          this.#abandoned++;
          reject(signal.reason as Error);
        });
      });
      const end = (): void => {
        forget();
        timer?.cancel();
        if (isAbandoned) this.#abandoned--;
      };
      working.finally(end).then(resolve, reject);
    });
  }
}

/** One set for the process, like the pool. */
export const threadShares = Object.fromEntries(
  Object.entries(THREADS).map(([part, threads]) => [part, new ThreadShare(threads)]),
) as Readonly<Record<keyof typeof THREADS, ThreadShare>>;
