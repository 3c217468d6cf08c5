/**
 * Sessions of the public client: one lease per node. A lease that an earlier run of the helper left behind is resumed.
 */
import type { Session, SessionLeaseOptions, SextonClient } from '../../client/index.js';
import {
  REPORT_EVERY_MS,
  type HeldSession,
  type LeaseHolder,
  type OtherSessions,
  type SessionPort,
  type SessionTimes,
} from '../session-keeper.js';

/** A running helper would have renewed its session several times in this period. */
const ABANDONED_AFTER_MS = 6 * REPORT_EVERY_MS;

export interface SessionsClient {
  readonly sessions: Pick<SextonClient['sessions'], 'list' | 'close'> & {
    hold(options: SessionLeaseOptions): Promise<HeldSession>;
  };
}

export class ClientSessions implements SessionPort {
  readonly #client: SessionsClient;
  readonly #times: SessionTimes;

  constructor(client: SessionsClient, times: SessionTimes) {
    this.#client = client;
    this.#times = times;
  }

  open(nodeId: string, holder: LeaseHolder, signal: AbortSignal): Promise<HeldSession> {
    return this.#client.sessions.hold({
      nodeId,
      ...this.#times,
      resume: true,
      coversEarlier: true,
      reportEveryMs: REPORT_EVERY_MS,
      drainedRevision: (reportedRevision) => holder.drainedRevision(reportedRevision),
      takenUp: () =>
        holder.takenUp().map((stream) => ({
          ...stream,
          lastSeenTimeMs: stream.lastSeenTimeMs ?? 0,
          undrained: stream.lastSeenTimeMs === undefined,
        })),
      isNodeDown: () => holder.isNodeDown(),
      problems: () => holder.problems(),
      onConfirmed: (confirmed) => holder.onConfirmed(confirmed),
      signal,
    });
  }

  async settleOlder(nodeId: string, heldId: string, signal: AbortSignal): Promise<OtherSessions> {
    const { sessions } = this.#client;
    // The list is ordered by id: the oldest comes first.
    const all: Session[] = [];
    for await (const session of sessions.list({ nodeId }, { signal })) {
      if (session.nodeId === nodeId) all.push(session);
    }
    const held = all.find(({ sessionId }) => sessionId === heldId);
    // Only a session that delays every purge can replace another one.
    if (held === undefined || !coversAllDrains(held))
      return { closed: 0, stillOpen: 0, isNewestAbandoned: false };
    const replaced = all
      .slice(0, all.indexOf(held))
      .filter((older) => older.state === 'EXPIRED' || isAbandoned(older));
    for (const { sessionId } of replaced) await sessions.close(sessionId, { settled: true, signal });
    const open = all.filter((session) => session.state === 'OPEN' && !replaced.includes(session));
    const newest = open.at(-1) ?? held;
    return {
      closed: replaced.length,
      stillOpen: open.length - 1,
      isNewestAbandoned: newest !== held && isAbandoned(newest),
    };
  }
}

/** True for the open sessions of helpers. An ingest client with the same node id has uploads that no helper knows. */
function coversAllDrains({ state, openedRevision }: Session): boolean {
  return state === 'OPEN' && openedRevision === 0;
}

/** By the leader's clock. A new leader starts every lease again, which only delays the result. */
function isAbandoned(session: Session): boolean {
  const { ttlMs, leaseRemainingMs = ttlMs } = session;
  return coversAllDrains(session) && ttlMs - leaseRemainingMs >= ABANDONED_AFTER_MS;
}
