/** Opens the place of scheduled backups for `serve`, and connects their schedule with a node that leads. */
import { isAbsolute } from 'node:path';
import { markOutdated, recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import type { CatalogReader, CatalogSummary, Command } from '../catalog/types.js';
import type { AlarmView } from '../node/api/alarm.js';
import type { ClusterApi } from '../node/api/cluster-api.js';
import type { Environment } from '../objectstore/settings.js';
import { type Clock, sleep } from '../shared/clock.js';
import { Duty } from '../shared/duty.js';
import { errorText } from '../shared/error-text.js';
import { isUnrecoverable } from '../shared/fatal.js';
import type { Logger } from '../shared/logger.js';
import { type Random, systemRandom } from '../shared/random.js';
import { withTimeLimit } from '../shared/time-limit.js';
import { abortablePlace } from './abortable-place.js';
import { encodeBackup } from './backup-file.js';
import { onlineBackup } from './backup-frames.js';
import { type BackupPlace, openBackupPlace } from './backup-place.js';
import { type BackupDoubt, compareWithBackups, notCompared } from './better-backup.js';
import { knownDirectory, lookUntilNoted } from './known-directory.js';
import { NewerBackups } from './newer-backups.js';
import { type BackupMetrics, type BackupScheduleDeps, RecentBackups, runBackupSchedule } from './schedule.js';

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
  reader(): CatalogReader;
  /** Uploads need not wait for the rest of the check. */
  revisionsCompared(): void;
}

/** The leader has a majority already when it begins. */
const CONFIRM_MS_MAX = 30_000;
/** A check that hangs is reported after this time, and continues. */
const CHECK_MS_MAX = 30_000;
/** A stop is not delayed for longer. */
const LAST_BACKUP_MS_MAX = 10_000;
/** The pause before an unfinished comparison is repeated. */
const COMPARE_AGAIN_MS = 5_000;
const RECOVERY_POLL_MS = 1_000;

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
    isPaused: async () => {
      const summary = (await cluster.leaderView())?.summary;
      // Until a recovery is finished, an old backup may be the only record of a hold.
      return summary === undefined || summary.purgesPaused || recoveryPhaseOf(summary) !== 'none';
    },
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
  readonly dataDirectory: string;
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
  /** The work of every member, if the place needs any. Never rejects. */
  whileServing?(clock: Clock, logger: Logger, signal: AbortSignal): Promise<void>;
  /** Of the present term. */
  alarms(): readonly AlarmView[];
  /** For the alarm of a recovery: what this leader's comparison has found. */
  recoveryNote(): string | undefined;
  /** A new comparison, on any member. */
  compare(catalog: CatalogReader, clock: Clock, signal: AbortSignal): Promise<BackupDoubt | undefined>;
  /** At an orderly stop, the leader saves what no backup has yet. A failure is only logged. */
  saveBeforeStop(): Promise<void>;
}

interface Term {
  readonly node: LeadingNode;
  readonly leading: AbortSignal;
  readonly regular: Duty;
  readonly recent: Duty;
  readonly recentBackups: RecentBackups;
  readonly newer: NewerBackups;
  /** Why the latest check for newer backups proved nothing. */
  failedCheck: BackupDoubt | undefined;
  doubt: BackupDoubt | undefined;
}

/** Throws INVALID_ARGUMENT for a location that cannot be one. Does not access it. */
export async function openScheduledBackups(
  settings: ScheduledBackupSettings,
  env: Environment,
): Promise<ScheduledBackups> {
  const place = await openBackupPlace(settings.location, env, '--backup-to');
  if (!isAbsolute(place.description)) return scheduledBackups(place, settings, systemRandom);
  const directory = knownDirectory(place, settings.dataDirectory);
  return {
    ...scheduledBackups(directory, settings, systemRandom),
    whileServing: (clock, logger, signal) => lookUntilNoted(directory, clock, logger, signal),
  };
}

