/**
 * Counts streams over the last hour, for the policy's budget. The count is kept for each minute, so its size does not depend on
 * the budget. A minute counts until its end is an hour ago: the window is up to a minute longer than an hour, and never shorter.
 */
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';

/** Minutes since the epoch, ascending. No count is 0. */
export type HourWindow = readonly (readonly [minute: number, streams: number])[];

export function countInWindow(window: HourWindow, nowMs: number): number {
  return recent(window, nowMs).reduce((sum, [, streams]) => sum + streams, 0);
}

/** Committed time never runs backwards, so `nowMs` is in the last minute of the window or after it. */
export function addToWindow(window: HourWindow, nowMs: number): HourWindow {
  const minute = Math.floor(nowMs / MINUTE_MS);
  const kept = recent(window, nowMs);
  const [lastMinute, streams = 0] = kept.at(-1) ?? [];
  return lastMinute === minute ? [...kept.slice(0, -1), [minute, streams + 1]] : [...kept, [minute, 1]];
}

/** Takes back a stream that was added at `addedMs`, if its minute is still in the window. */
export function removeFromWindow(window: HourWindow, addedMs: number): HourWindow {
  const added = Math.floor(addedMs / MINUTE_MS);
  return window
    .map(([minute, streams]) => [minute, minute === added ? streams - 1 : streams] as const)
    .filter(([, streams]) => streams > 0);
}

function recent(window: HourWindow, nowMs: number): HourWindow {
  return window.filter(([minute]) => (minute + 1) * MINUTE_MS > nowMs - HOUR_MS);
}
