/** Connects the schedule of backups with a running node. */
import type { ClusterApi } from '../node/api/cluster-api.js';
import type { Clock } from '../shared/clock.js';
import type { Logger } from '../shared/logger.js';
import { systemRandom } from '../shared/random.js';
import type { Environment } from '../objectstore/s3/config.js';
import { encodeBackup } from './backup-file.js';
import { openBackupPlace } from './backup-place.js';
import { onlineBackup } from './online-backup.js';
import { runBackupSchedule, type BackupMetrics } from './schedule.js';

/** What {@link ServeHooks.whileLeading} may use. */
export interface LeadingNode {
  readonly cluster: ClusterApi;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly backupMetrics: BackupMetrics;
}

export interface ScheduledBackupSettings {
  /** A directory or `s3://BUCKET/PREFIX`. */
  readonly location: string;
  readonly everyMs: number;
  readonly keepCount: number;
}

/** The leader has a majority already when it begins. */
const CONFIRM_MS_MAX = 30_000;

/** Returns what to run while a node leads. Throws INVALID_ARGUMENT for a location that cannot be one. Does not access it. */
export async function openScheduledBackups(
  { location, everyMs, keepCount }: ScheduledBackupSettings,
  env: Environment,
): Promise<(node: LeadingNode, signal: AbortSignal) => Promise<void>> {
  const place = await openBackupPlace(location, env, '--backup-to');
  return ({ cluster, clock, logger, backupMetrics: metrics }, leading) =>
    runBackupSchedule(
      {
        clusterId: cluster.clusterId,
        place,
        everyMs,
        keepCount,
        clusterUid: () => cluster.clusterUid(),
        isPaused: async () => (await cluster.leaderView())?.summary.purgesPaused ?? true,
        clock,
        random: systemRandom,
        logger: logger.child({ component: 'backup' }),
        metrics,
        backup: (signal) =>
          encodeBackup(onlineBackup(cluster, clock, { deadlineMs: CONFIRM_MS_MAX, signal })),
      },
      leading,
    );
}
