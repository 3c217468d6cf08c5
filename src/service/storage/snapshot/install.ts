/**
 * The receiving side of a snapshot transfer. Each chunk is written to the inactive generation without a sync, together with
 * the progress record (`install-record.ts`). Nothing reads the inactive generation. A broken stream therefore does not
 * change the state of the node. The transfer can resume, even after a restart, until it is aborted. The owner provides
 * `commit`, one synced batch that swaps the generations (`service/storage/durable-node-storage.ts`).
 */
import { crc32c } from 'node:zlib';
import { assert } from '../../../shared/assert.js';
import { DecodeError } from '../../../shared/binary.js';
import { catalogOperations } from '../catalog-space.js';
import type { KeyValueStore, Operation } from '../key-value-store.js';
import { type Generation, INSTALL_KEY } from '../keys.js';
import type { SnapshotHeader, SnapshotInstall, SnapshotProgress } from '../node-storage.js';
import type { WriteLatch } from '../write-latch.js';
import { decodeChunk, type CatalogRecord } from './chunk.js';
import { encodeInstallRecord, type InstallRecord } from './install-record.js';

export interface SnapshotInstallOptions {
  /** The progress so far. */
  readonly received: InstallRecord;
  readonly store: KeyValueStore;
  readonly latch: WriteLatch;
  readonly commit: (install: StoredSnapshotInstall) => Promise<void>;
  readonly abort: (install: StoredSnapshotInstall) => Promise<void>;
}

export function beforeFirstChunk(header: SnapshotHeader, generation: Generation): InstallRecord {
  const lastKey = new Uint8Array(0);
  return { header, generation, chunks: 0, checksum: 0, recordCount: 0, lastKey, complete: false };
}

export class StoredSnapshotInstall implements SnapshotInstall {
  readonly #options: SnapshotInstallOptions;
  #received: InstallRecord;
  #ended = false;

  constructor(options: SnapshotInstallOptions) {
    this.#options = options;
    this.#received = options.received;
  }

  get header(): SnapshotHeader {
    return this.#received.header;
  }

  get generation(): Generation {
    return this.#received.generation;
  }

  get progress(): SnapshotProgress {
    return { chunks: this.#received.chunks, checksum: this.#received.checksum };
  }

  async write(bytes: Uint8Array): Promise<void> {
    assert(!this.#ended, 'write to a snapshot install that has ended');
    const chunk = decodeChunk(bytes);
    const before = this.#received;
    const { index } = before.header.meta;
    if (before.complete) throw new DecodeError('snapshot chunk after the end');
    if (chunk.snapshotIndex !== index || chunk.sequence !== before.chunks) {
      throw new DecodeError(
        `snapshot chunk ${chunk.sequence} of ${chunk.snapshotIndex}, expected ${before.chunks} of ${index}`,
      );
    }
    const { content } = chunk;
    const records = content.kind === 'records' ? content.records : [];
    if (content.kind === 'end' && content.recordCount !== before.recordCount) {
      throw new DecodeError(
        `the snapshot has ${content.recordCount} records, but ${before.recordCount} were received`,
      );
    }
    await this.#store(records, {
      ...before,
      chunks: before.chunks + 1,
      checksum: crc32c(bytes, before.checksum),
      recordCount: before.recordCount + records.length,
      // A copy, because the key is a view into the chunk, and the caller may reuse the chunk's memory after this call.
      lastKey: lastKeyOf(records, before.lastKey).slice(),
      complete: content.kind === 'end',
    });
  }

  /** Writes the records and the progress in one batch. */
  async #store(records: readonly CatalogRecord[], received: InstallRecord): Promise<void> {
    const { latch, store } = this.#options;
    const writes = records.map(([key, value]) => ({ key, value }));
    const operations: Operation[] = catalogOperations(received.generation, writes);
    operations.push({ kind: 'put', key: INSTALL_KEY, value: encodeInstallRecord(received) });
    await latch.run('receiving a snapshot', () => store.batch(operations, { sync: false }));
    this.#received = received;
  }

  async commit(): Promise<void> {
    assert(!this.#ended, 'commit of a snapshot install that has ended');
    if (!this.#received.complete) throw new DecodeError('snapshot ends before its last chunk');
    this.#ended = true;
    try {
      await this.#options.commit(this);
    } catch (error) {
      // The records were refused before anything was swapped, so the caller can still abort.
      if (error instanceof DecodeError) this.#ended = false;
      throw error;
    }
  }

  async abort(): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    await this.#options.abort(this);
  }
}

/** Throws DecodeError unless the keys are in ascending order, within a chunk and from one chunk to the next. */
function lastKeyOf(records: readonly CatalogRecord[], before: Uint8Array): Uint8Array {
  let last = before;
  for (const [key] of records) {
    if (last.length > 0 && Buffer.compare(last, key) >= 0) {
      throw new DecodeError('snapshot records out of order');
    }
    last = key;
  }
  return last;
}
