// Original file: proto/sexton/v1/storage_service.proto

import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { Consistency as _sexton_v1_Consistency, Consistency__Output as _sexton_v1_Consistency__Output } from '../../sexton/v1/Consistency.js';

/**
 * See ListReceipts.
 */
export interface ListReceiptsRequest {
  /**
   * Only this tenant. Empty means the tenant without a name, not all tenants.
   */
  'tenant'?: (string);
  /**
   * All tenants. `tenant` must then be empty, otherwise INVALID_ARGUMENT.
   */
  'allTenants'?: (boolean);
  /**
   * 0: 100. Above 1,000: treated as 1,000. Negative: INVALID_ARGUMENT. A page may contain fewer, or
   * none, although more pages follow.
   */
  'pageSize'?: (number);
  /**
   * The `next_page_token` of the previous page. Except for `page_size`, all other fields must be
   * the same.
   */
  'pageToken'?: (string);
  /**
   * Only streams with exactly this name.
   */
  'name'?: (string);
  /**
   * Only names that start with this prefix, compared byte by byte.
   */
  'namePrefix'?: (string);
  /**
   * Only purges that this principal ordered or approved.
   */
  'principal'?: (string);
  /**
   * Only receipts with a `purge_time` at or after this time.
   */
  'since'?: (_google_protobuf_Timestamp | null);
  /**
   * Only receipts with a `purge_time` before this time.
   */
  'until'?: (_google_protobuf_Timestamp | null);
  'consistency'?: (_sexton_v1_Consistency);
}

/**
 * See ListReceipts.
 */
export interface ListReceiptsRequest__Output {
  /**
   * Only this tenant. Empty means the tenant without a name, not all tenants.
   */
  'tenant': (string);
  /**
   * All tenants. `tenant` must then be empty, otherwise INVALID_ARGUMENT.
   */
  'allTenants': (boolean);
  /**
   * 0: 100. Above 1,000: treated as 1,000. Negative: INVALID_ARGUMENT. A page may contain fewer, or
   * none, although more pages follow.
   */
  'pageSize': (number);
  /**
   * The `next_page_token` of the previous page. Except for `page_size`, all other fields must be
   * the same.
   */
  'pageToken': (string);
  /**
   * Only streams with exactly this name.
   */
  'name': (string);
  /**
   * Only names that start with this prefix, compared byte by byte.
   */
  'namePrefix': (string);
  /**
   * Only purges that this principal ordered or approved.
   */
  'principal': (string);
  /**
   * Only receipts with a `purge_time` at or after this time.
   */
  'since': (_google_protobuf_Timestamp__Output | null);
  /**
   * Only receipts with a `purge_time` before this time.
   */
  'until': (_google_protobuf_Timestamp__Output | null);
  'consistency': (_sexton_v1_Consistency__Output);
}
