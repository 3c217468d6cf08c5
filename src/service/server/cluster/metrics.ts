/** Metrics of this member: consensus, its disk, its peers, its alarms and its scheduled backups. */
import type { BackupMetrics } from '../../backup/schedule.js';
import type { MetricSet, SampledGauges } from '../../../shared/metric-set.js';
import { ALARM_KINDS, type AlarmView } from '../../node/api/alarm.js';
import type { DiskSpace } from '../../node/api/cluster-api.js';
import type { NodeGauges, NodeMetrics } from '../../node/api/node-metrics.js';

/** A synced write takes 0.2 ms on a good disk, 10 ms on a poor one, and seconds on one that stalls. */
const DISK_SECONDS = [0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5];
/** If a tick is late by more than two election timeouts, a leader steps down. */
const LAG_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5];

/** The node at one scrape. */
export interface NodeSample extends NodeGauges {
  readonly isLeader: boolean;
  /** Undefined, here and for the disk: it could not be read. */
  readonly storageSizeBytes: number | undefined;
  readonly disk: DiskSpace | undefined;
  /** The alarms of `sexton status`, as this node knows them. */
  readonly alarms: readonly AlarmView[];
}

export function nodeGauges(now: SampledGauges<NodeSample>): void {
  now.gauge('sexton_has_leader', '1 when this node knows a leader.', ({ core }) =>
    Number(core?.leader !== undefined),
  );
  now.gauge('sexton_is_leader', '1 when this node leads.', ({ isLeader }) => Number(isLeader));
  now.gauge('sexton_term', 'Raft term of this node.', ({ core }) => core?.term);
  now.gauge(
    'sexton_commit_index',
    'Highest log index that this node knows to be committed.',
    ({ core }) => core?.commitIndex,
  );
  now.gauge(
    'sexton_applied_index',
    'Highest log index that this node’s catalog contains.',
    ({ core }) => core?.appliedIndex,
  );
  now.gauge('sexton_last_log_index', 'Highest log index in this node’s log.', ({ core }) => core?.lastIndex);
  now.gauge(
    'sexton_feature_level',
    'Level of the features that the cluster uses; programs that do not know it are refused.',
    ({ featureLevel }) => featureLevel,
  );
  now.gauge(
    'sexton_proposals_pending',
    'Calls on this node that wait for their entry to be applied.',
    ({ pendingProposals }) => pendingProposals,
  );
  now.gauge(
    'sexton_storage_size_bytes',
    'Approximate size of log and state on disk.',
    ({ storageSizeBytes }) => storageSizeBytes,
  );
  now.gauge(
    'sexton_disk_free_bytes',
    'Free space on the disk of the data directory.',
    ({ disk }) => disk?.freeBytes,
  );
  now.gauge(
    'sexton_disk_size_bytes',
    'Size of the disk of the data directory.',
    ({ disk }) => disk?.totalBytes,
  );
  now.gauge(
    'sexton_digest_mismatch_members',
    'Members with a different state than the leader at the same index; reported by the leader and by the member.',
    ({ digestMismatches }) => digestMismatches,
  );
  now.gauge(
    'sexton_lost_entries_members',
    'Members that hold committed entries which others have lost; reported by the leader and by the member.',
    ({ lostEntriesMembers }) => lostEntriesMembers,
  );
}

/** This node's row of the connectivity matrix, and the other members' clocks as it measured them. */
export function peerGauges(now: SampledGauges<NodeGauges>): void {
  now.gaugeBy('sexton_peer_heard', '1 when this node receives messages from the peer.', 'peer', ({ links }) =>
    links.map((link) => [String(link.to), Number(link.state === 'heard')]),
  );
  now.gaugeBy(
    'sexton_peer_last_heard_seconds',
    'Time since this node last received a message from the peer.',
    'peer',
    ({ links }) => links.map((link) => [String(link.to), (link.lastHeardMs ?? NaN) / 1000]),
  );
  now.gaugeBy(
    'sexton_peer_clock_offset_seconds',
    'The clock of the peer minus the clock of this node; the cluster’s time is the median of the members’ clocks.',
    'peer',
    ({ links }) => links.map((link) => [String(link.to), (link.clock?.offsetMs ?? NaN) / 1000]),
  );
  now.gaugeBy(
    'sexton_peer_clock_offset_error_seconds',
    'The maximum error of the clock offset: half of the round trip.',
    'peer',
    ({ links }) => links.map((link) => [String(link.to), (link.clock?.errorMs ?? NaN) / 1000]),
  );
  now.gaugeBy(
    'sexton_peer_trailing_entries',
    'Number of entries that a peer is behind this leader; leader only.',
    'peer',
    ({ core }) =>
      core?.peers?.map((peer) => [String(peer.id), Math.max(0, core.lastIndex - peer.matchIndex)]) ?? [],
  );
}

