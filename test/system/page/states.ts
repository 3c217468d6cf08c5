/** The states of a cluster in which the page is tested, each as a change of a {@link PageCluster}. */
import type { PageCluster } from '../../support/page-cluster.js';

const HOUR_MS = 3_600_000;

export function healthy(cluster: PageCluster): void {
  cluster.populate();
}

/** One purge knows how much is left, one does not yet, one verifies, and one waits for an ingest node. */
export function purging(cluster: PageCluster): void {
  cluster.populate();
  const open = {
    kind: 'openSession',
    ttlMs: 30_000,
    uploadDeadlineMs: 60_000,
    coversEarlier: false,
  } as const;
  const { leader } = cluster;
  const active = (
    [
      ['checkout-eu', 'data', 41_000, { basis: 'listed', objectsLeft: 59_000 }],
      ['clickstream', 'data', 9_300, { basis: 'atLeast', objectsLeft: 1_000 }],
      ['billing', 'verifying', 1_204, { basis: 'listed', objectsLeft: 0 }],
    ] as const
  ).map(([name, step, objectsDeleted, estimate], at) => ({
    incarnation: cluster.beginPurge(name, 0.1),
    step,
    objectsDeleted,
    bytesDeleted: objectsDeleted * 700_000,
    uploadsAborted: 0,
    objectsPerSecond: at === 2 ? 0 : 850.5 + at,
    bytesPerSecond: 1e8,
    estimate,
  }));
  for (const nodeId of ['ingest-eu-1', 'ingest-eu-2']) cluster.apply({ ...open, nodeId });
  const incarnation = cluster.create('sessions', 2);
  cluster.delete('sessions');
  // The purger asks, and the barrier remembers what for.
  leader.sessions.askBarrier(cluster.apply({ kind: 'beginDrain', incarnation }).stream!);
  const { purges } = leader.cluster;
  leader.cluster.purges = { ...purges, active, requestsInFlight: 7, requestsPerSecond: 41.3 };
}

/** After an upgrade: two members may still go back to the version before. */
export function upgraded(cluster: PageCluster): void {
  cluster.populate();
  cluster.leader.cluster.features = { featureLevel: 20, featureLevelMax: 21, featureLevelWaitsFor: [2, 3] };
}

/** Two of three members are down. The page has never seen a leader, unless it was open before. */
export async function withoutLeader(cluster: PageCluster): Promise<void> {
  cluster.elect(undefined);
  await cluster.stopMember(1);
  await cluster.stopMember(3);
}

export function blocked(cluster: PageCluster): void {
  cluster.populate();
  const { leader } = cluster;
  const incarnation = cluster.beginPurge('archive', 5);
  cluster.apply({
    kind: 'recordPurgeProgress',
    incarnation,
    phase: 'BLOCKED',
    blockedReason: 'OBJECT_LOCKED',
    objectsDeleted: 1000,
    bytesDeleted: 5e9,
    uploadsAborted: 0,
    attempts: 4,
    lastError:
      'archive/4711/date=2026-01-31/part-7.parquet: Access Denied because object protected by object lock',
    nextAttemptTimeMs: Date.now() + HOUR_MS,
  });
  leader.cluster.alarms = [
    {
      kind: 'NO_FAULT_TOLERANCE',
      memberId: undefined,
      message: 'no fault tolerance left: one more lost member stops all writes',
      raisedMs: undefined,
    },
    {
      kind: 'PURGE_BLOCKED',
      memberId: undefined,
      message: "1 purge is blocked and needs an operator: see 'sexton purge list'",
      raisedMs: undefined,
    },
  ];
}

export function manyStreams(cluster: PageCluster): void {
  for (let at = 0; at < 10_000; at++)
    cluster.create(`service-${String(at).padStart(5, '0')}`, (10_000 - at) / 100);
}
