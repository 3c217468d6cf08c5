/**
 * The sessions of ingest nodes (P3), as the leader of one term manages them: which sessions purges wait for, which leases
 * have ended, and what each session has drained. It is created when the term of the leader begins, loaded from the catalog
 * after the first entry of the term is applied, and discarded when the leadership ends.
 *
 *   catalog: opened, expired, gone ---> leases, barrier <--- keep-alives: drained revisions
 *                     ^                      |    |
 *                     +---- expireSession ---+    +---> purges that may begin
 *
 * Drained revisions exist only in the memory of the leader. A new leader waits until each session has reported to it or has
 * ended. A report to the previous leader may never have had an effect, and a new one costs only a keep-alive.
 */
import { isDeepStrictEqual } from 'node:util';
import { readLostRevisions } from '../../catalog/cluster/after-restore.js';
import { readRecovery } from '../../catalog/cluster/recovery.js';
import { sessionRange } from '../../catalog/keys.js';
import { decodeSession, readSession, readStreamByIncarnation, readSummary } from '../../catalog/queries.js';
import { refuseForeign } from '../../catalog/sessions/commands.js';
import { isWithinScope } from '../../catalog/sessions/scope.js';
import type {
  CatalogReader,
  Command,
  CommandResult,
  Incarnation,
  Revision,
  SessionId,
  SessionRecord,
  StreamRecord,
} from '../../catalog/types.js';
import type { PurgeStatus } from '../../purge/purge-status.js';
import { delay, type Clock } from '../../../shared/clock.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import type { LogIndex } from '../../../shared/ids.js';
import type { Logger } from '../../../shared/logger.js';
import { holderOf, LIBRARY_LEVEL } from '../../../shared/vocabulary/session-holders.js';
import { SharedRound } from '../../../shared/shared-round.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { AlarmView } from '../api/alarm.js';
import type { LeaderRetentions } from '../api/retentions-api.js';
import type {
  LeaderSessions,
  NodeReleases,
  SessionFilter,
  SessionLease,
  SessionReport,
  SessionTotals,
  SessionView,
  WaitingSessions,
} from '../api/session-api.js';
import { refusalError } from '../driver/refusals.js';
import { AbsentWriters } from './absent-writers.js';
import type { NodeAnswers, NodeWatch, WatchNodes } from './node-watch.js';
import { areWaitsExplained, overdueAlarms, type WaitFacts } from './overdue-purges.js';
import { PurgeWaits } from './purge-waits.js';
import { RefusedSessions } from './refused-sessions.js';
import { SessionBarrier } from './session-barrier.js';
import { SessionLeases } from './session-leases.js';

/** Interval between checks of the leases. A purge waits up to this much longer for a node that has died. */
const LEASE_CHECK_MS = 250;
/**
 * How long keep-alives are collected for one quorum round. No purge waits for it, because a report takes effect at once. A thousand
 * sessions that report every ten seconds therefore cost at most twenty small rounds a second, and no log entry.
 */
export const GATHER_MS = 50;
/** Limit of entries in flight. Other sessions that have expired wait for the next check. */
const EXPIRED_AT_ONCE_MAX = 64;

export interface SessionServiceDeps {
  readonly storage: Pick<NodeStorage, 'catalog' | 'iterateCatalog'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly commitIndex: () => LogIndex;
  /** Valid for one term only, like that of PurgeCluster. */
  readonly propose: (command: Command) => Promise<CommandResult>;
  readonly confirm: () => Promise<void>;
  /** The purges of these streams no longer have to wait. Undefined: any stream may be affected. */
  readonly freed: (streams: readonly (StreamRecord | undefined)[]) => void;
  readonly watchNodes: WatchNodes;
  /** Fires when this node stops leading. */
  readonly signal: AbortSignal;
}

