/**
 * The purge settings that an operator may change. Every number has a unit in its name, a default and bounds.
 * {@link resolvePurgeOptions} applies the defaults once, so that no code below it handles a missing value.
 *
 * The defaults suit one bucket on a general-purpose store. docs/operating/purges.md describes when to change which setting.
 */
import { requireValid, type FieldViolation } from '../../shared/errors.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../shared/time-units.js';

export interface ResolvedPurgeOptions {
  /** Streams purged in parallel. A small stream has about one request in flight. Default 32, 1 to 64. */
  readonly streamConcurrency: number;
  /** The highest limit on parallel store requests, over all streams, that the throttle may reach. Default 32, 1 to 256. */
  readonly requestConcurrencyMax: number;
  /** The limit on parallel requests when a leader starts (P6: start small). Default 8, 1 to 256. */
  readonly requestConcurrencyInitial: number;
  /** Cap on requests started per second, over all streams. 0 (default) = none, at most 100,000. */
  readonly requestsPerSecondMax: number;
  /** Keys in one delete request. The store's own limit also applies. Default 1,000, 1 to 1,000. */
  readonly deleteBatchMax: number;
  /** Pause after the first throttled response, doubling up to the maximum. Default 500, 1 to 60,000. */
  readonly quietInitialMs: number;
  /** Default 32,000, 1 to 600,000. */
  readonly quietMaxMs: number;
  /** RETRYING: the first wait, doubling up to the maximum, with equal jitter. Default 1,000, 1 to 600,000. */
  readonly transientBackoffInitialMs: number;
  /** Default 30,000, 1 to 3,600,000. */
  readonly transientBackoffMaxMs: number;
  /** BLOCKED: the first wait, doubling up to the maximum, with equal jitter. Default 60,000, 1 to 3,600,000. */
  readonly blockedBackoffInitialMs: number;
  /** Default 600,000, 1 to 86,400,000. */
  readonly blockedBackoffMaxMs: number;
  /** Progress of a stream is committed after this time and at least 1/50 of the attempt's age… Default 1,000, 100 to 3,600,000. */
  readonly progressIntervalMs: number;
  /** …or after this many objects since the last commit. Default 50,000, 1,000 to 10,000,000. */
  readonly progressObjects: number;
  /** Due streams kept in memory, for each of the two lanes. Default 256, 1 to 10,000. */
  readonly dueWindowMax: number;
  /** Interval between probes of the store's capabilities, above all versioning. Default 600,000, 1,000 to 86,400,000. */
  readonly probeIntervalMs: number;
  /** Added to the store's measured clock offset when a prefix becomes reusable. Default 15,000, 0 to 3,600,000. */
  readonly clockMarginMs: number;
}

/** Settings as an operator gives them. Every field is optional. */
export type PurgeOptions = Partial<ResolvedPurgeOptions>;

type Bounds = readonly [byDefault: number, min: number, max: number];

const BOUNDS: Readonly<Record<keyof ResolvedPurgeOptions, Bounds>> = {
  streamConcurrency: [32, 1, 64],
  requestConcurrencyMax: [32, 1, 256],
  requestConcurrencyInitial: [8, 1, 256],
  requestsPerSecondMax: [0, 0, 100_000],
  deleteBatchMax: [1_000, 1, 1_000],
  quietInitialMs: [500, 1, MINUTE_MS],
  quietMaxMs: [32_000, 1, 10 * MINUTE_MS],
  transientBackoffInitialMs: [1_000, 1, 10 * MINUTE_MS],
  transientBackoffMaxMs: [30_000, 1, HOUR_MS],
  blockedBackoffInitialMs: [MINUTE_MS, 1, HOUR_MS],
  blockedBackoffMaxMs: [10 * MINUTE_MS, 1, DAY_MS],
  progressIntervalMs: [1_000, 100, HOUR_MS],
  progressObjects: [50_000, 1_000, 10_000_000],
  dueWindowMax: [256, 1, 10_000],
  probeIntervalMs: [10 * MINUTE_MS, 1_000, DAY_MS],
  clockMarginMs: [15_000, 0, HOUR_MS],
};

/** Pairs where the first must not exceed the second. */
const ORDERED: readonly (readonly [keyof ResolvedPurgeOptions, keyof ResolvedPurgeOptions])[] = [
  ['quietInitialMs', 'quietMaxMs'],
  ['transientBackoffInitialMs', 'transientBackoffMaxMs'],
  ['blockedBackoffInitialMs', 'blockedBackoffMaxMs'],
];

/**
 * Applies the defaults. Throws INVALID_ARGUMENT that names every option out of bounds and the allowed range.
 * An initial concurrency above the maximum is lowered to the maximum, so that setting the maximum alone is enough.
 */
export function resolvePurgeOptions(options: PurgeOptions = {}): ResolvedPurgeOptions {
  const violations: FieldViolation[] = [];
  const resolved = {} as Record<keyof ResolvedPurgeOptions, number>;
  for (const name of Object.keys(BOUNDS) as (keyof ResolvedPurgeOptions)[]) {
    const [byDefault, min, max] = BOUNDS[name];
    const value = options[name] ?? byDefault;
    if (!Number.isInteger(value) || value < min || value > max) {
      violations.push({
        field: `purge.${name}`,
        description: `must be a whole number from ${min} to ${max} (default ${byDefault}), not ${value}`,
      });
    }
    resolved[name] = value;
  }
  for (const [low, high] of ORDERED) {
    if (resolved[low] > resolved[high]) {
      violations.push({
        field: `purge.${low}`,
        description: `${resolved[low]} is more than ${high}, ${resolved[high]}`,
      });
    }
  }
  requireValid(violations);
  resolved.requestConcurrencyInitial = Math.min(
    resolved.requestConcurrencyInitial,
    resolved.requestConcurrencyMax,
  );
  return resolved;
}
