/**
 * `SextonClient.sessions`: access to the sessions of all nodes. An ingest node needs `SextonClient.openIngestSession`
 * instead. client/sexton-client.ts lists the errors.
 */
import type { UnaryCalls } from '../transport/transport.js';
import type { CallOptions } from '../calls/call-runner.js';
import { toSession, toSessionPage } from '../../generated/to-plain.js';
import { pagesOf } from '../calls/paging.js';
import {
  holdSession,
  type SessionLease,
  type SessionLeaseDeps,
  type SessionLeaseOptions,
} from './session-lease.js';
import type { Session, SessionPage } from '../types.js';

/** Which sessions to list. Default: all that are OPEN or EXPIRED. */
export interface ListSessionsInput {
  /** Only sessions of this node. Default: all nodes. */
  readonly nodeId?: string;
  /** Only sessions that a purge waits for. */
  readonly waitingOnly?: boolean;
  /** Default 100. The maximum is 1,000; a higher value counts as 1,000. */
  readonly pageSize?: number;
  readonly pageToken?: string;
}

/** How to close a session. */
export interface CloseSessionOptions extends CallOptions {
  /** False: uploads may still be in progress or begin. Purges then wait for one more TTL and upload deadline. */
  readonly settled: boolean;
}

type Answer<Method extends keyof UnaryCalls> = Promise<UnaryCalls[Method]['response']>;

export interface SessionCallsDeps extends Omit<SessionLeaseDeps, 'open' | 'list' | 'close'> {
  readonly open: SessionLeaseDeps['open'];
  readonly list: (
    request: UnaryCalls['ListSessions']['request'],
    options: CallOptions,
  ) => Answer<'ListSessions'>;
  readonly close: (
    request: UnaryCalls['CloseSession']['request'],
    options: CallOptions,
  ) => Answer<'CloseSession'>;
}

/** The sessions of all nodes: `SextonClient.sessions`. */
export class SessionCalls {
  readonly #deps: SessionCallsDeps;

  constructor(deps: SessionCallsDeps) {
    this.#deps = deps;
  }

  /**
   * Holds a session for a program that reports on behalf of another one. The caller determines the drained revision
   * itself. Resolves when the session is open; from then on the client keeps it alive.
   */
  hold(options: SessionLeaseOptions): Promise<SessionLease> {
    const list = (nodeId: string, call: CallOptions) => this.list({ nodeId }, call);
    const close = (sessionId: string, settled: boolean) => this.close(sessionId, { settled });
    return holdSession({ ...this.#deps, list, close }, options);
  }

  /** Returns one page of the OPEN and EXPIRED sessions, ordered by node id, then session id. */
  async listPage(input: ListSessionsInput = {}, options: CallOptions = {}): Promise<SessionPage> {
    const request = {
      nodeId: input.nodeId ?? '',
      waitingOnly: input.waitingOnly ?? false,
      pageSize: input.pageSize ?? 0,
      pageToken: input.pageToken ?? '',
    };
    return toSessionPage(await this.#deps.list(request, options));
  }

  /** Yields all sessions that match. Requests the next page when it is needed. */
  async *list(
    input: ListSessionsInput = {},
    options: CallOptions = {},
  ): AsyncGenerator<Session, void, undefined> {
    const pages = pagesOf((pageToken) => this.listPage({ ...input, pageToken }, options), {
      from: input.pageToken,
    });
    for await (const page of pages) yield* page.sessions;
  }

  /**
   * Closes a session of any holder. Closing a closed session succeeds. Returns undefined if the cluster no longer knows
   * it.
   */
  async close(sessionId: string, options: CloseSessionOptions): Promise<Session | undefined> {
    const { settled } = options;
    const { session } = await this.#deps.close({ sessionId, settled }, options);
    return session ? toSession(session) : undefined;
  }

  /** Closes all open sessions of a node that was removed for good, as `sexton parseable release` does. */
  async release(nodeId: string, options: CallOptions = {}): Promise<void> {
    await this.#deps.close({ nodeId }, options);
  }
}
