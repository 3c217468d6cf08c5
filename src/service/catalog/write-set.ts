/**
 * The latest write to each key, in the order in which the keys first appeared.
 *
 * A Map compares byte arrays by identity, and turning each key into a text would take a seventh of the time of apply. This is a hash table
 * with linear probing over the bytes themselves. Its users bound its size, and thereby the cost of keys that are made to collide.
 */
import { hashBytes } from '../../shared/binary.js';
import { compareBytes } from './keys.js';
import type { CatalogWrite } from './types.js';

/** A power of two, and enough for the writes of one entry. */
const INITIAL_SLOTS = 32;
const FREE = -1;

export class WriteSet {
  readonly #writes: CatalogWrite[] = [];
  /** Of the keys of `#writes`. */
  readonly #hashes: number[] = [];
  /** Positions in `#writes`. At least half of the slots are free. */
  #slots = freeSlots(INITIAL_SLOTS);

  get writes(): readonly CatalogWrite[] {
    return this.#writes;
  }

  get(key: Uint8Array): CatalogWrite | undefined {
    if (this.#writes.length === 0) return undefined;
    const position = this.#slots[this.#slotOf(key, hashBytes(key))] as number;
    return position === FREE ? undefined : this.#writes[position];
  }

  /** Returns the write that this one replaces. */
  set(write: CatalogWrite): CatalogWrite | undefined {
    const hash = hashBytes(write.key);
    const slot = this.#slotOf(write.key, hash);
    const position = this.#slots[slot] as number;
    if (position !== FREE) {
      const replaced = this.#writes[position];
      this.#writes[position] = write;
      return replaced;
    }
    this.#slots[slot] = this.#writes.length;
    this.#writes.push(write);
    this.#hashes.push(hash);
    if (2 * this.#writes.length > this.#slots.length) this.#grow();
    return undefined;
  }

  /** The slot that has the key, or the free one where it belongs. */
  #slotOf(key: Uint8Array, hash: number): number {
    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const position = this.#slots[slot] as number;
      if (position === FREE) return slot;
      if (this.#hashes[position] !== hash) continue;
      if (compareBytes((this.#writes[position] as CatalogWrite).key, key) === 0) return slot;
    }
  }

  #grow(): void {
    this.#slots = freeSlots(4 * this.#slots.length);
    this.#writes.forEach(({ key }, position) => {
      this.#slots[this.#slotOf(key, this.#hashes[position] as number)] = position;
    });
  }
}

function freeSlots(count: number): number[] {
  return new Array<number>(count).fill(FREE);
}
