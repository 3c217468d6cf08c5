// Original file: proto/sexton/v1/check.proto

import type { CheckTarget as _sexton_v1_CheckTarget, CheckTarget__Output as _sexton_v1_CheckTarget__Output } from '../../sexton/v1/CheckTarget.js';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';

/**
 * See CheckStreams.
 */
export interface CheckStreamsRequest {
  /**
   * At most 1,000. Empty: all streams that the caller may see and that are ACTIVE, DELETED or held.
   */
  'streams'?: (_sexton_v1_CheckTarget)[];
  /**
   * The longest time that a writer needs from the upload of a file to the update of its snapshot.
   * Younger files are never reported as hidden. Absent: 15 minutes. Allowed: 0 to 7 days. A value
   * that is too small causes false findings in a stream that is being written.
   */
  'settleTime'?: (_google_protobuf_Duration | null);
  /**
   * Also send all hidden files, in `hidden_files` messages. A finding has only the first 20.
   */
  'listHiddenFiles'?: (boolean);
  /**
   * Read only the retention policy of each stream, to find RETENTION_ON_HOLD quickly. An older
   * server ignores this, and checks everything.
   */
  'retentionOnly'?: (boolean);
}

/**
 * See CheckStreams.
 */
export interface CheckStreamsRequest__Output {
  /**
   * At most 1,000. Empty: all streams that the caller may see and that are ACTIVE, DELETED or held.
   */
  'streams': (_sexton_v1_CheckTarget__Output)[];
  /**
   * The longest time that a writer needs from the upload of a file to the update of its snapshot.
   * Younger files are never reported as hidden. Absent: 15 minutes. Allowed: 0 to 7 days. A value
   * that is too small causes false findings in a stream that is being written.
   */
  'settleTime': (_google_protobuf_Duration__Output | null);
  /**
   * Also send all hidden files, in `hidden_files` messages. A finding has only the first 20.
   */
  'listHiddenFiles': (boolean);
  /**
   * Read only the retention policy of each stream, to find RETENTION_ON_HOLD quickly. An older
   * server ignores this, and checks everything.
   */
  'retentionOnly': (boolean);
}