export function scheduledBackups(
  place: BackupPlace,
  { everyMs, keepCount }: Pick<ScheduledBackupSettings, 'everyMs' | 'keepCount'>,
  random: Random,
): ScheduledBackups {
  let term: Term | undefined;
  return {
    description: place.description,
    recoveryNote: () =>
      (term === undefined || term.leading.aborted ? stillComparing(place) : (term.failedCheck ?? term.doubt))
        ?.message,
    async compare(catalog, clock, signal) {
      const failedCheck = term?.leading.aborted === false ? term.failedCheck : undefined;
      return failedCheck ?? (await compareWithBackups(place, catalog, clock, signal));
    },
    async saveBeforeStop() {
      if (term !== undefined && !term.leading.aborted) await saveLast(place, term);
    },
    alarms() {
      if (term === undefined || term.leading.aborted) return [];
      const { regular, recent } = term;
      const problem = regular.failure ?? recent.failure ?? regular.problem ?? recent.problem;
      if (problem === undefined) return [];
      const message = `a scheduled backup to ${place.description} is due, and does not complete: ${problem}`;
      return [{ kind: 'BACKUP_OVERDUE', memberId: undefined, message, raisedMs: undefined }];
    },
    whileLeading(node, catalog, leading) {
      const { cluster, clock } = node;
      const logger = node.logger.child({ component: 'backup' });
      const placeOfTerm = abortablePlace(place, leading);
      const newer = new NewerBackups({
        place: placeOfTerm,
        clusterId: cluster.clusterId,
        clusterUid: cluster.clusterUid(),
        revision: catalog.summary().revision,
        catalog: () => catalog.reader(),
        onRevisionsCompared: () => {
          if (!leading.aborted) catalog.revisionsCompared();
        },
        pausePurges: (reason) => catalog.propose(markOutdated(reason)),
        logger,
      });
      const schedule = { place: placeOfTerm, everyMs, keepCount, newer, random };
      const recent = new Duty(clock);
      const recentBackups = new RecentBackups(
        depsOf(node, schedule, recent),
        () => catalog.summary().revision,
      );
      const own: Term = {
        node,
        leading,
        regular: new Duty(clock),
        recent,
        recentBackups,
        newer,
        failedCheck: undefined,
        doubt: stillComparing(place),
      };
      term = own;
      const checked = checkUntil(() => mayBeginUnchecked(catalog.summary()), place, own);
      return {
        checked,
        done: Promise.all([
          backUpWhileLeading(node, schedule, leading, own.regular),
          recentBackups.run(leading),
          checked.then(() => compareInRecoveries(place, catalog, own)),
        ]),
      };
    },
  };
}

/** Silence is no consent: a place that cannot be read may have the only evidence of a rollback. Never rejects. */
async function checkUntil(isEnough: () => boolean, place: BackupPlace, term: Term): Promise<void> {
  const { node, newer, leading: signal } = term;
  const { clock, logger } = node;
  const error = () => new Error(`no answer within ${CHECK_MS_MAX / 1_000} s`);
  do {
    if (term.failedCheck !== undefined) await sleep(clock, COMPARE_AGAIN_MS, signal);
    if (signal.aborted) return;
    // The schedule repeats the check too, and ends the process if the error calls for that.
    const cause = await withTimeLimit({ clock, limitMs: CHECK_MS_MAX, error, signal }, () =>
      newer.check(signal),
    ).then(() => undefined, errorText);
    if (signal.aborted) return;
    if (cause !== undefined && term.failedCheck === undefined)
      logger.warn({ cause }, 'could not check yet whether a backup is newer than the catalog');
    term.failedCheck = cause === undefined ? undefined : notCompared(place, cause);
  } while (term.failedCheck !== undefined && !isEnough());
}

/** A new catalog and one whose writers wait destroy nothing that a backup could save, and must be able to take their bucket. */
function mayBeginUnchecked({ bucketId, pausedByRestore }: CatalogSummary): boolean {
  return bucketId === undefined || pausedByRestore;
}

function stillComparing(place: BackupPlace): BackupDoubt {
  return notCompared(place, 'the leader is still reading it');
}

/** Keeps `term.doubt` current. One finished comparison serves a whole recovery. */
async function compareInRecoveries(place: BackupPlace, catalog: LeaderCatalog, term: Term): Promise<void> {
  const { node, leading } = term;
  // The comparison relies on the marks that the check sets.
  if (term.failedCheck !== undefined) await checkUntil(() => false, place, term);
  const isOpen = (): boolean => term.doubt !== undefined && term.doubt.name === undefined;
  while (!leading.aborted) {
    const isOutdated = recoveryPhaseOf(catalog.summary()) !== 'none';
    if (!isOutdated) term.doubt = stillComparing(place);
    else if (isOpen()) term.doubt = await compareWithBackups(place, catalog.reader(), node.clock, leading);
    await sleep(node.clock, isOutdated ? COMPARE_AGAIN_MS : RECOVERY_POLL_MS, leading);
  }
}

async function saveLast(place: BackupPlace, { node, recentBackups }: Term): Promise<void> {
  const { cluster, clock, logger } = node;
  // A backup without a uid would never be removed.
  if (cluster.clusterUid() === undefined) return;
  // The other members may be stopping too, so this asks no majority. What the leader has applied is committed.
  const backup = () => encodeBackup(onlineBackup(cluster, clock, undefined));
  const error = () => new Error(`it took longer than ${LAST_BACKUP_MS_MAX / 1_000} s`);
  try {
    await withTimeLimit({ clock, limitMs: LAST_BACKUP_MS_MAX, error }, (signal) =>
      recentBackups.saveChanges(signal, backup),
    );
  } catch (failure) {
    if (isUnrecoverable(failure)) throw failure;
    logger.error(
      { event: 'backup.failed', place: place.description, cause: errorText(failure) },
      'the last backup before the stop failed',
    );
  }
}
