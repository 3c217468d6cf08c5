// Original file: proto/sexton/v1/cluster_service.proto

import type { Member as _sexton_v1_Member, Member__Output as _sexton_v1_Member__Output } from '../../sexton/v1/Member.js';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';
import type { ReplicationState as _sexton_v1_ReplicationState, ReplicationState__Output as _sexton_v1_ReplicationState__Output } from '../../sexton/v1/ReplicationState.js';
import type { Long } from '@grpc/proto-loader';

/**
 * What the leader knows about the progress of one member.
 */
export interface MemberProgress {
  'member'?: (_sexton_v1_Member | null);
  /**
   * The highest log index known to be on the member's disk.
   */
  'matchIndex'?: (number | string | Long);
  /**
   * The leader's last log index minus `match_index`.
   */
  'trailingEntries'?: (number | string | Long);
  /**
   * Time since the leader last received a message from the member, by a monotonic clock. Absent: no
   * message since this leader took over. 0 for the leader itself.
   */
  'lastContact'?: (_google_protobuf_Duration | null);
  /**
   * The leader received a message from the member within the last election timeout.
   */
  'reachable'?: (boolean);
  /**
   * UNSPECIFIED for the leader itself.
   */
  'state'?: (_sexton_v1_ReplicationState);
  /**
   * As last reported by the member. 0: not reported yet.
   */
  'appliedIndex'?: (number | string | Long);
  /**
   * Only in state SNAPSHOT: the bytes sent so far.
   */
  'snapshotBytesSent'?: (number | string | Long);
  /**
   * Only in state SNAPSHOT: the estimated size of the whole snapshot.
   */
  'snapshotBytesApproximate'?: (number | string | Long);
  /**
   * The highest index at which the member's state was compared with the leader's and found equal.
   * The states were then equal at every earlier index too. 0: not compared since this leader took
   * over.
   */
  'digestEqualIndex'?: (number | string | Long);
  /**
   * Only for a learner: it can be promoted now. The leader updates this continuously.
   */
  'promotable'?: (boolean);
  /**
   * Only for a learner that cannot be promoted: the reason, with numbers.
   */
  'promotionObstacle'?: (string);
  /**
   * The member's clock minus the leader's clock. The cluster's time, which ends grace periods, is
   * derived from these offsets. Absent for the leader, and until it is measured.
   */
  'clockOffset'?: (_google_protobuf_Duration | null);
  /**
   * The maximum error of `clock_offset`: half of the round trip in which it was measured.
   */
  'clockOffsetError'?: (_google_protobuf_Duration | null);
}

/**
 * What the leader knows about the progress of one member.
 */
export interface MemberProgress__Output {
  'member': (_sexton_v1_Member__Output | null);
  /**
   * The highest log index known to be on the member's disk.
   */
  'matchIndex': (number);
  /**
   * The leader's last log index minus `match_index`.
   */
  'trailingEntries': (number);
  /**
   * Time since the leader last received a message from the member, by a monotonic clock. Absent: no
   * message since this leader took over. 0 for the leader itself.
   */
  'lastContact': (_google_protobuf_Duration__Output | null);
  /**
   * The leader received a message from the member within the last election timeout.
   */
  'reachable': (boolean);
  /**
   * UNSPECIFIED for the leader itself.
   */
  'state': (_sexton_v1_ReplicationState__Output);
  /**
   * As last reported by the member. 0: not reported yet.
   */
  'appliedIndex': (number);
  /**
   * Only in state SNAPSHOT: the bytes sent so far.
   */
  'snapshotBytesSent': (number);
  /**
   * Only in state SNAPSHOT: the estimated size of the whole snapshot.
   */
  'snapshotBytesApproximate': (number);
  /**
   * The highest index at which the member's state was compared with the leader's and found equal.
   * The states were then equal at every earlier index too. 0: not compared since this leader took
   * over.
   */
  'digestEqualIndex': (number);
  /**
   * Only for a learner: it can be promoted now. The leader updates this continuously.
   */
  'promotable': (boolean);
  /**
   * Only for a learner that cannot be promoted: the reason, with numbers.
   */
  'promotionObstacle': (string);
  /**
   * The member's clock minus the leader's clock. The cluster's time, which ends grace periods, is
   * derived from these offsets. Absent for the leader, and until it is measured.
   */
  'clockOffset': (_google_protobuf_Duration__Output | null);
  /**
   * The maximum error of `clock_offset`: half of the round trip in which it was measured.
   */
  'clockOffsetError': (_google_protobuf_Duration__Output | null);
}
