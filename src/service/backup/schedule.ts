/**
 * Backups at regular times, made by the leader. Their location says when the last one was made, so the rhythm survives a change of the
 * leader, and two leaders that follow each other quickly do not both make one.
 *
 * The leader also saves recent changes, so that a restore loses little. No backup is needed to notice a rollback (`recorder.ts`).
 */
import { readClusterUid } from '../catalog/cluster/identity.js';
import { backoffMs } from '../../shared/backoff.js';
import { type Clock, delay, sleep } from '../../shared/clock.js';
import type { Duty } from '../../shared/duty.js';
import { errorText } from '../../shared/error-text.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import type { Random } from '../../shared/random.js';
import { MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { volumeProblemOf } from '../../shared/volume.js';
import { readBackupHeader } from './backup-file.js';
import { backupName, backupsOf, KEEP_SUFFIX, RECENT_SUFFIX, SUFFIX, witnessesOf } from './backup-names.js';
import { BackupPruner, type PruneDeps, type Room } from './prune.js';
import { readBackup } from './read-backup.js';
import type { Recorded, Recorder } from './recorder.js';
import type { Witnesses } from './witnesses.js';

/** The alarm ends only with a successful retry, and the changes made during an outage must be saved soon after it. */
const RETRY = { initialMs: 30 * SECOND_MS, maxMs: 2 * MINUTE_MS };
/** A backup counts only while it is there. A lifecycle rule or a person may have removed it. */
const LIST_EVERY_MS = 5 * MINUTE_MS;
/** Between two leaders. */
const CLOCK_ERROR_MS = MINUTE_MS;
/** If a name is taken. The wait is random, so that two clusters with one name choose different seconds. */
const NEXT_NAME = { waitMsMin: SECOND_MS, waitMsSpread: 2 * SECOND_MS, triesMax: 5 };
const UID_POLL_MS = 200;
const UID_POLLS_MAX = 150;
/** Backups of recent changes are counted separately, so that a burst of changes does not push out the regular ones. */
const RECENT = { suffix: RECENT_SUFFIX, keepCount: 2, pauseMsMin: 10 * SECOND_MS, pollMs: SECOND_MS };
/** At most 1.44 GB a day. The duration of a backup must not count, or one slow request would stop backups for long. */
const RECENT_PAUSE_MS_PER_BYTE = MINUTE_MS / 1e6;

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
  /** Rises with each change that is worth restoring. */
  readonly changeCount: () => number;
  readonly witnesses: Pick<Witnesses, 'list' | 'saved'>;
  readonly recorder: Pick<Recorder, 'record' | 'backedUp'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: BackupMetrics;
  /** One for each schedule. */
  readonly duty: Duty;
}

/** Runs until the signal fires. Never rejects, except for an error that must end the process. */
export async function runBackupSchedule(deps: BackupScheduleDeps, signal: AbortSignal): Promise<void> {
  const { clock } = deps;
  const series = new BackupSeries(deps, SUFFIX);
  // A new cluster gets its uid in its first moments. A backup without it would never be removed.
  for (let polls = 0; polls < UID_POLLS_MAX && deps.clusterUid() === undefined && !signal.aborted; polls++)
    await sleep(clock, UID_POLL_MS, signal);
  await repeat(deps, signal, async () => {
    const waitMs = await series.untilDueMs(signal);
    if (waitMs === 0) await saveWithRoom(series, series, signal);
    await series.complete(signal);
    return Math.min(waitMs, LIST_EVERY_MS);
  });
}

