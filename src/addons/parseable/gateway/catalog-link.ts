/**
 * The gateway's connection to the catalog: the states of names, which a watch keeps current, and a session that makes
 * purges wait for forwarded writes.
 *
 * - The state of names is known while the lease is valid, the watch has reported within `staleAfterMs`, and it has
 *   reached the revision at which the session opened. Purges wait for a write that begins then, until its end.
 * - Events may also begin while the state is unknown. They are counted in the same way, and the session never reports
 *   more than the watch has shown. Purges therefore wait for them as long as the session lasts, but not beyond that.
 * - A change of the catalog is applied to the writes in flight in the same turn of the event loop. No write can
 *   therefore begin between the arrival of a point of no return and the report that the stream has drained.
 * - The point of no return waits for a report that covers the delete. That report follows the writes that were in flight when the delete
 *   arrived, and names their stream if they were late (P14).
 * - The session ends with the gateway, as settled if no write is in flight. After a crash the cluster waits for one
 *   lease and one upload deadline. By then every write has ended or timed out.
 */
import type { SextonClient, Stream, WatchItem, Timed } from '../../../client/index.js';
import type { BackoffOptions } from '../../../shared/backoff.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import { Condition } from '../../../shared/condition.js';
import { errorText } from '../../../shared/error-text.js';
import { REPORTED_STREAMS_MAX } from '../../../shared/vocabulary/late-events.js';
import type { Logger } from '../../../shared/logger.js';
import type { Random } from '../../../shared/random.js';
import { CatalogFollower } from '../catalog-follower.js';
import {
  SessionKeeper,
  type HeldSession,
  type LeaseHolder,
  type SessionPort,
  type SessionTimes,
  REPORT_EVERY_MS,
} from '../session-keeper.js';
import { keyOf, type StreamKey } from '../stream-key.js';
import type { Knowledge } from './decide.js';
import { LateEvents, type LateEventsDeps } from './late-events.js';
import { RefusedEvents } from './refused-events.js';
import { StreamStates } from './stream-states.js';
import { WritesInFlight, type Write } from './writes-in-flight.js';

export interface CatalogLinkOptions {
  readonly nodeId: string;
  readonly staleAfterMs: number;
  readonly brokenWriteMs: number;
  readonly entriesMax: number;
  readonly namesMax: number;
  readonly keepsActive: boolean;
  readonly backoff: BackoffOptions;
}

export interface CatalogLinkDeps {
  readonly client: Pick<SextonClient, 'watchStreams'> & Pick<LateEventsDeps, 'guards'>;
  readonly sessions: Pick<SessionPort, 'open'>;
  /** Closes a session that the gateway does not hold any more. */
  readonly closeSession: (
    sessionId: string,
    options: { readonly settled: boolean; readonly timeoutMs?: number },
  ) => Promise<unknown>;
  /** See hand-over.ts. Without it, a session with broken writes is closed as unsettled. */
  readonly handOver?: (streams: readonly StreamKey[]) => Promise<boolean>;
  /** See node-problem.ts. */
  readonly nodeProblem?: () => string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Each run of the gateway opens a new session, and that of an earlier run must expire: only it knows the writes of that run. */
export function gatewaySessions(
  { sessions }: Pick<SextonClient, 'sessions'>,
  times: SessionTimes,
): Pick<CatalogLinkDeps, 'sessions' | 'closeSession'> {
  const open: SessionPort['open'] = (nodeId, holder, signal) =>
    sessions.hold({
      nodeId,
      ...times,
      nodeKind: holder.nodeKind,
      // A DELETED stream still gets events.
      countsDeletes: false,
      reportEveryMs: REPORT_EVERY_MS,
      drainedRevision: (reportedRevision) => holder.drainedRevision(reportedRevision),
      problems: () => holder.problems(),
      onConfirmed: (confirmed) => holder.onConfirmed(confirmed),
      signal,
    });
  return { sessions: { open }, closeSession: (...args) => sessions.close(...args) };
}

const PRUNE_EVERY_MS = 30_000;
/**
 * How long the first listing waits for the session. A listing from before the session would not permit writes, and on an idle cluster
 * the watch reports a later revision only after its progress interval: writes would be refused for some seconds after each start.
 */
const FIRST_SESSION_MS = 2_000;
/** Creates and deletes are refused until the session opens, so the gateway must notice soon that it may. */
const SESSION_RETRY_MS_MAX = 1_000;
/** The time limit for closing the session while the catalog is away. The port is closed meanwhile, and a restart must be short. */
const LAST_TRY_MS = 1_000;

export class CatalogLink {
  readonly states: StreamStates;
  readonly lateEvents: LateEvents;
  readonly refusedEvents: RefusedEvents;
  readonly #writes: WritesInFlight;
  readonly #deps: CatalogLinkDeps;
  readonly #options: CatalogLinkOptions;
  readonly #keeper: SessionKeeper;
  readonly #follower: CatalogFollower;
  readonly #progressIntervalMs: number;
  readonly #advanced = new Condition();
  #held: HeldSession | undefined;
  #heardMs = -Infinity;
  #hasMissedDiscard = false;
  #prunedMs = -Infinity;
  #settling: Timer | undefined;

