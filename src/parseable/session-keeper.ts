/**
 * The session of one ingest node. It opens when the helper starts, and is kept alive as long as the helper runs,
 * whether the node is up or down. Purges therefore wait for the node's acknowledgement (P3).
 *
 * - A helper that starts again resumes the session that it left behind, as long as the lease lasts. Purges have
 *   waited meanwhile, and no orphaned session has to expire.
 * - If a session ends while its lease was certainly valid, an operator has ended it. The node is released, and gets
 *   a new session only when it answers again. If the lease had expired, because the helper or the cluster was away too
 *   long, a new session is opened at once. Purges in between did not wait for the node.
 * - A session covers drains that began before it, because the node may hold such streams. A resumed session has
 *   already reported up to some revision, and a revision never goes back. Streams at or below it that are not drained
 *   are named in each report. Nothing is reported before the catalog has been listed.
 * - Older sessions of the same node are closed as settled if they have expired or nobody renews them. The held
 *   session delays everything that they delayed, and it does so by the node's own answers. The check is repeated,
 *   because an opening with an unknown outcome, also one of an earlier run, may commit at any later time.
 * - A newer session is never closed. If nobody renews it, the helper moves to it, and then closes the one that it has
 *   left. Otherwise two helpers could close each other's sessions, and no purge would wait for the node.
 */
import type { ConfirmedReport, NodeProblems, SessionLease, SessionLeaseEnd } from '../client/index.js';
import { onAbort } from '../shared/abort.js';
import { backoffMs, type BackoffOptions } from '../shared/backoff.js';
import { type Clock, sleep } from '../shared/clock.js';
import { WakeUp } from '../shared/condition.js';
import { SextonError } from '../shared/errors.js';
import type { Logger } from '../shared/logger.js';
import type { Random } from '../shared/random.js';
import { MINUTE_MS } from '../shared/time-units.js';

/**
 * The interval of reports, independent of the TTL. A new leader waits for a report of each session before it begins a purge, and
 * does not notify the sessions that it is new.
 */
export const REPORT_EVERY_MS = 5_000;
/** A later try would fail in the same way. */
const FATAL = new Set(['INVALID_ARGUMENT', 'CLUSTER_REPLACED']);
/** How often the other sessions of the node are checked. Duplicates are rare, and each check costs the leader a quorum round. */
const CHECK_EVERY_MS = 5 * MINUTE_MS;
/** The same while the node is known to have another open session. */
const RECHECK_MS = MINUTE_MS;

/**
 * NONE: a query node, which no purge waits for. OPENING: no purge waits for the node yet. OPEN: purges wait.
 * RELEASED: an operator has released the node; purges wait again when it answers.
 */
export type SessionState = 'NONE' | 'OPENING' | 'OPEN' | 'RELEASED';

/** A stream that has not drained, although the reported revision covers it. */
export interface NamedStream {
  readonly incarnation: number;
  /** When the node was last seen to hold the stream again, by the wall clock. Undefined: this run has not seen that. */
  readonly lastSeenTimeMs: number | undefined;
  /** Why the last request about the stream failed. */
  readonly problem?: string | undefined;
}

/** What the session may report now. */
export interface Report {
  /** All streams that began to drain at or before this revision have drained, except {@link takenUp}. */
  readonly drainedRevision: number;
  /** In the order of their drains. */
  readonly takenUp: readonly NamedStream[];
}

export interface SessionTimes {
  readonly ttlMs: number;
  /** The longest time that a write may be in flight, including one with a broken connection. */
  readonly uploadDeadlineMs: number;
}

/** A session that renews its lease itself. */
export type HeldSession = Pick<
  SessionLease,
  'sessionId' | 'resumed' | 'initialDrainWatermark' | 'ended' | 'leaseRemainingMs' | 'nudge' | 'leave'
>;

export interface LeaseHolder {
  /**
   * The revision to report. It is called for each report, with the revision that was reported last. Undefined:
   * there is nothing to report now, and only the lease is renewed.
   */
  drainedRevision(reportedRevision: number): number | undefined;
  /** Streams at or below that revision that are not drained. Called right after `drainedRevision`. */
  takenUp(): readonly NamedStream[];
  isNodeDown(): boolean;
  problems(): NodeProblems;
  onConfirmed(confirmed: Omit<ConfirmedReport, 'leaseRemainingMs'>): void;
}

