/**
 * The port for the purger's metrics. The server binds it to its registry. Every label comes from a closed set, so that
 * stream names never become time series.
 */
import type { StoreErrorKind } from '../objectstore/object-store.js';

/** `look`: a read of the metadata below a prefix (P12). */
export type StoreRequestKind = 'probe' | 'list' | 'delete' | 'abort' | 'look';

export interface PurgeMetrics {
  /** A request has ended. `durationMs` covers only the request for lists, and prepare to response for deletes. */
  requestFinished(
    kind: StoreRequestKind,
    outcome: 'ok' | 'stopped' | StoreErrorKind,
    durationMs: number,
  ): void;
  /** A delete request with this many keys is about to be sent. */
  batchSent(keys: number): void;
  /** The outcome of keys in a delete response. Aborted uploads count as `deleted`. */
  keysAnswered(outcome: 'deleted' | 'unaccounted' | StoreErrorKind, keys: number, bytes: number): void;
  /** The store asked us to slow down. */
  throttled(): void;
  /** Called after each change: requests in flight, and the limit on them (P6). */
  concurrency(inFlight: number, limit: number): void;
  /** An attempt at one stream has ended. */
  attemptFinished(
    outcome: 'purged' | 'emptied' | 'retrying' | 'blocked' | 'stopped',
    durationMs: number,
  ): void;
  /** A sweep has ended (P8). `failed`: the sweep, or forgetting the stream after the last sweep, is retried later. */
  sweepFinished(outcome: 'recorded' | 'failed' | 'stopped' | 'reborn'): void;
}

export const noPurgeMetrics: PurgeMetrics = {
  requestFinished: () => undefined,
  batchSent: () => undefined,
  keysAnswered: () => undefined,
  throttled: () => undefined,
  concurrency: () => undefined,
  attemptFinished: () => undefined,
  sweepFinished: () => undefined,
};