  constructor(options: CatalogLinkOptions, deps: CatalogLinkDeps) {
    this.#deps = deps;
    this.#options = options;
    const { entriesMax, keepsActive, brokenWriteMs, namesMax, nodeId, backoff } = options;
    this.states = new StreamStates({ entriesMax, keepsActive });
    this.refusedEvents = new RefusedEvents(this.states);
    this.#writes = new WritesInFlight({ brokenWriteMs, namesMax });
    const { client, clock, random, logger } = deps;
    this.lateEvents = new LateEvents({
      guards: client.guards,
      stateOf: (stream) => this.states.get(stream),
      isStateKnown: () => this.unknownBecause() === undefined,
      clusterTimeAt: (monotonicMs) => this.states.clusterTimeMs - (this.#heardMs - monotonicMs),
      onRecorded: (stream) => this.#noteDiscard(stream),
      onUnrecorded: () => this.#held?.nudge(),
      namesMax,
      clock,
      logger,
    });
    const progressIntervalMs = Math.max(100, Math.min(5_000, Math.floor(options.staleAfterMs / 4)));
    this.#progressIntervalMs = progressIntervalMs;
    this.#follower = new CatalogFollower(
      { client, clock, random, logger, backoff, progressIntervalMs },
      {
        onItem: (item) => this.#take(item),
        // There is room again. A new listing finds the names that did not fit.
        wantsListing: () =>
          (this.states.isOverflowed && this.states.size < entriesMax * 0.9) || this.#hasMissedDiscard,
        // The end of the program would be the end of ingestion.
        outlastsUnimplemented: true,
        listsAfterDisconnect: true,
        // A discard and the end of a grace period make no other event.
        includePurgeProgress: true,
      },
    );
    this.#keeper = new SessionKeeper({
      nodeId,
      nodeKind: 'GATEWAY',
      port: { open: (...args) => this.#open(...args) },
      clock,
      random,
      logger,
      backoff: { ...backoff, maxMs: Math.min(backoff.maxMs, SESSION_RETRY_MS_MAX) },
      report: () => ({
        drainedRevision: this.#writes.drainedRevision(this.states.revision, clock.monotonicMs()),
        takenUp: [],
      }),
      problems: () => {
        const problem = deps.nodeProblem?.();
        const events = [...this.lateEvents.unrecorded(), ...this.refusedEvents.report(clock.monotonicMs())];
        return {
          ...(problem !== undefined && { nodeProblem: `${nodeId} ${problem}` }),
          ...(events.length > 0 && { refusedEvents: events.slice(0, REPORTED_STREAMS_MAX) }),
        };
      },
    });
  }

  get writesInFlight(): number {
    return this.#writes.count;
  }

  get sessionId(): string | undefined {
    return this.#keeper.status().sessionId;
  }

