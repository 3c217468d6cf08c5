/**
 * A leader towards its followers: what it sends to each, and what their answers mean.
 *
 * Inputs send nothing. `flush` visits every follower once, when the effects are taken. However many proposals came before, a
 * follower receives them in as few requests as possible, together with the commit index. That is the batching; the
 * window in `progress.ts` is the pipelining.
 */
import { sizeBytesOf } from './log.js';
import type { Progress } from './progress.js';
import { quorumIndex } from './quorum.js';
import type { LeaderRole, RaftState } from './state.js';
import type { AppendResponse, Entry, HeartbeatResponse, LogIndex, MemberId, Message, Term } from './types.js';

const NO_ENTRIES: readonly Entry[] = Object.freeze([]);

export function peerOf(role: LeaderRole, id: MemberId): Progress | undefined {
  return role.peers.find((peer) => peer.id === id);
}

/** R8: a single voter that has just elected itself sends nothing before its term is durable. */
function send(state: RaftState, role: LeaderRole, message: Message): void {
  if (role.termIsDurable) state.outbox.sendNow(message);
  else state.outbox.sendAfterPersist(message);
}

/** Sends each follower what it may receive now. Called once in each batch of effects. */
export function flush(state: RaftState, role: LeaderRole): void {
  role.flushDue = false;
  // R21: before an entry of this term is committed, the commit index may be lower than what the last leader
  // acknowledged, and a read served there would be stale (thesis §6.4, etcd #7331).
  if (role.reads.canStart && state.commitIndex >= role.firstOwnIndex) {
    role.reads.start(state.commitIndex);
    broadcastHeartbeat(state, role);
    confirmReads(state, role);
  }
  for (const peer of role.peers) replicateTo(state, role, peer);
}

export function broadcastHeartbeat(state: RaftState, role: LeaderRole): void {
  role.heartbeatElapsedTicks = 0;
  for (const peer of role.peers) {
    send(state, role, {
      kind: 'heartbeatRequest',
      from: state.id,
      to: peer.id,
      term: state.term,
      // R18: a heartbeat does not compare logs, so it names no more than the follower has acknowledged.
      commitIndex: Math.min(peer.matchIndex, state.commitIndex),
      readSequence: role.reads.sequence,
    });
  }
}

/** Sends append requests until the follower is up to date or its window is full. */
function replicateTo(state: RaftState, role: LeaderRole, peer: Progress): void {
  const { log, config } = state;
  while (!peer.isPaused(config)) {
    const prevLogIndex = peer.nextIndex - 1;
    const prevLogTerm = log.termAt(prevLogIndex);
    if (prevLogTerm === undefined) {
      startSnapshot(state, peer);
      return;
    }
    const end = log.lastIndex + 1;
    const entries =
      peer.nextIndex < end ? log.slice(peer.nextIndex, end, config.maxMessageBytes) : NO_ENTRIES;
    const hasNews = peer.kind === 'probe' || peer.pingDue || peer.sentCommitIndex < state.commitIndex;
    if (entries.length === 0 && !hasNews) return;
    sendAppend(state, role, peer, { prevLogIndex, prevLogTerm, entries });
  }
  if (peer.pingDue) ping(state, role, peer);
}

/**
 * The window is full, and all its requests may be lost. An empty request after its end gets an answer in either case.
 * If the entry there is compacted, the leader could not send anything again, and only a snapshot helps.
 */
function ping(state: RaftState, role: LeaderRole, peer: Progress): void {
  const prevLogIndex = peer.nextIndex - 1;
  const prevLogTerm = state.log.termAt(prevLogIndex);
  if (prevLogTerm === undefined) startSnapshot(state, peer);
  else sendAppend(state, role, peer, { prevLogIndex, prevLogTerm, entries: NO_ENTRIES });
}

