/**
 * The log as the core reads it (LogReader), over the store, and the change sets that append to it.
 *
 * A change is prepared first (its entries encoded, no effect here), made durable in the journal by the caller, and only
 * then committed to this view: what can be read here is durable. The store gets it later. Until {@link DurableLog.stored}
 * reports that, its entries stay in memory.
 *
 * Reads are synchronous: the tail from memory, older entries by point reads of whole blocks. Each entry is verified against
 * its predecessor's chain value (S1), because LevelDB does not verify checksums when it reads.
 */
import type { Configuration, Entry, LogIndex, LogReader, Term } from '../../raft/types.js';
import { assert, assertDefined } from '../../../shared/assert.js';
import { DecodeError } from '../../../shared/binary.js';
import { decodeBlock, verifyEntries } from './block-codec.js';
import type { Chain } from './chain.js';
import { decodeEntry, encodeEntry } from './entry-codec.js';
import type { KeyValueStore, Operation } from '../key-value-store.js';
import type { LogStart } from '../meta-codec.js';
import type { StorageSizes } from '../sizes.js';
import { StoredBlocks } from './stored-blocks.js';
import { TailCache } from './tail-cache.js';
import type { CachedEntry } from './tail-cache.js';
import { TermRuns } from './term-runs.js';
import { UnstoredEntries } from './unstored-entries.js';

export interface LogPosition {
  readonly index: LogIndex;
  readonly term: Term;
  readonly chain: Chain;
}

/** One append, with an optional truncation before it. */
export interface LogChange {
  readonly truncateFrom: LogIndex | undefined;
  readonly added: readonly CachedEntry[];
  /** The added entries as they are stored. */
  readonly records: readonly Uint8Array[];
  /** The log's last entry once the change is written. */
  readonly last: LogPosition;
}

export interface DurableLogOptions {
  readonly store: KeyValueStore;
  readonly start: LogStart;
  readonly sizes: Pick<StorageSizes, 'tailCacheBytes' | 'logBlockBytes'>;
  /** Makes the error for an entry that was fine at open and is not any more. */
  readonly damaged: (index: LogIndex, what: string, cause?: unknown) => Error;
}

export class DurableLog implements LogReader {
  readonly #blocks: StoredBlocks;
  readonly #unstored = new UnstoredEntries();
  readonly #damaged: DurableLogOptions['damaged'];
  readonly #tail: TailCache;
  readonly #terms = new TermRuns();
  /** Configuration entries after the start, in index order. */
  #configurations: { readonly index: LogIndex; readonly configuration: Configuration }[] = [];
  #start: LogStart;
  #last: LogPosition;
  /**
   * The entries of the block that was read last, verified. Kept between calls, because the core compares a repeated
   * request with the log one entry at a time (`service/raft/contradiction.ts`).
   */
  #recentBlock: readonly CachedEntry[] = [];

  constructor(options: DurableLogOptions) {
    this.#blocks = new StoredBlocks(options.store, options.sizes.logBlockBytes);
    this.#damaged = options.damaged;
    this.#tail = new TailCache(options.sizes.tailCacheBytes);
    this.#start = options.start;
    this.#last = options.start;
  }

  get start(): LogStart {
    return this.#start;
  }

  get last(): LogPosition {
    return this.#last;
  }

  get lastIndex(): LogIndex {
    return this.#last.index;
  }

