// Original file: proto/sexton/v1/purge.proto

/**
 * What an operator has to fix before a blocked purge can continue.
 */
export const BlockedReason = {
  BLOCKED_REASON_UNSPECIFIED: 'BLOCKED_REASON_UNSPECIFIED',
  /**
   * The credentials do not allow listing or deleting under the prefix.
   */
  BLOCKED_REASON_ACCESS_DENIED: 'BLOCKED_REASON_ACCESS_DENIED',
  /**
   * Retention or a legal hold forbids deleting some version.
   */
  BLOCKED_REASON_OBJECT_LOCKED: 'BLOCKED_REASON_OBJECT_LOCKED',
  /**
   * The bucket does not exist.
   */
  BLOCKED_REASON_BUCKET_MISSING: 'BLOCKED_REASON_BUCKET_MISSING',
  /**
   * The marker object in the bucket names another cluster: two clusters would purge the same
   * bucket. Or the marker is missing, or belongs to another bucket than the one that this cluster
   * marked. A volume may not be mounted, or a name may be mistyped; an empty listing then proves
   * nothing.
   */
  BLOCKED_REASON_FOREIGN_MARKER: 'BLOCKED_REASON_FOREIGN_MARKER',
  /**
   * The store lacks an operation that a complete purge needs, for example listing versions.
   */
  BLOCKED_REASON_STORE_UNSUITABLE: 'BLOCKED_REASON_STORE_UNSUITABLE',
  /**
   * The store confirms deletes, but objects are still listed in every attempt. Either a program
   * keeps writing below the prefix, or the store confirms deletes that it does not perform.
   */
  BLOCKED_REASON_NO_PROGRESS: 'BLOCKED_REASON_NO_PROGRESS',
  /**
   * The store rejects the credentials.
   */
  BLOCKED_REASON_BAD_CREDENTIALS: 'BLOCKED_REASON_BAD_CREDENTIALS',
  /**
   * A listing contained keys outside the requested prefix. Nothing can be deleted on the basis of
   * such a listing.
   */
  BLOCKED_REASON_LISTING_UNTRUSTED: 'BLOCKED_REASON_LISTING_UNTRUSTED',
  /**
   * A writer created the stream again without creating it in the catalog. Objects of the deleted
   * life and of the new one lie side by side, so nothing more is deleted below the prefix.
   */
  BLOCKED_REASON_STREAM_REBORN: 'BLOCKED_REASON_STREAM_REBORN',
  /**
   * The writer's metadata below the prefix cannot be read, or does not show whether it belongs to
   * the deleted life or to a later one. Or the prefix holds data that is not the stream's: a tenant,
   * other streams, backups, or what may be a later incarnation after a restore.
   */
  BLOCKED_REASON_METADATA_UNCLEAR: 'BLOCKED_REASON_METADATA_UNCLEAR',
} as const;

/**
 * What an operator has to fix before a blocked purge can continue.
 */
export type BlockedReason =
  | 'BLOCKED_REASON_UNSPECIFIED'
  | 0
  /**
   * The credentials do not allow listing or deleting under the prefix.
   */
  | 'BLOCKED_REASON_ACCESS_DENIED'
  | 1
  /**
   * Retention or a legal hold forbids deleting some version.
   */
  | 'BLOCKED_REASON_OBJECT_LOCKED'
  | 2
  /**
   * The bucket does not exist.
   */
  | 'BLOCKED_REASON_BUCKET_MISSING'
  | 3
  /**
   * The marker object in the bucket names another cluster: two clusters would purge the same
   * bucket. Or the marker is missing, or belongs to another bucket than the one that this cluster
   * marked. A volume may not be mounted, or a name may be mistyped; an empty listing then proves
   * nothing.
   */
  | 'BLOCKED_REASON_FOREIGN_MARKER'
  | 4
  /**
   * The store lacks an operation that a complete purge needs, for example listing versions.
   */
  | 'BLOCKED_REASON_STORE_UNSUITABLE'
  | 5
  /**
   * The store confirms deletes, but objects are still listed in every attempt. Either a program
   * keeps writing below the prefix, or the store confirms deletes that it does not perform.
   */
  | 'BLOCKED_REASON_NO_PROGRESS'
  | 6
  /**
   * The store rejects the credentials.
   */
  | 'BLOCKED_REASON_BAD_CREDENTIALS'
  | 7
  /**
   * A listing contained keys outside the requested prefix. Nothing can be deleted on the basis of
   * such a listing.
   */
  | 'BLOCKED_REASON_LISTING_UNTRUSTED'
  | 8
  /**
   * A writer created the stream again without creating it in the catalog. Objects of the deleted
   * life and of the new one lie side by side, so nothing more is deleted below the prefix.
   */
  | 'BLOCKED_REASON_STREAM_REBORN'
  | 9
  /**
   * The writer's metadata below the prefix cannot be read, or does not show whether it belongs to
   * the deleted life or to a later one. Or the prefix holds data that is not the stream's: a tenant,
   * other streams, backups, or what may be a later incarnation after a restore.
   */
  | 'BLOCKED_REASON_METADATA_UNCLEAR'
  | 10

/**
 * What an operator has to fix before a blocked purge can continue.
 */
export type BlockedReason__Output = typeof BlockedReason[keyof typeof BlockedReason]
