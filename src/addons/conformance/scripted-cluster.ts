/**
 * The cluster that the client under test sees: streams, their events and its sessions, in memory. There is no consensus and
 * no purge. A scenario decides what happens.
 */
import { randomUUID } from 'node:crypto';
import type { Session } from '../../generated/sexton/v1/Session.js';
import type { Stream } from '../../generated/sexton/v1/Stream.js';
import type { StreamEvent } from '../../generated/sexton/v1/StreamEvent.js';
import { toDuration, toTimestamp } from '../../service/server/convert/time.js';
import { systemClock } from '../../shared/clock.js';
import { Condition } from '../../shared/condition.js';
import { SextonError } from '../../shared/errors.js';
import { TTL_MS, UPLOAD_DEADLINE_MS } from './timing.js';

/** A stream with the fields that every stream has. */
export type ScriptedStream = Stream & {
  readonly name: string;
  readonly incarnation: number;
  readonly prefix: string;
  readonly revision: number;
  readonly drainRevision: number;
};

type OpenedSession = Session & { readonly sessionId: string; readonly openedRevision: number };

type Event = StreamEvent & { readonly revision: number; readonly stream: ScriptedStream };

/** What a read is answered from. */
export interface Catalog {
  readonly revision: number;
  readonly streams: readonly ScriptedStream[];
}

export class ScriptedCluster implements Catalog {
  /** Writers are admitted after a restore, but get no answer that would let them discard data. */
  isRecovering = false;
  /** What local reads show. */
  local: Catalog = this;
  readonly uid = randomUUID().replaceAll('-', '');
  /** Notified with each new revision. */
  readonly changed = new Condition();
  readonly #incarnations = new Map<string, ScriptedStream>();
  readonly #sessions = new Map<string, OpenedSession>();
  readonly #sessionsByRequest = new Map<string, OpenedSession>();
  /** When each name was last changed, by the monotonic clock. */
  readonly #changedMs = new Map<string, number>();
  #events: Event[] = [];
  #revision: number;
  #oldestRevision: number;

  constructor(firstRevision: number) {
    this.#revision = firstRevision;
    this.#oldestRevision = firstRevision;
  }

  get revision(): number {
    return this.#revision;
  }

  get oldestRevision(): number {
    return this.#oldestRevision;
  }

  get sessionsOpened(): number {
    return this.#sessions.size;
  }

  // ---------------------------------------------------------------------------------------- streams

  /** Ordered by name and incarnation. */
  get streams(): readonly ScriptedStream[] {
    return [...this.#incarnations.values()].sort(
      (a, b) => Number(a.name > b.name) - Number(a.name < b.name) || a.incarnation - b.incarnation,
    );
  }

  streamAt(prefix: string): ScriptedStream | undefined {
    return this.#incarnations.get(prefix);
  }

  /** The incarnation that was created last. */
  stream(name: string): ScriptedStream | undefined {
    return this.streams.findLast((stream) => stream.name === name);
  }

  /** Undefined: the name is not ACTIVE. */
  activeSinceMs(name: string): number | undefined {
    return this.stream(name)?.state === 'STREAM_STATE_ACTIVE' ? this.#changedMs.get(name) : undefined;
  }

  create(name: string): ScriptedStream {
    const incarnation = this.#revision + 1;
    return this.#change('STREAM_EVENT_TYPE_CREATED', {
      tenant: '',
      name,
      incarnation,
      state: 'STREAM_STATE_ACTIVE',
      prefix: `${name}/${incarnation}/`,
      createTime: toTimestamp(Date.now()),
      revision: 0,
      drainRevision: 0,
    });
  }

  /** With a grace period that does not end. */
  tombstone(name: string): ScriptedStream {
    return this.#change('STREAM_EVENT_TYPE_DELETED', {
      ...this.#existing(name),
      state: 'STREAM_STATE_DELETED',
      tombstoneRevision: this.#revision + 1,
    });
  }

  undelete(name: string): void {
    const active = { ...this.#existing(name), state: 'STREAM_STATE_ACTIVE', tombstoneRevision: 0 } as const;
    this.#change('STREAM_EVENT_TYPE_UNDELETED', active);
  }

  /** Without a grace period: the purge begins to wait for sessions at once. Returns the revision for which it waits. */
  delete(name: string): number {
    const deleted = this.tombstone(name);
    const draining = {
      ...deleted,
      state: 'STREAM_STATE_PURGING',
      drainRevision: this.#revision + 1,
    } as const;
    return this.#change('STREAM_EVENT_TYPE_PURGE_STARTED', draining).drainRevision;
  }

  /** From now on local reads miss every change. */
  stallLocalReads(): void {
    this.local = { revision: this.revision, streams: this.streams };
  }

  /** From now on no watch can begin at an earlier revision than this one. */
  compact(): void {
    this.#events = [];
    this.#oldestRevision = this.#revision;
  }

  eventsAfter(revision: number): readonly Event[] {
    if (revision < this.#oldestRevision) {
      const text = `the events after revision ${revision} are no longer kept; list the streams, then watch`;
      throw new SextonError('REVISION_COMPACTED', text, {
        metadata: { oldest_revision: String(this.#oldestRevision) },
      });
    }
    return this.#events.filter((event) => event.revision > revision);
  }

  #existing(name: string): ScriptedStream {
    const stream = this.stream(name);
    if (stream === undefined) throw new Error(`there is no stream ${name}`);
    return stream;
  }

  #change(type: NonNullable<StreamEvent['type']>, stream: ScriptedStream): ScriptedStream {
    this.#revision += 1;
    const changed = { ...stream, revision: this.#revision, etag: String(this.#revision) };
    this.#incarnations.set(changed.prefix, changed);
    this.#changedMs.set(changed.name, systemClock.monotonicMs());
    this.#events.push({ type, revision: this.#revision, stream: changed });
    this.changed.notify();
    return changed;
  }

  // --------------------------------------------------------------------------------------- sessions

  /** Returns the same session for the same `requestId`. */
  openSession(nodeId: string, requestId: string | undefined): OpenedSession {
    const known = requestId === undefined ? undefined : this.#sessionsByRequest.get(requestId);
    if (known !== undefined) return known;
    this.#revision += 1;
    const session = {
      sessionId: `${this.#revision}.${this.uid.slice(0, 8)}`,
      nodeId,
      state: 'SESSION_STATE_OPEN',
      ttl: toDuration(TTL_MS),
      uploadDeadline: toDuration(UPLOAD_DEADLINE_MS),
      openedRevision: this.#revision,
      leaseRemaining: toDuration(TTL_MS),
      openTime: toTimestamp(Date.now()),
    } as const;
    this.#sessions.set(session.sessionId, session);
    if (requestId !== undefined) this.#sessionsByRequest.set(requestId, session);
    this.changed.notify();
    return session;
  }

  /** Throws SESSION_EXPIRED. */
  session(sessionId: string): Session {
    const session = this.#sessions.get(sessionId);
    if (session?.state === 'SESSION_STATE_OPEN') return session;
    throw new SextonError('SESSION_EXPIRED', `session ${sessionId} has expired, was closed or never existed`);
  }

  endSession(sessionId: string): void {
    const session = this.#sessions.get(sessionId);
    if (session !== undefined) this.#sessions.set(sessionId, { ...session, state: 'SESSION_STATE_EXPIRED' });
  }

  /** The revision up to which a purge waits for the session; 0: none waits. */
  awaitedRevision(drainedRevision: number): number {
    const highest = Math.max(0, ...this.streams.map(({ drainRevision }) => drainRevision));
    return highest > drainedRevision ? highest : 0;
  }
}
