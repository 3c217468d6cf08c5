/**
 * The session of one Parseable node, or of a gateway. It is kept alive as long as the program runs, whether the node is up or down.
 * Purges therefore wait for the node (P3, P15).
 *
 * - A starting helper opens a new session, and the leader closes the node's older ones before it answers the first report. Only one
 *   helper at a time therefore works on a node.
 * - A helper stands by if its session was replaced, or if it could not do the work of a running one. It takes over when nobody renews
 *   the other session.
 * - A released node gets a new session only when it answers again, also after a restart of the helper; but see `outlastsRelease`.
 * - A session that was opened before the cluster could record the kind of its node is replaced when the cluster can.
 */
import { isDeepStrictEqual } from 'node:util';
import type {
  Confirmations,
  ConfirmedReport,
  NodeProblems,
  SessionLease,
  SessionLeaseEnd,
  SessionLeaseOptions,
} from '../../client/index.js';
import { onAbort } from '../../shared/abort.js';
import { backoffMs, type BackoffOptions } from '../../shared/backoff.js';
import { type Clock, delay, sleep } from '../../shared/clock.js';
import { Condition } from '../../shared/condition.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';

/**
 * The interval of reports, independent of the TTL. A new leader waits for a report of each session before it begins a purge, and
 * does not notify the sessions that it is new.
 */
export const REPORT_EVERY_MS = 5_000;
/** A later try would fail in the same way. */
const FATAL = new Set(['INVALID_ARGUMENT', 'CLUSTER_REPLACED']);
const NO_CONFIRMATIONS: Confirmations = { forgotten: [], occupied: [] };

/**
 * OPENING: this run has no session for the node yet. OPEN: purges wait. RELEASED: an operator has released the node; purges wait
 * again when it answers. STANDBY: another helper holds the node's session.
 */
export type SessionState = 'OPENING' | 'OPEN' | 'RELEASED' | 'STANDBY';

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
  readonly confirmations?: Confirmations;
}

export interface SessionTimes {
  readonly ttlMs: number;
  /** The longest time that a write may be in flight, including one with a broken connection. */
  readonly uploadDeadlineMs: number;
}

/** A session that renews its lease itself. */
export type HeldSession = Pick<
  SessionLease,
  'sessionId' | 'initialDrainWatermark' | 'ended' | 'leaseRemainingMs' | 'nudge' | 'leave'
>;

export interface LeaseHolder {
  readonly nodeKind: SessionLeaseOptions['nodeKind'];
  /**
   * The revision to report. It is called for each report, with the revision that was reported last. Undefined:
   * there is nothing to report now, and only the lease is renewed.
   */
  drainedRevision(reportedRevision: number): number | undefined;
  /** Streams at or below that revision that are not drained. Called right after `drainedRevision`. */
  takenUp(): readonly NamedStream[];
  confirmations(): Confirmations;
  isNodeDown(): boolean;
  problems(): NodeProblems;
  onConfirmed(confirmed: Omit<ConfirmedReport, 'leaseRemainingMs'>): void;
}

/** The sessions that helpers have for one node. */
export interface NodeSessions {
  readonly openIds: readonly string[];
  /** A running helper holds one of them. */
  readonly isRenewed: boolean;
  readonly isReleased: boolean;
}

/** Opens sessions: client-sessions.ts, or a test. Both calls reject with SextonError. */
export interface SessionPort {
  open(nodeId: string, holder: LeaseHolder, signal: AbortSignal): Promise<HeldSession>;
  /** Linearizable. */
  list(nodeId: string, signal: AbortSignal): Promise<NodeSessions>;
}

/** The Parseable node for which a helper holds a session. */
export interface RepresentedNode {
  sessions(signal: AbortSignal): Promise<NodeSessions>;
  /** The first request to the node has ended. */
  isKnown(): boolean;
  /** This helper could do its work on the node now. */
  isReady(): boolean;
  isDown(): boolean;
  hasAnsweredSince(sinceMs: number): boolean;
  /** The session also stands for other nodes, so the release of this node cannot end the wait. */
  outlastsRelease(): boolean;
  /** The session has replaced all others by this revision. */
  sessionBegan(revision: number): void;
  sessionEnded(): void;
}

