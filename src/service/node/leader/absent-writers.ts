/** During a recovery: the writers that had a session before it, and have not opened another one since the resume. */
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
import type { Recovery } from '../../catalog/cluster/recovery.js';

type Session = Parameters<typeof holderOf>[0];

export class AbsentWriters {
  /** The revision at which each node opened its latest session, while that session exists. */
  readonly #latest = new Map<string, number>();

  learn(session: Session): void {
    const { nodeId, openedRevision } = session;
    // A session that stands for another program has alarms of its own.
    if (holderOf(session) === undefined && openedRevision > (this.#latest.get(nodeId) ?? 0))
      this.#latest.set(nodeId, openedRevision);
  }

  forget(session: Session): void {
    if (this.#isLatest(session)) this.#latest.delete(session.nodeId);
  }

  /** Whether this session is the last trace of such a writer. */
  isLastTrace(session: Session, { inheritedUpTo }: Recovery): boolean {
    return session.openedRevision <= inheritedUpTo && this.#isLatest(session);
  }

  /** Sorted. */
  nodeIds({ inheritedUpTo }: Recovery): readonly string[] {
    return [...this.#latest].flatMap(([nodeId, opened]) => (opened <= inheritedUpTo ? nodeId : [])).sort();
  }

  #isLatest({ nodeId, openedRevision }: Session): boolean {
    return this.#latest.get(nodeId) === openedRevision;
  }
}