  termAt(index: LogIndex): Term | undefined {
    if (index < this.#start.index || index > this.#last.index) return undefined;
    return index === this.#start.index ? this.#start.term : this.#terms.termAt(index);
  }

  entries(from: LogIndex, end: LogIndex, maxBytes: number): readonly Entry[] {
    assert(from > this.#start.index, () => `entry ${from} is compacted away (start ${this.#start.index})`);
    assert(
      from < end && end <= this.#last.index + 1,
      () => `entries [${from}, ${end}) of ${this.#last.index}`,
    );
    const found: Entry[] = [];
    let bytes = 0;
    for (let index = from; index < end; index++) {
      const item = this.#tail.get(index) ?? this.#recent(index) ?? this.#read(index);
      bytes += item.sizeBytes;
      if (bytes > maxBytes && found.length > 0) break;
      found.push(item.entry);
    }
    return found;
  }

  /** Chain value of the entry at `index`, for start.index <= index <= lastIndex. */
  chainAt(index: LogIndex): Chain {
    if (index === this.#start.index) return this.#start.chain;
    if (index === this.#last.index) return this.#last.chain;
    const item = this.#tail.get(index) ?? this.#recent(index);
    if (item !== undefined) return item.chain;
    const { firstIndex, records } = this.#block(index);
    return decodeEntry(assertDefined(records[index - firstIndex], `no entry ${index}`)).chain;
  }

  /** The configuration in force as of `index`, for start.index <= index <= lastIndex. */
  configurationAt(index: LogIndex): Configuration {
    return (
      this.#configurations.findLast((item) => item.index <= index)?.configuration ?? this.#start.configuration
    );
  }

  positionAt(index: LogIndex): LogPosition {
    const term = assertDefined(this.termAt(index), `entry ${index} is not in the log`);
    return { index, term, chain: this.chainAt(index) };
  }

  #recent(index: LogIndex): CachedEntry | undefined {
    const first = this.#recentBlock[0];
    return first === undefined ? undefined : this.#recentBlock[index - first.entry.index];
  }

  /** The block that holds the entry, in its records. */
  #block(index: LogIndex): { readonly firstIndex: LogIndex; readonly records: readonly Uint8Array[] } {
    const block = this.#blocks.read(index);
    if (block === undefined) throw this.#damaged(index, 'the entry is gone');
    const { firstIndex } = block;
    const records = this.#orDamaged(index, () => decodeBlock(block.bytes));
    if (index - firstIndex >= records.length) throw this.#damaged(index, 'the entry is gone');
    return { firstIndex, records };
  }

  #read(index: LogIndex): CachedEntry {
    const { firstIndex, records } = this.#block(index);
    // What is compacted away may be in the block still. Nothing is known about its predecessor.
    const from = Math.max(firstIndex, this.#start.index + 1);
    const previous = this.chainAt(from - 1);
    // The store may still have entries that were cut off. Kept here, they would later pass for their replacements.
    const current = records.slice(from - firstIndex, this.#unstored.fromIndex - firstIndex);
    this.#recentBlock = this.#orDamaged(index, () => verifyEntries(current, from, previous));
    return assertDefined(this.#recent(index), `no entry ${index} in its block`);
  }

  #orDamaged<T>(index: LogIndex, decode: () => T): T {
    try {
      return decode();
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      throw this.#damaged(index, error.message, error);
    }
  }

  /** Encodes; changes nothing here. `entries` continue the log at truncateFrom, or at its end. */
  prepare(truncateFrom: LogIndex | undefined, entries: readonly Entry[]): LogChange {
    let last = this.#last;
    if (truncateFrom !== undefined && truncateFrom <= this.#last.index) {
      assert(
        truncateFrom > this.#start.index,
        () => `truncate from ${truncateFrom}, start ${this.#start.index}`,
      );
      last = this.positionAt(truncateFrom - 1);
    }
    const added: CachedEntry[] = [];
    const records: Uint8Array[] = [];
    for (const entry of entries) {
      const { index, term } = last;
      assert(
        entry.index === index + 1 && entry.term >= term,
        () => `entry ${entry.index} of term ${entry.term} after entry ${index} of term ${term}`,
      );
      const { chain, bytes } = encodeEntry(entry, last.chain);
      // A view of the record. The caller's bytes may keep a whole frame alive, which the tail cache would not count.
      added.push({ entry: decodeEntry(bytes).entry, chain, sizeBytes: bytes.length });
      records.push(bytes);
      last = { index: entry.index, term: entry.term, chain };
    }
    return { truncateFrom, added, records, last };
  }

  /** The change is durable in record `sequence` of the journal: show it. */
  commit(change: LogChange, sequence: number): void {
    const fromIndex = Math.min(change.truncateFrom ?? Infinity, this.#last.index + 1);
    this.#unstored.add({ sequence, fromIndex, records: change.records });
    this.#tail.keepFrom(this.#unstored.fromIndex);
    if (change.truncateFrom !== undefined) {
      const from = change.truncateFrom;
      this.#recentBlock = [];
      this.#tail.truncateFrom(from);
      this.#terms.truncateFrom(from);
      this.#configurations = this.#configurations.filter((item) => item.index < from);
    }
    for (const item of change.added) this.#show(item);
    this.#last = change.last;
  }

  /** What brings the store up to this log. {@link stored} follows when it is written, before the next call. */
  unstoredOperations(): Operation[] {
    const { fromIndex, records } = this.#unstored;
    return fromIndex === Infinity ? [] : this.#blocks.replaceFrom(fromIndex, records);
  }

  /** The store has every change up to record `sequence` of the journal. */
  stored(sequence: number): void {
    this.#unstored.stored(sequence);
    this.#tail.keepFrom(this.#unstored.fromIndex);
  }

  /** Recovery: the next block, already stored and verified, without what lies before the start. */
  adopt(firstIndex: LogIndex, items: readonly CachedEntry[]): void {
    for (const item of items) {
      this.#show(item);
      this.#last = { index: item.entry.index, term: item.entry.term, chain: item.chain };
    }
    this.#blocks.adopt(firstIndex, this.#last.index + 1);
  }

  #show(item: CachedEntry): void {
    const { index, term, payload } = item.entry;
    this.#terms.push(index, term);
    this.#tail.push(item);
    if (payload.kind === 'configuration') {
      this.#configurations.push({ index, configuration: payload.configuration });
    }
  }

  /** What the start must record to move up to `index`. */
  startAt(index: LogIndex): LogStart {
    return { ...this.positionAt(index), configuration: this.configurationAt(index) };
  }

  /** Stored entries before this one are of no use. */
  get firstStoredIndex(): LogIndex {
    return this.#blocks.firstIndex ?? this.#start.index + 1;
  }

  /** Compaction: entries up to the new start are no longer part of the log. */
  moveStart(start: LogStart): void {
    this.#blocks.dropUpTo(start.index);
    this.#tail.dropUpTo(start.index);
    this.#terms.dropUpTo(start.index);
    this.#configurations = this.#configurations.filter((item) => item.index > start.index);
    this.#start = start;
  }

  /** The operations that remove the whole log from the store. */
  deletions(): Operation[] {
    return this.#blocks.deletions();
  }

  /** A snapshot replaced the log, which is empty now and continues after `start`. */
  restart(start: LogStart): void {
    this.#blocks.clear();
    this.#recentBlock = [];
    this.#tail.clear();
    this.#terms.clear();
    this.#configurations = [];
    this.#start = start;
    this.#last = start;
  }
}
