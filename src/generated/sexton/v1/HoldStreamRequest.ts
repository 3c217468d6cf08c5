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
   * 0: every life that is not PURGED. A life that begins after the call is not held.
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
   * 0: every life that is not PURGED. A life that begins after the call is not held.
   */
  'incarnation': (number);
  /**
   * Required. 1 to 1,024 bytes of UTF-8, without control characters.
   */
  'reason': (string);
  'requestId': (string);
  'validateOnly': (boolean);
}
