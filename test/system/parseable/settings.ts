/** The settings in which deployments differ. */

export interface Settings {
  /** As the helper takes it; undefined: its default. */
  readonly uploadDeadline: string | undefined;
  readonly uploadDeadlineMs: number;
  readonly sweepsAfterMs: readonly number[];
  /** Whether Parseable fills `pstats`, as it does by default. That costs CPU time at each upload. */
  readonly collectsStatistics: boolean;
}

export const USUAL: Settings = {
  uploadDeadline: '10s',
  uploadDeadlineMs: 10_000,
  sweepsAfterMs: [180_000, 360_000],
  collectsStatistics: false,
};

/**
 * For scenarios that share a deployment. Among their many streams, a busy node can need more than 10 s to take one up again. The first
 * sweep must also follow the upload in `stale-node`, which comes up to 210 s after the delete.
 */
export const SHARED: Settings = { ...USUAL, uploadDeadline: '60s', uploadDeadlineMs: 60_000 };

/** For scenarios that only watch an empty folder until a sweep is over. They still watch for longer than an upload cycle. */
export const EARLY_SWEEPS: Settings = { ...USUAL, sweepsAfterMs: [60_000, 120_000] };

/** The helper and Parseable run as they do for a user who sets nothing. */
export const DEFAULT_DEADLINE: Settings = {
  ...EARLY_SWEEPS,
  uploadDeadline: undefined,
  uploadDeadlineMs: 300_000,
  collectsStatistics: true,
};
