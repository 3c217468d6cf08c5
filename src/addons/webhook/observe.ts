/** What a member knows about its cluster, for the webhook. */
import type { ProcessAlarm } from '../../service/node/api/alarm.js';
import type { SextonNode } from '../../service/node/node.js';
import { isPostedByOwner, type Observation } from './faults.js';

type ObservedNode = Pick<SextonNode, 'alarms' | 'gauges' | 'memberId'> & {
  readonly cluster: { isRemoved(): boolean };
};

/** `ofNotices`: the alarms of this member's webhook for notices. */
export async function observe(node: ObservedNode, ofNotices: readonly ProcessAlarm[]): Promise<Observation> {
  const known = await node.alarms();
  const found = known.filter(({ kind, memberId }) => !isPostedByOwner(kind) || memberId === node.memberId);
  const { core, purge } = node.gauges();
  const own = { term: core?.term ?? 0, alarms: found.filter(({ kind }) => isPostedByOwner(kind)) };
  // A removed member keeps running, and rightly has no leader.
  if (node.cluster.isRemoved()) return { role: 'follower', term: own.term, alarms: [] };
  if (core?.leader === undefined || (core.role === 'leader' && purge === undefined))
    return { ...own, role: 'leaderless' };
  if (purge === undefined) return { ...own, role: 'follower' };
  // A pause is a decision, like a hold, and its Prometheus alert is only `info`. A failure of this webhook is over once a post arrives.
  const alarms = found.filter(
    ({ kind }) => kind !== 'WEBHOOK_FAILED' && !(kind === 'PURGES_STOPPED' && purge.stopKind === 'paused'),
  );
  const failures = ofNotices
    .filter(({ kind }) => kind === 'WEBHOOK_FAILED')
    .map((alarm) => ({ ...alarm, memberId: node.memberId, raisedMs: undefined }));
  return { role: 'leader', term: core.term, alarms: [...alarms, ...failures] };
}
