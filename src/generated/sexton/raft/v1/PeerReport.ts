// Original file: proto/sexton/raft/v1/raft_service.proto

import type { HeardMember as _sexton_raft_v1_HeardMember, HeardMember__Output as _sexton_raft_v1_HeardMember__Output } from '../../../sexton/raft/v1/HeardMember.js';
import type { Long } from '@grpc/proto-loader';

/**
 * From which members the sender hears, how their clocks differ from its own, and which commands it can
 * apply. The clock measurements are only for status displays: no decision and no order depends on them.
 */
export interface PeerReport {
  /**
   * Increases with each report of this sender. The receiver returns it in `echo`.
   */
  'sequence'?: (number | string | Long);
  /**
   * The sender's wall clock when it sent this report, in milliseconds since the Unix epoch.
   */
  'wallMs'?: (number | string | Long);
  /**
   * `sequence` of the latest report that the sender received from the receiver. 0 if there is none.
   */
  'echo'?: (number | string | Long);
  /**
   * Microseconds between the receipt of that report and this one, by the sender's monotonic clock. The
   * receiver subtracts it from the time since it sent that report, and gets the round-trip time.
   */
  'echoHeldUs'?: (number | string | Long);
  /**
   * At most 64.
   */
  'heard'?: (_sexton_raft_v1_HeardMember)[];
  /**
   * How long the sender's process has been running, in microseconds, above 0. It shows whether a member
   * that is missing from `heard` is silent, or the sender has only just started. 0 if not reported.
   */
  'runningUs'?: (number | string | Long);
  /**
   * The highest feature level that the sender accepts: the highest command tag of the catalog that it
   * can apply, or the level in use for as long as its operator may go back to the version before. The
   * leader raises the cluster's level when every member accepts it. 0 if the sender's version does not
   * have this field.
   */
  'newestCommandTag'?: (number);
  /**
   * How long the sender's log write in progress has taken, or else how long its latest one took. In
   * microseconds, above 0. A leader with a stalled disk steps down only if another member has a faster
   * one. 0 if the sender's version does not have this field.
   */
  'logWriteUs'?: (number | string | Long);
  /**
   * The highest log index that the sender has applied. Only for the status. 0 if not reported.
   */
  'appliedIndex'?: (number | string | Long);
  /**
   * The `host:port` of the sender's metrics and status page. Only for the status. Empty if not reported.
   */
  'httpAddress'?: (string);
}

/**
 * From which members the sender hears, how their clocks differ from its own, and which commands it can
 * apply. The clock measurements are only for status displays: no decision and no order depends on them.
 */
export interface PeerReport__Output {
  /**
   * Increases with each report of this sender. The receiver returns it in `echo`.
   */
  'sequence': (number);
  /**
   * The sender's wall clock when it sent this report, in milliseconds since the Unix epoch.
   */
  'wallMs': (number);
  /**
   * `sequence` of the latest report that the sender received from the receiver. 0 if there is none.
   */
  'echo': (number);
  /**
   * Microseconds between the receipt of that report and this one, by the sender's monotonic clock. The
   * receiver subtracts it from the time since it sent that report, and gets the round-trip time.
   */
  'echoHeldUs': (number);
  /**
   * At most 64.
   */
  'heard': (_sexton_raft_v1_HeardMember__Output)[];
  /**
   * How long the sender's process has been running, in microseconds, above 0. It shows whether a member
   * that is missing from `heard` is silent, or the sender has only just started. 0 if not reported.
   */
  'runningUs': (number);
  /**
   * The highest feature level that the sender accepts: the highest command tag of the catalog that it
   * can apply, or the level in use for as long as its operator may go back to the version before. The
   * leader raises the cluster's level when every member accepts it. 0 if the sender's version does not
   * have this field.
   */
  'newestCommandTag': (number);
  /**
   * How long the sender's log write in progress has taken, or else how long its latest one took. In
   * microseconds, above 0. A leader with a stalled disk steps down only if another member has a faster
   * one. 0 if the sender's version does not have this field.
   */
  'logWriteUs': (number);
  /**
   * The highest log index that the sender has applied. Only for the status. 0 if not reported.
   */
  'appliedIndex': (number);
  /**
   * The `host:port` of the sender's metrics and status page. Only for the status. Empty if not reported.
   */
  'httpAddress': (string);
}
