// Original file: proto/sexton/v1/purge.proto

import type { PurgePhase as _sexton_v1_PurgePhase, PurgePhase__Output as _sexton_v1_PurgePhase__Output } from '../../sexton/v1/PurgePhase.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { BlockedReason as _sexton_v1_BlockedReason, BlockedReason__Output as _sexton_v1_BlockedReason__Output } from '../../sexton/v1/BlockedReason.js';
import type { DrainWait as _sexton_v1_DrainWait, DrainWait__Output as _sexton_v1_DrainWait__Output } from '../../sexton/v1/DrainWait.js';
import type { Approval as _sexton_v1_Approval, Approval__Output as _sexton_v1_Approval__Output } from '../../sexton/v1/Approval.js';
import type { Long } from '@grpc/proto-loader';

/**
 * The progress of removing a deleted stream's objects.
 */
export interface PurgeStatus {
  'phase'?: (_sexton_v1_PurgePhase);
  /**
   * Objects, old versions and delete markers that the store confirmed as deleted, over all
   * attempts.
   */
  'objectsDeleted'?: (number | string | Long);
  /**
   * The sum of their sizes in the listing.
   */
  'bytesDeleted'?: (number | string | Long);
  /**
   * The number of unfinished multipart uploads that were aborted.
   */
  'uploadsAborted'?: (number | string | Long);
  /**
   * The number of attempts so far: the failed ones, under any leader, and the one that is running
   * or that proved the prefix empty. Attempts that a failover or a pause interrupted are not
   * counted. 0: the first attempt has not started.
   */
  'attempts'?: (number);
  /**
   * The latest failure, kept until an attempt makes progress. At most 1,024 bytes. In phase DONE:
   * the failure of a sweep that will be retried. Only the leader knows that one, so answers from
   * other nodes do not contain it.
   */
  'lastError'?: (string);
  'lastErrorTime'?: (_google_protobuf_Timestamp | null);
  /**
   * When the next automatic attempt starts. Present in RETRYING and BLOCKED, and in DONE while a
   * sweep is still planned.
   */
  'nextAttemptTime'?: (_google_protobuf_Timestamp | null);
  /**
   * Set only in BLOCKED.
   */
  'blockedReason'?: (_sexton_v1_BlockedReason);
  /**
   * When the drain ended and the deletion of objects was allowed to begin. Absent before.
   */
  'beginTime'?: (_google_protobuf_Timestamp | null);
  /**
   * When an operator paused the purge of this stream. Absent if the stream was not paused
   * individually, even while all purges of the cluster are paused.
   */
  'pauseTime'?: (_google_protobuf_Timestamp | null);
  /**
   * Objects, versions and unfinished uploads that sweeps found and removed after PURGED. A node
   * that no barrier covered wrote them late.
   */
  'lateObjectsDeleted'?: (number | string | Long);
  /**
   * The number of sessions that have not drained the stream yet. Only in DRAINING is it not 0.
   */
  'waitingSessions'?: (number);
  /**
   * When the drain began. From then on the stream cannot be undeleted. Absent before.
   */
  'drainTime'?: (_google_protobuf_Timestamp | null);
  /**
   * What a purge in DRAINING waits for. UNSPECIFIED in all other phases, and in answers from a node
   * that does not lead.
   */
  'drainWait'?: (_sexton_v1_DrainWait);
  /**
   * An operator has requested that data written after the deletion is removed too: see
   * RetryPurgeRequest.
   */
  'discardNewWrites'?: (boolean);
  /**
   * The purge is beyond the policy's budget. The stream stays DELETED, in phase WAITING, until an
   * admin approves the purge or the stream is undeleted.
   */
  'awaitsApproval'?: (boolean);
  /**
   * Absent: nobody has approved the purge.
   */
  'approval'?: (_sexton_v1_Approval | null);
  /**
   * The delete asked for less than the policy's minimum grace period, and got the minimum.
   */
  'gracePeriodRaised'?: (boolean);
  /**
   * The part of `objects_deleted` that was old versions and delete markers, as last committed.
   */
  'versionsDeleted'?: (number | string | Long);
}

/**
 * The progress of removing a deleted stream's objects.
 */
export interface PurgeStatus__Output {
  'phase': (_sexton_v1_PurgePhase__Output);
  /**
   * Objects, old versions and delete markers that the store confirmed as deleted, over all
   * attempts.
   */
  'objectsDeleted': (number);
  /**
   * The sum of their sizes in the listing.
   */
  'bytesDeleted': (number);
  /**
   * The number of unfinished multipart uploads that were aborted.
   */
  'uploadsAborted': (number);
  /**
   * The number of attempts so far: the failed ones, under any leader, and the one that is running
   * or that proved the prefix empty. Attempts that a failover or a pause interrupted are not
   * counted. 0: the first attempt has not started.
   */
  'attempts': (number);
  /**
   * The latest failure, kept until an attempt makes progress. At most 1,024 bytes. In phase DONE:
   * the failure of a sweep that will be retried. Only the leader knows that one, so answers from
   * other nodes do not contain it.
   */
  'lastError': (string);
  'lastErrorTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * When the next automatic attempt starts. Present in RETRYING and BLOCKED, and in DONE while a
   * sweep is still planned.
   */
  'nextAttemptTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * Set only in BLOCKED.
   */
  'blockedReason': (_sexton_v1_BlockedReason__Output);
  /**
   * When the drain ended and the deletion of objects was allowed to begin. Absent before.
   */
  'beginTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * When an operator paused the purge of this stream. Absent if the stream was not paused
   * individually, even while all purges of the cluster are paused.
   */
  'pauseTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * Objects, versions and unfinished uploads that sweeps found and removed after PURGED. A node
   * that no barrier covered wrote them late.
   */
  'lateObjectsDeleted': (number);
  /**
   * The number of sessions that have not drained the stream yet. Only in DRAINING is it not 0.
   */
  'waitingSessions': (number);
  /**
   * When the drain began. From then on the stream cannot be undeleted. Absent before.
   */
  'drainTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * What a purge in DRAINING waits for. UNSPECIFIED in all other phases, and in answers from a node
   * that does not lead.
   */
  'drainWait': (_sexton_v1_DrainWait__Output);
  /**
   * An operator has requested that data written after the deletion is removed too: see
   * RetryPurgeRequest.
   */
  'discardNewWrites': (boolean);
  /**
   * The purge is beyond the policy's budget. The stream stays DELETED, in phase WAITING, until an
   * admin approves the purge or the stream is undeleted.
   */
  'awaitsApproval': (boolean);
  /**
   * Absent: nobody has approved the purge.
   */
  'approval': (_sexton_v1_Approval__Output | null);
  /**
   * The delete asked for less than the policy's minimum grace period, and got the minimum.
   */
  'gracePeriodRaised': (boolean);
  /**
   * The part of `objects_deleted` that was old versions and delete markers, as last committed.
   */
  'versionsDeleted': (number);
}
