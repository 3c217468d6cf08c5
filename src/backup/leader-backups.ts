/** Opens the place of scheduled backups for `serve`, and connects their schedule with a node that leads. */
import type { ClusterApi } from '../node/api/cluster-api.js';
import type { Environment } from '../objectstore/settings.js';
import type { Clock } from '../shared/clock.js';
import type { Logger } from '../shared/logger.js';
import { systemRandom } from '../shared/random.js';
import { encodeBackup } from './backup-file.js';
import { onlineBackup } from './backup-frames.js';
import { openBackupPlace } from './backup-place.js';
import {
  type BackupMetrics,
  type BackupScheduleDeps,
  runBackupSchedule,
  runRecentBackups,
} from './schedule.js';

/** What {@link ServeHooks.whileLeading} may use. */
export interface LeadingNode {
  readonly cluster: ClusterApi;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly backupMetrics: BackupMetrics;
}

/** The leader has a majority already when it begins. */
const CONFIRM_MS_MAX = 30_000;

type Schedule = Pick<BackupScheduleDeps, 'place' | 'everyMs' | 'keepCount' | 'random'>;

export function backUpWhileLeading(
  node: LeadingNode,
  schedule: Schedule,
  leading: AbortSignal,
): Promise<void> {
  return runBackupSchedule(depsOf(node, schedule), leading);
}

function backUpWhileAlone(node: LeadingNode, schedule: Schedule, leading: AbortSignal): Promise<void> {
  const soleRevision = async (): Promise<number | undefined> => {
    const { core, revision } = await node.cluster.nodeView();
    return core.configuration.voters.length === 1 ? revision : undefined;
  };
  return runRecentBackups(depsOf(node, schedule), soleRevision, leading);
}

function depsOf(
  { cluster, clock, logger, backupMetrics: metrics }: LeadingNode,
  schedule: Schedule,
): BackupScheduleDeps {
  return {
    ...schedule,
    clusterId: cluster.clusterId,
    clusterUid: () => cluster.clusterUid(),
    isPaused: async () => (await cluster.leaderView())?.summary.purgesPaused ?? true,
    clock,
    logger: logger.child({ component: 'backup' }),
    metrics,
    backup: (signal) => encodeBackup(onlineBackup(cluster, clock, { deadlineMs: CONFIRM_MS_MAX, signal })),
  };
}

export interface ScheduledBackupSettings {
  /** A directory or `s3://BUCKET/PREFIX`. */
  readonly location: string;
  readonly everyMs: number;
  readonly keepCount: number;
}

/** Returns what to run while a node leads. Throws INVALID_ARGUMENT for a location that cannot be one. Does not access it. */
export async function openScheduledBackups(
  { location, everyMs, keepCount }: ScheduledBackupSettings,
  env: Environment,
): Promise<(node: LeadingNode, signal: AbortSignal) => Promise<void>> {
  const place = await openBackupPlace(location, env, '--backup-to');
  const schedule = { place, everyMs, keepCount, random: systemRandom };
  return async (node, leading) => {
    await Promise.all([
      backUpWhileLeading(node, schedule, leading),
      backUpWhileAlone(node, schedule, leading),
    ]);
  };
}
