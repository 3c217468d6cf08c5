// Original file: proto/sexton/v1/check.proto

import type { Long } from '@grpc/proto-loader';

/**
 * See AcknowledgeDamage.
 */
export interface AcknowledgeDamageRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  /**
   * Required: from the result of the check.
   */
  'incarnation'?: (number | string | Long);
  /**
   * From the result of the check, at most 10,000. They replace the earlier ones. Empty: no damage
   * of the stream is acknowledged any more.
   */
  'damageIds'?: (string)[];
}

/**
 * See AcknowledgeDamage.
 */
export interface AcknowledgeDamageRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  /**
   * Required: from the result of the check.
   */
  'incarnation': (number);
  /**
   * From the result of the check, at most 10,000. They replace the earlier ones. Empty: no damage
   * of the stream is acknowledged any more.
   */
  'damageIds': (string)[];
}