  get drainedRevision(): number {
    return this.#keeper.status().drainedRevision;
  }

  /** The time since the last message of the watch. Infinity: there was none yet. */
  ageMs(): number {
    return this.#deps.clock.monotonicMs() - this.#heardMs;
  }

  /** Why the catalog cannot be followed; undefined: it can. For operators only, because it contains addresses. */
  get error(): string | undefined {
    return this.#follower.error ?? (this.states.isListed ? undefined : 'the first listing is not complete');
  }

  /** What is known now. It is valid only in this turn of the event loop. */
  knowledge(): Knowledge {
    const { states } = this;
    // The cluster's time continues between two messages of the watch, and a fence must end even if the next one never
    // comes. That time may run at half speed, and the estimate does the same once a message is overdue.
    const ageMs = states.isListed ? this.ageMs() : 0;
    const clusterTimeMs =
      states.clusterTimeMs + Math.max(Math.min(ageMs, this.#progressIntervalMs), ageMs / 2);
    return {
      unknownBecause: this.unknownBecause(),
      stateOf: (stream) => states.get(stream, clusterTimeMs),
      hasRecordedEvents: (known) => this.lateEvents.isRecorded(known),
      isListed: states.isListed,
      inheritedRevision: this.#keeper.inheritedRevision,
      hasDead: states.size > 0,
      clusterTimeMs,
    };
  }

  /** Why the state of names is unknown; undefined = it is known. Clients see it, and it contains no addresses. */
  unknownBecause(): string | undefined {
    const { staleAfterMs, entriesMax } = this.#options;
    const { states } = this;
    if (!states.isListed) return 'the catalog is not followed yet';
    if (this.ageMs() > staleAfterMs)
      return `the catalog could not be followed for ${Math.floor(this.ageMs() / 1_000)} s`;
    if (states.isOverflowed) return `more than ${entriesMax} streams are being deleted`;
    const held = this.#held;
    if (held === undefined) return 'the gateway has no open session, and purges would not wait for a write';
    if (held.leaseRemainingMs() <= 0) return 'the lease of the session may have expired';
    if (states.revision < held.initialDrainWatermark)
      return `the catalog is known up to revision ${states.revision}, but the session begins at ${held.initialDrainWatermark}`;
    return undefined;
  }

  /**
   * Must be called in the same turn of the event loop in which the state of the names was read. Undefined: too many
   * names.
   */
  begin(streams: readonly StreamKey[]): Write | undefined {
    return this.#writes.begin(streams.map(keyOf), this.#deps.clock.monotonicMs());
  }

  /** Whoever adopts or holds the stream from now on waits for the end of this write, as long as the session lasts. */
  beginDelete(stream: StreamKey): Write {
    return this.#writes.beginDelete(keyOf(stream), this.states.revision);
  }

  end(write: Write, outcome: 'answered' | 'broken'): void {
    this.#writes.end(write, outcome, this.#deps.clock.monotonicMs());
    if (this.#writes.holdsBack) this.#onChange();
  }

  /** Resolves when the watch has reached `revision`, or after `waitMs`. */
  async reached(revision: number, waitMs: number): Promise<void> {
    await this.#advanced.until(() => this.states.revision >= revision, {
      clock: this.#deps.clock,
      maxMs: waitMs,
    });
  }

  /** The session has opened after the listing, and the watch's next message will make the state of names known. */
  get isCatchingUp(): boolean {
    const isWatchAlive = this.ageMs() <= 2 * this.#progressIntervalMs;
    return this.states.revision < (this.#held?.initialDrainWatermark ?? 0) && isWatchAlive;
  }

  /** Resolves when that message has arrived, or is overdue. */
  caughtUp(): Promise<void> {
    return this.reached(this.#held?.initialDrainWatermark ?? 0, 2 * this.#progressIntervalMs - this.ageMs());
  }

  /** Resolves when the catalog has been listed, after `waitMs`, or when `signal` aborts. */
  async listed(waitMs: number, signal: AbortSignal): Promise<void> {
    await this.#advanced.until(() => this.states.isListed, {
      clock: this.#deps.clock,
      maxMs: waitMs,
      signal,
    });
  }

  /**
   * Runs until `signal` aborts. Rejects with errors that no retry can cure. The session stays open for {@link close}.
   */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#follow(signal), this.#keeper.run(signal), this.lateEvents.run(signal)]);
  }

