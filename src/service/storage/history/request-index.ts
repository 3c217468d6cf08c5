/**
 * Finds the number of a request's record by the hash of its id. It is only in memory: 6 MiB for `REQUESTS_MAX` requests, outside
 * of the heap. Several ids can have the same hash, so the caller compares the id in the record.
 *
 * This is a hash table with linear probing. A removal moves later entries back, and leaves no marker (Knuth, TAOCP 6.4, algorithm R).
 */
import { randomFillSync } from 'node:crypto';
import { REQUEST_ID_BYTES } from './page.js';

/** A power of two. */
const INITIAL_SLOTS = 16;
const FREE = -1;

/** Random, because callers choose the ids and must not be able to make them collide. No result depends on it. */
const HASH_OF_BYTE = randomFillSync(new Int32Array(REQUEST_ID_BYTES * 256));

/** Simple tabulation hashing (Patrascu and Thorup 2011) of the id that begins at `offset`. */
export function hashRequestId(bytes: Uint8Array, offset: number): number {
  let hash = 0;
  for (let at = 0; at < REQUEST_ID_BYTES; at++)
    hash ^= HASH_OF_BYTE[at * 256 + (bytes[offset + at] as number)] as number;
  return hash;
}

export class RequestIndex {
  #hashes = new Int32Array(INITIAL_SLOTS);
  /** At least half of the slots are free. */
  #numbers = new Float64Array(INITIAL_SLOTS).fill(FREE);
  #count = 0;

  /** The first number with this hash that `matches`. */
  find(hash: number, matches: (number: number) => boolean): number | undefined {
    const number = this.#numbers[this.#slotOf(hash, matches)];
    return number === FREE ? undefined : number;
  }

  add(hash: number, number: number): void {
    if (2 * ++this.#count > this.#numbers.length) this.#grow();
    this.#place(hash, number);
  }

  /** Removes and returns what {@link find} would return. */
  remove(hash: number, matches: (number: number) => boolean): number | undefined {
    const hashes = this.#hashes;
    const numbers = this.#numbers;
    const mask = numbers.length - 1;
    let gap = this.#slotOf(hash, matches);
    const removed = numbers[gap];
    if (removed === FREE) return undefined;
    for (let slot = (gap + 1) & mask; numbers[slot] !== FREE; slot = (slot + 1) & mask) {
      // An entry must not move before the slot at which the search for it begins.
      if (((slot - (hashes[slot] as number)) & mask) < ((slot - gap) & mask)) continue;
      hashes[gap] = hashes[slot] as number;
      numbers[gap] = numbers[slot] as number;
      gap = slot;
    }
    numbers[gap] = FREE;
    this.#count--;
    return removed;
  }

  /** The slot that matches, or the free one at which the search ends. */
  #slotOf(hash: number, matches?: (number: number) => boolean): number {
    const mask = this.#numbers.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const number = this.#numbers[slot] as number;
      if (number === FREE || (this.#hashes[slot] === hash && matches?.(number) === true)) return slot;
    }
  }

  #place(hash: number, number: number): void {
    const slot = this.#slotOf(hash);
    this.#hashes[slot] = hash;
    this.#numbers[slot] = number;
  }

  #grow(): void {
    const hashes = this.#hashes;
    const numbers = this.#numbers;
    this.#hashes = new Int32Array(2 * numbers.length);
    this.#numbers = new Float64Array(2 * numbers.length).fill(FREE);
    numbers.forEach((number, slot) => {
      if (number !== FREE) this.#place(hashes[slot] as number, number);
    });
  }
}
