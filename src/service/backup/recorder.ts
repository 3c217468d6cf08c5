/**
 * P10: the leader records each change in the backup location, so that a rollback is noticed (`witnesses.ts`). One round is
 *
 *   list  --->  commit a higher generation  --->  save its generation file
 *
 * The file names the protections that no backup has yet. Such a file stays until a later file of this leader repeats it, or until a
 * backup outside a recovery has it all. A new leader therefore reads no file, and those of a lost history outlast the recovery.
 */
import { Readable } from 'node:stream';
import { readGeneration } from '../catalog/cluster/generation.js';
import { readClusterUid } from '../catalog/cluster/identity.js';
import { recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import { readMeta } from '../catalog/queries.js';
import { sleep } from '../../shared/clock.js';
import { WakeUp } from '../../shared/condition.js';
import { clearBackup } from '../gate/destruction-gate.js';
import { errorText } from '../../shared/error-text.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import { SharedRound } from '../../shared/shared-round.js';
import { type Witness, witnessesOf, witnessName } from './backup-names.js';
import type { ChangeRecord } from './change-record.js';
import { encodeProtections } from './protections.js';
import type { WitnessDeps, Witnesses } from './witnesses.js';

/** Between the rounds for which no caller waits. Each costs about four requests. */
const PAUSE_MS = 5_000;
const RETRY_MS = 1_000;
/** A file with this many protections is not repeated, so that a round uploads little. */
const PROTECTIONS_REPEATED_MAX = 100;
/** In one pass. A backup location that retains its objects refuses every removal. */
const REFUSALS_MAX = 4;

export interface RecorderDeps extends Omit<WitnessDeps, 'term' | 'propose'> {
  readonly witnesses: Pick<Witnesses, 'list' | 'raiseAbove'>;
  readonly changes: ChangeRecord;
  /** Resolves when the leader may write to the place. */
  readonly maySave: Promise<unknown>;
}

/** A saved generation file. */
export interface Recorded {
  readonly name: string;
  readonly generation: number;
  /** Of the {@link ChangeRecord}, when its round began. */
  readonly sequence: number;
  readonly isInRecovery: boolean;
}

/** One instance serves one term of one leader. */
export class Recorder {
  readonly #deps: RecorderDeps;
  readonly #rounds = new SharedRound(() => this.#begin());
  #running: { readonly sequence: number; readonly round: Promise<Recorded | undefined> } | undefined;
  #latest: Recorded | undefined;
  /** The protections up to this sequence are in files that are not repeated. */
  #closedSequence = 0;
  /** The latest file, if the next one repeats it. */
  #open: string | undefined;
  /** The files that a later one has repeated. */
  #repeated = new Set<string>();
  /** A backup has everything that the files up to this generation name. */
  #backedUpGeneration = 0;
  /** Our files in the latest listing, without those that were removed since. */
  #listed: readonly Witness[] = [];
  readonly #mayRemove: WakeUp;
  /** An outage is logged once. */
  #hasFailed = false;

  constructor(deps: RecorderDeps) {
    this.#deps = deps;
    this.#mayRemove = new WakeUp(deps.clock);
  }

  /** False also for a new leader, because the previous one may have ended between a change and its file. */
  get isCurrent(): boolean {
    return this.#latest?.sequence === this.#deps.changes.sequence;
  }

  /** Why this catalog leaves no files. */
  get obstacle(): string | undefined {
    const catalog = this.#deps.catalog();
    // An outdated catalog must not accuse the right one, to which the operator may still return.
    if (readMeta(catalog).pausedByRestore) return "the recovery waits for 'sexton purge resume --all'";
    if (readClusterUid(catalog) === undefined) return 'the cluster has no uid yet';
    return undefined;
  }

  /** Once this resolves, a rollback to any state before the call is noticed. Undefined: there is an {@link obstacle}. */
  record(): Promise<Recorded | undefined> {
    const running = this.#running;
    return running?.sequence === this.#deps.changes.sequence ? running.round : this.#rounds.answer();
  }

  /** A backup that began after that round is complete. `names`: a listing since. */
  backedUp({ generation, sequence, isInRecovery }: Recorded, names: readonly string[]): void {
    if (isInRecovery) return;
    this.#deps.changes.forgetUpTo(sequence);
    this.#backedUpGeneration = Math.max(this.#backedUpGeneration, generation);
    this.#removeLater(names);
  }

  /** Records the changes for which no caller waits. Ends with the term. Rejects only to end the process. */
  async recordChanges(): Promise<void> {
    const { place, changes, clock, logger, leading } = this.#deps;
    for (;;) {
      await changes.changed.until(() => !this.isCurrent, { clock, signal: leading });
      if (leading.aborted) return;
      let recorded;
      try {
        recorded = await this.record();
        this.#hasFailed = false;
      } catch (error) {
        if (isUnrecoverable(error)) throw error;
        const fields = { event: 'backup.failed', place: place.description, cause: errorText(error) } as const;
        if (!this.#hasFailed && !leading.aborted)
          logger.warn(fields, 'the latest changes are not recorded yet');
        this.#hasFailed = true;
      }
      await sleep(clock, recorded === undefined ? RETRY_MS : PAUSE_MS, leading);
    }
  }

  #begin(): Promise<Recorded | undefined> {
    // This comes before the listing. A VM snapshot from the middle of a round would otherwise repeat a generation with less in it.
    const { sequence } = this.#deps.changes;
    const round = this.#round(sequence).finally(() => (this.#running = undefined));
    this.#running = { sequence, round };
    return round;
  }

  async #round(sequence: number): Promise<Recorded | undefined> {
    const { place, clusterId, catalog, witnesses, changes, maySave, clock, leading } = this.#deps;
    const protections = changes.after(this.#closedSequence);
    await maySave;
    if (this.obstacle !== undefined) return undefined;
    const names = await witnesses.list();
    const uid = readClusterUid(catalog());
    if (uid === undefined || readMeta(catalog()).pausedByRestore) return undefined;
    if (this.#latest?.sequence === sequence && names.includes(this.#latest.name)) return this.#latest;

    const meta = readMeta(catalog());
    const generation = await witnesses.raiseAbove(readGeneration(catalog()) ?? 0);
    const hasProtections = protections.length > 0;
    const name = witnessName({ clusterId, uid, generation, hasProtections }, clock.wallMs());
    const content = hasProtections ? [encodeProtections({ bucketId: meta.bucketId, protections })] : [];
    await place.save(name, Readable.from(content), leading);

    if (this.#open !== undefined) this.#repeated.add(this.#open);
    const isClosed = protections.length >= PROTECTIONS_REPEATED_MAX;
    if (isClosed) this.#closedSequence = sequence;
    this.#open = isClosed ? undefined : name;
    this.#latest = { name, generation, sequence, isInRecovery: recoveryPhaseOf(meta) !== 'none' };
    this.#repeated = this.#repeated.intersection(new Set(names));
    this.#removeLater(names);
    return this.#latest;
  }

  #removeLater(names: readonly string[]): void {
    const { clusterId, catalog } = this.#deps;
    const uid = readClusterUid(catalog());
    this.#listed = witnessesOf(clusterId, names).filter((each) => each.uid === uid);
    this.#mayRemove.notify();
  }

  #isNeedless({ name, generation, hasProtections }: Witness): boolean {
    if (generation >= (this.#latest?.generation ?? 0)) return false;
    return !hasProtections || generation <= this.#backedUpGeneration || this.#repeated.has(name);
  }

  /** No caller waits for a removal. Ends like {@link recordChanges}. */
  async removeOld(): Promise<void> {
    const { place, logger, leading } = this.#deps;
    let removed = new Set<string>();
    let wasRefused = false;
    while (!leading.aborted) {
      await this.#mayRemove.wait(Infinity, leading);
      removed = removed.intersection(new Set(this.#listed.map(({ name }) => name)));
      let refusals = 0;
      for (const { name, uid } of this.#listed.filter((each) => this.#isNeedless(each))) {
        const facts = {
          backupUid: uid,
          clusterUid: uid,
          newerCount: 1,
          keepCount: 1,
          isClusterPaused: false,
        };
        const clearance = clearBackup({ ...facts, name });
        if (typeof clearance === 'string' || removed.has(name)) continue;
        try {
          await place.remove(clearance);
          removed.add(name);
        } catch (error) {
          if (isUnrecoverable(error)) throw error;
          // The next leader tries again.
          if (leading.aborted) return;
          const fields = { place: place.description, name, cause: errorText(error) };
          if (!wasRefused)
            logger.warn({ event: 'backup.kept', ...fields }, 'an old generation file cannot be removed');
          wasRefused = true;
          if (++refusals === REFUSALS_MAX) break;
        }
      }
      wasRefused = refusals > 0;
    }
  }
}