function sendAppend(
  state: RaftState,
  role: LeaderRole,
  peer: Progress,
  request: {
    readonly prevLogIndex: LogIndex;
    readonly prevLogTerm: Term;
    readonly entries: readonly Entry[];
  },
): void {
  send(state, role, {
    kind: 'appendRequest',
    from: state.id,
    to: peer.id,
    term: state.term,
    prevLogIndex: request.prevLogIndex,
    prevLogTerm: request.prevLogTerm,
    entries: request.entries,
    commitIndex: state.commitIndex,
  });
  peer.sent(request.prevLogIndex + request.entries.length, sizeBytesOf(request.entries));
  peer.sentCommitIndex = state.commitIndex;
  peer.pingDue = false;
}

/**
 * Asks for a snapshot, but not for a silent follower: the attempt would fail and repeat until the follower is back.
 */
function startSnapshot(state: RaftState, peer: Progress): void {
  if (!peer.isRecentlyActive(state.nowTick, state.config)) return;
  peer.needsSnapshot(state.nowTick);
  state.outbox.sendSnapshot({ to: peer.id, term: state.term });
}

/** Returns whether the follower's matchIndex moved. Only then can a commit follow. */
export function handleAppendResponse(
  state: RaftState,
  role: LeaderRole,
  peer: Progress,
  response: AppendResponse,
): boolean {
  const { log } = state;
  if (response.rejected && response.contradictsCommitted === true) {
    // R20: this member takes part in nothing any more. Its answer must not keep this leader in place (R9).
    state.outbox.contradictedBy(response.from);
    return false;
  }
  peer.answered(state.nowTick);
  if (response.rejected) {
    const { hintIndex, hintTerm, conflictIndex } = response;
    // The hint skips terms of the follower that this leader cannot have. The same search here skips terms of this
    // leader that the follower cannot have. Below the start of the log there is nothing to search: a snapshot is due.
    const candidate =
      hintIndex < log.start.index ? hintIndex : log.lastIndexWithTermAtMost(hintIndex, hintTerm);
    if (peer.rejected(conflictIndex, candidate)) role.flushDue = true;
    return false;
  }
  // More than this leader ever sent: not an answer to it.
  if (response.matchIndex > log.lastIndex) return false;
  const before = peer.matchIndex;
  peer.accepted(response.matchIndex, log.start.index);
  role.flushDue = true;
  return peer.matchIndex > before;
}

export function handleHeartbeatResponse(
  state: RaftState,
  role: LeaderRole,
  peer: Progress,
  response: HeartbeatResponse,
): void {
  peer.answered(state.nowTick);
  peer.heartbeatAnswered();
  role.flushDue = true;
  if (response.readSequence <= peer.readSequence || response.readSequence > role.reads.sequence) return;
  peer.readSequence = response.readSequence;
  confirmReads(state, role);
}

/** R22: answers the reads of all rounds that a majority of the voters has confirmed. */
export function confirmReads(state: RaftState, role: LeaderRole): void {
  const { scratch } = role;
  scratch.length = 0;
  if (state.isVoter) scratch.push(role.reads.sequence);
  for (const peer of role.peers) if (peer.isVoter) scratch.push(peer.readSequence);
  for (const { requests, index } of role.reads.confirm(quorumIndex(scratch))) {
    for (const request of requests) state.answerRead(request, index);
  }
}

/**
 * R16: the highest index that a majority of the voters holds durably. The leader counts itself only as far as its own
 * write is done, because replication runs beside that write (thesis §10.2.1, etcd #14370).
 */
export function replicatedIndex(state: RaftState, role: LeaderRole): LogIndex {
  const { scratch } = role;
  scratch.length = 0;
  if (state.isVoter) scratch.push(state.log.persistedIndex);
  for (const peer of role.peers) if (peer.isVoter) scratch.push(peer.matchIndex);
  return quorumIndex(scratch);
}

/** A snapshot stream has ended. The follower's own answer, not this report, says what it holds (R15). */
export function handleSnapshotSent(
  state: RaftState,
  role: LeaderRole,
  report: { readonly to: MemberId; readonly index: LogIndex; readonly ok: boolean },
): void {
  const peer = peerOf(role, report.to);
  if (peer === undefined) return;
  if (report.ok) peer.snapshotArrived(Math.min(report.index, state.log.lastIndex));
  else peer.snapshotFailed();
  role.flushDue = true;
}
