/**
 * P15: decides when an emptied stream may become PURGED. Every open session of an ingest or query node must have answered for the
 * revision at which the prefix was last found empty. An answer also promises that the node has no delete left to execute.
 *
 * Answers exist only in the memory of the leader, and each report replaces those of its session. Pure bookkeeping without a clock.
 */
import { isInScope } from '../../catalog/sessions/scope.js';
import type { Revision, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import type { NodesVerdict } from '../../purge/purge-cluster.js';
import type { SessionReport } from '../api/session-api.js';

interface Answers {
  readonly record: SessionRecord;
  forgotten: ReadonlySet<Revision>;
  occupied: ReadonlySet<Revision>;
}

export class Confirmations {
  readonly #sessions = new Map<SessionId, Answers>();

  /** Records the applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined): void {
    const confirms =
      record?.state === 'OPEN' && (record.nodeKind === 'INGEST' || record.nodeKind === 'QUERY');
    const known = this.#sessions.get(id)?.record;
    if (confirms === (known !== undefined)) return;
    // A query node passes its delete on. A helper that has died since cannot withdraw its answer for an ingest node that froze with it,
    // so all answers are void when the session of a query node begins or ends.
    if ((known ?? record)?.nodeKind === 'QUERY')
      for (const answers of this.#sessions.values()) answers.forgotten = new Set();
    if (confirms) this.#sessions.set(id, { record, forgotten: new Set(), occupied: new Set() });
    else this.#sessions.delete(id);
  }

  /** Returns the revisions that the session's previous report did not answer. */
  heard({ sessionId, forgotten = [], occupied = [] }: SessionReport): readonly Revision[] {
    const answers = this.#sessions.get(sessionId);
    if (answers === undefined) return [];
    const added = [...forgotten, ...occupied].filter((revision) => !hasAnswered(answers, revision));
    answers.forgotten = new Set(forgotten);
    answers.occupied = new Set(occupied);
    return added;
  }

  /** A stream that is not emptied yet gets `awaited` if any node will have to confirm it. */
  verdict(stream: StreamRecord): NodesVerdict {
    if (this.missing(stream).length > 0) return 'awaited';
    const isOccupied = [...this.#sessions.values()].some(
      ({ record, occupied }) => isInScope(record.scope, stream) && occupied.has(revisionOf(stream)),
    );
    return isOccupied ? 'occupied' : 'forgotten';
  }

  /** The sessions that have not answered for the stream. */
  missing(stream: StreamRecord): readonly SessionRecord[] {
    return [...this.#sessions.values()].filter((each) => isAwaited(each, stream)).map(({ record }) => record);
  }
}

function isAwaited(answers: Answers, stream: StreamRecord): boolean {
  return isInScope(answers.record.scope, stream) && !hasAnswered(answers, revisionOf(stream));
}

function hasAnswered({ forgotten, occupied }: Answers, revision: Revision): boolean {
  return forgotten.has(revision) || occupied.has(revision);
}

/** Returns Infinity until the stream is emptied, so that no report matches. */
function revisionOf({ purge }: StreamRecord): Revision {
  return purge.emptied?.revision ?? Infinity;
}
