/**
 * Counts the consecutive attempts at each stream that made no progress: everything was deleted, and then the same keys or
 * new keys of a writer were listed. Only the leader keeps the counts, and their number is bounded: after a failover, or when
 * there are too many such streams, a count starts again at zero.
 */
import type { Incarnation } from '../../catalog/types.js';
import { keepNewest } from '../../../shared/bounded-map.js';

const STREAMS_MAX = 1_024;

export class NoProgressCounter {
  readonly #tries = new Map<Incarnation, number>();

  /** Call it when an attempt has failed. Returns the number of consecutive attempts without progress, this one included. */
  ended(incarnation: Incarnation, noProgress: boolean): number {
    const tries = noProgress ? (this.#tries.get(incarnation) ?? 0) + 1 : 0;
    this.#tries.delete(incarnation);
    if (tries === 0) return 0;
    this.#tries.set(incarnation, tries);
    keepNewest(this.#tries, STREAMS_MAX);
    return tries;
  }
}
