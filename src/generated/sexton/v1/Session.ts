// Original file: proto/sexton/v1/ingest_service.proto

import type { SessionState as _sexton_v1_SessionState, SessionState__Output as _sexton_v1_SessionState__Output } from '../../sexton/v1/SessionState.js';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { Long } from '@grpc/proto-loader';

/**
 * The lease of one ingest node.
 */
export interface Session {
  /**
   * Opaque, at most 64 bytes, never reused.
   */
  'sessionId'?: (string);
  /**
   * The name that the node chose for itself. Two sessions may have the same name, for example after
   * a restart.
   */
  'nodeId'?: (string);
  'state'?: (_sexton_v1_SessionState);
  'ttl'?: (_google_protobuf_Duration | null);
  'uploadDeadline'?: (_google_protobuf_Duration | null);
  /**
   * The session does not delay streams whose drain began at or before this revision. 0: the session
   * was opened with `covers_earlier` and delays every stream that drains.
   */
  'openedRevision'?: (number | string | Long);
  /**
   * The node's uploads are settled for every stream that was deleted at or before this revision.
   * Absent: not reported since the current leader took over. That leader waits for a report or for
   * the end of the lease.
   */
  'drainedRevision'?: (number | string | Long);
  /**
   * The remaining time of the lease, by the leader's monotonic clock. This is a duration and not a
   * time of day, so that no two clocks have to agree. In state EXPIRED: the time until the
   * session's last upload has passed its deadline. A new leader extends every lease by one TTL.
   * Absent in state CLOSED.
   */
  'leaseRemaining'?: (_google_protobuf_Duration | null);
  'openTime'?: (_google_protobuf_Timestamp | null);
  /**
   * The number of draining purges that wait for this session.
   */
  'waitingPurges'?: (number);
  /**
   * The number of deleted streams that the node has started to hold again, as last reported.
   */
  'takenUpStreams'?: (number);
  /**
   * From the last keep-alive. 0: the holder uses the library of version 0.3.0 or older, or another
   * one. Absent: no keep-alive has reached the current leader.
   */
  'libraryLevel'?: (number);
  '_drainedRevision'?: "drainedRevision";
  '_libraryLevel'?: "libraryLevel";
}

/**
 * The lease of one ingest node.
 */
export interface Session__Output {
  /**
   * Opaque, at most 64 bytes, never reused.
   */
  'sessionId': (string);
  /**
   * The name that the node chose for itself. Two sessions may have the same name, for example after
   * a restart.
   */
  'nodeId': (string);
  'state': (_sexton_v1_SessionState__Output);
  'ttl': (_google_protobuf_Duration__Output | null);
  'uploadDeadline': (_google_protobuf_Duration__Output | null);
  /**
   * The session does not delay streams whose drain began at or before this revision. 0: the session
   * was opened with `covers_earlier` and delays every stream that drains.
   */
  'openedRevision': (number);
  /**
   * The node's uploads are settled for every stream that was deleted at or before this revision.
   * Absent: not reported since the current leader took over. That leader waits for a report or for
   * the end of the lease.
   */
  'drainedRevision'?: (number);
  /**
   * The remaining time of the lease, by the leader's monotonic clock. This is a duration and not a
   * time of day, so that no two clocks have to agree. In state EXPIRED: the time until the
   * session's last upload has passed its deadline. A new leader extends every lease by one TTL.
   * Absent in state CLOSED.
   */
  'leaseRemaining': (_google_protobuf_Duration__Output | null);
  'openTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * The number of draining purges that wait for this session.
   */
  'waitingPurges': (number);
  /**
   * The number of deleted streams that the node has started to hold again, as last reported.
   */
  'takenUpStreams': (number);
  /**
   * From the last keep-alive. 0: the holder uses the library of version 0.3.0 or older, or another
   * one. Absent: no keep-alive has reached the current leader.
   */
  'libraryLevel'?: (number);
  '_drainedRevision'?: "drainedRevision";
  '_libraryLevel'?: "libraryLevel";
}
