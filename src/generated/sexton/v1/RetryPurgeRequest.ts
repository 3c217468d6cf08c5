// Original file: proto/sexton/v1/storage_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * See RetryPurge.
 */
export interface RetryPurgeRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  'incarnation'?: (number | string | Long);
  'requestId'?: (string);
  /**
   * Continue a purge that waits because clients still send, or that found a new life below its
   * prefix. Data written after the deletion is then removed too. This applies to the purge until
   * the stream is PURGED, and cannot be undone. Only for a stream that is PURGING. While a policy is
   * set, only for admins.
   */
  'discardNewWrites'?: (boolean);
}

/**
 * See RetryPurge.
 */
export interface RetryPurgeRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  'incarnation': (number);
  'requestId': (string);
  /**
   * Continue a purge that waits because clients still send, or that found a new life below its
   * prefix. Data written after the deletion is then removed too. This applies to the purge until
   * the stream is PURGED, and cannot be undone. Only for a stream that is PURGING. While a policy is
   * set, only for admins.
   */
  'discardNewWrites': (boolean);
}
