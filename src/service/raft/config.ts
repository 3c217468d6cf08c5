/**
 * The settings of the core, in ticks and bytes. The core has no clock; the driver decides how long a tick is.
 *
 * Pre-vote and check-quorum cannot be switched off. Clusters that mixed nodes with and without them got stuck in
 * elections (etcd #8501), and nothing here works better without them.
 */
import { requireValid, type FieldViolation } from '../../shared/errors.js';

export interface RaftConfig {
  /**
   * Ticks without a leader before a follower asks for votes. For each wait, each node draws a new timeout from
   * [electionTicks, 2 * electionTicks). This is also how long a leader counts as alive after its last message (R6).
   * Default 20.
   */
  readonly electionTicks: number;
  /**
   * Ticks between heartbeats. At most half of electionTicks, so that one lost heartbeat changes nothing. Default 2.
   */
  readonly heartbeatTicks: number;
  /** Ticks until the leader gives up an unfinished leadership transfer. Default electionTicks. */
  readonly transferTimeoutTicks: number;
  /**
   * Ticks until a snapshot without a report counts as failed. A safety net: normally the driver reports. Default
   * 12000.
   */
  readonly snapshotTimeoutTicks: number;
  /** Bytes of entries in one append request. A single larger entry travels alone. Default 1 MiB. */
  readonly maxMessageBytes: number;
  /** Append requests in flight to one follower. Default 256. */
  readonly maxInflightMessages: number;
  /** Bytes of entries in flight to one follower. At least maxMessageBytes. Default 16 MiB. */
  readonly maxInflightBytes: number;
  /** Bytes of uncommitted proposals on a leader. It refuses more as `overloaded`. Default 64 MiB. */
  readonly maxUncommittedBytes: number;
  /** Bytes of committed entries that the driver has not reported `applied`; at least one entry. Default 4 MiB. */
  readonly maxApplyingBytes: number;
  /** Read requests that wait in the core at the same time. It refuses more. Default 65536. */
  readonly maxPendingReads: number;
  /** A learner that lags by more entries is not promoted, because commits would wait for it (R28). Default 1000. */
  readonly promotionLagEntries: number;
}

const MIB = 1024 * 1024;

interface Bound {
  readonly min: number;
  readonly max: number;
}

const BOUNDS: Readonly<Record<keyof RaftConfig, Bound>> = {
  electionTicks: { min: 2, max: 100_000 },
  heartbeatTicks: { min: 1, max: 50_000 },
  transferTimeoutTicks: { min: 1, max: 1_000_000 },
  snapshotTimeoutTicks: { min: 1, max: 100_000_000 },
  maxMessageBytes: { min: 1, max: 64 * MIB },
  maxInflightMessages: { min: 1, max: 65_536 },
  maxInflightBytes: { min: 1, max: 1024 * MIB },
  maxUncommittedBytes: { min: 1, max: 4096 * MIB },
  maxApplyingBytes: { min: 1, max: 1024 * MIB },
  maxPendingReads: { min: 1, max: 10_000_000 },
  promotionLagEntries: { min: 0, max: 100_000_000 },
};

/**
 * Returns the defaults with `overrides`, checked and frozen.
 * Throws INVALID_ARGUMENT that names every field out of bounds.
 */
export function raftConfig(overrides: Partial<RaftConfig> = {}): RaftConfig {
  const electionTicks = overrides.electionTicks ?? 20;
  const config: RaftConfig = {
    electionTicks,
    heartbeatTicks: 2,
    transferTimeoutTicks: electionTicks,
    snapshotTimeoutTicks: 12_000,
    maxMessageBytes: MIB,
    maxInflightMessages: 256,
    maxInflightBytes: 16 * MIB,
    maxUncommittedBytes: 64 * MIB,
    maxApplyingBytes: 4 * MIB,
    maxPendingReads: 65_536,
    promotionLagEntries: 1_000,
    ...overrides,
  };
  requireValid(validateRaftConfig(config));
  return Object.freeze(config);
}

/** Checks every bound and every relation between two settings. Returns no violations if all hold. */
export function validateRaftConfig(config: RaftConfig): readonly FieldViolation[] {
  const violations: FieldViolation[] = [];
  const refuse = (field: keyof RaftConfig, description: string): void => {
    violations.push({ field, description });
  };
  for (const field of Object.keys(BOUNDS) as (keyof RaftConfig)[]) {
    const { min, max } = BOUNDS[field];
    const value = config[field];
    if (!Number.isSafeInteger(value) || value < min || value > max) {
      refuse(field, `must be a whole number from ${min} to ${max}, not ${value}`);
    }
  }
  if (violations.length > 0) return violations;
  if (config.heartbeatTicks * 2 > config.electionTicks) {
    refuse('heartbeatTicks', `must be at most half of electionTicks (${config.electionTicks})`);
  }
  if (config.maxInflightBytes < config.maxMessageBytes) {
    refuse('maxInflightBytes', `must be at least maxMessageBytes (${config.maxMessageBytes})`);
  }
  return violations;
}

/**
 * A leader that is out of touch for this many election timeouts steps down (R9). That is the longest that a follower waits for it.
 * With one timeout, a garbage collection on a busy machine would cost an election that no follower has asked for.
 */
export const STEP_DOWN_ELECTION_TIMEOUTS = 2;
