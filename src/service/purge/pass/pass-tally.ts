/**
 * Counts what one pass over a listing found and did, key by key (P6). The decisions are in `delete-part.ts`.
 */
import type { DeleteOutcome, ObjectStoreError } from '../../objectstore/object-store.js';
import { addCounts } from '../../objectstore/store-numbers.js';
import { isBlocking } from '../failure.js';
import { KeySample } from './key-sample.js';
import type { ListedKey } from './listed-key.js';

export interface KeyFailure {
  readonly key: string;
  readonly error: ObjectStoreError;
}

/** Number of keys that a message about the pass names. */
const EXAMPLES_MAX = 3;

export class PassTally {
  /** Listed keys that are older than the purge. They show whether a pass finds other keys than the one before. */
  readonly olderKeys = new KeySample();
  /** Keys that the store reported as deleted. */
  readonly confirmed = new KeySample();
  readonly examples: string[] = [];
  readonly #purgeBeganMs: number | undefined;
  readonly #confirmedBefore: KeySample | undefined;
  found = 0;
  foundBytes = 0;
  /** The store reported them as deleted. This proves nothing (P4). */
  deleted = 0;
  deletedBytes = 0;
  /** Not mentioned in the response: their state is unknown until the next listing. */
  unaccounted = 0;
  /** Keys that failed for a temporary reason. */
  failed = 0;
  firstFailure: KeyFailure | undefined;
  /** Keys that fail until an operator acts (P5). */
  blocked = 0;
  firstBlocked: KeyFailure | undefined;

  /** `purgeBeganMs`: by the store's clock. `confirmedBefore`: the keys that the pass before this one confirmed. */
  constructor(purgeBeganMs: number | undefined, confirmedBefore: KeySample | undefined) {
    this.#purgeBeganMs = purgeBeganMs;
    this.#confirmedBefore = confirmedBefore;
  }

  saw(batch: readonly ListedKey[]): void {
    for (const listed of batch) {
      if (this.#purgeBeganMs !== undefined && listed.writtenMs < this.#purgeBeganMs)
        this.olderKeys.add(listed.identity);
      if (this.examples.length < EXAMPLES_MAX) this.examples.push(listed.target.key);
    }
    this.found += batch.length;
    this.foundBytes = addCounts(this.foundBytes, totalBytes(batch));
  }

  /**
   * A pass that finds other keys than the one before has made progress, even if it finds as many: some stores end a listing
   * after a few keys and report it as complete. Only keys from before the purge count. Their number is finite; the number of
   * keys that an active writer adds is not.
   */
  isProgressOver(previous: PassTally): boolean {
    return this.found < previous.found || this.olderKeys.hasMoreThan(previous.olderKeys);
  }

  /** True: the store reports the key as deleted, and did not report it in the pass before. */
  answered(listed: ListedKey, outcome: DeleteOutcome): boolean {
    switch (outcome.kind) {
      case 'deleted': {
        const { identity } = listed;
        this.confirmed.add(identity);
        this.deleted++;
        this.deletedBytes = addCounts(this.deletedBytes, listed.sizeBytes);
        return this.#confirmedBefore?.has(identity) !== true;
      }
      case 'unaccounted':
        this.unaccounted++;
        return false;
      case 'failed': {
        const failure = { key: listed.target.key, error: outcome.error };
        if (isBlocking(outcome.error)) {
          this.blocked++;
          this.firstBlocked ??= failure;
        } else {
          this.failed++;
          this.firstFailure ??= failure;
        }
        return false;
      }
    }
  }

  /**
   * The unconfirmed keys of this pass that are gone nevertheless: at most as many unconfirmed keys remain as the next
   * pass found.
   */
  settledBy(next: PassTally): { readonly objects: number; readonly bytes: number } {
    const objects = Math.max(0, this.found - this.deleted - next.found);
    const bytes = Math.max(0, this.foundBytes - this.deletedBytes - next.foundBytes);
    return { objects, bytes: objects === 0 ? 0 : bytes };
  }
}

export function totalBytes(batch: readonly ListedKey[]): number {
  return batch.reduce((sum, { sizeBytes }) => addCounts(sum, sizeBytes), 0);
}
