/**
 * What the sessions of gateways report about the events of deleted streams.
 *
 * - P14: acknowledged events without a record keep their stream DELETED, until the leader has recorded them.
 * - Events that have been refused for long raise an alarm.
 */
import { readStreamByIncarnation } from '../../catalog/queries.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { Incarnation, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import { asIncarnation } from '../../../shared/ids.js';
import { stillInUseText } from '../../../shared/vocabulary/late-events.js';
import { qualifiedName, quoted, streamWord } from '../../../shared/text.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { AlarmView } from '../api/alarm.js';
import type { SessionReport } from '../api/session-api.js';
import { durationText, some } from '../leader/alarm-text.js';
import type { NodeWatchDeps, Objection } from '../leader/node-watch.js';

/** The oldest is dropped first: the bucket is most likely to show its events. */
const UNRECORDED_MAX = 1_000;
/** A gateway that records nothing itself reports every few seconds. Only an event that is this much later gets another record. */
const RECORD_EVERY_MS = MINUTE_MS;

interface Unrecorded {
  readonly sessionId: SessionId;
  readonly tombstoneRevision: number;
  /** Wall clock. */
  readonly latestTimeMs: number;
}

export class ReportedEvents {
  readonly #deps: Pick<NodeWatchDeps, 'storage' | 'clock' | 'propose'>;
  readonly #unrecorded = new Map<Incarnation, Unrecorded>();
  /** From the last report of each open session that has any. */
  readonly #refused = new Map<SessionId, readonly { stream: StreamRecord; refusedForMs: number }[]>();

  constructor(deps: Pick<NodeWatchDeps, 'storage' | 'clock' | 'propose'>) {
    this.#deps = deps;
  }

  /** `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined): void {
    if (record?.state !== 'OPEN') this.#refused.delete(id);
  }

  heard({ id: sessionId, scope }: SessionRecord, { refusedEvents = [] }: SessionReport): void {
    const refused = [];
    for (const { incarnation, agoMs, refusedForMs = 0 } of refusedEvents) {
      const stream = this.#stream(asIncarnation(incarnation));
      if (stream?.tombstoneRevision === undefined || !isInScope(scope, stream)) continue;
      if (refusedForMs > 0) refused.push({ stream, refusedForMs });
      else {
        const { tombstoneRevision } = stream;
        const latestTimeMs = Math.floor(this.#deps.clock.wallMs()) - agoMs;
        this.#unrecorded.set(stream.incarnation, { sessionId, tombstoneRevision, latestTimeMs });
      }
    }
    keepNewest(this.#unrecorded, UNRECORDED_MAX);
    if (refused.length > 0) this.#refused.set(sessionId, refused);
    else this.#refused.delete(sessionId);
  }

  objectionTo(stream: StreamRecord): Objection | undefined {
    const events = this.#unrecorded.get(stream.incarnation);
    if (events !== undefined && lacksRecord(stream, events))
      return { id: events.sessionId, problem: inUseText(stream, events) };
    return undefined;
  }

  /** Rejects like any proposal. */
  async record(): Promise<void> {
    const { clock, propose } = this.#deps;
    for (const [incarnation, events] of this.#unrecorded) {
      const stream = this.#stream(incarnation);
      if (stream === undefined || !lacksRecord(stream, events)) this.#unrecorded.delete(incarnation);
      else {
        const { tenant, name } = stream;
        const { tombstoneRevision, latestTimeMs } = events;
        const ageMs = Math.max(0, Math.floor(clock.wallMs()) - latestTimeMs);
        const target = { tenant, name, incarnation, tombstoneRevision };
        const { ok } = await propose({ kind: 'recordLateEvents', ...target, ageMs, sender: '' });
        if (ok && this.#unrecorded.get(incarnation) === events) this.#unrecorded.delete(incarnation);
      }
    }
  }

  alarms(): readonly AlarmView[] {
    // The longest wait comes last, and replaces those at other gateways.
    const waits = [...this.#refused.values()].flat().sort((a, b) => a.refusedForMs - b.refusedForMs);
    const longest = [...new Map(waits.map((wait) => [wait.stream.incarnation, wait])).values()];
    const [first] = longest;
    if (first === undefined) return [];
    const streams = longest.map(
      (wait) => `${qualifiedName(wait.stream)} for ${durationText(wait.refusedForMs)}`,
    );
    const message =
      `a gateway has refused the events of ${some(streams, ', of ')}. Shippers keep them until their buffers are full, and then stall. ` +
      `The next stream of the name gets them when the purge has ended: \`sexton purge list ${quoted(streamWord(first.stream))}\` shows what it waits for. ` +
      'If the stream should not return, stop its shippers';
    return [
      alarm(
        'CLIENTS_STILL_SENDING',
        message,
        longest.map(({ stream }) => stream.incarnation),
      ),
    ];
  }

  #stream(incarnation: Incarnation): StreamRecord | undefined {
    return readStreamByIncarnation(this.#deps.storage.catalog, incarnation);
  }
}

function lacksRecord(stream: StreamRecord, { tombstoneRevision, latestTimeMs }: Unrecorded): boolean {
  const { state, purge, lateEvents } = stream;
  if (state !== 'DELETED' || stream.tombstoneRevision !== tombstoneRevision || purge.discardNewWrites)
    return false;
  return lateEvents === undefined || latestTimeMs > lateEvents.latestTimeMs + RECORD_EVERY_MS;
}

function inUseText(stream: StreamRecord, { latestTimeMs }: Unrecorded): string {
  return `it ${stillInUseText(stream, { latestTimeMs, sender: '' })}`;
}

function alarm(kind: AlarmView['kind'], message: string, subjects: readonly Incarnation[]): AlarmView {
  return { kind, memberId: undefined, message, raisedMs: undefined, subjects };
}
