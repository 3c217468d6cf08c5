/** Streams and the prefixes that they own, as any node serves them. */
import type { StreamScope } from '../../catalog/sessions/scope.js';
import type { PrefixOwnership } from '../../catalog/streams/ownership.js';
import type {
  Incarnation,
  Policy,
  Revision,
  StreamEvent,
  StreamRecord,
  StreamState,
} from '../../catalog/types.js';
import type { CallContext, CommandsApi, Consistency } from './calls.js';

export interface StreamSelector {
  readonly tenant: string;
  readonly name: string;
  /** Undefined: current. */
  readonly incarnation: Incarnation | undefined;
}

export interface ListStreamsQuery {
  /** Undefined = every tenant. */
  readonly tenant: string | undefined;
  readonly namePrefix: string;
  /** With a tenant: only the incarnations of the name `namePrefix`. */
  readonly isWholeName?: boolean;
  /** Empty = no filter. */
  readonly states: readonly StreamState[];
  /** The streams that the caller may see. Default: all. */
  readonly scope?: StreamScope | undefined;
  /** A further filter. `policy` is from the same revision. Default: none. */
  readonly select?: ((record: StreamRecord, policy: Policy | undefined) => boolean) | undefined;
  readonly pageSize: number;
  /** The page ends with the stream that reaches this size, about as its messages are encoded. Default: no limit. */
  readonly bytesMax?: number | undefined;
  /** Key after which the page begins; undefined = from the start. Opaque: made by this API. */
  readonly after: Uint8Array | undefined;
}

export interface StreamPage {
  readonly streams: readonly StreamRecord[];
  readonly next: Uint8Array | undefined;
  /** The page shows exactly the state at this revision. A watch that starts after it misses nothing. */
  readonly revision: Revision;
}

export interface StreamRead {
  readonly stream: StreamRecord;
  /** As in {@link StreamPage}. */
  readonly revision: Revision;
}

/** The owner of a prefix of the bucket. */
export interface PrefixLookup extends PrefixOwnership {
  readonly revision: Revision;
  /** A prefix below this one belongs to a stream, or belonged to one that the catalog still remembers. */
  readonly anyBelow: boolean;
}

/** One entry that moved a purge without moving its stream. Not kept: see `WatchOptions.includePurgeProgress`. */
export interface PurgeProgressed {
  /** The entry's index. */
  readonly revision: Revision;
  readonly stream: StreamRecord;
}

export type WatchedChange = StreamEvent | PurgeProgressed;

export type WatchItem =
  /** Always first. `oldestRevision`: the oldest revision after which a watch may start on this node. */
  | { readonly kind: 'header'; readonly revision: Revision; readonly oldestRevision: Revision }
  /** Never empty, in ascending revision. All watches that keep up get the same object for a change. */
  | { readonly kind: 'changes'; readonly changes: readonly WatchedChange[] }
  /** Everything up to `revision` has been delivered. */
  | { readonly kind: 'progress'; readonly revision: Revision };

export interface WatchOptions {
  /**
   * Events after this revision; undefined = from now on. REVISION_COMPACTED when those events are no longer kept,
   * INVALID_ARGUMENT when a majority confirms that the cluster has not reached the revision yet.
   */
  readonly startRevision: Revision | undefined;
  readonly tenant: string | undefined;
  readonly namePrefix: string;
  /** Hides the streams that the caller may not see. Default: all are visible. */
  readonly isVisible?: (stream: StreamRecord) => boolean;
  /** Undefined: the default, 10 s. */
  readonly progressIntervalMs: number | undefined;
  /** Also the progress of purges, as long as the watch keeps up: progress is published once and not kept. */
  readonly includePurgeProgress?: boolean;
  readonly signal: AbortSignal;
}

export interface StreamsApi extends CommandsApi {
  getStream(selector: StreamSelector, consistency: Consistency, context: CallContext): Promise<StreamRead>;
  listStreams(query: ListStreamsQuery, consistency: Consistency, context: CallContext): Promise<StreamPage>;
  /** Linearizable. `prefix` ends in `/`; whether a stream could own it does not matter. */
  lookUpPrefix(prefix: string, context: CallContext): Promise<PrefixLookup>;
  watchStreams(options: WatchOptions): AsyncIterable<WatchItem>;
}
