/**
 * P10: after each backup, the leader raises the catalog's generation, and leaves a generation file (`Witness`) beside the backup:
 *
 *   .BACKUP.UID.GENERATION.REVISION.witness
 *
 * A generation file with our uid that is ahead of the catalog proves a rollback, and a listing is enough to see it. The generation
 * rises only after a listing, so a catalog that was rolled back cannot overtake the evidence. The revision counts too, because the last
 * backup before a stop may find no majority. Only a leader checks, because a follower may simply lag.
 *
 * A running clone of the disks leaves the same evidence. The leader cannot tell that from being a resumed VM snapshot itself.
 */
import { Readable } from 'node:stream';
import { hasFeature } from '../catalog/cluster/feature-level.js';
import { readGeneration } from '../catalog/cluster/generation.js';
import { readClusterUid } from '../catalog/cluster/identity.js';
import { markOutdated } from '../catalog/cluster/recovery.js';
import { readMeta } from '../catalog/queries.js';
import type { CatalogReader, Command } from '../catalog/types.js';
import type { ListedBackup } from '../node/monitoring/backup-comparison.js';
import { type Clock, delay } from '../shared/clock.js';
import { clearBackup } from '../shared/destruction-gate.js';
import { errorText } from '../shared/error-text.js';
import { isUnrecoverable } from '../shared/fatal.js';
import type { Logger } from '../shared/logger.js';
import { SharedRound } from '../shared/shared-round.js';
import { withTimeLimit } from '../shared/time-limit.js';
import {
  KEEP_SUFFIX,
  RECENT_SUFFIX,
  SUFFIX,
  type Witness,
  witnessesOf,
  witnessName,
} from './backup-names.js';
import type { BackupPlace } from './backup-place.js';
import { newerWithoutWitness } from './without-witness.js';

const KEEP_TEXT =
  'The backup with this name has changes that its cluster has lost. Sexton never removes it. When you no longer need it, remove the backup first, and then this file.\n';
const LOOK_AGAIN_MS = 1_000;
const RAISE_MS_MAX = 1_000;
/** After each backup. A backup location that retains its objects refuses every removal. */
const REMOVALS_MAX = 4;

export interface WitnessDeps {
  readonly place: BackupPlace;
  readonly clusterId: string;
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
  /** When the term began, or before this leader's latest backup. */
  #revision: number;
  #firstNames: ReadonlySet<string> | undefined;
  /** The backups that this leader has reported as newer. */
  readonly #newer = new Set<string>();
  /** Those of them that have no `.keep` yet, with the cause. */
  readonly #unprotected = new Map<string, string>();
  #namesake: Witness | undefined;
  #saved: string | undefined;
  #newest: ListedBackup | undefined;

  constructor(deps: WitnessDeps) {
    this.#deps = deps;
    this.#revision = readMeta(deps.catalog()).revision;
  }

  /** The generation file of another cluster with our name. It has appeared during this term, and is still there. */
  get namesake(): Witness | undefined {
    return this.#namesake;
  }

  /** The newest backup of this leader that a listing has shown. */
  get newest(): ListedBackup | undefined {
    return this.#newest;
  }

  /** Lists the backup location, and commits what that proves. The listing begins after the call. A failed write does not fail the check. */
  look(): Promise<readonly string[]> {
    return this.#looks.answer();
  }

  /** A rollback check for those that change the backup location or rely on its marks. It also rejects while a newer backup is not protected. */
  async list(signal = this.#deps.leading): Promise<readonly string[]> {
    const names = await this.look().catch((error: unknown) => {
      if (isUnrecoverable(error)) throw error;
      return delay(this.#deps.clock, LOOK_AGAIN_MS, signal).then(() => this.look());
    });
    const [unprotected] = this.#unprotected;
    if (unprotected !== undefined)
      throw new Error(`${unprotected[0]}${KEEP_SUFFIX} cannot be saved: ${unprotected[1]}`);
    return names;
  }

  /** Leaves the generation file of a saved backup. `revision`: of the catalog before the backup began. */
  async add(backup: string, revision: number, signal: AbortSignal): Promise<void> {
    const { place, catalog, clock, logger } = this.#deps;
    this.#saved = backup;
    const names = await this.list(signal);
    const [uid, before] = [readClusterUid(catalog()), readGeneration(catalog())];
    if (uid === undefined || before === undefined) return;
    // Until its resume, a catalog that was rolled back must not accuse the right one, to which the operator may still return.
    if (readMeta(catalog()).pausedByRestore && names.some((name) => name.endsWith(KEEP_SUFFIX))) return;
    if (!this.#latest(names, uid).some((each) => each.revision === revision && each.generation === before)) {
      const limit = { clock, limitMs: RAISE_MS_MAX, error: () => new Error('no majority has answered') };
      await withTimeLimit(limit, () => this.#raise(before + 1)).catch((error: unknown) => {
        if (isUnrecoverable(error)) throw error;
        logger.debug({ err: error }, 'the generation file repeats the generation');
      });
    }
    this.#revision = Math.max(this.#revision, revision);
    const witness = { backup, uid, generation: readGeneration(catalog()) ?? before, revision };
    await place.save(witnessName(witness), Readable.from([]), signal);
    await this.#removeEarlier(witness, names);
  }

