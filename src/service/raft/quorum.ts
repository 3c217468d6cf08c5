/**
 * Majorities: their size, the index that a majority has reached (R16), and the result of a vote. The callers pass
 * voters only (R29).
 *
 * The index is found by sorting; a group has three to seven members. Incremental bookkeeping of a sorted order let
 * others commit without a quorum (openraft #1802).
 */
import type { LogIndex, MemberId } from './types.js';

export function quorumSize(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/**
 * The highest index that a majority has reached. `reached` has the index of each voter; the function sorts it in
 * place. 0 for an empty group, which decides nothing.
 */
export function quorumIndex(reached: number[]): LogIndex {
  const count = reached.length;
  // Insertion sort, descending: no comparator call, no allocation, for a handful of numbers.
  for (let i = 1; i < count; i++) {
    const value = reached[i] as number;
    let at = i;
    while (at > 0 && (reached[at - 1] as number) < value) {
      reached[at] = reached[at - 1] as number;
      at--;
    }
    reached[at] = value;
  }
  return reached[quorumSize(count) - 1] ?? 0;
}

export type VoteResult = 'won' | 'lost' | 'pending';

/** Counts the votes of `voters` and ignores all others. Without voters the vote is lost. */
export function voteResult(voters: readonly MemberId[], votes: ReadonlyMap<MemberId, boolean>): VoteResult {
  let granted = 0;
  let refused = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  const needed = quorumSize(voters.length);
  if (granted >= needed) return 'won';
  return voters.length - refused < needed ? 'lost' : 'pending';
}
