/**
 * The rules of a follower: appends, heartbeats, snapshots, reads that it forwards to its leader, and the election
 * timeout. Learners are followers that never campaign.
 *
 * Kept here:
 * - R10, R11: entries are appended only where the logs agree, and cut off only where they conflict.
 * - R12: an acceptance waits for the write. A rejection promises nothing and leaves at once.
 * - R18: a follower acknowledges and commits only as far as the request has verified its log.
 * - R20: nothing committed is ever cut off. A request that needs that ends this node's part in the cluster
 *   (`contradiction.ts`).
 */
import { assert } from '../../shared/assert.js';
import { campaign, campaignForReal } from './candidate.js';
import {
  differsFromCommitted,
  leaveForGood,
  readContradicts,
  refuseForGood,
  snapshotContradicts,
} from './contradiction.js';
import { isSoundOffer } from './message-validation.js';
import type { FollowerRole, RaftState } from './state.js';
import type {
  AppendRequest,
  Entry,
  HeartbeatRequest,
  MemberId,
  ReadIndexResponse,
  SnapshotMeta,
  SnapshotVerdict,
  Term,
  TimeoutNow,
} from './types.js';

export function tickFollower(state: RaftState, role: FollowerRole): void {
  role.elapsedTicks++;
  for (const context of role.reads.expire(state.nowTick)) state.outbox.answerRead(context, undefined);
  if (role.elapsedTicks < role.timeoutTicks) return;
  if (state.mayCampaign) campaign(state);
  // A learner cannot replace the leader. It forgets it, because otherwise it would send calls to it forever.
  else if (role.leader !== undefined) state.becomeFollower(state.term, undefined);
}

/**
 * The connection to the leader broke: start a pre-vote at once. Members that still hear the leader refuse, so a
 * broken cable costs nothing. If the leader was killed, a new one is elected in about one round trip.
 */
export function handlePeerUnreachable(state: RaftState, role: FollowerRole, member: MemberId): void {
  if (member !== role.leader || role.leaderUnreachable) return;
  role.leaderUnreachable = true;
  campaign(state);
}

/** Accepts the sender as the leader of this term. Undefined: impossible, because this node itself leads the term. */
function follow(state: RaftState, leader: MemberId): FollowerRole | undefined {
  const { role } = state;
  if (role.kind === 'leader') return undefined;
  if (role.kind !== 'follower' || role.leader !== leader) {
    state.becomeFollower(state.term, leader);
    return state.role as FollowerRole;
  }
  role.elapsedTicks = 0;
  role.leaderUnreachable = false;
  return role;
}

export function handleAppendRequest(state: RaftState, request: AppendRequest): void {
  if (follow(state, request.from) === undefined) return;
  const { log, commitIndex } = state;
  let { prevLogIndex, entries } = request;
  const lastNew = prevLogIndex + entries.length;
  if (prevLogIndex <= commitIndex) {
    // The request is late or repeated, or the leader is looking for the point where the logs agree. The leader has
    // everything that is committed here (leader completeness), unless members lost what they had acknowledged (R20).
    const difference = differsFromCommitted(state, request);
    if (difference !== undefined) {
      leaveForGood(state, difference);
      refuseForGood(state, request);
      return;
    }
  }
  // Everything up to the commit index agrees. Compare only what follows.
  if (prevLogIndex < commitIndex) {
    entries = entries.slice(Math.min(commitIndex - prevLogIndex, entries.length));
    prevLogIndex = Math.min(commitIndex, lastNew);
  } else if (log.termAt(prevLogIndex) !== request.prevLogTerm) {
    // R10: entries may only follow a position that both logs have in common.
    reject(state, request);
    return;
  }

  const fresh = firstFresh(state, entries);
  if (fresh !== undefined) {
    // R13: these acceptances would promise entries that are never written.
    if (fresh.index <= log.lastIndex) state.outbox.retractAcceptances(fresh.index);
    const added = entries.slice(fresh.index - prevLogIndex - 1);
    log.append(added);
    state.membership.append(added);
  }
  // R18: only up to what this request has verified. After it, the logs may differ (§5.3).
  state.commitTo(Math.min(request.commitIndex, lastNew));
  state.outbox.acceptAppend({
    kind: 'appendResponse',
    from: state.id,
    to: request.from,
    term: state.term,
    rejected: false,
    matchIndex: lastNew,
  });
}

/**
 * The first entry that the log lacks, or has with another term (R11). Undefined: the log has them all. What the log
 * has after them stays: requests arrive late and out of order, so a missing entry is no conflict (§5.3).
 */
function firstFresh(state: RaftState, entries: readonly Entry[]): Entry | undefined {
  const { log } = state;
  for (const entry of entries) {
    if (entry.index > log.lastIndex || log.termAt(entry.index) !== entry.term) return entry;
  }
  return undefined;
}

