/**
 * The reference history: every entry in commit order, and the state that the production code produces from them, one entry at a
 * time. The state of each node is compared with this state at the same index.
 */
import { applyEntry } from '../../src/service/catalog/apply.js';
import { decodeEnvelope } from '../../src/service/catalog/codec.js';
import { readImage } from '../../src/service/catalog/image.js';
import { Overlay } from '../../src/service/catalog/overlay.js';
import { readDigest, readStreamByIncarnation } from '../../src/service/catalog/queries.js';
import type {
  CatalogReader,
  CatalogWrite,
  CommandEnvelope,
  CommandResult,
  StreamRecord,
} from '../../src/service/catalog/types.js';
import type { Entry, LogIndex } from '../../src/service/raft/types.js';
import { toKey } from '../support/ordered-map.js';

export interface Committed {
  readonly entry: Entry;
  /** The true time at which the leader appended and stamped the entry. */
  readonly appendedMs: number;
  /** Digest of the state after the entry. */
  readonly digest: string;
  /** Only for commands. */
  readonly command: { readonly envelope: CommandEnvelope; readonly result: CommandResult } | undefined;
  /** The stream that the entry changed, before the change. Undefined for a new stream. */
  readonly before: StreamRecord | undefined;
  /** The stream that the entry changed, after the change. */
  readonly after: StreamRecord | undefined;
}

export class CommittedLog implements CatalogReader {
  readonly #entries: Committed[] = [];
  readonly #state = new Map<string, { readonly key: Uint8Array; readonly value: Uint8Array }>();

  readonly #streams = new Map<number, StreamRecord>();
  readonly #incarnations = new Map<number, StreamRecord>();

  /** The log begins after this index. */
  #start: LogIndex = 0;

  /** The log of a restored cluster. `writes` make its first state. */
  static beginningAfter(index: LogIndex, writes: readonly CatalogWrite[]): CommittedLog {
    const log = new CommittedLog();
    log.#start = index;
    log.#write(writes);
    for (const [incarnation, stream] of readImage(log.entries()).streams) {
      log.#streams.set(incarnation, stream);
      log.#incarnations.set(incarnation, stream);
    }
    return log;
  }

  /** The index before the first entry. */
  get start(): LogIndex {
    return this.#start;
  }

  /** All streams that are not forgotten, by incarnation. */
  get streams(): ReadonlyMap<number, StreamRecord> {
    return this.#streams;
  }

  /**
   * The last state of all incarnations, including forgotten ones. Objects of a forgotten stream must not be left behind either.
   */
  get incarnations(): ReadonlyMap<number, StreamRecord> {
    return this.#incarnations;
  }

  get lastIndex(): LogIndex {
    return this.#start + this.#entries.length;
  }

  at(index: LogIndex): Committed | undefined {
    return this.#entries[index - this.#start - 1];
  }

  get all(): readonly Committed[] {
    return this.#entries;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#state.get(toKey(key))?.value;
  }

  /** The whole state, in key order. */
  entries(): (readonly [key: Uint8Array, value: Uint8Array])[] {
    return [...this.#state]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, { key, value }]) => [key, value] as const);
  }

  append(entry: Entry, appendedMs: number): Committed {
    const committed = this.#apply(entry, appendedMs);
    this.#entries.push(committed);
    return committed;
  }

  #apply(entry: Entry, appendedMs: number): Committed {
    if (entry.payload.kind !== 'command') {
      const nothing = { command: undefined, before: undefined, after: undefined };
      return { entry, appendedMs, digest: this.#digest(), ...nothing };
    }
    const envelope = decodeEnvelope(entry.payload.data);
    const overlay = new Overlay(this);
    const { writes, result } = applyEntry(overlay, envelope, entry.index);
    const changed = result.ok && result.changed ? result.stream : undefined;
    const before = changed === undefined ? undefined : this.#streams.get(changed.incarnation);
    this.#write(writes);
    if (changed !== undefined) {
      const after = readStreamByIncarnation(this, changed.incarnation);
      if (after === undefined) this.#streams.delete(changed.incarnation);
      else this.#streams.set(changed.incarnation, after);
      this.#incarnations.set(changed.incarnation, after ?? changed);
    }
    const command = { envelope, result };
    return { entry, appendedMs, digest: this.#digest(), command, before, after: changed };
  }

  #write(writes: readonly CatalogWrite[]): void {
    for (const { key, value } of writes) {
      if (value === undefined) this.#state.delete(toKey(key));
      else this.#state.set(toKey(key), { key, value });
    }
  }

  #digest(): string {
    return readDigest(this);
  }
}
