/**
 * Parseable's retention deletes days whatever Sexton holds, until the helper has suspended it, and keeps them for ever until the helper
 * has restored it. The session of each query or standalone node reports both. What is not confirmed is pending, and raises an alarm
 * when it is overdue or cannot proceed.
 *
 * All of this exists only in the memory of the leader, and only once it knows such a session.
 */
import { readGuards } from '../../catalog/guards/state.js';
import { incarnationOfListKey, streamListRange } from '../../catalog/keys.js';
import { readStreamByIncarnation, readSummary } from '../../catalog/queries.js';
import type { Incarnation, Revision, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import type { Clock } from '../../../shared/clock.js';
import { counted } from '../../../shared/text.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { AlarmView } from '../api/alarm.js';
import type { LeaderRetentions, PendingRetentions, RetentionWorkList } from '../api/retentions-api.js';
import type { SessionReport } from '../api/session-api.js';
import { some } from '../leader/alarm-text.js';
import { SILENT_AFTER_MS } from './session-health.js';

/** Beside a standalone node, a change and its confirmation take about a minute. */
const OVERDUE_MS = 3 * MINUTE_MS;
/** Streams in one answer. */
const LISTED_MAX = 1_000;
const ADVICE = 'docs/parseable/alarms.md#a-hold-that-is-not-confirmed';

interface Reported {
  readonly nodeId: string;
  /** Monotonic. Before the first report: when this leader learned of the session. */
  readonly heardMs: number;
  readonly report: SessionReport | undefined;
  readonly safe: ReadonlySet<Incarnation>;
  readonly unrestored: ReadonlySet<Incarnation>;
}

/** A stream that is held, or whose retention may still be suspended. */
interface Tracked {
  readonly incarnation: Incarnation;
  readonly isHeld: boolean;
  /** Of the hold or the release. 0: it was before this leader began to track. */
  readonly revision: number;
  /** Monotonic. Undefined: it is confirmed. */
  pendingSinceMs: number | undefined;
}

/** The work of one node that is overdue or cannot proceed. */
interface Stuck {
  readonly text: string;
  readonly incarnations: readonly Incarnation[];
}

export class HoldConfirmations implements LeaderRetentions {
  readonly #storage: Pick<NodeStorage, 'catalog' | 'iterateCatalog'>;
  readonly #clock: Clock;
  readonly #sessions = new Map<SessionId, Reported>();
  readonly #streams = new Map<Incarnation, Tracked>();
  /** `#streams` has every change after this revision. Infinity: the holds are not loaded. */
  #floor = Infinity;
  /** Of the latest change in `#streams`, or of the load. The catalog may have later changes that have not been announced yet. */
  #revision: Revision | undefined;

  constructor(storage: Pick<NodeStorage, 'catalog' | 'iterateCatalog'>, clock: Clock) {
    this.#storage = storage;
    this.#clock = clock;
  }

  get isWatching(): boolean {
    return this.#sessions.size > 0;
  }

  /** Records the applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined): void {
    const runsRetention = record?.nodeKind === 'QUERY' || record?.nodeKind === 'STANDALONE';
    const isWanted = runsRetention && record.state === 'OPEN';
    if (isWanted === this.#sessions.has(id)) return;
    const unreported = {
      report: undefined,
      safe: new Set<Incarnation>(),
      unrestored: new Set<Incarnation>(),
    };
    if (isWanted) this.#sessions.set(id, { nodeId: record.nodeId, heardMs: this.#nowMs(), ...unreported });
    else this.#sessions.delete(id);
    this.#review();
  }

  /** Reads the held streams, once in a term. Entries may be applied meanwhile. Rejects if the store does. */
  async loadIfNeeded(): Promise<void> {
    if (!this.isWatching || this.#floor < Infinity) return;
    const { catalog } = this.#storage;
    if (readGuards(catalog).heldStreams > 0)
      for await (const [key] of this.#storage.iterateCatalog(streamListRange({ namePrefix: '' }))) {
        const incarnation = incarnationOfListKey(key);
        const isHeld = readStreamByIncarnation(catalog, incarnation)?.hold !== undefined;
        if (isHeld && !this.#streams.has(incarnation)) this.#track(incarnation, true, 0);
      }
    this.#revision = readSummary(catalog).revision;
    this.#floor = this.#revision;
    this.#review();
  }

  streamChanged({ incarnation, hold }: StreamRecord): void {
    if (!this.isWatching && this.#floor === Infinity) return;
    const isHeld = hold !== undefined;
    if (isHeld === (this.#streams.get(incarnation)?.isHeld ?? false)) return;
    // A hold does not change the revision of its stream.
    this.#revision = readSummary(this.#storage.catalog).revision;
    this.#reviewOne(this.#track(incarnation, isHeld, this.#revision));
  }

  heard(report: SessionReport): void {
    const known = this.#sessions.get(report.sessionId);
    if (known === undefined) return;
    const [safe, unrestored] = [new Set(report.safeHolds), new Set(report.unrestored)];
    this.#sessions.set(report.sessionId, { ...known, heardMs: this.#nowMs(), report, safe, unrestored });
    this.#review();
  }

  pending(): PendingRetentions {
    const pending = [...this.#streams.values()].filter(({ pendingSinceMs }) => pendingSinceMs !== undefined);
    const suspending = pending.filter(({ isHeld }) => isHeld).length;
    return { suspending, restoring: pending.length - suspending };
  }

  changedAfter(revision: number): RetentionWorkList {
    const changed = [...this.#streams.values()].filter((tracked) => tracked.revision > revision);
    const isComplete = revision >= this.#floor && changed.length <= LISTED_MAX;
    // The catalog can list the holds, but not the releases.
    const listed = isComplete ? changed : changed.filter(({ isHeld }) => !isHeld).slice(0, LISTED_MAX);
    return this.#listOf(listed, isComplete);
  }

  of(incarnations: readonly Incarnation[]): RetentionWorkList {
    const tracked = incarnations.flatMap((incarnation) => this.#streams.get(incarnation) ?? []);
    const isKnown = ({ report }: Reported): boolean =>
      this.#floor < Infinity && report !== undefined && report.holdsRevision !== 0;
    return this.#listOf(tracked, this.#sessions.values().every(isKnown));
  }

  alarms(): readonly AlarmView[] {
    const alarms: AlarmView[] = [];
    const raise = (kind: AlarmView['kind'], stuck: readonly Stuck[], message: string): void => {
      const subjects = stuck.flatMap(({ incarnations }) => incarnations);
      alarms.push({ kind, memberId: undefined, message, raisedMs: undefined, subjects });
    };
    const textOf = (stuck: readonly Stuck[]): string => some(stuck.map(({ text }) => text));
    const [held, released] = [this.#stuck(true, 'held stream'), this.#stuck(false, 'released stream')];
    if (held.length > 0)
      raise(
        'RETENTION_NOT_SUSPENDED',
        held,
        `the helper has not confirmed that Parseable's retention spares ${textOf(held)}. ` +
          `A node runs its retention at midnight and as soon as it starts, so before you start one, see ${ADVICE}`,
      );
    if (released.length > 0)
      raise(
        'RETENTION_NOT_RESTORED',
        released,
        `the helper has not confirmed that Parseable's retention is restored for ${textOf(released)}. Until then no day of such a stream expires`,
      );
    return alarms;
  }

  #stuck(isHeld: boolean, noun: string): Stuck[] {
    const nowMs = this.#nowMs();
    const streams = [...this.#streams.values()].filter((tracked) => tracked.isHeld === isHeld);
    return [...this.#sessions.values()].flatMap((session) => {
      const cause = obstacleOf(session, isHeld, nowMs);
      const late = streams.filter(
        (tracked) =>
          isPending(tracked, session) &&
          (cause !== undefined || nowMs >= (tracked.pendingSinceMs ?? nowMs) + OVERDUE_MS),
      );
      if (late.length === 0) return [];
      const text = `${counted(late.length, noun)} on ${session.nodeId}${cause === undefined ? '' : ` (${cause})`}`;
      return { text, incarnations: late.map(({ incarnation }) => incarnation) };
    });
  }

  #track(incarnation: Incarnation, isHeld: boolean, revision: number): Tracked {
    const tracked = { incarnation, isHeld, revision, pendingSinceMs: undefined };
    this.#streams.set(incarnation, tracked);
    return tracked;
  }

  #review(): void {
    // Before the load, a stream that is not tracked may well be held.
    for (const { safe, unrestored } of this.#floor < Infinity ? this.#sessions.values() : [])
      for (const incarnation of [...safe, ...unrestored])
        if (!this.#streams.has(incarnation)) this.#track(incarnation, false, 0);
    for (const tracked of this.#streams.values()) this.#reviewOne(tracked);
  }

  #reviewOne(tracked: Tracked): void {
    if (this.#sessions.values().some((session) => isPending(tracked, session)))
      tracked.pendingSinceMs ??= this.#nowMs();
    else if (tracked.isHeld) tracked.pendingSinceMs = undefined;
    else {
      this.#streams.delete(tracked.incarnation);
      this.#floor = Math.max(this.#floor, tracked.revision);
    }
  }

  #listOf(tracked: readonly Tracked[], isComplete: boolean): RetentionWorkList {
    const { catalog } = this.#storage;
    const streams = tracked.flatMap(({ incarnation, pendingSinceMs }) => {
      const stream = readStreamByIncarnation(catalog, incarnation);
      return stream === undefined ? [] : { stream, isPending: pendingSinceMs !== undefined };
    });
    return { streams, isComplete, revision: this.#revision ?? readSummary(catalog).revision };
  }

  #nowMs(): number {
    return this.#clock.monotonicMs();
  }
}

/** A report from before a hold or a release says nothing about it. */
function isPending(
  { incarnation, isHeld, revision }: Tracked,
  { report, safe, unrestored }: Reported,
): boolean {
  if (report === undefined || (report.holdsRevision ?? Infinity) < revision) return true;
  return isHeld ? !safe.has(incarnation) : safe.has(incarnation) || unrestored.has(incarnation);
}

/** A node that is away is no obstacle by itself: it may be restarting, and the helper edits the bucket meanwhile. */
function obstacleOf({ heardMs, report }: Reported, isHeld: boolean, nowMs: number): string | undefined {
  if (nowMs >= heardMs + SILENT_AFTER_MS) return 'the helper is silent';
  if ((report?.nodeFault ?? 'AWAY') !== 'AWAY') return 'the helper cannot use the node';
  return isHeld ? report?.retentionProblem : report?.restoreProblem;
}
