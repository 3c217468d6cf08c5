/** Raises SESSIONS_REFUSED after the catalog has had no room for a session. The monotonic time is an argument. */
import type { SessionRecord } from '../../catalog/types.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { AlarmView } from '../api/alarm.js';
import { some } from './alarm-text.js';

/** The alarm ends this long after the last refusal. Kubernetes waits as long before it starts a refused program again. */
const ALARM_MS = 5 * MINUTE_MS;
const ADVICE =
  'Stop the nodes that keep crashing, or that open sessions without closing them; their sessions then end by themselves';

export class RefusedSessions {
  #last: { readonly nodeId: string; readonly why: string; readonly atMs: number } | undefined;

  note(nodeId: string, why: string, nowMs: number): void {
    this.#last = { nodeId, why, atMs: nowMs };
  }

  alarms(sessions: () => readonly SessionRecord[], nowMs: number): readonly AlarmView[] {
    if (this.#last === undefined || nowMs - this.#last.atMs > ALARM_MS) return [];
    const { nodeId, why } = this.#last;
    const holders = holdersOf(sessions());
    const most = holders.length === 0 ? '' : `. These nodes hold the most: ${some(holders, ', ')}`;
    const message = `sessions were refused in the last ${ALARM_MS / MINUTE_MS} min, most recently to ${nodeId} (${why})${most}. ${ADVICE}`;
    return [{ kind: 'SESSIONS_REFUSED', memberId: undefined, message, raisedMs: undefined }];
  }
}

/** The node with the most sessions comes first. */
function holdersOf(sessions: readonly SessionRecord[]): readonly string[] {
  return [...Map.groupBy(sessions, ({ nodeId }) => nodeId)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([nodeId, held]) => {
      const expired = held.filter(({ state }) => state === 'EXPIRED').length;
      return `${nodeId} (${held.length - expired} open, ${expired} expired)`;
    });
}
