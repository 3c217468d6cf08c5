/** What reads and watches of streams return. */
import type { Stream } from '../../generated/plain-types.js';
import type { STREAM_EVENT_TYPES } from '../../shared/vocabulary/enum-names.js';

/**
 * An answer with the cluster's time, which is at least `clusterTimeMs`. Compare deadlines with it, not with your own clock.
 * Undefined: the node did not know it.
 */
export type Timed<Answer> = Answer & { readonly clusterTimeMs?: number | undefined };

/** A stream, and the revision at which it was read. */
export interface StreamAnswer {
  readonly stream: Stream;
  /** The revision that the answering node had applied. A watch from here misses nothing. */
  readonly revision: number;
}

/** One page of a listing. */
export interface StreamPage {
  readonly streams: readonly Stream[];
  /** '' = the last page. */
  readonly nextPageToken: string;
  /** The revision from which to start a watch; the same on every page of one listing. */
  readonly revision: number;
}

/** What happened to the stream. To decide only whether it may be written, use `Stream.state`. */
export type StreamEventType = (typeof STREAM_EVENT_TYPES)[number];

/** One change of one stream. */
export interface StreamEvent {
  readonly kind: 'event';
  readonly type: StreamEventType;
  /** The log index of the entry that made the change. */
  readonly revision: number;
  /** The stream right after the change; for FORGOTTEN, right before it. */
  readonly stream: Stream;
}

/** All matching changes up to and including `revision` have been yielded. Repeated while nothing changes. */
export interface WatchProgress {
  readonly kind: 'progress';
  readonly revision: number;
}

/**
 * One page of all matching streams at `revision`. The pages from `first` to `last` together replace everything that the
 * caller knew before: a stream that is on no page no longer exists. Later events may repeat a change that a page
 * already contained; use the stream with the higher `Stream.revision`.
 */
export interface WatchSnapshot {
  readonly kind: 'snapshot';
  readonly streams: readonly Stream[];
  readonly revision: number;
  readonly first: boolean;
  readonly last: boolean;
}

/** What a watch yields: changes, confirmations that none is missing, and, if requested, listings. */
export type WatchItem = StreamEvent | WatchProgress | WatchSnapshot;
