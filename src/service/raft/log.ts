/**
 * The log as the core sees it: a durable part, read through {@link LogReader}, and a tail in memory. The driver is
 * writing the tail, or will write it after the next batch of effects.
 *
 *     start          persistedIndex      takenIndex         lastIndex
 *       |  durable, in LogReader |  handed out, in flight |  not yet taken   |
 *                                 `-------------- tail ---------------------'
 *
 * Kept here:
 * - The core never reads the LogReader above persistedIndex: a write in flight may or may not be visible there.
 * - R14: persistedIndex moves up only over entries of this log that are durable and that no truncation on its way to
 *   the disk will remove. `persisted` below shows the history that makes this hard.
 * - R20: the callers never truncate at or below the commit index.
 */
import { assert } from '../../shared/assert.js';
import type { Entry, EntryPayload, LogIndex, LogReader, SnapshotMeta, Term } from './types.js';

/** The cost of an entry besides its data: index, term, kind, framing. An estimate, the same on all members. */
const ENTRY_OVERHEAD_BYTES = 32;
const MEMBER_BYTES = 128;

/** The size of an entry for every limit of the core. */
export function payloadSizeBytes(payload: EntryPayload): number {
  switch (payload.kind) {
    case 'command':
      return ENTRY_OVERHEAD_BYTES + payload.data.length;
    case 'noop':
      return ENTRY_OVERHEAD_BYTES;
    case 'configuration': {
      const { voters, learners } = payload.configuration;
      return ENTRY_OVERHEAD_BYTES + MEMBER_BYTES * (voters.length + learners.length);
    }
  }
}

export function sizeBytesOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += payloadSizeBytes(entry.payload);
  return bytes;
}

/** The part of the log that one batch handed out and that the driver has not reported durable yet. */
interface Write {
  readonly entries: readonly Entry[];
  readonly truncateFrom: LogIndex | undefined;
}

export interface NewEntries {
  readonly entries: readonly Entry[];
  readonly truncateFrom: LogIndex | undefined;
}

const NO_ENTRIES: readonly Entry[] = Object.freeze([]);
const NOTHING_NEW: NewEntries = Object.freeze({ entries: NO_ENTRIES, truncateFrom: undefined });

export class RaftLog {
  readonly #stable: LogReader;
  /** The entries from persistedIndex + 1 on. */
  #tail: Entry[] = [];
  #persistedIndex: LogIndex;
  /** A copy, because nearly every append compares with it and the LogReader may need a lookup. */
  #persistedTerm: Term;
  #takenIndex: LogIndex;
  /** The lowest index that a batch handed out and that has been cut off since the last batch of effects. */
  #truncateFrom: LogIndex | undefined;
  #inFlight: Write[] = [];

  constructor(stable: LogReader) {
    const { start, lastIndex } = stable;
    assert(lastIndex >= start.index, () => `log ends at ${lastIndex}, before its start ${start.index}`);
    const term = stable.termAt(lastIndex);
    assert(term !== undefined, () => `the log does not know the term of its last entry, ${lastIndex}`);
    this.#stable = stable;
    this.#persistedIndex = lastIndex;
    this.#persistedTerm = term;
    this.#takenIndex = lastIndex;
  }

  /** Index and term of the entry before the first one that can still be read. */
  get start(): { readonly index: LogIndex; readonly term: Term } {
    return this.#stable.start;
  }

  get lastIndex(): LogIndex {
    return this.#persistedIndex + this.#tail.length;
  }

  get lastTerm(): Term {
    const last = this.#tail[this.#tail.length - 1];
    return last === undefined ? this.#persistedTerm : last.term;
  }

  /** All entries up to here are durable on this node. */
  get persistedIndex(): LogIndex {
    return this.#persistedIndex;
  }

  get hasNewEntries(): boolean {
    return this.#takenIndex < this.lastIndex || this.#truncateFrom !== undefined;
  }

