/**
 * P10: the rollback check's look at the backup location. The leader raises the catalog's generation, and then leaves a generation file
 * (`Witness`) there (`recorder.ts`). A file with our uid and a higher generation than the catalog's proves a rollback.
 *
 * - A file is saved only after its generation is committed, so a healthy catalog is never behind.
 * - The generation rises only after a listing, so a catalog that was rolled back cannot overtake the evidence.
 * - No name is used twice and only lower generations are removed, so a deposed leader cannot destroy evidence.
 *
 * Only a leader checks, because a follower may simply lag. A running clone of the disks leaves the same evidence. The leader cannot
 * tell that from being a resumed VM snapshot itself.
 */
import { Readable } from 'node:stream';
import { readGeneration } from '../catalog/cluster/generation.js';
import { readClusterUid } from '../catalog/cluster/identity.js';
import { markOutdated, recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import { readMeta } from '../catalog/queries.js';
import type { CatalogReader, Command } from '../catalog/types.js';
import type { ListedBackup } from '../node/monitoring/backup-comparison.js';
import { type Clock, delay } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import type { Logger } from '../../shared/logger.js';
import { SharedRound } from '../../shared/shared-round.js';
import { KEEP_SUFFIX, scheduledBackupsOf, type Witness, witnessesOf } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';
import { readBackup } from './read-backup.js';

const KEEP_TEXT =
  'The backup with this name has changes that its cluster has lost. Sexton never removes it. When you no longer need it, remove the backup first, and then this file.\n';
const LOOK_AGAIN_MS = 1_000;

export interface WitnessDeps {
  readonly place: BackupPlace;
  readonly clusterId: string;
  readonly term: number;
  readonly catalog: () => CatalogReader;
  /** Rejects if this node no longer leads. A deposed leader therefore cannot report its successor's generation file. */
  readonly propose: (command: Command) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leading: AbortSignal;
}

/** One instance serves one term of one leader. */
export class Witnesses {
  readonly #deps: WitnessDeps;
  readonly #looks = new SharedRound(() => this.#look());
  readonly #firstRevision: number;
  #firstNames: ReadonlySet<string> | undefined;
  /** The generation file that this leader has reported. */
  #reported: string | undefined;
  /** Why a newer backup may have no `.keep` yet. */
  #unprotected: string | undefined;
  #namesake: Witness | undefined;
  #saved: string | undefined;
  #newest: ListedBackup | undefined;

  constructor(deps: WitnessDeps) {
    this.#deps = deps;
    this.#firstRevision = readMeta(deps.catalog()).revision;
  }

  /** The generation file of another cluster with our name. It has appeared during this term, and is still there. */
  get namesake(): Witness | undefined {
    return this.#namesake;
  }

  /** The newest backup of this leader that a listing has shown. */
  get newest(): ListedBackup | undefined {
    return this.#newest;
  }

  /** This leader has saved a backup. */
  saved(name: string): void {
    this.#saved = name;
  }

  /** Lists the backup location, and commits what that proves. The listing begins after the call. A failed write does not fail the check. */
  look(): Promise<readonly string[]> {
    return this.#looks.answer();
  }

  /** A rollback check for those that change the backup location or rely on its marks. It also rejects while a newer backup is not protected. */
  async list(): Promise<readonly string[]> {
    const names = await this.look().catch((error: unknown) => {
      if (isUnrecoverable(error)) throw error;
      return delay(this.#deps.clock, LOOK_AGAIN_MS, this.#deps.leading).then(() => this.look());
    });
    if (this.#unprotected !== undefined)
      throw new Error(`a newer backup cannot be protected: ${this.#unprotected}`);
    return names;
  }

  /**
   * Commits a generation above `below`, and resolves to it. Call it only after a listing. The step is the term, because a rolled-back
   * log may hold a raise that a later leader has dropped. That leader's own raise is then higher.
   */
  async raiseAbove(below: number): Promise<number> {
    const generation = below + this.#deps.term;
    await this.#deps.propose({ kind: 'raiseGeneration', generation });
    return generation;
  }

  async #look(): Promise<readonly string[]> {
    const { place, clusterId, catalog, clock } = this.#deps;
    const names = await place.list(clusterId);
    if (this.#saved !== undefined && names.includes(this.#saved))
      this.#newest = { name: this.#saved, listedMs: clock.monotonicMs() };
    // The catalog is read after the listing, so it knows every generation that this leader has saved.
    const [uid, generation = 0] = [readClusterUid(catalog()), readGeneration(catalog())];
    if (uid === undefined) return names;
    const witnesses = witnessesOf(clusterId, names);
    const first = (this.#firstNames ??= new Set(names));
    this.#namesake = witnesses.find((each) => each.uid !== uid && !first.has(each.name));
    const ahead = witnesses.filter((each) => each.uid === uid && this.#isAhead(each, generation));
    const latest = ahead.at(-1);
    if (latest === undefined) {
      this.#unprotected = undefined;
      return names;
    }
    await this.#report(latest);
    let marks;
    try {
      marks = await this.#protect(await this.#lostBackups(ahead, generation, names));
    } catch (error) {
      if (isUnrecoverable(error)) throw error;
      this.#unprotected = errorText(error);
      return names;
    }
    this.#unprotected = undefined;
    // This puts the files behind the catalog, also by the rule for those of 2.0.0. Another rollback takes it back, and they count again.
    await this.raiseAbove(Math.max(generation, latest.generation) + 1);
    return [...names, ...marks];
  }

  /** When 2.0.0 found no majority at a stop, it repeated the generation. Only the revision in its file then shows the loss. */
  #isAhead({ generation, follows }: Witness, own: number): boolean {
    return generation > own || (generation >= own - 1 && (follows?.revision ?? 0) > this.#firstRevision);
  }

  async #report({ name, time }: Witness): Promise<void> {
    const { place, propose, logger } = this.#deps;
    if (name === this.#reported) return;
    const reason = `the backup location shows changes up to ${time} that the catalog lacks. If a disk or a VM was restored from an older copy, restore a backup only if 'sexton status' calls it newer. Otherwise keep this catalog, and begin at docs/operating/backup.md#3-adopt-the-lost-streams. If instead a clone of this cluster has run with the same --backup-to, restore nothing: stop the clone, and keep production's catalog (docs/operating/backup.md#a-clone-of-the-cluster)`;
    await propose(markOutdated(reason));
    logger.error({ event: 'backup.newer', place: place.description, name }, `purges are paused: ${reason}`);
    this.#reported = name;
  }

  /** The latest backup of the lost generations. If a recovery was open in it, also the latest one without. There may be none. */
  async #lostBackups(
    ahead: readonly Witness[],
    own: number,
    names: readonly string[],
  ): Promise<ReadonlySet<string>> {
    const { place, clusterId, leading } = this.#deps;
    const lost = new Set(ahead.flatMap(({ follows }) => follows?.backup ?? []));
    const latest = ahead.at(-1);
    if (latest === undefined || latest.follows !== undefined) return lost;
    let isLatest = true;
    for (const name of scheduledBackupsOf(clusterId, names).toSorted().toReversed()) {
      const backup = await readBackup(place, name, leading);
      if (backup === undefined || readClusterUid(backup) !== latest.uid) continue;
      const generation = readGeneration(backup) ?? 0;
      // An outdated catalog has saved it before its resume.
      if (generation > latest.generation) continue;
      if (generation <= own) break;
      const isHealthy = recoveryPhaseOf(readMeta(backup)) === 'none';
      if (isLatest || isHealthy) lost.add(name);
      if (isHealthy) break;
      isLatest = false;
    }
    return lost;
  }

  /** Returns the names of the marks. */
  async #protect(backups: ReadonlySet<string>): Promise<readonly string[]> {
    const { place, leading } = this.#deps;
    const marks = [...backups].map((name) => name + KEEP_SUFFIX);
    for (const mark of marks) await place.save(mark, Readable.from([Buffer.from(KEEP_TEXT)]), leading);
    return marks;
  }
}
