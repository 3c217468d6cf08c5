// Original file: proto/sexton/v1/stream.proto

import type { StreamState as _sexton_v1_StreamState, StreamState__Output as _sexton_v1_StreamState__Output } from '../../sexton/v1/StreamState.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { PurgeStatus as _sexton_v1_PurgeStatus, PurgeStatus__Output as _sexton_v1_PurgeStatus__Output } from '../../sexton/v1/PurgeStatus.js';
import type { Hold as _sexton_v1_Hold, Hold__Output as _sexton_v1_Hold__Output } from '../../sexton/v1/Hold.js';
import type { Long } from '@grpc/proto-loader';

/**
 * One life of a log stream. People refer to a stream by `(tenant, name)`. A name can be used again
 * after its stream was deleted; `incarnation` distinguishes these lives.
 * 
 * All 64-bit numbers in this package stay below 2^53, so that a JavaScript number represents them
 * exactly.
 */
export interface Stream {
  /**
   * Empty in a deployment without tenants. Otherwise the same rules as for `name`.
   */
  'tenant'?: (string);
  /**
   * 1 to 255 bytes of UTF-8: Unicode letters and digits, `-` and `_`.
   */
  'name'?: (string);
  /**
   * The log index of the entry that created this life. Unique in the cluster, growing, never
   * reused.
   */
  'incarnation'?: (number | string | Long);
  'state'?: (_sexton_v1_StreamState);
  /**
   * The prefix of all keys in the bucket that belong to this life. Ends in `/`. Prefixes of streams
   * that are not PURGED never overlap. At most 900 bytes and 16 segments.
   */
  'prefix'?: (string);
  /**
   * For the caller's own use; Sexton never reads them. At most 64. Keys have 1 to 63 bytes, values
   * up to 255.
   */
  'labels'?: ({[key: string]: string});
  /**
   * The log index of the last entry that changed this stream.
   */
  'revision'?: (number | string | Long);
  /**
   * All times are set by the leader before it proposes the change. Committed times never go
   * backwards.
   */
  'createTime'?: (_google_protobuf_Timestamp | null);
  /**
   * When the deletion was proposed. Absent while ACTIVE.
   */
  'deleteTime'?: (_google_protobuf_Timestamp | null);
  /**
   * The end of the grace period. The drain does not begin earlier, whichever node leads then. An
   * undelete is possible until this time, and afterwards only while the drain has not begun. Absent
   * while ACTIVE.
   */
  'purgeAfter'?: (_google_protobuf_Timestamp | null);
  /**
   * When the prefix was proved empty. Present only when PURGED.
   */
  'purgeTime'?: (_google_protobuf_Timestamp | null);
  /**
   * From this time another stream may use the same prefix: every delete request that any leader may
   * have signed has then expired at the store. Present only when PURGED.
   */
  'reusableAfter'?: (_google_protobuf_Timestamp | null);
  /**
   * Absent while ACTIVE. The leader has the current counters and phase and commits them from time
   * to time. Answers from other nodes, and the first ones after a failover, may therefore be out of
   * date.
   */
  'purge'?: (_sexton_v1_PurgeStatus | null);
  /**
   * Opaque. It changes whenever a committed part of the stream that callers see changes, but not
   * with purge progress, a hold or an approval. Send it back to make a change conditional (AIP-154).
   */
  'etag'?: (string);
  /**
   * The log index of the entry that marked this life deleted. A session that reports a drained
   * revision at or above it, with `counts_deletes`, no longer delays the purge. 0 while ACTIVE.
   */
  'tombstoneRevision'?: (number | string | Long);
  /**
   * The log index of the entry that began the drain, the point of no return. A session with a
   * drained revision at or above it no longer delays the purge of this stream, unless it reports
   * the stream as taken up again. 0 before the drain.
   */
  'drainRevision'?: (number | string | Long);
  /**
   * The principals that created and deleted this life, as the access file names them. Empty: access
   * control was off, or a member ran a version without this field.
   */
  'createdBy'?: (string);
  'deletedBy'?: (string);
  /**
   * Absent: the stream is not held. A hold makes no event: read it with a linearizable GetStream.
   */
  'hold'?: (_sexton_v1_Hold | null);
}

/**
 * One life of a log stream. People refer to a stream by `(tenant, name)`. A name can be used again
 * after its stream was deleted; `incarnation` distinguishes these lives.
 * 
 * All 64-bit numbers in this package stay below 2^53, so that a JavaScript number represents them
 * exactly.
 */
export interface Stream__Output {
  /**
   * Empty in a deployment without tenants. Otherwise the same rules as for `name`.
   */
  'tenant': (string);
  /**
   * 1 to 255 bytes of UTF-8: Unicode letters and digits, `-` and `_`.
   */
  'name': (string);
  /**
   * The log index of the entry that created this life. Unique in the cluster, growing, never
   * reused.
   */
  'incarnation': (number);
  'state': (_sexton_v1_StreamState__Output);
  /**
   * The prefix of all keys in the bucket that belong to this life. Ends in `/`. Prefixes of streams
   * that are not PURGED never overlap. At most 900 bytes and 16 segments.
   */
  'prefix': (string);
  /**
   * For the caller's own use; Sexton never reads them. At most 64. Keys have 1 to 63 bytes, values
   * up to 255.
   */
  'labels': ({[key: string]: string});
  /**
   * The log index of the last entry that changed this stream.
   */
  'revision': (number);
  /**
   * All times are set by the leader before it proposes the change. Committed times never go
   * backwards.
   */
  'createTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * When the deletion was proposed. Absent while ACTIVE.
   */
  'deleteTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * The end of the grace period. The drain does not begin earlier, whichever node leads then. An
   * undelete is possible until this time, and afterwards only while the drain has not begun. Absent
   * while ACTIVE.
   */
  'purgeAfter': (_google_protobuf_Timestamp__Output | null);
  /**
   * When the prefix was proved empty. Present only when PURGED.
   */
  'purgeTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * From this time another stream may use the same prefix: every delete request that any leader may
   * have signed has then expired at the store. Present only when PURGED.
   */
  'reusableAfter': (_google_protobuf_Timestamp__Output | null);
  /**
   * Absent while ACTIVE. The leader has the current counters and phase and commits them from time
   * to time. Answers from other nodes, and the first ones after a failover, may therefore be out of
   * date.
   */
  'purge': (_sexton_v1_PurgeStatus__Output | null);
  /**
   * Opaque. It changes whenever a committed part of the stream that callers see changes, but not
   * with purge progress, a hold or an approval. Send it back to make a change conditional (AIP-154).
   */
  'etag': (string);
  /**
   * The log index of the entry that marked this life deleted. A session that reports a drained
   * revision at or above it, with `counts_deletes`, no longer delays the purge. 0 while ACTIVE.
   */
  'tombstoneRevision': (number);
  /**
   * The log index of the entry that began the drain, the point of no return. A session with a
   * drained revision at or above it no longer delays the purge of this stream, unless it reports
   * the stream as taken up again. 0 before the drain.
   */
  'drainRevision': (number);
  /**
   * The principals that created and deleted this life, as the access file names them. Empty: access
   * control was off, or a member ran a version without this field.
   */
  'createdBy': (string);
  'deletedBy': (string);
  /**
   * Absent: the stream is not held. A hold makes no event: read it with a linearizable GetStream.
   */
  'hold': (_sexton_v1_Hold__Output | null);
}
