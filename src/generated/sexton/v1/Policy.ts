// Original file: proto/sexton/v1/guards.proto

import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';

/**
 * The cluster's rules for deletes. They are replicated, so that no node's flags and no client can
 * weaken them.
 */
export interface Policy {
  /**
   * The grace period of a delete that names none. Absent: the default of the node that receives the
   * call. At least `min_grace_period`, at most 10 years.
   */
  'defaultGracePeriod'?: (_google_protobuf_Duration | null);
  /**
   * A shorter grace period is raised to this one. Every delete gets the full period, also a delete
   * after an undelete. Absent: 0. At most 10 years.
   */
  'minGracePeriod'?: (_google_protobuf_Duration | null);
  /**
   * The budget: how many streams may be deleted, and how many may pass the point of no return,
   * within one hour. Further streams stay DELETED until an admin approves their purge, and can be
   * undeleted meanwhile. 0: every purge needs approval. Absent: no budget.
   */
  'purgesPerHourMax'?: (number);
  /**
   * How long receipts are kept. Absent: 400 days. Allowed: 1 day to 10 years.
   */
  'receiptRetention'?: (_google_protobuf_Duration | null);
  /**
   * Output only. Changes with each SetPolicy.
   */
  'etag'?: (string);
  /**
   * Output only. The principal that set the policy. Empty: access control was off.
   */
  'updatedBy'?: (string);
  /**
   * Output only.
   */
  'updateTime'?: (_google_protobuf_Timestamp | null);
  '_purgesPerHourMax'?: "purgesPerHourMax";
}

/**
 * The cluster's rules for deletes. They are replicated, so that no node's flags and no client can
 * weaken them.
 */
export interface Policy__Output {
  /**
   * The grace period of a delete that names none. Absent: the default of the node that receives the
   * call. At least `min_grace_period`, at most 10 years.
   */
  'defaultGracePeriod': (_google_protobuf_Duration__Output | null);
  /**
   * A shorter grace period is raised to this one. Every delete gets the full period, also a delete
   * after an undelete. Absent: 0. At most 10 years.
   */
  'minGracePeriod': (_google_protobuf_Duration__Output | null);
  /**
   * The budget: how many streams may be deleted, and how many may pass the point of no return,
   * within one hour. Further streams stay DELETED until an admin approves their purge, and can be
   * undeleted meanwhile. 0: every purge needs approval. Absent: no budget.
   */
  'purgesPerHourMax'?: (number);
  /**
   * How long receipts are kept. Absent: 400 days. Allowed: 1 day to 10 years.
   */
  'receiptRetention': (_google_protobuf_Duration__Output | null);
  /**
   * Output only. Changes with each SetPolicy.
   */
  'etag': (string);
  /**
   * Output only. The principal that set the policy. Empty: access control was off.
   */
  'updatedBy': (string);
  /**
   * Output only.
   */
  'updateTime': (_google_protobuf_Timestamp__Output | null);
  '_purgesPerHourMax'?: "purgesPerHourMax";
}
