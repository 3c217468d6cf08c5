/**
 * The blocks of log entries in the store (block-codec.ts): each under the index of its first entry. The first indexes
 * are also in memory, so that the block of any entry is one point read away.
 *
 * The first block may begin before the log does: compaction deletes whole blocks only.
 */
import type { LogIndex } from '../../raft/types.js';
import type { KeyValueStore, Operation } from '../key-value-store.js';
import { logKey } from '../keys.js';
import { decodeBlock, encodeBlock } from './block-codec.js';

export interface StoredBlock {
  readonly firstIndex: LogIndex;
  readonly bytes: Uint8Array;
}

export class StoredBlocks {
  readonly #store: KeyValueStore;
  readonly #blockBytes: number;
  /** Ascending. */
  #firstIndexes: LogIndex[] = [];
  /** After the last entry of the last block. */
  #endIndex: LogIndex = 0;

  constructor(store: KeyValueStore, blockBytes: number) {
    this.#store = store;
    this.#blockBytes = blockBytes;
  }

  get firstIndex(): LogIndex | undefined {
    return this.#firstIndexes[0];
  }

  /** Recovery: a block that is in the store already, after those before it. */
  adopt(firstIndex: LogIndex, endIndex: LogIndex): void {
    this.#firstIndexes.push(firstIndex);
    this.#endIndex = endIndex;
  }

  /** The block that holds the entry at `index`; undefined when it is not in the store. */
  read(index: LogIndex): StoredBlock | undefined {
    let low = 0;
    let high = this.#firstIndexes.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#firstIndexes[middle] ?? Infinity) <= index) low = middle + 1;
      else high = middle;
    }
    const firstIndex = this.#firstIndexes[low - 1];
    const bytes = firstIndex === undefined ? undefined : this.#store.getSync(logKey(firstIndex));
    return firstIndex === undefined || bytes === undefined ? undefined : { firstIndex, bytes };
  }

  /**
   * The operations after which the store has `records` from `index` on, and nothing after them. They must be written
   * before the next call, and until then the caller reads no entry from `index` on here. Throws DecodeError.
   */
  replaceFrom(index: LogIndex, records: readonly Uint8Array[]): Operation[] {
    const operations = this.#deleteFrom(index);
    const last = this.#firstIndexes.at(-1);
    if (last !== undefined && index < this.#endIndex) {
      // The cut may go through the middle of this block.
      const kept = decodeBlock(this.read(last)?.bytes ?? new Uint8Array(0)).slice(0, index - last);
      operations.push({ kind: 'put', key: logKey(last), value: encodeBlock(kept) });
    }
    this.#endIndex = index;
    for (const block of inBlocks(records, this.#blockBytes)) {
      operations.push({ kind: 'put', key: logKey(this.#endIndex), value: encodeBlock(block) });
      this.adopt(this.#endIndex, this.#endIndex + block.length);
    }
    return operations;
  }

  #deleteFrom(index: LogIndex): Operation[] {
    const operations: Operation[] = [];
    for (let last = this.#firstIndexes.at(-1); last !== undefined && last >= index;) {
      operations.push({ kind: 'delete', key: logKey(last) });
      this.#firstIndexes.pop();
      last = this.#firstIndexes.at(-1);
    }
    return operations;
  }

  /** The operations that delete every block; {@link clear} once they are written. */
  deletions(): Operation[] {
    return this.#firstIndexes.map((firstIndex) => ({ kind: 'delete', key: logKey(firstIndex) }));
  }

  clear(): void {
    this.#firstIndexes = [];
  }

  /** Forgets the blocks that have no entry after `index`. The caller deletes them. */
  dropUpTo(index: LogIndex): void {
    const used = this.#firstIndexes.findIndex(
      (_, at) => (this.#firstIndexes[at + 1] ?? this.#endIndex) > index + 1,
    );
    this.#firstIndexes = used < 0 ? [] : this.#firstIndexes.slice(used);
  }
}

function inBlocks(records: readonly Uint8Array[], blockBytes: number): readonly (readonly Uint8Array[])[] {
  const blocks: Uint8Array[][] = [];
  let bytes = Infinity;
  for (const record of records) {
    if (bytes + record.length > blockBytes) {
      blocks.push([]);
      bytes = 0;
    }
    blocks.at(-1)?.push(record);
    bytes += record.length;
  }
  return blocks;
}