export class SessionService implements LeaderSessions {
  readonly #deps: SessionServiceDeps;
  readonly #barrier = new SessionBarrier();
  readonly #leases = new SessionLeases();
  readonly #refused = new RefusedSessions();
  readonly #absent = new AbsentWriters();
  readonly #nodes: NodeWatch;
  readonly #waits: PurgeWaits;
  /** The last report of each session to this leader. */
  readonly #reports = new Map<SessionId, SessionReport>();
  /** The last keep-alive of each session, also one that only renewed the lease, and when a member received it. */
  readonly #latest = new Map<SessionId, { readonly report: SessionReport; readonly receivedMs: number }>();
  /**
   * Quorum round trips that many keep-alives share. A lease may be granted only by a node that leads *after* the request arrived: a
   * deposed leader that does not know it yet would promise time beyond what its successor waits. The same holds for a refusal, which
   * would end a session that is alive elsewhere.
   */
  readonly #rounds: SharedRound<void>;
  /** When this node was elected. No earlier leader can acknowledge a frame that was sent after that. */
  readonly #sinceMs: number;
  #loaded = false;
  #freeing = false;

  constructor(deps: SessionServiceDeps) {
    this.#deps = deps;
    const { clock, signal } = deps;
    this.#sinceMs = clock.monotonicMs();
    this.#rounds = new SharedRound(() => deps.confirm(), { clock, gatherMs: GATHER_MS, signal });
    this.#nodes = deps.watchNodes({
      ...deps,
      leases: this.#leases,
      isAwaited: (id) => this.#barrier.waitingOn(id) > 0,
      onObjectionEnded: () => {
        if (this.#waits.isConsentAwaited) deps.freed([undefined]);
      },
      onConfirmed: (revisions) => this.#free(this.#waits.confirmedAmong(revisions)),
    });
    this.#waits = new PurgeWaits(this.#barrier, this.#nodes, this.#leases, clock, (id, stream) =>
      this.#unsettledMs(id, stream),
    );
  }

  get nodes(): NodeAnswers {
    return this.#nodes;
  }

  get retentions(): LeaderRetentions {
    return this.#nodes.retentions;
  }

  get releases(): NodeReleases {
    return this.#nodes.releases;
  }

  /**
   * Loads all sessions from the catalog. Called after everything that earlier leaders committed is applied here. Entries may
   * be applied meanwhile: each session is read again when it is added, and {@link applied} gets all later changes. Rejects
   * if the store does.
   */
  async load(appliedIndex: () => LogIndex): Promise<void> {
    const { storage } = this.#deps;
    for await (const [, value] of storage.iterateCatalog(sessionRange()))
      this.#refresh(decodeSession(value).id);
    this.#nodes.loaded();
    // Until this call no purge was allowed to begin, whatever was applied.
    this.#barrier.cover(appliedIndex());
    this.#loaded = true;
  }

  /** Runs until this node stops leading. Rejects only for bugs and fatal conditions. */
  async run(): Promise<void> {
    const { clock, signal } = this.#deps;
    try {
      while (!signal.aborted) {
        await this.#endDue();
        await this.#nodes.tick();
        await delay(clock, LEASE_CHECK_MS, signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Everything up to `index` is applied here. `changed`: the sessions that the new entries changed. */
  applied(index: LogIndex, changed: readonly SessionId[]): void {
    for (const id of changed) this.#refresh(id);
    if (!this.#loaded) return;
    this.#barrier.cover(index);
    // Needed even if no session changed: the purger may have asked about a tombstone before this index was covered.
    if (this.#barrier.waitingPurges > 0) this.#freeSoon();
  }

  streamsChanged(streams: readonly (StreamRecord | undefined)[]): void {
    for (const stream of streams) {
      this.#waits.streamChanged(stream);
      if (stream !== undefined) this.#nodes.streamChanged(stream);
    }
  }

  /** See `PurgeCluster.noteSessionWait`. */
  noteWait(stream: StreamRecord): boolean {
    return this.#waits.note(stream);
  }

  objectionTo(stream: StreamRecord): string | undefined {
    return this.#nodes.objectionTo(stream)?.problem;
  }

  waitingFor(stream: StreamRecord): WaitingSessions {
    return this.#waits.waitingFor(stream);
  }

  async keepAlive(report: SessionReport, heldMs = 0): Promise<SessionLease> {
    const receivedMs = this.#nowMs() - heldMs;
    const { sessionId } = report;
    const record = await this.#judged(() => {
      const held = this.#held(sessionId);
      const refusal = refuseForeign(held, report.by);
      if (refusal !== undefined) throw refusalError(refusal);
      refuseOldHelper(held, report);
      // The holder now sees streams whose purges do not wait for this session.
      if (!isWithinScope(report.scope, held.scope))
        throw mustReopen(sessionId, 'was opened with narrower limits than its caller has now');
      if (isOutdatedSession(this.#deps.storage.catalog, held))
        throw mustReopen(sessionId, 'was opened before the catalog was found outdated');
      this.#hear(held, report, receivedMs);
      return held;
    });
    await this.#nodes.replaceOthers(record, report);
    await this.renew(sessionId);
    return {
      leaseMs: record.ttlMs,
      drainedRevision: this.#watermarkOf(record),
      awaitedRevision: this.#barrier.awaitedRevision(sessionId),
      revision: readSummary(this.#deps.storage.catalog).revision,
    };
  }

  /** Each report replaces the last. An older one would withdraw a veto, or a stream that the node has taken up since. */
  #hear(record: SessionRecord, report: SessionReport, receivedMs: number): void {
    const latest = this.#latest.get(record.id) ?? { report, receivedMs };
    const isOvertaken = receivedMs < latest.receivedMs && !isDeepStrictEqual(report, latest.report);
    if (isOvertaken) throw tooLate(record.id);
    // The previous leader may have acknowledged a newer frame. This one only renews the lease, and purges wait for the next.
    if (receivedMs < this.#sinceMs) {
      // No purge waits for a veto that the leader does not know, so the holder must repeat it at once.
      if (report.objection !== undefined) throw tooLate(record.id);
      return;
    }
    if (!report.renewOnly) this.#take(record, report);
    this.#nodes.heard(record, report);
    this.#latest.set(record.id, { report, receivedMs: Math.max(receivedMs, latest.receivedMs) });
  }

  /** Throws INVALID_ARGUMENT for a revision that is lower than before or not committed. */
  #take(record: SessionRecord, report: SessionReport): void {
    const { drainedRevision } = report;
    const known = this.#watermarkOf(record);
    if (drainedRevision < known) {
      throw invalidArgument(
        'drained_revision',
        `is ${drainedRevision}, but must not be lower than before, ${known}`,
      );
    }
    const committed = this.#deps.commitIndex();
    if (drainedRevision > committed) {
      const description = `is ${drainedRevision}, but the last committed revision is ${committed}`;
      throw invalidArgument('drained_revision', description);
    }
    this.#reports.set(record.id, report);
    this.#updateBarrier(record);
    if (this.#barrier.waitingPurges > 0) this.#freeSoon();
  }

  #watermarkOf({ id, openedRevision }: SessionRecord): Revision {
    return this.#reports.get(id)?.drainedRevision ?? openedRevision;
  }

  #updateBarrier(record: SessionRecord): void {
    const report = this.#reports.get(record.id);
    // The node of a session that covers earlier drains keeps a deleted stream until its drain begins.
    const countsDeletes = record.openedRevision > 0 && report?.countsDeletes === true;
    this.#barrier.set(
      record,
      this.#watermarkOf(record),
      report?.takenUp,
      countsDeletes,
      holderOf(record) === undefined,
    );
  }

  async renew(sessionId: SessionId): Promise<SessionRecord> {
    await this.#judged(() => this.#held(sessionId));
    this.#leases.renew(sessionId, this.#nowMs());
    await this.#rounds.answer();
    // The session may have been closed meanwhile.
    return this.#held(sessionId);
  }

  noteRefusal(nodeId: string, why: string): void {
    this.#refused.note(nodeId, why, this.#nowMs());
  }

  list({ isWanted, waitingOnly = false, countMax }: SessionFilter = {}): readonly SessionView[] {
    const nowMs = this.#nowMs();
    const confirmations = this.#waits.awaitedConfirmations();
    const views: SessionView[] = [];
    for (const record of this.#leases.ordered) {
      if (views.length === countMax) break;
      if (isWanted?.(record) === false) continue;
      const waitingPurges = this.#barrier.waitingOn(record.id) + (confirmations.get(record.id) ?? 0);
      if (waitingOnly && waitingPurges === 0) continue;
      const latest = this.#latest.get(record.id)?.report;
      views.push({
        record,
        drainedRevision: this.#reports.get(record.id)?.drainedRevision,
        leaseRemainingMs: this.#leases.remainingMs(record.id, nowMs),
        waitingPurges,
        takenUpStreams: this.#barrier.takenUpBy(record.id),
        ...(latest && { libraryLevel: latest.libraryLevel, nodeVersion: latest.nodeVersion }),
      });
    }
    return views;
  }

  totals(): SessionTotals {
    const { revision } = readSummary(this.#deps.storage.catalog);
    let lagMax = 0;
    for (const record of this.#leases.all) {
      if (record.state === 'OPEN') lagMax = Math.max(lagMax, revision - this.#watermarkOf(record));
    }
    const { awaitedSessions: awaited, waitingPurges, stillSentTo } = this.#barrier;
    return { lagMax, awaited, waitingPurges, stillSentTo };
  }

  refusalAlarms(): readonly AlarmView[] {
    return this.#refused.alarms(() => this.#leases.all, this.#nowMs());
  }

  /** The node ids of the writers that have not returned. Empty outside a recovery. */
  absentWriters(): readonly string[] {
    const recovery = readRecovery(this.#deps.storage.catalog);
    return recovery.phase === 'none' ? [] : this.#absent.nodeIds(recovery);
  }

  overdueAlarms(purges: PurgeStatus): readonly AlarmView[] {
    return overdueAlarms(this.#waitFacts(), purges);
  }

  /** See `PurgeCluster.hasSessionAlarm`. Clients that still send have an alarm too. */
  hasAlarm(): boolean {
    return this.#barrier.stillSentTo.length > 0 || areWaitsExplained(this.#waitFacts());
  }

  // ------------------------------------------------------------------------------------- private

  /**
   * A refusal, like a lease, is reliable only after a majority has confirmed that this node leads. To a leader that was
   * paused and deposed meanwhile, every lease seems to have expired, and it lacks the entries committed since. Therefore
   * the check runs again after the confirmation.
   */
  async #judged<T>(judge: () => T): Promise<T> {
    try {
      return judge();
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
    }
    await this.#rounds.answer();
    return judge();
  }

  /** Returns only an OPEN session with a valid lease. A session that has expired stays expired. */
  #held(sessionId: SessionId): SessionRecord {
    const record = this.#leases.get(sessionId);
    if (record !== undefined && this.#leases.isHeld(sessionId, this.#nowMs())) return record;
    const { coveredIndex } = this.#barrier;
    if (record === undefined && sessionId > coveredIndex && sessionId <= this.#deps.commitIndex()) {
      // The node where it was opened has already applied it, and this node has not.
      throw new SextonError(
        'NO_LEADER',
        `the leader has not applied the opening of session ${sessionId} yet`,
      );
    }
    throw mustReopen(sessionId, 'has expired, was closed or never existed');
  }

  /** Updates a session from applied state. */
  #refresh(id: SessionId): void {
    const record = readSession(this.#deps.storage.catalog, id);
    this.#nodes.learn(id, record);
    if (record === undefined) {
      const gone = this.#leases.get(id);
      if (gone !== undefined) this.#absent.forget(gone);
      this.#leases.forget(id);
      this.#barrier.delete(id);
      this.#reports.delete(id);
      this.#latest.delete(id);
      return;
    }
    this.#absent.learn(record);
    this.#leases.learn(record, this.#nowMs(), this.#deps.clock.wallMs());
    this.#updateBarrier(record);
  }

  #nowMs(): number {
    return this.#deps.clock.monotonicMs();
  }

  /** How long uploads with an unknown outcome still keep the session from reporting this stream. 0: it names none. */
  #unsettledMs(id: SessionId, { tombstoneRevision = 0 }: StreamRecord): number {
    const latest = this.#latest.get(id);
    if (latest === undefined) return 0;
    const { report, receivedMs } = latest;
    const ahead = report.unsettled?.filter((upload) => upload.tombstoneRevision <= tombstoneRevision) ?? [];
    return Math.max(0, ...ahead.map(({ remainingMs }) => receivedMs + remainingMs - this.#nowMs()));
  }

  #waitFacts(): WaitFacts {
    return { waits: this.#waits.longest(), nodes: this.#nodes, leases: this.#leases, nowMs: this.#nowMs() };
  }

  /** Runs once for all changes of one turn. */
  #freeSoon(): void {
    if (this.#freeing) return;
    this.#freeing = true;
    queueMicrotask(() => {
      this.#freeing = false;
      if (!this.#deps.signal.aborted) this.#free(this.#waits.takeDrained());
    });
  }

  #free(incarnations: readonly Incarnation[]): void {
    const { storage, freed } = this.#deps;
    const streams = incarnations.flatMap((each) => readStreamByIncarnation(storage.catalog, each) ?? []);
    if (streams.length > 0) freed(streams);
  }

  async #endDue(): Promise<void> {
    const { clock, storage } = this.#deps;
    // A recovery can take hours, and only these sessions show who is missing. Purges are paused until its end anyway.
    const isKept = (record: SessionRecord): boolean =>
      this.#absent.isLastTrace(record, readRecovery(storage.catalog));
    const due = this.#leases.takeDue(clock.monotonicMs(), clock.wallMs(), EXPIRED_AT_ONCE_MAX, isKept);
    await Promise.all(due.map((id) => this.#end(id)));
  }

  async #end(sessionId: SessionId): Promise<void> {
    const { logger, propose, signal } = this.#deps;
    const record = this.#leases.get(sessionId);
    try {
      const result = await propose({ kind: 'expireSession', sessionId });
      if (!result.ok || !result.changed) {
        // Committed time is behind this node's wall clock. The next check tries again.
        this.#leases.retry(sessionId);
        return;
      }
      const facts = { session: sessionId, nodeId: record?.nodeId };
      if (record?.state === 'OPEN')
        logger.warn({ event: 'session.expired', ...facts }, 'session expired: its lease ran out');
      else logger.info(facts, 'session settled: its last upload is past its deadline');
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      this.#leases.retry(sessionId);
      if (!signal.aborted)
        logger.debug(
          { session: sessionId, err: error },
          'the end of a session is not committed yet; trying again',
        );
    }
  }
}

/**
 * Whether a writer's session is from before the last resume, and must not be renewed. Its view may contain lost changes, and its watch
 * may have skipped revisions that were used again. A session that stands for another program stays, because that program writes anyway.
 */
function isOutdatedSession(reader: CatalogReader, session: SessionRecord): boolean {
  if (session.openedRevision === 0 || holderOf(session) !== undefined) return false;
  return (
    readSummary(reader).pausedByRestore || readLostRevisions(reader).some(({ upTo }) => session.id <= upTo)
  );
}

/** Clients answer this reason with a new call. */
function tooLate(sessionId: SessionId): SextonError {
  return new SextonError(
    'UNREACHABLE',
    `the frame of session ${sessionId} has reached the leader too late; send a new one`,
  );
}

function mustReopen(sessionId: SessionId, why: string): SextonError {
  const message = `session ${sessionId} ${why}; stop uploading and open a new one`;
  return new SextonError('SESSION_EXPIRED', message, { metadata: { session_id: String(sessionId) } });
}

/**
 * Such a helper neither confirms emptied streams nor respects every hold. Only its reports are refused, and not its session: an open
 * session without a report keeps the deleted streams DELETED (P14).
 */
function refuseOldHelper(record: SessionRecord, { libraryLevel = LIBRARY_LEVEL }: SessionReport): void {
  if (libraryLevel >= LIBRARY_LEVEL || holderOf(record) !== 'helper') return;
  throw invalidArgument(
    'library_level',
    `is ${libraryLevel}: the helper for ${record.nodeId} is too old for this cluster. Run 'sexton parseable sync' of the ` +
      "cluster's version; purges wait until then. Any other program with covers_earlier needs a node id that is not a URL",
  );
}
