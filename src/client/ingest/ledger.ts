/**
 * The state of one session: the uploads in flight, the uploads that the store may still apply, the revision of the
 * view, and the end of the lease. From these it computes the revision that may be reported as drained. This is the
 * ingest node's part of the barrier: no stream is purged before its uploads have settled (P3). The ledger is pure: time
 * is an argument, from one monotonic clock. The lease has its own, which also counts a sleep of the machine (`leaseClock`).
 *
 * - An upload is admitted only if its stream is ACTIVE in the view, the view has reached the revision at which the
 *   session opened, and the lease is certainly valid.
 * - An upload with a known outcome is settled. After any other end, the store may apply the upload until its
 *   deadline, counted from its start. An upload that is in flight and was never aborted is unsettled, however late it
 *   is.
 * - The drained revision is lower than the tombstone of every stream with an unsettled upload. It is never higher
 *   than the revision of the view, and never decreases.
 * - Each upload belongs to the ACTIVE period in which it began. Otherwise a stream that was undeleted, and that is
 *   written to without a pause, would block the tombstones in between forever.
 *
 * Memory: one entry for each upload in flight, at most `uploadsMax`, and one for each stream that was written to.
 */
import { assert } from '../../shared/assert.js';
import { KnownStreams, type EndedStream } from '../streams/known-streams.js';
import type { Stream, WatchItem } from '../types.js';

/**
 * The ledger shortens the lease from the leader by this fraction, because the two clocks may run at different speeds.
 * Quartz clocks differ by far less, but virtual machines have been seen to lose or gain one percent.
 */
const LEASE_MARGIN = 1 / 32;

export interface LedgerSettings {
  /** This session could never write to streams with a tombstone at or before this revision. */
  readonly openedRevision: number;
  /** Counted from the start of an upload. The store applies nothing of the upload after it. */
  readonly uploadDeadlineMs: number;
  readonly uploadsMax: number;
}

/** Why an upload may not begin. */
export type Refusal =
  | 'session-over'
  | 'view-behind'
  | 'lease-unsure'
  | 'stream-not-active'
  | 'too-many-uploads';

/** The handle of an upload in flight. */
export interface LedgerUpload {
  readonly incarnation: number;
  readonly startedMs: number;
  /** After this time the store can no longer apply the upload. */
  readonly deadlineMs: number;
}

export type Admission =
  | { readonly admitted: true; readonly upload: LedgerUpload; readonly stream: Stream }
  | { readonly admitted: false; readonly refusal: Refusal };

/** A tombstone that the view has reached, and the uploads that must stop because of it. */
export interface Tombstone extends EndedStream {
  readonly uploads: readonly LedgerUpload[];
}

/** An upload with an unknown outcome keeps the drained revision below this tombstone until `untilMs`. */
export interface Delay {
  readonly tombstoneRevision: number;
  readonly untilMs: number;
}

/** A period in which a stream is ACTIVE: from a create or undelete to the tombstone. */
interface ActivePeriod {
  readonly inFlight: Set<Upload>;
  /** Until this time the store may still apply uploads with an unknown outcome. */
  unknownUntilMs: number;
  tombstoneRevision: number;
}

interface Upload extends LedgerUpload {
  readonly period: ActivePeriod;
  wasAborted: boolean;
}

export class IngestLedger {
  readonly #settings: LedgerSettings;
  readonly #view = new KnownStreams();
  /** The current periods of streams that were written to, by incarnation. */
  readonly #periods = new Map<number, ActivePeriod>();
  /** Periods that a tombstone has ended, in the order of the tombstones, until they are settled. */
  readonly #ending = new Set<ActivePeriod>();
  readonly #uploads = new Set<Upload>();
  #leaseUntilMs = -Infinity;
  #over = false;
  #drained: number;
  #reported: number;
  #newestDrain = 0;
  #awaited = 0;

  constructor(settings: LedgerSettings) {
    this.#settings = settings;
    this.#drained = settings.openedRevision;
    this.#reported = settings.openedRevision;
  }

  get view(): KnownStreams {
    return this.#view;
  }

  /** True if the view contains every change up to the opening of the session. */
  get viewIsReady(): boolean {
    return this.#view.revision >= this.#settings.openedRevision;
  }

  get uploadsInFlight(): number {
    return this.#uploads.size;
  }

  // ------------------------------------------------------------------------------------------ lease

  /** By the lease's clock; -Infinity: the lease was never valid. */
  get leaseUntilMs(): number {
    return this.#leaseUntilMs;
  }

  leaseIsSure(nowMs: number): boolean {
    return !this.#over && nowMs < this.#leaseUntilMs;
  }

  /**
   * The leader counts the lease from when it received the frame. Counting from `sentMs`, when the frame was sent, is
   * therefore safe. A late answer never shortens a lease that an earlier answer granted.
   */
  renewed(sentMs: number, leaseRemainingMs: number): void {
    this.#leaseUntilMs = Math.max(this.#leaseUntilMs, sentMs + leaseRemainingMs * (1 - LEASE_MARGIN));
  }

  /** The session is over or is being closed. The ledger admits no more uploads. */
  end(): void {
    this.#over = true;
  }

  // ------------------------------------------------------------------------------------------- view

