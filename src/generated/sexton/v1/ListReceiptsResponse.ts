// Original file: proto/sexton/v1/storage_service.proto

import type { PurgeReceipt as _sexton_v1_PurgeReceipt, PurgeReceipt__Output as _sexton_v1_PurgeReceipt__Output } from '../../sexton/v1/PurgeReceipt.js';

/**
 * See ListReceipts.
 */
export interface ListReceiptsResponse {
  'receipts'?: (_sexton_v1_PurgeReceipt)[];
  /**
   * Empty: this was the last page.
   */
  'nextPageToken'?: (string);
}

/**
 * See ListReceipts.
 */
export interface ListReceiptsResponse__Output {
  'receipts': (_sexton_v1_PurgeReceipt__Output)[];
  /**
   * Empty: this was the last page.
   */
  'nextPageToken': (string);
}
