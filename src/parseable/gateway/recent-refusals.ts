/** The deleted streams for which the gateway has recently refused events. Pure: the monotonic time is an argument. */
import { REFUSAL_SHOWN_MS, REFUSED_STREAMS_MAX, type RefusedEvents } from '../../shared/refused-events.js';

export class RecentRefusals {
  /** By incarnation. */
  readonly #lastMs = new Map<number, number>();

  /** A stream that does not fit is noted with a later event, when another one has fallen silent. */
  note(incarnation: number, nowMs: number): void {
    if (this.#lastMs.size < REFUSED_STREAMS_MAX || this.#lastMs.has(incarnation))
      this.#lastMs.set(incarnation, nowMs);
  }

  report(nowMs: number): readonly RefusedEvents[] {
    for (const [incarnation, lastMs] of this.#lastMs)
      if (nowMs - lastMs >= REFUSAL_SHOWN_MS) this.#lastMs.delete(incarnation);
    return Array.from(this.#lastMs, ([incarnation, lastMs]) => ({
      incarnation,
      agoMs: Math.round(nowMs - lastMs),
    }));
  }
}
