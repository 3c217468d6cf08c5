/**
 * The rules for granting votes. They are the same in every role, because every member has a term, a vote and a log.
 *
 * R4: only the term and the log of the candidate count, not whether this member knows it. A candidate may have been
 * added by an entry that has not arrived here yet (thesis §4.1). A removed member that continues to ask is stopped by
 * pre-vote, and because a member that hears its leader votes for nobody else.
 *
 * R7: every request gets an answer with this member's own term, even a stale one. A node with an old term learns the
 * current one from it. Silence looks equivalent, but deadlocks pre-vote (etcd #8243, #8501, #9586).
 */
import { askAgain, goesBefore, yieldsTo } from './candidate.js';
import type { RaftState } from './state.js';
import type { MemberId, PreVoteRequest, VoteRequest } from './types.js';

/** R5: changes neither term nor vote, whatever the answer. */
export function handlePreVoteRequest(state: RaftState, request: PreVoteRequest): void {
  const granted = wouldVoteFor(state, request);
  state.outbox.sendNow({
    kind: 'preVoteResponse',
    from: state.id,
    to: request.from,
    term: granted ? request.term : state.term,
    granted,
  });
  const { role } = state;
  if (granted && role.kind === 'preCandidate' && yieldsTo(state, role, request)) {
    state.becomeFollower(state.term, undefined);
  }
  // The sender refused this node earlier because it still heard the leader, and has given up that leader since. It
  // cannot win with its shorter log, and this node may. Without a second request both would wait for a timeout. Such
  // requests go from a longer log to a shorter one, so they end.
  const isAhead = !state.log.isUpToDate(request.lastLogIndex, request.lastLogTerm);
  if (isAhead && role.kind === 'preCandidate' && role.votes.get(request.from) === false) {
    askAgain(state, role, request.from);
  }
}

function wouldVoteFor(state: RaftState, request: PreVoteRequest): boolean {
  if (state.hasFreshLeader || request.term < state.term) return false;
  if (request.term === state.term && !mayVoteInThisTerm(state, request.from)) return false;
  if (!state.log.isUpToDate(request.lastLogIndex, request.lastLogTerm)) return false;
  const { role } = state;
  return !(role.kind === 'preCandidate' && goesBefore(state, role, request));
}

/**
 * The caller has already entered a higher term, except when this node still hears a leader (R6). The request then has
 * a higher term than this node, and is refused.
 */
export function handleVoteRequest(state: RaftState, request: VoteRequest): void {
  const granted =
    request.term === state.term &&
    mayVoteInThisTerm(state, request.from) &&
    state.log.isUpToDate(request.lastLogIndex, request.lastLogTerm);
  const response = {
    kind: 'voteResponse',
    from: state.id,
    to: request.from,
    term: state.term,
    granted,
  } as const;
  if (!granted) {
    state.outbox.sendNow(response);
    return;
  }
  state.votedFor = request.from;
  // A member that granted a vote gives the candidate time to win (§5.2).
  if (state.role.kind === 'follower') state.role.elapsedTicks = 0;
  else state.becomeFollower(state.term, undefined);
  // R3: after the write. A member that forgot this vote in a crash could give a second one in the same term.
  state.outbox.sendAfterPersist(response);
}

/** R2: one vote in each term, first come first served (§5.2). None once the leader of the term is known. */
function mayVoteInThisTerm(state: RaftState, candidate: MemberId): boolean {
  return state.votedFor === candidate || (state.votedFor === undefined && state.leader === undefined);
}
