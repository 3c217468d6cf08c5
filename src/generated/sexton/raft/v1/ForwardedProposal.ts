// Original file: proto/sexton/raft/v1/raft_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A command that a client sent to a node that is not the leader. There is no acknowledgement. The
 * proposer learns the result when it applies the entry itself, or it receives a refusal. If its
 * deadline passes first, it reports OUTCOME_UNKNOWN.
 */
export interface ForwardedProposal {
  /**
   * Chosen by the proposer, and unique within one run of its process.
   */
  'proposalSequence'?: (number | string | Long);
  /**
   * `Hello.boot_id` of the proposer. A result is therefore never matched to a call of an
   * earlier process.
   */
  'proposerBootId'?: (number | string | Long);
  /**
   * At most 1 MiB.
   */
  'command'?: (Buffer | Uint8Array | string);
  /**
   * See EntryTrace. Empty if the proposal is not traced.
   */
  'traceparent'?: (string);
}

/**
 * A command that a client sent to a node that is not the leader. There is no acknowledgement. The
 * proposer learns the result when it applies the entry itself, or it receives a refusal. If its
 * deadline passes first, it reports OUTCOME_UNKNOWN.
 */
export interface ForwardedProposal__Output {
  /**
   * Chosen by the proposer, and unique within one run of its process.
   */
  'proposalSequence': (number);
  /**
   * `Hello.boot_id` of the proposer. A result is therefore never matched to a call of an
   * earlier process.
   */
  'proposerBootId': (number);
  /**
   * At most 1 MiB.
   */
  'command': (Buffer);
  /**
   * See EntryTrace. Empty if the proposal is not traced.
   */
  'traceparent': (string);
}
