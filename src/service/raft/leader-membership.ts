/**
 * The leader's decisions about membership changes. `membership.ts` checks what the configuration alone can show; this
 * file checks what is committed and which members answer.
 *
 * A change takes effect when it is appended, so everything is decided before that. One leader judges a configuration
 * entry, once. Followers check only that it is well formed.
 */
import { whyUnfit } from './fitness.js';
import { append } from './leader.js';
import { planChange } from './membership.js';
import { quorumSize } from './quorum.js';
import { peerOf } from './replication.js';
import type { LeaderRole, RaftState } from './state.js';
import type { Configuration, MembershipChange, StepOutcome } from './types.js';

export function changeMembership(state: RaftState, role: LeaderRole, change: MembershipChange): StepOutcome {
  if (role.transfer !== undefined) return { kind: 'transferring', target: role.transfer.target };
  // R26: a new leader commits an entry of its own term first.
  // Without this rule two leaders can each complete a change that the other does not know, and the majorities of
  // the two results need not overlap (Ongaro, raft-dev, July 2015).
  if (state.commitIndex < role.firstOwnIndex) {
    return pending(`the leader has not committed an entry of its term ${state.term} yet`);
  }
  // R27: a change waits until the one before is committed.
  if (state.membership.currentIndex > state.commitIndex) {
    return pending(`the change at index ${state.membership.currentIndex} is not committed yet`);
  }
  const plan = planChange(state.membership.current, change);
  if (plan.kind === 'refused') return plan;
  const cause = change.kind === 'promote' ? whyUnfit(state, role, change.id) : undefined;
  if (cause !== undefined) return { kind: 'refused', reason: 'LEARNER_NOT_READY', cause };
  const objection = whyAtRisk(state, role, plan.configuration);
  if (objection !== undefined) return objection;
  const firstIndex = append(state, role, [{ kind: 'configuration', configuration: plan.configuration }]);
  return { kind: 'appended', firstIndex, term: state.term };
}

function pending(cause: string): StepOutcome {
  return { kind: 'refused', reason: 'MEMBERSHIP_CHANGE_PENDING', cause };
}

/**
 * R28: the voters that answer and can store must be a majority of the group after the change. A new leader takes the members that it has
 * not heard yet for alive; here that would let it remove the only follower that is alive.
 */
function whyAtRisk(state: RaftState, role: LeaderRole, { voters }: Configuration): StepOutcome | undefined {
  const problems = voters.flatMap(({ id }) =>
    peerOf(role, id)?.hasAnswered === false
      ? `member ${id} has not answered this leader`
      : (whyUnfit(state, role, id) ?? []),
  );
  const needed = quorumSize(voters.length);
  const working = voters.length - problems.length;
  if (working >= needed) return undefined;
  const count = `only ${working} of the ${voters.length} voters after the change work, ${needed} are needed`;
  return { kind: 'refused', reason: 'QUORUM_AT_RISK', cause: [count, ...problems].join('; ') };
}
