// Original file: proto/sexton/v1/cluster_service.proto

import type { Member as _sexton_v1_Member, Member__Output as _sexton_v1_Member__Output } from '../../sexton/v1/Member.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { MemberProgress as _sexton_v1_MemberProgress, MemberProgress__Output as _sexton_v1_MemberProgress__Output } from '../../sexton/v1/MemberProgress.js';
import type { StreamStateCount as _sexton_v1_StreamStateCount, StreamStateCount__Output as _sexton_v1_StreamStateCount__Output } from '../../sexton/v1/StreamStateCount.js';
import type { PurgeSummary as _sexton_v1_PurgeSummary, PurgeSummary__Output as _sexton_v1_PurgeSummary__Output } from '../../sexton/v1/PurgeSummary.js';
import type { ObjectStoreStatus as _sexton_v1_ObjectStoreStatus, ObjectStoreStatus__Output as _sexton_v1_ObjectStoreStatus__Output } from '../../sexton/v1/ObjectStoreStatus.js';
import type { Alarm as _sexton_v1_Alarm, Alarm__Output as _sexton_v1_Alarm__Output } from '../../sexton/v1/Alarm.js';
import type { MemberLink as _sexton_v1_MemberLink, MemberLink__Output as _sexton_v1_MemberLink__Output } from '../../sexton/v1/MemberLink.js';
import type { NextPurge as _sexton_v1_NextPurge, NextPurge__Output as _sexton_v1_NextPurge__Output } from '../../sexton/v1/NextPurge.js';
import type { Long } from '@grpc/proto-loader';

/**
 * See GetLeaderStatus.
 */
export interface GetLeaderStatusResponse {
  'clusterId'?: (string);
  /**
   * The member that answers.
   */
  'leader'?: (_sexton_v1_Member | null);
  'term'?: (number | string | Long);
  /**
   * The highest log index that a majority has on disk.
   */
  'commitIndex'?: (number | string | Long);
  /**
   * The highest log index that the leader's catalog contains.
   */
  'appliedIndex'?: (number | string | Long);
  /**
   * The log index of the last entry that changed something. Never above `applied_index`.
   */
  'revision'?: (number | string | Long);
  /**
   * When the leader won its term, by its own clock.
   */
  'leaderSince'?: (_google_protobuf_Timestamp | null);
  /**
   * All voters and learners, including the leader, ordered by member id.
   */
  'members'?: (_sexton_v1_MemberProgress)[];
  /**
   * States without streams are omitted. PURGED counts only records that are still kept.
   */
  'streamCounts'?: (_sexton_v1_StreamStateCount)[];
  'purges'?: (_sexton_v1_PurgeSummary | null);
  'objectStore'?: (_sexton_v1_ObjectStoreStatus | null);
  /**
   * A digest of the catalog at `digest_index`. It is equal on all members at the same index.
   */
  'appliedDigest'?: (Buffer | Uint8Array | string);
  'digestIndex'?: (number | string | Long);
  /**
   * Conditions that need an operator, worst first. Empty when all is well.
   */
  'alarms'?: (_sexton_v1_Alarm)[];
  /**
   * Ingest sessions that are open now.
   */
  'openSessions'?: (number);
  /**
   * A membership change is proposed and not committed yet.
   */
  'membershipChangePending'?: (boolean);
  /**
   * Which members receive messages from which: every pair of members, in both directions, as the
   * members report it.
   */
  'links'?: (_sexton_v1_MemberLink)[];
  /**
   * The features that the members use in their log and catalog. Programs that do not know this level
   * are refused.
   */
  'featureLevel'?: (number);
  /**
   * The highest level that the leader's program knows. The cluster moves to it after every member has
   * run such a program for its rollback window.
   */
  'featureLevelMax'?: (number);
  /**
   * The members for which the cluster still waits before it moves to `feature_level_max`, ordered by id.
   * A member without a recent report is one of them.
   */
  'featureLevelWaitsFor'?: (number)[];
  /**
   * Absent: a new leader has not read its queue yet, or the stream is outside the caller's limits.
   */
  'nextPurge'?: (_sexton_v1_NextPurge | null);
}

/**
 * See GetLeaderStatus.
 */
export interface GetLeaderStatusResponse__Output {
  'clusterId': (string);
  /**
   * The member that answers.
   */
  'leader': (_sexton_v1_Member__Output | null);
  'term': (number);
  /**
   * The highest log index that a majority has on disk.
   */
  'commitIndex': (number);
  /**
   * The highest log index that the leader's catalog contains.
   */
  'appliedIndex': (number);
  /**
   * The log index of the last entry that changed something. Never above `applied_index`.
   */
  'revision': (number);
  /**
   * When the leader won its term, by its own clock.
   */
  'leaderSince': (_google_protobuf_Timestamp__Output | null);
  /**
   * All voters and learners, including the leader, ordered by member id.
   */
  'members': (_sexton_v1_MemberProgress__Output)[];
  /**
   * States without streams are omitted. PURGED counts only records that are still kept.
   */
  'streamCounts': (_sexton_v1_StreamStateCount__Output)[];
  'purges': (_sexton_v1_PurgeSummary__Output | null);
  'objectStore': (_sexton_v1_ObjectStoreStatus__Output | null);
  /**
   * A digest of the catalog at `digest_index`. It is equal on all members at the same index.
   */
  'appliedDigest': (Buffer);
  'digestIndex': (number);
  /**
   * Conditions that need an operator, worst first. Empty when all is well.
   */
  'alarms': (_sexton_v1_Alarm__Output)[];
  /**
   * Ingest sessions that are open now.
   */
  'openSessions': (number);
  /**
   * A membership change is proposed and not committed yet.
   */
  'membershipChangePending': (boolean);
  /**
   * Which members receive messages from which: every pair of members, in both directions, as the
   * members report it.
   */
  'links': (_sexton_v1_MemberLink__Output)[];
  /**
   * The features that the members use in their log and catalog. Programs that do not know this level
   * are refused.
   */
  'featureLevel': (number);
  /**
   * The highest level that the leader's program knows. The cluster moves to it after every member has
   * run such a program for its rollback window.
   */
  'featureLevelMax': (number);
  /**
   * The members for which the cluster still waits before it moves to `feature_level_max`, ordered by id.
   * A member without a recent report is one of them.
   */
  'featureLevelWaitsFor': (number)[];
  /**
   * Absent: a new leader has not read its queue yet, or the stream is outside the caller's limits.
   */
  'nextPurge': (_sexton_v1_NextPurge__Output | null);
}
