/**
 * Removes the scheduled backups that this cluster no longer needs. A cluster that has lost its volumes, or was restored, has the
 * same name as the one before it, and the backups of that one may be the only copy. Therefore each backup is read before it is
 * removed, and the gate allows the removal only if the backup has the uid of this cluster (P13).
 */
import { readClusterUid } from '../catalog/cluster/identity.js';
import { type Clearance, clearBackup } from '../gate/destruction-gate.js';
import { errorText } from '../../shared/error-text.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import type { Logger } from '../../shared/logger.js';
import type { BackupPlace } from './backup-place.js';
import { readBackup } from './read-backup.js';

/** In one round. A backup location that retains its objects refuses every removal, and each costs a read. */
const REFUSALS_MAX = 4;

export interface PruneDeps {
  readonly place: BackupPlace;
  /** Older ones are removed. */
  readonly keepCount: number;
  /** Undefined: not assigned yet. */
  readonly clusterUid: () => string | undefined;
  readonly isPaused: () => Promise<boolean>;
  readonly logger: Logger;
}

interface Contents {
  /** Undefined: the backup has none, or is damaged. */
  readonly uid: string | undefined;
  readonly isDamaged: boolean;
}

/** The result of {@link BackupPruner.makeRoom}. */
export interface Room {
  readonly removedCount: number;
  /** Without those that are known to be damaged or another cluster's. */
  readonly keptCount: number;
  readonly isPaused: boolean;
}

export class BackupPruner {
  readonly #deps: PruneDeps;
  /** Backups of other clusters, and damaged ones. They are read and reported once. */
  #foreign = new Map<string, Contents>();

  constructor(deps: PruneDeps) {
    this.#deps = deps;
  }

  /**
   * Like {@link prune}, for a location that refuses a new backup. No new backup replaces the removed ones. Only those that prove intact
   * and this cluster's therefore count as kept.
   */
  async makeRoom(names: readonly string[], signal: AbortSignal): Promise<Room> {
    const { keepCount, clusterUid } = this.#deps;
    const isPaused = await this.#deps.isPaused();
    const unread = this.#own(names);
    const intact: string[] = [];
    const hasSurplus = (): boolean => unread.length + intact.length > keepCount;
    const uid = clusterUid();
    if (isPaused || uid === undefined) return { removedCount: 0, keptCount: unread.length, isPaused };
    for (const name of unread.toReversed()) {
      if (intact.length === keepCount || !hasSurplus()) break;
      unread.pop();
      const read = await this.#read(name, signal);
      if (read?.uid === uid) intact.unshift(name);
      else if (read !== undefined) {
        this.#foreign.set(name, read);
        this.#report();
      }
    }
    const removedCount = await this.#removeOldest([...unread, ...intact], signal);
    return { removedCount, keptCount: this.#own(names).length - removedCount, isPaused };
  }

  /** `names`: the scheduled backups under this cluster's name, oldest first. The last one has just been saved. */
  async prune(names: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#removeOldest(this.#own(names), signal);
  }

  #own(names: readonly string[]): string[] {
    this.#foreign = new Map([...this.#foreign].filter(([name]) => names.includes(name)));
    return names.filter((name) => !this.#foreign.has(name));
  }

  /** Resolves to the number of removed backups. */
  async #removeOldest(own: readonly string[], signal: AbortSignal): Promise<number> {
    const { keepCount, clusterUid, isPaused } = this.#deps;
    const kept = new Map<string, Contents>();
    let removedCount = 0;
    let refusals = 0;
    for (const [at, name] of own.slice(0, Math.max(0, own.length - keepCount)).entries()) {
      const read = await this.#read(name, signal);
      if (read === undefined) continue;
      const clearance = clearBackup({
        name,
        backupUid: read.uid,
        clusterUid: clusterUid(),
        newerCount: own.length - at - 1,
        keepCount,
        isClusterPaused: await isPaused(),
      });
      signal.throwIfAborted();
      if (clearance === 'paused') break;
      if (typeof clearance === 'string') kept.set(name, read);
      else if (await this.#remove(clearance, signal)) removedCount++;
      else if (++refusals === REFUSALS_MAX) break;
    }
    // Without a uid of its own, the cluster must ask again later.
    if (kept.size === 0 || clusterUid() === undefined) return removedCount;
    // The newest backups of a lost cluster are among those that were not due for removal.
    for (const name of own.slice(-keepCount)) {
      const read = await this.#read(name, signal);
      if (read !== undefined && read.uid !== clusterUid()) kept.set(name, read);
    }
    for (const [name, contents] of kept) this.#foreign.set(name, contents);
    this.#report();
    return removedCount;
  }

  /** False: the backup location has refused. That does not fail a backup. */
  async #remove(clearance: Clearance<'prune'>, signal: AbortSignal): Promise<boolean> {
    const { place, logger } = this.#deps;
    try {
      await place.remove(clearance);
      return true;
    } catch (error) {
      if (signal.aborted || isUnrecoverable(error)) throw error;
      logger.warn(
        { event: 'backup.kept', place: place.description, name: clearance.scope, cause: errorText(error) },
        'an old backup cannot be removed',
      );
      return false;
    }
  }

  #report(): void {
    const { place, logger } = this.#deps;
    logger.warn(
      { event: 'backup.kept', place: place.description, count: this.#foreign.size },
      this.#foreign.values().every(({ isDamaged }) => isDamaged)
        ? 'found damaged backups; they are never removed'
        : 'found backups of another cluster with this name; they are never removed. ' +
            "If this cluster has lost its data, 'sexton backup list' shows the backup to restore",
    );
  }

  /** Undefined: the backup cannot be read now. One such backup must not stop the removal of the others. */
  async #read(name: string, signal: AbortSignal): Promise<Contents | undefined> {
    const { place, logger } = this.#deps;
    try {
      const backup = await readBackup(place, name, signal);
      return { uid: backup && readClusterUid(backup), isDamaged: backup === undefined };
    } catch (error) {
      if (signal.aborted || isUnrecoverable(error)) throw error;
      logger.warn(
        { event: 'backup.kept', place: place.description, name, cause: errorText(error) },
        'an old backup cannot be read, and is therefore not removed',
      );
      return undefined;
    }
  }
}
