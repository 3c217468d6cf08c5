/**
 * The properties of a Parseable deployment that the seed determines. Its times are much shorter than real ones, but have
 * similar ratios.
 */
import type { Prng } from '../prng.js';

export const PARSEABLE_FAULTS = ['crash', 'pause', 'cut off', 'helper crash', 'helper pause'] as const;
export type ParseableFault = (typeof PARSEABLE_FAULTS)[number];

/** They hit streams that drain. */
const GUARD_FAULTS = ['cluster pause', 'stream pause', 'hold', 'restore'] as const;
export type GuardFault = (typeof GUARD_FAULTS)[number];

export interface ParseableTimes {
  /** Interval at which staged events are written to a parquet file. Parseable: 60 s. */
  readonly flushMs: number;
  /** Interval at which parquet files are uploaded. Parseable: 30 s. */
  readonly uploadMs: number;
  /** An uploaded file that could not be listed is uploaded again after this time. Parseable: 300 s. */
  readonly orphanRetryMs: number;
  /** Longest duration of one upload, from its first request to the last try of its last request. */
  readonly cycleMaxMs: number;
  /** The helper's `--upload-deadline`. It is longer than {@link cycleMaxMs}. Parseable: 270 s. */
  readonly uploadDeadlineMs: number;
}

export interface ParseablePlan {
  /** 0: a single process ingests and queries. */
  readonly ingestNodes: number;
  /** The nodes are of version 3: see `background-deletes.ts`. */
  readonly deletesInBackground: boolean;
  /** The helper asks such a query node about each draining stream, which makes the node load it. */
  readonly hasHotTier: boolean;
  readonly times: ParseableTimes;
  readonly sessionTtlMs: number;
  readonly eventClients: number;
  /** Mean pause of a client between two events. */
  readonly eventEveryMs: number;
  /** The number of event clients that continue after all others have stopped, until all other streams are purged. */
  readonly stubborn: number;
  /** Mean time between two queries by users. 0: there are no queries. */
  readonly queryEveryMs: number;
  readonly faults: readonly ParseableFault[];
  readonly faultEveryMs: number;
  /** Interval at which an operator checks for waiting purges. 0: only after the heal. */
  readonly caretakerEveryMs: number;
  readonly guardFaults: readonly GuardFault[];
  /** See `drain-faults.ts`. */
  readonly drainFault: 'none' | 'restart' | 'give up';
}

export function parseablePlanOf(random: Prng): ParseablePlan {
  const flushMs = random.between(200, 1_000);
  const cycleMaxMs = random.between(1_000, 2_000);
  const plan = {
    ingestNodes: random.pick([0, 1, 2, 2, 3]),
    deletesInBackground: random.fork('job').chance(0.5),
    hasHotTier: random.fork('hot tier').chance(0.5),
    times: {
      flushMs,
      uploadMs: Math.ceil(flushMs / 2),
      orphanRetryMs: 5 * flushMs,
      cycleMaxMs,
      uploadDeadlineMs: cycleMaxMs + random.pick([500, 1_500, 5_000]),
    },
    sessionTtlMs: random.pick([60_000, 3_600_000]),
    eventClients: random.between(1, 4),
    eventEveryMs: random.pick([60, 200, 600]),
    stubborn: random.pick([0, 0, 1]),
    queryEveryMs: random.pick([0, 500, 2_000]),
    faults: random.shuffle(PARSEABLE_FAULTS).slice(0, random.between(0, 3)),
    faultEveryMs: random.pick([500, 1_500, 4_000]),
    caretakerEveryMs: random.pick([0, 500, 2_000]),
    guardFaults: random.shuffle(GUARD_FAULTS).slice(0, random.between(0, 2)),
  };
  const drainFault = random.fork('drain').pick(['none', 'none', 'restart', 'give up'] as const);
  return { ...plan, drainFault };
}
