/** Semaphores: one that counts pieces of work and refuses when too many wait, and one that shares an amount. */
import { onAbort } from './abort.js';
import { SextonError } from './errors.js';

const RETRY_AFTER_MS = 500;

/** Limits parallel work. Further work waits in order of arrival, in a queue of limited length. */
export class Semaphore {
  readonly #atOnceMax: number;
  readonly #waitingMax: number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(limits: { readonly atOnceMax: number; readonly waitingMax: number }) {
    this.#atOnceMax = limits.atOnceMax;
    this.#waitingMax = limits.waitingMax;
  }

  /** Rejects with TOO_MANY_REQUESTS, naming `what`, if the queue is full. */
  async run<T>(what: string, work: () => Promise<T>): Promise<T> {
    if (this.#running < this.#atOnceMax) this.#running++;
    else await this.#turn(what);
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      // The slot passes directly to the next waiter, so that a new call cannot take it.
      if (next === undefined) this.#running--;
      else next();
    }
  }

  #turn(what: string): Promise<void> {
    if (this.#waiting.length >= this.#waitingMax) {
      throw new SextonError('TOO_MANY_REQUESTS', `${this.#waiting.length} ${what} are waiting on this node`, {
        retryAfterMs: RETRY_AFTER_MS,
      });
    }
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
    });
  }
}

interface Waiter {
  readonly amount: number;
  readonly admit: () => void;
}

/** Shares an amount, such as bytes of memory. Callers are served in order, so small ones cannot starve a large one. They limit their own number. */
export class WeightedSemaphore {
  readonly #capacity: number;
  #waiting: Waiter[] = [];
  #taken = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /**
   * Returns the function that gives the amount back; call it once. More than the capacity is granted when nothing else is
   * taken. `isUrgent`: before all that wait. Rejects with the signal's reason.
   */
  take(amount: number, signal: AbortSignal, isUrgent = false): Promise<() => void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const waiter: Waiter = {
        amount,
        admit: () => {
          forget();
          resolve(() => {
            this.#taken -= amount;
            this.#admit();
          });
        },
      };
      const forget = onAbort(signal, () => {
        this.#waiting = this.#waiting.filter((each) => each !== waiter);
        reject(signal.reason as Error);
        this.#admit();
      });
      if (isUrgent) this.#waiting.unshift(waiter);
      else this.#waiting.push(waiter);
      this.#admit();
    });
  }

  /** Holds the amount while `work` runs. */
  async run<T>(amount: number, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    const giveBack = await this.take(amount, signal);
    try {
      return await work();
    } finally {
      giveBack();
    }
  }

  #admit(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      if (this.#taken > 0 && this.#taken + next.amount > this.#capacity) return;
      this.#waiting.shift();
      this.#taken += next.amount;
      next.admit();
    }
  }
}
