// Original file: proto/sexton/v1/storage_service.proto

/**
 * The kinds of findings. The first four are leftovers, LATE_OBJECTS only after the purge has begun
 * (see `AuditFinding.leftover`). The others are for information and do not indicate a fault.
 */
export const AuditFindingKind = {
  AUDIT_FINDING_KIND_UNSPECIFIED: 'AUDIT_FINDING_KIND_UNSPECIFIED',
  /**
   * Log data without the metadata that makes it a stream for the program that wrote it. That
   * program can neither list nor delete it.
   */
  AUDIT_FINDING_KIND_RESIDUE: 'AUDIT_FINDING_KIND_RESIDUE',
  /**
   * Data under the prefix of a stream that was purged. The catalog may have forgotten the stream.
   */
  AUDIT_FINDING_KIND_PURGED_PREFIX: 'AUDIT_FINDING_KIND_PURGED_PREFIX',
  /**
   * Data under the prefix of a deleted stream that is newer than the deletion. While the stream
   * waits for its purge, this is not a leftover, because the purge will remove it. Later it means
   * that a node wrote without any barrier.
   */
  AUDIT_FINDING_KIND_LATE_OBJECTS: 'AUDIT_FINDING_KIND_LATE_OBJECTS',
  /**
   * Parts of multipart uploads that were never completed. They are not objects, but they are stored
   * and billed.
   */
  AUDIT_FINDING_KIND_UNFINISHED_UPLOAD: 'AUDIT_FINDING_KIND_UNFINISHED_UPLOAD',
  /**
   * A complete stream that the catalog does not know.
   */
  AUDIT_FINDING_KIND_UNKNOWN_STREAM: 'AUDIT_FINDING_KIND_UNKNOWN_STREAM',
  /**
   * Data that does not look like log data. It is not counted, and can be adopted as deleted only
   * with `force`.
   */
  AUDIT_FINDING_KIND_FOREIGN: 'AUDIT_FINDING_KIND_FOREIGN',
  /**
   * The contents of a stream that is not PURGED. Reported only with `include_usage`. Not a leftover.
   */
  AUDIT_FINDING_KIND_USAGE: 'AUDIT_FINDING_KIND_USAGE',
  /**
   * A complete stream has metadata of ingest nodes that are no longer in the deployment's registry.
   * `writer_node_ids` lists these nodes. Queries still need the metadata to find what the nodes
   * wrote, so it is not a leftover.
   */
  AUDIT_FINDING_KIND_GONE_NODE_METADATA: 'AUDIT_FINDING_KIND_GONE_NODE_METADATA',
  /**
   * A stream is ACTIVE in the catalog, but Parseable has no metadata that makes it a stream there:
   * it was deleted through Parseable's own API, was never created, or has lost only that metadata.
   * Reported only for streams that have existed for at least `minimum_age`, under the prefix that
   * Parseable derives from the name, in a bucket that a Parseable deployment uses. The data that
   * remains under the prefix is counted, but is not a leftover: it may be the only copy.
   */
  AUDIT_FINDING_KIND_MISSING_METADATA: 'AUDIT_FINDING_KIND_MISSING_METADATA',
} as const;

/**
 * The kinds of findings. The first four are leftovers, LATE_OBJECTS only after the purge has begun
 * (see `AuditFinding.leftover`). The others are for information and do not indicate a fault.
 */
export type AuditFindingKind =
  | 'AUDIT_FINDING_KIND_UNSPECIFIED'
  | 0
  /**
   * Log data without the metadata that makes it a stream for the program that wrote it. That
   * program can neither list nor delete it.
   */
  | 'AUDIT_FINDING_KIND_RESIDUE'
  | 1
  /**
   * Data under the prefix of a stream that was purged. The catalog may have forgotten the stream.
   */
  | 'AUDIT_FINDING_KIND_PURGED_PREFIX'
  | 2
  /**
   * Data under the prefix of a deleted stream that is newer than the deletion. While the stream
   * waits for its purge, this is not a leftover, because the purge will remove it. Later it means
   * that a node wrote without any barrier.
   */
  | 'AUDIT_FINDING_KIND_LATE_OBJECTS'
  | 3
  /**
   * Parts of multipart uploads that were never completed. They are not objects, but they are stored
   * and billed.
   */
  | 'AUDIT_FINDING_KIND_UNFINISHED_UPLOAD'
  | 4
  /**
   * A complete stream that the catalog does not know.
   */
  | 'AUDIT_FINDING_KIND_UNKNOWN_STREAM'
  | 5
  /**
   * Data that does not look like log data. It is not counted, and can be adopted as deleted only
   * with `force`.
   */
  | 'AUDIT_FINDING_KIND_FOREIGN'
  | 6
  /**
   * The contents of a stream that is not PURGED. Reported only with `include_usage`. Not a leftover.
   */
  | 'AUDIT_FINDING_KIND_USAGE'
  | 7
  /**
   * A complete stream has metadata of ingest nodes that are no longer in the deployment's registry.
   * `writer_node_ids` lists these nodes. Queries still need the metadata to find what the nodes
   * wrote, so it is not a leftover.
   */
  | 'AUDIT_FINDING_KIND_GONE_NODE_METADATA'
  | 8
  /**
   * A stream is ACTIVE in the catalog, but Parseable has no metadata that makes it a stream there:
   * it was deleted through Parseable's own API, was never created, or has lost only that metadata.
   * Reported only for streams that have existed for at least `minimum_age`, under the prefix that
   * Parseable derives from the name, in a bucket that a Parseable deployment uses. The data that
   * remains under the prefix is counted, but is not a leftover: it may be the only copy.
   */
  | 'AUDIT_FINDING_KIND_MISSING_METADATA'
  | 9

/**
 * The kinds of findings. The first four are leftovers, LATE_OBJECTS only after the purge has begun
 * (see `AuditFinding.leftover`). The others are for information and do not indicate a fault.
 */
export type AuditFindingKind__Output = typeof AuditFindingKind[keyof typeof AuditFindingKind]
