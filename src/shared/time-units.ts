/** Units of time, in milliseconds. A day is 24 hours: Sexton counts in UTC. */
export const SECOND_MS = 1_000;
export const MINUTE_MS = 60 * SECOND_MS;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

export const UNIT_MS = { ms: 1, s: SECOND_MS, m: MINUTE_MS, h: HOUR_MS, d: DAY_MS } as const;

/** As a flag takes it, in the largest unit that loses nothing: `90s`, `7d`. */
export function exactDuration(durationMs: number): string {
  if (durationMs === 0) return '0s';
  const unit = (['d', 'h', 'm', 's'] as const).find((each) => durationMs % UNIT_MS[each] === 0) ?? 'ms';
  return `${durationMs / UNIT_MS[unit]}${unit}`;
}
