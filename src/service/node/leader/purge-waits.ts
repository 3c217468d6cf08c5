/**
 * Answers which sessions a purge waits for, and since when. The stream's record decides what the sessions must give:
 *
 *   DELETED    consent       no session objects to the drain (P14)
 *   DRAINING   drain         every session has drained the stream, or has ended (P3)
 *   emptied    confirmation  every node has answered that it has forgotten the stream, or cannot (P15)
 *
 * Only the purger starts a wait, with `note`. Reading the status changes nothing.
 */
import type { Incarnation, Revision, SessionId, StreamRecord } from '../../catalog/types.js';
import type { Clock } from '../../../shared/clock.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import type { WaitingSessions } from '../api/session-api.js';
import type { NodeAnswers } from './node-watch.js';
import { type AwaitedSession, NODE_IDS_MAX, type SessionBarrier } from './session-barrier.js';
import type { SessionLeases } from './session-leases.js';

/** In the order in which the alarm names them. */
const NEEDS = ['drain', 'confirmation', 'consent'] as const;
type Need = (typeof NEEDS)[number];

/** Limits on the waits that are timed. Further purges wait too, and the purger's regular poll checks them again. */
const TIMED_MAX: Readonly<Record<Need, number>> = { drain: 10_000, confirmation: 10_000, consent: 100 };
/** Limit on the waits of each kind that are examined for the status. */
const EXAMINED_MAX = 100;

export interface PurgeWait {
  readonly stream: StreamRecord;
  readonly need: Need;
  readonly waitedMs: number;
  readonly sessions: readonly AwaitedSession[];
}

/** Undefined: the purge needs nothing from sessions at this step. */
export function needOf({ state, purge }: StreamRecord): Need | undefined {
  if (state === 'DELETED') return 'consent';
  if (purge.phase === 'DRAINING') return 'drain';
  return purge.emptied === undefined ? undefined : 'confirmation';
}

function nodeIdsOf(sessions: readonly { readonly nodeId: string }[]): readonly string[] {
  return [...new Set(sessions.map(({ nodeId }) => nodeId))].slice(0, NODE_IDS_MAX);
}

/** The longest wait comes first. */
type Waiting = Map<Incarnation, { readonly stream: StreamRecord; readonly sinceMs: number }>;

/** How long uploads with an unknown outcome still keep a session from reporting a stream. */
type UnsettledMs = (id: SessionId, stream: StreamRecord) => number;

