// Original file: proto/sexton/v1/storage_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * See ApprovePurge.
 */
export interface ApprovePurgeRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  'incarnation'?: (number | string | Long);
  /**
   * Empty, or the `Stream.etag` that the caller read last.
   */
  'etag'?: (string);
  'requestId'?: (string);
  'validateOnly'?: (boolean);
}

/**
 * See ApprovePurge.
 */
export interface ApprovePurgeRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  'incarnation': (number);
  /**
   * Empty, or the `Stream.etag` that the caller read last.
   */
  'etag': (string);
  'requestId': (string);
  'validateOnly': (boolean);
}