/** What became of the sessions that a node has beside the held one. */
export interface OtherSessions {
  readonly closed: number;
  readonly stillOpen: number;
  /** The newest open session is one of them, and nobody renews it. */
  readonly isNewestAbandoned: boolean;
}

/** Opens sessions: client-sessions.ts, or a test. */
export interface SessionPort {
  /** Resumes the newest open session of the node, or opens one. Rejects with SextonError. */
  open(nodeId: string, holder: LeaseHolder, signal: AbortSignal): Promise<HeldSession>;
  /** Closes the sessions that the held one replaces. Rejects with SextonError. Absent: it replaces none. */
  settleOlder?(nodeId: string, heldId: string, signal: AbortSignal): Promise<OtherSessions>;
}

export interface SessionKeeperDeps {
  readonly nodeId: string;
  readonly port: SessionPort;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly backoff: BackoffOptions;
  /** What has drained, according to the catalog and the node. Undefined: unknown. */
  readonly report: (reportedRevision: number) => Report | undefined;
  readonly hasAnsweredSince: (sinceMs: number) => boolean;
  /** Absent: the session is the holder's own. */
  readonly isNodeDown?: () => boolean;
  readonly problems?: () => NodeProblems;
}

export interface SessionStatus {
  readonly session: SessionState;
  readonly sessionId: string | undefined;
  readonly drainedRevision: number;
}

export class SessionKeeper {
  readonly #deps: SessionKeeperDeps;
  readonly #holder: LeaseHolder;
  readonly #wakeUp: WakeUp;
  #state: SessionState = 'OPENING';
  #sessionId: string | undefined;
  /** The next report cannot go below this revision. */
  #reportedRevision = 0;
  #report: Report | undefined;
  #reportedObjection: string | undefined;
  #confirmedRevision = 0;
  #awaitedRevision = 0;
  #held: HeldSession | undefined;