export function alarmGauges(metrics: MetricSet, now: SampledGauges<NodeSample>): void {
  const gauge = metrics.gauge(
    'sexton_alarms',
    'Alarms by kind and member, 0 = the whole cluster; the leader reports those of the cluster, every member its own.',
    ['kind', 'member'],
  );
  now.onSample(({ alarms }) => {
    gauge.reset();
    // Every kind always has a time series, so that a query can distinguish "no alarm" from "no answer".
    for (const kind of ALARM_KINDS) gauge.set({ kind: kind.toLowerCase(), member: '0' }, 0);
    for (const { kind, memberId } of alarms)
      gauge.inc({ kind: kind.toLowerCase(), member: String(memberId ?? 0) });
  });
}

export function nodeCounters(metrics: MetricSet): NodeMetrics {
  const committed = metrics.counter(
    'sexton_proposals_committed_total',
    'Proposals made through this node that were committed and changed or confirmed something.',
  );
  const failed = metrics.counter(
    'sexton_proposals_failed_total',
    'Proposals made through this node that did not succeed: refused by the catalog, or of unknown outcome.',
    ['outcome'],
  );
  const applied = metrics.counter(
    'sexton_entries_applied_total',
    'Log entries applied on this node since it started.',
  );
  const leaderChanges = metrics.counter(
    'sexton_leader_changes_total',
    'Changes of the leader or of its own role that this node saw.',
  );
  const dropped = metrics.counter(
    'sexton_peer_messages_dropped_total',
    'Messages to a peer that did not fit its queue; consensus repeats those that matter.',
    ['peer'],
  );
  const refused = metrics.counter(
    'sexton_peer_refusals_total',
    'Messages from peers that this node refused, by peer and cause; peer 0 stands for all that are not known members.',
    ['peer', 'cause'],
  );
  const digests = metrics.counter(
    'sexton_digest_comparisons_total',
    'Comparisons of a peer’s state with this leader’s at the same index; any result but equal is a fault.',
    ['peer', 'result'],
  );
  const diskSync = metrics.histogram(
    'sexton_disk_sync_duration_seconds',
    'Duration of synced log writes; a leader counts itself only after its own write.',
    DISK_SECONDS,
  );
  const lag = metrics.histogram(
    'sexton_event_loop_lag_seconds',
    'How late this node’s ticks were.',
    LAG_SECONDS,
  );
  for (const outcome of ['refused', 'unknown']) failed.inc({ outcome }, 0);
  return {
    proposal: (outcome) => {
      if (outcome === 'committed') committed.inc();
      else failed.inc({ outcome });
    },
    diskSync: (durationMs) => diskSync.observe(durationMs / 1000),
    entriesApplied: (count) => applied.inc(count),
    eventLoopLag: (lagMs) => lag.observe(Math.max(0, lagMs) / 1000),
    leaderChanged: () => leaderChanges.inc(),
    messageDropped: (peer) => dropped.inc({ peer: String(peer) }),
    digestCompared: (peer, equal) =>
      digests.inc({ peer: String(peer), result: equal ? 'equal' : 'different' }),
    peerRefused: (peer, cause) => refused.inc({ peer: String(peer ?? 0), cause }),
  };
}

export function backupCounters(metrics: MetricSet): BackupMetrics {
  const backups = metrics.counter(
    'sexton_backups_total',
    'Scheduled backups that this node has attempted, by whether they are complete.',
    ['complete'],
  );
  // Prometheus sees no increase in a series that begins with 1.
  for (const complete of ['true', 'false']) backups.inc({ complete }, 0);
  const last = metrics.gauge(
    'sexton_backup_last_timestamp_seconds',
    'When the last complete scheduled backup of this node began.',
  );
  const size = metrics.gauge('sexton_backup_last_bytes', 'The size of that backup.');
  return {
    saved: (atMs, sizeBytes) => {
      backups.inc({ complete: 'true' });
      last.set(atMs / 1000);
      size.set(sizeBytes);
    },
    failed: () => {
      backups.inc({ complete: 'false' });
    },
  };
}
