/**
 * Decides whether the store can be purged. Nothing starts before a probe has succeeded and the bucket bears this cluster's
 * marker, and the other voters have the same bucket (P9).
 * The next probe is due after `probeIntervalMs`, because versioning may have been switched on, or at once after
 * an error that concerns the whole bucket or a jump of our clock. The marker is checked every minute.
 */
import { ObjectStoreError, type Capabilities, type ObjectStore } from '../../objectstore/object-store.js';
import { backoffMs } from '../../../shared/backoff.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import type { Logger } from '../../../shared/logger.js';
import type { Random } from '../../../shared/random.js';
import { assertDefined } from '../../../shared/assert.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { cutText } from '../failure.js';
import type { PurgeMetrics } from '../metrics.js';
import type { BucketDoubt } from '../purge-cluster.js';
import type { BucketOwnership } from './ownership-marker.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { abortable } from '../../../shared/abort.js';

/** The longest time that two clusters may share a bucket before one of them notices. */
const OWNERSHIP_INTERVAL_MS = MINUTE_MS;
/** A greater jump of our wall clock is checked by a probe, because the monotonic clock stands still while a machine sleeps. */
const CLOCK_JUMP_MS = 30_000;
/** The comparison of the members' buckets is read from memory. */
const DOUBT_POLL_MS = 100;

export interface StoreReadinessDeps {
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: PurgeMetrics;
  readonly ownership: BucketOwnership;
  readonly bucketDoubt: () => BucketDoubt | undefined;
  readonly probeIntervalMs: number;
  readonly backoff: { readonly initialMs: number; readonly maxMs: number };
  /** Called after each successful probe. */
  readonly onProbed: (capabilities: Capabilities) => void;
}

export class StoreReadiness {
  readonly #deps: StoreReadinessDeps;
  #capabilities: Capabilities | undefined;
  #notReadyReason: string | undefined = 'not probed yet';
  /** Wall clock. */
  #probedMs = 0;
  /** Our wall clock minus the monotonic one, at the last successful probe. */
  #probedAheadMs = 0;
  #failures = 0;
  /** Monotonic. */
  #nextProbeMs = 0;
  /** Monotonic. */
  #nextVerifyMs = 0;

  constructor(deps: StoreReadinessDeps) {
    this.#deps = deps;
  }

  /** Why nothing may start. Undefined: ready. */
  get notReadyReason(): string | undefined {
    if (this.#notReadyReason !== undefined) return this.#notReadyReason;
    const obstacle = this.#deps.ownership.obstacle ?? this.#deps.bucketDoubt()?.message;
    return obstacle === undefined ? undefined : `storage: ${obstacle}`;
  }

  /** The store itself works. Only its marker or the other voters can then keep purges from starting. */
  get isUsable(): boolean {
    return this.#notReadyReason === undefined;
  }

  /** No probe has ended yet, with success or failure. */
  get isStarting(): boolean {
    return this.#capabilities === undefined && this.#failures === 0;
  }

  /** The last successful probe, for status. Undefined before the first. */
  get found(): { readonly capabilities: Capabilities; readonly probedMs: number } | undefined {
    return this.#capabilities && { capabilities: this.capabilities, probedMs: this.#probedMs };
  }

  /**
   * The result of the last successful probe. Nothing starts before the first, so there is always one. The offset of the store's
   * clock is that of now: our wall clock may have been set since the probe, and runs at half speed while committed time is ahead.
   */
  get capabilities(): Capabilities {
    const probed = assertDefined(this.#capabilities, 'the store was used before it was probed');
    const { clockOffsetMs } = probed;
    return clockOffsetMs === undefined
      ? probed
      : { ...probed, clockOffsetMs: clockOffsetMs - this.#gainedMs };
  }

  /** What our wall clock has gained on the monotonic one since the last successful probe. */
  get #gainedMs(): number {
    const { clock } = this.#deps;
    return Math.trunc(clock.wallMs() - clock.monotonicMs() - this.#probedAheadMs);
  }

  /** When {@link probeIfDue} should be called and {@link notReadyReason} be read again. */
  get msToNextProbe(): number {
    const dueInMs = Math.max(
      0,
      Math.min(this.#nextProbeMs, this.#nextVerifyMs) - this.#deps.clock.monotonicMs(),
    );
    return this.#deps.bucketDoubt() === undefined ? dueInMs : Math.min(dueInMs, DOUBT_POLL_MS);
  }

  /** Starts nothing until another probe succeeds. That probe is due at once. */
  doubt(reason: string): void {
    this.#notReadyReason = reason;
    this.#nextProbeMs = 0;
  }

  /** Probes, or checks the marker, if it is due. Throws only bugs; after `leading` has aborted it may throw any error. */
  async probeIfDue(leading: AbortSignal): Promise<void> {
    const { clock, logger, metrics, store } = this.#deps;
    if (Math.abs(this.#gainedMs) > CLOCK_JUMP_MS && this.#failures === 0) this.#nextProbeMs = 0;
    if (this.msToNextProbe > 0) return;
    const startedMs = clock.monotonicMs();
    try {
      if (startedMs < this.#nextProbeMs) {
        await this.#verify(this.capabilities, leading);
        return;
      }
      const capabilities = await abortable(store.probe({ signal: leading }), leading);
      const aheadMs = clock.wallMs() - clock.monotonicMs();
      await this.#verify(capabilities, leading);
      this.#capabilities = capabilities;
      this.#probedAheadMs = aheadMs;
      this.#probedMs = clock.wallMs();
      this.#failures = 0;
      // The features that a full store lacks should return soon after a purge has made room.
      const waitMsMax = capabilities.writeProblem === undefined ? Infinity : OWNERSHIP_INTERVAL_MS;
      this.#nextProbeMs = clock.monotonicMs() + Math.min(this.#deps.probeIntervalMs, waitMsMax);
      if (this.#notReadyReason !== undefined)
        logger.info(
          { event: 'store.ready', store: store.description, capabilities },
          'object store probe succeeded, purges may start',
        );
      this.#notReadyReason = undefined;
      metrics.requestFinished('probe', 'ok', clock.monotonicMs() - startedMs);
      this.#deps.onProbed(capabilities);
    } catch (error) {
      if (isUnrecoverable(error) || leading.aborted) throw error;
      this.#failures++;
      this.#nextProbeMs =
        clock.monotonicMs() + backoffMs(this.#deps.backoff, this.#failures, this.#deps.random);
      this.#nextVerifyMs = this.#nextProbeMs;
      const kind = error instanceof ObjectStoreError ? error.kind : 'INVALID';
      metrics.requestFinished('probe', kind, clock.monotonicMs() - startedMs);
      this.#notReadyReason = cutText(`storage: ${errorText(error)}`);
      logger.warn(
        { event: 'store.failed', store: store.description, kind, err: error, failures: this.#failures },
        'object store probe failed',
      );
    }
  }

  /** Verifies by its marker that the bucket is ours: two clusters never purge one bucket (P9). */
  async #verify(capabilities: Capabilities, leading: AbortSignal): Promise<void> {
    const { clock, logger, ownership, store } = this.#deps;
    const before = ownership.obstacle;
    await ownership.verify(capabilities, leading);
    this.#nextVerifyMs = clock.monotonicMs() + OWNERSHIP_INTERVAL_MS;
    const { obstacle } = ownership;
    if (obstacle === before) return;
    if (obstacle === undefined)
      logger.info({ store: store.description }, 'the bucket has the ownership marker of this cluster');
    else logger.error({ event: 'store.foreign', store: store.description }, `purges stopped: ${obstacle}`);
  }
}
