/**
 * P14: has the catalog record the events for a DELETED stream, so that its purge asks a person.
 *
 * - The first event after a delete is forwarded only once it is recorded. No crash and no race with the point of no return can
 *   therefore leave an acknowledged event without a record.
 * - Later events do not wait. Every few seconds, a round records the latest one of each stream.
 * - The gateway may learn of a delete only after it has acknowledged events that followed it. A round then begins at once.
 * - The session reports acknowledged events until they are recorded, and the leader keeps their stream DELETED meanwhile.
 */
import type { SextonClient, Stream } from '../../../client/index.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import type { Clock } from '../../../shared/clock.js';
import { WakeUp } from '../../../shared/condition.js';
import { SextonError } from '../../../shared/errors.js';
import type { ReportedEvent } from '../../../shared/vocabulary/late-events.js';
import type { Logger } from '../../../shared/logger.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { keyOf, nameOf, type StreamKey } from '../stream-key.js';
import { catalogRefusal } from './catalog-calls.js';
import { retryLater, type Refusal } from './refusal.js';
import type { NameState } from './stream-states.js';

export interface LateEventsDeps {
  readonly guards: Pick<SextonClient['guards'], 'recordLateEvents'>;
  /** The last known state. */
  readonly stateOf: (stream: StreamKey) => NameState | undefined;
  readonly isStateKnown: () => boolean;
  /** The cluster's time was at least this at a monotonic time of the past. */
  readonly clusterTimeAt: (monotonicMs: number) => number;
  /** Gets the stream as the catalog had it after a record. */
  readonly onRecorded: (stream: Stream) => void;
  /** The session should report now. */
  readonly onUnrecorded: () => void;
  readonly namesMax: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A request with events. */
export interface Arrival {
  /** See sender.ts. Few requests ever need these words, and they cost a twentieth of a small request. */
  readonly sender: () => string;
  /** Monotonic. */
  readonly beganMs: number;
}

/** The pause between two rounds. */
const RECORD_EVERY_MS = 5_000;
/** A client waits for the first record, and some give up after 10 s. */
const RECORD_TIMEOUT_MS = 5_000;
/** An event of this age still shows that a stream is in use. */
const RECENT_MS = 5 * MINUTE_MS;
/** The largest age that fits into a report: 49 days. */
const AGO_MS_MAX = 2 ** 32 - 1;

export class LateEvents {
  readonly #deps: LateEventsDeps;
  /** The latest acknowledged request of each name, in any state. The oldest comes first. */
  readonly #latest = new Map<string, Arrival & { readonly stream: StreamKey }>();
  /** By the revision of a delete: when the latest recorded request began. */
  readonly #recordedMs = new Map<number, number>();
  /** By the revision of a delete: the streams for the report. */
  readonly #unrecorded = new Map<number, StreamKey>();
  /** By the revision of a delete. Concurrent requests share one record. */
  readonly #inFlight = new Map<number, Promise<Refusal | undefined>>();
  readonly #wakeUp: WakeUp;
  #loggedProblem: string | undefined;

  constructor(deps: LateEventsDeps) {
    this.#deps = deps;
    this.#wakeUp = new WakeUp(deps.clock);
  }

  /** Whether the catalog has a record of events after this delete. */
  isRecorded({ tombstoneRevision = 0 }: NameState): boolean {
    return this.#recordedMs.has(tombstoneRevision);
  }

  /** Call it only for a sender whom Parseable permits to send events. Undefined: decide about the request again. */
  record(stream: StreamKey, arrival: Arrival): Promise<Refusal | undefined> {
    const known = this.#deps.stateOf(stream);
    if (known?.state !== 'DELETED') return Promise.resolve(undefined);
    const { tombstoneRevision = 0 } = known;
    return this.#inFlight.getOrInsertComputed(tombstoneRevision, () =>
      this.#send(stream, known, arrival).finally(() => this.#inFlight.delete(tombstoneRevision)),
    );
  }

