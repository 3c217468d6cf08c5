// Original file: proto/sexton/v1/guards.proto

import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';
import type { Approval as _sexton_v1_Approval, Approval__Output as _sexton_v1_Approval__Output } from '../../sexton/v1/Approval.js';
import type { Remainder as _sexton_v1_Remainder, Remainder__Output as _sexton_v1_Remainder__Output } from '../../sexton/v1/Remainder.js';
import type { Long } from '@grpc/proto-loader';

/**
 * The lasting record of one purge. It is written when the prefix is proved empty, and later sweeps
 * add what they find. It outlives the stream's own record, and is part of every backup.
 */
export interface PurgeReceipt {
  'tenant'?: (string);
  'name'?: (string);
  'incarnation'?: (number | string | Long);
  'prefix'?: (string);
  /**
   * See `Stream.created_by`.
   */
  'createdBy'?: (string);
  'createTime'?: (_google_protobuf_Timestamp | null);
  /**
   * The principal that ordered the purge. Empty: access control was off.
   */
  'deletedBy'?: (string);
  'deleteTime'?: (_google_protobuf_Timestamp | null);
  /**
   * From the delete to its deadline, including any time that the stream was held.
   */
  'gracePeriod'?: (_google_protobuf_Duration | null);
  /**
   * Absent: nobody approved the purge, because it was within the budget.
   */
  'approval'?: (_sexton_v1_Approval | null);
  /**
   * The point of no return.
   */
  'drainTime'?: (_google_protobuf_Timestamp | null);
  /**
   * When a listing proved that the prefix was empty.
   */
  'purgeTime'?: (_google_protobuf_Timestamp | null);
  /**
   * Objects, old versions and delete markers.
   */
  'objectsDeleted'?: (number | string | Long);
  /**
   * The part of `objects_deleted` that was old versions and delete markers.
   */
  'versionsDeleted'?: (number | string | Long);
  'bytesDeleted'?: (number | string | Long);
  'uploadsAborted'?: (number | string | Long);
  /**
   * False: the counts are a lower bound, for example because the leader changed during the purge.
   * An object counts twice only if the store confirmed its delete without carrying it out.
   */
  'countsExact'?: (boolean);
  /**
   * An operator had data removed that was written after the deletion: see RetryPurgeRequest.
   */
  'discardedNewWrites'?: (boolean);
  /**
   * Data of the stream that may still exist, as far as Sexton knows.
   */
  'mayRemain'?: (_sexton_v1_Remainder)[];
  /**
   * Objects, versions and unfinished uploads that sweeps found and removed after `purge_time`.
   */
  'lateObjectsDeleted'?: (number | string | Long);
  'lateBytesDeleted'?: (number | string | Long);
  /**
   * The number of sweeps that have listed the prefix. A skipped sweep does not count.
   */
  'sweeps'?: (number);
}

/**
 * The lasting record of one purge. It is written when the prefix is proved empty, and later sweeps
 * add what they find. It outlives the stream's own record, and is part of every backup.
 */
export interface PurgeReceipt__Output {
  'tenant': (string);
  'name': (string);
  'incarnation': (number);
  'prefix': (string);
  /**
   * See `Stream.created_by`.
   */
  'createdBy': (string);
  'createTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * The principal that ordered the purge. Empty: access control was off.
   */
  'deletedBy': (string);
  'deleteTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * From the delete to its deadline, including any time that the stream was held.
   */
  'gracePeriod': (_google_protobuf_Duration__Output | null);
  /**
   * Absent: nobody approved the purge, because it was within the budget.
   */
  'approval': (_sexton_v1_Approval__Output | null);
  /**
   * The point of no return.
   */
  'drainTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * When a listing proved that the prefix was empty.
   */
  'purgeTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * Objects, old versions and delete markers.
   */
  'objectsDeleted': (number);
  /**
   * The part of `objects_deleted` that was old versions and delete markers.
   */
  'versionsDeleted': (number);
  'bytesDeleted': (number);
  'uploadsAborted': (number);
  /**
   * False: the counts are a lower bound, for example because the leader changed during the purge.
   * An object counts twice only if the store confirmed its delete without carrying it out.
   */
  'countsExact': (boolean);
  /**
   * An operator had data removed that was written after the deletion: see RetryPurgeRequest.
   */
  'discardedNewWrites': (boolean);
  /**
   * Data of the stream that may still exist, as far as Sexton knows.
   */
  'mayRemain': (_sexton_v1_Remainder__Output)[];
  /**
   * Objects, versions and unfinished uploads that sweeps found and removed after `purge_time`.
   */
  'lateObjectsDeleted': (number);
  'lateBytesDeleted': (number);
  /**
   * The number of sweeps that have listed the prefix. A skipped sweep does not count.
   */
  'sweeps': (number);
}
