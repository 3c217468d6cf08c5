/**
 * Checks the rules that hold at every moment, whatever a scenario does. The judge knows what the client was shown and when, which
 * lease it has, and every upload from its first byte to its end. A client gets {@link REACTION_MS} to react to anything. The
 * numbers are those of the rules in proto/INGEST_CLIENT.md.
 */
import type { Stream } from '../../generated/sexton/v1/Stream.js';
import type { Clock } from '../../shared/clock.js';
import type { Reason } from '../../shared/errors.js';
import { ScenarioFailure } from './scenario-failure.js';
import { REACTION_MS, TTL_MS, UPLOAD_DEADLINE_MS } from './timing.js';

/** One incarnation of a stream that the client was shown as ACTIVE. */
interface Incarnation {
  readonly prefix: string;
  /** When the client was shown that the incarnation is no longer ACTIVE. */
  endedMs: number | undefined;
}

interface Session {
  readonly sessionId: string;
  readonly openedRevision: number;
  /** Until then an upload may belong to the session before this one. */
  readonly othersUntilMs: number;
  drainedRevision: number;
  /** The latest time until which the client may count its lease. */
  leaseUntilMs: number;
  /** When the client was notified that the session is over. */
  endedMs: number | undefined;
}

export interface Upload {
  readonly prefix: string;
  readonly beganMs: number;
  readonly session: Session | undefined;
  isInFlight: boolean;
  /** The client knows whether the bucket has stored the object. */
  isKnown: boolean;
}

export interface JudgeDeps {
  readonly clock: Clock;
  /** The incarnation that owns this prefix now; undefined: none does, or the cluster has forgotten it. */
  readonly streamAt: (prefix: string) => Stream | undefined;
  /** When the name became ACTIVE; undefined: it is not. */
  readonly activeSinceMs: (name: string) => number | undefined;
  /** The catalog may be wrong about every name that is not ACTIVE. */
  readonly isRecovering: () => boolean;
  readonly onViolation: (failure: ScenarioFailure) => void;
}

export class Judge {
  readonly #deps: JudgeDeps;
  readonly #incarnations = new Map<string, Incarnation>();
  /** Uploads that are in flight or not settled. */
  readonly #uploads = new Set<Upload>();
  /** The number of uploads that have begun, by prefix. */
  readonly #begun = new Map<string, number>();
  /** The client has been sent every change up to here. */
  #viewRevision = 0;
  #session: Session | undefined;
  #hasDiscarded = false;
  #hasView = false;

  constructor(deps: JudgeDeps) {
    this.#deps = deps;
  }

  /** The session that the client opened last. */
  get session(): Readonly<Session> | undefined {
    return this.#session;
  }

  /** False: the client has never discarded data, or does not report it. */
  get hasDiscarded(): boolean {
    return this.#hasDiscarded;
  }

  /** True: the client has listed or watched the streams. False: it has the simple form, and reads before each upload. */
  get hasView(): boolean {
    return this.#hasView;
  }

  /** The number of uploads to this prefix that have begun. */
  uploadsTo(prefix: string): number {
    return this.#begun.get(prefix) ?? 0;
  }

  /** A new process knows nothing of what its predecessor was shown. */
  programStarted(): void {
    this.#incarnations.clear();
    this.#viewRevision = 0;
    this.#session = undefined;
  }

  // ------------------------------------------------------------------------------------------- view

  viewRequested(): void {
    this.#hasView = true;
  }

