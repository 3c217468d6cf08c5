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
 * `untestable`: the store takes a write from neither of the two.
 */
export type BucketRelation = 'same' | 'other' | 'doubted' | 'awaited' | 'untestable';

export interface OtherVoter {
  readonly id: MemberId;
  readonly relation: BucketRelation;
  readonly isSilent: boolean;
}

/** Undefined: the leader may purge. */
export function bucketDoubt(others: readonly OtherVoter[]): BucketDoubt | undefined {
  const ids = (holds: (voter: OtherVoter) => boolean): MemberId[] => others.filter(holds).map(({ id }) => id);
  const having = (wanted: BucketRelation): MemberId[] => ids(({ relation }) => relation === wanted);
  // A silent member confirms nothing, because it may have restarted on another bucket.
  const heard = (...relations: BucketRelation[]): MemberId[] =>
    ids(({ relation, isSilent }) => !isSilent && relations.includes(relation));
  const makeMajority = (voters: readonly MemberId[]): boolean =>
    voters.length + 1 >= quorumSize(others.length + 1);
  if (having('other').length > 0) {
    const silent = having('other').filter((id) => !heard('other').includes(id));
    const absence =
      silent.length > 0 ? `. No report comes from ${membersText(silent)}: start or remove each` : '';
    const message = `the leader ${unseenTokenText(having('other'))}. Another leader does not help${absence}`;
    return { isShown: true, message };
  }
  // A follower that cannot reach the store stays awaited, and must not stop the others.
  if (heard('doubted').length === 0 && makeMajority(heard('same'))) return undefined;
  // Members that cannot be tested count only when every running member has answered.
  if (heard('awaited', 'doubted').length === 0 && makeMajority(heard('same', 'untestable'))) return undefined;
  const awaited = ids(({ relation, isSilent }) => isSilent || relation === 'awaited');
  const message =
    heard('doubted').length > 0
      ? `the leader's bucket does not list the test object of ${membersText(heard('doubted'))} yet`
      : `the leader is still comparing its bucket with ${membersText(awaited)}. If that lasts, check that each runs and can use the store`;
  return { isShown: false, message };
}

/** A token that stays absent has two possible causes, and no member can tell them apart. */
export function unseenTokenText(than: readonly MemberId[]): string {
  return (
    `has another bucket than ${membersText(than)}, or a cache delays the listings: one side did not see what the other wrote. ` +
    'Restart the wrong side with the --object-store that the writers use, or turn off the cache'
  );
}

export function membersText(ids: readonly MemberId[]): string {
  return `${ids.length === 1 ? 'member' : 'members'} ${ids.toSorted((a, b) => a - b).join(', ')}`;
}
