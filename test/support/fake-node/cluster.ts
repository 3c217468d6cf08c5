import { readSummary } from '../../../src/catalog/queries.js';
import type { AlarmView } from '../../../src/node/api/alarm.js';
import type { CallContext } from '../../../src/node/api/calls.js';
import type {
  ClusterApi,
  LeaderHint,
  LeaderView,
  LinkView,
  MembershipAnswer,
  NewMember,
  NodeView,
} from '../../../src/node/api/cluster-api.js';
import { IDLE_PURGES, type PurgeStatus } from '../../../src/purge/purge-status.js';
import type { CoreStatus, Member, MemberId } from '../../../src/raft/types.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { CatalogSnapshot } from '../../../src/storage/node-storage.js';
import { contextOf, type FakeNodeState } from './state.js';

/** A purger that has nothing to do. */
export const CALM_PURGES: PurgeStatus = {
  ...IDLE_PURGES,
  running: true,
  stopKind: undefined,
  notReadyReason: undefined,
  concurrencyLimit: 8,
  concurrencyMax: 16,
};

export class FakeCluster implements ClusterApi {
  readonly clusterId = 'test-cluster';
  /** Undefined: the cluster has none yet. */
  uid: string | undefined;
  timeMs: number | undefined;
  purges: PurgeStatus = CALM_PURGES;
  links: LinkView[] = [];
  alarms: AlarmView[] = [];
  features = { featureLevel: 21, featureLevelMax: 21, featureLevelWaitsFor: [] as number[] };
  /** The cluster has removed this node. */
  removed = false;
  readonly #node: FakeNodeState;
  readonly #clientsStillSending: () => number;

  constructor(node: FakeNodeState, clientsStillSending: () => number) {
    this.#node = node;
    this.#clientsStillSending = clientsStillSending;
  }

  get memberId(): MemberId {
    return this.#node.memberId;
  }

  clusterUid(): string | undefined {
    return this.uid;
  }

  clusterTimeMs(): number | undefined {
    return this.timeMs;
  }

  appliedIndex(): number {
    return this.#node.index;
  }