/** Saves a backup right after a change of the catalog, and then pauses. Ends like {@link runBackupSchedule}. */
export async function runRecentBackups(deps: BackupScheduleDeps, signal: AbortSignal): Promise<void> {
  const { clock } = deps;
  // A pause keeps the regular backups. Keeping these too could fill the member's disk.
  const isPaused = () => Promise.resolve(false);
  const series = new BackupSeries({ ...deps, keepCount: RECENT.keepCount, isPaused }, RECENT.suffix);
  // The next regular backup may be hours away, and a full location must not wait for it.
  const regular = new BackupSeries(deps, SUFFIX);
  // Unknown at first: the previous leader may have ended between a change and its backup.
  let savedCount: number | undefined;
  let pauseEndMs = -Infinity;
  // A replaced cluster reads the marker meanwhile. Otherwise its backup would be the latest one, and look healthy.
  await sleep(clock, RECENT.pauseMsMin, signal);
  await repeat(deps, signal, async () => {
    const count = deps.changeCount();
    const maySave = deps.clusterUid() !== undefined && clock.monotonicMs() >= pauseEndMs;
    if (maySave && (count !== savedCount || (await series.hasLostLatest()))) {
      const sizeBytes = await saveWithRoom(series, regular, signal);
      savedCount = count;
      pauseEndMs = clock.monotonicMs() + recentPauseMs(sizeBytes);
    }
    await series.complete(signal);
    return Math.max(RECENT.pollMs, pauseEndMs - clock.monotonicMs());
  });
}

export function recentPauseMs(sizeBytes: number): number {
  return Math.max(RECENT.pauseMsMin, sizeBytes * RECENT_PAUSE_MS_PER_BYTE);
}

/** Old backups are normally removed after a save, which a full location refuses. Stores have no common error for that, so any failure counts. */
async function saveWithRoom(
  series: BackupSeries,
  regular: BackupSeries,
  signal: AbortSignal,
): Promise<number> {
  for (let mayRetry = true; ; mayRetry = false) {
    try {
      return await series.save(signal);
    } catch (cause) {
      if (signal.aborted || isUnrecoverable(cause)) throw cause;
      const room = await regular.makeRoom(signal);
      if (room.removedCount > 0 && mayRetry) continue;
      if (volumeProblemOf(cause) !== 'full') throw cause;
      throw new Error(`${errorText(cause)}. ${fullAdvice(room)}`, { cause });
    }
  }
}

