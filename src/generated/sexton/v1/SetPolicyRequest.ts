// Original file: proto/sexton/v1/storage_service.proto

import type { Policy as _sexton_v1_Policy, Policy__Output as _sexton_v1_Policy__Output } from '../../sexton/v1/Policy.js';

/**
 * See SetPolicy.
 */
export interface SetPolicyRequest {
  /**
   * Required, unless `remove` is set.
   */
  'policy'?: (_sexton_v1_Policy | null);
  /**
   * Remove the policy. `policy` must then be absent.
   */
  'remove'?: (boolean);
  /**
   * Empty, or the `Policy.etag` that the caller read last.
   */
  'etag'?: (string);
  'requestId'?: (string);
}

/**
 * See SetPolicy.
 */
export interface SetPolicyRequest__Output {
  /**
   * Required, unless `remove` is set.
   */
  'policy': (_sexton_v1_Policy__Output | null);
  /**
   * Remove the policy. `policy` must then be absent.
   */
  'remove': (boolean);
  /**
   * Empty, or the `Policy.etag` that the caller read last.
   */
  'etag': (string);
  'requestId': (string);
}
