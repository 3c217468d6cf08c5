/**
 * The sending side of a snapshot transfer. It reads the active generation of the catalog from a LevelDB snapshot and
 * divides it into chunks. Changes that are applied, compacted or swapped in meanwhile are not visible. Only one chunk is in
 * memory at a time.
 *
 * The end of a chunk depends only on its start. The chunks are therefore the same every time they are read. About 100 bytes
 * are remembered for each sent chunk of 192 KiB. With them a transfer can resume in the middle without reading the earlier
 * chunks again.
 */
import { crc32c } from 'node:zlib';
import { assert } from '../../../shared/assert.js';
import type { StoredCatalogView } from '../catalog-space.js';
import type { KeyValueStore } from '../key-value-store.js';
import { generationRange, withoutGeneration } from '../keys.js';
import type { CatalogReader } from '../../catalog/types.js';
import type { CatalogSnapshot, SnapshotHeader, SnapshotProgress } from '../node-storage.js';
import { encodeChunk } from './chunk.js';
import type { CatalogRecord, SnapshotChunk } from './chunk.js';

/** Upper limit for the encoded lengths of one key and its value. */
const LENGTHS_BYTES = 8;

/** The state between two chunks. */
interface Boundary {
  /** The key in the store, including the generation. Undefined before the first record. */
  readonly lastKey: Uint8Array | undefined;
  readonly recordCount: number;
  readonly checksum: number;
  /** The end chunk is before this boundary. */
  readonly isEnd: boolean;
}

const START: Boundary = { lastKey: undefined, recordCount: 0, checksum: 0, isEnd: false };

export interface SnapshotSourceOptions {
  readonly header: SnapshotHeader;
  readonly store: KeyValueStore;
  /** Closed with the source. */
  readonly view: StoredCatalogView;
  readonly approximateSizeBytes: number;
  /** A chunk is closed before it would exceed this. */
  readonly chunkBytes: number;
}

export class StoredSnapshotSource implements CatalogSnapshot {
  readonly header: SnapshotHeader;
  readonly approximateSizeBytes: number;
  readonly #store: KeyValueStore;
  readonly #view: StoredCatalogView;
  readonly #chunkBytes: number;
  /** Element n is the state after n chunks. */
  readonly #boundaries: Boundary[] = [START];
  #closed: Promise<void> | undefined;

  constructor(options: SnapshotSourceOptions) {
    this.header = options.header;
    this.approximateSizeBytes = options.approximateSizeBytes;
    this.#store = options.store;
    this.#view = options.view;
    this.#chunkBytes = options.chunkBytes;
  }

  get catalog(): CatalogReader {
    return this.#view;
  }

  canResume({ chunks, checksum }: SnapshotProgress): boolean {
    return this.#boundaries[chunks]?.checksum === checksum;
  }

  async *chunks(after: SnapshotProgress = { chunks: 0, checksum: 0 }): AsyncGenerator<Uint8Array> {
    const from = this.#boundaries[after.chunks];
    assert(from !== undefined && from.checksum === after.checksum, 'not a known position in this snapshot');
    if (from.isEnd) return;
    const snapshotIndex = this.header.meta.index;
    let sequence = after.chunks;
    let { recordCount, checksum, lastKey } = from;
    let records: CatalogRecord[] = [];
    let bytes = 0;
    const close = (content: SnapshotChunk['content']): Uint8Array => {
      const chunk = encodeChunk({ snapshotIndex, sequence, content });
      sequence += 1;
      checksum = crc32c(chunk, checksum);
      this.#boundaries[sequence] ??= { lastKey, recordCount, checksum, isEnd: content.kind === 'end' };
      return chunk;
    };
    for await (const [prefixed, value] of this.#records(lastKey)) {
      const key = withoutGeneration(prefixed);
      const size = key.length + value.length + LENGTHS_BYTES;
      if (bytes + size > this.#chunkBytes && records.length > 0) {
        yield close({ kind: 'records', records });
        records = [];
        bytes = 0;
      }
      records.push([key, value]);
      lastKey = prefixed;
      recordCount += 1;
      bytes += size;
    }
    if (records.length > 0) yield close({ kind: 'records', records });
    yield close({ kind: 'end', recordCount });
  }

  #records(after: Uint8Array | undefined): AsyncIterable<readonly [Uint8Array, Uint8Array]> {
    const { generation, snapshot } = this.#view;
    const { gte, lt } = generationRange(generation);
    // The next possible key is the same key with a zero byte appended.
    const from = after === undefined ? gte : Uint8Array.of(...after, 0);
    return this.#store.iterate({ gte: from, lt, snapshot });
  }

  close(): Promise<void> {
    this.#closed ??= this.#view.close();
    return this.#closed;
  }
}
