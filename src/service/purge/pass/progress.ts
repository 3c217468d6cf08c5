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
import { type PurgeTotals, totalsOf } from '../../catalog/purges/totals.js';
import { Rate } from '../../objectstore/pacing/rate.js';
import { addCounts } from '../../objectstore/store-numbers.js';
import type { Clock } from '../../../shared/clock.js';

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
  readonly #totals: Record<keyof PurgeTotals, number>;
  /** Objects and uploads together. */
  #committedRemovals: number;
  #committedMs: number;
  readonly #objectRate: Rate;
  readonly #byteRate: Rate;

  constructor(
    committed: PurgeTotals,
    clock: Clock,
    options: { readonly intervalMs: number; readonly everyObjects: number },
  ) {
    this.#clock = clock;
    this.#intervalMs = options.intervalMs;
    this.#everyObjects = options.everyObjects;
    this.#totals = totalsOf(committed);
    this.#atStart = this.removals;
    this.#committedRemovals = this.#atStart;
    this.#startedMs = clock.monotonicMs();
    this.#committedMs = this.#startedMs;
    this.#objectRate = new Rate(clock);
    this.#byteRate = new Rate(clock);
  }

  /** A copy of the totals at this moment. */
  get totals(): PurgeTotals {
    return { ...this.#totals };
  }

  /** Objects and uploads together. If this has not changed, a commit would contain nothing new. */
  get removals(): number {
    return this.#totals.objectsDeleted + this.#totals.uploadsAborted;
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
    const totals = this.#totals;
    if (areVersions) totals.versionsDeleted = addCounts(totals.versionsDeleted, objects);
    totals.objectsDeleted = addCounts(totals.objectsDeleted, objects);
    totals.bytesDeleted = addCounts(totals.bytesDeleted, bytes);
    this.#objectRate.add(objects);
    this.#byteRate.add(bytes);
  }

  addUpload(): void {
    this.#totals.uploadsAborted++;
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
