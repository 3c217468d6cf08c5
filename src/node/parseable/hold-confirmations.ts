/**
 * Parseable's retention deletes days whatever Sexton holds, until the helper has suspended it. The session of each query or standalone
 * node therefore names the held streams that are safe from that node, and every other held stream raises an alarm.
 *
 * Reports exist only in the memory of the leader, and each replaces the previous one of its session. The time is an argument.
 */
import { readGuards } from '../../catalog/guards/state.js';
import { readStreamByIncarnation } from '../../catalog/queries.js';
import type { CatalogReader, SessionId, SessionRecord } from '../../catalog/types.js';
import { counted } from '../../shared/text.js';
import type { AlarmView } from '../api/alarm.js';
import type { SessionReport } from '../api/session-api.js';
import { some } from '../leader/alarm-text.js';
import { SILENT_AFTER_MS } from './session-health.js';

interface Reported extends Pick<SessionReport, 'safeHolds' | 'retentionProblem'> {
  readonly nodeId: string;
  /** Monotonic. A new leader gives the helper time for its first report. */
  readonly countsFromMs: number;
}

export class HoldConfirmations {
  readonly #sessions = new Map<SessionId, Reported>();

  /** Records the applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined, nowMs: number): void {
    const runsRetention = record?.nodeKind === 'QUERY' || record?.nodeKind === 'STANDALONE';
    if (!runsRetention || record.state !== 'OPEN') this.#sessions.delete(id);
    else if (!this.#sessions.has(id))
      this.#sessions.set(id, { nodeId: record.nodeId, countsFromMs: nowMs + SILENT_AFTER_MS });
  }

  heard({ sessionId, safeHolds, retentionProblem }: SessionReport): void {
    const known = this.#sessions.get(sessionId);
    if (known !== undefined)
      this.#sessions.set(sessionId, { ...known, safeHolds, retentionProblem, countsFromMs: -Infinity });
  }

  alarms(reader: CatalogReader, nowMs: number): readonly AlarmView[] {
    if (this.#sessions.size === 0) return [];
    const { heldStreams } = readGuards(reader);
    const texts = [...this.#sessions.values()].flatMap(
      ({ nodeId, countsFromMs, safeHolds = [], retentionProblem }) => {
        if (heldStreams === 0 || nowMs < countsFromMs) return [];
        const safe = [...new Set(safeHolds)].filter(
          (incarnation) => readStreamByIncarnation(reader, incarnation)?.hold !== undefined,
        );
        if (safe.length >= heldStreams) return [];
        const cause = retentionProblem === undefined ? '' : ` (${retentionProblem})`;
        return `${counted(heldStreams - safe.length, 'held stream')} on ${nodeId}${cause}`;
      },
    );
    if (texts.length === 0) return [];
    const message =
      `the helper has not confirmed that Parseable's retention spares ${some(texts)}. ` +
      'That takes about a minute after a hold, and needs the node and a helper of version 2.0.0 or later. ' +
      'A node runs its retention at midnight and as soon as it starts, so before you start one, see docs/parseable/alarms.md#a-hold-that-is-not-confirmed';
    return [{ kind: 'RETENTION_NOT_SUSPENDED', memberId: undefined, message, raisedMs: undefined }];
  }
}