export class PurgeWaits {
  readonly #barrier: SessionBarrier;
  readonly #nodes: NodeAnswers;
  readonly #leases: SessionLeases;
  readonly #clock: Clock;
  readonly #unsettledMs: UnsettledMs;
  readonly #waiting: Readonly<Record<Need, Waiting>> = {
    drain: new Map(),
    confirmation: new Map(),
    consent: new Map(),
  };

  constructor(
    barrier: SessionBarrier,
    nodes: NodeAnswers,
    leases: SessionLeases,
    clock: Clock,
    unsettledMs: UnsettledMs,
  ) {
    this.#barrier = barrier;
    this.#nodes = nodes;
    this.#leases = leases;
    this.#clock = clock;
    this.#unsettledMs = unsettledMs;
  }

  /** Starts, continues or ends the wait of a due purge. True: it has to wait. */
  note(stream: StreamRecord): boolean {
    const need = needOf(stream);
    if (need === undefined) return false;
    const waiting = this.#waiting[need];
    const mustWait = !this.#request(need, stream);
    if (!mustWait) waiting.delete(stream.incarnation);
    else if (!waiting.has(stream.incarnation) && waiting.size < TIMED_MAX[need])
      waiting.set(stream.incarnation, { stream, sinceMs: this.#clock.monotonicMs() });
    return mustWait;
  }

  /** Ends the wait. If it has to begin again, the purger notes that. Undefined: all purges were paused or resumed. */
  streamChanged(stream: StreamRecord | undefined): void {
    if (stream === undefined) {
      for (const need of NEEDS) this.#waiting[need].clear();
      return;
    }
    this.#barrier.streamChanged(stream);
    for (const need of NEEDS) this.#waiting[need].delete(stream.incarnation);
  }

  /** Ends the waits for drains that are complete, and returns their streams. */
  takeDrained(): readonly Incarnation[] {
    const drained = this.#barrier.takeFreed();
    for (const incarnation of drained) this.#waiting.drain.delete(incarnation);
    return drained;
  }

  /** The waiting streams that were emptied at one of these revisions, and that every node has confirmed. */
  confirmedAmong(revisions: ReadonlySet<Revision>): readonly Incarnation[] {
    return Array.from(this.#waiting.confirmation.values(), ({ stream }) => stream)
      .filter(({ purge }) => purge.emptied !== undefined && revisions.has(purge.emptied.revision))
      .filter((stream) => this.#nodes.unconfirmed(stream).length === 0)
      .map(({ incarnation }) => incarnation);
  }

  get isConsentAwaited(): boolean {
    return this.#waiting.consent.size > 0;
  }

  /** For each session, the number of purges that wait for its confirmation. */
  awaitedConfirmations(): ReadonlyMap<SessionId, number> {
    const counts = new Map<SessionId, number>();
    for (const { stream } of this.#waiting.confirmation.values())
      for (const { id } of this.#nodes.unconfirmed(stream)) counts.set(id, (counts.get(id) ?? 0) + 1);
    return counts;
  }

  /** See `LeaderSessions.waitingFor`. */
  waitingFor(stream: StreamRecord): WaitingSessions {
    if (needOf(stream) !== 'confirmation') {
      const { ids, ...behind } = this.#barrier.waitingFor(stream);
      // The barrier knows only expired leases, and the session of a helper never expires.
      const sessions = ids.flatMap((id) => this.#leases.get(id) ?? []);
      const stalled = sessions.filter((session) => this.#nodes.conditionOf(session, stream).isStalled);
      const silentNodeIds = [...new Set([...behind.silentNodeIds, ...nodeIdsOf(stalled)])];
      const nodeIds = [...new Set([...nodeIdsOf(stalled), ...behind.nodeIds])];
      const unsettled = sessions.filter(
        ({ id, state }) => state === 'OPEN' && this.#unsettledMs(id, stream) > 0,
      );
      const waiting = { ...behind, nodeIds, silentNodeIds, unsettledNodeIds: nodeIdsOf(unsettled) };
      const leftMs = ids.reduce((longest, id) => Math.max(longest, this.#drainLeftMs(id, stream)), 0);
      const isKnown = leftMs > 0 && leftMs < Infinity && waiting.takenUp.length === 0;
      // Whole seconds keep the time from changing with every request.
      const endTimeMs = Math.ceil((this.#clock.wallMs() + leftMs) / SECOND_MS) * SECOND_MS;
      return isKnown ? { ...waiting, endTimeMs } : waiting;
    }
    const missing = this.#nodes.unconfirmed(stream);
    // A healthy node may be unable to confirm before a stalled one has, so the stalled ones come first.
    const stalled = missing.filter((session) => this.#nodes.conditionOf(session, stream).isStalled);
    const nodeIds = nodeIdsOf([...stalled, ...missing]);
    return { count: missing.length, nodeIds, silentNodeIds: nodeIdsOf(stalled), takenUp: [] };
  }

  /** The longest waits of each kind. */
  longest(): readonly PurgeWait[] {
    const nowMs = this.#clock.monotonicMs();
    return NEEDS.flatMap((need) =>
      [...this.#waiting[need].values()].slice(0, EXAMINED_MAX).map(({ stream, sinceMs }) => ({
        stream,
        need,
        waitedMs: nowMs - sinceMs,
        sessions: this.#awaited(need, stream),
      })),
    );
  }

  /** Infinity: the session cannot work at the moment. A writer that works reports as soon as its uploads have settled. */
  #drainLeftMs(id: SessionId, stream: StreamRecord): number {
    const record = this.#leases.get(id);
    if (record === undefined) return 0;
    const { isStalled, isAbandoned, isInherited, workingMs } = this.#nodes.conditionOf(record, stream);
    if (record.state !== 'OPEN' || isAbandoned) return this.#leases.goneInMs(id, this.#clock.monotonicMs());
    if (isStalled) return Infinity;
    // Only a session that covers earlier drains stands for a node that knows nothing of sessions.
    if (record.openedRevision > 0) return this.#unsettledMs(id, stream);
    const drainingMs = this.#clock.wallMs() - (stream.purge.drainTimeMs ?? 0);
    // In doubt, this is the earliest end: an operator takes it as the time that is left for a hold.
    return record.uploadDeadlineMs - (isInherited === true ? drainingMs : Math.min(workingMs, drainingMs));
  }

  /** True: the need is met. The barrier remembers a drain that is not, and the answers to keep-alives ask the sessions for it. */
  #request(need: Need, stream: StreamRecord): boolean {
    return need === 'drain' ? this.#barrier.readyToBegin(stream) : this.#awaited(need, stream).length === 0;
  }

  #awaited(need: Need, stream: StreamRecord): readonly AwaitedSession[] {
    switch (need) {
      case 'consent': {
        const objection = this.#nodes.objectionTo(stream);
        return objection === undefined ? [] : [objection];
      }
      case 'drain':
        return this.#barrier.undrainedBy(stream);
      case 'confirmation':
        return this.#nodes.unconfirmed(stream);
    }
  }
}
