/** The helper's sessions, through the public client: one for each node. Each run opens its own, and the leader closes those of earlier runs. */
import type { Session, SessionLeaseOptions, SextonClient } from '../../../client/index.js';
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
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

/** An address for which a helper has an open session, or which is released. */
export interface RosterEntry {
  readonly nodeId: string;
  readonly openIds: readonly string[];
  /** The time since the last report. 0: a running helper holds a session. */
  readonly abandonedForMs: number;
  /** The helper has told the current leader which version of Parseable answers there. */
  readonly isIdentified?: boolean;
}

/** Both calls reject with SextonError. */
export interface RosterPort {
  entries(signal: AbortSignal): Promise<readonly RosterEntry[]>;
  /** Afterwards no purge waits for the address, and no receipt mentions it. */
  erase(entry: RosterEntry, signal: AbortSignal): Promise<void>;
}

export interface SessionsClient {
  readonly sessions: Pick<SextonClient['sessions'], 'listPage' | 'close'> & {
    hold(options: SessionLeaseOptions): Promise<HeldSession>;
  };
}

export class ClientSessions implements SessionPort, RosterPort {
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
    const open = page.sessions.filter(isOpenForHelper);
    return {
      openIds: open.map(({ sessionId }) => sessionId),
      isRenewed: open.some((session) => abandonedForMs(session) === 0),
      isReleased: page.releasedNodeIds.includes(nodeId),
    };
  }

  entries(signal: AbortSignal): Promise<readonly RosterEntry[]> {
    return readRoster(this.#client, signal);
  }

  async erase({ nodeId, openIds }: RosterEntry, signal: AbortSignal): Promise<void> {
    for (const sessionId of openIds.length > 0 ? openIds : [await this.#endRelease(nodeId, signal)])
      await this.#client.sessions.close(sessionId, { settled: true, signal });
  }

  /** Only a new session ends a release. Resolves to its id. */
  async #endRelease(nodeId: string, signal: AbortSignal): Promise<string> {
    const session = await this.#client.sessions.hold({
      nodeId,
      ...this.#times,
      coversEarlier: true,
      drainedRevision: () => undefined,
      signal,
    });
    session.leave();
    return session.sessionId;
  }
}

/** The released nodes come first, the most recent release last among them. */
export async function readRoster(
  { sessions }: SessionsClient,
  signal: AbortSignal,
): Promise<readonly RosterEntry[]> {
  const byNode = new Map<string, readonly Session[]>();
  let pageToken = '';
  do {
    const page = await sessions.listPage({ pageSize: 1_000, pageToken }, { signal });
    for (const nodeId of page.releasedNodeIds) byNode.set(nodeId, byNode.get(nodeId) ?? []);
    for (const session of page.sessions.filter(isOpenForHelper))
      byNode.set(session.nodeId, [...(byNode.get(session.nodeId) ?? []), session]);
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return Array.from(byNode, ([nodeId, open]) => ({
    nodeId,
    openIds: open.map(({ sessionId }) => sessionId),
    abandonedForMs: Math.min(...open.map(abandonedForMs)),
    isIdentified: open.some(({ nodeVersion }) => nodeVersion !== undefined),
  }));
}

/** A session can be older than the uid of its cluster. The cluster then lists it with a mark of the uid, which the holder's id lacks. */
export function isSameSession(heldId: string, listedId: string): boolean {
  return listedId === heldId || listedId.startsWith(`${heldId}.`);
}

/** An ingest client may have the same node id. */
function isOpenForHelper(session: Session): boolean {
  return session.state === 'OPEN' && holderOf(session) === 'helper';
}

/** By the leader's clock. A new leader starts every lease again, which only delays a takeover. */
function abandonedForMs({ ttlMs, leaseRemainingMs = ttlMs }: Session): number {
  if (leaseRemainingMs <= 0) return Infinity;
  const silentMs = ttlMs - leaseRemainingMs;
  return silentMs < ABANDONED_AFTER_MS ? 0 : silentMs;
}