function reject(state: RaftState, request: AppendRequest): void {
  const { log } = state;
  const hintIndex = log.lastIndexWithTermAtMost(request.prevLogIndex, request.prevLogTerm);
  state.outbox.sendNow({
    kind: 'appendResponse',
    from: state.id,
    to: request.from,
    term: state.term,
    rejected: true,
    conflictIndex: request.prevLogIndex,
    hintIndex,
    hintTerm: log.termAt(hintIndex) ?? 0,
  });
}

/**
 * Confirms the term only. The answer may overtake this node's own writes: it states that this node has not entered a
 * later term, and no crash can make that untrue.
 */
export function handleHeartbeatRequest(state: RaftState, request: HeartbeatRequest): void {
  if (follow(state, request.from) === undefined) return;
  // The leader names no more than this node acknowledged (R18). A higher index did not come from a sound leader.
  if (request.commitIndex <= state.log.lastIndex) state.commitTo(request.commitIndex);
  state.outbox.sendNow({
    kind: 'heartbeatResponse',
    from: state.id,
    to: request.from,
    term: state.term,
    readSequence: request.readSequence,
  });
}

/**
 * Starts an election at once, without pre-vote: the leader accepts no proposals until this node has taken over
 * (thesis §3.10). R33: obeys only the leader that it follows.
 */
export function handleTimeoutNow(state: RaftState, role: FollowerRole, message: TimeoutNow): void {
  if (role.leader === undefined || role.leader === message.from) campaignForReal(state, true);
}

/** Queues a read. The next batch of effects sends all queued reads to the leader in one request. */
export function askLeader(state: RaftState, role: FollowerRole, context: number): void {
  if (role.leader === undefined || !role.reads.add(context)) state.outbox.answerRead(context, undefined);
}

export function flushFollower(state: RaftState, role: FollowerRole): void {
  // Reads wait only in a follower that knows its leader; see `askLeader`.
  if (!role.reads.canSend || role.leader === undefined) return;
  const context = state.takeReadToken();
  role.reads.send(context, {
    // An election timeout allows for one round trip, and this takes two: the leader must ask a majority first.
    expiresAtTick: state.nowTick + 2 * state.config.electionTicks,
    commitIndex: state.commitIndex,
  });
  state.outbox.sendNow({
    kind: 'readIndexRequest',
    from: state.id,
    to: role.leader,
    term: state.term,
    context,
  });
}

export function handleReadIndexResponse(
  state: RaftState,
  role: FollowerRole,
  message: ReadIndexResponse,
): void {
  if (message.from !== role.leader) return;
  const asked = role.reads.answered(message.context);
  if (asked === undefined) return;
  const { contexts, commitIndex } = asked;
  const difference = message.refused ? undefined : readContradicts(state, message, commitIndex);
  const index = message.refused || difference !== undefined ? undefined : message.index;
  for (const context of contexts) state.outbox.answerRead(context, index);
  if (difference !== undefined) leaveForGood(state, difference);
}

/**
 * R31: a snapshot is installed only if it has entries that the log lacks; see {@link SnapshotVerdict}. Installing drops the
 * whole log, so it must not lose an acknowledged entry.
 */
export function judgeSnapshot(
  state: RaftState,
  offer: { readonly from: MemberId | undefined; readonly term: Term; readonly meta: SnapshotMeta },
): SnapshotVerdict {
  const { term, meta } = offer;
  if (state.contradiction !== undefined || term < state.term || !isSoundOffer(term, meta)) {
    return { kind: 'stale', term: state.term };
  }
  const isOwnTerm = term === state.term && state.role.kind === 'leader';
  const difference = isOwnTerm ? undefined : snapshotContradicts(state, offer);
  if (difference !== undefined) {
    leaveForGood(state, difference);
    return { kind: 'stale', term: state.term };
  }
  if (meta.index <= state.commitIndex) return { kind: 'present', matchIndex: state.commitIndex };
  if (state.log.termAt(meta.index) === meta.term) return { kind: 'present', matchIndex: meta.index };
  // Only one node leads a term. A snapshot from another one in the same term is not sound.
  if (isOwnTerm) return { kind: 'stale', term: state.term };
  return { kind: 'install' };
}

export function adoptSnapshot(state: RaftState, from: MemberId, term: Term, meta: SnapshotMeta): void {
  // Too late to ask `judgeSnapshot`: the LogReader already is that of the snapshot.
  assert(
    term >= state.term && meta.index > state.commitIndex,
    () =>
      `snapshot ${meta.index} of term ${term} was installed over commit ${state.commitIndex} of term ${state.term}; ` +
      'the driver must ask judgeSnapshot, and step nothing in between',
  );
  if (term > state.term) state.becomeFollower(term, from);
  else follow(state, from);
  state.outbox.retractAcceptances(0);
  state.log.reset(meta);
  state.membership.reset(meta.index, meta.configuration);
  state.commitTo(meta.index);
  state.outbox.acceptAppend({
    kind: 'appendResponse',
    from: state.id,
    to: from,
    term: state.term,
    rejected: false,
    matchIndex: meta.index,
  });
}
