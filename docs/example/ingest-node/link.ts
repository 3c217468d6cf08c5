/** Paces the requests to S3. */

export const LARGE_FILE_BYTES = 1024 * 1024;
/** A third of the time that the guard allows for a request. */
export const SLOW_BATCH_MS = 15_000;

interface Requests {
  running: number;
  readonly waiting: (() => void)[];
}

/**
 * On a slow link, requests that share it would reach their timeout together, again and again. After a large request has timed out,
 * fewer requests therefore run beside a large one, until the link has proved that it can carry more.
 */
export class Link {
  readonly #large: Requests = { running: 0, waiting: [] };
  readonly #small: Requests = { running: 0, waiting: [] };
  /** For each of the two kinds. */
  #requestsMax = Infinity;
  #timedOutBytes = 0;
  readonly #stopping: AbortSignal;

  constructor(stopping: AbortSignal) {
    this.#stopping = stopping;
  }

  async carry<T>(sizeBytes: number, request: () => Promise<T>): Promise<T> {
    const isLarge = sizeBytes >= LARGE_FILE_BYTES;
    const kind = isLarge ? this.#large : this.#small;
    const mustWait = !this.#hasRoom(kind);
    if (mustWait) await new Promise<void>((begin) => kind.waiting.push(begin));
    else kind.running++;
    const startMs = performance.now();
    try {
      if (mustWait) this.#stopping.throwIfAborted();
      const answer = await request();
      const msPerByte = (performance.now() - startMs) / sizeBytes;
      if (isLarge && msPerByte * this.#timedOutBytes < SLOW_BATCH_MS) this.#requestsMax++;
      return answer;
    } catch (error) {
      if (isLarge && performance.now() - startMs > SLOW_BATCH_MS) {
        this.#requestsMax = Math.ceil(kind.running / 2);
        this.#timedOutBytes = Math.max(this.#timedOutBytes, sizeBytes);
      }
      throw error;
    } finally {
      kind.running--;
      for (const each of [this.#large, this.#small]) this.#admit(each);
    }
  }

  #hasRoom(kind: Requests): boolean {
    return this.#large.running === 0 || kind.running < this.#requestsMax;
  }

  #admit(kind: Requests): void {
    while (kind.waiting.length > 0 && this.#hasRoom(kind)) {
      kind.running++;
      kind.waiting.shift()?.();
    }
  }
}
