/** Shares an amount, such as bytes of memory. Callers are served in order, so small ones cannot starve a large one. They limit their own number. */
import { onAbort } from './abort.js';

interface Waiter {
  readonly amount: number;
  readonly admit: () => void;
}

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
