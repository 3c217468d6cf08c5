/**
 * The meaning of a catalog change for the nodes of a Parseable deployment. Pure.
 *
 * Parseable identifies a stream by its name. It stores every incarnation of the name under `name/` or `tenant/name/`, encoded
 * for the store. Only streams that own exactly this prefix belong to Parseable, and a node is asked to forget a prefix.
 * The catalog ensures that no two incarnations own it at once (C1).
 */
import type { Stream, StreamEventType } from '../../client/index.js';
import { prefixOf, type StreamKey } from './stream-key.js';

/** One deleted stream that Parseable's nodes may hold. */
export interface Tombstone extends StreamKey {
  readonly prefix: string;
  readonly incarnation: number;
  /** The drain began at this revision or at a later one. */
  readonly drainRevision: number;
}

export type CatalogStep =
  /** The prefix has an owner that accepts writes or can be undeleted. No node may forget it. */
  | { readonly kind: 'owned'; readonly prefix: string; readonly stream: OwnedStream }
  /** The drain has begun. The purge waits for the nodes (P3). */
  | { readonly kind: 'draining'; readonly tombstone: Tombstone }
  /** Every session has drained the stream. Objects are being deleted. */
  | { readonly kind: 'purging'; readonly prefix: string }
  /** The prefix was empty at this revision. The purge waits for the nodes to confirm (P15). */
  | { readonly kind: 'emptied'; readonly tombstone: Tombstone; readonly revision: number }
  /** No node may get a delete any more. `deletedMs`: the time of the tombstone. */
  | { readonly kind: 'purged'; readonly tombstone: Tombstone; readonly deletedMs: number }
  /** The catalog has removed the record. */
  | { readonly kind: 'gone'; readonly prefix: string; readonly incarnation: number };

/** ACTIVE, or DELETED within its grace period. */
export interface OwnedStream extends StreamKey {
  readonly incarnation: number;
  readonly state: 'ACTIVE' | 'DELETED';
}

/** Undefined: the stream does not belong to Parseable. `event` is undefined for an entry of a listing. */
export function stepOf(
  stream: Stream,
  event?: { readonly type: StreamEventType; readonly revision: number },
): CatalogStep | undefined {
  const { tenant, name, prefix, incarnation, state, purge } = stream;
  if (prefix !== prefixOf(stream)) return undefined;
  if (event?.type === 'FORGOTTEN') return { kind: 'gone', prefix, incarnation };
  // A stream that has not begun to drain has none. The drain is at the earliest the second entry after the one that created the stream.
  const drainRevision = stream.drainRevision ?? incarnation + 2;
  const tombstone: Tombstone = { tenant, name, prefix, incarnation, drainRevision };
  switch (state) {
    case 'ACTIVE':
    case 'DELETED':
      return { kind: 'owned', prefix, stream: { tenant, name, incarnation, state } };
    case 'PURGING':
      if (purge?.emptiedRevision !== undefined)
        return { kind: 'emptied', tombstone, revision: purge.emptiedRevision };
      return purge?.beginTimeMs === undefined ? { kind: 'draining', tombstone } : { kind: 'purging', prefix };
    case 'PURGED':
      return { kind: 'purged', tombstone, deletedMs: stream.deleteTimeMs ?? 0 };
    case 'UNKNOWN':
      return undefined;
  }
}
