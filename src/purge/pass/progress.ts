/**
 * Counts what a purge has removed, and decides when to commit the totals to the log.
 *
 * After a failover the totals continue from the committed record. They never shrink. They may be wrong by the batches in
 * flight at a failover: those were deleted but not committed, or the next leader counts them again when a store confirms
 * keys that are gone. A key that the store confirms but does not delete is counted once (`confirmed-keys.ts`). The totals
 * are for display and for the receipt; no decision depends on them.
 *
 * A commit is due every `progressIntervalMs` or `progressObjects`, never for each batch, and only if the totals changed.
 * The interval grows with the attempt, to 1/50 of its age. Therefore a failover loses the count of at most 1/50 of the
 * work, or of one second. A purge of a million objects needs some tens of log entries; one that takes days, a few hundred.
 */
import type { PurgeProgress } from '../../catalog/types.js';
import { addCounts } from '../../objectstore/store-numbers.js';
import type { Clock } from '../../shared/clock.js';
import { Rate } from '../../objectstore/pacing/rate.js';

/** The interval between two commits, as a fraction of the attempt's age. */
const INTERVAL_PER_AGE = 1 / 50;

export class ProgressCount {
  /** False once the store has left the fate of a key open, or has confirmed one key twice. */
  isExact = true;
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #everyObjects: number;
  readonly #startedMs: number;
  readonly #atStart: number;
  #objects: number;
  #versions: number;
  #bytes: number;
  #uploads: number;
  /** Objects and uploads together. */
  #committedRemovals: number;
  #committedMs: number;
  readonly #objectRate: Rate;
  readonly #byteRate: Rate;

  constructor(
    record: PurgeProgress,
    clock: Clock,
    options: { readonly intervalMs: number; readonly everyObjects: number },
  ) {
    this.#clock = clock;
    this.#intervalMs = options.intervalMs;
    this.#everyObjects = options.everyObjects;
    this.#objects = record.objectsDeleted;
    this.#versions = record.versionsDeleted ?? 0;
    this.#bytes = record.bytesDeleted;
    this.#uploads = record.uploadsAborted;
    this.#atStart = this.removals;
    this.#committedRemovals = this.#atStart;
    this.#startedMs = clock.monotonicMs();
    this.#committedMs = this.#startedMs;
    this.#objectRate = new Rate(clock);
    this.#byteRate = new Rate(clock);
  }

  get objects(): number {
    return this.#objects;
  }

  /** The part of {@link objects} that was deleted by version id. */
  get versions(): number {
    return this.#versions;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get uploads(): number {
    return this.#uploads;
  }

  /** Objects and uploads together. If this has not changed, a commit would contain nothing new. */
  get removals(): number {
    return this.#objects + this.#uploads;
  }

  /** Removed by this attempt alone. */
  get removalsThisTry(): number {
    return this.removals - this.#atStart;
  }

  get hasUncommitted(): boolean {
    return this.removals > this.#committedRemovals;
  }

  get commitIsDue(): boolean {
    const uncommitted = this.removals - this.#committedRemovals;
    if (uncommitted === 0) return false;
    if (uncommitted >= this.#everyObjects) return true;
    const nowMs = this.#clock.monotonicMs();
    const intervalMs = Math.max(this.#intervalMs, (nowMs - this.#startedMs) * INTERVAL_PER_AGE);
    return nowMs - this.#committedMs >= intervalMs;
  }

  add(objects: number, bytes: number, areVersions = false): void {
    if (objects === 0) return;
    if (areVersions) this.#versions = addCounts(this.#versions, objects);
    this.#objects = addCounts(this.#objects, objects);
    this.#bytes = addCounts(this.#bytes, bytes);
    this.#objectRate.add(objects);
    this.#byteRate.add(bytes);
  }

  addUpload(): void {
    this.#uploads++;
  }

  /** `removals`: the value at the time when the commit was proposed. */
  committed(removals: number): void {
    this.#committedRemovals = Math.max(this.#committedRemovals, removals);
    this.#committedMs = this.#clock.monotonicMs();
  }

  objectsPerSecond(): number {
    return this.#objectRate.perSecond();
  }

  bytesPerSecond(): number {
    return this.#byteRate.perSecond();
  }
}
