/**
 * Remembers which keys a pass listed or deleted, in bounded memory: all of them up to a few thousand, and an even sample
 * beyond that. A key is represented by a hash of 53 bits. Two of the kept keys collide in about one of a billion passes.
 */
const HASHES_MAX = 4_096;

export class KeySample {
  readonly #hashes = new Set<number>();
  /** Only hashes without any of these bits are kept. A larger mask contains all bits of a smaller one. */
  #mask = 0;

  get size(): number {
    return this.#hashes.size;
  }

  /** `hash`: from {@link hashOf}. */
  add(hash: number): void {
    if ((hash & this.#mask) !== 0) return;
    this.#hashes.add(hash);
    while (this.#hashes.size > HASHES_MAX) {
      this.#mask = this.#mask * 2 + 1;
      for (const kept of this.#hashes) if ((kept & this.#mask) !== 0) this.#hashes.delete(kept);
    }
  }

  /** True: the key was added. False: it was not, or it is outside the sample. */
  has(hash: number): boolean {
    return this.#hashes.has(hash);
  }

  /** Whether this sample has a key that `other` lacks, as far as both samples can show. */
  hasMoreThan(other: KeySample): boolean {
    for (const hash of this.#hashes) {
      if ((hash & other.#mask) === 0 && !other.#hashes.has(hash)) return true;
    }
    return false;
  }
}

/** cyrb53, public domain: two multiplicative hashes of 32 bits, mixed. */
export function hashOf(text: string): number {
  let high = 0xdeadbeef;
  let low = 0x41c6ce57;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    high = Math.imul(high ^ unit, 2_654_435_761);
    low = Math.imul(low ^ unit, 1_597_334_677);
  }
  high = Math.imul(high ^ (high >>> 16), 2_246_822_507) ^ Math.imul(low ^ (low >>> 13), 3_266_489_909);
  low = Math.imul(low ^ (low >>> 16), 2_246_822_507) ^ Math.imul(high ^ (high >>> 13), 3_266_489_909);
  return 4_294_967_296 * (0x1f_ffff & low) + (high >>> 0);
}
