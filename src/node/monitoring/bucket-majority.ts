/**
 * P9: whether a leader may purge its bucket, by what the other voters have found. Pure.
 *
 * One voter with another bucket stops every leader, because the majority may be the side that an operator has forgotten to move.
 */
import type { BucketDoubt } from '../../purge/purge-cluster.js';
import { quorumSize } from '../../raft/quorum.js';
import type { MemberId } from '../../raft/types.js';

/**
 * `doubted`: the member's first token is absent, but a cache may still be the cause.
 * `untestable`: the member's version does not compare, or the store takes a write from neither of the two.
 */
export type BucketRelation = 'same' | 'other' | 'doubted' | 'awaited' | 'untestable';

export interface OtherVoter {
  readonly id: MemberId;
  readonly relation: BucketRelation;
  readonly isSilent: boolean;
}

/** Undefined: the leader may purge. */
export function bucketDoubt(others: readonly OtherVoter[]): BucketDoubt | undefined {
  const having = (...relations: BucketRelation[]): OtherVoter[] =>
    others.filter(({ relation }) => relations.includes(relation));
  // A silent member confirms nothing, because it may have restarted on another bucket.
  const heard = (...relations: BucketRelation[]): OtherVoter[] =>
    having(...relations).filter(({ isSilent }) => !isSilent);
  const makeMajority = (voters: readonly OtherVoter[]): boolean =>
    voters.length + 1 >= quorumSize(others.length + 1);
  if (having('other').length > 0)
    return {
      isShown: true,
      message:
        `the leader has another bucket than ${membersText(having('other').map(({ id }) => id))}, and either side may be wrong. ` +
        'Give every member the --object-store that the writers use. Another leader does not help',
    };
  // A follower that cannot reach the store stays awaited, and must not stop the others.
  if (heard('doubted').length === 0 && makeMajority(heard('same'))) return undefined;
  // Members that cannot be tested count only when every running member has answered.
  if (heard('awaited', 'doubted').length === 0 && makeMajority(heard('same', 'untestable'))) return undefined;
  const awaited = others.filter(
    ({ relation, isSilent }) => isSilent || relation === 'awaited' || relation === 'doubted',
  );
  return {
    isShown: false,
    message: `the leader is still comparing its bucket with ${membersText(awaited.map(({ id }) => id))}`,
  };
}

export function membersText(ids: readonly MemberId[]): string {
  return `${ids.length === 1 ? 'member' : 'members'} ${ids.toSorted((a, b) => a - b).join(', ')}`;
}
