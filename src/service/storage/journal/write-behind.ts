/**
 * Writes to LevelDB what the journal already has: in the background, and as much at a time as has gathered. Each batch also
 * states up to which record of the journal LevelDB is complete, in the same atomic write, so that a start knows where to
 * continue.
 *
 * Nothing is written before `batchBytes` have gathered or a caller waits for it: LevelDB charges for
 * each operation, and a start replays the journal anyway. Bounded: a writer that is further ahead than
 * `pendingBytesMax` waits.
 */
import type { HardState } from '../../raft/types.js';
import type { KeyValueStore } from '../key-value-store.js';
import { HARD_STATE_KEY, JOURNAL_KEY } from '../keys.js';
import type { DurableLog } from '../log/log.js';
import { encodeHardState, encodeJournalPosition } from '../meta-codec.js';
import type { StorageSizes } from '../sizes.js';
import type { WriteLatch } from '../write-latch.js';

/** What an entry costs in memory besides its bytes. */
const ENTRY_OVERHEAD_BYTES = 32;

export interface WriteBehindOptions {
  readonly store: KeyValueStore;
  readonly latch: WriteLatch;
  readonly log: DurableLog;
  /** The record of the journal up to which the store is complete and durable. */
  readonly sequence: number;
  /** As the store has it. */
  readonly hardState: HardState;
  readonly sizes: Pick<StorageSizes, 'batchBytes' | 'pendingBytesMax'>;
}

export class WriteBehind {
  readonly #options: WriteBehindOptions;
  #hardState: HardState;
  #hardStateIsStored = true;
  #lastAdded: number;
  #pendingBytes = 0;
  #running = false;
  #writtenSequence: number;
  #syncedSequence: number;
  /** A caller waits for this record to be in the store, or durable there. */
  #wantedWritten = 0;
  #wantedSynced = 0;
  #waiting: PromiseWithResolvers<void>[] = [];
  #failure: Error | undefined;

  constructor(options: WriteBehindOptions) {
    const { sequence, hardState } = options;
    this.#options = options;
    this.#hardState = hardState;
    this.#lastAdded = sequence;
    this.#writtenSequence = sequence;
    this.#syncedSequence = sequence;
  }

  /** The log has what record `sequence` of the journal says. */
  add(sequence: number, records: readonly Uint8Array[], hardState: HardState): void {
    this.note(hardState);
    this.#lastAdded = sequence;
    for (const { length } of records) this.#pendingBytes += length + ENTRY_OVERHEAD_BYTES;
    this.#run();
  }

  /** Goes with the next batch, whenever that is. */
  note(hardState: HardState): void {
    this.#hardState = hardState;
    this.#hardStateIsStored = false;
  }

  /** Resolves at once, unless too much is waiting. */
  async room(): Promise<void> {
    while (this.#pendingBytes > this.#options.sizes.pendingBytesMax) await this.#nextBatch();
  }

  /** Resolves when everything that was added so far is in the store. */
  async written(): Promise<void> {
    const sequence = this.#lastAdded;
    this.#wantedWritten = sequence;
    while (this.#writtenSequence < sequence) await this.#nextBatch();
  }

  /** Resolves when everything that was added or noted is in the store. Nothing may be added meanwhile. */
  async flush(): Promise<void> {
    await this.written();
    while (this.#running) await this.#nextBatch();
    if (!this.#hardStateIsStored) await this.#writeBatch();
  }

  /** Resolves when the changes up to this record are durable in the store. */
  async synced(sequence: number): Promise<void> {
    this.#wantedSynced = Math.max(this.#wantedSynced, sequence);
    while (this.#syncedSequence < sequence) await this.#nextBatch();
  }

  #nextBatch(): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const waiter = Promise.withResolvers<void>();
    this.#waiting.push(waiter);
    this.#run();
    return waiter.promise;
  }

  get #isDue(): boolean {
    const { batchBytes, pendingBytesMax } = this.#options.sizes;
    return (
      this.#wantedSynced > this.#syncedSequence ||
      this.#wantedWritten > this.#writtenSequence ||
      (this.#lastAdded > this.#writtenSequence && this.#pendingBytes >= Math.min(batchBytes, pendingBytesMax))
    );
  }

  #run(): void {
    if (this.#running || this.#failure !== undefined || !this.#isDue) return;
    this.#running = true;
    void this.#writeWhileDue();
  }

  async #writeWhileDue(): Promise<void> {
    try {
      while (this.#isDue) await this.#writeBatch();
      this.#running = false;
    } catch (error) {
      // S5: the latch is shut, and the next write of the node reports it. Stays `running`: nothing more is written.
      this.#failure = error as Error;
    }
    this.#settle();
  }

  async #writeBatch(): Promise<void> {
    const { log, latch, store } = this.#options;
    const sequence = this.#lastAdded;
    const sizeBytes = this.#pendingBytes;
    const sync = this.#wantedSynced > this.#syncedSequence;
    this.#hardStateIsStored = true;
    await latch.run('writing the log to the database', () => {
      const operations = log.unstoredOperations();
      operations.push(
        { kind: 'put', key: JOURNAL_KEY, value: encodeJournalPosition(sequence) },
        { kind: 'put', key: HARD_STATE_KEY, value: encodeHardState(this.#hardState) },
      );
      return store.batch(operations, { sync });
    });
    this.#pendingBytes -= sizeBytes;
    this.#writtenSequence = sequence;
    if (sync) this.#syncedSequence = sequence;
    log.stored(sequence);
    this.#settle();
  }

  #settle(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const waiter of waiting) {
      if (this.#failure === undefined) waiter.resolve();
      else waiter.reject(this.#failure);
    }
  }
}