export interface SessionKeeperDeps {
  readonly nodeId: string;
  readonly nodeKind: SessionLeaseOptions['nodeKind'];
  readonly port: Pick<SessionPort, 'open'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly backoff: BackoffOptions;
  /** What has drained, according to the catalog and the node. Undefined: unknown. */
  readonly report: (reportedRevision: number) => Report | undefined;
  /** Absent: the session is the holder's own. */
  readonly node?: RepresentedNode;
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
  readonly #changed = new Condition();
  #state: SessionState = 'OPENING';
  /** The next report cannot go below this revision. */
  #reportedRevision = 0;
  #report: Report | undefined;
  #reportedProblems: NodeProblems = {};
  /** What the last frame contained. */
  #sentConfirmations = NO_CONFIRMATIONS;
  #hasBegun = false;
  #confirmedRevision = 0;
  #awaitedRevision = 0;
  #hurriedRevision = 0;
  /** From the latest answer: see `ConfirmedReport`. Before the first one, every delete is in doubt. */
  inheritedRevision = Infinity;
  #held: HeldSession | undefined;

  constructor(deps: SessionKeeperDeps) {
    this.#deps = deps;
    this.#holder = {
      nodeKind: deps.nodeKind,
      drainedRevision: (reportedRevision) => {
        this.#report = deps.report(reportedRevision);
        this.#reportedRevision = Math.max(reportedRevision, this.#report?.drainedRevision ?? 0);
        return this.#report?.drainedRevision;
      },
      takenUp: () => this.#report?.takenUp ?? [],
      confirmations: () => (this.#sentConfirmations = this.#report?.confirmations ?? NO_CONFIRMATIONS),
      isNodeDown: () => deps.node?.isDown() ?? false,
      problems: () => (this.#reportedProblems = deps.problems?.() ?? {}),
      onConfirmed: ({ drainedRevision, awaitedRevision, revision = Infinity, inheritedRevision = 0 }) => {
        this.inheritedRevision = inheritedRevision;
        if (!this.#hasBegun) deps.node?.sessionBegan(revision);
        this.#hasBegun = true;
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
      sessionId: this.#held?.sessionId,
      drainedRevision: this.#confirmedRevision,
    };
  }

  /** Call this when the node has answered or a stream may have drained. */
  notify(): void {
    this.#changed.notify();
    this.#nudgeIfWorthIt();
  }

  /** A purge waits for this revision, although the leader's answers do not say so. It takes effect at the next {@link notify}. */
  hurryUpTo(revision: number): void {
    this.#hurriedRevision = revision;
  }

  #nudgeIfWorthIt(): void {
    // Only a change that a purge waits for gets a report of its own. Others wait for the next regular report.
    if (this.#held === undefined) return;
    const { objection, nodeFault } = this.#deps.problems?.() ?? {};
    if (objection !== this.#reportedProblems.objection || nodeFault !== this.#reportedProblems.nodeFault)
      this.#held.nudge();
    const report = this.#deps.report(this.#reportedRevision);
    if (report === undefined) return;
    const isAwaited = Math.max(this.#awaitedRevision, this.#hurriedRevision) > this.#confirmedRevision;
    const hasDrained = isAwaited && report.drainedRevision > this.#confirmedRevision;
    if (hasDrained || !isSame(report.takenUp, this.#report?.takenUp ?? [])) this.#held.nudge();
    else if (!isDeepStrictEqual(report.confirmations ?? NO_CONFIRMATIONS, this.#sentConfirmations))
      this.#held.nudge();
  }

  /** Runs until `signal` aborts. The session then stays open, and purges wait for the next run. */
  async run(signal: AbortSignal): Promise<void> {
    const { nodeId, node, port, clock, random, logger, backoff } = this.#deps;
    const forget = onAbort(signal, () => this.#held?.leave());
    let end: SessionLeaseEnd | undefined;
    let wasClosed = false;
    try {
      while (!signal.aborted) {
        if (node !== undefined) await this.#awaitTurn(node, end?.reason === 'EXPIRED', wasClosed, signal);
        this.#state = 'OPENING';
        const session = await this.#retried(() => port.open(nodeId, this.#holder, signal), signal);
        end = await this.#hold(session, signal);
        wasClosed = end.reason === 'EXPIRED' && session.leaseRemainingMs() > 0;
        if (end.reason === 'LEFT') continue;
        const facts = { node: nodeId, problem: end.error.message };
        if (end.reason === 'REFUSED') {
          logger.warn(facts, 'report refused: opening another session');
          await sleep(clock, backoffMs(backoff, 1, random), signal);
        } else if (wasClosed) logger.warn(facts, 'session was closed');
        else
          logger.warn(
            { event: 'parseable.session_expired', ...facts },
            'session has ended: purges did not wait for it',
          );
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      forget();
    }
  }

  /** Resolves when the session has ended. */
  async #hold(session: HeldSession, signal: AbortSignal): Promise<SessionLeaseEnd> {
    const { nodeId, node, logger } = this.#deps;
    const { sessionId, initialDrainWatermark } = session;
    this.#state = 'OPEN';
    this.#held = session;
    logger.info(
      { node: nodeId, sessionId, initialDrainWatermark },
      'session open: purges wait for this node',
    );
    if (signal.aborted) session.leave();
    const end = await session.ended;
    if (signal.aborted) return end;
    this.#state = 'OPENING';
    this.#held = undefined;
    this.#hasBegun = false;
    this.#reportedRevision = 0;
    this.#confirmedRevision = 0;
    this.#awaitedRevision = 0;
    this.#hurriedRevision = 0;
    this.#report = undefined;
    node?.sessionEnded();
    return end;
  }

  /**
   * Resolves when this helper may open a session. `hasLostOne`: somebody has ended its last session. `wasClosed`: that happened
   * within the lease, which shows a release even on a cluster that does not list releases.
   */
  async #awaitTurn(
    node: RepresentedNode,
    hasLostOne: boolean,
    wasClosed: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.#deps;
    let sinceMs = hasLostOne ? clock.monotonicMs() : -Infinity;
    for (;;) {
      const { openIds, isRenewed, isReleased } = await this.#retried(() => node.sessions(signal), signal);
      const obeysRelease = openIds.length === 0 && (isReleased || wasClosed) && !node.outlastsRelease();
      if (hasLostOne && isRenewed) {
        this.#enter('STANDBY', 'another helper has taken over the node; this one stands by');
        await delay(clock, REPORT_EVERY_MS, signal);
        sinceMs = clock.monotonicMs();
      } else if (openIds.length > 0 && !node.isKnown()) {
        // The first report must continue an alarm about the node.
        await this.#until(() => node.isKnown(), signal);
      } else if (isRenewed && !node.isReady()) {
        await this.#until(() => node.isReady(), signal, REPORT_EVERY_MS);
        if (!node.isReady())
          this.#enter(
            'STANDBY',
            'this helper cannot work on the node yet, and leaves it to the previous one',
          );
      } else if (obeysRelease && !node.hasAnsweredSince(sinceMs)) {
        this.#enter('RELEASED', 'the node is released until it answers');
        await this.#until(() => node.hasAnsweredSince(sinceMs), signal);
      } else return;
    }
  }

  #enter(state: SessionState, message: string): void {
    if (this.#state !== state) this.#deps.logger.warn({ node: this.#deps.nodeId }, message);
    this.#state = state;
  }

  async #until(holds: () => boolean, signal: AbortSignal, maxMs = Infinity): Promise<void> {
    await this.#changed.until(holds, { clock: this.#deps.clock, maxMs, signal });
  }

  /** Rejects when `signal` aborts, and with errors that no retry can cure. */
  async #retried<T>(call: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const { nodeId, clock, random, logger, backoff } = this.#deps;
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted();
      try {
        return await call();
      } catch (error) {
        if (signal.aborted || !(error instanceof SextonError) || FATAL.has(error.reason)) throw error;
        if (attempt === 1) logger.warn({ node: nodeId, err: error.message }, 'session not open yet');
        await sleep(clock, backoffMs(backoff, attempt, random), signal);
      }
    }
  }
}

/** Compares only the named streams. A newer time of the last sighting waits for the next report. */
function isSame(one: readonly NamedStream[], other: readonly NamedStream[]): boolean {
  return (
    one.length === other.length && one.every(({ incarnation }, at) => other[at]?.incarnation === incarnation)
  );
}
