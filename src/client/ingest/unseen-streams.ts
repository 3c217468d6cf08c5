/**
 * The ACTIVE streams that the cluster has shown to a client in an answer, and that the watch of its session has not reached yet.
 * Without them a session would not know the stream that its own program has just created. They admit no upload: only the
 * view does (P3). Pure.
 *
 * Memory: at most one entry for each name, until the view has reached it.
 */
import type { StreamName } from '../calls/requests.js';
import { keyOf, type KnownStreams } from '../streams/known-streams.js';
import type { Stream } from '../types.js';
import type { ResolvedIngestOptions } from './options.js';

export class UnseenStreams {
  readonly #view: KnownStreams;
  readonly #filter: ResolvedIngestOptions['filter'];
  /** In the order of the answers, which is nearly that of the revisions. */
  readonly #streams = new Map<string, Stream>();

  constructor(view: KnownStreams, filter: ResolvedIngestOptions['filter']) {
    this.#view = view;
    this.#filter = filter;
  }

  /** False: the view never contains this name. */
  isWatched({ tenant = '', name }: StreamName): boolean {
    return tenant === (this.#filter.tenant ?? tenant) && name.startsWith(this.#filter.namePrefix ?? '');
  }

  /** True if the name became ACTIVE at `revision`, and neither the view nor an earlier answer has shown that. */
  lacks(name: StreamName, revision: number): boolean {
    if (revision <= this.#view.revision || !this.isWatched(name)) return false;
    return revision > ((this.named(name) ?? this.#view.named(name))?.revision ?? 0);
  }

  add(stream: Stream): void {
    if (stream.state !== 'ACTIVE' || !this.lacks(stream, stream.revision)) return;
    this.#streams.delete(keyOf(stream));
    this.#streams.set(keyOf(stream), stream);
  }

  /** Returns the stream with this name only if it is newer than what the view has. */
  named(name: StreamName): Stream | undefined {
    const stream = this.#streams.size === 0 ? undefined : this.#streams.get(keyOf(name));
    return stream === undefined || this.isSeen(stream) ? undefined : stream;
  }

  /** The view has this state of the name, or a later one. */
  isSeen(stream: Stream): boolean {
    return stream.revision <= Math.max(this.#view.revision, this.#view.named(stream)?.revision ?? 0);
  }

  /** Frees the oldest entries that the view has reached. */
  forgetSeen(): void {
    for (const [key, stream] of this.#streams) {
      if (stream.revision > this.#view.revision) return;
      this.#streams.delete(key);
    }
  }
}