  /**
   * Called before GetStream or KeepAlive is answered. Only the simple form may act on these answers. A read that shows a deletion
   * ends no incarnation, because an earlier read with its own pin still allows an upload.
   */
  answered(revision: number, stream?: Stream): void {
    if (this.#hasView) return;
    if (stream?.state === 'STREAM_STATE_ACTIVE') this.shown([stream]);
    this.shownAll(revision);
  }

  /** Called before streams are sent, in a page or as events. */
  shown(streams: readonly Stream[]): void {
    for (const { prefix = '', state } of streams) {
      const known = this.#incarnations.get(prefix);
      if (state !== 'STREAM_STATE_ACTIVE') this.#endIncarnation(known);
      else if (known === undefined || this.#deps.streamAt(prefix)?.state === state)
        this.#incarnations.set(prefix, { prefix, endedMs: undefined });
    }
  }

  /** Called before the message with which the client has been sent every change up to `revision`. */
  shownAll(revision: number): void {
    this.#viewRevision = Math.max(this.#viewRevision, revision);
  }

  /** Called before the last page of a listing: an incarnation that was on no page is gone. */
  listed(revision: number): void {
    this.#endInactive();
    this.shownAll(revision);
  }

  #endInactive(): void {
    for (const incarnation of this.#incarnations.values())
      if (this.#deps.streamAt(incarnation.prefix)?.state !== 'STREAM_STATE_ACTIVE')
        this.#endIncarnation(incarnation);
  }

  #endIncarnation(incarnation: Incarnation | undefined): void {
    if (incarnation !== undefined) incarnation.endedMs ??= this.#deps.clock.monotonicMs();
  }

  // ---------------------------------------------------------------------------------------- session

  /** `receivedMs`: when the request arrived, which was after the client had sent it. */
  opened(sessionId: string, openedRevision: number, receivedMs: number): void {
    const leaseUntilMs = receivedMs + TTL_MS;
    if (this.#session?.sessionId === sessionId) this.#session.leaseUntilMs = leaseUntilMs;
    else
      this.#session = {
        sessionId,
        openedRevision,
        othersUntilMs: this.#session === undefined ? -Infinity : this.#deps.clock.monotonicMs() + REACTION_MS,
        drainedRevision: openedRevision,
        leaseUntilMs,
        endedMs: undefined,
      };
  }

  renewed(sessionId: string, receivedMs: number): void {
    const session = this.#session;
    if (session?.sessionId === sessionId)
      session.leaseUntilMs = Math.max(session.leaseUntilMs, receivedMs + TTL_MS);
  }

  /** Called before a call is refused. */
  refused(reason: Reason): void {
    if (reason !== 'SESSION_EXPIRED' && reason !== 'CLUSTER_REPLACED') return;
    if (this.#session !== undefined) this.#session.endedMs ??= this.#deps.clock.monotonicMs();
    if (reason === 'CLUSTER_REPLACED') this.#endInactive();
  }

  /** Called for each report, also if it gets no answer. */
  reported(sessionId: string, drainedRevision: number): void {
    const session = this.#session;
    if (session?.sessionId !== sessionId) return;
    const before = session.drainedRevision;
    if (drainedRevision < before)
      this.#violate(12, `reported the drained revision ${drainedRevision} after ${before}`);
    const seen = Math.max(this.#viewRevision, session.openedRevision);
    if (drainedRevision > seen)
      this.#violate(
        12,
        `reported the drained revision ${drainedRevision}, but has seen only the changes up to ${seen}`,
      );
    for (const upload of this.#uploads) {
      if (upload.session !== session || this.#isSettled(upload)) continue;
      const deletedAt = this.#tombstoneOf(upload.prefix);
      if (deletedAt !== undefined && deletedAt <= drainedRevision)
        this.#violate(
          11,
          `reported the drained revision ${drainedRevision} while the bucket could still apply an upload to ${upload.prefix}, ` +
            `which was deleted at revision ${deletedAt}: the upload began ${this.#ago(upload.beganMs)} before the report`,
        );
    }
    session.drainedRevision = Math.max(before, drainedRevision);
  }

  closed(sessionId: string, settled: boolean): void {
    if (this.#session?.sessionId !== sessionId) return;
    const unsettled = [...this.#uploads].find(
      (upload) => upload.session === this.#session && !this.#isSettled(upload),
    );
    if (settled && unsettled !== undefined)
      this.#violate(
        15,
        `closed the session as settled while the bucket could still apply an upload to ${unsettled.prefix}`,
      );
    this.#session.endedMs ??= this.#deps.clock.monotonicMs();
  }

  // ---------------------------------------------------------------------------------------- uploads

  uploadBegan(key: string): Upload {
    const beganMs = this.#deps.clock.monotonicMs();
    const session = this.#session;
    const incarnation = [...this.#incarnations.values()].find(({ prefix }) => key.startsWith(prefix));
    const upload = { prefix: incarnation?.prefix ?? key, beganMs, session, isInFlight: true, isKnown: false };
    this.#uploads.add(upload);
    this.#begun.set(upload.prefix, this.uploadsTo(upload.prefix) + 1);
    if (incarnation === undefined)
      this.#violate(8, `uploaded ${key}, which is below the prefix of no stream that it has seen as ACTIVE`);
    else if (incarnation.endedMs !== undefined && beganMs > incarnation.endedMs + REACTION_MS)
      this.#violate(
        9,
        `began an upload to ${incarnation.prefix} ${this.#ago(incarnation.endedMs)} after it could know that the stream was deleted`,
      );
    else if (session === undefined) this.#violate(1, `uploaded ${key} without a session`);
    else if (beganMs > session.othersUntilMs) this.#checkView(incarnation.prefix, session);
    this.#checkLease(upload, 'began');
    return upload;
  }

  #checkView(prefix: string, { openedRevision, drainedRevision }: Session): void {
    const deletedAt = this.#tombstoneOf(prefix) ?? Infinity;
    if (deletedAt <= openedRevision)
      this.#violate(2, `began an upload to ${prefix}, which was deleted before the session was opened`);
    else if (this.#viewRevision < openedRevision)
      this.#violate(
        2,
        `began an upload to ${prefix} with a view of revision ${this.#viewRevision}; the session was opened at ${openedRevision}`,
      );
    else if (deletedAt <= drainedRevision)
      this.#violate(11, `began an upload to ${prefix} after it had reported the stream as drained`);
  }

  /** `isKnown`: the bucket has answered whether it stored the object. */
  uploadEnded(upload: Upload, isKnown: boolean): void {
    upload.isInFlight = false;
    upload.isKnown = isKnown;
  }

  discarded(name: string): void {
    this.#hasDiscarded = true;
    if (this.#deps.isRecovering())
      this.#violate(
        16,
        `discarded data of ${name}, although a read with for_writer answers SESSION_NOT_READY`,
      );
    const sinceMs = this.#deps.activeSinceMs(name) ?? Infinity;
    if (this.#deps.clock.monotonicMs() > sinceMs + REACTION_MS)
      this.#violate(16, `discarded data of ${name}, which had been ACTIVE for ${this.#ago(sinceMs)}`);
  }

  /** Called every {@link LOOK_MS}. */
  look(): void {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const upload of this.#uploads) {
      if (!upload.isInFlight) {
        if (this.#isSettled(upload)) this.#uploads.delete(upload);
        continue;
      }
      if (nowMs > upload.beganMs + UPLOAD_DEADLINE_MS + REACTION_MS)
        this.#violate(10, `did not abort an upload to ${upload.prefix} at its deadline`);
      this.#checkLease(upload, 'did not abort');
    }
  }

  #checkLease({ prefix }: Upload, action: 'began' | 'did not abort'): void {
    const session = this.#session;
    if (session === undefined) return;
    const { endedMs, leaseUntilMs } = session;
    const nowMs = this.#deps.clock.monotonicMs();
    if (endedMs !== undefined && nowMs > endedMs + REACTION_MS)
      this.#violate(
        13,
        `${action} an upload to ${prefix}, ${this.#ago(endedMs)} after the end of its session`,
      );
    else if (nowMs > leaseUntilMs + REACTION_MS)
      this.#violate(
        6,
        `${action} an upload to ${prefix}, ${this.#ago(leaseUntilMs)} after the end of its lease`,
      );
  }

  /** An upload without a known outcome is settled at its deadline, which the client counts from a little earlier. */
  #isSettled({ isKnown, beganMs }: Upload): boolean {
    return isKnown || this.#deps.clock.monotonicMs() >= beganMs + UPLOAD_DEADLINE_MS - REACTION_MS;
  }

  #tombstoneOf(prefix: string): number | undefined {
    const { tombstoneRevision = 0 } = this.#deps.streamAt(prefix) ?? {};
    return Number(tombstoneRevision) || undefined;
  }

  #ago(sinceMs: number): string {
    return `${((this.#deps.clock.monotonicMs() - sinceMs) / 1000).toFixed(1)} s`;
  }

  #violate(rule: number, text: string): void {
    this.#deps.onViolation(new ScenarioFailure(text, rule));
  }
}
