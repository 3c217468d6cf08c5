/**
 * Backups at regular times, made by the leader. The place itself says when the last one was made, so the rhythm survives a change of the
 * leader, and two leaders that follow each other quickly do not both make one.
 *
 * The leader also saves recent changes, because nothing else may record a hold, an undelete or a create that a restore would lose.
 */
import { backoffMs } from '../shared/backoff.js';
import { type Clock, sleep } from '../shared/clock.js';
import type { Duty } from '../shared/duty.js';
import { errorText } from '../shared/error-text.js';
import { isUnrecoverable } from '../shared/fatal.js';
import type { Random } from '../shared/random.js';
import { Semaphore } from '../shared/semaphore.js';
import { MINUTE_MS, SECOND_MS } from '../shared/time-units.js';
import { backupName, backupsOf, RECENT_SUFFIX, SUFFIX } from './backup-names.js';
import type { NewerBackups } from './newer-backups.js';
import { BackupPruner, type PruneDeps } from './prune.js';

/** The alarm ends only with a successful retry, and the changes made during an outage must be saved soon after it. */
const RETRY = { initialMs: 30 * SECOND_MS, maxMs: 2 * MINUTE_MS };
/** Between two leaders. */
const CLOCK_ERROR_MS = MINUTE_MS;
const UID_POLL_MS = 200;
const UID_POLLS_MAX = 150;
/** Backups of recent changes are counted separately, so that a burst of changes does not push out the regular ones. */
const RECENT = { suffix: RECENT_SUFFIX, keepCount: 2, pauseMsMin: 30 * SECOND_MS };
/** The pause after such a backup is at least this multiple of its duration, which limits the load for a large catalog. */
const RECENT_PAUSE_FACTOR = 20;

export interface BackupMetrics {
  /** A backup that began at `atMs` (wall clock) is complete. */
  saved(atMs: number, sizeBytes: number): void;
  failed(): void;
}

export interface BackupScheduleDeps extends PruneDeps {
  readonly clusterId: string;
  /** Time between the beginnings of two backups. */
  readonly everyMs: number;
  /** Yields the bytes of a new backup. */
  readonly backup: (signal: AbortSignal) => AsyncIterable<Uint8Array>;
  readonly newer: Pick<NewerBackups, 'check' | 'keeps'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: BackupMetrics;
  /** One for each schedule. */
  readonly duty: Duty;
}

/** Runs until the signal fires. Never rejects, except for an error that must end the process. */
export async function runBackupSchedule(deps: BackupScheduleDeps, signal: AbortSignal): Promise<void> {
  const { clock } = deps;
  const pruner = new BackupPruner(deps);
  // A new cluster gets its uid in its first moments. A backup without it would never be removed.
  for (let polls = 0; polls < UID_POLLS_MAX && deps.clusterUid() === undefined && !signal.aborted; polls++)
    await sleep(clock, UID_POLL_MS, signal);
  await repeat(deps, signal, async () => {
    await deps.newer.check(signal);
    const waitMs = await untilDueMs(deps);
    if (waitMs === 0) await makeBackup(deps, SUFFIX, pruner, signal);
    return waitMs;
  });
}

/** Saves a backup soon after each change of the catalog. */
export class RecentBackups {
  readonly #deps: BackupScheduleDeps;
  readonly #catalogRevision: () => number;
  readonly #pruner: BackupPruner;
  /** Two saves within a second would have the same name. */
  readonly #saves = new Semaphore({ atOnceMax: 1, waitingMax: 1 });
  /** Unknown at first: the process may have ended between a change and its backup. */
  #savedRevision: number | undefined;

  constructor(deps: BackupScheduleDeps, catalogRevision: () => number) {
    this.#deps = deps;
    this.#catalogRevision = catalogRevision;
    // A pause keeps the regular backups. Keeping these too would add up to 2,880 a day, and could fill the member's disk.
    const isPaused = () => Promise.resolve(false);
    this.#pruner = new BackupPruner({ ...deps, keepCount: RECENT.keepCount, isPaused });
  }

  /** Ends like {@link runBackupSchedule}. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    await sleep(clock, RECENT.pauseMsMin, signal);
    await repeat(this.#deps, signal, async () => {
      const startMs = clock.monotonicMs();
      await this.saveChanges(signal);
      return Math.max(RECENT.pauseMsMin, (clock.monotonicMs() - startMs) * RECENT_PAUSE_FACTOR);
    });
  }

  saveChanges(signal: AbortSignal, backup = this.#deps.backup): Promise<void> {
    return this.#saves.run('backups', async () => {
      const revision = this.#catalogRevision();
      if (revision === this.#savedRevision) return;
      await this.#deps.newer.check(signal);
      await makeBackup({ ...this.#deps, backup }, RECENT.suffix, this.#pruner, signal);
      this.#savedRevision = revision;
    });
  }
}

/** `step` returns the time until its next call. */
async function repeat(
  { clock, random, logger, metrics, place, duty }: BackupScheduleDeps,
  signal: AbortSignal,
  step: () => Promise<number>,
): Promise<void> {
  let failures = 0;
  while (!signal.aborted) {
    let waitMs;
    try {
      waitMs = await duty.attempt(step);
      failures = 0;
    } catch (error) {
      if (signal.aborted) return;
      if (isUnrecoverable(error)) throw error;
      failures++;
      waitMs = backoffMs(RETRY, failures, random);
      metrics.failed();
      logger.error(
        {
          event: 'backup.failed',
          place: place.description,
          retryInMs: Math.round(waitMs),
          cause: errorText(error),
        },
        'a scheduled backup failed',
      );
    }
    if (waitMs > 0) await sleep(clock, waitMs, signal);
  }
}

/** Names from the future come from a wrong clock. They must neither hold back new backups nor push them out. */
function backupsUntil(untilMs: number, clusterId: string, names: readonly string[], suffix = SUFFIX) {
  return backupsOf(clusterId, names, suffix).filter(({ atMs }) => atMs <= untilMs);
}

async function untilDueMs({ place, clusterId, clock, everyMs }: BackupScheduleDeps): Promise<number> {
  const nowMs = clock.wallMs();
  const newest = backupsUntil(nowMs + CLOCK_ERROR_MS, clusterId, await place.list()).at(-1);
  return newest === undefined ? 0 : Math.min(everyMs, Math.max(0, newest.atMs + everyMs - nowMs));
}

async function makeBackup(
  deps: BackupScheduleDeps,
  suffix: string,
  pruner: BackupPruner,
  signal: AbortSignal,
): Promise<void> {
  const { clusterId, place, backup, newer, clock, logger, metrics } = deps;
  const atMs = clock.wallMs();
  const name = backupName(clusterId, atMs, suffix);
  // The clock of a restored virtual machine can repeat a time.
  if (newer.keeps(name, await place.list())) throw new Error(`${name} exists, and must not be replaced`);
  let sizeBytes = 0;
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const bytes of backup(signal)) {
      signal.throwIfAborted();
      sizeBytes += bytes.length;
      deps.duty.progressed();
      yield bytes;
    }
  }
  await place.save(name, counted(), signal);
  metrics.saved(atMs, sizeBytes);
  logger.info({ event: 'backup.saved', place: place.description, name, sizeBytes }, 'scheduled backup saved');
  // Only after a success: a place whose newest backups cannot be written keeps its old ones.
  const names = await place.list();
  const saved = backupsUntil(atMs, clusterId, names, suffix).map((each) => each.name);
  await pruner.prune(
    saved.filter((each) => !newer.keeps(each, names)),
    signal,
  );
}
