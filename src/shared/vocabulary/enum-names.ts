/**
 * The names of the API's enum values, without the prefixes that they have in the proto files. The client, the server,
 * the status page and the command line use these lists; a test compares each list with its proto enum.
 */

/** The values of `StreamState`. Nodes store a value as its position: only append. */
export const STREAM_STATES = ['ACTIVE', 'DELETED', 'PURGING', 'PURGED'] as const;

/** The values of `StreamEventType`. */
export const STREAM_EVENT_TYPES = [
  'CREATED',
  'DELETED',
  'UNDELETED',
  'PURGE_STARTED',
  'PURGE_PROGRESSED',
  'DRAINED',
  'EMPTIED',
  'PURGED',
  'RESIDUE_SWEPT',
  'FORGOTTEN',
] as const;

/** The values of `DecisionKind`. Nodes store a value as its position: only append. */
export const DECISION_KINDS = [
  'DELETE',
  'UNDELETE',
  'HOLD',
  'RELEASE',
  'PAUSE',
  'RESUME',
  'APPROVE',
  'END_GRACE_PERIOD',
  'DISCARD_NEW_WRITES',
  'SET_POLICY',
  'REMOVE_POLICY',
  'ADMIT_WRITERS',
  'FINISH_RECOVERY',
] as const;

/** The values of `PurgePhase`. */
export const PURGE_PHASES = [
  'WAITING',
  'DRAINING',
  'QUEUED',
  'RUNNING',
  'VERIFYING',
  'RETRYING',
  'BLOCKED',
  'PAUSED',
  'DONE',
  'HELD',
] as const;

/** The values of `BlockedReason`. Nodes store a value by its position: only append. */
export const BLOCKED_REASONS = [
  /** The identity may not list, or may not delete, below the prefix. */
  'ACCESS_DENIED',
  /** The store rejects the credentials. */
  'BAD_CREDENTIALS',
  /** Retention or a legal hold on some version. */
  'OBJECT_LOCKED',
  'BUCKET_MISSING',
  /** The bucket's marker names another cluster (P9). */
  'FOREIGN_MARKER',
  /** The store lacks an operation that a complete and safe purge of this prefix needs. */
  'STORE_UNSUITABLE',
  /** Repeated attempts delete everything listed, but something is listed again. */
  'NO_PROGRESS',
  /** A listing contained keys that were not requested, so it cannot be used for deletes. */
  'LISTING_UNTRUSTED',
  /**
   * The metadata below the prefix belongs to an incarnation that began after the tombstone, and objects of the deleted
   * incarnation are beside it.
   */
  'STREAM_REBORN',
  /** The metadata below the prefix cannot be read, or does not show which incarnation it belongs to. */
  'METADATA_UNCLEAR',
] as const;

/** The values of `DrainWait`. */
export const DRAIN_WAITS = ['SESSIONS', 'CLIENTS_STILL_SENDING'] as const;

/** The values of `PurgeEstimate.basis`. */
export const ESTIMATE_BASES = ['AT_LEAST', 'FOLDERS', 'LISTED'] as const;

/** The values of `StopReason`. */
export const STOP_REASONS = [
  'PAUSED',
  'RESTORED',
  'STATE_IN_DOUBT',
  'STORAGE_NOT_READY',
  'LEADER_STARTING',
  'FOREIGN_MARKER',
] as const;

/** The values of `PurgeSummary.pauseReason`. */
export const PAUSE_REASONS = ['OPERATOR', 'RESTORED'] as const;

/** The values of `AuditFindingKind`. */
export const AUDIT_FINDING_KINDS = [
  'RESIDUE',
  'PURGED_PREFIX',
  'LATE_OBJECTS',
  'UNFINISHED_UPLOAD',
  'UNKNOWN_STREAM',
  'FOREIGN',
  'USAGE',
  'GONE_NODE_METADATA',
  'MISSING_METADATA',
] as const;

/** The values of `CheckFindingKind`. */
export const CHECK_FINDING_KINDS = [
  'FILE_IN_NO_MANIFEST',
  'MANIFEST_IN_NO_SNAPSHOT',
  'DANGLING_ENTRY',
  'DUPLICATE_ENTRY',
  'DUPLICATE_FILE',
  'MISSING_FILE',
  'WRONG_SIZE',
  'CORRUPT_METADATA',
  'RETENTION_STALLED',
  'RETENTION_BLOCKED',
  'RETENTION_LOST',
  'RETENTION_ON_HOLD',
  'OVERSIZED_METADATA',
  'DAY_WITHOUT_MANIFESTS',
  'PAST_RETENTION',
  'STATISTICS_OF_PURGED',
  'OLD_VERSIONS',
  'UNFINISHED_UPLOADS',
  'MISSING_DATA',
  'MISSING_SNAPSHOT',
  'PATH_OUTSIDE_STREAM',
  'CONFLICTING_SCHEMAS',
  'DATA_OLDER_THAN_STREAM',
  'DELETE_PENDING',
] as const;

/** The values of `CheckSeverity`. */
export const CHECK_SEVERITIES = ['DAMAGE', 'NOTICE'] as const;

/** The values of `CheckScope`. */
export const CHECK_SCOPES = ['COMPARED', 'USAGE_ONLY', 'GONE', 'RETENTION_ONLY'] as const;

/** The values of `RepairOutcome`. */
export const REPAIR_OUTCOMES = ['PLANNED', 'WRITTEN', 'WAITING', 'REFUSED', 'FAILED'] as const;

/** The values of `UsageOrder`. */
export const USAGE_ORDERS = ['SIZE', 'GROWTH', 'NAME', 'DAMAGE'] as const;

/** The values of `SessionState`. */
export const SESSION_STATES = ['OPEN', 'EXPIRED', 'CLOSED'] as const;

/** The values of `NodeKind`. Nodes store a value by its position: only append. */
export const NODE_KINDS = ['INGEST', 'STANDALONE', 'QUERY', 'GATEWAY'] as const;

/** The values of `NodeFault`. */
export const NODE_FAULTS = ['AWAY', 'REFUSES_HELPER', 'OTHER_STORE'] as const;

/** The values of `MemberRole`. */
export const MEMBER_ROLES = ['VOTER', 'LEARNER'] as const;

/** The values of `ReplicationState`. */
export const REPLICATION_STATES = ['PROBE', 'REPLICATE', 'SNAPSHOT'] as const;

/** The values of `MemberLink.state`. */
export const LINK_STATES = ['HEARD', 'SILENT'] as const;

/** The values of `NodeRole`. */
export const NODE_ROLES = [
  'FOLLOWER',
  'PRE_CANDIDATE',
  'CANDIDATE',
  'LEADER',
  'LEARNER',
  'JOINING',
  'REMOVED',
] as const;
