// Original file: proto/sexton/v1/usage.proto

import type { StreamState as _sexton_v1_StreamState, StreamState__Output as _sexton_v1_StreamState__Output } from '../../sexton/v1/StreamState.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { StoredAmount as _sexton_v1_StoredAmount, StoredAmount__Output as _sexton_v1_StoredAmount__Output } from '../../sexton/v1/StoredAmount.js';
import type { Growth as _sexton_v1_Growth, Growth__Output as _sexton_v1_Growth__Output } from '../../sexton/v1/Growth.js';
import type { SeenRetention as _sexton_v1_SeenRetention, SeenRetention__Output as _sexton_v1_SeenRetention__Output } from '../../sexton/v1/SeenRetention.js';
import type { UsagePoint as _sexton_v1_UsagePoint, UsagePoint__Output as _sexton_v1_UsagePoint__Output } from '../../sexton/v1/UsagePoint.js';
import type { CheckFinding as _sexton_v1_CheckFinding, CheckFinding__Output as _sexton_v1_CheckFinding__Output } from '../../sexton/v1/CheckFinding.js';
import type { Long } from '@grpc/proto-loader';

/**
 * What the last scan found in one stream.
 */
export interface StreamUsage {
  'tenant'?: (string);
  'name'?: (string);
  'incarnation'?: (number | string | Long);
  'prefix'?: (string);
  /**
   * The state now, not at the scan.
   */
  'state'?: (_sexton_v1_StreamState);
  /**
   * When the stream was listed. This is from an earlier scan if the last one could not list it.
   */
  'scanTime'?: (_google_protobuf_Timestamp | null);
  'stored'?: (_sexton_v1_StoredAmount | null);
  /**
   * Absent: the history has only one point.
   */
  'growthWeek'?: (_sexton_v1_Growth | null);
  'growthMonth'?: (_sexton_v1_Growth | null);
  /**
   * It has a finding of the severity DAMAGE.
   */
  'damaged'?: (boolean);
  /**
   * The retention policy of the writer that a scan saw last. It stays while the policy is lost.
   * Absent: none was seen, or a user has removed it.
   */
  'retention'?: (_sexton_v1_SeenRetention | null);
  /**
   * Only with `include_details`. Oldest first.
   */
  'history'?: (_sexton_v1_UsagePoint)[];
  /**
   * Only with `include_details`. If very many streams have findings, this may be empty although the
   * stream is damaged; see CheckStreams.
   */
  'findings'?: (_sexton_v1_CheckFinding)[];
  /**
   * Only with `include_check_memos`. Opaque: what the scans have seen in the stream.
   */
  'checkMemo'?: (string);
}

/**
 * What the last scan found in one stream.
 */
export interface StreamUsage__Output {
  'tenant': (string);
  'name': (string);
  'incarnation': (number);
  'prefix': (string);
  /**
   * The state now, not at the scan.
   */
  'state': (_sexton_v1_StreamState__Output);
  /**
   * When the stream was listed. This is from an earlier scan if the last one could not list it.
   */
  'scanTime': (_google_protobuf_Timestamp__Output | null);
  'stored': (_sexton_v1_StoredAmount__Output | null);
  /**
   * Absent: the history has only one point.
   */
  'growthWeek': (_sexton_v1_Growth__Output | null);
  'growthMonth': (_sexton_v1_Growth__Output | null);
  /**
   * It has a finding of the severity DAMAGE.
   */
  'damaged': (boolean);
  /**
   * The retention policy of the writer that a scan saw last. It stays while the policy is lost.
   * Absent: none was seen, or a user has removed it.
   */
  'retention': (_sexton_v1_SeenRetention__Output | null);
  /**
   * Only with `include_details`. Oldest first.
   */
  'history': (_sexton_v1_UsagePoint__Output)[];
  /**
   * Only with `include_details`. If very many streams have findings, this may be empty although the
   * stream is damaged; see CheckStreams.
   */
  'findings': (_sexton_v1_CheckFinding__Output)[];
  /**
   * Only with `include_check_memos`. Opaque: what the scans have seen in the stream.
   */
  'checkMemo': (string);
}
