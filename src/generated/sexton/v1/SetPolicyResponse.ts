// Original file: proto/sexton/v1/storage_service.proto

import type { Policy as _sexton_v1_Policy, Policy__Output as _sexton_v1_Policy__Output } from '../../sexton/v1/Policy.js';

/**
 * See SetPolicy.
 */
export interface SetPolicyResponse {
  /**
   * The policy after the call. Absent: no policy is set.
   */
  'policy'?: (_sexton_v1_Policy | null);
}

/**
 * See SetPolicy.
 */
export interface SetPolicyResponse__Output {
  /**
   * The policy after the call. Absent: no policy is set.
   */
  'policy': (_sexton_v1_Policy__Output | null);
}
