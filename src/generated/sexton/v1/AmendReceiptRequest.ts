// Original file: proto/sexton/v1/storage_service.proto

import type { Amount as _sexton_v1_Amount, Amount__Output as _sexton_v1_Amount__Output } from '../../sexton/v1/Amount.js';
import type { Remainder as _sexton_v1_Remainder, Remainder__Output as _sexton_v1_Remainder__Output } from '../../sexton/v1/Remainder.js';
import type { Long } from '@grpc/proto-loader';

/**
 * See AmendReceipt.
 */
export interface AmendReceiptRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  /**
   * Required.
   */
  'incarnation'?: (number | string | Long);
  /**
   * Present: a node is asked to empty the prefix, which contains at least this. The receipt then has
   * at least these counts, as a lower bound.
   */
  'deletedByNode'?: (_sexton_v1_Amount | null);
  'mayRemain'?: (_sexton_v1_Remainder)[];
  'requestId'?: (string);
}

/**
 * See AmendReceipt.
 */
export interface AmendReceiptRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  /**
   * Required.
   */
  'incarnation': (number);
  /**
   * Present: a node is asked to empty the prefix, which contains at least this. The receipt then has
   * at least these counts, as a lower bound.
   */
  'deletedByNode': (_sexton_v1_Amount__Output | null);
  'mayRemain': (_sexton_v1_Remainder__Output)[];
  'requestId': (string);
}
