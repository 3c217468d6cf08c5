/** Opens the place of scheduled backups for `serve`, and connects their schedule with a node that leads. */
import { markOutdated } from '../catalog/purges/commands.js';
import type { CatalogSummary, Command } from '../catalog/types.js';
import type { AlarmView } from '../node/api/alarm.js';
import type { ClusterApi } from '../node/api/cluster-api.js';
import type { Environment } from '../objectstore/settings.js';
import { type Clock, sleep } from '../shared/clock.js';
import { Duty } from '../shared/duty.js';
import { errorText } from '../shared/error-text.js';
import type { Logger } from '../shared/logger.js';
import { systemRandom } from '../shared/random.js';
import { encodeBackup } from './backup-file.js';
import { onlineBackup } from './backup-frames.js';
import { openBackupPlace } from './backup-place.js';
import { NewerBackups } from './newer-backups.js';
import {
  type BackupMetrics,
  type BackupScheduleDeps,
  runBackupSchedule,
  runRecentBackups,
} from './schedule.js';

/** What {@link ScheduledBackups.whileLeading} may use. */
export interface LeadingNode {
  readonly cluster: ClusterApi;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly backupMetrics: BackupMetrics;
}

/** The catalog, bound to the term of one leader. A proposal is rejected once that term is over. */
interface LeaderCatalog {
  summary(): CatalogSummary;
  propose(command: Command): Promise<unknown>;
}

/** The leader has a majority already when it begins. */
const CONFIRM_MS_MAX = 30_000;
/** Purges must not depend on the place of the backups. If it is slow or down, they begin after this time, and the check continues. */
const CHECK_MS_MAX = 30_000;

type Schedule = Pick<BackupScheduleDeps, 'place' | 'everyMs' | 'keepCount' | 'random' | 'newer'>;

export function backUpWhileLeading(
  node: LeadingNode,
  schedule: Schedule,
  leading: AbortSignal,
  duty: Duty = new Duty(node.clock),
): Promise<void> {
  return runBackupSchedule(depsOf(node, schedule, duty), leading);
}

function depsOf(
  { cluster, clock, logger, backupMetrics: metrics }: LeadingNode,
  schedule: Schedule,
  duty: Duty,
): BackupScheduleDeps {
  return {
    ...schedule,
    clusterId: cluster.clusterId,
    clusterUid: () => cluster.clusterUid(),
    isPaused: async () => (await cluster.leaderView())?.summary.purgesPaused ?? true,
    clock,
    logger: logger.child({ component: 'backup' }),
    metrics,
    duty,
    backup: (signal) => encodeBackup(onlineBackup(cluster, clock, { deadlineMs: CONFIRM_MS_MAX, signal })),
  };
}

export interface ScheduledBackupSettings {
  /** A directory or `s3://BUCKET/PREFIX`. */
  readonly location: string;
  readonly everyMs: number;
  readonly keepCount: number;
}

export interface ScheduledBackups {
  /** The place, without credentials. */
  readonly description: string;
  /**
   * Purges wait for `checked`, because a newer backup must pause them before the first one begins. It never rejects. `done` resolves
   * soon after the signal fires, and its rejection ends the process.
   */
  whileLeading(
    node: LeadingNode,
    catalog: LeaderCatalog,
    leading: AbortSignal,
  ): { readonly checked: Promise<void>; readonly done: Promise<unknown> };
  /** Of the present term. */
  alarms(): readonly AlarmView[];
}

/** Throws INVALID_ARGUMENT for a location that cannot be one. Does not access it. */
export async function openScheduledBackups(
  { location, everyMs, keepCount }: ScheduledBackupSettings,
  env: Environment,
): Promise<ScheduledBackups> {
  const place = await openBackupPlace(location, env, '--backup-to');
  let term: { readonly leading: AbortSignal; readonly regular: Duty; readonly recent: Duty } | undefined;
  return {
    description: place.description,
    alarms() {
      if (term === undefined || term.leading.aborted) return [];
      const problem = term.regular.problem ?? term.recent.problem;
      if (problem === undefined) return [];
      const message = `a scheduled backup to ${place.description} is due, and does not complete: ${problem}`;
      return [{ kind: 'BACKUP_OVERDUE', memberId: undefined, message, raisedMs: undefined }];
    },
    whileLeading(node, catalog, leading) {
      const { cluster, clock } = node;
      const logger = node.logger.child({ component: 'backup' });
      const newer = new NewerBackups({
        place,
        clusterId: cluster.clusterId,
        clusterUid: cluster.clusterUid(),
        revision: catalog.summary().revision,
        pausePurges: (reason) => catalog.propose(markOutdated(reason)),
        logger,
      });
      const check = newer.check(leading).catch((error: unknown) => {
        // The schedule repeats the check, and ends the process if the error calls for that.
        if (!leading.aborted)
          logger.warn(
            { cause: errorText(error) },
            'could not check yet whether a backup is newer than the catalog',
          );
      });
      const schedule = { place, everyMs, keepCount, newer, random: systemRandom };
      term = { leading, regular: new Duty(clock), recent: new Duty(clock) };
      return {
        checked: Promise.race([check, sleep(clock, CHECK_MS_MAX, leading)]),
        done: Promise.all([
          backUpWhileLeading(node, schedule, leading, term.regular),
          runRecentBackups(depsOf(node, schedule, term.recent), () => catalog.summary().revision, leading),
        ]),
      };
    },
  };
}
