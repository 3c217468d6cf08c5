/**
 * Answers of the gateway itself: a status, a reason from a closed set, and a body that contains the reason and a
 * message.
 */
import type { StreamKey } from '../stream-key.js';

export type RefusalReason =
  | 'STREAM_DELETED'
  | 'STREAM_PURGING'
  | 'STREAM_FENCED'
  | 'STREAM_HELD'
  | 'STREAM_UNKNOWN'
  | 'STREAM_NOT_FOUND'
  | 'STATE_UNKNOWN'
  | 'RETENTION_PENDING'
  | 'CONFLICT'
  | 'INTERNAL_CALL'
  | 'AMBIGUOUS_PATH'
  | 'INVALID_ARGUMENT'
  | 'TENANT_UNPROVED'
  | 'NOT_PERMITTED'
  | 'CATALOG_UNAVAILABLE'
  | 'TOO_MANY_REQUESTS'
  | 'NODE_UNREACHABLE'
  | 'NODE_TIMEOUT'
  | 'NODE_ANSWER_UNUSABLE'
  | 'STOPPING'
  | 'INTERNAL';

export interface Refusal {
  readonly status: number;
  readonly reason: RefusalReason;
  /** What is wrong and what to do about it, for people. */
  readonly error: string;
  readonly stream?: StreamKey;
  /** The state of the stream in the catalog. */
  readonly state?: string;
  /** Additional fields of the body. */
  readonly facts?: Readonly<Record<string, string>>;
  readonly retryAfterMs?: number;
}

export const UNREACHABLE: Refusal = {
  status: 503,
  reason: 'NODE_UNREACHABLE',
  error: 'no Parseable node can be reached',
  retryAfterMs: 1_000,
};

export const ONLY_RELEASED: Refusal = {
  ...UNREACHABLE,
  error: 'every Parseable node is unreachable or released',
};

export function retryLater(reason: RefusalReason, error: string): Refusal {
  return { status: 503, reason, error, retryAfterMs: 1_000 };
}

export function lateBodyRefusal(what: string, status: number): Refusal {
  const error = `the body of the request did not arrive in time: there was ${what}`;
  return { status, reason: 'NODE_TIMEOUT', error };
}

/** The body: one line of JSON. */
export function refusalBody({ reason, error, stream, state, facts }: Refusal): string {
  const tenant = stream === undefined || stream.tenant === '' ? {} : { tenant: stream.tenant };
  const named = stream === undefined ? {} : { stream: stream.name, ...tenant };
  return `${JSON.stringify({ error, reason, ...named, ...(state === undefined ? {} : { state }), ...facts })}\n`;
}

export function refusalHeaders({ retryAfterMs }: Refusal): Readonly<Record<string, string>> {
  const wait = retryAfterMs === undefined ? {} : { 'retry-after': String(retryAfterSeconds(retryAfterMs)) };
  return { 'content-type': 'application/json', 'cache-control': 'no-store', ...wait };
}

/** Whole seconds, at least one: 0 would invite a loop. */
function retryAfterSeconds(waitMs: number): number {
  return Math.max(1, Math.ceil(waitMs / 1_000));
}

/** A reason on the page /sexton/readyz. Clients can read it, so it contains no addresses. */
export const NO_INGEST_NODE = 'no Parseable node that takes events answers';
/** The reason until the first checks have decided. */
export const NO_ANSWER_YET = 'no Parseable node that takes events has answered yet';
