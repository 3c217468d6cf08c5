// Original file: proto/sexton/v1/storage_service.proto

import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';

/**
 * See AuditStorage.
 */
export interface AuditStorageRequest {
  /**
   * Only keys that start with this prefix. Empty: the whole bucket. A principal with limits must name
   * a prefix within them, such as `tenant/`.
   */
  'prefix'?: (string);
  /**
   * Leftovers with younger data are reported as `too_young`. Absent: 24 h. Allowed: 1 hour to 10
   * years.
   */
  'minimumAge'?: (_google_protobuf_Duration | null);
  /**
   * Also list the contents of live streams, to count their objects and bytes. This is slow on a
   * large bucket. Without it, the contents of an UNKNOWN_STREAM are not counted either.
   */
  'includeUsage'?: (boolean);
  /**
   * Continue an earlier audit of the same `prefix` from the `resume_token` of one of its progress
   * messages. The counts then start from there too. A token from a cluster that was replaced is
   * refused with CLUSTER_REPLACED.
   */
  'resumeToken'?: (string);
}

/**
 * See AuditStorage.
 */
export interface AuditStorageRequest__Output {
  /**
   * Only keys that start with this prefix. Empty: the whole bucket. A principal with limits must name
   * a prefix within them, such as `tenant/`.
   */
  'prefix': (string);
  /**
   * Leftovers with younger data are reported as `too_young`. Absent: 24 h. Allowed: 1 hour to 10
   * years.
   */
  'minimumAge': (_google_protobuf_Duration__Output | null);
  /**
   * Also list the contents of live streams, to count their objects and bytes. This is slow on a
   * large bucket. Without it, the contents of an UNKNOWN_STREAM are not counted either.
   */
  'includeUsage': (boolean);
  /**
   * Continue an earlier audit of the same `prefix` from the `resume_token` of one of its progress
   * messages. The counts then start from there too. A token from a cluster that was replaced is
   * refused with CLUSTER_REPLACED.
   */
  'resumeToken': (string);
}
