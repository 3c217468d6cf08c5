/**
 * Creates refusals, so that a reason always has the same metadata. Those about feature levels are in `features.ts`.
 *
 * Refusals are replicated results (C3) and are stored under request ids. Everything in them depends only on the entry and the
 * state before it. Times are RFC 3339 in messages, and milliseconds since the epoch in metadata.
 */
import type { FieldViolation } from '../../shared/errors.js';
import type { Hold, Incarnation, Refusal, Revision, SessionRecord, StreamRecord } from './types.js';

interface Named {
  readonly tenant: string;
  readonly name: string;
}

/** The name of a stream in messages: `tenant/name` or `name`, in quotes. */
export function describeName({ tenant, name }: Named): string {
  return tenant === '' ? `'${name}'` : `'${tenant}/${name}'`;
}

/** The metadata of every refusal about an existing stream. */
export function streamMetadata(stream: StreamRecord): Record<string, string> {
  return {
    incarnation: String(stream.incarnation),
    state: stream.state,
    revision: String(stream.revision),
  };
}

export function invalidArgumentRefusal(violations: readonly FieldViolation[]): Refusal {
  const message = violations.map(({ field, description }) => `${field}: ${description}`).join('; ');
  return { reason: 'INVALID_ARGUMENT', message, metadata: { field: violations[0]?.field ?? '' }, violations };
}

export function streamNotFound(named: Named): Refusal {
  return { reason: 'STREAM_NOT_FOUND', message: `there is no stream ${describeName(named)}`, metadata: {} };
}

export function incarnationNotFound(incarnation: Incarnation): Refusal {
  return {
    reason: 'STREAM_NOT_FOUND',
    message: `there is no stream with incarnation ${incarnation}; it is forgotten or never existed`,
    metadata: { incarnation: String(incarnation) },
  };
}

/** For the repetition of a request that succeeded, when its stream is forgotten. */
export function forgottenSince(incarnation: Incarnation): Refusal {
  return {
    reason: 'STREAM_NOT_FOUND',
    message: `this request_id was executed, on incarnation ${incarnation}, which has been purged and forgotten since`,
    metadata: { incarnation: String(incarnation), request_executed: 'true' },
  };
}

export function incarnationMismatch(named: Named, asked: Incarnation, current: Incarnation): Refusal {
  return {
    reason: 'INCARNATION_MISMATCH',
    message: `the current incarnation of ${describeName(named)} is ${current}, not ${asked}`,
    metadata: { incarnation: String(asked), current_incarnation: String(current) },
  };
}

export function etagMismatch(stream: StreamRecord): Refusal {
  return {
    reason: 'ETAG_MISMATCH',
    message: `stream ${describeName(stream)} has changed since it was read; it is at revision ${stream.revision}`,
    metadata: streamMetadata(stream),
  };
}

export function streamExists(stream: StreamRecord): Refusal {
  return {
    reason: 'STREAM_EXISTS',
    message: `stream ${describeName(stream)} is ACTIVE with incarnation ${stream.incarnation}`,
    metadata: streamMetadata(stream),
  };
}

export function tooManySessions(max: number): Refusal {
  const message = `there are ${max} sessions, and no more are allowed: close some, or wait for leases to run out`;
  return { reason: 'TOO_MANY_REQUESTS', message, metadata: { sessions_max: String(max) } };
}

export function tooManyExpiredSessions(max: number): Refusal {
  const message = `${max} expired sessions wait for the deadlines of their uploads, and no session opens until some have ended: stop the nodes that keep crashing`;
  return { reason: 'TOO_MANY_REQUESTS', message, metadata: { sessions_max: String(max) } };
}

export function sessionShareUsed(held: number, free: number): Refusal {
  const message = `a principal with limits may open a session only while it has fewer than are free; it has ${held}, and ${free} are free`;
  return { reason: 'TOO_MANY_REQUESTS', message, metadata: { sessions_held: String(held) } };
}

