// Original file: proto/sexton/v1/stream_service.proto

import type { StreamState as _sexton_v1_StreamState, StreamState__Output as _sexton_v1_StreamState__Output } from '../../sexton/v1/StreamState.js';
import type { Consistency as _sexton_v1_Consistency, Consistency__Output as _sexton_v1_Consistency__Output } from '../../sexton/v1/Consistency.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';

/**
 * See ListStreams.
 */
export interface ListStreamsRequest {
  /**
   * Only this tenant. Empty means the tenant without a name, not all tenants.
   */
  'tenant'?: (string);
  /**
   * All tenants. `tenant` must then be empty, otherwise INVALID_ARGUMENT.
   */
  'allTenants'?: (boolean);
  /**
   * 0: 100. Above 1,000: treated as 1,000. Negative: INVALID_ARGUMENT. A page may contain fewer.
   */
  'pageSize'?: (number);
  /**
   * The `next_page_token` of the previous page. Except for `page_size`, all other fields must be
   * the same, otherwise INVALID_ARGUMENT. Opaque, and valid on every node.
   */
  'pageToken'?: (string);
  /**
   * Include streams that are not ACTIVE. Implied if `states` contains such a state.
   */
  'showDeleted'?: (boolean);
  /**
   * Only streams in these states. Empty: ACTIVE, and with `show_deleted` all states.
   */
  'states'?: (_sexton_v1_StreamState)[];
  /**
   * Only names that start with this prefix, compared byte by byte.
   */
  'namePrefix'?: (string);
  'consistency'?: (_sexton_v1_Consistency);
  /**
   * Only streams that this principal deleted. Implies `show_deleted`. A node of an older version
   * ignores this filter and the following ones: check the streams before you act on them.
   */
  'deletedBy'?: (string);
  /**
   * Only streams that were deleted at or after this time. Implies `show_deleted`.
   */
  'deletedSince'?: (_google_protobuf_Timestamp | null);
  /**
   * Only streams with a hold. Implies `show_deleted`.
   */
  'held'?: (boolean);
  /**
   * Only streams whose purge waits for approval. Implies `show_deleted`.
   */
  'awaitsApproval'?: (boolean);
}

/**
 * See ListStreams.
 */
export interface ListStreamsRequest__Output {
  /**
   * Only this tenant. Empty means the tenant without a name, not all tenants.
   */
  'tenant': (string);
  /**
   * All tenants. `tenant` must then be empty, otherwise INVALID_ARGUMENT.
   */
  'allTenants': (boolean);
  /**
   * 0: 100. Above 1,000: treated as 1,000. Negative: INVALID_ARGUMENT. A page may contain fewer.
   */
  'pageSize': (number);
  /**
   * The `next_page_token` of the previous page. Except for `page_size`, all other fields must be
   * the same, otherwise INVALID_ARGUMENT. Opaque, and valid on every node.
   */
  'pageToken': (string);
  /**
   * Include streams that are not ACTIVE. Implied if `states` contains such a state.
   */
  'showDeleted': (boolean);
  /**
   * Only streams in these states. Empty: ACTIVE, and with `show_deleted` all states.
   */
  'states': (_sexton_v1_StreamState__Output)[];
  /**
   * Only names that start with this prefix, compared byte by byte.
   */
  'namePrefix': (string);
  'consistency': (_sexton_v1_Consistency__Output);
  /**
   * Only streams that this principal deleted. Implies `show_deleted`. A node of an older version
   * ignores this filter and the following ones: check the streams before you act on them.
   */
  'deletedBy': (string);
  /**
   * Only streams that were deleted at or after this time. Implies `show_deleted`.
   */
  'deletedSince': (_google_protobuf_Timestamp__Output | null);
  /**
   * Only streams with a hold. Implies `show_deleted`.
   */
  'held': (boolean);
  /**
   * Only streams whose purge waits for approval. Implies `show_deleted`.
   */
  'awaitsApproval': (boolean);
}
