import type { CallContext } from '../../../src/service/node/api/calls.js';
import type {
  ClusterApi,
  LeaderHint,
  MembershipAnswer,
  NewMember,
} from '../../../src/service/node/api/cluster-api.js';
import type { Member, MemberId } from '../../../src/service/raft/types.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { CatalogSnapshot } from '../../../src/service/storage/node-storage.js';
import { contextOf } from './state.js';
import { FakeStatus } from './status.js';

export class FakeCluster extends FakeStatus implements ClusterApi {
  /** Undefined: the cluster has none yet. */
  uid: string | undefined;
  timeMs: number | undefined;
  estimateMs: number | undefined;

  get memberId(): MemberId {
    return this.node.memberId;
  }

  clusterUid(): string | undefined {
    return this.uid;
  }

  isRemoved(): boolean {
    return false;
  }

  clusterTimeMs(): number | undefined {
    return this.timeMs;
  }

  estimatedTimeMs(): number | undefined {
    return this.timeMs ?? this.estimateMs;
  }

  appliedIndex(): number {
    return this.node.index;
  }

  async linearizableRead(context: CallContext): Promise<{ readonly readIndex: number }> {
    this.node.note('linearizableRead', contextOf(context));
    await this.node.read('linearizable', context);
    return { readIndex: this.node.index };
  }

  openSnapshot(): Promise<CatalogSnapshot> {
    this.node.note('openSnapshot', {});
    return this.node.openSnapshot();
  }

  isVoter(): boolean {
    return this.core().configuration.voters.some(({ id }) => id === this.memberId);
  }

  unlinkedMembers(): readonly MemberId[] {
    return [];
  }

  whyNoLeader(): string | undefined {
    return undefined;
  }

  leaderHint(): LeaderHint | undefined {
    return this.node.leader;
  }

  async transferLeadership(
    target: MemberId | undefined = 2,
    context: CallContext,
  ): Promise<{ readonly leaderId: MemberId; readonly term: number }> {
    this.node.note('transferLeadership', contextOf(context));
    if (target === 3) throw new SextonError('NOT_A_VOTER', 'member 3 is a learner; promote it first');
    if (target > 3) throw new SextonError('MEMBER_NOT_FOUND', `there is no member ${target}`);
    return { leaderId: target, term: 8 };
  }

  async addMember(input: NewMember, context: CallContext): Promise<MembershipAnswer> {
    this.node.note('addMember', contextOf(context));
    const { configuration } = this.core();
    const member = { ...input, id: input.id ?? 4 };
    return {
      changed: true,
      member,
      configuration: { ...configuration, learners: [...configuration.learners, member] },
    };
  }

  async promoteMember(id: MemberId, context: CallContext): Promise<MembershipAnswer> {
    this.node.note('promoteMember', contextOf(context));
    if (id > 3) throw new SextonError('MEMBER_NOT_FOUND', `no learner ${id}`);
    const { voters, learners } = this.core().configuration;
    const configuration = { voters: [...voters, ...learners], learners: [] };
    return { changed: id === 3, member: configuration.voters.find((each) => each.id === id), configuration };
  }

  async removeMember(id: MemberId, context: CallContext): Promise<MembershipAnswer> {
    this.node.note('removeMember', contextOf(context));
    if (id > 3) throw new SextonError('MEMBER_NOT_FOUND', `no member ${id}`);
    const { voters, learners } = this.core().configuration;
    const without = (members: readonly Member[]): readonly Member[] =>
      members.filter((each) => each.id !== id);
    return {
      changed: true,
      member: undefined,
      configuration: { voters: without(voters), learners: without(learners) },
    };
  }

  onLeaderChanged(listener: () => void): () => void {
    this.node.leaderListeners.add(listener);
    return () => this.node.leaderListeners.delete(listener);
  }
}
