/**
 * Brings the catalog's applied writes from memory to the database: in the background, and as much at a time as has gathered.
 *
 * Bounded: an applier that is further ahead than two batches waits. What is in memory alone is applied again after a crash,
 * so the bound also limits how long a start takes.
 */
import type { LogIndex } from '../raft/types.js';
import type { CatalogSpace } from './catalog-space.js';
import type { KeyValueStore } from './key-value-store.js';
import { Serial } from './serial.js';
import type { StorageSizes } from './sizes.js';
import type { WriteLatch } from './write-latch.js';

export interface CatalogWriterOptions {
  readonly store: KeyValueStore;
  readonly latch: WriteLatch;
  readonly catalog: CatalogSpace;
  readonly sizes: Pick<StorageSizes, 'batchBytes' | 'batchEntries'>;
}

export class CatalogWriter {
  readonly #options: CatalogWriterOptions;
  readonly #lane = new Serial();
  /** Has not begun yet: it will write whatever is applied by then. */
  #queued: Promise<void> | undefined;
  #appliedAtLastTick: LogIndex | undefined;

  constructor(options: CatalogWriterOptions) {
    this.#options = options;
  }

  /** Call it after entries were applied. Resolves at once, unless the database is too far behind. */
  async applied(): Promise<void> {
    const { catalog, sizes } = this.#options;
    const entryCount = catalog.position.appliedIndex - catalog.storedIndex;
    const reaches = (batches: number): boolean =>
      catalog.unstoredBytes >= batches * sizes.batchBytes || entryCount >= batches * sizes.batchEntries;
    if (!reaches(1)) return;
    const written = this.written();
    if (reaches(2)) await written;
    // Nobody waits. A failure shuts the latch, and the next write of the node reports it (S5).
    else written.catch(() => undefined);
  }

  /** Writes what is only in memory if nothing was applied since the last tick. */
  tick(): void {
    const { catalog } = this.#options;
    const { appliedIndex } = catalog.position;
    const isQuiet = appliedIndex === this.#appliedAtLastTick;
    this.#appliedAtLastTick = appliedIndex;
    // As above: the next write of the node reports a failure (S5).
    if (isQuiet && catalog.storedIndex < appliedIndex) this.written().catch(() => undefined);
  }

  /** Resolves when the database has everything that was applied before the call. */
  written(): Promise<void> {
    this.#queued ??= this.#lane.run(() => {
      this.#queued = undefined;
      return this.#write();
    });
    return this.#queued;
  }

  /** Runs `task` when the database has everything that was applied, and nothing more is written meanwhile. */
  exclusively<T>(task: () => Promise<T>): Promise<T> {
    return this.#lane.run(async () => {
      await this.#write();
      return task();
    });
  }

  /** After a failure the latch is shut, and the writes that it concerned stay in memory for readers. */
  #write(): Promise<void> {
    const { latch, catalog, store } = this.#options;
    return latch.run('applying entries', () =>
      catalog.store((operations) => store.batch(operations, { sync: false })),
    );
  }
}
