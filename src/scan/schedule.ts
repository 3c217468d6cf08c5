/** When the next scan is due. The stored state decides, so the rhythm survives a change of the leader. Pure. */
import { MINUTE_MS } from '../shared/time-units.js';
import type { ScanLimits, ScanSettings } from './options.js';
import { allFailures, type ScanState } from './state.js';

/** A scan that always fails at its end costs as much as a complete one. The wait therefore grows quickly. */
const RETRY_INITIAL_MS = 10 * MINUTE_MS;
const RETRY_FACTOR = 4;
/** A scan that takes longer than its period is followed by a pause of this part of the period. */
const PAUSE_PART = 0.1;

/** No wait is longer than the period. */
export function limitsWithin(limits: ScanLimits, { everyMs = Infinity }: ScanSettings): ScanLimits {
  return {
    ...limits,
    startDelayMs: Math.min(limits.startDelayMs, everyMs),
    resumeDelayMs: Math.min(limits.resumeDelayMs, everyMs),
    checkpointEveryMs: Math.min(limits.checkpointEveryMs, everyMs),
  };
}

/** Infinity: no scan is planned. `ledForMs`: the age of the term. */
export function untilNextScanMs(
  state: ScanState,
  { settings: { everyMs }, limits }: { readonly settings: ScanSettings; readonly limits: ScanLimits },
  { nowMs, ledForMs }: { readonly nowMs: number; readonly ledForMs: number },
): number {
  const { report, checkpoint } = state;
  const failures = allFailures(state);
  const settlingMs = (checkpoint === undefined ? limits.startDelayMs : limits.resumeDelayMs) - ledForMs;
  if (everyMs === undefined)
    return checkpoint === undefined || failures !== undefined ? Infinity : Math.max(0, settlingMs);
  let dueMs = nowMs;
  if (failures !== undefined)
    dueMs = failures.lastMs + Math.min(everyMs, RETRY_INITIAL_MS * RETRY_FACTOR ** (failures.count - 1));
  else if (checkpoint === undefined && report !== undefined)
    dueMs = Math.max(report.startMs + everyMs, report.endMs + PAUSE_PART * everyMs);
  // A time in the future comes from a wrong clock, and must not hold back scans.
  return Math.max(0, settlingMs, Math.min(everyMs, dueMs - nowMs));
}
