// Original file: proto/sexton/v1/ingest_service.proto

import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';
import type { Long } from '@grpc/proto-loader';

/**
 * See KeepAlive.
 */
export interface KeepAliveResponse {
  /**
   * The `sequence` of the request that this answers.
   */
  'sequence'?: (number | string | Long);
  /**
   * The lease is guaranteed for this long. Count by a monotonic clock from the moment when that
   * request was *sent*. If the time passes without another answer, start no more uploads.
   */
  'leaseRemaining'?: (_google_protobuf_Duration | null);
  /**
   * The drained revision that the leader has recorded.
   */
  'drainedRevision'?: (number | string | Long);
  /**
   * At least one purge waits until this session has drained up to this revision. Report that as
   * soon as possible, without waiting for the next regular frame. It is a tombstone or a drain
   * revision, as `counts_deletes` of the last report said. 0: no purge waits.
   */
  'awaitedRevision'?: (number | string | Long);
  /**
   * The leader's revision. It shows how far the holder's own watch is behind.
   */
  'revision'?: (number | string | Long);
}

/**
 * See KeepAlive.
 */
export interface KeepAliveResponse__Output {
  /**
   * The `sequence` of the request that this answers.
   */
  'sequence': (number);
  /**
   * The lease is guaranteed for this long. Count by a monotonic clock from the moment when that
   * request was *sent*. If the time passes without another answer, start no more uploads.
   */
  'leaseRemaining': (_google_protobuf_Duration__Output | null);
  /**
   * The drained revision that the leader has recorded.
   */
  'drainedRevision': (number);
  /**
   * At least one purge waits until this session has drained up to this revision. Report that as
   * soon as possible, without waiting for the next regular frame. It is a tombstone or a drain
   * revision, as `counts_deletes` of the last report said. 0: no purge waits.
   */
  'awaitedRevision': (number);
  /**
   * The leader's revision. It shows how far the holder's own watch is behind.
   */
  'revision': (number);
}
