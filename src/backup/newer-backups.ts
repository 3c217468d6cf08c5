/**
 * Finds backups of this cluster that are newer than its log. They exist if the disk of the only member, or the disks of all members,
 * were restored from an older copy. The catalog may then have lost an undelete or a hold, and such a backup may be the only record.
 *
 * Only a new leader looks, because a follower may simply lag. A backup contains only committed changes, and a new leader has all
 * that earlier leaders committed. A backup with a higher revision than the leader began with therefore proves a loss, unless a
 * later leader has made it. In that case this leader is deposed, and cannot commit the pause. `sexton restore` never causes a
 * pause here, because a restored cluster has a new uid.
 *
 * The catalog can overtake such a backup before any leader has finished looking. The leader therefore also reads the latest of the
 * other backups, whose last event and request the catalog must have (`lost-history.ts`).
 */
import { Readable } from 'node:stream';
import { readClusterUid } from '../catalog/cluster/identity.js';
import type { CatalogReader } from '../catalog/types.js';
import { DecodeError } from '../shared/binary.js';
import { errorText } from '../shared/error-text.js';
import { isUnrecoverable } from '../shared/fatal.js';
import type { Logger } from '../shared/logger.js';
import { forEachParallel } from '../shared/parallel.js';
import { decodeBackup, readBackupHeader } from './backup-file.js';
import { KEEP_SUFFIX, scheduledBackupsOf } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';
import { BackupVerifier } from './backup-verifier.js';
import { endOfHistory, lacksRecord } from './lost-history.js';

const KEEP_TEXT =
  'The backup with this name has changes that its cluster has lost. Sexton never removes it. When you no longer need it, remove the backup first, and then this file.\n';
const READS_AT_ONCE = 8;

export interface NewerBackupsDeps {
  readonly place: BackupPlace;
  readonly clusterId: string;
  /** Undefined: the cluster is new, and therefore has no backups. */
  readonly clusterUid: string | undefined;
  /** Of the catalog when this leader began. Later changes must not hide the loss. */
  readonly revision: number;
  readonly catalog: () => CatalogReader;
  /** The quick part of a check is over, and its pause is committed. The rest takes longer in a larger catalog. */
  readonly onRevisionsCompared: () => void;
  /** Commits that the catalog is outdated. Rejects if this node no longer leads. */
  readonly pausePurges: (reason: string) => Promise<unknown>;
  readonly logger: Logger;
}

interface Backup {
  readonly name: string;
  readonly index: number;
  readonly revision: number;
}

/** One instance serves one term of one leader. */
export class NewerBackups {
  readonly #deps: NewerBackupsDeps;
  /** The earlier backups that are not known to be harmless. Undefined: the place has not been listed yet. */
  #suspects: Set<string> | undefined;
  /** With the cause of the latest failure. */
  readonly #unreadable = new Map<string, string>();
  /** The backups from before this leader, the latest last. */
  #earlierNames: readonly string[] = [];
  #hasPaused = false;
  #running: Promise<void> | undefined;

  constructor(deps: NewerBackupsDeps) {
    this.#deps = deps;
  }

  /**
   * Must succeed before this leader saves a backup, because the next leader trusts the latest one. Each call tries again to read the
   * backups that could not be read before.
   */
  check(signal: AbortSignal): Promise<void> {
    this.#running ??= this.#check(signal).finally(() => (this.#running = undefined));
    return this.#running;
  }

  /** Why the check has proved nothing. Only the latest backup counts, because older ones may have been archived. */
  get #doubt(): string | undefined {
    const name = this.#earlierNames.at(-1);
    if (name === undefined || this.#suspects?.has(name) !== true) return undefined;
    const cause = this.#unreadable.get(name);
    return cause && `${name} cannot be read: ${cause}`;
  }

