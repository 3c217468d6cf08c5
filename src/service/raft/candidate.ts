/**
 * The rules of a candidate: pre-vote, then vote. `votes.ts` has the rules for granting.
 *
 * R5: pre-vote asks "would you vote for me?" and changes neither terms nor votes. Therefore a node that was cut off
 * does not return with a high term and depose a working leader (thesis §9.6).
 *
 * When a leader dies, its connections break at the same moment, and several followers campaign at once. They would
 * split the vote and then wait for a timeout. To avoid that, pre-candidates with equal logs let the lower id go
 * first; see `yieldsTo` and `goesBefore`. That is a courtesy and not needed for safety: it only decides who asks
 * first.
 */
import { assertNever } from '../../shared/assert.js';
import { becomeLeader } from './leader.js';
import { voteResult } from './quorum.js';
import type { CandidateRole, RaftState } from './state.js';
import type { MemberId, PreVoteRequest, PreVoteResponse, VoteRequest, VoteResponse } from './types.js';

/** Asks all voters for pre-votes. Does nothing on a learner. */
export function campaign(state: RaftState): void {
  if (!state.mayCampaign) return;
  const role = state.becomePreCandidate();
  for (const to of state.membership.voterIds) if (to !== state.id) requestPreVote(state, to);
  tally(state, role);
}

/** Repeats a pre-vote request to a member that refused because of a leader, and has given up that leader since. */
export function askAgain(state: RaftState, role: CandidateRole, member: MemberId): void {
  role.votes.delete(member);
  requestPreVote(state, member);
}

function requestPreVote(state: RaftState, to: MemberId): void {
  state.outbox.sendNow({
    kind: 'preVoteRequest',
    from: state.id,
    to,
    term: state.term + 1,
    lastLogIndex: state.log.lastIndex,
    lastLogTerm: state.log.lastTerm,
  });
}

/** Asks for votes in a new term. `leadershipTransfer`: the leader itself asked for this election (R6). */
export function campaignForReal(state: RaftState, leadershipTransfer: boolean): void {
  if (!state.mayCampaign) return;
  const role = state.becomeCandidate();
  for (const to of state.membership.voterIds) {
    if (to === state.id) continue;
    // R3: after the write. A candidate that forgot its own vote in a crash could vote for another one in this term.
    state.outbox.sendAfterPersist({
      kind: 'voteRequest',
      from: state.id,
      to,
      term: state.term,
      lastLogIndex: state.log.lastIndex,
      lastLogTerm: state.log.lastTerm,
      leadershipTransfer,
    });
  }
  tally(state, role);
}

export function tickCandidate(state: RaftState, role: CandidateRole): void {
  role.elapsedTicks++;
  if (role.elapsedTicks >= role.timeoutTicks) campaign(state);
}

/** A refusal carries the term of its sender, which may be lower than ours. `receive.ts` has handled a higher one. */
export function handlePreVoteResponse(state: RaftState, role: CandidateRole, message: PreVoteResponse): void {
  if (role.kind !== 'preCandidate') return;
  if (message.granted && message.term !== state.term + 1) return;
  role.votes.set(message.from, message.granted);
  tally(state, role);
}

export function handleVoteResponse(state: RaftState, role: CandidateRole, message: VoteResponse): void {
  if (role.kind !== 'candidate') return;
  // The first answer counts. A second grant is a duplicate, and no member answers both ways in one term.
  if (!role.votes.has(message.from)) role.votes.set(message.from, message.granted);
  tally(state, role);
}

function tally(state: RaftState, role: CandidateRole): void {
  const result = voteResult(state.membership.voterIds, role.votes);
  switch (result) {
    case 'pending':
      return;
    case 'won':
      if (role.kind === 'preCandidate') campaignForReal(state, false);
      else becomeLeader(state, { wonAlone: role.votes.size === 1 });
      return;
    case 'lost':
      state.becomeFollower(state.term, undefined);
      return;
    default:
      assertNever(result);
  }
}

/**
 * Whether this pre-candidate asks the sender of a pre-vote request to wait. Only while its own attempt is new, and
 * only if the sender has not refused it: a member that heard the leader a moment longer refuses first and then
 * campaigns itself. It must not wait for an attempt that it has already refused.
 */
export function goesBefore(state: RaftState, role: CandidateRole, request: PreVoteRequest): boolean {
  return (
    role.kind === 'preCandidate' &&
    role.elapsedTicks < state.config.heartbeatTicks &&
    request.term === state.term + 1 &&
    hasEqualLog(state, request) &&
    state.id < request.from &&
    role.votes.get(request.from) !== false
  );
}

/** Whether this pre-candidate gives up its own attempt after it granted the pre-vote of another. */
export function yieldsTo(state: RaftState, role: CandidateRole, request: PreVoteRequest): boolean {
  return role.kind === 'preCandidate' && (!hasEqualLog(state, request) || request.from < state.id);
}

function hasEqualLog(state: RaftState, request: PreVoteRequest | VoteRequest): boolean {
  return request.lastLogIndex === state.log.lastIndex && request.lastLogTerm === state.log.lastTerm;
}
