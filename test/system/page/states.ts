/** The states of a cluster in which the page is tested, each as a change of a {@link PageCluster}. */
import { NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import { NOTHING } from '../../../src/addons/reports/scan/history.js';
import { hiddenFiles } from '../../support/fake-scans.js';
import type { PageCluster } from '../../support/page-cluster.js';
import { create, markDeleted } from '../../unit/service/catalog/support/memory-catalog.js';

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

/** Nodes with names as the helper and the gateway give them. The session of the first has expired. */
export function expiredSession(cluster: PageCluster): void {
  purging(cluster);
  const open = {
    kind: 'openSession',
    ttlMs: 30_000,
    uploadDeadlineMs: 330_000,
    coversEarlier: false,
  } as const;
  const [first] = [
    'http://192.168.100.112:8000',
    'http://ingest-0.ingest.parseable.svc.cluster.local:8000',
    'gateway@logs.example.com:8080',
  ].map((nodeId) => cluster.apply({ ...open, nodeId }).session!);
  cluster.apply({ kind: 'expireSession', sessionId: first!.id });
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

/** A policy, a hold whose reason looks like markup, a receipt with an approval, and two purges beyond the budget. */
export function guarded(cluster: PageCluster): void {
  for (const node of cluster.nodes) node.raiseFeatureLevel();
  cluster.populate();
  const target = (name: string, tenant = '') => ({
    tenant,
    name,
    incarnation: undefined,
    ifRevision: undefined,
  });
  const remove = (name: string, tenant = '', gracePeriodMs = 0) =>
    cluster.apply({
      kind: 'markDeleted',
      ...target(name, tenant),
      gracePeriodMs,
      allowMissing: false,
      by: 'bob',
    });
  const { incarnation } = remove('search', '', HOUR_MS).stream!;
  cluster.apply({ kind: 'endGracePeriod', ...target('search'), by: 'carol' });
  cluster.apply({ kind: 'approvePurge', ...target('search'), by: 'alice' });
  const drainRevision = cluster.apply({ kind: 'beginDrain', incarnation }).stream!.drainRevision!;
  cluster.apply({ kind: 'beginPurge', incarnation, drainRevision });
  const counts = { objectsDeleted: 52_000, bytesDeleted: 9e9, uploadsAborted: 0, countsExact: true };
  const mayRemain = ['REPLICAS', 'PARSEABLE_FIELD_STATS'] as const;
  cluster.apply({
    kind: 'markPurged',
    incarnation,
    ...counts,
    mayRemain,
    reusableAfterMs: 0,
    nextSweepTimeMs: undefined,
  });
  const policy = {
    defaultGracePeriodMs: undefined,
    minGracePeriodMs: HOUR_MS,
    purgesPerHourMax: 0,
    receiptRetentionMs: 400 * 24 * HOUR_MS,
  };
  cluster.apply({ kind: 'setPolicy', policy, ifRevision: undefined });
  cluster.apply({
    kind: 'holdStream',
    ...target('audit'),
    reason: '<b>Case 17</b>: keep until the review ends',
    by: 'alice',
  });
  remove('checkout');
  remove('api-gateway', 'acme');
}

export function manyStreams(cluster: PageCluster): void {
  for (let at = 0; at < 10_000; at++)
    cluster.create(`service-${String(at).padStart(5, '0')}`, (10_000 - at) / 100);
}

export const LONG_NAME = 'kubernetes-audit-events-of-the-production-cluster-in-frankfurt-2';

/** Forty days of scans. One stream is held and damaged, and its name had a purged stream before. One waits for its purge. */
export async function scanned(cluster: PageCluster): Promise<void> {
  cluster.apply({ kind: 'raiseFeatureLevel', level: NEWEST_LEVEL, programVersion: '0.0.0' }, 1_300);
  cluster.purged(LONG_NAME, 3_100, 1_200);
  const labels = [
    ['team', 'platform'],
    ['ticket', '<i>OPS-4711</i>'],
  ] as const;
  const labelled = (name: string, tenant = '') =>
    cluster.apply({ kind: 'createStream', tenant, name, prefix: undefined, labels, by: 'carol' }, 1_000)
      .stream!;
  const key = `${LONG_NAME}/date=2026-03-01/hour=18/minute=49/<b>ingest-1b</b>.data.01MAQ8KQR7ZY3T0XZJNB87KXC6.parquet`;
  cluster.scans.add(labelled(LONG_NAME), 310_000, 6_500, [hiddenFiles(key)]);
  cluster.scans.add(labelled('web'), 840_000, 2_900);
  cluster.scans.add(labelled('payments'), 52_000, -150);
  cluster.scans.add(labelled('api-gateway', 'acme'), 9_000, 700);
  labelled('staging');
  const target = { tenant: '', incarnation: undefined, ifRevision: undefined };
  cluster.apply(
    {
      kind: 'holdStream',
      ...target,
      name: LONG_NAME,
      reason: 'Case 17: keep until the review ends',
      by: 'alice',
    },
    50,
  );
  const remove = {
    kind: 'markDeleted',
    name: 'staging',
    gracePeriodMs: 24 * HOUR_MS,
    allowMissing: false,
    by: 'bob',
  } as const;
  cluster.scans.add(cluster.apply({ ...remove, ...target }, 5).stream!, 20_480, 0);
  await cluster.scans.scanNow();
}

export async function deletedAndDamaged(cluster: PageCluster): Promise<void> {
  cluster.apply({ kind: 'raiseFeatureLevel', level: NEWEST_LEVEL, programVersion: '0.0.0' }, 1_300);
  cluster.create('web', 100);
  const target = { tenant: '', name: 'web', incarnation: undefined, ifRevision: undefined };
  const { stream } = cluster.apply(
    { kind: 'markDeleted', ...target, gracePeriodMs: 24 * HOUR_MS, allowMissing: false },
    5,
  );
  cluster.scans.add(stream!, 100, 0, [hiddenFiles('web/date=2026-03-01/a.data.parquet')]);
  await cluster.scans.scanNow();
}

/** A recent scan without findings, and one stream in its grace period. */
export async function calm(cluster: PageCluster, deletedObjects = 20_480): Promise<void> {
  cluster.scans.add(cluster.apply(create('web'), 1_000).stream!, 840_000, 2_900);
  cluster.create('staging', 1_000);
  const { stream } = cluster.apply(markDeleted('staging', { gracePeriodMs: 24 * HOUR_MS, by: 'bob' }), 5);
  cluster.scans.add(stream!, deletedObjects, 0);
  cluster.leader.cluster.nextPurge = { stream, streamCount: 1 };
  await cluster.scans.scanNow();
  Object.assign(cluster.scans.report()!.totals, { residue: NOTHING, residuePrefixes: 0 });
}

/** A member is down, no purge runs, and a deleted stream is held. The alarms have the words of a real leader. */
export async function incident(cluster: PageCluster): Promise<void> {
  await scanned(cluster);
  blocked(cluster);
  for (const name of ['evidence', 'trial']) cluster.create(name);
  cluster.delete('evidence');
  const evidence = { tenant: '', name: 'evidence', incarnation: undefined, ifRevision: undefined };
  cluster.apply({ kind: 'holdStream', ...evidence, reason: 'Case 18', by: 'alice' });
  const leader = cluster.leader.cluster;
  leader.purges = { ...leader.purges, stopKind: 'paused', notReadyReason: 'paused' };
  leader.nextPurge = {
    stream: cluster.apply(markDeleted('trial', { gracePeriodMs: 0 })).stream,
    streamCount: 3,
  };
  const more = [
    ['MEMBER_UNREACHABLE', 'member 3 at sexton-3:7401 is unreachable'],
    ['PURGES_STOPPED', 'nothing is purged: paused'],
    [
      'STREAMS_DAMAGED',
      'the scan of 2026-03-02T09:15:00Z found damage in 1 stream (WEB: FILE_IN_NO_MANIFEST). ' +
        "After a repair, 'sexton usage --scan' ends this alarm",
    ],
  ] as const;
  leader.alarms = [
    ...more.map(([kind, message]) => ({ kind, message, memberId: undefined, raisedMs: undefined })),
    ...leader.alarms,
  ];
  await cluster.stopMember(3);
}
