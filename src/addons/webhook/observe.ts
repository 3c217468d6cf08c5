/** What a member knows about its cluster, for the webhook. */
import type { ProcessAlarm } from '../../service/node/api/alarm.js';
import type { SextonNode } from '../../service/node/node.js';
import type { Observation } from './faults.js';

type ObservedNode = Pick<SextonNode, 'alarms' | 'gauges' | 'starts' | 'memberId'> & {
  readonly cluster: { isRemoved(): boolean };
};

/** `ofNotices`: the alarms of this member's webhook for notices. */
export async function observe(node: ObservedNode, ofNotices: readonly ProcessAlarm[]): Promise<Observation> {
  const found = await node.alarms();
  const { core, purge } = node.gauges();
  const term = core?.term;
  // A removed member keeps running, and rightly has no leader.
  if (node.cluster.isRemoved()) return { role: 'follower', term };
  if (core?.leader === undefined || (core.role === 'leader' && purge === undefined))
    return { role: 'leaderless', term };
  if (purge === undefined) return { role: 'follower', term };
  // A pause is a decision, like a hold, and its Prometheus alert is only `info`. A failure of this webhook is over once a post arrives.
  const alarms = found.filter(
    ({ kind }) => kind !== 'WEBHOOK_FAILED' && !(kind === 'PURGES_STOPPED' && purge.stopKind === 'paused'),
  );
  const failures = ofNotices
    .filter(({ kind }) => kind === 'WEBHOOK_FAILED')
    .map((alarm) => ({ ...alarm, memberId: node.memberId, raisedMs: undefined }));
  return { role: 'leader', term: core.term, alarms: [...alarms, ...failures], starts: node.starts() };
}
