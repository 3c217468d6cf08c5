/**
 * Estimates how many objects of one stream are left to delete. A bucket does not report how much it holds. Therefore the
 * estimate uses only what the listing has shown, and names its basis:
 *
 *   atLeast   the listing is still running: the objects listed and not yet deleted
 *   folders   the folders of the stream are known. The estimate uses the average number of objects in the folders that have been
 *             listed. It is good if the folders are alike, as day folders are
 *   listed    the listing has ended: the objects listed and not yet deleted. Exact, unless a writer is still active
 *
 * It is for display only; no decision depends on it. A new leader starts a new estimate.
 */
import type { PurgeEstimate } from '../purge-status.js';

export class RemainderEstimate {
  #listing: 'notBegun' | 'running' | 'ended' = 'notBegun';
  #found = 0;
  #deleted = 0;
  /** Objects in the ranges that were listed to their end, and the fraction of all objects that these ranges should have. */
  #inRanges = 0;
  #share = 0;
  /** Objects in ranges without a share. */
  #besides = 0;

  /** A pass begins: it lists again what the pass before left. */
  passBegan(): void {
    this.#listing = 'running';
    this.#found = 0;
    this.#deleted = 0;
    this.#inRanges = 0;
    this.#share = 0;
    this.#besides = 0;
  }

  /** A range was listed to its end. `share`: see `KeyRange.share`. */
  rangeListed(share: number, objects: number): void {
    this.#share += share;
    if (share > 0) this.#inRanges += objects;
    else this.#besides += objects;
  }

  /** Objects are about to be deleted. */
  saw(objects: number): void {
    this.#found += objects;
  }

  /** The total that this pass has deleted. */
  deleted(objects: number): void {
    this.#deleted = objects;
  }

  /** The listing has shown everything. */
  listingEnded(): void {
    this.#listing = 'ended';
  }

  /** Undefined before the first listing. */
  current(): PurgeEstimate | undefined {
    if (this.#listing === 'notBegun') return undefined;
    const listedLeft = Math.max(0, this.#found - this.#deleted);
    if (this.#listing === 'ended') return { basis: 'listed', objectsLeft: listedLeft };
    if (this.#share === 0) return { basis: 'atLeast', objectsLeft: listedLeft };
    const total = this.#besides + this.#inRanges / this.#share;
    return { basis: 'folders', objectsLeft: Math.max(listedLeft, Math.round(total - this.#deleted)) };
  }
}
