/** Finds the purges that wait too long for a session, and for which no alarm about the session gives the reason. Pure. */
import { SESSION_TTL_MS_MIN } from '../../catalog/limits.js';
import type { SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import { CONFIRMING_LIBRARY_LEVEL, holderOf } from '../../shared/session-holders.js';
import type { OverduePurge } from '../api/session-api.js';
import type { Confirmations, WaitingStream } from '../parseable/confirmations.js';
import type { PurgeWait, SessionBarrier } from './session-barrier.js';
import type { SessionHealth } from '../parseable/session-health.js';
import type { SessionLeases } from './session-leases.js';

/** A drain or a confirmation takes up to one upload deadline. It is overdue after two deadlines and this much more. */
const OVERDUE_SLACK_MS = 60_000;
/** A wait for an objection, or for a session that nobody holds any more, is shown after this time. */
const SHOWN_AFTER_MS = 60_000;
/** Limit of waiting purges of each kind that are examined for the status. */
export const OVERDUE_MAX = 100;

export interface SessionFacts {
  readonly barrier: SessionBarrier;
  readonly confirmations: Confirmations;
  readonly health: SessionHealth;
  readonly leases: SessionLeases;
  /** Due streams that an objection keeps DELETED. */
  readonly objectedTo: Iterable<WaitingStream>;
  readonly nowMs: number;
}

export function overduePurges(facts: SessionFacts): readonly OverduePurge[] {
  const { barrier, confirmations, health, objectedTo } = facts;
  const unconfirmed = confirmations.waiting.slice(0, OVERDUE_MAX).map(({ stream, sinceMs }) => ({
    purge: stream,
    sinceMs,
    sessions: confirmations
      .missing(stream)
      .map((session) => ({ ...session, problem: whyUnconfirmed(health, session, stream) })),
  }));
  return [
    ...[...barrier.longestWaits(OVERDUE_MAX), ...unconfirmed].flatMap(
      (wait) => lateSession(facts, wait) ?? [],
    ),
    ...[...objectedTo].flatMap((wait) => lastingObjection(facts, wait) ?? []),
  ];
}

function whyUnconfirmed(
  health: SessionHealth,
  { id, nodeId }: SessionRecord,
  stream: StreamRecord,
): string | undefined {
  const { libraryLevel = CONFIRMING_LIBRARY_LEVEL, takenUp = [] } = health.reportOf(id) ?? {};
  if (libraryLevel < CONFIRMING_LIBRARY_LEVEL)
    return `an older helper has resumed the session of a newer one. Upgrade it, or run 'sexton parseable release ${nodeId}'`;
  return takenUp.find(({ incarnation }) => incarnation === stream.incarnation)?.problem;
}

function lastingObjection(
  { health, nowMs }: SessionFacts,
  { stream, sinceMs }: WaitingStream,
): OverduePurge | undefined {
  const objection = health.objectionTo(stream, nowMs);
  if (objection === undefined) return undefined;
  const { id, nodeId, problem } = objection;
  const waitedMs = nowMs - sinceMs;
  if (Math.min(waitedMs, health.workingForMs(id, nowMs)) < SHOWN_AFTER_MS) return undefined;
  return { tenant: stream.tenant, name: stream.name, waitedMs, nodeId, problem };
}

function lateSession(facts: SessionFacts, { purge, sinceMs, sessions }: PurgeWait): OverduePurge | undefined {
  const { health, leases, nowMs } = facts;
  const waitedMs = nowMs - sinceMs;
  const isExplained = sessions.some(({ id }) => health.isStalled(id, nowMs));
  const late = sessions.find(({ id, problem }) => {
    const workingMs = health.workingForMs(id, nowMs);
    const deadlineMs = leases.get(id)?.uploadDeadlineMs ?? Infinity;
    // A node that has recovered needs its time again, unless this stream still fails.
    const lateMs = problem === undefined ? Math.min(waitedMs, workingMs) : waitedMs;
    return (
      workingMs > 0 && lateMs > 2 * deadlineMs + OVERDUE_SLACK_MS && (problem !== undefined || !isExplained)
    );
  });
  const wait = { tenant: purge.tenant, name: purge.name, waitedMs };
  if (late !== undefined)
    return { ...wait, nodeId: late.nodeId, problem: late.problem ?? health.reportOf(late.id)?.objection };
  const abandoned = waitedMs < SHOWN_AFTER_MS || isExplained ? undefined : lastAbandoned(facts, sessions);
  return abandoned && { ...wait, problem: undefined, ...abandoned };
}

/** The session without a holder that ends last. */
function lastAbandoned(
  { health, leases, nowMs }: SessionFacts,
  sessions: readonly { readonly id: SessionId }[],
): { readonly nodeId: string; readonly endsInMs: number } | undefined {
  // A release leaves an expired session behind on purpose, and a gateway's orderly stop leaves one with the shortest TTL.
  const isAbandoned = (record: SessionRecord): boolean =>
    record.state === 'OPEN'
      ? health.isSilentGateway(record.id, nowMs)
      : holderOf(record) !== 'helper' && record.ttlMs > SESSION_TTL_MS_MIN;
  return sessions
    .flatMap(({ id }) => leases.get(id) ?? [])
    .filter(isAbandoned)
    .map(({ id, nodeId }) => ({ nodeId, endsInMs: leases.goneInMs(id, nowMs) }))
    .sort((a, b) => b.endsInMs - a.endsInMs)[0];
}
