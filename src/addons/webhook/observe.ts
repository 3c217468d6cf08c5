/** What a member knows about its cluster, for the webhook. */
import type { SextonNode } from '../../service/node/node.js';
import type { Observation } from './alarm-news.js';

export async function observe(
  node: Pick<SextonNode, 'alarms' | 'gauges'> & { readonly cluster: { isRemoved(): boolean } },
): Promise<Observation> {
  const found = await node.alarms();
  const { core, purge } = node.gauges();
  // A removed member keeps running, and rightly has no leader.
  if (node.cluster.isRemoved()) return { role: 'follower' };
  if (core?.leader === undefined || (core.role === 'leader' && purge === undefined))
    return { role: 'leaderless' };
  if (purge === undefined) return { role: 'follower' };
  // A pause is a decision, like a hold, and its Prometheus alert is only `info`. A failure of the webhook is over once a post arrives.
  const alarms = found.filter(
    ({ kind }) => kind !== 'WEBHOOK_FAILED' && !(kind === 'PURGES_STOPPED' && purge.stopKind === 'paused'),
  );
  return { role: 'leader', term: core.term, alarms };
}
