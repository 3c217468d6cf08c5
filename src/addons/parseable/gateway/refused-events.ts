/**
 * The streams whose clients get 503 until a purge ends. They keep their events meanwhile, and no buffer lasts for ever. The session
 * therefore reports a long wait, and the leader raises an alarm. Pure: the monotonic time is an argument.
 */
import { keepNewest } from '../../../shared/bounded-map.js';
import { REPORTED_STREAMS_MAX, type ReportedEvent } from '../../../shared/vocabulary/late-events.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { StreamKey } from '../stream-key.js';
import type { StreamStates } from './stream-states.js';

/** A healthy purge takes about six minutes. */
const REPORT_AFTER_MS = 15 * MINUTE_MS;
/** A client that has not tried again for this long has stopped. */
const STOPPED_AFTER_MS = 5 * MINUTE_MS;

interface Wait {
  readonly stream: StreamKey;
  readonly firstMs: number;
  readonly latestMs: number;
}

export class RefusedEvents {
  readonly #states: Pick<StreamStates, 'get'>;
  /** By the revision of a delete. */
  readonly #waits = new Map<number, Wait>();

  constructor(states: Pick<StreamStates, 'get'>) {
    this.#states = states;
  }

  /** Call it only for a sender whom Parseable permits to send events. */
  note(stream: StreamKey, nowMs: number): void {
    const revision = this.#states.get(stream)?.tombstoneRevision;
    if (revision === undefined) return;
    this.#waits.set(revision, {
      stream,
      firstMs: this.#waits.get(revision)?.firstMs ?? nowMs,
      latestMs: nowMs,
    });
    keepNewest(this.#waits, REPORTED_STREAMS_MAX);
  }

  report(nowMs: number): readonly ReportedEvent[] {
    const events: ReportedEvent[] = [];
    for (const [revision, { stream, firstMs, latestMs }] of this.#waits) {
      const known = this.#states.get(stream);
      const agoMs = Math.floor(nowMs - latestMs);
      const refusedForMs = Math.floor(latestMs - firstMs);
      if (known?.tombstoneRevision !== revision || known.state === 'PURGED' || agoMs > STOPPED_AFTER_MS)
        this.#waits.delete(revision);
      else if (refusedForMs >= REPORT_AFTER_MS)
        events.push({ incarnation: known.incarnation, agoMs, refusedForMs });
    }
    return events;
  }
}
