/**
 * When each stream of a plan is due. There are two lanes, which take turns while both have something due. Repeated
 * requests, which continue as long as streams drain, therefore do not delay first requests, and many first requests do
 * not delay repeated ones.
 *
 * Each lane is sorted, with the next entry at its end. An entry that was replaced or removed stays in the lane until its
 * time, and is skipped then.
 */
import { countUpTo } from '../../../shared/sorted.js';

export type Lane = 'first' | 'again';

const LANES: readonly Lane[] = ['first', 'again'];

interface Entry<T> {
  readonly atMs: number;
  readonly item: T;
}

export class RequestSchedule<T> {
  readonly #lanes: Readonly<Record<Lane, Entry<T>[]>> = { first: [], again: [] };
  readonly #current = new Map<T, Entry<T>>();
  #lastLane: Lane = 'again';

  /** Replaces an earlier entry of the same item. Items with equal times are due in the order in which they were put. */
  put(item: T, lane: Lane, atMs: number): void {
    const entry = { atMs, item };
    this.#current.set(item, entry);
    const later = countUpTo(this.#lanes[lane], (other) => other.atMs > atMs);
    this.#lanes[lane].splice(later, 0, entry);
  }

  remove(item: T): void {
    this.#current.delete(item);
  }

  /** Removes and returns the next item that is due. Undefined: no item is due. */
  take(nowMs: number): T | undefined {
    const [first, again] = LANES.map((lane) => this.#top(lane)).map((entry) =>
      entry !== undefined && entry.atMs <= nowMs ? entry : undefined,
    );
    const isAgain = again !== undefined && (first === undefined || this.#lastLane === 'first');
    const entry = isAgain ? again : first;
    if (entry === undefined) return undefined;
    this.#lastLane = isAgain ? 'again' : 'first';
    this.#current.delete(entry.item);
    return entry.item;
  }

  /** Infinity: the schedule is empty. */
  nextTimeMs(): number {
    return Math.min(...LANES.map((lane) => this.#top(lane)?.atMs ?? Infinity));
  }

  #top(lane: Lane): Entry<T> | undefined {
    const entries = this.#lanes[lane];
    for (let entry = entries.at(-1); entry !== undefined; entry = entries.at(-1)) {
      if (this.#current.get(entry.item) === entry) return entry;
      entries.pop();
    }
    return undefined;
  }
}
