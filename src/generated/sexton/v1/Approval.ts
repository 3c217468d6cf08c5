// Original file: proto/sexton/v1/guards.proto

import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';

/**
 * An admin's permission for a purge beyond the budget. See StorageService.ApprovePurge.
 */
export interface Approval {
  /**
   * Empty: access control was off.
   */
  'approvedBy'?: (string);
  'approveTime'?: (_google_protobuf_Timestamp | null);
}

/**
 * An admin's permission for a purge beyond the budget. See StorageService.ApprovePurge.
 */
export interface Approval__Output {
  /**
   * Empty: access control was off.
   */
  'approvedBy': (string);
  'approveTime': (_google_protobuf_Timestamp__Output | null);
}
