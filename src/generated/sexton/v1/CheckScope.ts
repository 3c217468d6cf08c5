// Original file: proto/sexton/v1/check.proto

/**
 * How far a stream was examined.
 */
export const CheckScope = {
  CHECK_SCOPE_UNSPECIFIED: 'CHECK_SCOPE_UNSPECIFIED',
  /**
   * Its snapshots and manifests were compared with the bucket.
   */
  CHECK_SCOPE_COMPARED: 'CHECK_SCOPE_COMPARED',
  /**
   * It was only counted: its layout has no snapshots, or it has none yet.
   */
  CHECK_SCOPE_USAGE_ONLY: 'CHECK_SCOPE_USAGE_ONLY',
  /**
   * Its purge has begun. It has no other finding than RETENTION_ON_HOLD.
   */
  CHECK_SCOPE_GONE: 'CHECK_SCOPE_GONE',
  /**
   * Only its retention policy was read, as requested.
   */
  CHECK_SCOPE_RETENTION_ONLY: 'CHECK_SCOPE_RETENTION_ONLY',
} as const;

/**
 * How far a stream was examined.
 */
export type CheckScope =
  | 'CHECK_SCOPE_UNSPECIFIED'
  | 0
  /**
   * Its snapshots and manifests were compared with the bucket.
   */
  | 'CHECK_SCOPE_COMPARED'
  | 1
  /**
   * It was only counted: its layout has no snapshots, or it has none yet.
   */
  | 'CHECK_SCOPE_USAGE_ONLY'
  | 2
  /**
   * Its purge has begun. It has no other finding than RETENTION_ON_HOLD.
   */
  | 'CHECK_SCOPE_GONE'
  | 3
  /**
   * Only its retention policy was read, as requested.
   */
  | 'CHECK_SCOPE_RETENTION_ONLY'
  | 4

/**
 * How far a stream was examined.
 */
export type CheckScope__Output = typeof CheckScope[keyof typeof CheckScope]
