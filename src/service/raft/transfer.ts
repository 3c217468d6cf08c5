/**
 * Leadership transfer (thesis §3.10): the leader stops accepting proposals, lets its successor catch up, and asks it
 * to campaign at once (R33). It gives up after transferTimeoutTicks and accepts proposals again.
 */
import { whyUnfit } from './fitness.js';
import type { Progress } from './progress.js';
import { peerOf } from './replication.js';
import type { LeaderRole, RaftState } from './state.js';
import type { MemberId, StepOutcome } from './types.js';

const DONE: StepOutcome = Object.freeze({ kind: 'done' });

/** The working voter with the most complete log; the lowest id among equals. */
export function successor(state: RaftState, role: LeaderRole): Progress | undefined {
  let best: Progress | undefined;
  for (const peer of role.peers) {
    if (!peer.isVoter || whyUnfit(state, role, peer.id) !== undefined) continue;
    if (best === undefined || peer.matchIndex > best.matchIndex) best = peer;
  }
  return best;
}

/** A second call may name another target. For the same target it does not restart the time limit. */
export function transferLeadership(
  state: RaftState,
  role: LeaderRole,
  target: MemberId | undefined,
): StepOutcome {
  if (target === state.id) return DONE;
  const peer = target === undefined ? successor(state, role) : peerOf(role, target);
  if (peer === undefined) {
    return target === undefined
      ? { kind: 'refused', reason: 'TRANSFER_FAILED', cause: 'no other voter answers and can store' }
      : { kind: 'refused', reason: 'MEMBER_NOT_FOUND', cause: `no member ${target}` };
  }
  if (!peer.isVoter)
    return { kind: 'refused', reason: 'NOT_A_VOTER', cause: `member ${target} is a learner` };
  const cause = whyUnfit(state, role, peer.id);
  if (cause !== undefined) return { kind: 'refused', reason: 'TRANSFER_FAILED', cause };
  if (role.transfer?.target === peer.id) return DONE;
  role.transfer = { target: peer.id, elapsedTicks: 0 };
  role.flushDue = true;
  maybeHandOver(state, role, peer);
  return DONE;
}

/** Called with every answer of the target: the last message may be lost, and a second one changes nothing. */
export function maybeHandOver(state: RaftState, role: LeaderRole, peer: Progress): void {
  if (role.transfer?.target === peer.id && peer.matchIndex === state.log.lastIndex)
    sendTimeoutNow(state, peer);
}

export function sendTimeoutNow(state: RaftState, peer: Progress): void {
  state.outbox.sendNow({ kind: 'timeoutNow', from: state.id, to: peer.id, term: state.term });
}
