// Original file: proto/sexton/v1/storage_service.proto

import type { Policy as _sexton_v1_Policy, Policy__Output as _sexton_v1_Policy__Output } from '../../sexton/v1/Policy.js';
import type { Long } from '@grpc/proto-loader';

/**
 * See GetPolicy.
 */
export interface GetPolicyResponse {
  /**
   * Absent: no policy is set.
   */
  'policy'?: (_sexton_v1_Policy | null);
  /**
   * The number of streams with a hold, in the whole cluster.
   */
  'heldStreams'?: (number | string | Long);
  /**
   * The number of purges that wait for approval, in the whole cluster.
   */
  'awaitingApproval'?: (number | string | Long);
}

/**
 * See GetPolicy.
 */
export interface GetPolicyResponse__Output {
  /**
   * Absent: no policy is set.
   */
  'policy': (_sexton_v1_Policy__Output | null);
  /**
   * The number of streams with a hold, in the whole cluster.
   */
  'heldStreams': (number);
  /**
   * The number of purges that wait for approval, in the whole cluster.
   */
  'awaitingApproval': (number);
}
