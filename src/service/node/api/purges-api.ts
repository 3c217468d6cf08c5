/** Purges as the catalog records them. How far a purge is now, only the leader knows (`LeaderView`). */
import type { Guards } from '../../catalog/guards/state.js';
import type { PurgeReceipt } from '../../catalog/purges/receipts.js';
import type { CatalogSummary, Decision, Incarnation, Revision, StreamRecord } from '../../catalog/types.js';
import type { CallContext, CommandsApi, Consistency } from './calls.js';
import type { StreamSelector } from './streams-api.js';

/** The purge list is two lists one after the other: DELETED and PURGING by deadline, then PURGED by name. */
export interface PurgeListPosition {
  readonly list: 'queue' | 'purged';
  /** As in {@link ListStreamsQuery}. */
  readonly after: Uint8Array | undefined;
}

export interface PurgeListQuery {
  /** Undefined = every tenant. */
  readonly tenant: string | undefined;
  /** The list by name then has all deleted incarnations of this stream, and nothing else. */
  readonly name?: string | undefined;
  readonly pageSize: number;
  readonly from: PurgeListPosition;
  /** Continue with PURGED streams after the queue. */
  readonly withPurged: boolean;
  /** Called once, with the summary that belongs to the page. Returns the filter for streams. */
  readonly select: (summary: CatalogSummary) => (record: StreamRecord) => boolean;
}

export interface PurgeListPage {
  readonly streams: readonly StreamRecord[];
  readonly next: PurgeListPosition | undefined;
  readonly summary: CatalogSummary;
  /** As in {@link StreamPage}. */
  readonly revision: Revision;
}

export interface ReceiptQuery {
  readonly pageSize: number;
  /** `next` of the previous page. Undefined: begin with the newest receipt. */
  readonly before: number | undefined;
  /** Bounds of `purgeTimeMs`: the first inclusive, the second exclusive. */
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** A further filter. Default: none. */
  readonly select?: ((receipt: PurgeReceipt) => boolean) | undefined;
}

export interface ReceiptPage {
  /** Newest first. A page may be short or empty although more follow. */
  readonly receipts: readonly PurgeReceipt[];
  /** Undefined: this is the last page. */
  readonly next: number | undefined;
  /** As in {@link StreamPage}. */
  readonly revision: Revision;
}

export interface HistoryQuery {
  /** Undefined: the cluster. Without an incarnation: all of the name. */
  readonly stream: StreamSelector | undefined;
  /** In incarnations. */
  readonly pageSize: number;
  /** `next` of the previous page. */
  readonly after?: Incarnation | undefined;
}

export interface History {
  /** Undefined: the cluster. */
  readonly incarnation: Incarnation | undefined;
  /** Oldest first. */
  readonly decisions: readonly (Decision & { readonly revision: Revision })[];
  readonly droppedCount: number;
  /** Earlier decisions were not stored. Undefined: the stream is younger. */
  readonly beginTimeMs: number | undefined;
}

export interface HistoryPage {
  /** Oldest first. A page may be short or empty although more follow. */
  readonly histories: readonly History[];
  /** Undefined: this is the last page. */
  readonly next: Incarnation | undefined;
}

export interface PurgesApi extends CommandsApi {
  /** Throws FEATURE_NOT_ENABLED below the level of `history`. */
  listHistory(query: HistoryQuery, consistency: Consistency, context: CallContext): Promise<HistoryPage>;
  getGuards(consistency: Consistency, context: CallContext): Promise<Guards>;
  listReceipts(query: ReceiptQuery, consistency: Consistency, context: CallContext): Promise<ReceiptPage>;
  listPurges(query: PurgeListQuery, consistency: Consistency, context: CallContext): Promise<PurgeListPage>;
}
