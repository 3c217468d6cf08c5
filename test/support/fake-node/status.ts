/** The status of a cluster with the voters 1 and 2 and the learner 3. Tests change it through the public fields. */
import { readRecovery } from '../../../src/service/catalog/cluster/recovery.js';
import { readSummary } from '../../../src/service/catalog/queries.js';
import type { AlarmView } from '../../../src/service/node/api/alarm.js';
import type { LeaderView, LinkView, NextPurge, NodeView } from '../../../src/service/node/api/cluster-api.js';
import { IDLE_PURGES, type PurgeStatus } from '../../../src/service/purge/purge-status.js';
import type { CoreStatus, Member, MemberId } from '../../../src/service/raft/types.js';
import type { FakeNodeState } from './state.js';

/** A purger that has nothing to do. */
export const CALM_PURGES: PurgeStatus = {
  ...IDLE_PURGES,
  running: true,
  stopKind: undefined,
  notReadyReason: undefined,
  concurrencyLimit: 8,
  concurrencyMax: 16,
};

export class FakeStatus {
  readonly clusterId = 'test-cluster';
  purges: PurgeStatus = CALM_PURGES;
  links: LinkView[] = [];
  alarms: AlarmView[] = [];
  nextPurge: NextPurge | undefined;
  features = { featureLevel: 21, featureLevelMax: 21, featureLevelWaitsFor: [] as number[] };
  /** The cluster has removed this node. */
  removed = false;
  protected readonly node: FakeNodeState;
  readonly #clientsStillSending: () => number;

  constructor(node: FakeNodeState, clientsStillSending: () => number) {
    this.node = node;
    this.#clientsStillSending = clientsStillSending;
  }

  async leaderView(): Promise<LeaderView | undefined> {
    this.node.note('leaderView', {});
    if (this.node.leader?.id !== this.node.memberId) return undefined;
    this.node.duringReadIndex();
    return {
      clusterId: this.clusterId,
      leaderId: this.node.memberId,
      leaderAddress: this.node.leader.address ?? '',
      term: 7,
      commitIndex: this.node.index,
      appliedIndex: this.node.index,
      leaderSinceMs: 1_700_000_000_123,
      peers: [1, 2, 3].map((id) => ({
        ...member(id),
        role: id === 3 ? 'learner' : 'voter',
        progress: id === this.node.memberId ? 'leader' : id === 3 ? 'snapshot' : 'replicate',
        matchIndex: this.node.index,
        trailingEntries: 0,
        lastContactMs: id === this.node.memberId ? 0 : id === 3 ? undefined : 12.5,
        reachable: id !== 3,
        alarmsReported: id !== 3,
        digestEqualIndex: id === 3 ? undefined : this.node.index,
        promotionObstacle: id === 3 ? 'learner 3 is 12 entries behind (snapshot)' : undefined,
        clock: id === 2 ? { offsetMs: -40.5, errorMs: 0.25 } : undefined,
      })),
      links: this.links,
      summary: readSummary(this.node.catalog),
      recovery: readRecovery(this.node.catalog),
      nowMs: this.node.clock.wallMs(),
      digestIndex: this.node.index,
      purge: this.purges,
      nextPurge: this.nextPurge,
      clientsStillSending: this.#clientsStillSending(),
      objectStore: 's3://logs at http://127.0.0.1:9000',
      membershipChangePending: false,
      ...this.features,
      alarms: this.alarms,
    };
  }

  async nodeView(): Promise<NodeView> {
    this.node.note('nodeView', {});
    const { digest, revision } = readSummary(this.node.catalog);
    return {
      removed: this.removed,
      joining: false,
      clusterId: this.clusterId,
      memberId: this.node.memberId,
      directoryId: 'ab'.repeat(16),
      address: `127.0.0.1:${7400 + this.node.memberId}`,
      version: '0.1.0',
      startedMs: 1_700_000_000_000,
      core: this.core(),
      firstLogIndex: 1,
      snapshotIndex: 0,
      dataBytes: 4096,
      diskFreeBytes: 8192,
      eventLoopLagMs: 1.5,
      diskSyncP50Ms: 0.25,
      diskSyncP99Ms: undefined,
      residentMemoryBytes: 123_456_789,
      openWatches: this.node.watches.openCount,
      pendingProposals: 0,
      digest,
      digestIndex: this.node.index,
      revision,
      links: this.links.filter(({ from }) => from === this.node.memberId),
      alarms: this.alarms,
    };
  }

  core(): CoreStatus {
    return {
      id: this.node.memberId,
      role: this.node.leader?.id === this.node.memberId ? 'leader' : 'follower',
      term: 7,
      votedFor: 1,
      leader: this.node.leader?.id,
      commitIndex: this.node.index,
      appliedIndex: this.node.index,
      persistedIndex: this.node.index,
      lastIndex: this.node.index,
      configuration: { voters: [member(1), member(2)], learners: [member(3)] },
      transferTarget: undefined,
      uncommittedBytes: 0,
      peers: [],
    };
  }
}

function member(id: MemberId): Member {
  return { id, address: `127.0.0.1:${7400 + id}`, directoryId: String(id).repeat(32) };
}
