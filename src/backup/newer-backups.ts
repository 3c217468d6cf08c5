/**
 * Finds backups of this cluster that are newer than its log. They exist if the disk of the only member, or the disks of all members,
 * were restored from an older copy. The catalog may then have lost an undelete or a hold, and such a backup may be the only record.
 *
 * Only a new leader looks, because a follower may simply lag. A backup contains only committed changes, and a new leader has all
 * that earlier leaders committed. A backup with a higher revision than the leader began with therefore proves a loss, unless a
 * later leader has made it. In that case this leader is deposed, and cannot commit the pause. `sexton restore` never causes a
 * pause here, because a restored cluster has a new uid.
 */
import { Readable } from 'node:stream';
import { readClusterUid } from '../catalog/cluster/identity.js';
import { DecodeError } from '../shared/binary.js';
import { errorText } from '../shared/error-text.js';
import { isUnrecoverable } from '../shared/fatal.js';
import type { Logger } from '../shared/logger.js';
import { forEachParallel } from '../shared/parallel.js';
import { decodeBackup, readBackupHeader } from './backup-file.js';
import { KEEP_SUFFIX, scheduledBackupsOf } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';
import { BackupVerifier } from './backup-verifier.js';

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
  /** Commits that the catalog is outdated. Rejects if this node no longer leads. */
  readonly pausePurges: (reason: string) => Promise<unknown>;
  readonly logger: Logger;
}

/** One instance serves one term of one leader. */
export class NewerBackups {
  readonly #deps: NewerBackupsDeps;
  /** The earlier backups that are not known to be harmless. Undefined: the place has not been listed yet. */
  #suspects: Set<string> | undefined;
  readonly #unreadable = new Set<string>();
  #hasPaused = false;
  #running: Promise<void> | undefined;

  constructor(deps: NewerBackupsDeps) {
    this.#deps = deps;
  }

  /** Must succeed before this leader saves a backup. Each call tries again to read the backups that could not be read before. */
  check(signal: AbortSignal): Promise<void> {
    this.#running ??= this.#check(signal).finally(() => (this.#running = undefined));
    return this.#running;
  }

  /** Whether a backup must be neither removed nor replaced. `names`: a listing of the place. */
  keeps(name: string, names: readonly string[]): boolean {
    return (this.#suspects?.has(name) ?? true) || names.includes(name + KEEP_SUFFIX);
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { place, logger, pausePurges } = this.#deps;
    const suspects = (this.#suspects ??= await this.#listUnmarked());
    const newer: { readonly name: string; readonly revision: number }[] = [];
    await forEachParallel<string>([[...suspects]], READS_AT_ONCE, async (name) => {
      try {
        const revision = await this.#revisionIfNewer(name, signal);
        if (revision === undefined) suspects.delete(name);
        else newer.push({ name, revision });
      } catch (error) {
        if (signal.aborted || isUnrecoverable(error)) throw error;
        // The pruner keeps and reports a damaged backup.
        if (error instanceof DecodeError) suspects.delete(name);
        else this.#reportUnreadable(name, error);
      }
    });
    const [newest] = newer.toSorted((a, b) => b.revision - a.revision);
    if (newest === undefined) return;
    if (!this.#hasPaused) {
      const reason = pauseReason(newest.name, newest.revision, this.#deps.revision);
      await pausePurges(reason);
      this.#hasPaused = true;
      logger.error(
        { event: 'backup.newer', place: place.description, ...newest },
        `purges are paused: ${reason}`,
      );
    }
    // The marks come after the pause. After a crash in between, the next leader pauses again.
    for (const { name } of newer) {
      await place.save(name + KEEP_SUFFIX, Readable.from([Buffer.from(KEEP_TEXT)]), signal);
      suspects.delete(name);
    }
  }

  async #listUnmarked(): Promise<Set<string>> {
    const { place, clusterId, clusterUid } = this.#deps;
    if (clusterUid === undefined) return new Set();
    const names = await place.list();
    return new Set(
      scheduledBackupsOf(clusterId, names).filter((name) => !names.includes(name + KEEP_SUFFIX)),
    );
  }

  /** Normally reads only the header. Undefined: the backup is not newer, or belongs to another cluster with this name. */
  async #revisionIfNewer(name: string, signal: AbortSignal): Promise<number | undefined> {
    const { place, clusterUid, revision } = this.#deps;
    const header = await readBackupHeader(place.read(name));
    if (header.revision <= revision) return undefined;
    const verifier = new BackupVerifier({ mayBeNewer: true });
    for await (const _records of decodeBackup(place.read(name), name, verifier)) signal.throwIfAborted();
    return readClusterUid(verifier.catalog) === clusterUid ? header.revision : undefined;
  }

  #reportUnreadable(name: string, error: unknown): void {
    if (this.#unreadable.has(name)) return;
    this.#unreadable.add(name);
    const { place, logger } = this.#deps;
    logger.warn(
      { event: 'backup.kept', place: place.description, name, cause: errorText(error) },
      'a backup cannot be read, so it is unknown whether it is newer than the catalog; it is not removed',
    );
  }
}

function pauseReason(name: string, backupRevision: number, revision: number): string {
  return `a disk was probably restored from an older copy, because the backup ${name} has revision ${backupRevision}, but the catalog had only reached ${revision}`;
}
