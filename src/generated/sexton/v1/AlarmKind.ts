// Original file: proto/sexton/v1/cluster_service.proto

/**
 * New kinds may be added. For an unknown kind, show the message.
 */
export const AlarmKind = {
  ALARM_KIND_UNSPECIFIED: 'ALARM_KIND_UNSPECIFIED',
  /**
   * Two members have different states at the same index. Stop the member that the alarm names, and
   * let it rejoin as a new member.
   */
  ALARM_KIND_DIGEST_MISMATCH: 'ALARM_KIND_DIGEST_MISMATCH',
  /**
   * If one more voter fails, the cluster loses its majority.
   */
  ALARM_KIND_NO_FAULT_TOLERANCE: 'ALARM_KIND_NO_FAULT_TOLERANCE',
  ALARM_KIND_MEMBER_UNREACHABLE: 'ALARM_KIND_MEMBER_UNREACHABLE',
  /**
   * No node raises this alarm at present.
   */
  ALARM_KIND_DISK_SLOW: 'ALARM_KIND_DISK_SLOW',
  ALARM_KIND_DISK_NEARLY_FULL: 'ALARM_KIND_DISK_NEARLY_FULL',
  ALARM_KIND_STORAGE_NOT_READY: 'ALARM_KIND_STORAGE_NOT_READY',
  /**
   * See BLOCKED_REASON_FOREIGN_MARKER.
   */
  ALARM_KIND_FOREIGN_MARKER: 'ALARM_KIND_FOREIGN_MARKER',
  ALARM_KIND_PURGE_BLOCKED: 'ALARM_KIND_PURGE_BLOCKED',
  /**
   * The clock of a member or of the object store certainly differs from the cluster's time by more
   * than the configured bound. One wrong clock changes no deadline; two wrong clocks of three do.
   */
  ALARM_KIND_CLOCK_OFFSET: 'ALARM_KIND_CLOCK_OFFSET',
  /**
   * Purges are paused after a restore until an operator resumes them.
   */
  ALARM_KIND_PURGES_PAUSED_AFTER_RESTORE: 'ALARM_KIND_PURGES_PAUSED_AFTER_RESTORE',
  /**
   * Nothing is purged, and the object store is not the reason: an operator paused purging, or the
   * leader has just started.
   */
  ALARM_KIND_PURGES_STOPPED: 'ALARM_KIND_PURGES_STOPPED',
  /**
   * The leader receives messages from two members, but one of them receives none from the other. An
   * election between them may fail.
   */
  ALARM_KIND_MEMBERS_DISCONNECTED: 'ALARM_KIND_MEMBERS_DISCONNECTED',
  /**
   * Purges wait because clients still send to deleted streams.
   */
  ALARM_KIND_CLIENTS_STILL_SENDING: 'ALARM_KIND_CLIENTS_STILL_SENDING',
  /**
   * A writer created a stream again below a purged prefix without creating it in the catalog.
   */
  ALARM_KIND_STREAM_REBORN: 'ALARM_KIND_STREAM_REBORN',
  /**
   * A member has acknowledged entries that the cluster has lost, because disks of other members
   * were restored to an earlier state. Keep the data directory of the member that the alarm names.
   * Purges are paused until an operator resumes them.
   */
  ALARM_KIND_COMMITTED_ENTRIES_LOST: 'ALARM_KIND_COMMITTED_ENTRIES_LOST',
  /**
   * Committed entries carry times in the future, because most members' clocks, or the only member's
   * clock, were wrong. Nothing is purged early because of this. Everything that waits for a time
   * waits longer, until the moment that the message names.
   */
  ALARM_KIND_COMMITTED_TIME_AHEAD: 'ALARM_KIND_COMMITTED_TIME_AHEAD',
  /**
   * The leader does not know the time, because the clocks of two members differ and no third clock
   * decides which is right. Nothing is written or purged.
   */
  ALARM_KIND_TIME_UNKNOWN: 'ALARM_KIND_TIME_UNKNOWN',
  /**
   * The node lacks TLS, an access file or a proof of members: whoever reaches its ports can read
   * what is sent, act as anybody, or take part as a member.
   */
  ALARM_KIND_INSECURE: 'ALARM_KIND_INSECURE',
  /**
   * Deleted streams are over the policy's budget. They are not purged until an admin approves, and
   * they can be undeleted. The message names who deleted them.
   */
  ALARM_KIND_PURGES_AWAIT_APPROVAL: 'ALARM_KIND_PURGES_AWAIT_APPROVAL',
  /**
   * Streams were deleted with a grace period below the policy's minimum, and got the minimum. The
   * message names who deleted them. It ends when they are undeleted, approved or being purged.
   */
  ALARM_KIND_GRACE_PERIOD_RAISED: 'ALARM_KIND_GRACE_PERIOD_RAISED',
  /**
   * The TLS certificate that the node uses cannot do a member's job: its dates, usages, names or
   * chain are wrong. Open connections stay, but new ones fail.
   */
  ALARM_KIND_CERTIFICATE_INVALID: 'ALARM_KIND_CERTIFICATE_INVALID',
  /**
   * The node's TLS certificate, or a certificate authority in its chain, expires soon.
   */
  ALARM_KIND_CERTIFICATE_EXPIRING: 'ALARM_KIND_CERTIFICATE_EXPIRING',
  /**
   * A replaced access file, key set, certificate or cluster secret is not valid. The node still
   * uses the last valid one, so a withdrawn token may still work.
   */
  ALARM_KIND_FILE_REFUSED: 'ALARM_KIND_FILE_REFUSED',
  /**
   * The node cannot fetch the keys of an issuer of JWTs. It uses the last ones for a limited time.
   */
  ALARM_KIND_ISSUER_UNREACHABLE: 'ALARM_KIND_ISSUER_UNREACHABLE',
  /**
   * The node cannot write its access log.
   */
  ALARM_KIND_ACCESS_LOG_FAILED: 'ALARM_KIND_ACCESS_LOG_FAILED',
  /**
   * Purges wait for an ingest node that the holder of its session cannot reach.
   */
  ALARM_KIND_INGEST_NODE_DOWN: 'ALARM_KIND_INGEST_NODE_DOWN',
  /**
   * The last scan of the bucket found damage in ACTIVE streams.
   */
  ALARM_KIND_STREAMS_DAMAGED: 'ALARM_KIND_STREAMS_DAMAGED',
  /**
   * The last scan found objects that no stream needs and no purge removes.
   */
  ALARM_KIND_RESIDUE_FOUND: 'ALARM_KIND_RESIDUE_FOUND',
  /**
   * Scans keep failing, or none was complete for too long.
   */
  ALARM_KIND_SCAN_FAILING: 'ALARM_KIND_SCAN_FAILING',
  /**
   * Streams were deleted with a grace period below the policy's default. The message names who
   * deleted them. It ends when they are undeleted, held, approved or being purged.
   */
  ALARM_KIND_GRACE_PERIOD_SHORT: 'ALARM_KIND_GRACE_PERIOD_SHORT',
} as const;

