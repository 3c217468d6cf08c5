// Original file: proto/sexton/v1/check.proto

/**
 * The kinds of findings. Later versions may add some: decide by `CheckFinding.severity`.
 */
export const CheckFindingKind = {
  CHECK_FINDING_KIND_UNSPECIFIED: 'CHECK_FINDING_KIND_UNSPECIFIED',
  /**
   * No manifest lists these data files. Their rows are hidden.
   */
  CHECK_FINDING_KIND_FILE_IN_NO_MANIFEST: 'CHECK_FINDING_KIND_FILE_IN_NO_MANIFEST',
  /**
   * No snapshot names these manifests. The rows of their files are hidden.
   */
  CHECK_FINDING_KIND_MANIFEST_IN_NO_SNAPSHOT: 'CHECK_FINDING_KIND_MANIFEST_IN_NO_SNAPSHOT',
  /**
   * A snapshot names a manifest that does not exist. See RepairStream.
   */
  CHECK_FINDING_KIND_DANGLING_ENTRY: 'CHECK_FINDING_KIND_DANGLING_ENTRY',
  /**
   * Several entries name one manifest. Its rows are repeated.
   */
  CHECK_FINDING_KIND_DUPLICATE_ENTRY: 'CHECK_FINDING_KIND_DUPLICATE_ENTRY',
  /**
   * Manifests list one data file several times. Its rows are repeated.
   */
  CHECK_FINDING_KIND_DUPLICATE_FILE: 'CHECK_FINDING_KIND_DUPLICATE_FILE',
  /**
   * A manifest lists a data file that does not exist.
   */
  CHECK_FINDING_KIND_MISSING_FILE: 'CHECK_FINDING_KIND_MISSING_FILE',
  /**
   * A data file has another size than its manifest says.
   */
  CHECK_FINDING_KIND_WRONG_SIZE: 'CHECK_FINDING_KIND_WRONG_SIZE',
  /**
   * A snapshot or a manifest cannot be parsed.
   */
  CHECK_FINDING_KIND_CORRUPT_METADATA: 'CHECK_FINDING_KIND_CORRUPT_METADATA',
  /**
   * Days are still stored although a retention run should have deleted them.
   */
  CHECK_FINDING_KIND_RETENTION_STALLED: 'CHECK_FINDING_KIND_RETENTION_STALLED',
  /**
   * A folder makes every retention run of the stream fail.
   */
  CHECK_FINDING_KIND_RETENTION_BLOCKED: 'CHECK_FINDING_KIND_RETENTION_BLOCKED',
  /**
   * An earlier scan saw a retention policy that is now missing.
   */
  CHECK_FINDING_KIND_RETENTION_LOST: 'CHECK_FINDING_KIND_RETENTION_LOST',
  /**
   * The stream has a hold, but the writer's retention policy still deletes its days.
   */
  CHECK_FINDING_KIND_RETENTION_ON_HOLD: 'CHECK_FINDING_KIND_RETENTION_ON_HOLD',
  /**
   * A snapshot or a manifest exceeds the limits of the check, and was not read.
   */
  CHECK_FINDING_KIND_OVERSIZED_METADATA: 'CHECK_FINDING_KIND_OVERSIZED_METADATA',
  /**
   * The folder of a day has data files and no manifest.
   */
  CHECK_FINDING_KIND_DAY_WITHOUT_MANIFESTS: 'CHECK_FINDING_KIND_DAY_WITHOUT_MANIFESTS',
  /**
   * Days have expired, and wait for the next retention run.
   */
  CHECK_FINDING_KIND_PAST_RETENTION: 'CHECK_FINDING_KIND_PAST_RETENTION',
  /**
   * The writer's field statistics still have values of a purged stream.
   */
  CHECK_FINDING_KIND_STATISTICS_OF_PURGED: 'CHECK_FINDING_KIND_STATISTICS_OF_PURGED',
  /**
   * The bucket keeps old versions of the stream's objects.
   */
  CHECK_FINDING_KIND_OLD_VERSIONS: 'CHECK_FINDING_KIND_OLD_VERSIONS',
  /**
   * Multipart uploads below the prefix were never completed.
   */
  CHECK_FINDING_KIND_UNFINISHED_UPLOADS: 'CHECK_FINDING_KIND_UNFINISHED_UPLOADS',
  /**
   * Days or a whole stream that an earlier scan saw are gone, and no known retention covers them.
   */
  CHECK_FINDING_KIND_MISSING_DATA: 'CHECK_FINDING_KIND_MISSING_DATA',
  /**
   * The stream has lost all its snapshots. Its data is still there.
   */
  CHECK_FINDING_KIND_MISSING_SNAPSHOT: 'CHECK_FINDING_KIND_MISSING_SNAPSHOT',
  /**
   * A snapshot or a manifest names files outside the stream.
   */
  CHECK_FINDING_KIND_PATH_OUTSIDE_STREAM: 'CHECK_FINDING_KIND_PATH_OUTSIDE_STREAM',
} as const;

