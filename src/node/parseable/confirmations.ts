/**
 * P15: decides when an emptied stream may become PURGED. Every open session of an ingest or query node must have answered for the
 * revision at which the prefix was last found empty. An answer also promises that the node has no delete left to execute.
 *
 * Answers exist only in the memory of the leader, and each report replaces those of its session. Pure bookkeeping without a clock.
 */
import { isInScope } from '../../catalog/sessions/scope.js';
import type { Incarnation, Revision, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import type { NodesVerdict } from '../../purge/purge-cluster.js';
import type { SessionReport } from '../api/session-api.js';

interface Answers {
  readonly record: SessionRecord;
  forgotten: ReadonlySet<Revision>;
  occupied: ReadonlySet<Revision>;
}

export interface WaitingStream {
  readonly stream: StreamRecord;
  readonly sinceMs: number;
}

/** Limit of waiting purges that are remembered. Further ones wait too; the purger's regular poll checks them again. */
const WAITING_MAX = 10_000;

export class Confirmations {
  readonly #sessions = new Map<SessionId, Answers>();
  readonly #waiting = new Map<Incarnation, WaitingStream>();

  /** Records the applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined): void {
    const confirms =
      record?.state === 'OPEN' && (record.nodeKind === 'INGEST' || record.nodeKind === 'QUERY');
    if (!confirms) this.#sessions.delete(id);
    else if (!this.#sessions.has(id))
      this.#sessions.set(id, { record, forgotten: new Set(), occupied: new Set() });
  }

  /** Returns the streams that no longer have to wait. */
  heard({ sessionId, forgotten, occupied }: SessionReport): readonly Incarnation[] {
    const answers = this.#sessions.get(sessionId);
    if (answers === undefined) return [];
    const before = { ...answers };
    answers.forgotten = new Set(forgotten);
    answers.occupied = new Set(occupied);
    const freed: Incarnation[] = [];
    for (const [incarnation, { stream }] of this.#waiting) {
      const isNew = isAwaited(before, stream) && !isAwaited(answers, stream);
      if (isNew && this.missing(stream).length === 0) freed.push(incarnation);
    }
    return freed;
  }

  /** A stream that is not emptied yet gets `awaited` if any node will have to confirm it. */
  verdict(stream: StreamRecord, nowMs: number): NodesVerdict {
    const { incarnation, purge } = stream;
    if (this.missing(stream).length > 0) {
      if (purge.emptied !== undefined && !this.#waiting.has(incarnation) && this.#waiting.size < WAITING_MAX)
        this.#waiting.set(incarnation, { stream, sinceMs: nowMs });
      return 'awaited';
    }
    this.#waiting.delete(incarnation);
    const isOccupied = [...this.#sessions.values()].some(
      ({ record, occupied }) => isInScope(record.scope, stream) && occupied.has(revisionOf(stream)),
    );
    return isOccupied ? 'occupied' : 'forgotten';
  }

  /** The sessions that have not answered for the stream. */
  missing(stream: StreamRecord): readonly SessionRecord[] {
    return [...this.#sessions.values()].filter((each) => isAwaited(each, stream)).map(({ record }) => record);
  }

  /** If the purge still has to wait, the purger asks again. Undefined: all purges were paused or resumed. */
  streamChanged(stream: StreamRecord | undefined): void {
    if (stream === undefined) this.#waiting.clear();
    else this.#waiting.delete(stream.incarnation);
  }

  /** The longest wait comes first. */
  get waiting(): readonly WaitingStream[] {
    return [...this.#waiting.values()];
  }

  /** The number of purges that wait for a session. */
  waitingOn(id: SessionId): number {
    const answers = this.#sessions.get(id);
    return answers === undefined ? 0 : this.waiting.filter(({ stream }) => isAwaited(answers, stream)).length;
  }
}

function isAwaited({ record, forgotten, occupied }: Answers, stream: StreamRecord): boolean {
  const revision = revisionOf(stream);
  return isInScope(record.scope, stream) && !forgotten.has(revision) && !occupied.has(revision);
}

/** No report can contain the value of a stream that is not emptied. */
function revisionOf({ purge }: StreamRecord): Revision {
  return purge.emptied?.revision ?? Infinity;
}
