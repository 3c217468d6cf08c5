// Original file: proto/sexton/v1/storage_service.proto

import type { Consistency as _sexton_v1_Consistency, Consistency__Output as _sexton_v1_Consistency__Output } from '../../sexton/v1/Consistency.js';

/**
 * See GetPolicy.
 */
export interface GetPolicyRequest {
  'consistency'?: (_sexton_v1_Consistency);
}

/**
 * See GetPolicy.
 */
export interface GetPolicyRequest__Output {
  'consistency': (_sexton_v1_Consistency__Output);
}
