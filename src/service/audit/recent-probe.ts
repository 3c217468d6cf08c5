/** Lets adoptions in quick succession share one probe of the store, because a probe costs more than the listing of a small stream. */
import type { ReadCapabilities } from '../objectstore/object-store.js';
import { leaseClock, type Clock } from '../../shared/clock.js';

const AGE_MS_MAX = 10_000;

export class RecentProbe {
  /** A jump of the wall clock ends the result too, because it contains the offset of the store's clock. */
  readonly #nowMs: () => number;
  #last: { readonly capabilities: ReadCapabilities; readonly atMs: number } | undefined;

  constructor(clock: Clock) {
    this.#nowMs = leaseClock(clock);
  }

  /** The last result if it is recent, or else that of `probe`. */
  async orElse(probe: () => Promise<ReadCapabilities>): Promise<ReadCapabilities> {
    const atMs = this.#nowMs();
    if (this.#last === undefined || atMs - this.#last.atMs > AGE_MS_MAX)
      this.#last = { capabilities: await probe(), atMs };
    return this.#last.capabilities;
  }
}
