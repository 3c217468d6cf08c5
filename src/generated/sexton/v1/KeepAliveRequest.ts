// Original file: proto/sexton/v1/ingest_service.proto

import type { TakenUpStream as _sexton_v1_TakenUpStream, TakenUpStream__Output as _sexton_v1_TakenUpStream__Output } from '../../sexton/v1/TakenUpStream.js';
import type { Long } from '@grpc/proto-loader';

/**
 * See KeepAlive.
 */
export interface KeepAliveRequest {
  /**
   * Required in each frame, and the same in all frames of a call.
   */
  'sessionId'?: (string);
  /**
   * Starts at 1 and grows strictly within the call.
   */
  'sequence'?: (number | string | Long);
  /**
   * The node has seen every change up to this revision, and its uploads are settled for every
   * stream that was deleted by then. Never less than reported before, and at least
   * `opened_revision`. See `counts_deletes`.
   */
  'drainedRevision'?: (number | string | Long);
  /**
   * Streams that are not drained although their drain began at or before `drained_revision`: the
   * node had released them and has started to hold them again. Only the purges of these streams
   * wait. Each frame has the complete list. At most 1,000.
   */
  'takenUp'?: (_sexton_v1_TakenUpStream)[];
  /**
   * The holder does not know yet which streams have drained, for example because it has just taken
   * the session over. The lease is renewed, and earlier reports remain valid. `drained_revision`
   * and `taken_up` are ignored.
   */
  'renewOnly'?: (boolean);
  /**
   * `drained_revision` covers every stream that was deleted by then, also one that is still in its
   * grace period. A purge may then begin as soon as the session has reported the stream's
   * `tombstone_revision`, which is that of its latest delete. Without this field, the purge waits
   * until the session has reported the stream's `drain_revision`, because a node may keep a deleted
   * stream until its drain begins. Always true for a caller that does not send the header
   * `sexton-cluster-uid`. Ignored for a session with `covers_earlier`.
   */
  'countsDeletes'?: (boolean);
  /**
   * The holder reports for a node that it cannot reach at the moment. If a purge waits for the
   * session, the leader raises ALARM_KIND_INGEST_NODE_DOWN. Also read with `renew_only`.
   */
  'nodeDown'?: (boolean);
  /**
   * Like `counts_deletes`, but only for purges whose drain began at or before this revision. It is
   * for a library that does not know what its caller's reports cover, and that has given the caller
   * time to report these drains.
   */
  'countsDeletesUpTo'?: (number | string | Long);
  /**
   * Set by Sexton's own client library, so that `sexton doctor` can find old helpers and gateways.
   * Other clients leave it 0. Also read with `renew_only`.
   */
  'libraryLevel'?: (number);
}

/**
 * See KeepAlive.
 */
export interface KeepAliveRequest__Output {
  /**
   * Required in each frame, and the same in all frames of a call.
   */
  'sessionId': (string);
  /**
   * Starts at 1 and grows strictly within the call.
   */
  'sequence': (number);
  /**
   * The node has seen every change up to this revision, and its uploads are settled for every
   * stream that was deleted by then. Never less than reported before, and at least
   * `opened_revision`. See `counts_deletes`.
   */
  'drainedRevision': (number);
  /**
   * Streams that are not drained although their drain began at or before `drained_revision`: the
   * node had released them and has started to hold them again. Only the purges of these streams
   * wait. Each frame has the complete list. At most 1,000.
   */
  'takenUp': (_sexton_v1_TakenUpStream__Output)[];
  /**
   * The holder does not know yet which streams have drained, for example because it has just taken
   * the session over. The lease is renewed, and earlier reports remain valid. `drained_revision`
   * and `taken_up` are ignored.
   */
  'renewOnly': (boolean);
  /**
   * `drained_revision` covers every stream that was deleted by then, also one that is still in its
   * grace period. A purge may then begin as soon as the session has reported the stream's
   * `tombstone_revision`, which is that of its latest delete. Without this field, the purge waits
   * until the session has reported the stream's `drain_revision`, because a node may keep a deleted
   * stream until its drain begins. Always true for a caller that does not send the header
   * `sexton-cluster-uid`. Ignored for a session with `covers_earlier`.
   */
  'countsDeletes': (boolean);
  /**
   * The holder reports for a node that it cannot reach at the moment. If a purge waits for the
   * session, the leader raises ALARM_KIND_INGEST_NODE_DOWN. Also read with `renew_only`.
   */
  'nodeDown': (boolean);
  /**
   * Like `counts_deletes`, but only for purges whose drain began at or before this revision. It is
   * for a library that does not know what its caller's reports cover, and that has given the caller
   * time to report these drains.
   */
  'countsDeletesUpTo': (number);
  /**
   * Set by Sexton's own client library, so that `sexton doctor` can find old helpers and gateways.
   * Other clients leave it 0. Also read with `renew_only`.
   */
  'libraryLevel': (number);
}
