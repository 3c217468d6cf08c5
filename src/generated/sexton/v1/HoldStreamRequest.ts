// Original file: proto/sexton/v1/stream_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * See HoldStream.
 */
export interface HoldStreamRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  /**
   * 0: the current life.
   */
  'incarnation'?: (number | string | Long);
  /**
   * Required. 1 to 1,024 bytes of UTF-8, without control characters.
   */
  'reason'?: (string);
  'requestId'?: (string);
  'validateOnly'?: (boolean);
}

/**
 * See HoldStream.
 */
export interface HoldStreamRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  /**
   * 0: the current life.
   */
  'incarnation': (number);
  /**
   * Required. 1 to 1,024 bytes of UTF-8, without control characters.
   */
  'reason': (string);
  'requestId': (string);
  'validateOnly': (boolean);
}
