/** Adds up objects without keeping them. Any number of keys needs the same few hundred bytes. */
import { addCounts } from '../objectstore/store-numbers.js';
import { SAMPLE_KEYS_MAX, WRITERS_MAX, type Totals } from './findings.js';

export interface Counted {
  readonly key: string;
  readonly sizeBytes: number;
  readonly lastModifiedMs: number;
}

export class Tally {
  #objects = 0;
  #bytes = 0;
  #oldestMs = Infinity;
  #newestMs = 0;
  #newestMadeMs = 0;
  readonly #samples: string[] = [];
  readonly #writers = new Set<string>();

  get objects(): number {
    return this.#objects;
  }

  get newestMadeMs(): number {
    return this.#newestMadeMs;
  }

  get isEmpty(): boolean {
    return this.#objects === 0;
  }

  /** `madeMs`: when the content was created, if that is known to be earlier. */
  add({ key, sizeBytes, lastModifiedMs }: Counted, nodeId?: string, madeMs = lastModifiedMs): void {
    this.#objects++;
    this.#bytes = addCounts(this.#bytes, sizeBytes);
    this.#oldestMs = Math.min(this.#oldestMs, lastModifiedMs);
    this.#newestMs = Math.max(this.#newestMs, lastModifiedMs);
    this.#newestMadeMs = Math.max(this.#newestMadeMs, madeMs);
    if (this.#samples.length < SAMPLE_KEYS_MAX) this.#samples.push(key);
    if (nodeId !== undefined) this.writer(nodeId);
  }

  writer(nodeId: string): void {
    if (this.#writers.size < WRITERS_MAX) this.#writers.add(nodeId);
  }

  totals(): Totals {
    return {
      objects: this.#objects,
      bytes: this.#bytes,
      oldestWriteMs: this.isEmpty ? undefined : this.#oldestMs,
      newestWriteMs: this.isEmpty ? undefined : this.#newestMs,
      newestMadeMs: this.#newestMadeMs,
      sampleKeys: [...this.#samples],
      writerNodeIds: [...this.#writers].sort(),
    };
  }

  /** Times and samples without counts, for a prefix that was not listed in full. */
  uncounted(): Totals {
    return { ...this.totals(), objects: 0, bytes: 0 };
  }
}

/** Also adds up the old and the young objects apart, so that a new object cannot hide old ones. */
export class TallyByAge extends Tally {
  readonly old = new Tally();
  readonly young = new Tally();
  readonly #youngAfterMs: number;

  /** `youngAfterMs`: in the store's time. */
  constructor(youngAfterMs: number) {
    super();
    this.#youngAfterMs = youngAfterMs;
  }

  override add(object: Counted, nodeId?: string, madeMs = object.lastModifiedMs): void {
    super.add(object, nodeId, madeMs);
    (madeMs > this.#youngAfterMs ? this.young : this.old).add(object, nodeId, madeMs);
  }
}
