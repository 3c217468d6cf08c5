/**
 * What the term of a message means, and which function handles it. These are the rules common to all roles (§5.1);
 * each role has its own file.
 *
 *     not for this node, malformed, an answer from a non-member ignored (R34)
 *     higher term                                               entered, then handled
 *     lower term                                                answered with this node's term where that helps (R7)
 */
import { assertNever } from '../../shared/assert.js';
import { handlePreVoteResponse, handleVoteResponse } from './candidate.js';
import { refuseForGood } from './contradiction.js';
import {
  handleAppendRequest,
  handleHeartbeatRequest,
  handleReadIndexResponse,
  handleTimeoutNow,
} from './follower.js';
import { maybeCommit } from './leader.js';
import { isWellFormed } from './message-validation.js';
import { handleAppendResponse, handleHeartbeatResponse, peerOf } from './replication.js';
import type { RaftState } from './state.js';
import { maybeHandOver } from './transfer.js';
import type { AppendResponse, HeartbeatResponse, Message } from './types.js';
import { handlePreVoteRequest, handleVoteRequest } from './votes.js';

/** Takes one message. Ignores it if it is not sound. */
export function receive(state: RaftState, message: Message): void {
  if (message.to !== state.id || message.from === state.id || !isWellFormed(message)) return;
  if (isForMembersOnly(message) && !state.membership.isMember(message.from)) return;
  if (state.contradiction !== undefined) {
    const isOfLeader = message.kind === 'appendRequest' || message.kind === 'heartbeatRequest';
    if (isOfLeader && message.term >= state.term) refuseForGood(state, message);
    return;
  }
  if (message.term > state.term) enterTermOf(state, message);
  if (message.term < state.term && !isJudgedWhenStale(message)) {
    answerStale(state, message);
    return;
  }
  handle(state, message);
}

/** Enters a higher term at once (§5.1), with the exceptions that keep a working leader in place (R5, R6). */
function enterTermOf(state: RaftState, message: Message): void {
  switch (message.kind) {
    case 'preVoteRequest':
      return; // The term it would campaign in; nobody is there yet.
    case 'preVoteResponse':
      if (!message.granted) state.becomeFollower(message.term, undefined);
      return;
    case 'voteRequest':
      // R6: a member that hears a leader votes for nobody else (thesis §4.2.3).
      // This does not hold if the leader itself asked for the election: it would refuse its own
      // successor.
      if (message.leadershipTransfer || !state.hasFreshLeader) state.becomeFollower(message.term, undefined);
      return;
    case 'appendRequest':
    case 'heartbeatRequest':
      state.becomeFollower(message.term, message.from);
      return;
    case 'voteResponse':
    case 'appendResponse':
    case 'heartbeatResponse':
    case 'readIndexRequest':
    case 'readIndexResponse':
    case 'timeoutNow':
      state.becomeFollower(message.term, undefined);
      return;
  }
}

/** Votes have their own rules, and a refused pre-vote carries the term of its sender, which may be lower. */
function isJudgedWhenStale(message: Message): boolean {
  return (
    message.kind === 'preVoteRequest' ||
    message.kind === 'voteRequest' ||
    (message.kind === 'preVoteResponse' && !message.granted)
  );
}

/**
 * R7: a former leader learns the current term from the answer and steps down. A node that is ahead after an election
 * that it could not win gets back in this way (etcd #8501). Other late messages have no meaning any more.
 */
function answerStale(state: RaftState, message: Message): void {
  const { outbox, id, term } = state;
  switch (message.kind) {
    case 'appendRequest':
      outbox.sendNow({
        kind: 'appendResponse',
        from: id,
        to: message.from,
        term,
        rejected: true,
        conflictIndex: message.prevLogIndex,
        hintIndex: 0,
        hintTerm: 0,
      });
      return;
    case 'heartbeatRequest':
      outbox.sendNow({ kind: 'heartbeatResponse', from: id, to: message.from, term, readSequence: 0 });
      return;
    case 'readIndexRequest':
      state.answerRead({ from: message.from, context: message.context }, undefined);
      return;
    case 'preVoteRequest':
    case 'preVoteResponse':
    case 'voteRequest':
    case 'voteResponse':
    case 'appendResponse':
    case 'heartbeatResponse':
    case 'readIndexResponse':
    case 'timeoutNow':
      return;
  }
}

function handle(state: RaftState, message: Message): void {
  const { role } = state;
  switch (message.kind) {
    case 'preVoteRequest':
      handlePreVoteRequest(state, message);
      return;
    case 'preVoteResponse':
      if (role.kind === 'preCandidate') handlePreVoteResponse(state, role, message);
      return;
    case 'voteRequest':
      handleVoteRequest(state, message);
      return;
    case 'voteResponse':
      if (role.kind === 'candidate') handleVoteResponse(state, role, message);
      return;
    case 'appendRequest':
      handleAppendRequest(state, message);
      return;
    case 'heartbeatRequest':
      handleHeartbeatRequest(state, message);
      return;
    case 'readIndexRequest':
      if (role.kind !== 'leader' || !role.reads.add({ from: message.from, context: message.context })) {
        state.answerRead({ from: message.from, context: message.context }, undefined);
      }
      return;
    case 'readIndexResponse':
      if (role.kind === 'follower') handleReadIndexResponse(state, role, message);
      return;
    case 'timeoutNow':
      if (role.kind === 'follower') handleTimeoutNow(state, role, message);
      return;
    case 'appendResponse':
    case 'heartbeatResponse':
      handleFollowersAnswer(state, message);
      return;
    default:
      assertNever(message);
  }
}

function handleFollowersAnswer(state: RaftState, message: AppendResponse | HeartbeatResponse): void {
  const { role } = state;
  if (role.kind !== 'leader') return;
  const peer = peerOf(role, message.from);
  if (peer === undefined) return;
  if (message.kind === 'heartbeatResponse') handleHeartbeatResponse(state, role, peer, message);
  else if (handleAppendResponse(state, role, peer, message)) maybeCommit(state, role);
  // The commit may have ended this node's leadership.
  if (state.role === role) maybeHandOver(state, role, peer);
}

/**
 * Only members that this node asked can answer, and only members may read. All other messages may come from a member
 * that was added by an entry which has not arrived here yet (thesis §4.1).
 */
function isForMembersOnly(message: Message): boolean {
  switch (message.kind) {
    case 'preVoteResponse':
    case 'voteResponse':
    case 'appendResponse':
    case 'heartbeatResponse':
    case 'readIndexRequest':
    case 'readIndexResponse':
      return true;
    case 'preVoteRequest':
    case 'voteRequest':
    case 'appendRequest':
    case 'heartbeatRequest':
    case 'timeoutNow':
      return false;
  }
}