/** Whether these are the metadata of one of the three refusals above. */
export function isSessionLimit(metadata: Readonly<Record<string, string>>): boolean {
  return 'sessions_max' in metadata || 'sessions_held' in metadata;
}

export function sessionOfAnother({ id, nodeId, by = '' }: SessionRecord, principal: string): Refusal {
  return {
    reason: 'PERMISSION_DENIED',
    message: `${principal} may only use its own sessions, and session ${id} of node '${nodeId}' was opened by ${by}`,
    metadata: { principal, session_id: String(id) },
  };
}

export function streamHeld(stream: StreamRecord, { reason, by, timeMs }: Hold): Refusal {
  const since = `since ${timeText(timeMs)}${by === undefined ? '' : ` by ${by}`}`;
  return {
    reason: 'STREAM_HELD',
    message: `stream ${describeName(stream)} is held ${since}, until an admin releases it: ${reason}`,
    metadata: {
      ...streamMetadata(stream),
      hold_time_ms: String(timeMs),
      ...(by === undefined ? {} : { held_by: by }),
    },
  };
}

export function tooManyHolds(stream: StreamRecord, max: number): Refusal {
  return refuseStream(
    'STREAM_HELD',
    stream,
    `already has ${max} holds, which is the limit; this hold was not placed`,
  );
}

/** The reasons themselves could exceed the size of a gRPC status. */
export function holdNotIdentified(stream: StreamRecord, { length }: readonly Hold[]): Refusal {
  const holds = length === 1 ? 'one hold, for another reason' : `${length} holds`;
  return refuseStream(
    'STREAM_HELD',
    stream,
    `has ${holds}, and nothing was released. Give the exact reason of the hold that ends (--reason)`,
  );
}

export function approvalOfOwnDelete(stream: StreamRecord, principal: string): Refusal {
  return {
    reason: 'PERMISSION_DENIED',
    message: `${principal} deleted stream ${describeName(stream)}, so another admin must approve its purge`,
    metadata: { ...streamMetadata(stream), principal },
  };
}

export function graceEndOfOwnDelete(stream: StreamRecord, principal: string): Refusal {
  return {
    reason: 'PERMISSION_DENIED',
    message: `${principal} deleted stream ${describeName(stream)}, so another admin must end its grace period`,
    metadata: { ...streamMetadata(stream), principal },
  };
}

/** `hasRole` is false below the level of `neededRole`. */
export function needsAdmin(what: string, hasRole: boolean): Refusal {
  return {
    reason: 'PERMISSION_DENIED',
    message: `while a policy is set, ${what} needs the role admin`,
    metadata: hasRole ? { needed_role: 'admin' } : {},
  };
}

/** `revision` undefined: there is no policy. */
export function policyChanged(revision: Revision | undefined): Refusal {
  const now = revision === undefined ? 'there is no policy now' : `it is at revision ${revision}`;
  return {
    reason: 'ETAG_MISMATCH',
    message: `the policy has changed since it was read; ${now}`,
    metadata: { revision: String(revision ?? 0) },
  };
}

/** `because` completes "stream 'x' …". */
export function refuseStream(reason: Refusal['reason'], stream: StreamRecord, because: string): Refusal {
  return { reason, message: `stream ${describeName(stream)} ${because}`, metadata: streamMetadata(stream) };
}

/**
 * RFC 3339 in UTC, `2026-11-30T18:25:27.960Z`: the text depends only on the number. `timeMs`: whole ms since the epoch, up to
 * TIME_MS_MAX.
 */
export function timeText(timeMs: number): string {
  // oxlint-disable-next-line no-restricted-globals -- no clock is read, and the text of an instant in UTC never changes
  return new Date(timeMs).toISOString();
}

/** Only the member that has proposed the create sees this refusal. */
export const DEFAULT_PREFIX_OCCUPIED: Refusal = {
  reason: 'PREFIX_OVERLAP',
  message: 'the default prefix of this incarnation already has objects',
  metadata: { occupied: 'true' },
};
