/**
 * The keys of each stream that the store confirmed as deleted in the last pass of an attempt. If the next attempt lists
 * them again, it does not count them again. Only the leader keeps them, and their number is bounded: after a failover
 * such keys are counted once more.
 */
import type { Incarnation } from '../../catalog/types.js';
import { KeySample } from './key-sample.js';
import type { Part } from './listed-key.js';

const STREAMS_MAX = 1_024;
/** A working store leaves few confirmed keys in place. */
const KEYS_MAX = 256;

export type ConfirmedByPart = ReadonlyMap<Part, KeySample>;

export class ConfirmedKeys {
  readonly #streams = new Map<Incarnation, ConfirmedByPart>();

  of(incarnation: Incarnation): ConfirmedByPart {
    return this.#streams.get(incarnation) ?? new Map();
  }

  /** Called when an attempt has ended. */
  keep(incarnation: Incarnation, confirmed: ConfirmedByPart): void {
    this.#streams.delete(incarnation);
    const few = [...confirmed].filter(([, { size }]) => size > 0 && size <= KEYS_MAX);
    if (few.length === 0) return;
    this.#streams.set(incarnation, new Map(few));
    for (const oldest of this.#streams.keys()) {
      if (this.#streams.size <= STREAMS_MAX) break;
      this.#streams.delete(oldest);
    }
  }
}