  /** Whether a backup must be neither removed nor replaced. `names`: a listing of the place. */
  keeps(name: string, names: readonly string[]): boolean {
    return (this.#suspects?.has(name) ?? true) || names.includes(name + KEEP_SUFFIX);
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { place, revision, onRevisionsCompared } = this.#deps;
    const suspects = (this.#suspects ??= await this.#listUnmarked());
    const ahead: Backup[] = [];
    const passed: Backup[] = [];
    await forEachParallel<string>([[...suspects]], READS_AT_ONCE, (name) =>
      this.#reading(name, signal, async () => {
        const header = await readBackupHeader(place.read(name));
        const backup = { name, revision: header.revision, index: header.index };
        if (backup.revision <= revision) passed.push(backup);
        else if ((await this.#judge(backup, signal)) === 'newer') ahead.push(backup);
      }),
    );
    const newer = latestFirst(ahead);
    if (newer[0] !== undefined) await this.#pauseOnce(newer[0]);
    onRevisionsCompared();
    for await (const backup of this.#overtaken(latestFirst(passed), signal)) {
      await this.#pauseOnce(backup);
      newer.push(backup);
    }
    // The marks come after the pause, and the latest backup comes last. After a crash, the next leader pauses again and names that one.
    for (const { name } of newer.toReversed()) {
      await place.save(name + KEEP_SUFFIX, Readable.from([Buffer.from(KEEP_TEXT)]), signal);
      suspects.delete(name);
    }
    if (this.#doubt !== undefined) await this.#forgetRemoved(suspects);
    if (this.#doubt !== undefined) throw new Error(this.#doubt);
  }

  /** The previous leader or a person may remove a backup after it was listed. The next leader would not wait for it either. */
  async #forgetRemoved(suspects: Set<string>): Promise<void> {
    const names = new Set(await this.#deps.place.list());
    const left = this.#earlierNames.filter((name) => names.has(name));
    // A directory also looks empty while a person mounts it again.
    if (left.length === 0) return;
    this.#earlierNames = left;
    for (const name of suspects) if (!names.has(name)) suspects.delete(name);
  }

  /** Normally reads only the first backup, which is the latest: a catalog that contains it contains the earlier ones too. */
  async *#overtaken(backups: readonly Backup[], signal: AbortSignal): AsyncGenerator<Backup> {
    for (const [at, backup] of backups.entries()) {
      const verdict = await this.#reading(backup.name, signal, () => this.#judge(backup, signal));
      if (verdict === 'newer') yield backup;
      if (verdict === 'contained') {
        for (const { name } of backups.slice(at)) this.#suspects?.delete(name);
        return;
      }
    }
  }

  async #pauseOnce(backup: Backup): Promise<void> {
    if (this.#hasPaused) return;
    const { place, logger, pausePurges, revision } = this.#deps;
    const reason = pauseReason(backup, revision);
    await pausePurges(reason);
    this.#hasPaused = true;
    logger.error(
      { event: 'backup.newer', place: place.description, ...backup },
      `purges are paused: ${reason}`,
    );
  }

  async #listUnmarked(): Promise<Set<string>> {
    const { place, clusterId, clusterUid } = this.#deps;
    if (clusterUid === undefined) return new Set();
    const names = await place.list();
    // The names differ first in their times.
    this.#earlierNames = scheduledBackupsOf(clusterId, names).toSorted();
    return new Set(this.#earlierNames.filter((name) => !names.includes(name + KEEP_SUFFIX)));
  }

  /** Reads the whole backup. A foreign one belongs to another cluster with this name. */
  async #judge(backup: Backup, signal: AbortSignal): Promise<'foreign' | 'newer' | 'contained'> {
    const { place, clusterUid, revision, catalog } = this.#deps;
    const verifier = new BackupVerifier({ mayBeNewer: true });
    const end = await endOfHistory(decodeBackup(place.read(backup.name), backup.name, verifier), signal);
    if (readClusterUid(verifier.catalog) !== clusterUid) {
      this.#suspects?.delete(backup.name);
      return 'foreign';
    }
    if (backup.revision > revision) return 'newer';
    return end.some((record) => lacksRecord(catalog(), record)) ? 'newer' : 'contained';
  }

  /** Undefined: the backup is damaged, or cannot be read now. */
  async #reading<T>(name: string, signal: AbortSignal, read: () => Promise<T>): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      if (signal.aborted || isUnrecoverable(error)) throw error;
      // The pruner keeps and reports an older backup that is damaged. The latest one may have been the only evidence.
      if (error instanceof DecodeError && name !== this.#earlierNames.at(-1)) this.#suspects?.delete(name);
      else this.#reportUnreadable(name, error);
      return undefined;
    }
  }

  #reportUnreadable(name: string, error: unknown): void {
    const isKnown = this.#unreadable.has(name);
    this.#unreadable.set(name, errorText(error));
    if (isKnown) return;
    const { place, logger } = this.#deps;
    logger.warn(
      { event: 'backup.kept', place: place.description, name, cause: errorText(error) },
      'a backup cannot be read, so it is unknown whether it is newer than the catalog; it is not removed',
    );
  }
}

function latestFirst(backups: readonly Backup[]): Backup[] {
  return backups.toSorted((a, b) => b.revision - a.revision || b.index - a.index);
}

function pauseReason({ name, revision }: Backup, catalogRevision: number): string {
  const evidence =
    revision > catalogRevision
      ? `revision ${revision}, but the catalog had only reached ${catalogRevision}`
      : 'a change that the catalog lacks';
  return `a disk was probably restored from an older copy, because the backup ${name} has ${evidence}`;
}