  /** The term of an entry; undefined before the start (compacted) and after the end. */
  termAt(index: LogIndex): Term | undefined {
    if (index > this.#persistedIndex) return this.#tail[index - this.#persistedIndex - 1]?.term;
    if (index === this.#persistedIndex) return this.#persistedTerm;
    const { start } = this.#stable;
    if (index <= start.index) return index === start.index ? start.term : undefined;
    const term = this.#stable.termAt(index);
    assert(term !== undefined, () => `entry ${index} is missing from the durable log after ${start.index}`);
    return term;
  }

  /**
   * The entries from `from` to before `end`, at most `maxBytes` of them but at least one. `from` must lie after the
   * start and at most one after the end of the log.
   */
  slice(from: LogIndex, end: LogIndex, maxBytes: number): readonly Entry[] {
    if (from >= end) return NO_ENTRIES;
    const result: Entry[] = [];
    let bytes = 0;
    let next = from;
    const stableEnd = Math.min(end, this.#persistedIndex + 1);
    if (from < stableEnd) {
      const stable = this.#stable.entries(from, stableEnd, maxBytes);
      assert(stable.length > 0, () => `entries ${from} to ${stableEnd - 1} are missing from the durable log`);
      for (const entry of stable) {
        assert(entry.index === next, () => `the durable log has entry ${entry.index} where ${next} belongs`);
        result.push(entry);
        bytes += payloadSizeBytes(entry.payload);
        next++;
      }
      if (next < stableEnd) return result;
    }
    for (; next < end; next++) {
      const entry = this.#tail[next - this.#persistedIndex - 1];
      assert(entry !== undefined, () => `entry ${next} is beyond the end of the log, ${this.lastIndex}`);
      bytes += payloadSizeBytes(entry.payload);
      if (bytes > maxBytes && result.length > 0) break;
      result.push(entry);
    }
    return result;
  }

  /** Appends consecutive entries. Cuts off everything from the first of them on. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    assert(
      first.index <= this.lastIndex + 1,
      () => `entry ${first.index} after ${this.lastIndex} leaves a gap`,
    );
    if (first.index <= this.lastIndex) this.#truncate(first.index);
    for (const entry of entries) this.#tail.push(entry);
  }

  #truncate(from: LogIndex): void {
    assert(
      from > this.start.index,
      () => `truncation from ${from} reaches into the snapshot ${this.start.index}`,
    );
    if (from > this.#persistedIndex) {
      this.#tail.length = from - this.#persistedIndex - 1;
    } else {
      const term = this.termAt(from - 1);
      assert(term !== undefined, () => `no entry ${from - 1} to truncate to`);
      this.#tail = [];
      this.#persistedIndex = from - 1;
      this.#persistedTerm = term;
    }
    if (from <= this.#takenIndex) {
      this.#truncateFrom = Math.min(this.#truncateFrom ?? from, from);
      this.#takenIndex = from - 1;
    }
  }

  /** Returns what the driver has to write now, and remembers it as a write in flight. Called once in each batch of effects. */
  takeNewEntries(): NewEntries {
    if (!this.hasNewEntries) return NOTHING_NEW;
    const entries = this.#tail.slice(this.#takenIndex - this.#persistedIndex);
    assert(entries.length > 0, () => `log truncated from ${this.#truncateFrom ?? 0} without new entries`);
    const write = { entries, truncateFrom: this.#truncateFrom };
    this.#inFlight.push(write);
    this.#takenIndex = this.lastIndex;
    this.#truncateFrom = undefined;
    return write;
  }

  /**
   * R14: takes the report that a write ended with entry (`index`, `term`). The index alone does not identify what was
   * written, and the pair does not either (the ABA problem; etcd-io/raft describes it at rawnode.go's
   * newStorageAppendRespMsg):
   *
   * 1. Entry 5 of term 1 is handed out in write W1.
   * 2. A leader of term 2 replaces it: write W2 has entry 5 of term 2.
   * 3. A leader of term 3 has entry 5 of term 1 in its log and puts it back: write W3.
   * 4. W1 completes. The log has (5, term 1) and the report names the same pair. But W2 will still remove that entry,
   *    and a crash between W2 and W3 would lose an entry that this node had acknowledged.
   *
   * The report therefore belongs to the oldest write in flight that contains the pair. Entries that a later
   * truncation will cut off do not count, whether that truncation is in flight or not yet taken.
   *
   * Writes complete in order, so a report also finishes all earlier writes. An unknown pair belongs to a write from
   * before an installed snapshot, and is ignored.
   */
  persisted(index: LogIndex, term: Term): void {
    const at = this.#inFlight.findIndex(({ entries }) => {
      const first = entries[0] as Entry;
      return entries[index - first.index]?.term === term;
    });
    const write = this.#inFlight[at];
    if (write === undefined) return;
    const last = write.entries[write.entries.length - 1] as Entry;
    let durable = index;
    for (const later of this.#inFlight.slice(at + 1)) {
      if (later.truncateFrom !== undefined) durable = Math.min(durable, later.truncateFrom - 1);
    }
    if (this.#truncateFrom !== undefined) durable = Math.min(durable, this.#truncateFrom - 1);
    this.#inFlight.splice(0, index === last.index ? at + 1 : at);
    if (durable <= this.#persistedIndex) return;
    const count = durable - this.#persistedIndex;
    this.#persistedTerm = (this.#tail[count - 1] as Entry).term;
    this.#persistedIndex = durable;
    this.#tail.splice(0, count);
  }

  /** Starts over after an installed snapshot. The LogReader already starts and ends there. */
  reset(meta: SnapshotMeta): void {
    const { start, lastIndex } = this.#stable;
    assert(
      start.index === meta.index && start.term === meta.term && lastIndex === meta.index,
      () =>
        `snapshot ${meta.index}/${meta.term} installed, but the log runs from ${start.index}/${start.term} to ${lastIndex}`,
    );
    this.#tail = [];
    this.#persistedIndex = meta.index;
    this.#persistedTerm = meta.term;
    this.#takenIndex = meta.index;
    this.#truncateFrom = undefined;
    this.#inFlight = [];
  }

  /** R4: whether a log that ends with this entry is at least as up to date as this one (§5.4.1). */
  isUpToDate(lastLogIndex: LogIndex, lastLogTerm: Term): boolean {
    return lastLogTerm > this.lastTerm || (lastLogTerm === this.lastTerm && lastLogIndex >= this.lastIndex);
  }

  /**
   * The last index at or below `upTo` with a term of at most `term`. Two logs that differ at `upTo` cannot agree
   * after it, because terms only grow along a log. The search for the common part therefore skips a whole term in
   * each round trip (§5.3). Never returns less than the start: compacted entries were committed.
   */
  lastIndexWithTermAtMost(upTo: LogIndex, term: Term): LogIndex {
    let low = this.start.index;
    let high = Math.max(low, Math.min(upTo, this.lastIndex));
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.termAt(middle) as number) <= term) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
