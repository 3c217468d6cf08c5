/**
 * Sessions of the public client: one lease per node. A lease that an earlier run of the helper left behind is resumed.
 */
import type { SextonClient } from '../client/index.js';
import type { HeldSession, LeaseHolder, SessionPort } from './session-keeper.js';

/**
 * Independent of the TTL. A new leader waits for a report of each session before it begins a purge, and does not notify
 * the sessions that it is new.
 */
const REPORT_EVERY_MS = 5_000;

export interface ClientSessionsOptions {
  readonly ttlMs: number;
  readonly uploadDeadlineMs: number;
}

export class ClientSessions implements SessionPort {
  readonly #client: Pick<SextonClient, 'sessions'>;
  readonly #options: ClientSessionsOptions;

  constructor(client: Pick<SextonClient, 'sessions'>, options: ClientSessionsOptions) {
    this.#client = client;
    this.#options = options;
  }

  open(nodeId: string, holder: LeaseHolder, signal: AbortSignal): Promise<HeldSession> {
    return this.#client.sessions.hold({
      nodeId,
      ...this.#options,
      resume: true,
      coversEarlier: true,
      reportEveryMs: REPORT_EVERY_MS,
      drainedRevision: (reportedRevision) => holder.drainedRevision(reportedRevision),
      takenUp: () =>
        holder.takenUp().map((stream) => ({ ...stream, lastSeenTimeMs: stream.lastSeenTimeMs ?? 0 })),
      onConfirmed: (confirmed) => holder.onConfirmed(confirmed),
      signal,
    });
  }

  async settleExpired(nodeId: string, signal: AbortSignal): Promise<number> {
    const { sessions } = this.#client;
    const expired: string[] = [];
    for await (const session of sessions.list({ nodeId }, { signal })) {
      if (session.nodeId === nodeId && session.state === 'EXPIRED') expired.push(session.sessionId);
    }
    for (const sessionId of expired) await sessions.close(sessionId, { settled: true, signal });
    return expired.length;
  }
}
