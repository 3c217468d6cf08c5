// Original file: proto/sexton/v1/purge.proto

/**
 * The phase of a purge.
 */
export const PurgePhase = {
  PURGE_PHASE_UNSPECIFIED: 'PURGE_PHASE_UNSPECIFIED',
  /**
   * The grace period runs until `purge_after`, or the purge waits for approval.
   */
  PURGE_PHASE_WAITING: 'PURGE_PHASE_WAITING',
  /**
   * Past the point of no return. Nodes are asked to release the stream, and at least one session
   * has not drained it yet. Nothing is deleted. See `drain_wait`.
   */
  PURGE_PHASE_DRAINING: 'PURGE_PHASE_DRAINING',
  /**
   * Ready to run, but the maximum number of purges is already running.
   */
  PURGE_PHASE_QUEUED: 'PURGE_PHASE_QUEUED',
  /**
   * Listing and deleting.
   */
  PURGE_PHASE_RUNNING: 'PURGE_PHASE_RUNNING',
  /**
   * Everything that was listed is deleted. A full listing checks that nothing is left.
   */
  PURGE_PHASE_VERIFYING: 'PURGE_PHASE_VERIFYING',
  /**
   * The last attempt failed for a reason that is probably temporary. The next one starts at
   * `next_attempt_time`.
   */
  PURGE_PHASE_RETRYING: 'PURGE_PHASE_RETRYING',
  /**
   * The last attempt failed for a reason that an operator has to fix: see `blocked_reason`.
   * Attempts continue, but less often.
   */
  PURGE_PHASE_BLOCKED: 'PURGE_PHASE_BLOCKED',
  /**
   * An operator, or a restore from backup, paused this purge or all purges. Or the stream has a
   * hold: see `Stream.hold`.
   */
  PURGE_PHASE_PAUSED: 'PURGE_PHASE_PAUSED',
  /**
   * A listing proved that the prefix is empty.
   */
  PURGE_PHASE_DONE: 'PURGE_PHASE_DONE',
  /**
   * Ready to run, but nothing is purged at the moment. The reason is neither this stream nor a
   * pause: see `PurgeSummary.stop_reason`. This phase has nothing to do with `Stream.hold`.
   */
  PURGE_PHASE_HELD: 'PURGE_PHASE_HELD',
} as const;

/**
 * The phase of a purge.
 */
export type PurgePhase =
  | 'PURGE_PHASE_UNSPECIFIED'
  | 0
  /**
   * The grace period runs until `purge_after`, or the purge waits for approval.
   */
  | 'PURGE_PHASE_WAITING'
  | 1
  /**
   * Past the point of no return. Nodes are asked to release the stream, and at least one session
   * has not drained it yet. Nothing is deleted. See `drain_wait`.
   */
  | 'PURGE_PHASE_DRAINING'
  | 2
  /**
   * Ready to run, but the maximum number of purges is already running.
   */
  | 'PURGE_PHASE_QUEUED'
  | 3
  /**
   * Listing and deleting.
   */
  | 'PURGE_PHASE_RUNNING'
  | 4
  /**
   * Everything that was listed is deleted. A full listing checks that nothing is left.
   */
  | 'PURGE_PHASE_VERIFYING'
  | 5
  /**
   * The last attempt failed for a reason that is probably temporary. The next one starts at
   * `next_attempt_time`.
   */
  | 'PURGE_PHASE_RETRYING'
  | 6
  /**
   * The last attempt failed for a reason that an operator has to fix: see `blocked_reason`.
   * Attempts continue, but less often.
   */
  | 'PURGE_PHASE_BLOCKED'
  | 7
  /**
   * An operator, or a restore from backup, paused this purge or all purges. Or the stream has a
   * hold: see `Stream.hold`.
   */
  | 'PURGE_PHASE_PAUSED'
  | 8
  /**
   * A listing proved that the prefix is empty.
   */
  | 'PURGE_PHASE_DONE'
  | 9
  /**
   * Ready to run, but nothing is purged at the moment. The reason is neither this stream nor a
   * pause: see `PurgeSummary.stop_reason`. This phase has nothing to do with `Stream.hold`.
   */
  | 'PURGE_PHASE_HELD'
  | 10

/**
 * The phase of a purge.
 */
export type PurgePhase__Output = typeof PurgePhase[keyof typeof PurgePhase]
