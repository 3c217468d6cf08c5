// Original file: proto/sexton/raft/v1/raft_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Names the span below which the receiver records its append of an entry. It is never stored, and the
 * receiver may ignore it.
 */
export interface EntryTrace {
  'index'?: (number | string | Long);
  'term'?: (number | string | Long);
  /**
   * W3C Trace Context, version 00.
   */
  'traceparent'?: (string);
}

/**
 * Names the span below which the receiver records its append of an entry. It is never stored, and the
 * receiver may ignore it.
 */
export interface EntryTrace__Output {
  'index': (number);
  'term': (number);
  /**
   * W3C Trace Context, version 00.
   */
  'traceparent': (string);
}