  /** A node has accepted the events. */
  accepted(stream: StreamKey, { sender, beganMs }: Arrival): void {
    const key = keyOf(stream);
    if (beganMs < (this.#latest.get(key)?.beganMs ?? -Infinity)) return;
    this.#latest.delete(key);
    this.#latest.set(key, { stream, sender, beganMs });
    keepNewest(this.#latest, this.#deps.namesMax);
    this.hurryIfMissed(key);
  }

  /** Begins a round if an acknowledged event has followed the stream's delete, and none is recorded. The grace period may be short. */
  hurryIfMissed(key: string): void {
    const latest = this.#latest.get(key);
    const known = latest && this.#deps.stateOf(latest.stream);
    if (latest === undefined || known?.state !== 'DELETED' || this.isRecorded(known)) return;
    if (!this.#lacksRecord(latest.stream, latest) || this.#unrecorded.has(known.tombstoneRevision ?? 0))
      return;
    this.#unrecorded.set(known.tombstoneRevision ?? 0, latest.stream);
    this.#deps.onUnrecorded();
    this.#wakeUp.notify();
  }

  /** For the session: the streams with acknowledged events that are not recorded. */
  unrecorded(): readonly ReportedEvent[] {
    const nowMs = this.#deps.clock.monotonicMs();
    const events: ReportedEvent[] = [];
    for (const [revision, stream] of this.#unrecorded) {
      const known = this.#deps.stateOf(stream);
      const beganMs = this.#latest.get(keyOf(stream))?.beganMs ?? nowMs;
      if (known?.tombstoneRevision !== revision || !awaitsDecision(known)) this.#unrecorded.delete(revision);
      else
        events.push({
          incarnation: known.incarnation,
          agoMs: Math.min(AGO_MS_MAX, Math.floor(nowMs - beganMs)),
        });
    }
    return events;
  }

  /** The latest request that this gateway has acknowledged for the name, unless that was minutes ago. */
  recent(stream: StreamKey): { readonly sender: string; readonly ageMs: number } | undefined {
    const latest = this.#latest.get(keyOf(stream));
    if (latest === undefined) return undefined;
    const ageMs = this.#deps.clock.monotonicMs() - latest.beganMs;
    return ageMs <= RECENT_MS ? { sender: latest.sender(), ageMs } : undefined;
  }

  /** Runs the rounds until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#wakeUp.wait(RECORD_EVERY_MS, signal);
      if (signal.aborted) return;
      await this.#round(signal);
    }
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { isStateKnown, clock } = this.#deps;
    // A busy name moves to the end of the map again and again.
    for (const key of Array.from(this.#latest.keys())) {
      if (signal.aborted || !isStateKnown()) return;
      const latest = this.#latest.get(key);
      if (latest === undefined) continue;
      if (this.#lacksRecord(latest.stream, latest)) await this.record(latest.stream, latest);
      else if (clock.monotonicMs() - latest.beganMs > RECENT_MS) this.#latest.delete(key);
    }
  }

  /** A request that began before the delete does not count. */
  #lacksRecord(stream: StreamKey, { beganMs }: Arrival): boolean {
    const known = this.#deps.stateOf(stream);
    if (known === undefined || !awaitsDecision(known)) return false;
    const { tombstoneRevision = 0 } = known;
    const recordedMs = this.#recordedMs.get(tombstoneRevision);
    if (recordedMs !== undefined) return beganMs > recordedMs;
    if (this.#unrecorded.has(tombstoneRevision)) return true;
    return this.#deps.clusterTimeAt(beganMs) > (known.deleteTimeMs ?? Infinity);
  }

  async #send(stream: StreamKey, known: NameState, arrival: Arrival): Promise<Refusal | undefined> {
    const { guards, onRecorded, namesMax, clock } = this.#deps;
    const { incarnation, tombstoneRevision = 0 } = known;
    const input = {
      ...stream,
      incarnation,
      tombstoneRevision,
      sender: arrival.sender(),
      ageMs: Math.floor(clock.monotonicMs() - arrival.beganMs),
    };
    let recorded: Stream;
    try {
      recorded = await guards.recordLateEvents(input, { timeoutMs: RECORD_TIMEOUT_MS });
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      this.#log(stream, error);
      const outcome = `stream ${nameOf(stream)} is deleted, and the catalog has not recorded its new events`;
      // Whatever the cause is, the client must keep its events.
      return { ...catalogRefusal(error, stream, outcome), status: 503, retryAfterMs: RECORD_EVERY_MS };
    }
    onRecorded(recorded);
    this.#loggedProblem = undefined;
    this.#unrecorded.delete(tombstoneRevision);
    this.#recordedMs.delete(tombstoneRevision);
    // The watch has not shown the discard yet. The record would not keep these events from the purge.
    if (recorded.purge?.discardNewWrites === true) {
      const error = `stream ${nameOf(stream)} is deleted, and its new events would be purged too`;
      return { ...retryLater('STREAM_DELETED', error), stream, state: 'DELETED' };
    }
    this.#recordedMs.set(tombstoneRevision, arrival.beganMs);
    keepNewest(this.#recordedMs, namesMax);
    return undefined;
  }

  /** Each retry of each shipper meets the same problem. */
  #log(stream: StreamKey, { reason, message }: SextonError): void {
    if (reason === this.#loggedProblem) return;
    this.#loggedProblem = reason;
    this.#deps.logger.warn(
      { stream: nameOf(stream), err: message },
      'cannot record the events of a deleted stream',
    );
  }
}

function awaitsDecision({ state, discardsNewWrites }: NameState): boolean {
  return state === 'DELETED' && discardsNewWrites !== true;
}