  constructor(deps: SessionKeeperDeps) {
    this.#deps = deps;
    this.#wakeUp = new WakeUp(deps.clock);
    this.#holder = {
      drainedRevision: (reportedRevision) => {
        this.#report = deps.report(reportedRevision);
        this.#reportedRevision = Math.max(reportedRevision, this.#report?.drainedRevision ?? 0);
        return this.#report?.drainedRevision;
      },
      takenUp: () => this.#report?.takenUp ?? [],
      isNodeDown: () => deps.isNodeDown?.() ?? false,
      problems: () => {
        const problems = deps.problems?.() ?? {};
        this.#reportedObjection = problems.objection;
        return problems;
      },
      onConfirmed: ({ drainedRevision, awaitedRevision }) => {
        this.#confirmedRevision = drainedRevision;
        this.#awaitedRevision = awaitedRevision;
        // A change while that report was in flight could not request another one.
        this.#nudgeIfWorthIt();
      },
    };
  }

  status(): SessionStatus {
    return {
      session: this.#state,
      sessionId: this.#sessionId,
      drainedRevision: this.#confirmedRevision,
    };
  }

  /** Call this when the node has answered or a stream may have drained. */
  notify(): void {
    this.#wakeUp.notify();
    this.#nudgeIfWorthIt();
  }

  #nudgeIfWorthIt(): void {
    // Only a change that a purge waits for gets a report of its own. Others wait for the next regular report.
    if (this.#held === undefined) return;
    if (this.#deps.problems?.().objection !== this.#reportedObjection) this.#held.nudge();
    const report = this.#deps.report(this.#reportedRevision);
    if (report === undefined) return;
    const isAwaited = this.#awaitedRevision > this.#confirmedRevision;
    const hasDrained = isAwaited && report.drainedRevision > this.#confirmedRevision;
    if (hasDrained || !isSame(report.takenUp, this.#report?.takenUp ?? [])) this.#held.nudge();
  }

  /** Runs until `signal` aborts. The session then stays open for the next run. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, backoff } = this.#deps;
    const forget = onAbort(signal, () => this.#held?.leave());
    try {
      while (!signal.aborted) {
        const session = await this.#open(signal);
        if (session === undefined) return;
        this.#held = session;
        if (signal.aborted) session.leave();
        const end = await this.#hold(session);
        this.#held = undefined;
        this.#sessionId = undefined;
        this.#confirmedRevision = 0;
        this.#awaitedRevision = 0;
        this.#report = undefined;
        await this.#afterEnd(end, session.leaseRemainingMs() > 0, signal);
        if (end.reason === 'REFUSED') await sleep(clock, backoffMs(backoff, 1, random), signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      forget();
    }
  }

  async #afterEnd(end: SessionLeaseEnd, wasSure: boolean, signal: AbortSignal): Promise<void> {
    const { nodeId, clock, logger } = this.#deps;
    if (end.reason === 'LEFT') return;
    const problem = end.error.message;
    if (end.reason === 'REFUSED') {
      logger.warn({ node: nodeId, problem }, 'report refused: resuming the session');
    } else if (wasSure) {
      logger.warn({ node: nodeId, problem }, 'session was closed: the node is released until it answers');
      this.#state = 'RELEASED';
      await this.#untilAnswered(clock.monotonicMs(), signal);
    } else {
      logger.warn(
        { event: 'parseable.session_expired', node: nodeId, problem },
        'session expired: purges did not wait for this node',
      );
    }
  }

  async #open(signal: AbortSignal): Promise<HeldSession | undefined> {
    const { nodeId, port, clock, random, logger, backoff } = this.#deps;
    this.#state = 'OPENING';
    for (let attempt = 1; !signal.aborted; attempt++) {
      try {
        const session = await port.open(nodeId, this.#holder, signal);
        const { sessionId, resumed, initialDrainWatermark } = session;
        this.#state = 'OPEN';
        this.#sessionId = sessionId;
        logger.info(
          { node: nodeId, sessionId, resumed, initialDrainWatermark },
          'session open: purges wait for this node',
        );
        return session;
      } catch (error) {
        if (signal.aborted || !(error instanceof SextonError) || FATAL.has(error.reason)) throw error;
        if (attempt === 1) logger.warn({ node: nodeId, err: error.message }, 'session not open yet');
        await sleep(clock, backoffMs(backoff, attempt, random), signal);
      }
    }
    return undefined;
  }

  /** Resolves when the session has ended. Other sessions are checked in parallel: reports must not be delayed. */
  async #hold(session: HeldSession): Promise<SessionLeaseEnd> {
    const held = new AbortController();
    const ended = session.ended.finally(() => held.abort());
    const [end] = await Promise.all([ended, this.#checkOthers(session, held.signal)]);
    return end;
  }

  /** Runs until `signal` aborts. */
  async #checkOthers(session: HeldSession, signal: AbortSignal): Promise<void> {
    const { nodeId, port, clock, logger } = this.#deps;
    if (port.settleOlder === undefined) return;
    let waitMs = CHECK_EVERY_MS;
    while (!signal.aborted) {
      try {
        const { closed, stillOpen, isNewestAbandoned } = await port.settleOlder(
          nodeId,
          session.sessionId,
          signal,
        );
        if (closed > 0)
          logger.info(
            { node: nodeId, closed },
            'closed older sessions of the node: this session replaces them',
          );
        if (isNewestAbandoned) {
          logger.info({ node: nodeId }, 'nobody renews the newest session of the node: resuming it');
          session.leave();
          return;
        }
        waitMs = stillOpen > 0 ? RECHECK_MS : CHECK_EVERY_MS;
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof SextonError)) throw error;
        logger.warn({ node: nodeId, err: error.message }, 'cannot close older sessions of the node');
      }
      await sleep(clock, waitMs, signal);
    }
  }

  async #untilAnswered(sinceMs: number, signal: AbortSignal): Promise<void> {
    const { hasAnsweredSince } = this.#deps;
    while (!signal.aborted && !hasAnsweredSince(sinceMs)) await this.#wakeUp.wait(MINUTE_MS, signal);
  }
}

/** Compares only the named streams. A newer time of the last sighting waits for the next report. */
function isSame(one: readonly NamedStream[], other: readonly NamedStream[]): boolean {
  return (
    one.length === other.length && one.every(({ incarnation }, at) => other[at]?.incarnation === incarnation)
  );
}
