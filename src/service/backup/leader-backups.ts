/** Opens the location of scheduled backups for `serve`, and connects their schedule with a node that leads. */
import { isAbsolute } from 'node:path';
import { recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import type { CatalogReader, CatalogSummary, Command } from '../catalog/types.js';
import type { AlarmView } from '../node/api/alarm.js';
import type { ClusterApi } from '../node/api/cluster-api.js';
import type { AppliedCommand } from '../node/driver/applier.js';
import type { BackupLocation } from '../node/monitoring/backup-comparison.js';
import type { Capabilities } from '../objectstore/object-store.js';
import type { OpenedStore } from '../objectstore/open-object-store.js';
import type { Environment } from '../objectstore/settings.js';
import { type Clock, sleep } from '../../shared/clock.js';
import { Condition } from '../../shared/condition.js';
import { Duty } from '../../shared/duty.js';
import { errorText } from '../../shared/error-text.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import type { Logger } from '../../shared/logger.js';
import { type Random, systemRandom } from '../../shared/random.js';
import { waitAtMost } from '../../shared/time-limit.js';
import { abortablePlace } from './abortable-place.js';
import { encodeBackup } from './backup-file.js';
import { onlineBackup } from './backup-frames.js';
import { clusterOf } from './backup-names.js';
import { type BackupPlace, openBackupPlace } from './backup-place.js';
import { type BackupDoubt, type Compared, compareWithBackups, notCompared } from './better-backup.js';
import { placeInBucket } from './bucket-place.js';
import { ChangeRecord } from './change-record.js';
import { knownDirectory, lookUntilNoted } from './known-directory.js';
import { findMissingProtections, type Missing } from './missing-protections.js';
import { paced } from './paced.js';
import { Recorder } from './recorder.js';
import {
  type BackupMetrics,
  type BackupScheduleDeps,
  runBackupSchedule,
  runRecentBackups,
} from './schedule.js';
import { type BackupStatus, watchedPlace } from './watched-place.js';
import { Witnesses } from './witnesses.js';

/** What {@link ScheduledBackups.whileLeading} may use. */
export interface LeadingNode {
  readonly cluster: ClusterApi;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly backupMetrics: BackupMetrics;
  /** The members differ in how many backups to keep, so none may be removed. Absent: they compare no settings. */
  readonly isKeepCountDisputed?: () => boolean;
}

/** The catalog, bound to the term of one leader. A proposal is rejected once that term is over. */
interface LeaderCatalog {
  readonly term: number;
  summary(): CatalogSummary;
  propose(command: Command): Promise<unknown>;
  reader(): CatalogReader;
  readonly store: Compared['store'];
}

/** The leader has a majority already when it begins. */
const CONFIRM_MS_MAX = 30_000;
/** The pause before an unfinished comparison is repeated. */
const COMPARE_AGAIN_MS = 5_000;
const RECOVERY_POLL_MS = 1_000;
const LOSS_WARNING =
  'No backup is saved meanwhile. Before you give up any backup, read docs/operating/backup.md#unreadable-backups, because it may have the only record of a hold or an undelete';

type Schedule = Pick<
  BackupScheduleDeps,
  'place' | 'everyMs' | 'keepCount' | 'random' | 'changeCount' | 'witnesses' | 'recorder'
>;

export function backUpWhileLeading(
  node: LeadingNode,
  schedule: Schedule,
  leading: AbortSignal,
  duty: Duty = new Duty(node.clock),
): Promise<void> {
  return runBackupSchedule(depsOf(node, schedule, duty), leading);
}

function depsOf(
  { cluster, clock, logger, backupMetrics: metrics, isKeepCountDisputed }: LeadingNode,
  schedule: Schedule,
  duty: Duty,
): BackupScheduleDeps {
  return {
    ...schedule,
    clusterId: cluster.clusterId,
    clusterUid: () => cluster.clusterUid(),
    isPaused: async () => {
      if (isKeepCountDisputed?.() === true) return true;
      const summary = (await cluster.leaderView())?.summary;
      // Until a recovery is finished, an old backup may be the only record of a hold.
      return summary === undefined || summary.purgesPaused || recoveryPhaseOf(summary) !== 'none';
    },
    clock,
    logger: logger.child({ component: 'backup' }),
    metrics,
    duty,
    backup(signal) {
      const frames = onlineBackup(cluster, clock, { deadlineMs: CONFIRM_MS_MAX, signal });
      return paced(encodeBackup(frames), clock, signal);
    },
  };
}

export interface ScheduledBackupSettings {
  /** A directory or `s3://BUCKET/PREFIX`. Undefined: the bucket of the logs. */
  readonly location: string | undefined;
  readonly everyMs: number;
  readonly keepCount: number;
}

/** What scheduled backups need from the member that saves them. */
export interface BackupMember {
  readonly dataDirectory: string;
  readonly env: Environment;
  /** The bucket of the logs. */
  readonly store: OpenedStore;
  /** Of the leader's last probe. */
  readonly capabilities: () => Capabilities | undefined;
  /** Resolves when the leader has found its cluster's marker in that bucket, or when the signal fires. */
  readonly ownedBucket: (leading: AbortSignal) => Promise<void>;
}

export interface ScheduledBackups extends BackupLocation {
  /** The local directory in or below which they are. Absent: they are in a bucket. */
  readonly directory?: string | undefined;
  /** `look`: see {@link Witnesses.look}. `done` resolves soon after the signal fires, and its rejection ends the process. */
  whileLeading(
    node: LeadingNode,
    catalog: LeaderCatalog,
    leading: AbortSignal,
  ): { readonly look: () => Promise<unknown>; readonly done: Promise<unknown> };
  /** The work of every member, if the backup location needs any. Never rejects. */
  whileServing?(clock: Clock, logger: Logger, signal: AbortSignal): Promise<void>;
  /** Of the present term. */
  alarms(): readonly AlarmView[];
  /** What this member has seen of the location. It is current only on the leader. */
  status(clock: Clock): BackupStatus;
  /** For the alarm of a recovery: what this leader's comparison has found. */
  recoveryNote(): string | undefined;
  /** A new comparison, on any member. */
  compare(compared: Compared, signal: AbortSignal): Promise<BackupDoubt | undefined>;
  /** What the generation files, and the backups that `doubt` names, have protected and the catalog does not. On any member. */
  missingProtections(
    compared: Compared,
    doubt: BackupDoubt | undefined,
    signal: AbortSignal,
  ): Promise<Missing>;
  /** Every member passes its commands on, before their callers get an answer. `catalog` has their effects. */
  applied(commands: readonly AppliedCommand[], catalog: CatalogReader): void;
  /** For the leader. Waits up to `limitMs` until the changes so far are recorded. Resolves to the obstacle if they are not. */
  recorded(clock: Clock, limitMs: number): Promise<string | undefined>;
  /** See {@link ChangeRecord.isFullFor}. */
  isRecordFullFor(by: string | undefined): boolean;
}

interface Term {
  readonly node: LeadingNode;
  readonly leading: AbortSignal;
  readonly regular: Duty;
  readonly recent: Duty;
  readonly witnesses: Witnesses;
  readonly recorder: Recorder;
  doubt: BackupDoubt | undefined;
}

/** Throws INVALID_ARGUMENT for a location that cannot be one. Does not access it. */
export async function openScheduledBackups(
  settings: ScheduledBackupSettings,
  { dataDirectory, env, store, capabilities, ownedBucket }: BackupMember,
): Promise<ScheduledBackups> {
  if (settings.location === undefined) {
    const inBucket = await placeInBucket(store, capabilities);
    const backups = scheduledBackups(inBucket, settings, systemRandom, ownedBucket);
    // The probe knows of a lock without a further permission.
    const status = (clock: Clock): BackupStatus => {
      const seen = backups.status(clock);
      return { ...seen, isLocked: seen.isLocked || capabilities()?.isLocked === true };
    };
    return { ...backups, status, directory: store.directory };
  }
  const place = await openBackupPlace(settings.location, env, '--backup-to');
  if (!isAbsolute(place.description)) return scheduledBackups(place, settings, systemRandom);
  const directory = knownDirectory(place, dataDirectory);
  return {
    ...scheduledBackups(directory, settings, systemRandom),
    directory: place.description,
    whileServing: (clock, logger, signal) => lookUntilNoted(directory, clock, logger, signal),
  };
}

/** `ownedBucket` is given if the place is in the bucket of the logs. Nothing is saved there until it resolves. */
export function scheduledBackups(
  opened: BackupPlace,
  { everyMs, keepCount }: Pick<ScheduledBackupSettings, 'everyMs' | 'keepCount'>,
  random: Random,
  ownedBucket?: BackupMember['ownedBucket'],
): ScheduledBackups {
  const place = watchedPlace(opened);
  let term: Term | undefined;
  const termBegun = new Condition();
  const changes = new ChangeRecord();
  const isLeading = (): boolean => term?.leading.aborted === false;
  return {
    description: place.description,
    newest: () => (term?.leading.aborted === false ? term.witnesses.newest : undefined),
    has: async (name) => (await place.list(clusterOf(name))).includes(name),
    status: (clock) => place.status(clock),
    recoveryNote: () =>
      (term === undefined || term.leading.aborted ? stillComparing(place) : term.doubt)?.message,
    compare: (compared, signal) => compareAfterLook(place, term, compared, signal),
    missingProtections: (compared, doubt, signal) => findMissingProtections(place, compared, doubt, signal),
    applied(commands, catalog) {
      changes.add(commands, catalog);
      if (!isLeading()) changes.forgetOld(catalog);
    },
    isRecordFullFor: (by) => changes.isFullFor(by),
    async recorded(clock, limitMs) {
      const endMs = clock.monotonicMs() + limitMs;
      await termBegun.until(isLeading, { clock, maxMs: limitMs });
      if (term === undefined || !isLeading()) return 'the leader is changing';
      if (term.recorder.isCurrent) return undefined;
      const round = term.recorder.record().then((recorded) => ({ recorded }));
      try {
        const answer = await waitAtMost(clock, Math.max(0, endMs - clock.monotonicMs()), round);
        if (answer === undefined) return 'the backup location has not answered in time';
        return answer.recorded === undefined ? term.recorder.obstacle : undefined;
      } catch (error) {
        if (isUnrecoverable(error)) throw error;
        return isLeading() ? 'a request to the backup location has failed' : 'the leader is changing';
      }
    },
    alarms() {
      if (term === undefined || term.leading.aborted) return [];
      const { regular, recent } = term;
      // An outage of the logs' bucket has its own alarm, and this one would outlast it.
      const failure = ownedBucket === undefined ? (regular.failure ?? recent.failure) : undefined;
      const problem = failure ?? regular.problem ?? recent.problem;
      const { namesake } = term.witnesses;
      const message =
        problem === undefined
          ? namesake &&
            `another cluster with this name saves its backups to ${place.description} too. Give each its own --backup-to, and then remove ${namesake.name}`
          : `a scheduled backup to ${place.description} is due, and does not complete: ${problem}`;
      return message === undefined
        ? []
        : [{ kind: 'BACKUP_OVERDUE', memberId: undefined, message, raisedMs: undefined }];
    },
    whileLeading(node, catalog, leading) {
      const { cluster, clock } = node;
      const logger = node.logger.child({ component: 'backup' });
      const placeOfTerm = abortablePlace(place, leading);
      const maySave = ownedBucket?.(leading) ?? Promise.resolve();
      const ofTerm = {
        place: placeOfTerm,
        clusterId: cluster.clusterId,
        catalog: () => catalog.reader(),
        clock,
        logger,
        leading,
      };
      const propose = (command: Command) => catalog.propose(command);
      const witnesses = new Witnesses({ ...ofTerm, term: catalog.term, propose });
      changes.forgetOld(catalog.reader());
      const recorder = new Recorder({ ...ofTerm, witnesses, changes, maySave });
      const changeCount = (): number => changes.changeCount;
      const schedule = { place: placeOfTerm, everyMs, keepCount, random, changeCount, witnesses, recorder };
      const [regular, recent] = [new Duty(clock), new Duty(clock)];
      term = { node, leading, regular, recent, witnesses, recorder, doubt: stillComparing(place) };
      termBegun.notify();
      return {
        look: () =>
          witnesses.look().catch((cause: unknown) => {
            if (isUnrecoverable(cause)) throw cause;
            throw new Error(`${place.description}: ${errorText(cause)}. ${LOSS_WARNING}`, { cause });
          }),
        done: Promise.all([
          recorder.recordChanges(),
          recorder.removeOld(),
          maySave.then(() => backUpWhileLeading(node, schedule, leading, regular)),
          maySave.then(() => runRecentBackups(depsOf(node, schedule, recent), leading)),
          compareInRecoveries(place, catalog, term),
        ]),
      };
    },
  };
}

function stillComparing(place: BackupPlace): BackupDoubt {
  return notCompared(place, 'the leader is still reading it');
}

/** The comparison relies on the marks that the leader's rollback check saves. */
async function compareAfterLook(
  place: BackupPlace,
  term: Term | undefined,
  compared: Compared,
  signal: AbortSignal,
): Promise<BackupDoubt | undefined> {
  try {
    if (term?.leading.aborted === false) await term.witnesses.list();
  } catch (error) {
    if (isUnrecoverable(error)) throw error;
    return notCompared(place, errorText(error));
  }
  return compareWithBackups(place, compared, signal);
}

/** Keeps `term.doubt` current. One finished comparison serves a whole recovery. */
async function compareInRecoveries(place: BackupPlace, catalog: LeaderCatalog, term: Term): Promise<void> {
  const { node, leading } = term;
  const isOpen = ({ doubt }: Term): boolean =>
    doubt !== undefined && [doubt, ...(doubt.further ?? [])].some(({ name }) => name === undefined);
  while (!leading.aborted) {
    const isOutdated = recoveryPhaseOf(catalog.summary()) !== 'none';
    const compared = { catalog: catalog.reader(), store: catalog.store, clock: node.clock };
    if (!isOutdated) term.doubt = stillComparing(place);
    else if (isOpen(term)) {
      const known = term.doubt?.name;
      term.doubt = await compareAfterLook(place, term, compared, leading);
      const { name, message = '' } = term.doubt ?? {};
      if (name !== undefined && name !== known)
        node.logger
          .child({ component: 'backup' })
          .warn({ event: 'backup.newer', place: place.description, name }, message);
    }
    await sleep(node.clock, isOutdated ? COMPARE_AGAIN_MS : RECOVERY_POLL_MS, leading);
  }
}
