/**
 * Selects the next stream to purge (P5). There are two windows of due streams: fresh ones, and ones that have failed before.
 * Catalog scans and events fill the windows, and free slots take streams from them. Otherwise the scheduler sleeps until an
 * event, the end of an attempt, or the next known due time.
 *
 * The windows, the slots and the deferred streams are bounded. A scan reads the catalog in pages, ordered by `purge_after`,
 * and stops at the first tombstone whose grace period is not over.
 */
import { purgeObstacleOf } from '../../catalog/guards/rules.js';
import { lifecycleStateOf } from '../../catalog/lifecycle.js';
import { reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import { abortable } from '../../../shared/abort.js';
import { AssertionError } from '../../../shared/assert.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import { WakeUp } from '../../../shared/condition.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { mustAllWait, type PurgeEnvironment } from '../environment.js';
import { PurgeFailure, PurgeStopped } from '../failure.js';
import type { StoreReadiness } from '../store/store-readiness.js';
import { extendAfterOutage } from './after-outage.js';
import { DeleteTimes } from './delete-times.js';
import { dueTimeOf, type DueTime, type Lane } from './due-time.js';
import { DueWindow } from './due-window.js';
import { HeldBackStreams } from './held-back-streams.js';
import { lastLook } from './last-look.js';
import { PurgeAttempt } from './purge-attempt.js';
import { beginDrain, beginPurge, runPurge, type AttemptOutcome } from './purge-job.js';

/** How long a stream is deferred when its attempt ended without a commit. A failed catalog scan is retried after the same time. */
const DEFER_MS = 1_000;
/** Limit on deferred streams. Beyond it the oldest is dropped, and therefore retried early. */
const DEFERRED_MAX = 1_024;
/** The barrier notifies us when a purge becomes ready. This poll catches the ones that did not fit its bounded list. */
const BARRIER_POLL_MS = 5_000;
/** The shortest pause between two scans. It grows with the duration of the last scan, so that scans use at most 1/5 of the time. */
const SCAN_SPACING_MS = 100;
const SCAN_SPACING_FACTOR = 4;
/** The longest pause between two scans. Without it, a lost event would leave a stream behind. */
const IDLE_SCAN_MS = MINUTE_MS;

interface Slot {
  readonly lane: Lane;
  readonly purgeAfterMs: number;
  /** Undefined while beginDrain or beginPurge is in flight. */
  attempt: PurgeAttempt | undefined;
}

export class PurgeScheduler {
  readonly heldBack: HeldBackStreams;
  readonly #env: PurgeEnvironment;
  readonly #readiness: StoreReadiness;
  readonly #onUnrecoverable: (error: unknown) => void;
  readonly #wakeUp: WakeUp;
  readonly #windows: Readonly<Record<Lane, DueWindow>>;
  readonly #slots = new Map<Incarnation, Slot>();
  readonly #ends = new Set<Promise<void>>();
  /** The wall-clock time until which each stream is deferred. */
  readonly #deferred = new Map<Incarnation, number>();
  #lastLane: Lane = 'retry';
  #scanWanted = true;
  /** Monotonic. */
  #scanNotBeforeMs = 0;
  #lastScanMs = 0;
  /** Wall clock. Infinity = no time is known. */
  #nextDueMs = Infinity;
  #oldestSeen: { readonly incarnation: Incarnation; readonly purgeAfterMs: number } | undefined;

  /** `onUnrecoverable` must abort `env.leading`. */
  constructor(env: PurgeEnvironment, readiness: StoreReadiness, onUnrecoverable: (error: unknown) => void) {
    this.#env = env;
    this.#readiness = readiness;
    this.#onUnrecoverable = onUnrecoverable;
    this.#wakeUp = new WakeUp(env.clock);
    this.heldBack = new HeldBackStreams(env);
    const max = env.options.dueWindowMax;
    this.#windows = { fresh: new DueWindow(max), retry: new DueWindow(max) };
  }

  get attempts(): readonly PurgeAttempt[] {
    return [...this.#slots.values()].flatMap(({ attempt }) => (attempt === undefined ? [] : [attempt]));
  }

  /** Whether the stream has a slot, or its last attempt has just ended without a result. */
  isTrying(incarnation: Incarnation): boolean {
    return this.#slots.has(incarnation) || this.#deferred.has(incarnation);
  }

  /** Number of due streams that wait for a slot. */
  get waiting(): number {
    return this.#windows.fresh.size + this.#windows.retry.size;
  }

  /** The earliest end of a grace period among the due purges, if any is due. */
  get oldestPendingMs(): number | undefined {
    let oldestMs = Infinity;
    for (const { purgeAfterMs } of this.#slots.values()) oldestMs = Math.min(oldestMs, purgeAfterMs);
    for (const window of Object.values(this.#windows)) {
      for (const { purgeAfterMs } of window.values()) oldestMs = Math.min(oldestMs, purgeAfterMs);
    }
    if (this.#oldestSeen !== undefined) {
      const state = this.#env.cluster.stream(this.#oldestSeen.incarnation)?.state;
      if (state === 'DELETED' || state === 'PURGING')
        oldestMs = Math.min(oldestMs, this.#oldestSeen.purgeAfterMs);
      else this.#oldestSeen = undefined;
    }
    return oldestMs === Infinity ? undefined : oldestMs;
  }

  /** Runs until `leading` aborts and every attempt has ended. Reports bugs to `onUnrecoverable`. */
  async run(): Promise<void> {
    const { cluster, leading } = this.#env;
    const deleteTimes = new DeleteTimes(this.#env, this.#readiness);
    const unsubscribe = cluster.onStreamChanged((stream) => {
      if (stream !== undefined) deleteTimes.saw(stream);
      this.#onStreamChanged(stream);
    });
    try {
      while (!leading.aborted) {
        await this.#readiness.probeIfDue(leading);
        if (!(await deleteTimes.correct())) continue;
        if (this.#mayStart()) {
          this.#fillSlots();
          if (this.#scanIsDue()) {
            await this.#scan();
            continue;
          }
        }
        await this.#wakeUp.wait(this.#sleepMs(), leading);
      }
    } catch (error) {
      if (isUnrecoverable(error)) this.#onUnrecoverable(error);
      // Errors of the store, the catalog and single attempts are handled elsewhere. Any error that arrives here is a bug.
      else if (!leading.aborted) this.#onUnrecoverable(schedulerBug(error));
    } finally {
      unsubscribe();
      this.#onLeadershipOver();
      while (this.#ends.size > 0) await Promise.all(this.#ends);
    }
  }

  #onLeadershipOver(): void {
    for (const { attempt } of this.#slots.values()) attempt?.stop('leadership');
    for (const window of Object.values(this.#windows)) window.clear();
  }

  #onStreamChanged(stream: StreamRecord | undefined): void {
    if (stream === undefined) {
      if (mustAllWait(this.#env)) this.#stopAll();
      // An operator may have corrected the store during a pause.
      for (const [incarnation, { blockedReason }] of this.heldBack.all)
        if (blockedReason === 'NONE' || blockedReason === 'FOREIGN_MARKER') this.heldBack.forget(incarnation);
      this.#scanWanted = true;
    } else {
      const attempt = this.#slots.get(stream.incarnation)?.attempt;
      if (purgeObstacleOf(stream) !== undefined) attempt?.stop('paused');
      this.heldBack.changed(stream);
      if (stream.state === 'PURGED') this.#deferred.delete(stream.incarnation);
      if (attempt === undefined) this.#consider(stream);
    }
    this.#wakeUp.notify();
  }

  #stopAll(): void {
    for (const { attempt } of this.#slots.values()) attempt?.stop('paused');
  }

  #mayStart(): boolean {
    return this.#readiness.notReadyReason === undefined && !mustAllWait(this.#env);
  }

  #dueTimeOf(stream: StreamRecord): DueTime {
    const nowMs = this.#env.clock.wallMs();
    const { options, cluster } = this.#env;
    const deferredUntilMs = this.#deferred.get(stream.incarnation);
    if (deferredUntilMs !== undefined) {
      if (deferredUntilMs > nowMs) return { kind: 'at', timeMs: deferredUntilMs };
      this.#deferred.delete(stream.incarnation);
    }
    // Committed time may be ahead. A grace period lasts until the members' clocks too show the time that the operator was told.
    const aheadMs = stream.state === 'DELETED' && reliesOnClock(stream) ? this.#env.committedAheadMs() : 0;
    const longestBackoffMs = Math.max(options.blockedBackoffMaxMs, options.transientBackoffMaxMs);
    const due = dueTimeOf(stream, {
      nowMs: nowMs - aheadMs,
      noteSessionWait: (record) => cluster.noteSessionWait(record),
      barrierPollMs: BARRIER_POLL_MS,
      longestBackoffMs,
    });
    if (due.kind === 'at') return { kind: 'at', timeMs: due.timeMs + aheadMs };
    const lookAgainMs = this.heldBack.all.get(stream.incarnation)?.nextTryTimeMs;
    if (due.kind === 'never' || lookAgainMs === undefined) return due;
    // A time that is further away was set while the clock ran ahead.
    const waitMs = lookAgainMs - nowMs;
    return waitMs > 0 && waitMs <= longestBackoffMs
      ? { kind: 'at', timeMs: lookAgainMs }
      : { kind: 'now', lane: 'retry' };
  }

  /** Adds a due stream to its window, or takes its due time into account for the next timer. */
  #consider(stream: StreamRecord): DueTime {
    const due = this.#dueTimeOf(stream);
    if (due.kind === 'at') this.#nextDueMs = Math.min(this.#nextDueMs, due.timeMs);
    if (due.kind === 'now' && !this.#slots.has(stream.incarnation)) this.#windows[due.lane].offer(stream);
    return due;
  }

  #fillSlots(): void {
    while (this.#slots.size < this.#env.options.streamConcurrency) {
      const lane = this.#nextLane();
      if (lane === undefined) return;
      const next = this.#windows[lane].take();
      if (next === undefined) return;
      const stream = this.#env.cluster.stream(next.incarnation);
      if (stream === undefined || this.#slots.has(next.incarnation)) continue;
      // The record may have changed while the stream waited: undeleted, paused, held or deferred.
      if (this.#dueTimeOf(stream).kind !== 'now') {
        this.#consider(stream);
        continue;
      }
      this.#lastLane = lane;
      this.#start(stream, lane);
    }
  }

  /**
   * P5: streams that fail repeatedly get at most half of the slots, however many there are. With one slot the lanes
   * alternate.
   */
  #nextLane(): Lane | undefined {
    const { fresh, retry } = this.#windows;
    const slots = this.#env.options.streamConcurrency;
    const retrying = [...this.#slots.values()].filter(({ lane }) => lane === 'retry').length;
    const retryMayStart = retry.size > 0 && retrying < Math.max(1, Math.floor(slots / 2));
    if (fresh.size === 0) return retryMayStart ? 'retry' : undefined;
    return retryMayStart && this.#lastLane === 'fresh' ? 'retry' : 'fresh';
  }

  #start(stream: StreamRecord, lane: Lane): void {
    const slot: Slot = { lane, purgeAfterMs: tombstoneOf(stream).purgeAfterMs, attempt: undefined };
    this.#slots.set(stream.incarnation, slot);
    const end: Promise<void> = this.#work(stream, slot)
      .catch((error: unknown) => {
        if (isUnrecoverable(error)) this.#onUnrecoverable(error);
        else this.#unexpected(stream, error);
      })
      .finally(() => {
        this.#slots.delete(stream.incarnation);
        this.#ends.delete(end);
        const now = this.#env.cluster.stream(stream.incarnation);
        if (now !== undefined && !this.#env.leading.aborted) this.#consider(now);
        this.#wakeUp.notify();
      });
    this.#ends.add(end);
  }

  #unexpected(stream: StreamRecord, error: unknown): void {
    this.#defer(stream.incarnation);
    if (this.#env.leading.aborted) return;
    if (error instanceof PurgeStopped) {
      // Leadership is moving. Calls that wait for a majority end before its signal fires: this is not an error.
      this.#env.logger.debug({ incarnation: stream.incarnation }, `${error.message}; will check again`);
      return;
    }
    const facts = { incarnation: stream.incarnation, err: error };
    this.#env.logger.error(
      { event: 'purge.error', ...facts },
      `a purge ended unexpectedly, will retry: ${errorText(error)}`,
    );
  }

  async #work(stream: StreamRecord, slot: Slot): Promise<void> {
    const { incarnation } = stream;
    let look: PurgeAttempt | undefined;
    if (stream.state === 'DELETED') {
      look = new PurgeAttempt(this.#env, stream, false, () => this.#slots.size);
      if (!(await this.#passesLook(look, slot))) return;
      this.heldBack.forget(incarnation);
    }
    const purging = await this.#begun(stream);
    if (purging === 'refused') this.#defer(incarnation);
    if (purging === 'refused' || purging === 'draining') return;
    const isFirst = lifecycleStateOf(stream) !== 'PURGING';
    const attempt = new PurgeAttempt(this.#env, purging, isFirst, () => this.#slots.size);
    if (look !== undefined) attempt.deletion.verifier.reuseReadsOf(look.deletion.verifier);
    slot.attempt = attempt;
    try {
      this.#settle(incarnation, await runPurge(attempt));
    } finally {
      attempt.dispose();
    }
  }

  /** P14. The attempt only lists: the gate refuses every delete of a DELETED stream. */
  async #passesLook(attempt: PurgeAttempt, slot: Slot): Promise<boolean> {
    const { stream } = attempt.deletion;
    slot.attempt = attempt;
    try {
      await lastLook(attempt.deletion);
      const knowledge = await this.#env.cluster.confirmHistory(); // P10: the point of no return follows.
      if (!attempt.deletion.mayDrain(knowledge)) return false;
      if (await extendAfterOutage(this.#env, stream)) return false;
      // The look was about this tombstone. The stream may have been undeleted, used and deleted again since.
      const isSame = this.#env.cluster.stream(stream.incarnation)?.revision === stream.revision;
      return isSame && !this.#env.cluster.noteSessionWait(stream);
    } catch (error) {
      if (!(error instanceof PurgeFailure)) throw error;
      this.heldBack.note(stream, error);
      this.#settle(stream.incarnation, { kind: error.outcome, storeWide: error.storeWide });
      return false;
    } finally {
      slot.attempt = undefined;
      attempt.dispose();
    }
  }

  /** Passes the point of no return and the session barrier. `draining`: the stream waits for sessions, without a slot. */
  async #begun(stream: StreamRecord): Promise<StreamRecord | 'refused' | 'draining'> {
    let record: StreamRecord | undefined = stream;
    if (record.state === 'DELETED') {
      record = await beginDrain(this.#env, record);
      if (record === undefined) return 'refused';
    }
    if (lifecycleStateOf(record) !== 'DRAINING') return record;
    if (this.#env.cluster.noteSessionWait(record)) return 'draining';
    return (await beginPurge(this.#env, record)) ?? 'refused';
  }

  #settle(incarnation: Incarnation, outcome: AttemptOutcome): void {
    switch (outcome.kind) {
      case 'purged':
      case 'emptied':
        this.#deferred.delete(incarnation);
        return;
      case 'stopped':
        // An event reports the end of a pause. In all other cases the record is checked again after a short time.
        if (outcome.because !== 'paused') this.#defer(incarnation);
        return;
      case 'retrying':
      case 'blocked':
        if (outcome.storeWide)
          this.#readiness.doubt('storage: a purge met an error that concerns the whole bucket');
    }
  }

  #defer(incarnation: Incarnation): void {
    this.#deferred.delete(incarnation);
    this.#deferred.set(incarnation, this.#env.clock.wallMs() + DEFER_MS);
    keepNewest(this.#deferred, DEFERRED_MAX);
  }

  #scanIsDue(): boolean {
    const { clock, options } = this.#env;
    if (this.#slots.size >= options.streamConcurrency) return false;
    return this.#msToScan(clock.monotonicMs()) <= 0;
  }

  /** Infinity: only an event triggers a scan. */
  #msToScan(nowMs: number): number {
    const { fresh, retry } = this.#windows;
    const drained = (fresh.overflowed && fresh.size === 0) || (retry.overflowed && retry.size === 0);
    const idleMs = this.#lastScanMs + IDLE_SCAN_MS - nowMs;
    const timerMs = this.#nextDueMs - this.#env.clock.wallMs();
    const wantedMs = this.#scanWanted || drained ? 0 : Math.min(idleMs, timerMs);
    return Math.max(wantedMs, this.#scanNotBeforeMs - nowMs);
  }

  async #scan(): Promise<void> {
    const { clock, cluster, leading, logger } = this.#env;
    const startedMs = clock.monotonicMs();
    const { fresh, retry } = this.#windows;
    this.#scanWanted = false;
    this.#nextDueMs = Infinity;
    this.#oldestSeen = undefined;
    fresh.rescanned();
    retry.rescanned();
    this.heldBack.forgetCorrectedClocks();
    const iterator = cluster.pendingPurges()[Symbol.asyncIterator]();
    try {
      for (;;) {
        const next = await abortable(iterator.next(), leading);
        if (next.done === true || this.#scanned(next.value)) break;
      }
    } catch (error) {
      if (isUnrecoverable(error) || leading.aborted) throw error;
      logger.error(
        { event: 'purge.error', err: error },
        `scan for due purges failed, will retry: ${errorText(error)}`,
      );
      this.#scanWanted = true;
      this.#scanNotBeforeMs = clock.monotonicMs() + DEFER_MS;
      return;
    } finally {
      await iterator.return?.();
    }
    this.#lastScanMs = clock.monotonicMs();
    const tookMs = this.#lastScanMs - startedMs;
    this.#scanNotBeforeMs = this.#lastScanMs + Math.max(SCAN_SPACING_MS, tookMs * SCAN_SPACING_FACTOR);
  }

  /** True: no later stream of the scan is needed. */
  #scanned(stream: StreamRecord): boolean {
    this.#consider(stream);
    // It was undeleted after the scan had read its key.
    if (stream.state === 'ACTIVE') return false;
    const { purgeAfterMs } = tombstoneOf(stream);
    // Committed time has passed the purge_after of a PURGING stream, but our clock may not have.
    const { committedTimeMs } = this.#env.cluster.summary();
    const graceOver = purgeAfterMs <= Math.max(this.#env.clock.wallMs(), committedTimeMs);
    // A hold and the budget have their own displays. A purge that waits for them is not late.
    const isGuarded = stream.hold !== undefined || stream.awaitsApproval === true;
    if (graceOver && !isGuarded) this.#oldestSeen ??= { incarnation: stream.incarnation, purgeAfterMs };
    // The scan ends here. If this stream is never due, the ones behind it still need a timer.
    if (!graceOver) this.#nextDueMs = Math.min(this.#nextDueMs, purgeAfterMs);
    const { fresh } = this.#windows;
    return !graceOver || (fresh.isFull && fresh.overflowed);
  }

  #sleepMs(): number {
    if (!this.#mayStart())
      return this.#readiness.notReadyReason === undefined ? Infinity : this.#readiness.msToNextProbe;
    const nowMs = this.#env.clock.monotonicMs();
    const slotsFull = this.#slots.size >= this.#env.options.streamConcurrency;
    const scanMs = slotsFull ? Infinity : this.#msToScan(nowMs);
    return Math.max(0, Math.min(scanMs, this.#readiness.msToNextProbe));
  }
}

function schedulerBug(cause: unknown): AssertionError {
  return new AssertionError(`the purge scheduler failed: ${errorText(cause)}`, { cause });
}
