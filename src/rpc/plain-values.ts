/**
 * Converts single values between messages and the plain objects of the client. The conversions of whole messages are generated
 * from the proto files, and call these functions: see proto/plain-forms.js.
 */
import type { Duration, Duration__Output } from '../generated/google/protobuf/Duration.js';
import type { Timestamp, Timestamp__Output } from '../generated/google/protobuf/Timestamp.js';
import { SextonError } from '../shared/errors.js';
import type { ClockMeasurement } from './clock-measurement.js';

/** Returns undefined if the field is absent. */
export function timeMs(timestamp: Timestamp__Output | null | undefined): number | undefined {
  return timestamp ? timestamp.seconds * 1000 + Math.floor(timestamp.nanos / 1_000_000) : undefined;
}

/**
 * Keeps fractions, because a disk write may take a third of a millisecond. Returns undefined if the field is absent.
 */
export function durationMs(duration: Duration__Output | null | undefined): number | undefined {
  return duration ? duration.seconds * 1000 + duration.nanos / 1_000_000 : undefined;
}

export function wireDuration(ms: number): Duration {
  const seconds = Math.trunc(ms / 1000);
  return { seconds, nanos: Math.round((ms - seconds * 1000) * 1_000_000) };
}

export function wireTimestamp(ms: number): Timestamp {
  const seconds = Math.floor(ms / 1000);
  return { seconds, nanos: Math.floor(ms - seconds * 1000) * 1_000_000 };
}

export function hex(bytes: Uint8Array | string): string {
  return typeof bytes === 'string' ? bytes : Buffer.from(bytes).toString('hex');
}

/** Whether an enum field has a value other than UNSPECIFIED. A value that only a newer server knows arrives as a number. */
export function isSpecified(value: string | number | undefined): boolean {
  return typeof value === 'string' ? !value.endsWith('_UNSPECIFIED') : value !== undefined;
}

/** Only for the argument of a generated conversion, which gives each missing field its default. */
export function orEmpty<Message>(message: Message | null | undefined): Message {
  return message ?? ({} as Message);
}

/** The API guarantees this field. An answer without it is an error, and must not be treated as an empty answer. */
export function present<T>(value: T | null | undefined): T {
  if (value !== null && value !== undefined) return value;
  throw new SextonError('INTERNAL', 'the server sent an answer without the stream');
}

export function toClock(wire: {
  readonly clockOffset: Duration__Output | null;
  readonly clockOffsetError: Duration__Output | null;
}): ClockMeasurement | undefined {
  const offsetMs = durationMs(wire.clockOffset);
  return offsetMs === undefined ? undefined : { offsetMs, errorMs: durationMs(wire.clockOffsetError) ?? 0 };
}
