/**
 * The first due streams in (purge_after, incarnation) order. A stream that does not fit is dropped, and `overflowed` is
 * set. The catalog still has it, and a scan finds it again when the window is empty. Therefore memory does not grow with the
 * number of tombstones.
 */
import { tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';

export interface DueStream {
  readonly incarnation: Incarnation;
  readonly purgeAfterMs: number;
}

export class DueWindow {
  readonly #max: number;
  /** Sorted. It holds a few hundred at most, so linear work is cheaper than a heap. */
  readonly #streams: DueStream[] = [];
  #overflowed = false;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#streams.length;
  }

  get isFull(): boolean {
    return this.#streams.length >= this.#max;
  }

  /** A due stream was dropped since the last `rescanned`. */
  get overflowed(): boolean {
    return this.#overflowed;
  }

  rescanned(): void {
    this.#overflowed = false;
  }

  offer(record: StreamRecord): void {
    const { incarnation } = record;
    if (this.#streams.some((other) => other.incarnation === incarnation)) return;
    const stream: DueStream = { incarnation, ...tombstoneOf(record) };
    const behind = this.#streams.findIndex((other) => isBefore(stream, other));
    this.#streams.splice(behind === -1 ? this.#streams.length : behind, 0, stream);
    if (this.#streams.length > this.#max) {
      this.#streams.pop();
      this.#overflowed = true;
    }
  }

  take(): DueStream | undefined {
    return this.#streams.shift();
  }

  clear(): void {
    this.#streams.length = 0;
  }

  values(): Iterable<DueStream> {
    return this.#streams;
  }
}

function isBefore(one: DueStream, other: DueStream): boolean {
  if (one.purgeAfterMs !== other.purgeAfterMs) return one.purgeAfterMs < other.purgeAfterMs;
  return one.incarnation < other.incarnation;
}
