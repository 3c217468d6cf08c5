/**
 * Lets only as many writes of a session begin as can end well before their timeout. The others wait in the order of their arrival.
 * Otherwise the writes of a backlog would share the link and the sockets, time out together, and start again together.
 *
 * The *window* limits the running writes by their bytes, and by their number, because each takes a socket and some of the store's time. A
 * write that is larger than the window runs alone.
 */
import { abortable } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { deferred } from '../../shared/deferred.js';
import { SextonError } from '../../shared/errors.js';

/** No session may set `maxUploads` higher. */
export const WAITING_WRITES_MAX = 100_000;
/** This holds one part of lib-storage's Upload, or a burst of small writes. */
const FIRST_WINDOW: Amount = { count: 256, bytes: 5 * 1024 * 1024 };
/** A store may be slow at any load, and small writes should not pass one by one then. */
const WINDOW_MIN: Amount = { count: 8, bytes: 512 * 1024 };
/** While a write above this size runs, smaller ones may overtake the queue, but only so many at once, and with so many bytes in a period. */
const OVERTAKING_MAX: Amount = { count: 32, bytes: 512 * 1024 };
/** A full window then takes half of the timeout. */
const GROWTH = 1.5;
const HEADERS_BYTES = 1024;

interface Amount {
  count: number;
  bytes: number;
}

/** Its amount is that of the writes that have both begun and succeeded in it. */
interface Period extends Amount {
  readonly endMs: number;
  overtakingBytes: number;
}

interface Write {
  readonly incarnation: number;
  readonly sizeBytes: number;
  readonly begin: (turn: undefined) => void;
  readonly refuse: (error: unknown) => void;
}

export class SendWindow {
  readonly #clock: Clock;
  /** A write should take about this long at most. */
  readonly #periodMs: number;
  readonly #runningMax: number;
  readonly #waiting = new Set<Write>();
  /** With the time at which each began. */
  readonly #running = new Map<Write, number>();
  #overtakingCount = 0;
  readonly #window = { ...FIRST_WINDOW };
  #period: Period = { endMs: -Infinity, count: 0, bytes: 0, overtakingBytes: 0 };

  constructor(clock: Clock, timeoutMs: number, runningMax: number) {
    this.#clock = clock;
    this.#periodMs = timeoutMs / 3;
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
    const sizeBytes = HEADERS_BYTES + bodyBytes;
    const turn = deferred<undefined>();
    const write: Write = { incarnation, sizeBytes, begin: turn.resolve, refuse: turn.reject };
    this.#waiting.add(write);
    this.#admit();
    try {
      if (this.#mayOvertake(write)) return await this.#overtake(write, send);
      await abortable(turn.promise, signal);
      return await this.#measure(sizeBytes, send);
    } finally {
      this.#waiting.delete(write);
      this.#running.delete(write);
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

  #currentPeriod(): Period {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs > this.#period.endMs)
      this.#period = { endMs: nowMs + this.#periodMs, count: 0, bytes: 0, overtakingBytes: 0 };
    return this.#period;
  }

  /** The window grows with what a period has delivered. After a slow end, it shrinks to what would have fitted into a period. */
  async #measure<T>(sizeBytes: number, send: () => Promise<T>): Promise<T> {
    const window = this.#window;
    const period = this.#currentPeriod();
    const startMs = this.#clock.monotonicMs();
    try {
      const answer = await send();
      if (this.#clock.monotonicMs() <= period.endMs) {
        period.count += 1;
        period.bytes += sizeBytes;
        window.count = Math.max(window.count, GROWTH * period.count);
        window.bytes = Math.max(window.bytes, GROWTH * period.bytes);
      }
      return answer;
    } finally {
      const periods = (this.#clock.monotonicMs() - startMs) / this.#periodMs;
      if (periods > 2) {
        const count = this.#running.size / periods;
        window.count = Math.max(WINDOW_MIN.count, Math.min(window.count, count));
        window.bytes = Math.max(WINDOW_MIN.bytes, Math.min(window.bytes, count * sizeBytes));
      }
    }
  }

  #mayOvertake(write: Write): boolean {
    return (
      this.#waiting.has(write) &&
      this.#overtakingCount < Math.min(OVERTAKING_MAX.count, this.#runningMax - this.#running.size) &&
      this.#currentPeriod().overtakingBytes + write.sizeBytes <= OVERTAKING_MAX.bytes &&
      [...this.#running.keys()].some(({ sizeBytes }) => sizeBytes > OVERTAKING_MAX.bytes)
    );
  }

  async #overtake<T>(write: Write, send: () => Promise<T>): Promise<T> {
    const startMs = this.#clock.monotonicMs();
    this.#waiting.delete(write);
    this.#period.overtakingBytes += write.sizeBytes;
    this.#overtakingCount += 1;
    try {
      return await send();
    } finally {
      this.#overtakingCount -= 1;
      // A store that does not answer would otherwise use up all attempts of the small writes.
      if (this.#clock.monotonicMs() - startMs > this.#periodMs)
        this.#currentPeriod().overtakingBytes = Infinity;
    }
  }

  #admit(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const write of this.#waiting) {
      const count = this.#running.size + 1;
      if (count + this.#overtakingCount > this.#runningMax || (count > 1 && !this.#fits(write, count, nowMs)))
        return;
      this.#waiting.delete(write);
      this.#running.set(write, nowMs);
      write.begin(undefined);
    }
  }

  #fits({ sizeBytes }: Write, count: number, nowMs: number): boolean {
    let bytes = sizeBytes;
    for (const [other, startMs] of this.#running) {
      // Connections get equal shares of a link, so a stream of small writes could keep a large one from ending.
      if (nowMs - startMs > this.#periodMs && count * other.sizeBytes > this.#window.bytes) return false;
      bytes += other.sizeBytes;
    }
    return count <= this.#window.count && bytes <= this.#window.bytes;
  }
}
