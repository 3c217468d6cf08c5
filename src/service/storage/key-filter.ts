/**
 * Knows of most absent keys that they are absent, without asking LevelDB.
 *
 * A create reads four keys that do not exist: its request id, its name, and two prefixes. LevelDB counts each such read against a
 * table, and compacts a table after about a hundred of them ("seek compaction", db/version_set.cc). Under load it never stopped
 * compacting.
 *
 * This is a Bloom filter whose bits for one key lie in one word (Putze, Sanders and Singler 2007), so a key costs one access to memory.
 * It never denies a key that was added, and cannot forget one. Request ids come and go, so the filter is filled again from time to
 * time. Its size is fixed: with more than about ten keys for each word, many reads reach LevelDB, as they would without it.
 */
import { hashBytes } from '../../shared/binary.js';

/** Filling reads many keys. Only a node that has looked for this many absent ones does it. */
const MISSES_BEFORE_FILLING = 2_000;

export class KeyFilter {
  readonly #wordCount: number;
  /** Undefined: not filled yet. */
  #words: Int32Array | undefined;
  /** The successor of `#words`, while it is being filled. */
  #filling: Int32Array | undefined;
  /** Both are counted from the start of the last filling. */
  #misses = 0;
  #removed = 0;

  /** `sizeBytes`: a power of two. */
  constructor(sizeBytes: number) {
    this.#wordCount = sizeBytes / Int32Array.BYTES_PER_ELEMENT;
  }

  add(key: Uint8Array): void {
    if (this.#words !== undefined) addTo(this.#words, key);
    if (this.#filling !== undefined) addTo(this.#filling, key);
  }

  /** A key was deleted from the database. */
  removed(): void {
    this.#removed++;
  }

  /** A key that passed the filter was not in the database. */
  missed(): void {
    this.#misses++;
  }

  /** False: the database does not have the key. */
  mayHave(key: Uint8Array): boolean {
    const words = this.#words;
    if (words === undefined) return true;
    const hash = hashBytes(key);
    const bits = bitsOf(hash);
    return ((words[hash & (words.length - 1)] as number) & bits) === bits;
  }

  /** Many reads were in vain, and a new filter would prevent that. */
  get needsFilling(): boolean {
    if (this.#filling !== undefined || this.#misses < MISSES_BEFORE_FILLING) return false;
    return this.#words === undefined || this.#removed > this.#wordCount;
  }

  /** `stored` must include every key that was added before this call and is not deleted. One call at a time. */
  async fill(stored: AsyncIterable<readonly Uint8Array[]>): Promise<void> {
    const words = new Int32Array(this.#wordCount);
    this.#filling = words;
    this.#removed = 0;
    this.#misses = 0;
    for await (const keys of stored) for (const key of keys) addTo(words, key);
    this.#words = words;
    this.#filling = undefined;
  }
}

function addTo(words: Int32Array, key: Uint8Array): void {
  const hash = hashBytes(key);
  const at = hash & (words.length - 1);
  words[at] = (words[at] as number) | bitsOf(hash);
}

/** Up to four bits. A shift uses only the low five bits of its distance. */
function bitsOf(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 21), 0x9e3779b1);
  return (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 17)) | (1 << (mixed >>> 12));
}
