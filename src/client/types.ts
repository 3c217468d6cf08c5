/**
 * The types that the client returns: plain objects, string literals for enums, and numbers for times. Most of them are
 * generated from the proto files: see proto/plain-forms.js.
 *
 * Times are milliseconds since the epoch by the leader's clock (`…TimeMs`), durations are milliseconds (`…Ms`), sizes
 * are bytes (`…Bytes`), revisions and incarnations are log indexes. All of them are safe integers. If the server
 * omits a field, it is 0, '', false or an empty list, unless its type includes `undefined`.
 *
 * 'UNKNOWN' stands for an enum value that only a newer server knows. Display it, but assume nothing about it. Do not
 * write to a stream in the state UNKNOWN.
 */
export type * from '../generated/plain-types.js';
export type { ClockMeasurement } from '../rpc/clock-measurement.js';
export type { Consistency } from './calls/requests.js';
export type * from './cluster/types.js';
export type { PolicyAnswer, PolicyRules } from './guards/policy.js';
export type { CheckItem, CheckSummary, PurgedStreamCheck } from './storage/check-items.js';
export type * from './streams/answers.js';
