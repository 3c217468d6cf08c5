// Original file: proto/sexton/v1/stream_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * See UndeleteStream.
 */
export interface UndeleteStreamRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  /**
   * 0: the only life that is DELETED.
   */
  'incarnation'?: (number | string | Long);
  /**
   * Empty, or the `Stream.etag` that the caller read last.
   */
  'etag'?: (string);
  'requestId'?: (string);
  'validateOnly'?: (boolean);
}

/**
 * See UndeleteStream.
 */
export interface UndeleteStreamRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  /**
   * 0: the only life that is DELETED.
   */
  'incarnation': (number);
  /**
   * Empty, or the `Stream.etag` that the caller read last.
   */
  'etag': (string);
  'requestId': (string);
  'validateOnly': (boolean);
}
