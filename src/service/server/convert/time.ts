/**
 * Times and durations: milliseconds here, google.protobuf seconds and nanoseconds on the wire.
 *
 * A duration from a caller is accepted exactly or refused. A fraction of a millisecond is refused, not
 * rounded. The bounds are therefore exact, and a grace period is never shorter than requested.
 */
import { TIME_MS_MAX } from '../../catalog/limits.js';
import type { Duration__Output } from '../../../generated/google/protobuf/Duration.js';
import type { Timestamp__Output } from '../../../generated/google/protobuf/Timestamp.js';
import type { Violations } from './violations.js';

/** The field is absent if the time is unknown. Some stores report such a time as 0. */
export function toTimestamp(ms: number | undefined): Timestamp__Output | null {
  if (ms === undefined || ms === 0) return null;
  const seconds = Math.floor(ms / 1000);
  return { seconds, nanos: (ms - seconds * 1000) * 1_000_000 };
}

/** Undefined when absent. Nanoseconds are truncated to whole milliseconds. */
export function fromTimestamp(timestamp: Timestamp__Output | null): number | undefined {
  if (timestamp === null) return undefined;
  return timestamp.seconds * 1000 + Math.floor(timestamp.nanos / 1_000_000);
}

/** A time from a caller, in milliseconds. Undefined when absent, or when invalid and a violation was added. */
export function timestampMs(
  timestamp: Timestamp__Output | null,
  field: string,
  violations: Violations,
): number | undefined {
  if (timestamp === null) return undefined;
  const { seconds, nanos } = timestamp;
  // Stored times are whole milliseconds. Rounding up keeps both "at or after" and "before" exact.
  const ms = seconds * 1000 + Math.ceil(nanos / 1_000_000);
  if (nanos >= 0 && nanos <= 999_999_999 && ms >= 0 && ms <= TIME_MS_MAX) return ms;
  violations.add(field, 'must be a time from 1970 to 9999');
  return undefined;
}

/** Negative values become 0. Fractions of a millisecond are kept to the nanosecond. */
export function toDuration(ms: number): Duration__Output {
  const positive = Math.max(0, ms);
  const seconds = Math.floor(positive / 1000);
  const nanos = Math.round((positive - seconds * 1000) * 1_000_000);
  return nanos < 1_000_000_000 ? { seconds, nanos } : { seconds: seconds + 1, nanos: 0 };
}

/** The field is absent if the duration is unknown. */
export function toOptionalDuration(ms: number | undefined): Duration__Output | null {
  return ms === undefined ? null : toDuration(ms);
}

/** The field is absent unless the duration is above 0. */
export function toPositiveDuration(ms: number | undefined): Duration__Output | null {
  return ms !== undefined && ms > 0 ? toDuration(ms) : null;
}

/** Positive or negative. Both fields have the same sign. */
export function toSignedDuration(ms: number): Duration__Output {
  const { seconds, nanos } = toDuration(Math.abs(ms));
  return ms < 0 ? { seconds: -seconds, nanos: -nanos } : { seconds, nanos };
}

export interface DurationBounds {
  readonly minMs: number;
  readonly maxMs: number;
  /** For the error message, for example `0 to 10 years`. */
  readonly text: string;
}

/** The range of a well-formed Duration, from google/protobuf/duration.proto. */
const SECONDS_MAX = 315_576_000_000;

/** Milliseconds. Undefined when absent, or when invalid and a violation was added. */
export function durationMs(
  duration: Duration__Output | null,
  field: string,
  bounds: DurationBounds,
  violations: Violations,
): number | undefined {
  if (duration === null) return undefined;
  const { seconds, nanos } = duration;
  const isWellFormed =
    Number.isSafeInteger(seconds) &&
    Math.abs(seconds) <= SECONDS_MAX &&
    Number.isInteger(nanos) &&
    Math.abs(nanos) <= 999_999_999 &&
    !(seconds > 0 && nanos < 0) &&
    !(seconds < 0 && nanos > 0);
  if (!isWellFormed) {
    violations.add(
      field,
      'is not a valid duration: nanos must be within a second and have the sign of seconds',
    );
    return undefined;
  }
  if (seconds < 0 || nanos < 0) {
    violations.add(field, `must not be negative; allowed: ${bounds.text}`);
    return undefined;
  }
  if (nanos % 1_000_000 !== 0) {
    violations.add(field, 'must be a whole number of milliseconds');
    return undefined;
  }
  const ms = seconds * 1000 + nanos / 1_000_000;
  if (ms < bounds.minMs || ms > bounds.maxMs) {
    violations.add(field, `is out of bounds; allowed: ${bounds.text}`);
    return undefined;
  }
  return ms;
}