/** Half of the backups leaves room for those of recent changes, and for a catalog that grows. */
function fullAdvice({ keptCount, isPaused }: Room): string {
  const enlarge = 'The backup location is full: give it more space';
  if (isPaused)
    return `${enlarge}. Old backups are kept while all purges are paused, a recovery is open, or the members differ in --backup-keep`;
  return keptCount > 1
    ? `${enlarge}, or restart every member with --backup-keep ${Math.floor(keptCount / 2)}, which removes the older half of its ${keptCount} regular backups`
    : enlarge;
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

function unmarked(
  backups: readonly { readonly name: string }[],
  names: readonly string[],
): readonly string[] {
  const listed = new Set(names);
  return backups.map(({ name }) => name).filter((name) => !listed.has(name + KEEP_SUFFIX));
}

/** The backups with one suffix. What fails after a save is repeated without another save. */
class BackupSeries {
  readonly #deps: BackupScheduleDeps;
  readonly #suffix: string;
  readonly #pruner: BackupPruner;
  /** `listedMs` is monotonic. */
  #latest: { readonly name: string; listedMs: number } | undefined;
  #incomplete:
    | { readonly name: string; readonly atMs: number; readonly recorded: Recorded | undefined }
    | undefined;
  /** Whether the backups that were read are this cluster's. */
  #isOwn = new Map<string, boolean>();

  constructor(deps: BackupScheduleDeps, suffix: string) {
    this.#deps = deps;
    this.#suffix = suffix;
    this.#pruner = new BackupPruner(deps);
  }

  /** The backup of another cluster with this name does not stand in for ours. */
  async untilDueMs(signal: AbortSignal): Promise<number> {
    const { witnesses, place, clusterId, clusterUid, clock, everyMs } = this.#deps;
    const names = await witnesses.list();
    const isShared = witnessesOf(clusterId, names).some(({ uid }) => uid !== clusterUid());
    this.#isOwn = new Map([...this.#isOwn].filter(([name]) => names.includes(name)));
    const nowMs = clock.wallMs();
    for (const { name, atMs } of backupsUntil(nowMs + CLOCK_ERROR_MS, clusterId, names).toReversed()) {
      if (atMs + everyMs <= nowMs) break;
      if (isShared && name !== this.#latest?.name && !this.#isOwn.has(name)) {
        // A backup that cannot be read stands in for none.
        const backup = await readBackup(place, name, signal).catch((error: unknown) => {
          if (signal.aborted || isUnrecoverable(error)) throw error;
          return undefined;
        });
        this.#isOwn.set(name, backup !== undefined && readClusterUid(backup) === clusterUid());
      }
      if (this.#isOwn.get(name) !== false) return Math.min(everyMs, atMs + everyMs - nowMs);
    }
    return 0;
  }

  /** Resolves to the size in bytes. */
  async save(signal: AbortSignal): Promise<number> {
    const { place, backup, witnesses, recorder, duty, logger, metrics } = this.#deps;
    const recorded = await recorder.record();
    const { name, atMs } = await this.#freeName(signal);
    let sizeBytes = 0;
    async function* counted(): AsyncGenerator<Uint8Array> {
      for await (const bytes of backup(signal)) {
        signal.throwIfAborted();
        sizeBytes += bytes.length;
        duty.progressed();
        yield bytes;
      }
    }
    await place.save(name, counted(), signal);
    metrics.saved(atMs, sizeBytes);
    logger.info(
      { event: 'backup.saved', place: place.description, name, sizeBytes },
      'scheduled backup saved',
    );
    this.#latest = { name, listedMs: -Infinity };
    this.#incomplete = { name, atMs, recorded };
    witnesses.saved(name);
    return sizeBytes;
  }

  /** Reads the beginning of the latest backup. Only then are old ones removed. */
  async complete(signal: AbortSignal): Promise<void> {
    const { clusterId, place, witnesses, recorder } = this.#deps;
    const saved = this.#incomplete;
    if (saved === undefined) return;
    const names = await witnesses.list();
    if (!names.includes(saved.name)) {
      this.#incomplete = undefined;
      throw new Error(`${saved.name} was saved, but is not listed: it was removed, or listings lag`);
    }
    await readBackupHeader(place.read(saved.name)).catch((cause: unknown) => {
      if (isUnrecoverable(cause)) throw cause;
      throw new Error(`${saved.name} was saved, but cannot be read: ${errorText(cause)}`, { cause });
    });
    if (saved.recorded !== undefined) recorder.backedUp(saved.recorded, names);
    const earlier = backupsUntil(saved.atMs, clusterId, names, this.#suffix);
    await this.#pruner.prune(unmarked(earlier, names), signal);
    this.#incomplete = undefined;
  }

  /** The listing is a rollback check, and rejects until each backup with lost changes has its mark. */
  async makeRoom(signal: AbortSignal): Promise<Room> {
    const { clusterId, witnesses, clock } = this.#deps;
    const names = await witnesses.list();
    const earlier = backupsUntil(clock.wallMs(), clusterId, names, this.#suffix);
    return this.#pruner.makeRoom(unmarked(earlier, names), signal);
  }

  /** Whether the latest backup of this leader is gone. One that was listed lately counts as present. */
  async hasLostLatest(): Promise<boolean> {
    const { clock, witnesses } = this.#deps;
    const latest = this.#latest;
    if (latest === undefined || clock.monotonicMs() - latest.listedMs < LIST_EVERY_MS) return false;
    if (!(await witnesses.list()).includes(latest.name)) return true;
    latest.listedMs = clock.monotonicMs();
    return false;
  }

  /** No backup is replaced. It may be another cluster's, or the clock of a restored machine may repeat a time. */
  async #freeName(signal: AbortSignal): Promise<{ readonly name: string; readonly atMs: number }> {
    const { clusterId, witnesses, clock, random } = this.#deps;
    for (let tries = 1; ; tries++) {
      const names = await witnesses.list();
      const atMs = clock.wallMs();
      const name = backupName(clusterId, atMs, this.#suffix);
      if (!names.includes(name)) return { name, atMs };
      if (tries === NEXT_NAME.triesMax) throw new Error(`${name} exists, and must not be replaced`);
      await delay(clock, NEXT_NAME.waitMsMin + random.next() * NEXT_NAME.waitMsSpread, signal);
    }
  }
}
