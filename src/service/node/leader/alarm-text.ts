/** Lists and durations in the texts of the leader's alarms. */
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';

export const NAMED_MAX = 5;

export function some(texts: readonly string[], separator = '; ', namedMax = NAMED_MAX): string {
  const more = texts.length > namedMax ? `${separator}and ${texts.length - namedMax} more` : '';
  return texts.slice(0, namedMax).join(separator) + more;
}

/** Coarse, so that the text of an alarm does not change with every request. */
export function durationText(ms: number): string {
  if (ms < MINUTE_MS) return `${Math.floor(ms / (30 * SECOND_MS)) * 30} s`;
  return `${Math.floor(ms / MINUTE_MS)} min`;
}
