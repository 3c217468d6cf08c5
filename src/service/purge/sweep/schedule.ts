/**
 * Computes when a purged prefix is swept again (P8). The times are stored in the log, so that a failover neither restarts nor
 * skips them.
 *
 * One sweep covers all due times that have passed when it runs. The last sweep must find nothing. If it finds something, a
 * writer is still active, and another sweep follows after the same interval that lay between PURGED and the last one.
 */
import { SextonError } from '../../../shared/errors.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';

/** An hour and a day: longer than any request is in flight, and longer than a node with staged data is usually offline. */
const DEFAULT_SWEEP_AFTER_MS: readonly number[] = [HOUR_MS, DAY_MS];
/** After a sweep that a writer outran: time for a notified node to finish the uploads that it has begun. */
const OUTRUN_AGAIN_MS = MINUTE_MS;
const SWEEPS_MAX = 8;
const SWEEP_AFTER_MS_MIN = 1_000;
const SWEEP_AFTER_MS_MAX = 365 * DAY_MS;

/**
 * Milliseconds after PURGED, in ascending order. Empty = no sweep. Throws INVALID_ARGUMENT unless there are at most 8 times,
 * each from a second to a year, each later than the one before.
 */
export function resolveSweepAfter(afterMs: readonly number[] = DEFAULT_SWEEP_AFTER_MS): readonly number[] {
  const outOfBounds = afterMs.find(
    (ms) => !Number.isInteger(ms) || ms < SWEEP_AFTER_MS_MIN || ms > SWEEP_AFTER_MS_MAX,
  );
  const outOfOrder = afterMs.find((ms, at) => at > 0 && ms <= (afterMs[at - 1] ?? 0));
  const description =
    afterMs.length > SWEEPS_MAX
      ? `has ${afterMs.length} times; at most ${SWEEPS_MAX} are allowed`
      : outOfBounds !== undefined
        ? `has ${outOfBounds} ms; each time must be from ${SWEEP_AFTER_MS_MIN} to ${SWEEP_AFTER_MS_MAX} ms`
        : outOfOrder !== undefined
          ? `has ${outOfOrder} ms after a later time; the times must ascend`
          : undefined;
  if (description === undefined) return afterMs;
  throw new SextonError('INVALID_ARGUMENT', `--sweep-after ${description}`, {
    violations: [{ field: '--sweep-after', description }],
  });
}

/** For markPurged. Undefined: no sweep. */
export function firstSweepTimeMs(sweepAfterMs: readonly number[], nowMs: number): number | undefined {
  const [first] = sweepAfterMs;
  return first === undefined ? undefined : Math.ceil(nowMs + first);
}

/** For recordSweep, after a sweep that ended at `nowMs`. Undefined: it was the last sweep. */
export function nextSweepTimeMs(
  sweepAfterMs: readonly number[],
  purgeTimeMs: number,
  nowMs: number,
  foundSomething: boolean,
): number | undefined {
  const next = sweepAfterMs.map((afterMs) => purgeTimeMs + afterMs).find((timeMs) => timeMs > nowMs);
  if (next !== undefined) return next;
  const lastMs = sweepAfterMs.at(-1);
  return foundSomething && lastMs !== undefined ? Math.ceil(nowMs + lastMs) : undefined;
}

/** For recordSweep, after a sweep at `nowMs` that a writer outran. Never 0, because that sweep proved nothing. */
export function sweepAgainTimeMs(nowMs: number): number {
  return Math.ceil(nowMs + OUTRUN_AGAIN_MS);
}
