/**
 * What the sessions of gateways report about the events of deleted streams.
 *
 * - P14: acknowledged events without a record keep their stream DELETED. The leader records them as soon as the feature level allows
 *   it. Until then it pauses the purge, because that outlasts a restart, and every version obeys it.
 * - The upgrade itself loses the reports if it restarts the leader and the gateways together. Streams that were deleted earlier then wait
 *   until the bucket shows their last events.
 * - Events that have been refused for long raise an alarm.
 */
import { hasFeature } from '../../catalog/cluster/feature-level.js';
import { decodePurgeQueueKey, purgeQueueRange } from '../../catalog/keys.js';
import { readStreamByIncarnation } from '../../catalog/queries.js';
import { readAbsences } from '../../catalog/sessions/absences.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { Command, Incarnation, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import { keepNewest } from '../../shared/bounded-map.js';
import { asIncarnation } from '../../shared/ids.js';
import { stillInUseText } from '../../shared/late-events.js';
import { qualifiedName, quoted, streamWord } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import type { AlarmView } from '../api/alarm.js';
import type { SessionReport } from '../api/session-api.js';
import { durationText, NAMED_MAX, some } from '../leader/alarm-text.js';
import type { NodeWatchDeps, Objection } from '../leader/node-watch.js';

/** The oldest is dropped first: the bucket is most likely to show its events. */
const UNRECORDED_MAX = 1_000;
/** A gateway that records nothing itself reports every few seconds. Only an event that is this much later gets another record. */
const RECORD_EVERY_MS = MINUTE_MS;
/** Parseable uploads its events within about two minutes. */
const UPLOADED_AFTER_MS = 5 * MINUTE_MS;
/** For an objection that no session has made. */
const NO_SESSION = 0;
/** It is stored, and identifies the pause that stands for a report until a record replaces it. */
const PAUSE_REASON = 'it has received events since its delete, and a purge would remove those too';

interface Unrecorded {
  readonly sessionId: SessionId;
  readonly tombstoneRevision: number;
  /** Wall clock. */
  readonly latestTimeMs: number;
}

export class ReportedEvents {
  readonly #deps: Pick<NodeWatchDeps, 'storage' | 'clock' | 'propose'>;
  /** The beginning of this leader's term. */
  readonly #since: { readonly monotonicMs: number; readonly wallMs: number };
  readonly #unrecorded = new Map<Incarnation, Unrecorded>();
  /** From the last report of each open session that has any. */
  readonly #refused = new Map<SessionId, readonly { stream: StreamRecord; refusedForMs: number }[]>();
  #hasReadPauses = false;

  constructor(deps: Pick<NodeWatchDeps, 'storage' | 'clock' | 'propose'>) {
    this.#deps = deps;
    this.#since = { monotonicMs: deps.clock.monotonicMs(), wallMs: deps.clock.wallMs() };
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
    if (!this.#mayHaveLostReport(stream)) return undefined;
    const problem =
      'waits for up to 5 min until the bucket shows the events from before the upgrade or the restart';
    return { id: NO_SESSION, problem };
  }

  #mayHaveLostReport({ deleteTimeMs = Infinity, purge }: StreamRecord): boolean {
    const { storage, clock } = this.#deps;
    return (
      clock.monotonicMs() < this.#since.monotonicMs + UPLOADED_AFTER_MS &&
      deleteTimeMs < this.#since.wallMs &&
      !purge.discardNewWrites &&
      !hasFeature(storage.catalog, 'recordLateEvents') &&
      readAbsences(storage.catalog).gateway !== 'NONE'
    );
  }

  /** Rejects like any proposal. */
  async record(): Promise<void> {
    const { storage, clock, propose } = this.#deps;
    if (!this.#hasReadPauses && readAbsences(storage.catalog).gateway !== 'NONE') await this.#readPauses();
    for (const [incarnation, events] of this.#unrecorded) {
      const stream = this.#stream(incarnation);
      if (stream === undefined || !lacksRecord(stream, events)) this.#unrecorded.delete(incarnation);
      else if (hasFeature(storage.catalog, 'recordLateEvents')) {
        const { tenant, name } = stream;
        const { tombstoneRevision, latestTimeMs } = events;
        const ageMs = Math.max(0, Math.floor(clock.wallMs()) - latestTimeMs);
        const target = { tenant, name, incarnation, tombstoneRevision };
        const { ok } = await propose({ kind: 'recordLateEvents', ...target, ageMs, sender: '' });
        if (ok && this.#unrecorded.get(incarnation) === events) this.#unrecorded.delete(incarnation);
      } else if (!stream.purge.paused) await propose(pause(stream, true));
      const now = this.#stream(incarnation);
      // A discard does not end the pause, because a person's later pause is not stored beside it.
      if (now?.lateEvents !== undefined && now.purge.pause?.reason === PAUSE_REASON)
        await propose(pause(now, false));
    }
  }

  /** Takes over the reports that an earlier leader has stored as pauses. */
  async #readPauses(): Promise<void> {
    for await (const [key] of this.#deps.storage.iterateCatalog(purgeQueueRange())) {
      const { incarnation } = decodePurgeQueueKey(key);
      const { purge, tombstoneRevision = 0 } = this.#stream(incarnation) ?? {};
      if (purge?.pause?.reason !== PAUSE_REASON || this.#unrecorded.has(incarnation)) continue;
      this.#unrecorded.set(incarnation, {
        sessionId: NO_SESSION,
        tombstoneRevision,
        latestTimeMs: purge.pause.timeMs,
      });
    }
    this.#hasReadPauses = true;
  }

  alarms(): readonly AlarmView[] {
    return [...this.#blockedAlarms(), ...this.#refusalAlarms()];
  }

  /** With a record, the purger raises this alarm. */
  #blockedAlarms(): readonly AlarmView[] {
    if (hasFeature(this.#deps.storage.catalog, 'recordLateEvents')) return [];
    return Array.from(this.#unrecorded.entries().take(NAMED_MAX)).flatMap(([incarnation, events]) => {
      const stream = this.#stream(incarnation);
      if (stream === undefined || !lacksRecord(stream, events)) return [];
      const message = `stream ${qualifiedName(stream)} stays DELETED, and is not purged: ${inUseText(stream, events)}`;
      return alarm('PURGE_BLOCKED', message, [incarnation]);
    });
  }

  #refusalAlarms(): readonly AlarmView[] {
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

function pause({ tenant, name, incarnation }: StreamRecord, paused: boolean): Command {
  return {
    kind: 'setPurgePaused',
    tenant,
    name,
    incarnation,
    paused,
    ...(paused && { reason: PAUSE_REASON }),
  };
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
