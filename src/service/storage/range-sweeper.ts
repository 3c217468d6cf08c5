/**
 * Deletes ranges of keys that nothing refers to any more (compacted entries, the old catalog after a
 * snapshot, an unfinished install), in small unsynced batches beside the node's real work.
 *
 * A crash loses only the progress of a sweep: recovery finds the keys that remain, and sweeps them again.
 */
import type { KeyRange, KeyValueStore, Operation } from './key-value-store.js';
import { Serial } from './serial.js';
import type { WriteLatch } from './write-latch.js';

export class RangeSweeper {
  readonly #store: KeyValueStore;
  readonly #latch: WriteLatch;
  readonly #batchKeys: number;
  readonly #serial = new Serial();
  #stopped = false;

  constructor(store: KeyValueStore, latch: WriteLatch, batchKeys: number) {
    this.#store = store;
    this.#latch = latch;
    this.#batchKeys = batchKeys;
  }

  /** Resolves when the range is empty, or the sweeper was stopped. After a failure, the latch refuses all writes (S5). */
  sweep(range: KeyRange): Promise<void> {
    return this.#serial.run(() => this.#latch.run('deleting old records', () => this.#sweep(range)));
  }

  /** Like {@link sweep}, for callers that do not wait. If the sweep fails, the latch reports that failure at the next write. */
  sweepInBackground(range: KeyRange): void {
    this.sweep(range).catch(() => undefined);
  }

  async #sweep(range: KeyRange): Promise<void> {
    let batch: Operation[] = [];
    for await (const [key] of this.#store.iterate(range)) {
      if (this.#stopped) return;
      batch.push({ kind: 'delete', key });
      if (batch.length === this.#batchKeys) {
        await this.#store.batch(batch, { sync: false });
        batch = [];
      }
    }
    if (batch.length > 0) await this.#store.batch(batch, { sync: false });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#serial.idle();
  }
}
