// Original file: proto/sexton/v1/guards.proto

/**
 * Data that a purge cannot remove, or cannot see. New kinds may be added.
 */
export const Remainder = {
  REMAINDER_UNSPECIFIED: 'REMAINDER_UNSPECIFIED',
  /**
   * The bucket replicates its objects to another bucket.
   */
  REMAINDER_REPLICAS: 'REMAINDER_REPLICAS',
  /**
   * The store keeps deleted objects for a time.
   */
  REMAINDER_SOFT_DELETED_COPIES: 'REMAINDER_SOFT_DELETED_COPIES',
  /**
   * The store does not list all unfinished multipart uploads.
   */
  REMAINDER_UNLISTED_UPLOADS: 'REMAINDER_UNLISTED_UPLOADS',
  /**
   * Parseable keeps values of the stream's fields in its own stream `pstats`.
   */
  REMAINDER_PARSEABLE_FIELD_STATS: 'REMAINDER_PARSEABLE_FIELD_STATS',
  /**
   * A later incarnation uses the prefix, and its objects were left alone.
   */
  REMAINDER_NEW_INCARNATION: 'REMAINDER_NEW_INCARNATION',
  /**
   * The store did not say whether the bucket is replicated.
   */
  REMAINDER_REPLICAS_NOT_CHECKED: 'REMAINDER_REPLICAS_NOT_CHECKED',
  /**
   * The store did not say whether it keeps deleted objects.
   */
  REMAINDER_SOFT_DELETE_NOT_CHECKED: 'REMAINDER_SOFT_DELETE_NOT_CHECKED',
  /**
   * The latest sweep was skipped, because another stream had taken over the prefix. Objects that
   * arrived late were not looked for.
   */
  REMAINDER_LATE_OBJECTS_NOT_CHECKED: 'REMAINDER_LATE_OBJECTS_NOT_CHECKED',
  /**
   * A node that was given up may have events of the stream in its staging folder.
   */
  REMAINDER_STAGED_EVENTS: 'REMAINDER_STAGED_EVENTS',
  /**
   * A query node has missed the delete, and may have files of the stream in its hot tier.
   */
  REMAINDER_HOT_TIER: 'REMAINDER_HOT_TIER',
} as const;

/**
 * Data that a purge cannot remove, or cannot see. New kinds may be added.
 */
export type Remainder =
  | 'REMAINDER_UNSPECIFIED'
  | 0
  /**
   * The bucket replicates its objects to another bucket.
   */
  | 'REMAINDER_REPLICAS'
  | 1
  /**
   * The store keeps deleted objects for a time.
   */
  | 'REMAINDER_SOFT_DELETED_COPIES'
  | 2
  /**
   * The store does not list all unfinished multipart uploads.
   */
  | 'REMAINDER_UNLISTED_UPLOADS'
  | 3
  /**
   * Parseable keeps values of the stream's fields in its own stream `pstats`.
   */
  | 'REMAINDER_PARSEABLE_FIELD_STATS'
  | 4
  /**
   * A later incarnation uses the prefix, and its objects were left alone.
   */
  | 'REMAINDER_NEW_INCARNATION'
  | 5
  /**
   * The store did not say whether the bucket is replicated.
   */
  | 'REMAINDER_REPLICAS_NOT_CHECKED'
  | 6
  /**
   * The store did not say whether it keeps deleted objects.
   */
  | 'REMAINDER_SOFT_DELETE_NOT_CHECKED'
  | 7
  /**
   * The latest sweep was skipped, because another stream had taken over the prefix. Objects that
   * arrived late were not looked for.
   */
  | 'REMAINDER_LATE_OBJECTS_NOT_CHECKED'
  | 8
  /**
   * A node that was given up may have events of the stream in its staging folder.
   */
  | 'REMAINDER_STAGED_EVENTS'
  | 9
  /**
   * A query node has missed the delete, and may have files of the stream in its hot tier.
   */
  | 'REMAINDER_HOT_TIER'
  | 10

/**
 * Data that a purge cannot remove, or cannot see. New kinds may be added.
 */
export type Remainder__Output = typeof Remainder[keyof typeof Remainder]
