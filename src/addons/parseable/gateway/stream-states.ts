/**
 * The names that are deleted or fenced, as the catalog has reported them. Pure.
 *
 * - If a name has several incarnations, the one with Parseable's prefix counts until its fence has ended. Otherwise the ACTIVE one
 *   counts, or else the latest one.
 * - A deleted incarnation with Sexton's own prefix, `NAME/INCARNATION/`, never counts, because Parseable does not write there.
 * - A listing replaces everything. Before the first one is complete, no state is known.
 * - A name without an entry is ACTIVE with no other incarnation, was purged long ago, or is unknown to the catalog. All
 *   three accept writes. Memory therefore grows with the number of streams that are being deleted, not with the number
 *   of living ones.
 * - There are at most `entriesMax` entries. Beyond that the view is incomplete and reports this, until a listing
 *   fits again.
 * - A purged name is fenced until the cluster's time has passed `reusableAfterMs`. The wall clock of this machine
 *   does not count: one that is ahead would let events in while a late delete request can still reach the store.
 *
 * With `keepsActive` each ACTIVE stream has an entry too, because unknown names can be refused only if all others are
 * known.
 */
import { prefixOfParseableStream } from '../../../service/bucket-layout/parseable/prefix.js';
import type { Stream, StreamEvent, StreamState, WatchItem, Timed } from '../../../client/index.js';
import { keyOf, type StreamKey } from '../stream-key.js';

export interface NameState {
  /** ACTIVE only if the name has another incarnation, or with `keepsActive`. */
  readonly state: StreamState;
  readonly incarnation: number;
  /** Undefined: the incarnation is ACTIVE. */
  readonly tombstoneRevision?: number | undefined;
  /** From PURGING on: the point of no return. */
  readonly drainRevision?: number | undefined;
  readonly deleteTimeMs?: number | undefined;
  /** An operator has decided that events from after the delete are purged too. */
  readonly discardsNewWrites?: boolean | undefined;
  /** An admin has ended the grace period. */
  readonly hasGraceEnded?: boolean | undefined;
  /** A hold stops the clock of the grace period. */
  readonly isHeld?: boolean | undefined;
  /** For DELETED: the stream can be undeleted until then. */
  readonly purgeAfterMs: number | undefined;
  /** For PURGED: another incarnation may own the prefix from then on. */
  readonly reusableAfterMs: number | undefined;
}

/** A name that was deleted or has passed its point of no return at this revision. Its purge waits for the writes that began earlier. */
export interface Closed {
  readonly key: string;
  readonly revision: number;
}

interface Incarnation extends NameState {
  readonly hasParseablePrefix: boolean;
}

/** The incarnations of one name. Those whose fence has ended may be missing. */
type Entry = readonly Incarnation[];

export interface StreamStatesOptions {
  readonly entriesMax: number;
  readonly keepsActive: boolean;
}

export class StreamStates {
  readonly #options: StreamStatesOptions;
  #entries = new Map<string, Entry>();
  #listing: Map<string, Entry> | undefined;
  #isListed = false;
  #overflowed = false;
  #listingOverflowed = false;
  /** The name that the listing has reached. */
  #listedKey = '';
  #revision = 0;
  #clusterTimeMs = 0;

  constructor(options: StreamStatesOptions) {
    this.#options = options;
  }

  /** The catalog has been seen up to here; 0 before the first listing. */
  get revision(): number {
    return this.#revision;
  }

  /** The latest time that the watch has reported. The cluster's time is at least this. */
  get clusterTimeMs(): number {
    return this.#clusterTimeMs;
  }

  get isListed(): boolean {
    return this.#isListed;
  }

