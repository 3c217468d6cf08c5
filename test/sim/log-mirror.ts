/**
 * The log of one machine as seen from outside: entries that were given to its disk, and entries that the disk has confirmed. It
 * belongs to the directory and not to the process, so it survives a crash. After a restart it shows whether a confirmed entry
 * is missing.
 */
import type { Entry, HardState, LogIndex, Term } from '../../src/service/raft/types.js';
import type { LogBatch } from '../../src/service/storage/node-storage.js';

/** The terms of all entries after the compacted ones, by index. */
export class LogMirror {
  readonly #terms = new Map<LogIndex, Term>();
  lastIndex: LogIndex = 0;
  /** Everything up to this index is in the snapshot. */
  start: { readonly index: LogIndex; readonly term: Term } = { index: 0, term: 0 };
  hardState: HardState = { term: 0, votedFor: undefined, commitIndex: 0 };

  termAt(index: LogIndex): Term | undefined {
    if (index === this.start.index) return this.start.term;
    return index > this.lastIndex ? undefined : this.#terms.get(index);
  }

  /** True if the log or the snapshot contains the entry. */
  has(index: LogIndex, term: Term): boolean {
    return index <= this.start.index || this.termAt(index) === term;
  }

  write({ hardState, truncateFrom, entries }: LogBatch): void {
    if (truncateFrom !== undefined) this.lastIndex = Math.min(this.lastIndex, truncateFrom - 1);
    for (const entry of entries) this.put(entry);
    if (hardState !== undefined) this.hardState = hardState;
  }

  put({ index, term }: Pick<Entry, 'index' | 'term'>): void {
    this.#terms.set(index, term);
    this.lastIndex = index;
  }

  copy(): LogMirror {
    const copy = new LogMirror();
    for (const [index, term] of this.#terms) copy.#terms.set(index, term);
    copy.lastIndex = this.lastIndex;
    copy.start = this.start;
    copy.hardState = this.hardState;
    return copy;
  }

  /** Called when a snapshot has replaced the log. */
  reset(index: LogIndex, term: Term): void {
    this.#terms.clear();
    this.start = { index, term };
    this.lastIndex = index;
  }

  compact(index: LogIndex, term: Term): void {
    for (let at = this.start.index; at <= index; at++) this.#terms.delete(at);
    this.start = { index, term };
    this.lastIndex = Math.max(this.lastIndex, index);
  }
}
