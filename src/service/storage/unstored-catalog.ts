/**
 * Catalog writes that are applied and not in the database yet. One part gathers; another one may be on its way to the
 * database. Both are read before the database is, the newer one first.
 */
import type { CatalogWrite } from '../catalog/types.js';
import { WriteSet } from '../catalog/write-set.js';

/** What a write costs in memory besides its bytes. An estimate. */
const OVERHEAD_BYTES = 150;

export class UnstoredCatalog {
  /** By key: a later write replaces an earlier one, and the database never gets the earlier one. */
  #gathering = new WriteSet();
  #storing = new WriteSet();
  #sizeBytes = 0;

  /** About the memory that the gathered writes take. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Undefined: the database has the newest value. */
  find(key: Uint8Array): CatalogWrite | undefined {
    return this.#gathering.get(key) ?? this.#storing.get(key);
  }

  add(writes: readonly CatalogWrite[]): void {
    for (const write of writes) {
      const before = this.#gathering.set(write);
      if (before !== undefined) this.#sizeBytes -= sizeOf(before);
      this.#sizeBytes += sizeOf(write);
    }
  }

  /** Everything that has gathered, to be written as one batch. One at a time: {@link stored} comes first. */
  take(): readonly CatalogWrite[] {
    this.#storing = this.#gathering;
    this.#gathering = new WriteSet();
    this.#sizeBytes = 0;
    return this.#storing.writes;
  }

  /** The database has what was taken. */
  stored(): void {
    this.#storing = new WriteSet();
  }
}

function sizeOf({ key, value }: CatalogWrite): number {
  return key.length + (value?.length ?? 0) + OVERHEAD_BYTES;
}