  /** Not all names fit. The state of names without an entry is unknown. */
  get isOverflowed(): boolean {
    return this.#overflowed;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Undefined: the name accepts writes at this time of the cluster. */
  get(stream: StreamKey, clusterTimeMs = this.#clusterTimeMs): NameState | undefined {
    const entry = this.#entries.get(keyOf(stream));
    return entry === undefined ? undefined : countingIncarnation(entry, clusterTimeMs);
  }

  /** Applies the next item of the watch. Items must come in order. */
  apply(item: Timed<WatchItem>): readonly Closed[] {
    this.#clusterTimeMs = Math.max(this.#clusterTimeMs, item.clusterTimeMs ?? 0);
    switch (item.kind) {
      case 'progress':
        this.#revision = Math.max(this.#revision, item.revision);
        return [];
      case 'event':
        return this.#takeEvent(item);
      case 'snapshot': {
        if (item.first || this.#listing === undefined) {
          this.#listing = new Map();
          this.#listedKey = '';
          this.#listingOverflowed = false;
        }
        for (const stream of item.streams) this.#take(this.#listing, stream);
        return item.last ? this.#takeListing(this.#listing, item.revision) : [];
      }
    }
  }

  /** Removes entries that have no effect any more. */
  prune(): void {
    for (const [key, entry] of this.#entries) if (this.#isIdle(entry)) this.#entries.delete(key);
  }

  #takeListing(listing: Map<string, Entry>, revision: number): readonly Closed[] {
    this.#dropIfIdle(listing, this.#listedKey);
    const closed: Closed[] = [];
    for (const [key, entry] of listing) {
      // For an entry without the revision of its drain, this is the earliest possible one.
      closed.push(...this.#closed(key, this.#entries.get(key), entry, this.#revision + 1));
    }
    this.#entries = listing;
    this.#listing = undefined;
    this.#isListed = true;
    this.#overflowed = this.#listingOverflowed;
    this.#revision = Math.max(this.#revision, revision);
    return closed;
  }

  #takeEvent({ stream, type, revision }: StreamEvent): readonly Closed[] {
    const key = keyOf(stream);
    const before = this.#entries.get(key);
    const isKnown = before?.some(({ incarnation }) => incarnation === stream.incarnation) ?? false;
    // The event concerns an incarnation that had already ended.
    if (!isKnown && stream.state === 'PURGED' && type !== 'PURGED') return [];
    return this.#closed(key, before, this.#take(this.#entries, stream), revision);
  }

  /** The delete or the drain of the incarnation that counts now, unless it was known before. */
  #closed(key: string, before: Entry | undefined, after: Entry, revision: number): readonly Closed[] {
    const stream = countingIncarnation(after, this.#clusterTimeMs);
    if (stream?.state !== 'DELETED' && stream?.state !== 'PURGING') return [];
    const known = countingIncarnation(before ?? [], this.#clusterTimeMs);
    if (stream.state === 'DELETED') {
      const { tombstoneRevision = revision } = stream;
      return known?.tombstoneRevision === tombstoneRevision ? [] : [{ key, revision: tombstoneRevision }];
    }
    const isKnown = known?.incarnation === stream.incarnation && known.state === 'PURGING';
    return isKnown ? [] : [{ key, revision: stream.drainRevision ?? revision }];
  }

  #take(entries: Map<string, Entry>, stream: Stream): Entry {
    const key = keyOf(stream);
    const { tenant, name, prefix, incarnation, state } = stream;
    const { purgeAfterMs, reusableAfterMs, tombstoneRevision, drainRevision, deleteTimeMs, purge } = stream;
    // If a node does not report the time, the time of the latest purge is a lower bound.
    this.#clusterTimeMs = Math.max(this.#clusterTimeMs, stream.purgeTimeMs ?? 0);
    const folder = prefixOfParseableStream(tenant, name);
    const hasParseablePrefix = prefix === folder;
    const isIgnored = state !== 'ACTIVE' && prefix === `${folder}${incarnation}/`;
    const entry = [
      ...(entries.get(key) ?? []).filter((record) => record.incarnation !== incarnation),
      ...(isIgnored
        ? []
        : [
            {
              incarnation,
              state,
              purgeAfterMs,
              reusableAfterMs,
              tombstoneRevision,
              drainRevision,
              deleteTimeMs,
              discardsNewWrites: purge?.discardNewWrites,
              hasGraceEnded: purge?.graceEnd !== undefined,
              isHeld: stream.hold !== undefined,
              hasParseablePrefix,
            },
          ]),
    ].filter((record) => !hasFenceEnded(record, this.#clusterTimeMs));
    this.#keep(entries, key, entry);
    return entry;
  }

  #keep(entries: Map<string, Entry>, key: string, entry: Entry): void {
    // A listing contains the incarnations of one name in sequence, and an ACTIVE one decides about those after it.
    if (entries === this.#listing && this.#listedKey !== key) {
      this.#dropIfIdle(entries, this.#listedKey);
      this.#listedKey = key;
    } else if (entries !== this.#listing && this.#isIdle(entry)) {
      entries.delete(key);
      return;
    }
    if (!entries.has(key) && entries.size >= this.#options.entriesMax) this.#markOverflow(entries);
    else entries.set(key, entry);
  }

  #markOverflow(entries: Map<string, Entry>): void {
    if (entries === this.#listing) this.#listingOverflowed = true;
    else this.#overflowed = true;
  }

  #dropIfIdle(entries: Map<string, Entry>, key: string): void {
    const entry = entries.get(key);
    if (entry !== undefined && this.#isIdle(entry)) entries.delete(key);
  }

  #isIdle(entry: Entry): boolean {
    return entry.every((incarnation) =>
      incarnation.state === 'ACTIVE'
        ? !this.#options.keepsActive
        : hasFenceEnded(incarnation, this.#clusterTimeMs),
    );
  }
}

function countingIncarnation(entry: Entry, clusterTimeMs: number): Incarnation | undefined {
  const incarnations = entry
    .filter((incarnation) => !hasFenceEnded(incarnation, clusterTimeMs))
    .sort((a, b) => b.incarnation - a.incarnation);
  return (
    incarnations.find((incarnation) => incarnation.hasParseablePrefix) ??
    incarnations.find(({ state }) => state === 'ACTIVE') ??
    incarnations[0]
  );
}

function hasFenceEnded({ state, reusableAfterMs }: Incarnation, clusterTimeMs: number): boolean {
  return state === 'PURGED' && (reusableAfterMs ?? 0) <= clusterTimeMs;
}
