/**
 * Sessions (P3): the replicated part of the barrier between uploads and purges.
 *
 *   openSession ---> OPEN ---(lease over, or closed unsettled)---> EXPIRED ---(uploads past their deadline)---> gone
 *                      |                                              |
 *                      +------------------ closed settled ------------+-----------------------------------> gone
 *
 * A purge waits for every existing session that was opened before the drain began, or that covers earlier drains, unless the
 * stream is outside the session's scope. Therefore a session may be deleted only when nothing of it can reach the store any more.
 * Either its holder reports this, or its lease is over and the deadline of every upload that it may have started has passed too.
 * The leader decides by its monotonic clock when a lease is over. The deadline is in committed time (C3, C5), so that a failover
 * does not shorten it.
 */
import { asSessionId } from '../../../shared/ids.js';
import { hasFeature } from '../cluster/feature-level.js';
import { sessionCountKey } from '../keys.js';
import { Layout, varint } from '../layout.js';
import { SESSION_LIFECYCLE, type SessionEnding } from '../lifecycle.js';
import { EXPIRED_SESSIONS_MAX, SESSIONS_MAX } from '../limits.js';
import { type ExecutionContext, type Outcome, refused } from '../outcome.js';
import { readMeta, readSession } from '../queries.js';
import { sessionOfAnother, sessionShareUsed, tooManyExpiredSessions, tooManySessions } from '../refusals.js';
import type {
  CatalogReader,
  CatalogWrite,
  CloseSession,
  ExpireSession,
  OpenSession,
  Refusal,
  SessionId,
  SessionRecord,
} from '../types.js';

export function openSession({ reader, index, nowMs }: ExecutionContext, command: OpenSession): Outcome {
  const refusal = refuseBeyondLimits(reader, command);
  if (refusal !== undefined) return refused(refusal);
  const after: SessionRecord = {
    id: asSessionId(index),
    nodeId: command.nodeId,
    state: 'OPEN',
    ttlMs: command.ttlMs,
    uploadDeadlineMs: command.uploadDeadlineMs,
    // If a stream drained before this entry, the holder's view shows it as deleted once the view has reached this entry. This is
    // not enough if the holder represents a node that may have loaded the stream long before.
    openedRevision: command.coversEarlier ? 0 : index,
    openTimeMs: nowMs,
    settledAfterMs: undefined,
    ...(command.by === undefined ? {} : { by: command.by }),
    ...(command.scope === undefined ? {} : { scope: command.scope }),
    ...(command.nodeKind === undefined ? {} : { nodeKind: command.nodeKind }),
  };
  return { kind: 'sessionChanged', before: undefined, after };
}

function refuseBeyondLimits(reader: CatalogReader, command: OpenSession): Refusal | undefined {
  const { OPEN: open, EXPIRED: expired } = readMeta(reader).sessions;
  const held = heldSessions(reader, command);
  const beyond = (used: number, max: number, tooMany: (max: number) => Refusal): Refusal | undefined => {
    if (used >= max) return tooMany(max);
    // A principal has one count for both states. It cannot hold more of a state than there are.
    const own = Math.min(held, used);
    return own >= max - used ? sessionShareUsed(own, max - used) : undefined;
  };
  if (!hasFeature(reader, 'expiredSessionLimit'))
    return beyond(open + expired, SESSIONS_MAX, tooManySessions);
  return (
    beyond(open, SESSIONS_MAX, tooManySessions) ??
    beyond(expired, EXPIRED_SESSIONS_MAX, tooManyExpiredSessions)
  );
}

export function closeSession(context: ExecutionContext, command: CloseSession): Outcome {
  const session = readSession(context.reader, command.sessionId);
  const refusal = session && refuseForeign(session, command.by);
  if (refusal !== undefined) return refused(refusal);
  return end(context, command.sessionId, command.settled ? 'closeSettled' : 'closeUnsettled');
}

/**
 * Why a principal may not use a session. Whoever reports for a session that its uploads have ended lets purges begin (P3), so an ingest
 * node must not do it for another one. `by` undefined: the principal may use all sessions.
 */
export function refuseForeign(session: SessionRecord, by: string | undefined): Refusal | undefined {
  const isAllowed = by === undefined || session.by === undefined || session.by === by;
  return isAllowed ? undefined : sessionOfAnother(session, by);
}

export function expireSession(context: ExecutionContext, command: ExpireSession): Outcome {
  const outcome = end(context, command.sessionId, 'expireSession');
  return outcome.kind === 'sessionChanged' && command.keepsNoData
    ? { ...outcome, keepsNoData: true }
    : outcome;
}

function end({ reader, nowMs }: ExecutionContext, sessionId: SessionId, ending: SessionEnding): Outcome {
  const before = readSession(reader, sessionId);
  if (before === undefined) return { kind: 'sessionUnchanged', session: undefined };
  // An operator may close a session while its holder still uses it. The holder continues until its lease is over.
  const leaseLeftMs = ending === 'closeUnsettled' ? before.ttlMs : 0;
  switch (SESSION_LIFECYCLE[before.state][ending]) {
    case 'expire': {
      // An upload that the session has just allowed may reach the store for one more full deadline.
      const settledAfterMs = nowMs + leaseLeftMs + before.uploadDeadlineMs;
      return { kind: 'sessionChanged', before, after: { ...before, state: 'EXPIRED', settledAfterMs } };
    }
    case 'settleWhenDue':
      if (before.settledAfterMs !== undefined && nowMs <= before.settledAfterMs)
        return { kind: 'sessionUnchanged', session: before };
      return { kind: 'sessionChanged', before, after: undefined };
    case 'settle':
      return { kind: 'sessionChanged', before, after: undefined };
    case 'unchanged':
      return { kind: 'sessionUnchanged', session: before };
  }
}

// ---------------------------------------------------------------------------- share of a principal

// A limited principal may open another session only while it holds fewer than are free, so that it cannot keep other tenants
// from opening theirs.

export const SESSION_COUNT = new Layout<{ count: number }>('session count', 1, { count: varint });

/** The limited sessions of the principal that opens or opened this one. 0 for a session without limits. */
function heldSessions(reader: CatalogReader, { by, scope }: OpenSession | SessionRecord): number {
  const bytes = by === undefined || scope === undefined ? undefined : reader.get(sessionCountKey(by));
  return bytes === undefined ? 0 : SESSION_COUNT.decode(bytes).count;
}

/** `more`: 1 when the session is opened, -1 when it is gone, otherwise 0. */
export function sessionCountWrites(
  reader: CatalogReader,
  session: SessionRecord,
  more: number,
): readonly CatalogWrite[] {
  if (more === 0 || session.by === undefined || session.scope === undefined) return [];
  const count = heldSessions(reader, session) + more;
  const value = count === 0 ? undefined : SESSION_COUNT.encode({ count });
  return [{ key: sessionCountKey(session.by), value }];
}
