/**
 * Knows of most absent keys that they are absent, without asking LevelDB.
 *
 * A create reads four keys that do not exist: its request id, its name, and two prefixes. LevelDB counts each such read against a
 * table, and compacts a table after about a hundred of them ("seek compaction", db/version_set.cc). Under load it never stopped
 * compacting.
 *
 * This is a Bloom filter whose bits for one key lie in one word (Putze, Sanders and Singler 2007), so a key costs one access to memory.
 * It never denies a key that was added. Its size is fixed: by calculation, it lets about 1 % of the absent keys through after a million
 * creates, and most after ten million. Those reads reach LevelDB, as they would without it.
 * Deleted keys stay in it until the node restarts.
 */
import { hashBytes } from '../shared/binary.js';

/** 8 MiB. The system provides the memory when it is first written. */
const WORD_BITS = 21;

export class KeyFilter {
  readonly #words = new Int32Array(1 << WORD_BITS);

  add(key: Uint8Array): void {
    const hash = hashBytes(key);
    const at = wordOf(hash);
    this.#words[at] = (this.#words[at] as number) | bitsOf(hash);
  }

  /** False: the key was never added. */
  mayHave(key: Uint8Array): boolean {
    const hash = hashBytes(key);
    const bits = bitsOf(hash);
    return ((this.#words[wordOf(hash)] as number) & bits) === bits;
  }
}

function wordOf(hash: number): number {
  return hash & ((1 << WORD_BITS) - 1);
}

/** Up to four bits. A shift uses only the low five bits of its distance. */
function bitsOf(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> WORD_BITS), 0x9e3779b1);
  return (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 17)) | (1 << (mixed >>> 12));
}