/**
 * New kinds may be added. For an unknown kind, show the message.
 */
export type AlarmKind =
  | 'ALARM_KIND_UNSPECIFIED'
  | 0
  /**
   * Two members have different states at the same index. Stop the member that the alarm names, and
   * let it rejoin as a new member.
   */
  | 'ALARM_KIND_DIGEST_MISMATCH'
  | 1
  /**
   * If one more voter fails, the cluster loses its majority.
   */
  | 'ALARM_KIND_NO_FAULT_TOLERANCE'
  | 2
  | 'ALARM_KIND_MEMBER_UNREACHABLE'
  | 3
  /**
   * No node raises this alarm at present.
   */
  | 'ALARM_KIND_DISK_SLOW'
  | 4
  | 'ALARM_KIND_DISK_NEARLY_FULL'
  | 5
  | 'ALARM_KIND_STORAGE_NOT_READY'
  | 6
  /**
   * See BLOCKED_REASON_FOREIGN_MARKER.
   */
  | 'ALARM_KIND_FOREIGN_MARKER'
  | 7
  | 'ALARM_KIND_PURGE_BLOCKED'
  | 8
  /**
   * The clock of a member or of the object store certainly differs from the cluster's time by more
   * than the configured bound. One wrong clock changes no deadline; two wrong clocks of three do.
   */
  | 'ALARM_KIND_CLOCK_OFFSET'
  | 9
  /**
   * Purges are paused after a restore until an operator resumes them.
   */
  | 'ALARM_KIND_PURGES_PAUSED_AFTER_RESTORE'
  | 10
  /**
   * Nothing is purged, and the object store is not the reason: an operator paused purging, or the
   * leader has just started.
   */
  | 'ALARM_KIND_PURGES_STOPPED'
  | 11
  /**
   * The leader receives messages from two members, but one of them receives none from the other. An
   * election between them may fail.
   */
  | 'ALARM_KIND_MEMBERS_DISCONNECTED'
  | 12
  /**
   * Purges wait because clients still send to deleted streams.
   */
  | 'ALARM_KIND_CLIENTS_STILL_SENDING'
  | 13
  /**
   * A writer created a stream again below a purged prefix without creating it in the catalog.
   */
  | 'ALARM_KIND_STREAM_REBORN'
  | 14
  /**
   * A member has acknowledged entries that the cluster has lost, because disks of other members
   * were restored to an earlier state. Keep the data directory of the member that the alarm names.
   * Purges are paused until an operator resumes them.
   */
  | 'ALARM_KIND_COMMITTED_ENTRIES_LOST'
  | 15
  /**
   * Committed entries carry times in the future, because most members' clocks, or the only member's
   * clock, were wrong. Nothing is purged early because of this. Everything that waits for a time
   * waits longer, until the moment that the message names.
   */
  | 'ALARM_KIND_COMMITTED_TIME_AHEAD'
  | 16
  /**
   * The leader does not know the time, because the clocks of two members differ and no third clock
   * decides which is right. Nothing is written or purged.
   */
  | 'ALARM_KIND_TIME_UNKNOWN'
  | 17
  /**
   * The node lacks TLS, an access file or a proof of members: whoever reaches its ports can read
   * what is sent, act as anybody, or take part as a member.
   */
  | 'ALARM_KIND_INSECURE'
  | 18
  /**
   * Deleted streams are over the policy's budget. They are not purged until an admin approves, and
   * they can be undeleted. The message names who deleted them.
   */
  | 'ALARM_KIND_PURGES_AWAIT_APPROVAL'
  | 19
  /**
   * Streams were deleted with a grace period below the policy's minimum, and got the minimum. The
   * message names who deleted them. It ends when they are undeleted, approved or being purged.
   */
  | 'ALARM_KIND_GRACE_PERIOD_RAISED'
  | 20
  /**
   * The TLS certificate that the node uses cannot do a member's job: its dates, usages, names or
   * chain are wrong. Open connections stay, but new ones fail.
   */
  | 'ALARM_KIND_CERTIFICATE_INVALID'
  | 21
  /**
   * The node's TLS certificate, or a certificate authority in its chain, expires soon.
   */
  | 'ALARM_KIND_CERTIFICATE_EXPIRING'
  | 22
  /**
   * A replaced access file, key set, certificate or cluster secret is not valid. The node still
   * uses the last valid one, so a withdrawn token may still work.
   */
  | 'ALARM_KIND_FILE_REFUSED'
  | 23
  /**
   * The node cannot fetch the keys of an issuer of JWTs. It uses the last ones for a limited time.
   */
  | 'ALARM_KIND_ISSUER_UNREACHABLE'
  | 24
  /**
   * The node cannot write its access log.
   */
  | 'ALARM_KIND_ACCESS_LOG_FAILED'
  | 25
  /**
   * Purges wait for an ingest node that the holder of its session cannot reach.
   */
  | 'ALARM_KIND_INGEST_NODE_DOWN'
  | 26
  /**
   * The last scan of the bucket found damage in ACTIVE streams.
   */
  | 'ALARM_KIND_STREAMS_DAMAGED'
  | 27
  /**
   * The last scan found objects that no stream needs and no purge removes.
   */
  | 'ALARM_KIND_RESIDUE_FOUND'
  | 28
  /**
   * Scans keep failing, or none was complete for too long.
   */
  | 'ALARM_KIND_SCAN_FAILING'
  | 29
  /**
   * Streams were deleted with a grace period below the policy's default. The message names who
   * deleted them. It ends when they are undeleted, held, approved or being purged.
   */
  | 'ALARM_KIND_GRACE_PERIOD_SHORT'
  | 30

/**
 * New kinds may be added. For an unknown kind, show the message.
 */
export type AlarmKind__Output = typeof AlarmKind[keyof typeof AlarmKind]
