/** Finds the longest of several waits. A wait counts before it has ended, because the worst ones never end. */
export class Waits {
  readonly #open = new Set<{ readonly beganMs: number }>();
  #longestEndedMs = 0;

  get open(): number {
    return this.#open.size;
  }

  async time(work: () => Promise<unknown>): Promise<void> {
    const wait = { beganMs: performance.now() };
    this.#open.add(wait);
    try {
      await work();
    } finally {
      this.#open.delete(wait);
      this.#longestEndedMs = Math.max(this.#longestEndedMs, performance.now() - wait.beganMs);
    }
  }

  /** Forgets the waits that have ended. */
  takeLongestMs(): number {
    const openMs = [...this.#open].map(({ beganMs }) => performance.now() - beganMs);
    const longestMs = Math.max(this.#longestEndedMs, ...openMs);
    this.#longestEndedMs = 0;
    return longestMs;
  }
}