  async #look(): Promise<readonly string[]> {
    const { place, clusterId, catalog, clock } = this.#deps;
    const names = await place.list(clusterId);
    if (this.#saved !== undefined && names.includes(this.#saved))
      this.#newest = { name: this.#saved, listedMs: clock.monotonicMs() };
    // The catalog is read after the listing, so it knows every generation file that this leader has written.
    const [uid, generation] = [readClusterUid(catalog()), readGeneration(catalog())];
    if (uid === undefined) return names;
    const latest = this.#latest(names, uid);
    let newer: readonly string[] = [];
    if (generation !== undefined && latest.length > 0)
      newer = latest.filter((each) => isAhead(each, generation, this.#revision)).map(({ backup }) => backup);
    else if (latest[0] !== undefined && isUnreported(latest[0], names)) newer = [latest[0].backup];
    else if (this.#firstNames === undefined)
      newer = await newerWithoutWitness(place, names, { clusterId, uid, revision: this.#revision });
    await this.#report(newer);
    const first = (this.#firstNames ??= new Set(names));
    this.#namesake = [SUFFIX, RECENT_SUFFIX]
      .flatMap((suffix) => witnessesOf(clusterId, names, suffix))
      .find((each) => each.uid !== uid && !first.has(witnessName(each)));
    const marks = await this.#protect();
    // This puts the generation files behind the catalog. Another rollback takes it back, and they count again.
    if (this.#unprotected.size === 0 && (newer.length > 0 || generation === undefined))
      await this.#raise(Math.max(0, ...latest.map((each) => each.generation)) + 2);
    return [...names, ...marks];
  }

  /** Our latest generation file of each kind of backups, the one with more changes first. */
  #latest(names: readonly string[], uid: string): readonly Witness[] {
    return [SUFFIX, RECENT_SUFFIX]
      .flatMap(
        (suffix) =>
          witnessesOf(this.#deps.clusterId, names, suffix).findLast((each) => each.uid === uid) ?? [],
      )
      .sort((a, b) => b.revision - a.revision);
  }

  async #report(newer: readonly string[]): Promise<void> {
    const { place, propose, logger } = this.#deps;
    const name = newer.find((each) => !this.#newer.has(each));
    if (name === undefined) return;
    const reason = `the backup ${name} has changes that the catalog lacks. If a disk or a VM was restored from an older copy, restore that backup. If instead a clone of this cluster has run with the same --backup-to, restore nothing: stop the clone, and keep production's catalog (docs/operating/backup.md#a-clone-of-the-cluster)`;
    await propose(markOutdated(reason));
    logger.error({ event: 'backup.newer', place: place.description, name }, `purges are paused: ${reason}`);
    for (const each of newer) {
      this.#newer.add(each);
      this.#unprotected.set(each, 'it has not been tried yet');
    }
  }

  /** Returns the names of the marks that it has saved. */
  async #protect(): Promise<readonly string[]> {
    const { place, leading } = this.#deps;
    const marks = [];
    for (const backup of this.#unprotected.keys()) {
      try {
        await place.save(backup + KEEP_SUFFIX, Readable.from([Buffer.from(KEEP_TEXT)]), leading);
        this.#unprotected.delete(backup);
        marks.push(backup + KEEP_SUFFIX);
      } catch (error) {
        if (isUnrecoverable(error)) throw error;
        this.#unprotected.set(backup, errorText(error));
      }
    }
    return marks;
  }

  async #raise(generation: number): Promise<void> {
    const { catalog, propose } = this.#deps;
    if (hasFeature(catalog(), 'raiseGeneration')) await propose({ kind: 'raiseGeneration', generation });
  }

  /** Each kind of backups keeps one generation file. Only a leader removes the others. */
  async #removeEarlier(witness: Witness, names: readonly string[]): Promise<void> {
    const { place, clusterId, logger, leading } = this.#deps;
    const suffix = witness.backup.endsWith(RECENT_SUFFIX) ? RECENT_SUFFIX : SUFFIX;
    const earlier = witnessesOf(clusterId, names, suffix)
      .filter(({ uid }) => uid === witness.uid)
      .map(witnessName)
      .filter((name) => name !== witnessName(witness));
    const facts = { backupUid: witness.uid, clusterUid: witness.uid, newerCount: 1, keepCount: 1 };
    for (const name of earlier.slice(0, REMOVALS_MAX)) {
      const clearance = clearBackup({ ...facts, name, isClusterPaused: false });
      if (typeof clearance === 'string' || leading.aborted) continue;
      await place.remove(clearance).catch((error: unknown) => {
        if (isUnrecoverable(error)) throw error;
        // The next leader tries again.
        if (leading.aborted) return;
        const fields = { place: place.description, name, cause: errorText(error) };
        logger.warn({ event: 'backup.kept', ...fields }, 'an old generation file cannot be removed');
      });
    }
  }
}

/** For a catalog without a generation, which is older than every generation file. An older version may already have dealt with that rollback. */
function isUnreported({ backup }: Witness, names: readonly string[]): boolean {
  return names.includes(backup) && !names.includes(backup + KEEP_SUFFIX);
}

/** The revision also decides one generation back, because a rolled-back log may hold a raise that the other history has dropped. */
function isAhead(witness: Witness, generation: number, revision: number): boolean {
  const lead = witness.generation - generation;
  return lead > 0 || (lead >= -1 && witness.revision > revision);
}
