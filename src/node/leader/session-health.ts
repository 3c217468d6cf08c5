/**
 * What the holders of open sessions last said about their nodes, and when. It exists only in the memory of the leader.
 * Pure: the monotonic time is an argument.
 */
import { isInScope } from '../../catalog/sessions/scope.js';
import type { SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import { holderOf } from '../../shared/session-holders.js';
import type { SessionReport } from '../api/session-api.js';

interface Health {
  readonly record: SessionRecord;
  /** Undefined: no keep-alive has reached this leader. */
  readonly report: SessionReport | undefined;
}

export class SessionHealth {
  readonly #open = new Map<SessionId, Health>();
  /** The sessions that keep streams DELETED, with their reasons. */
  readonly #objections = new Map<SessionId, string>();

  /** Records the applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined): void {
    if (record?.state !== 'OPEN') {
      this.#open.delete(id);
      this.#objections.delete(id);
    } else if (!this.#open.has(id)) {
      this.#open.set(id, { record, report: undefined });
      // The helper may have objected to the previous leader.
      if (holderOf(record) === 'helper')
        this.#objections.set(id, `the helper has not yet reported which store ${record.nodeId} uses`);
    }
  }

  heard(record: SessionRecord, report: SessionReport): void {
    this.#open.set(record.id, { record, report });
    if (report.objection === undefined) this.#objections.delete(record.id);
    else this.#objections.set(record.id, report.objection);
  }

  objects(id: SessionId): boolean {
    return this.#objections.has(id);
  }

  objectionTo(stream: Pick<StreamRecord, 'tenant' | 'name'>): string | undefined {
    for (const [id, objection] of this.#objections)
      if (isInScope(this.#open.get(id)?.record.scope, stream)) return objection;
    return undefined;
  }
}
