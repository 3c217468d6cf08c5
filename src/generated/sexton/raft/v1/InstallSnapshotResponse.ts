// Original file: proto/sexton/raft/v1/raft_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Sent after the new state is durable and in use.
 */
export interface InstallSnapshotResponse {
  /**
   * The receiver's current term. If it is higher than the term in the header, the sender no longer
   * leads, and nothing was installed.
   */
  'term'?: (number | string | Long);
  /**
   * The receiver's log equals the sender's up to this index. If the index is beyond the snapshot, the
   * receiver had caught up meanwhile, and nothing was installed.
   */
  'matchIndex'?: (number | string | Long);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion'?: (number);
}

/**
 * Sent after the new state is durable and in use.
 */
export interface InstallSnapshotResponse__Output {
  /**
   * The receiver's current term. If it is higher than the term in the header, the sender no longer
   * leads, and nothing was installed.
   */
  'term': (number);
  /**
   * The receiver's log equals the sender's up to this index. If the index is beyond the snapshot, the
   * receiver had caught up meanwhile, and nothing was installed.
   */
  'matchIndex': (number);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion': (number);
}
