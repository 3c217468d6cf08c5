/**
 * The deleted streams for which a node has accepted events through this gateway. The last look sees such events in the bucket only
 * after their upload, so the session reports them. Pure: the monotonic time is an argument.
 */
import { keepNewest } from '../../shared/bounded-map.js';
import { LATE_STREAMS_MAX, type LateEvent } from '../../shared/late-events.js';
import type { StreamKey } from '../stream-key.js';
import type { StreamStates } from './stream-states.js';

/** The largest age that fits into a report: 49 days. */
const AGO_MS_MAX = 2 ** 32 - 1;

export class LateEvents {
  readonly #states: Pick<StreamStates, 'get'>;
  /** By incarnation. The oldest comes first, and is dropped first: the bucket is most likely to show its events. */
  readonly #latest = new Map<number, { readonly stream: StreamKey; readonly atMs: number }>();

  constructor(states: Pick<StreamStates, 'get'>) {
    this.#states = states;
  }

  /** Call it for all accepted events. Returns the age of the stream's previous late event: Infinity for the first, 0 if it is not DELETED. */
  note(stream: StreamKey, nowMs: number): number {
    const known = this.#states.get(stream);
    if (known?.state !== 'DELETED') return 0;
    const previousMs = this.#latest.get(known.incarnation)?.atMs ?? -Infinity;
    this.#latest.delete(known.incarnation);
    this.#latest.set(known.incarnation, { stream, atMs: nowMs });
    keepNewest(this.#latest, LATE_STREAMS_MAX);
    return nowMs - previousMs;
  }

  report(nowMs: number): readonly LateEvent[] {
    for (const [incarnation, { stream, atMs }] of this.#latest) {
      const known = this.#states.get(stream);
      const isDeleted = known?.state === 'DELETED' && known.incarnation === incarnation;
      if (!isDeleted || nowMs - atMs > AGO_MS_MAX) this.#latest.delete(incarnation);
    }
    return Array.from(this.#latest, ([incarnation, { atMs }]) => ({
      incarnation,
      agoMs: Math.round(nowMs - atMs),
    }));
  }
}
