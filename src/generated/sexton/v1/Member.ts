// Original file: proto/sexton/v1/member.proto

import type { MemberRole as _sexton_v1_MemberRole, MemberRole__Output as _sexton_v1_MemberRole__Output } from '../../sexton/v1/MemberRole.js';

/**
 * One member of the cluster, as in the committed configuration.
 */
export interface Member {
  /**
   * At least 1, and unique: the id of a removed member is never assigned again.
   */
  'memberId'?: (number);
  /**
   * The `host:port` of the member's gRPC listener, for clients and for other members. Errors that
   * name the leader contain it, so both must be able to reach it.
   */
  'address'?: (string);
  /**
   * The `host:port` of metrics, health and the status page, as the member reported it last. Empty: it
   * has none or has not reported. Only GetLeaderStatus and GetNodeStatus set it.
   */
  'httpAddress'?: (string);
  'role'?: (_sexton_v1_MemberRole);
  /**
   * Random, 32 lower-case hexadecimal digits, created when the member's data directory was
   * initialised. If a node has the same member id but another directory, its disk was wiped, and
   * the cluster refuses it. Empty for a member that was added and has not connected yet.
   */
  'directoryId'?: (string);
}

/**
 * One member of the cluster, as in the committed configuration.
 */
export interface Member__Output {
  /**
   * At least 1, and unique: the id of a removed member is never assigned again.
   */
  'memberId': (number);
  /**
   * The `host:port` of the member's gRPC listener, for clients and for other members. Errors that
   * name the leader contain it, so both must be able to reach it.
   */
  'address': (string);
  /**
   * The `host:port` of metrics, health and the status page, as the member reported it last. Empty: it
   * has none or has not reported. Only GetLeaderStatus and GetNodeStatus set it.
   */
  'httpAddress': (string);
  'role': (_sexton_v1_MemberRole__Output);
  /**
   * Random, 32 lower-case hexadecimal digits, created when the member's data directory was
   * initialised. If a node has the same member id but another directory, its disk was wiped, and
   * the cluster refuses it. Empty for a member that was added and has not connected yet.
   */
  'directoryId': (string);
}
