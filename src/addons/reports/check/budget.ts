/**
 * The memory that all checks, repairs and scans of one process share.
 *
 * - Stored files are held from their download until they are parsed. Their bytes have one limit.
 * - The check of a stream holds the names of the files of one day, and the entries of the snapshots. Each check may hold a
 *   few. Only one check at a time may hold more: it takes the large place, and keeps it to its end.
 *
 * Nobody waits for the large place while holding bytes, so there is no deadlock.
 */
import { WeightedSemaphore } from '../../../shared/semaphore.js';
import type { MetadataParser } from './parse-file.js';

export interface BudgetLimits {
  readonly storedBytesMax: number;
  /** Without the large place: the listed files of a day, and the parsed content of the files in one folder. */
  readonly smallFilesMax: number;
  readonly smallResultBytesMax: number;
  /** The parsed content with it. */
  readonly largeResultBytesMax: number;
}

export const BUDGET_LIMITS: BudgetLimits = {
  storedBytesMax: 96 * 2 ** 20,
  smallFilesMax: 15_000,
  smallResultBytesMax: 3 * 2 ** 20,
  largeResultBytesMax: 64 * 2 ** 20,
};

export class CheckBudget {
  readonly parser: MetadataParser;
  readonly limits: BudgetLimits;
  readonly storedBytes: WeightedSemaphore;
  readonly largePlace = new WeightedSemaphore(1);

  constructor(parser: MetadataParser, limits: BudgetLimits = BUDGET_LIMITS) {
    this.parser = parser;
    this.limits = limits;
    this.storedBytes = new WeightedSemaphore(limits.storedBytesMax);
  }

  /** Runs the check of one stream. `isUrgent`: a person waits for it. */
  async withShare<T>(signal: AbortSignal, isUrgent: boolean, work: (share: Share) => Promise<T>): Promise<T> {
    const share = new Share(this, signal, isUrgent);
    try {
      return await work(share);
    } finally {
      share.shrink();
    }
  }
}

/** What the check of one stream holds. Its methods reject with the signal's reason. */
export class Share {
  readonly budget: CheckBudget;
  readonly signal: AbortSignal;
  readonly #isUrgent: boolean;
  #largePlace: Promise<() => void> | undefined;
  #isLarge = false;
  /** The bytes of results by key, for the folder that was read last. A check drops them before it turns to another day. */
  readonly #results = new Map<string, number>();
  #resultBytes = 0;
  #folder = '';

  constructor(budget: CheckBudget, signal: AbortSignal, isUrgent: boolean) {
    this.budget = budget;
    this.signal = signal;
    this.#isUrgent = isUrgent;
  }

  get isLarge(): boolean {
    return this.#isLarge;
  }

  /** Resolves when the check may hold so many listed files. */
  async holdFiles(count: number): Promise<void> {
    if (count > this.budget.limits.smallFilesMax) await this.enlarge();
  }

  /** The bytes that the parsed content of this file may have. */
  roomFor(key: string): number {
    const { smallResultBytesMax, largeResultBytesMax } = this.budget.limits;
    this.holdResult(key, 0);
    return (this.#isLarge ? largeResultBytesMax : smallResultBytesMax) - this.#resultBytes;
  }

  holdResult(key: string, sizeBytes: number): void {
    const folder = key.slice(0, key.lastIndexOf('/'));
    if (folder !== this.#folder) {
      this.#folder = folder;
      this.#results.clear();
      this.#resultBytes = 0;
    }
    this.#resultBytes += sizeBytes - (this.#results.get(key) ?? 0);
    this.#results.set(key, sizeBytes);
  }

  async enlarge(): Promise<void> {
    await (this.#largePlace ??= this.budget.largePlace.take(1, this.signal, this.#isUrgent));
    this.#isLarge = true;
  }

  /** Lends the large place to others during a wait for the caller, who may never read. */
  async aside(wait: () => Promise<void>): Promise<void> {
    const wasLarge = this.#isLarge;
    this.shrink();
    await wait();
    if (wasLarge) await this.enlarge();
  }

  shrink(): void {
    // A rejection is the signal's reason: nothing was taken, and `enlarge` has reported it.
    void this.#largePlace?.then(
      (giveBack) => giveBack(),
      () => undefined,
    );
    this.#largePlace = undefined;
    this.#isLarge = false;
  }
}
