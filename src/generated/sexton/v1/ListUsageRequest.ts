// Original file: proto/sexton/v1/usage.proto

import type { UsageOrder as _sexton_v1_UsageOrder, UsageOrder__Output as _sexton_v1_UsageOrder__Output } from '../../sexton/v1/UsageOrder.js';
import type { Long } from '@grpc/proto-loader';

/**
 * See ListUsage.
 */
export interface ListUsageRequest {
  /**
   * Only this tenant, in `totals` too. Empty means the tenant without a name, not all tenants.
   */
  'tenant'?: (string);
  /**
   * All tenants. `tenant` must then be empty, otherwise INVALID_ARGUMENT.
   */
  'allTenants'?: (boolean);
  /**
   * Only the incarnations of the stream with exactly this name.
   */
  'name'?: (string);
  /**
   * Only these incarnations, at most 1,000. Empty: all.
   */
  'incarnations'?: (number | string | Long)[];
  'order'?: (_sexton_v1_UsageOrder);
  /**
   * Also send the history and the findings of each stream. A page then has at most 10 streams.
   */
  'includeDetails'?: (boolean);
  /**
   * 0: 100. Above 1,000: treated as 1,000. Negative: INVALID_ARGUMENT.
   */
  'pageSize'?: (number);
  /**
   * The `next_page_token` of the previous page. Except for `page_size`, all other fields must be
   * the same. When another scan has ended, the token is INVALID_ARGUMENT: start again.
   */
  'pageToken'?: (string);
  /**
   * Also send `check_memo`. A member asks for it when it runs a check.
   */
  'includeCheckMemos'?: (boolean);
}

/**
 * See ListUsage.
 */
export interface ListUsageRequest__Output {
  /**
   * Only this tenant, in `totals` too. Empty means the tenant without a name, not all tenants.
   */
  'tenant': (string);
  /**
   * All tenants. `tenant` must then be empty, otherwise INVALID_ARGUMENT.
   */
  'allTenants': (boolean);
  /**
   * Only the incarnations of the stream with exactly this name.
   */
  'name': (string);
  /**
   * Only these incarnations, at most 1,000. Empty: all.
   */
  'incarnations': (number)[];
  'order': (_sexton_v1_UsageOrder__Output);
  /**
   * Also send the history and the findings of each stream. A page then has at most 10 streams.
   */
  'includeDetails': (boolean);
  /**
   * 0: 100. Above 1,000: treated as 1,000. Negative: INVALID_ARGUMENT.
   */
  'pageSize': (number);
  /**
   * The `next_page_token` of the previous page. Except for `page_size`, all other fields must be
   * the same. When another scan has ended, the token is INVALID_ARGUMENT: start again.
   */
  'pageToken': (string);
  /**
   * Also send `check_memo`. A member asks for it when it runs a check.
   */
  'includeCheckMemos': (boolean);
}
