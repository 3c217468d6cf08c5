/**
 * Opens the gateway's session with the public client. Each run opens a new one, and never resumes the session of an
 * earlier run.
 */
import type { SextonClient } from '../../client/index.js';
import type { HeldSession, LeaseHolder, SessionPort } from '../session-keeper.js';

/** A new leader waits for a report of each session before it begins a purge, and does not notify the sessions. */
const REPORT_EVERY_MS = 5_000;

export interface GatewaySessionOptions {
  readonly ttlMs: number;
  /** The longest time that a write may be in flight, including one with a broken connection. */
  readonly uploadDeadlineMs: number;
}

export class GatewaySessions implements Pick<SessionPort, 'open'> {
  readonly #client: Pick<SextonClient, 'sessions'>;
  readonly #options: GatewaySessionOptions;

  constructor(client: Pick<SextonClient, 'sessions'>, options: GatewaySessionOptions) {
    this.#client = client;
    this.#options = options;
  }

  open(nodeId: string, holder: LeaseHolder, signal: AbortSignal): Promise<HeldSession> {
    return this.#client.sessions.hold({
      nodeId,
      ...this.#options,
      countsDeletes: true,
      reportEveryMs: REPORT_EVERY_MS,
      drainedRevision: (reportedRevision) => holder.drainedRevision(reportedRevision),
      onConfirmed: (confirmed) => holder.onConfirmed(confirmed),
      signal,
    });
  }
}
