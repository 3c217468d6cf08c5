/** What shows that a process has started again. A fast loop of crashes raises no alarm, because each absence is too short. */
import { SESSION_TTL_MS_MIN } from '../../catalog/limits.js';
import type { SessionRecord } from '../../catalog/types.js';
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
import type { Engine } from '../engine.js';

/** For each other member and each gateway, a number that changes when it starts. Only a leader knows the gateways. */
export function startsOf({ membership, reports, leadership }: Engine): ReadonlyMap<string, number> {
  const starts = new Map<string, number>();
  for (const { id } of membership.members()) starts.set(`member ${id}`, reports.restartsOf(id));
  // A gateway opens a new session at each start. The list has its newest one last.
  for (const { record } of leadership.sessions?.list({ isWanted: isOfGatewayStart }) ?? [])
    starts.set(record.nodeId, record.id);
  return starts;
}

/** An orderly stop may leave a further session, which has the shortest TTL. */
function isOfGatewayStart(record: SessionRecord): boolean {
  return holderOf(record) === 'gateway' && record.ttlMs > SESSION_TTL_MS_MIN;
}
