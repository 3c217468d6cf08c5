/**
 * Lets only as many writes of a session begin as can end well before their timeout. The others wait in the order of their arrival.
 * Otherwise the writes of a backlog would share the link and the sockets, time out together, and start again together.
 *
 * Connections get equal shares of a link, so the largest write ends last. The *load* is therefore the number of running writes times
 * the size of the largest, and the *window* is the highest load that is allowed. A write that is larger than the window runs alone.
 */
import { abortable } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { deferred } from '../../shared/deferred.js';
import { SextonError } from '../../shared/errors.js';

/** No session may set `maxUploads` higher. */
export const WAITING_WRITES_MAX = 100_000;
/** A small write still takes a socket and some of the store's time, so it counts as this size. */
const WRITE_MIN_BYTES = 80 * 1024;
/** This holds the four parts that lib-storage's Upload sends at once, or 256 small writes. */
const FIRST_WINDOW_BYTES = 20 * 1024 * 1024;
/** A store may be slow at any load, and small writes should not pass one by one then. */
const WINDOW_MIN_BYTES = 8 * WRITE_MIN_BYTES;

interface Write {
  readonly incarnation: number;
  readonly sizeBytes: number;
  readonly begin: (runningCount: number) => void;
  readonly refuse: (error: unknown) => void;
}

export class SendWindow {
  readonly #clock: Clock;
  readonly #targetMs: number;
  readonly #runningMax: number;
  readonly #waiting = new Set<Write>();
  readonly #running = new Set<Write>();
  #largestBytes = 0;
  #windowBytes = FIRST_WINDOW_BYTES;

  constructor(clock: Clock, timeoutMs: number, runningMax: number) {
    this.#clock = clock;
    this.#targetMs = timeoutMs / 3;
    this.#runningMax = runningMax;
  }

  /** Calls `send` when its turn has come. Until then it can reject with TOO_MANY_REQUESTS, or with the reason of `signal`. */
  async run<T>(
    incarnation: number,
    bodyBytes: number,
    signal: AbortSignal,
    send: () => Promise<T>,
  ): Promise<T> {
    if (this.#waiting.size >= WAITING_WRITES_MAX)
      throw new SextonError(
        'TOO_MANY_REQUESTS',
        `${WAITING_WRITES_MAX} writes wait already; wait for one to end`,
      );
    const turn = deferred<number>();
    const sizeBytes = Math.max(bodyBytes, WRITE_MIN_BYTES);
    const write: Write = { incarnation, sizeBytes, begin: turn.resolve, refuse: turn.reject };
    this.#waiting.add(write);
    this.#admit();
    try {
      const runningCount = await abortable(turn.promise, signal);
      return await this.#measure(sizeBytes, runningCount, send);
    } finally {
      this.#waiting.delete(write);
      if (this.#running.delete(write) && sizeBytes === this.#largestBytes) {
        this.#largestBytes = 0;
        for (const other of this.#running) this.#largestBytes = Math.max(this.#largestBytes, other.sizeBytes);
      }
      this.#admit();
    }
  }

  /** Takes the waiting writes of one stream, or of all, out of the queue. The caller must refuse each of them. */
  withdraw(incarnation?: number): readonly Pick<Write, 'refuse'>[] {
    const writes = [...this.#waiting].filter(
      (write) => write.incarnation === (incarnation ?? write.incarnation),
    );
    for (const write of writes) this.#waiting.delete(write);
    this.#admit();
    return writes;
  }

  /** A fast success can double the window. After a slow end, the window shrinks to the load that would have met the target. */
  async #measure<T>(sizeBytes: number, runningCount: number, send: () => Promise<T>): Promise<T> {
    const startMs = this.#clock.monotonicMs();
    const speed = (): number => this.#targetMs / (this.#clock.monotonicMs() - startMs);
    try {
      const answer = await send();
      const provenBytes = sizeBytes * Math.min(runningCount, this.#running.size);
      this.#windowBytes = Math.max(this.#windowBytes, provenBytes * Math.min(speed(), 2));
      return answer;
    } finally {
      if (speed() < 1 / 2) {
        const fittingBytes = sizeBytes * this.#running.size * speed();
        this.#windowBytes = Math.max(WINDOW_MIN_BYTES, Math.min(this.#windowBytes, fittingBytes));
      }
    }
  }

  #admit(): void {
    for (const write of this.#waiting) {
      const count = this.#running.size + 1;
      const largestBytes = Math.max(this.#largestBytes, write.sizeBytes);
      if (count > 1 && (count > this.#runningMax || count * largestBytes > this.#windowBytes)) return;
      this.#waiting.delete(write);
      this.#running.add(write);
      this.#largestBytes = largestBytes;
      write.begin(count);
    }
  }
}