  /** Processes the next item of the watch. Returns the tombstones in it. */
  apply(item: WatchItem): readonly Tombstone[] {
    // Purges wait for sessions only after this event. No purge waits during the grace period of a tombstone.
    if (item.kind === 'event' && item.type === 'PURGE_STARTED') this.#noteDrain(item.revision);
    return this.#view.apply(item).map((ended) => {
      // A listing does not show whether a missing stream is still in its grace period. Assume that it is not.
      if (item.kind === 'snapshot') this.#noteDrain(ended.tombstoneRevision);
      const { incarnation } = ended.stream;
      const period = this.#periods.get(incarnation);
      if (period === undefined) return { ...ended, uploads: [] };
      this.#periods.delete(incarnation);
      period.tombstoneRevision = ended.tombstoneRevision;
      this.#ending.add(period);
      return { ...ended, uploads: [...period.inFlight] };
    });
  }

  // ---------------------------------------------------------------------------------------- uploads

  begin(incarnation: number, nowMs: number, leaseNowMs = nowMs): Admission {
    if (this.#over) return { admitted: false, refusal: 'session-over' };
    if (!this.viewIsReady) return { admitted: false, refusal: 'view-behind' };
    if (!this.leaseIsSure(leaseNowMs)) return { admitted: false, refusal: 'lease-unsure' };
    const stream = this.#view.stream(incarnation);
    if (stream === undefined) return { admitted: false, refusal: 'stream-not-active' };
    const { uploadsMax, uploadDeadlineMs } = this.#settings;
    if (this.#uploads.size >= uploadsMax) return { admitted: false, refusal: 'too-many-uploads' };
    let period = this.#periods.get(incarnation);
    if (period === undefined) {
      period = { inFlight: new Set(), unknownUntilMs: -Infinity, tombstoneRevision: Infinity };
      this.#periods.set(incarnation, period);
    }
    const deadlineMs = nowMs + uploadDeadlineMs;
    const upload = { incarnation, startedMs: nowMs, deadlineMs, period, wasAborted: false };
    period.inFlight.add(upload);
    this.#uploads.add(upload);
    return { admitted: true, upload, stream };
  }

  /** The signal of the upload was aborted. From now on the upload is settled at its deadline. */
  stopped(upload: LedgerUpload): void {
    (upload as Upload).wasAborted = true;
  }

  /** The upload has ended. `known`: the store has applied it, or certainly never will. */
  finished(upload: LedgerUpload, outcome: 'known' | 'unknown', nowMs: number): void {
    const ours = upload as Upload;
    const { period, incarnation, deadlineMs } = ours;
    this.#uploads.delete(ours);
    period.inFlight.delete(ours);
    if (outcome === 'unknown') period.unknownUntilMs = Math.max(period.unknownUntilMs, deadlineMs);
    if (this.#periods.get(incarnation) === period && settledFromMs(period) <= nowMs)
      this.#periods.delete(incarnation);
  }

  /**
   * Returns when all uploads will be settled if nothing else happens: Infinity while an upload that was not aborted is
   * in flight, -Infinity if there are none.
   */
  settledFromMs(): number {
    let fromMs = -Infinity;
    for (const period of this.#periods.values()) fromMs = Math.max(fromMs, settledFromMs(period));
    for (const period of this.#ending) fromMs = Math.max(fromMs, settledFromMs(period));
    return fromMs;
  }

  // ---------------------------------------------------------------------------------------- drained

  /** Returns the revision that may be reported now. */
  drainedRevision(nowMs: number): number {
    let heldAt = Infinity;
    for (const period of this.#ending) {
      if (settledFromMs(period) > nowMs) {
        heldAt = period.tombstoneRevision;
        break;
      }
      this.#ending.delete(period);
    }
    const { openedRevision } = this.#settings;
    const drained = Math.max(openedRevision, Math.min(this.#view.revision, heldAt - 1));
    assert(
      drained >= this.#drained,
      () => `the drained revision must not decrease from ${this.#drained} to ${drained}`,
    );
    this.#drained = drained;
    return drained;
  }

  /**
   * Returns when the drained revision may increase because a deadline passes; undefined: no deadline will change it.
   */
  nextSettlingMs(): number | undefined {
    for (const period of this.#ending) {
      const fromMs = settledFromMs(period);
      return fromMs === Infinity ? undefined : fromMs;
    }
    return undefined;
  }

  /** In the order of the tombstones. A delay that ends no later than the one before it changes nothing, and is left out. */
  delays(nowMs: number): readonly Delay[] {
    const delays: Delay[] = [];
    for (const period of this.#ending) {
      const untilMs = unknownUntilMs(period);
      if (untilMs > (delays.at(-1)?.untilMs ?? nowMs))
        delays.push({ tombstoneRevision: period.tombstoneRevision, untilMs });
    }
    return delays;
  }

  /** True if a purge waits for more than this session has reported. */
  get isAwaited(): boolean {
    return this.#newestDrain > this.#reported || this.#awaited > this.#reported;
  }

  /** A frame with this drained revision was sent. */
  reported(drainedRevision: number): void {
    this.#reported = Math.max(this.#reported, drainedRevision);
  }

  /** The leader reported that a purge waits until this session has drained up to this revision; 0: no purge waits. */
  awaited(revision: number): void {
    this.#awaited = revision;
  }

  #noteDrain(revision: number): void {
    this.#newestDrain = Math.max(this.#newestDrain, revision);
  }

  /** True if this session has drained something that a purge waits for, and has not reported it yet. */
  reportIsDue(nowMs: number): boolean {
    return this.drainedRevision(nowMs) > this.#reported && this.isAwaited;
  }
}

/** Returns Infinity while an upload of the period is in flight and was not aborted. */
function settledFromMs(period: ActivePeriod): number {
  return period.inFlight.values().every(({ wasAborted }) => wasAborted) ? unknownUntilMs(period) : Infinity;
}

/** The last deadline of the period's uploads that have ended with an unknown outcome, or were aborted. */
function unknownUntilMs(period: ActivePeriod): number {
  let untilMs = period.unknownUntilMs;
  for (const { wasAborted, deadlineMs } of period.inFlight)
    if (wasAborted) untilMs = Math.max(untilMs, deadlineMs);
  return untilMs;
}
