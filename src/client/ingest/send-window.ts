/**
 * Lets only as many writes of a session begin as can end well before their timeout. The others wait in the order of their arrival.
 * Otherwise the writes of a backlog would share the link and the sockets, time out together, and start again together.
 *
 * A write begins while the running ones do not fill the *window*. That limits their bytes, and also their number, because each takes a
 * socket and some of the store's time. The window follows what the link carries in a *period*, which is a third of the timeout.
 * Small writes can also *overtake* the queue, so that live data does not wait for a backlog of large files.
 */
import { abortable } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { deferred } from '../../shared/deferred.js';
import { SextonError } from '../../shared/errors.js';

/** No session may set `maxUploads` higher. */
export const WAITING_WRITES_MAX = 100_000;
/** This holds a burst of small writes, but only one part of lib-storage's Upload. */
const FIRST_WINDOW: Amount = { count: 256, bytes: 4 * 1024 * 1024 };
/** A store may be slow at any load, and small writes should not pass one by one then. */
const WINDOW_MIN: Amount = { count: 8, bytes: 512 * 1024 };
const GROWTH_MAX = 4;
const HEADERS_BYTES = 1024;
const SMALL_BODY_MAX_BYTES = 64 * 1024;
/** So many writes may overtake at once, and so many bytes in each interval. */
const OVERTAKING_MAX: Amount = { count: 32, bytes: 512 * 1024 };
const OVERTAKING_INTERVAL_MS = 15_000;

interface Amount {
  count: number;
  bytes: number;
}

interface Write {
  readonly incarnation: number;
  readonly sizeBytes: number;
  /** `load` is what the write's duration will say something about. A write that overtakes has none. */
  readonly begin: (load: Amount | undefined) => void;
  readonly refuse: (error: unknown) => void;
}

export class SendWindow {
  readonly #clock: Clock;
  readonly #periodMs: number;
  readonly #runningMax: number;
  readonly #window = { ...FIRST_WINDOW };
  readonly #waiting = new Set<Write>();
  /** The small ones among those that wait. */
  readonly #small = new Set<Write>();
  /** With the time at which each began. */
  readonly #running = new Map<Write, number>();
  readonly #overtaking = new Set<Write>();
  #allowance = { untilMs: -Infinity, bytes: 0 };
  /** Until the next success, nothing overtakes. A silent store would otherwise use up all attempts of the small writes. */
  #hasTimedOut = false;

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
    const { promise, resolve: begin, reject: refuse } = deferred<Amount | undefined>();
    const write: Write = { incarnation, sizeBytes: HEADERS_BYTES + bodyBytes, begin, refuse };
    this.#waiting.add(write);
    if (bodyBytes <= SMALL_BODY_MAX_BYTES) this.#small.add(write);
    this.#admit();
    try {
      return await this.#measure(await abortable(promise, signal), send);
    } finally {
      this.#dequeue(write);
      this.#running.delete(write);
      this.#overtaking.delete(write);
      this.#admit();
    }
  }

  /** Takes the waiting writes of one stream, or of all, out of the queue. The caller must refuse each of them. */
  withdraw(incarnation?: number): readonly Pick<Write, 'refuse'>[] {
    const writes = [...this.#waiting].filter(
      (write) => write.incarnation === (incarnation ?? write.incarnation),
    );
    for (const write of writes) this.#dequeue(write);
    this.#admit();
    return writes;
  }

  #dequeue(write: Write): void {
    this.#waiting.delete(write);
    this.#small.delete(write);
  }

  /** A success can only widen the window, and an end after more than two periods can only narrow it. */
  async #measure<T>(load: Amount | undefined, send: () => Promise<T>): Promise<T> {
    const window = this.#window;
    const startMs = this.#clock.monotonicMs();
    const periods = (): number => (this.#clock.monotonicMs() - startMs) / this.#periodMs;
    try {
      const answer = await send();
      const growth = Math.min(1 / periods(), GROWTH_MAX);
      window.count = Math.max(window.count, growth * (load?.count ?? 0));
      window.bytes = Math.max(window.bytes, growth * (load?.bytes ?? 0));
      this.#hasTimedOut = false;
      return answer;
    } catch (error) {
      this.#hasTimedOut ||= periods() > 2;
      throw error;
    } finally {
      if (periods() > 2) {
        window.count = Math.max(WINDOW_MIN.count, Math.min(window.count, this.#running.size / periods()));
        // Aborted connections still send what they have buffered, so the link's rate must be learned again.
        window.bytes = WINDOW_MIN.bytes;
      }
    }
  }

  #admit(): void {
    const nowMs = this.#clock.monotonicMs();
    const isFull = (): boolean => this.#running.size + this.#overtaking.size >= this.#runningMax;
    for (const write of this.#waiting) {
      const load = isFull() ? undefined : this.#loadWith(write, nowMs);
      if (load === undefined) break;
      this.#dequeue(write);
      this.#running.set(write, nowMs);
      write.begin(load);
    }
    if (this.#hasTimedOut) return;
    if (nowMs > this.#allowance.untilMs)
      this.#allowance = { untilMs: nowMs + OVERTAKING_INTERVAL_MS, bytes: OVERTAKING_MAX.bytes };
    for (const write of this.#small) {
      if (
        isFull() ||
        this.#overtaking.size >= OVERTAKING_MAX.count ||
        write.sizeBytes > this.#allowance.bytes
      )
        break;
      this.#dequeue(write);
      this.#overtaking.add(write);
      this.#allowance.bytes -= write.sizeBytes;
      write.begin(undefined);
    }
  }

  /**
   * Undefined: the window is full. Connections get equal shares of a link, so a larger write sends no more than this one meanwhile, and
   * counts only with that much.
   */
  #loadWith({ sizeBytes }: Write, nowMs: number): Amount | undefined {
    const load = { count: this.#running.size + 1, bytes: sizeBytes };
    let runningBytes = 0;
    for (const [other, startMs] of this.#running) {
      // A stream of small writes must not keep a large one from ending.
      if (nowMs - startMs > this.#periodMs && load.count * other.sizeBytes > this.#window.bytes)
        return undefined;
      runningBytes += other.sizeBytes;
      load.bytes += Math.min(other.sizeBytes, sizeBytes);
    }
    return this.#running.size < this.#window.count && runningBytes < this.#window.bytes ? load : undefined;
  }
}
