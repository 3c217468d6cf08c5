/** The helper's sessions, through the public client: one for each node. Each run opens its own, and the leader closes those of earlier runs. */
import type { Session, SessionLeaseOptions, SextonClient } from '../../client/index.js';
import { holderOf } from '../../shared/session-holders.js';
import {
  REPORT_EVERY_MS,
  type HeldSession,
  type LeaseHolder,
  type NodeSessions,
  type SessionPort,
  type SessionTimes,
} from '../session-keeper.js';

/** A running helper would have renewed its session several times in this period. It ends before the leader raises an alarm. */
const ABANDONED_AFTER_MS = 4 * REPORT_EVERY_MS;

export interface SessionsClient {
  readonly sessions: Pick<SextonClient['sessions'], 'listPage'> & {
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
      nodeKind: holder.nodeKind,
      coversEarlier: true,
      reportEveryMs: REPORT_EVERY_MS,
      drainedRevision: (reportedRevision) => holder.drainedRevision(reportedRevision),
      takenUp: () =>
        holder.takenUp().map((stream) => ({
          ...stream,
          lastSeenTimeMs: stream.lastSeenTimeMs ?? 0,
          undrained: stream.lastSeenTimeMs === undefined,
        })),
      confirmations: () => holder.confirmations(),
      isNodeDown: () => holder.isNodeDown(),
      problems: () => holder.problems(),
      onConfirmed: (confirmed) => holder.onConfirmed(confirmed),
      signal,
    });
  }

  async list(nodeId: string, signal: AbortSignal): Promise<NodeSessions> {
    const page = await this.#client.sessions.listPage({ nodeId, pageSize: 1_000 }, { signal });
    // An ingest client may have the same node id.
    const open = page.sessions.filter(
      (session) => session.state === 'OPEN' && holderOf(session) === 'helper',
    );
    return {
      openIds: open.map(({ sessionId }) => sessionId),
      isRenewed: open.some(isRenewed),
      isReleased: page.releasedNodeIds?.includes(nodeId) === true,
    };
  }
}

/** By the leader's clock. A new leader starts every lease again, which only delays a takeover. */
function isRenewed({ ttlMs, leaseRemainingMs = ttlMs }: Session): boolean {
  return ttlMs - leaseRemainingMs < Math.min(ttlMs, ABANDONED_AFTER_MS);
}
