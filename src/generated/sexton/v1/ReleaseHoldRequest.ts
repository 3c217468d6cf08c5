// Original file: proto/sexton/v1/stream_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * See ReleaseHold.
 */
export interface ReleaseHoldRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  /**
   * 0: the only life that is held.
   */
  'incarnation'?: (number | string | Long);
  'requestId'?: (string);
  'validateOnly'?: (boolean);
}

/**
 * See ReleaseHold.
 */
export interface ReleaseHoldRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  /**
   * 0: the only life that is held.
   */
  'incarnation': (number);
  'requestId': (string);
  'validateOnly': (boolean);
}
