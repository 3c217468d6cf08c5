/**
 * What the journal has of the log and the database does not yet: appended entries, and cuts. Kept as encoded, because the
 * database gets the same bytes.
 */
import type { LogIndex } from '../../raft/types.js';

interface Change {
  /** Of the record in the journal. */
  readonly sequence: number;
  /** The log was cut before this entry, or ended there. */
  readonly fromIndex: LogIndex;
  readonly records: readonly Uint8Array[];
}

export class UnstoredEntries {
  /** Oldest first. */
  #changes: Change[] = [];
  #fromIndex: LogIndex = Infinity;

  add(change: Change): void {
    this.#changes.push(change);
    this.#fromIndex = Math.min(this.#fromIndex, change.fromIndex);
  }

  /** The first entry that the database does not have as the log has it; Infinity = it has all of them. */
  get fromIndex(): LogIndex {
    return this.#fromIndex;
  }

  /** All changes as one: the entries from {@link fromIndex} to the end of the log. */
  get records(): readonly Uint8Array[] {
    let records: Uint8Array[] = [];
    for (const change of this.#changes) {
      // What is cut off again before the database gets it never goes there.
      records = records.slice(0, Math.max(0, change.fromIndex - this.#fromIndex));
      for (const record of change.records) records.push(record);
    }
    return records;
  }

  /** The database has every change up to record `sequence` of the journal. */
  stored(sequence: number): void {
    const first = this.#changes.findIndex((change) => change.sequence > sequence);
    this.#changes = first < 0 ? [] : this.#changes.slice(first);
    this.#fromIndex = this.#changes.reduce((from, change) => Math.min(from, change.fromIndex), Infinity);
  }
}