  /** Call it after {@link run}. */
  async close(): Promise<void> {
    this.#settling?.cancel();
    const isKnown = this.unknownBecause() === undefined;
    const limit = isKnown ? {} : { timeoutMs: LAST_TRY_MS };
    const held = this.#held;
    this.#held = undefined;
    if (held === undefined) return;
    const { clock, logger } = this.#deps;
    const settled = this.#writes.isSettled(clock.monotonicMs()) || (isKnown && (await this.#handOver()));
    try {
      await this.#deps.closeSession(held.sessionId, { settled, ...limit });
      logger.info({ sessionId: held.sessionId, settled }, 'session closed');
    } catch (error) {
      logger.warn(
        { sessionId: held.sessionId, err: errorText(error) },
        'cannot close the session: it will expire',
      );
    }
  }

  async #handOver(): Promise<boolean> {
    const { handOver, clock, logger } = this.#deps;
    const keys = this.#writes.brokenKeys(clock.monotonicMs());
    if (keys === undefined || handOver === undefined) return false;
    const streams = keys.map((key) => {
      const [tenant = '', ...name] = key.split('/');
      return { tenant, name: name.join('/') };
    });
    try {
      return await handOver(streams);
    } catch (error) {
      logger.warn(
        { err: errorText(error) },
        'cannot shorten the time for which purges wait for broken writes',
      );
      return false;
    }
  }

  async #open(nodeId: string, holder: LeaseHolder, signal: AbortSignal): Promise<HeldSession> {
    const held = await this.#deps.sessions.open(nodeId, holder, signal);
    this.#held = held;
    this.#advanced.notify();
    void held.ended.then(({ reason }) => {
      // A session that was left is still open in the cluster, and close() must end it.
      if (reason !== 'LEFT' && this.#held === held) this.#held = undefined;
    });
    return held;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    await this.#advanced.until(() => this.#held !== undefined, { clock, maxMs: FIRST_SESSION_MS, signal });
    await this.#follower.run(signal);
  }

  /** The cluster does not store progress, so a watch that is far behind can miss a discard. A new listing shows it. */
  #noteDiscard(stream: Stream): void {
    const known = this.states.get(stream);
    if (known?.tombstoneRevision === stream.tombstoneRevision && stream.purge?.discardNewWrites === true)
      this.#hasMissedDiscard ||= known?.discardsNewWrites !== true;
  }

  #take(item: Timed<WatchItem>): void {
    if (item.kind === 'snapshot') this.#hasMissedDiscard = false;
    const { clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const closed = this.states.apply(item);
    if (item.kind !== 'snapshot' || item.last) this.#heardMs = nowMs;
    for (const { key, revision } of closed) {
      this.#writes.closed(key, revision);
      this.lateEvents.hurryIfMissed(key);
    }
    // The purge waits for a report that covers these.
    if (closed.length > 0)
      this.#keeper.hurryUpTo(closed.reduce((latest, { revision }) => Math.max(latest, revision), 0));
    if (nowMs - this.#prunedMs >= PRUNE_EVERY_MS) {
      this.#prunedMs = nowMs;
      this.states.prune();
    }
    this.#onChange();
    this.#advanced.notify();
  }

  /** A stream may have drained, or will drain at a known time. */
  #onChange(): void {
    this.#keeper.notify();
    const { clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const atMs = this.#writes.nextSettlingMs(nowMs);
    this.#settling?.cancel();
    this.#settling = atMs === undefined ? undefined : clock.setTimer(atMs - nowMs, () => this.#onChange());
  }
}
