/**
 * P12: the streams that this leader found created again below a purged prefix, without the catalog. The list is for status
 * and alarms; no decision depends on it. A new leader finds the streams again by its own sweeps.
 */
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import type { Clock } from '../../../shared/clock.js';
import { HOUR_MS } from '../../../shared/time-units.js';
import type { RecreatedStream } from '../purge-status.js';

/**
 * `adopt`: the new incarnation is added to the catalog as a separate stream. `alarm`: an operator decides. Neither deletes anything.
 */
export const RECREATED_POLICIES = ['adopt', 'alarm'] as const;
export type RecreatedPolicy = (typeof RECREATED_POLICIES)[number];

const STREAMS_MAX = 1_024;
/** How long an adopted stream is still shown. */
const ADOPTED_SHOWN_MS = HOUR_MS;

interface Noticed {
  readonly stream: RecreatedStream;
  /** Monotonic. */
  readonly untilMs: number;
}

export class RecreatedStreams {
  readonly #clock: Clock;
  readonly #noticed = new Map<Incarnation, Noticed>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  adopted(purged: StreamRecord, createdTimeMs: number, adoptedAs: Incarnation): void {
    const untilMs = this.#clock.monotonicMs() + ADOPTED_SHOWN_MS;
    this.#note(purged, { createdTimeMs, adoptedAs, obstacle: undefined }, untilMs);
  }

  /** The new incarnation is neither deleted nor in the catalog. `createdTimeMs` undefined: its metadata has no time. */
  held(purged: StreamRecord, createdTimeMs: number | undefined, obstacle: string): void {
    this.#note(purged, { createdTimeMs, adoptedAs: undefined, obstacle }, Infinity);
  }

  /** A later sweep found the prefix empty or reassigned. */
  settled(incarnation: Incarnation): void {
    if (this.#noticed.get(incarnation)?.stream.adoptedAs === undefined) this.#noticed.delete(incarnation);
  }

  list(): readonly RecreatedStream[] {
    const nowMs = this.#clock.monotonicMs();
    for (const [incarnation, { untilMs }] of this.#noticed) {
      if (untilMs <= nowMs) this.#noticed.delete(incarnation);
    }
    return Array.from(this.#noticed.values(), ({ stream }) => stream);
  }

  #note(
    { incarnation, tenant, name, prefix }: StreamRecord,
    what: Pick<RecreatedStream, 'createdTimeMs' | 'adoptedAs' | 'obstacle'>,
    untilMs: number,
  ): void {
    this.#noticed.delete(incarnation);
    this.#noticed.set(incarnation, { stream: { incarnation, tenant, name, prefix, ...what }, untilMs });
    keepNewest(this.#noticed, STREAMS_MAX);
  }
}
