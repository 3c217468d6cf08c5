/**
 * The streams in certain states, according to a watch so far. Sessions and `StreamView` use it. Pure.
 *
 * - The view contains every change up to its revision. An old event never overwrites a newer state from a listing.
 * - When a stream leaves the view, its tombstone is *after* everything that the view had seen while the stream was
 *   in it. If an event reports the deletion, the tombstone has the revision of the event. If a listing after a gap no
 *   longer contains the stream, the view uses the lowest revision that the tombstone can have.
 *
 * Streams in any other state are not kept. In a cluster with a million purged streams, an ingest node needs no memory for
 * them.
 */
import type { StreamName } from '../calls/requests.js';
import type { Stream, StreamEvent, StreamState, WatchItem } from '../types.js';

/** A stream that has left the view. */
export interface EndedStream {
  readonly stream: Stream;
  /** The revision of its tombstone, or the lowest revision that the tombstone can have. */
  readonly tombstoneRevision: number;
}

/** `before` undefined: the stream is new in the view. `after` undefined: it has left the view. */
export type OnStreamChange = (before: Stream | undefined, after: Stream | undefined) => void;

export class KnownStreams {
  readonly #states: readonly StreamState[];
  readonly #onChange: OnStreamChange | undefined;
  #streams = new Map<number, Stream>();
  /** The ACTIVE incarnation of each name. */
  #incarnations = new Map<string, number>();
  /** The streams of an unfinished listing. */
  #listing = new Map<number, Stream>();
  #revision = 0;
  #newestEventRevision = 0;

  constructor(states: readonly StreamState[] = ['ACTIVE'], onChange?: OnStreamChange) {
    this.#states = states;
    this.#onChange = onChange;
  }

  /** The view contains every change up to this revision. */
  get revision(): number {
    return this.#revision;
  }

  get size(): number {
    return this.#streams.size;
  }

  /** The size that the view has, or will have after the listing that it is reading. */
  get sizeWithListing(): number {
    return Math.max(this.#streams.size, this.#listing.size);
  }

  all(): IterableIterator<Stream> {
    return this.#streams.values();
  }

  stream(incarnation: number): Stream | undefined {
    return this.#streams.get(incarnation);
  }

  /** Returns the ACTIVE stream with this name. */
  named(name: StreamName): Stream | undefined {
    const incarnation = this.#incarnations.get(keyOf(name));
    return incarnation === undefined ? undefined : this.#streams.get(incarnation);
  }

  /** Processes the next item of the watch. Returns the streams that have left the view. */
  apply(item: WatchItem): readonly EndedStream[] {
    switch (item.kind) {
      case 'progress':
        this.#revision = Math.max(this.#revision, item.revision);
        return [];
      case 'event':
        return this.#applyEvent(item);
      case 'snapshot':
        if (item.first) this.#listing = new Map();
        for (const stream of item.streams) {
          if (this.#states.includes(stream.state)) this.#listing.set(stream.incarnation, stream);
        }
        return item.last ? this.#takeListing(item.revision) : [];
    }
  }

  #applyEvent({ type, stream, revision }: StreamEvent): readonly EndedStream[] {
    const { incarnation } = stream;
    const known = this.#streams.get(incarnation);
    if (known !== undefined && revision <= known.revision) return [];
    this.#newestEventRevision = Math.max(this.#newestEventRevision, revision);
    const key = keyOf(stream);
    if (stream.state !== 'ACTIVE' && this.#incarnations.get(key) === incarnation)
      this.#incarnations.delete(key);
    if (type !== 'FORGOTTEN' && this.#states.includes(stream.state)) {
      this.#streams.set(incarnation, stream);
      this.#name(stream);
      this.#onChange?.(known, stream);
      return [];
    }
    if (known === undefined) return [];
    this.#streams.delete(incarnation);
    this.#onChange?.(known, undefined);
    return [{ stream, tombstoneRevision: revision }];
  }

  #takeListing(revision: number): readonly EndedStream[] {
    // These streams were still in the view when it had seen everything before the newest event.
    const tombstoneRevision = Math.max(this.#revision + 1, this.#newestEventRevision);
    const before = this.#streams;
    const ended = [...before.values()]
      .filter(({ incarnation }) => !this.#listing.has(incarnation))
      .map((stream) => ({ stream, tombstoneRevision }));
    this.#streams = this.#listing;
    this.#listing = new Map();
    this.#incarnations = new Map();
    for (const stream of this.#streams.values()) this.#name(stream);
    this.#revision = Math.max(this.#revision, revision);
    if (this.#onChange !== undefined) this.#compare(before, this.#onChange);
    return ended;
  }

  /** Later pages of a listing are newer than the events after it. A name therefore stays with its newest ACTIVE stream. */
  #name(stream: Stream): void {
    if (stream.state !== 'ACTIVE') return;
    const holder = this.named(stream);
    if (holder === undefined || holder.revision < stream.revision)
      this.#incarnations.set(keyOf(stream), stream.incarnation);
  }

  #compare(before: ReadonlyMap<number, Stream>, onChange: OnStreamChange): void {
    for (const [incarnation, stream] of before)
      if (!this.#streams.has(incarnation)) onChange(stream, undefined);
    for (const [incarnation, stream] of this.#streams) {
      const known = before.get(incarnation);
      if (known?.revision !== stream.revision) onChange(known, stream);
    }
  }
}

/** The key is unique, because neither names nor tenants contain a slash. */
export function keyOf({ tenant = '', name }: StreamName): string {
  return `${tenant}/${name}`;
}
