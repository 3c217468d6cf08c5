/**
 * Keeps the writes of a backlog from sharing a thin link, timing out together, and starting again together.
 *
 * Until something times out, a full link looks like a slow connection or a hung request, so writes wait only for `maxUploads`. After a
 * timeout, that stream's writes of at least half the size are *paced*: they begin in order, while their bytes fit the *window*. All
 * streams share the window, as they share the link. A timeout shrinks it to its minimum, and successes widen it again.
 */
import { abortable } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { deferred } from '../../shared/deferred.js';
import { SextonError } from '../../shared/errors.js';

/** No session may set `maxUploads` higher. */
export const WAITING_WRITES_MAX = 100_000;
/** Each request counts this much besides its body, because it takes a socket and some of the store's time. */
const REQUEST_BYTES = 16 * 1024;
const WINDOW_MIN_BYTES = 8 * REQUEST_BYTES;
const GROWTH_MAX = 4;
/** Trouble is forgotten after this many times the length of the timeout. */
const MEMORY_TIMEOUTS = 10;

interface Write {
  readonly incarnation: number;
  readonly sizeBytes: number;
  /** `loadBytes` is what the link must carry until this write ends. Only a paced write has it. */
  readonly begin: (loadBytes: number | undefined) => void;
  readonly refuse: (error: unknown) => void;
}

export class SendWindow {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #runningMax: number;
  readonly #unpaced = { waiting: new Set<Write>(), running: new Set<Write>() };
  readonly #paced = { waiting: new Set<Write>(), running: new Set<Write>() };
  /** The size of the smallest write that has timed out, by incarnation. */
  readonly #timedOutBytes = new Map<number, number>();
  /** When a write last timed out, or arrived while others waited for the window. */
  #troubleMs = -Infinity;
  /** The paced writes that last timed out together. */
  #overload = { atMs: -Infinity, bytes: Infinity };
  #windowBytes = WINDOW_MIN_BYTES;

  constructor(clock: Clock, timeoutMs: number, runningMax: number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#runningMax = runningMax;
  }

  /** Calls `send` once, when its turn has come. Until then it can reject with TOO_MANY_REQUESTS, or with the reason of `signal`. */
  async run<T>(
    incarnation: number,
    bodyBytes: number,
    signal: AbortSignal,
    send: () => Promise<T>,
  ): Promise<T> {
    if (this.#unpaced.waiting.size + this.#paced.waiting.size >= WAITING_WRITES_MAX)
      throw new SextonError(
        'TOO_MANY_REQUESTS',
        `${WAITING_WRITES_MAX} writes wait already; wait for one to end`,
      );
    if (this.#paced.waiting.size > 0) this.#troubleMs = this.#clock.monotonicMs();
    else if (this.#isForgotten(this.#troubleMs)) this.#timedOutBytes.clear();
    const { promise, resolve: begin, reject: refuse } = deferred<number | undefined>();
    const write: Write = { incarnation, sizeBytes: REQUEST_BYTES + bodyBytes, begin, refuse };
    this.#unpaced.waiting.add(write);
    this.#admit();
    let startMs = Infinity;
    try {
      const loadBytes = await abortable(promise, signal);
      startMs = this.#clock.monotonicMs();
      const answer = await send();
      if (loadBytes !== undefined) this.#widen(write, loadBytes, startMs);
      return answer;
    } catch (error) {
      // The timer of the timeout can fire slightly early.
      if (this.#clock.monotonicMs() - startMs >= 0.99 * this.#timeoutMs) this.#shrink(write, startMs);
      throw error;
    } finally {
      for (const { waiting, running } of [this.#unpaced, this.#paced])
        if (!running.delete(write)) waiting.delete(write);
      this.#admit();
    }
  }

  /** Takes the waiting writes of one stream, or of all, out of the queue. The caller must refuse each of them. */
  withdraw(incarnation?: number): readonly Pick<Write, 'refuse'>[] {
    const isMeant = (write: Write): boolean => write.incarnation === (incarnation ?? write.incarnation);
    const writes = [this.#unpaced, this.#paced].flatMap(({ waiting }) =>
      [...waiting].filter((write) => isMeant(write) && waiting.delete(write)),
    );
    this.#admit();
    return writes;
  }

  #admit(): void {
    const [unpaced, paced] = [this.#unpaced, this.#paced];
    const isFull = (): boolean => unpaced.running.size + paced.running.size >= this.#runningMax;
    for (const write of unpaced.waiting) {
      if (isFull()) return;
      const isPaced = 2 * write.sizeBytes >= (this.#timedOutBytes.get(write.incarnation) ?? Infinity);
      unpaced.waiting.delete(write);
      (isPaced ? paced.waiting : unpaced.running).add(write);
      if (!isPaced) write.begin(undefined);
    }
    for (const write of paced.waiting) {
      if (isFull()) return;
      if (paced.running.size > 0 && this.#pacedBytes() + write.sizeBytes > this.#windowBytes) return;
      paced.waiting.delete(write);
      paced.running.add(write);
      // Connections get equal shares of a link, so a larger write sends no more than this one meanwhile.
      write.begin(this.#pacedBytes(write.sizeBytes));
    }
  }

  /** The window follows what the link carries in half the timeout. */
  #widen({ sizeBytes }: Write, loadBytes: number, startMs: number): void {
    const growth = Math.min(GROWTH_MAX, this.#timeoutMs / 2 / (this.#clock.monotonicMs() - startMs));
    // A slow write may have been limited only by its connection. One more shows that, unless a similar load has just failed.
    const { atMs, bytes } = this.#overload;
    const trialBytes = Math.min(loadBytes + sizeBytes, this.#isForgotten(atMs) ? Infinity : bytes / 2);
    this.#windowBytes = Math.max(this.#windowBytes, growth * loadBytes, trialBytes);
  }

  #shrink({ incarnation, sizeBytes }: Write, startMs: number): void {
    this.#troubleMs = this.#clock.monotonicMs();
    const smallestBytes = Math.min(sizeBytes, this.#timedOutBytes.get(incarnation) ?? Infinity);
    this.#timedOutBytes.set(incarnation, smallestBytes);
    this.#windowBytes = WINDOW_MIN_BYTES;
    // Of the writes that time out together, only the first sees the whole load.
    if (this.#paced.running.size > 1 && startMs >= this.#overload.atMs)
      this.#overload = { atMs: this.#troubleMs, bytes: this.#pacedBytes() };
  }

  #pacedBytes(eachMaxBytes = Infinity): number {
    return [...this.#paced.running].reduce(
      (sum, { sizeBytes }) => sum + Math.min(sizeBytes, eachMaxBytes),
      0,
    );
  }

  #isForgotten(atMs: number): boolean {
    return this.#clock.monotonicMs() - atMs > MEMORY_TIMEOUTS * this.#timeoutMs;
  }
}