  async linearizableRead(context: CallContext): Promise<{ readonly readIndex: number }> {
    this.#node.note('linearizableRead', contextOf(context));
    await this.#node.read('linearizable', context);
    return { readIndex: this.#node.index };
  }

  openSnapshot(): Promise<CatalogSnapshot> {
    this.#node.note('openSnapshot', {});
    return this.#node.openSnapshot();
  }

  async leaderView(): Promise<LeaderView | undefined> {
    this.#node.note('leaderView', {});
    if (this.#node.leader?.id !== this.#node.memberId) return undefined;
    this.#node.duringReadIndex();
    return {
      clusterId: this.clusterId,
      leaderId: this.#node.memberId,
      leaderAddress: this.#node.leader.address ?? '',
      term: 7,
      commitIndex: this.#node.index,
      appliedIndex: this.#node.index,
      leaderSinceMs: 1_700_000_000_123,
      peers: [1, 2, 3].map((id) => ({
        id,
        address: `127.0.0.1:${7400 + id}`,
        role: id === 3 ? ('learner' as const) : ('voter' as const),
        progress:
          id === this.#node.memberId
            ? ('leader' as const)
            : id === 3
              ? ('snapshot' as const)
              : ('replicate' as const),
        matchIndex: this.#node.index,
        trailingEntries: 0,
        lastContactMs: id === this.#node.memberId ? 0 : id === 3 ? undefined : 12.5,
        reachable: id !== 3,
        digestEqualIndex: id === 3 ? undefined : this.#node.index,
        directoryId: String(id).repeat(32),
        promotionObstacle: id === 3 ? 'learner 3 is 12 entries behind (snapshot)' : undefined,
        clock: id === 2 ? { offsetMs: -40.5, errorMs: 0.25 } : undefined,
      })),
      links: this.links,
      summary: readSummary(this.#node.catalog),
      purge: this.purges,
      clientsStillSending: this.#clientsStillSending(),
      objectStore: 's3://logs at http://127.0.0.1:9000',
      membershipChangePending: false,
      ...this.features,
      alarms: this.alarms,
    };
  }

  async nodeView(): Promise<NodeView> {
    this.#node.note('nodeView', {});
    const { digest, revision } = readSummary(this.#node.catalog);
    return {
      removed: this.removed,
      joining: false,
      clusterId: this.clusterId,
      memberId: this.#node.memberId,
      directoryId: 'ab'.repeat(16),
      address: `127.0.0.1:${7400 + this.#node.memberId}`,
      version: '0.1.0',
      startedMs: 1_700_000_000_000,
      core: this.core(),
      firstLogIndex: 1,
      snapshotIndex: 0,
      storageSizeBytes: 4096,
      diskFreeBytes: 8192,
      eventLoopLagMs: 1.5,
      diskSyncP50Ms: 0.25,
      diskSyncP99Ms: undefined,
      residentBytes: 123_456_789,
      openWatches: this.#node.watches.openCount,
      pendingProposals: 0,
      digest,
      revision,
      links: this.links.filter(({ from }) => from === this.#node.memberId),
      alarms: this.alarms,
    };
  }

  core(): CoreStatus {
    const member = (id: number): { id: number; address: string; directoryId: string } => ({
      id,
      address: `127.0.0.1:${7400 + id}`,
      directoryId: String(id).repeat(32),
    });
    return {
      id: this.#node.memberId,
      role: this.#node.leader?.id === this.#node.memberId ? 'leader' : 'follower',
      term: 7,
      votedFor: 1,
      leader: this.#node.leader?.id,
      commitIndex: this.#node.index,
      appliedIndex: this.#node.index,
      persistedIndex: this.#node.index,
      lastIndex: this.#node.index,
      configuration: { voters: [member(1), member(2)], learners: [member(3)] },
      transferTarget: undefined,
      uncommittedBytes: 0,
      peers: [],
    };
  }

  whyNoLeader(): string | undefined {
    return undefined;
  }

  leaderHint(): LeaderHint | undefined {
    return this.#node.leader;
  }

  async transferLeadership(
    target: MemberId | undefined = 2,
    context: CallContext,
  ): Promise<{ readonly leaderId: MemberId; readonly term: number }> {
    this.#node.note('transferLeadership', contextOf(context));
    if (target === 3) throw new SextonError('NOT_A_VOTER', 'member 3 is a learner; promote it first');
    if (target > 3) throw new SextonError('MEMBER_NOT_FOUND', `there is no member ${target}`);
    return { leaderId: target, term: 8 };
  }

  async addMember(input: NewMember, context: CallContext): Promise<MembershipAnswer> {
    this.#node.note('addMember', contextOf(context));
    const { configuration } = this.core();
    const member = { ...input, id: input.id ?? 4, directoryId: input.directoryId ?? '' };
    return {
      changed: true,
      member,
      configuration: { ...configuration, learners: [...configuration.learners, member] },
    };
  }

  async promoteMember(id: MemberId, context: CallContext): Promise<MembershipAnswer> {
    this.#node.note('promoteMember', contextOf(context));
    if (id > 3) throw new SextonError('MEMBER_NOT_FOUND', `no learner ${id}`);
    const { voters, learners } = this.core().configuration;
    const configuration = { voters: [...voters, ...learners], learners: [] };
    return { changed: id === 3, member: configuration.voters.find((each) => each.id === id), configuration };
  }

  async removeMember(id: MemberId, context: CallContext): Promise<MembershipAnswer> {
    this.#node.note('removeMember', contextOf(context));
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
    this.#node.leaderListeners.add(listener);
    return () => this.#node.leaderListeners.delete(listener);
  }
}