/**
 * The kinds of findings. Later versions may add some: decide by `CheckFinding.severity`.
 */
export type CheckFindingKind =
  | 'CHECK_FINDING_KIND_UNSPECIFIED'
  | 0
  /**
   * No manifest lists these data files. Their rows are hidden.
   */
  | 'CHECK_FINDING_KIND_FILE_IN_NO_MANIFEST'
  | 1
  /**
   * No snapshot names these manifests. The rows of their files are hidden.
   */
  | 'CHECK_FINDING_KIND_MANIFEST_IN_NO_SNAPSHOT'
  | 2
  /**
   * A snapshot names a manifest that does not exist. See RepairStream.
   */
  | 'CHECK_FINDING_KIND_DANGLING_ENTRY'
  | 3
  /**
   * Several entries name one manifest. Its rows are repeated.
   */
  | 'CHECK_FINDING_KIND_DUPLICATE_ENTRY'
  | 4
  /**
   * Manifests list one data file several times. Its rows are repeated.
   */
  | 'CHECK_FINDING_KIND_DUPLICATE_FILE'
  | 5
  /**
   * A manifest lists a data file that does not exist.
   */
  | 'CHECK_FINDING_KIND_MISSING_FILE'
  | 6
  /**
   * A data file has another size than its manifest says.
   */
  | 'CHECK_FINDING_KIND_WRONG_SIZE'
  | 7
  /**
   * A snapshot or a manifest cannot be parsed.
   */
  | 'CHECK_FINDING_KIND_CORRUPT_METADATA'
  | 8
  /**
   * Days are still stored although a retention run should have deleted them.
   */
  | 'CHECK_FINDING_KIND_RETENTION_STALLED'
  | 9
  /**
   * A folder makes every retention run of the stream fail.
   */
  | 'CHECK_FINDING_KIND_RETENTION_BLOCKED'
  | 10
  /**
   * An earlier scan saw a retention policy that is now missing.
   */
  | 'CHECK_FINDING_KIND_RETENTION_LOST'
  | 11
  /**
   * The stream has a hold, but the writer's retention policy still deletes its days.
   */
  | 'CHECK_FINDING_KIND_RETENTION_ON_HOLD'
  | 12
  /**
   * A snapshot or a manifest exceeds the limits of the check, and was not read.
   */
  | 'CHECK_FINDING_KIND_OVERSIZED_METADATA'
  | 13
  /**
   * The folder of a day has data files and no manifest.
   */
  | 'CHECK_FINDING_KIND_DAY_WITHOUT_MANIFESTS'
  | 14
  /**
   * Days have expired, and wait for the next retention run.
   */
  | 'CHECK_FINDING_KIND_PAST_RETENTION'
  | 15
  /**
   * The writer's field statistics still have values of a purged stream.
   */
  | 'CHECK_FINDING_KIND_STATISTICS_OF_PURGED'
  | 16
  /**
   * The bucket keeps old versions of the stream's objects.
   */
  | 'CHECK_FINDING_KIND_OLD_VERSIONS'
  | 17
  /**
   * Multipart uploads below the prefix were never completed.
   */
  | 'CHECK_FINDING_KIND_UNFINISHED_UPLOADS'
  | 18
  /**
   * Days or a whole stream that an earlier scan saw are gone, and no known retention covers them.
   */
  | 'CHECK_FINDING_KIND_MISSING_DATA'
  | 19
  /**
   * The stream has lost all its snapshots. Its data is still there.
   */
  | 'CHECK_FINDING_KIND_MISSING_SNAPSHOT'
  | 20
  /**
   * A snapshot or a manifest names files outside the stream.
   */
  | 'CHECK_FINDING_KIND_PATH_OUTSIDE_STREAM'
  | 21

/**
 * The kinds of findings. Later versions may add some: decide by `CheckFinding.severity`.
 */
export type CheckFindingKind__Output = typeof CheckFindingKind[keyof typeof CheckFindingKind]
