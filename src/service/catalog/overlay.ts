/**
 * A reader that includes writes that are not in the store yet. Many entries are applied one after the other and written in one
 * atomic batch (C4). Applying through an overlay gives the same bytes as applying entry by entry.
 */
import type { CatalogReader, CatalogWrite } from './types.js';
import { WriteSet } from './write-set.js';

export class Overlay implements CatalogReader {
  readonly #base: CatalogReader;
  #pending = new WriteSet();

  constructor(base: CatalogReader) {
    this.#base = base;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const write = this.#pending.get(key);
    return write === undefined ? this.#base.get(key) : write.value;
  }

  /** Later writes to a key replace earlier ones. */
  add(writes: readonly CatalogWrite[]): void {
    for (const write of writes) this.#pending.set(write);
  }

  /** Number of distinct keys to write. */
  get size(): number {
    return this.#pending.writes.length;
  }

  /** One write for each key: the contents of the batch. */
  writes(): CatalogWrite[] {
    return [...this.#pending.writes];
  }

  /** Call it after the batch is written: the base contains the writes now. */
  clear(): void {
    this.#pending = new WriteSet();
  }
}
