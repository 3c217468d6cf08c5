/** Parses and formats durations. */
import { InvalidArgumentError } from 'commander';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS, UNIT_MS } from '../shared/time-units.js';

const SPELLINGS: readonly (readonly [spelling: RegExp, unitMs: number])[] = [
  [/^(ms|msecs?|millis(econds?)?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, SECOND_MS],
  [/^(m|mins?|minutes?)$/i, MINUTE_MS],
  [/^(h|hrs?|hours?)$/i, HOUR_MS],
  [/^(d|days?)$/i, DAY_MS],
  [/^(w|wks?|weeks?)$/i, 7 * DAY_MS],
  [/^(y|yrs?|years?)$/i, 365 * DAY_MS],
];
const PART = /(\d{1,15}(?:\.\d{1,9})?|\.\d{1,9}) ?([a-z]+)(?:,? )?/gi;
const SYNTAX =
  'It must be numbers with the units ms, s, m, h, d, w or y: for example 30s, 1h30m, 1.5h or 7d.';

export interface DurationBounds {
  readonly minMs: number;
  readonly maxMs: number;
}

/** Throws InvalidArgumentError; commander adds the name of the flag or variable. */
export function parseDuration(text: string, bounds: DurationBounds): number {
  const durationMs = sumOfParts(text.trim());
  if (durationMs < bounds.minMs || durationMs > bounds.maxMs) {
    throw new InvalidArgumentError(
      `It must be between ${formatDuration(bounds.minMs)} and ${formatDuration(bounds.maxMs)}.`,
    );
  }
  return durationMs;
}

function sumOfParts(text: string): number {
  if (text === '0') return 0;
  if (text === '' || text.replace(PART, '') !== '') throw new InvalidArgumentError(SYNTAX);
  let sumMs = 0;
  let unitBeforeMs = Infinity;
  for (const [, count, unit = ''] of text.matchAll(PART)) {
    // Taking months for minutes would cut a grace period short.
    if (unit === 'M')
      throw new InvalidArgumentError('M is ambiguous: write m for minutes, or 30d for a month.');
    if (/^(mos?|mon|months?)$/i.test(unit))
      throw new InvalidArgumentError('Months differ in length: write days, such as 30d.');
    const [, unitMs] = SPELLINGS.find(([spelling]) => spelling.test(unit)) ?? [];
    if (unitMs === undefined) throw new InvalidArgumentError(SYNTAX);
    if (unitMs >= unitBeforeMs)
      throw new InvalidArgumentError('Its units must go from large to small, as in 1h30m.');
    unitBeforeMs = unitMs;
    sumMs += Number(count) * unitMs;
  }
  return Math.round(sumMs);
}

/** Formats the two largest units: `2d 3h`, `4m 10s`, `230ms`. */
export function formatDuration(durationMs: number): string {
  if (durationMs < 1_000) return `${Math.round(durationMs)}ms`;
  const parts: string[] = [];
  let rest = durationMs;
  for (const unit of ['d', 'h', 'm', 's'] as const) {
    const count = Math.floor(rest / UNIT_MS[unit]);
    rest -= count * UNIT_MS[unit];
    if (count > 0 && parts.length < 2) parts.push(`${count}${unit}`);
    else if (parts.length > 0) break;
  }
  return parts.join(' ');
}
