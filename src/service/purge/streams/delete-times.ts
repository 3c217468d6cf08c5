/**
 * C5: compares the time of each delete with the other clocks, and commits what they show, so that it outlasts this leader. No clock
 * is trusted more than another. The grace period begins at the latest time that the delete may have had, and objects count as new
 * from the earliest.
 *
 * A delete is compared with the store's clock at once, and again after the next probe. The probe before it may be out of date,
 * because both clocks of a machine can stand still while it is suspended. A new leader compares all pending deletes.
 * If the store has no clock, `clock-jumps.ts` protects the grace periods instead.
 */
import { reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import { delay } from '../../../shared/clock.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { propose, realDeleteTimeMs, storeHasClock, type PurgeEnvironment } from '../environment.js';
import type { StoreReadiness } from '../store/store-readiness.js';
import { ClockJumps, TOLERANCE_MS } from './clock-jumps.js';

/** If more deletes than this are recent, all pending deletes are checked. */
const RECENT_MAX = 10_000;
const FAILURE_PAUSE_MS = SECOND_MS;

/** The deletes since the last probe. The release of a hold starts a grace period too, so every change counts. */
interface Recent {
  streams: Set<Incarnation> | 'all';
  /** The lowest value of committed time minus monotonic time, with which any of them may have been stamped. */
  stampOffsetMs: number;
}

export class DeleteTimes {
  readonly #env: PurgeEnvironment;
  readonly #readiness: StoreReadiness;
  readonly #jumps: ClockJumps;
  #recent: Recent;
  /** The part of them that has not been compared at all. */
  #unchecked: Recent['streams'] = new Set();
  #probedMs: number | undefined;

  constructor(env: PurgeEnvironment, readiness: StoreReadiness) {
    this.#env = env;
    this.#readiness = readiness;
    this.#jumps = new ClockJumps(env);
    this.#recent = { streams: 'all', stampOffsetMs: this.#clockOffsetMs() };
  }

  saw({ state, incarnation }: StreamRecord): void {
    if (state !== 'DELETED') return;
    this.#jumps.sawDeadline();
    this.#unchecked = including(this.#unchecked, incarnation);
    this.#recent.streams = including(this.#recent.streams, incarnation);
    this.#recent.stampOffsetMs = Math.min(this.#recent.stampOffsetMs, this.#clockOffsetMs());
  }

  /** Reads no record while the clocks agree. False: a correction is still missing, and no purge may start. */
  async correct(): Promise<boolean> {
    const { clock, leading, logger } = this.#env;
    try {
      await this.#compare();
      return this.#storeHasClock() || (await this.#jumps.postponeDeadlines());
    } catch (error) {
      if (isUnrecoverable(error) || leading.aborted) throw error;
      logger.warn({ err: error }, 'could not correct the time of a delete, will retry');
      await delay(clock, FAILURE_PAUSE_MS, leading);
      return false;
    }
  }

  async #compare(): Promise<void> {
    const { committedAheadMs } = this.#env;
    const probedMs = this.#readiness.found?.probedMs;
    const isProbed = probedMs !== this.#probedMs;
    const { stampOffsetMs, streams: recent } = this.#recent;
    const streams = isProbed ? recent : this.#unchecked;
    const lagMs = this.#storeHasClock() ? this.#storeLeadMs() + this.#clockOffsetMs() - stampOffsetMs : 0;
    const isAhead = committedAheadMs() > TOLERANCE_MS;
    const isWrong = isAhead || lagMs > TOLERANCE_MS;
    this.#unchecked = new Set();
    this.#probedMs = probedMs;
    if (isProbed) this.#recent = { streams: new Set(), stampOffsetMs: this.#clockOffsetMs() };
    if (!isWrong) return;
    try {
      for await (const stream of this.#records(streams)) await this.#correctOne(stream, lagMs);
      // Older deletes too lie in the future once a clock that was ahead has been set back.
      if (isAhead && isProbed)
        for await (const stream of this.#records('all')) await this.#correctOne(stream, 0);
    } catch (error) {
      this.#unchecked = 'all';
      this.#recent = { streams: 'all', stampOffsetMs: Math.min(stampOffsetMs, this.#recent.stampOffsetMs) };
      throw error;
    }
  }

  async #correctOne(stream: StreamRecord, lagMaxMs: number): Promise<void> {
    const env = this.#env;
    const { state, incarnation, tombstoneRevision } = stream;
    if (state === 'ACTIVE') return;
    const { deleteTimeMs } = tombstoneOf(stream);
    const realMs = realDeleteTimeMs(env, stream);
    const isEarlier = realMs < (stream.realDeleteTimeMs ?? deleteTimeMs) - TOLERANCE_MS;
    // By the store's clock, the delete has happened by now at the latest.
    const lagMs = Math.ceil(Math.min(lagMaxMs, env.clock.wallMs() + this.#storeLeadMs() - deleteTimeMs));
    const isLater =
      state === 'DELETED' && reliesOnClock(stream) && lagMs > (stream.deleteLagMs ?? 0) + TOLERANCE_MS;
    if (!isEarlier && !isLater) return;
    const times = {
      realDeleteTimeMs: isEarlier ? realMs : undefined,
      deleteLagMs: isLater ? lagMs : undefined,
    };
    const result = await propose(env, {
      kind: 'correctDeleteTime',
      incarnation,
      tombstoneRevision,
      ...times,
    });
    // Otherwise the stream has been undeleted meanwhile.
    if (result.ok && result.changed)
      env.logger.warn(
        { incarnation, ...times },
        'the clocks disagree about the time of a delete; the safer time applies',
      );
  }

  async *#records(streams: Recent['streams']): AsyncGenerator<StreamRecord> {
    const { cluster } = this.#env;
    if (streams === 'all') yield* cluster.pendingPurges();
    else
      for (const incarnation of streams) {
        const stream = cluster.stream(incarnation);
        if (stream !== undefined) yield stream;
      }
  }

  #clockOffsetMs(): number {
    return this.#env.clock.wallMs() - this.#env.clock.monotonicMs();
  }

  #storeHasClock(): boolean {
    return storeHasClock(this.#env, this.#readiness.found?.capabilities);
  }

  /** The store's clock minus committed time. */
  #storeLeadMs(): number {
    return this.#readiness.found?.capabilities.clockOffsetMs ?? 0;
  }
}

function including(streams: Recent['streams'], incarnation: Incarnation): Recent['streams'] {
  return streams === 'all' || streams.size >= RECENT_MAX ? 'all' : streams.add(incarnation);
}
