/** R28: whether a member can do the work of a voter now. Changes of members and transfers of leadership all ask here. */
import { peerOf } from './replication.js';
import type { LeaderRole, RaftState } from './state.js';
import type { MemberId } from './types.js';

/** Undefined: it can. A learner must also have nearly all entries, because as a voter it raises the size of the majority. */
export function whyUnfit(state: RaftState, role: LeaderRole, id: MemberId): string | undefined {
  const { config, nowTick, log } = state;
  const peer = peerOf(role, id);
  if (id !== state.id && peer?.isRecentlyActive(nowTick, config) !== true)
    return `member ${id} does not answer: it is down, or the link to it is broken or saturated`;
  if (state.stalledMembers.includes(id)) return `member ${id} is behind, or its disk is stalled`;
  if (peer === undefined || peer.isVoter) return undefined;
  const lag = log.lastIndex - peer.matchIndex;
  const isReady = peer.kind === 'replicate' && lag <= config.promotionLagEntries;
  return isReady ? undefined : `learner ${id} is ${lag} entries behind (${peer.kind})`;
}
