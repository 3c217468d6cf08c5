/** A follower does not use the object store. Without this watch, its revoked key or wrong bucket would be noticed only when it has to lead. */
import type { ObjectStore } from '../../objectstore/object-store.js';
import { OWNERSHIP_MARKER_KEY } from '../../objectstore/reserved-keys.js';
import { type Clock, sleep } from '../../../shared/clock.js';
import { Duty } from '../../../shared/duty.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import { markerMismatch } from './ownership-marker.js';

const READ_EVERY_MS = MINUTE_MS;
/** After an outage of the whole store, a follower should not be blamed for long. */
const RETRY_MS = 10 * SECOND_MS;
/** Until the first success. A new or restored cluster binds its bucket in its first seconds. */
const FIRST_RETRY_MS = 2 * SECOND_MS;
/** The leader reads the marker every minute too. If the whole store fails, its alarm therefore comes first. */
const ALARM_AFTER_MS = 90 * SECOND_MS;

export interface StoreWatchDeps {
  readonly clock: Clock;
  readonly store: Pick<ObjectStore, 'getObject'>;
  readonly clusterId: string;
  readonly isJoining: boolean;
  /** The cluster whose marker the leader will replace. */
  readonly takeOverFrom?: string | undefined;
  /** The bucket's id in this member's catalog. It is undefined until the cluster has bound a bucket. */
  readonly boundId: () => string | undefined;
}

export class StoreWatch {
  readonly #deps: StoreWatchDeps;
  readonly #duty: Duty;
  #hasFoundMarker = false;

  constructor(deps: StoreWatchDeps) {
    this.#deps = deps;
    this.#duty = new Duty(deps.clock, ALARM_AFTER_MS);
  }

  /**
   * Settings that have never worked get no patience, so that an operator who restarts one member after another stops at the first.
   * Neither does a marker that has gone, because that is an answer of the store, and no outage.
   */
  get problem(): string | undefined {
    return this.#duty.problem ?? (this.#hasFoundMarker ? undefined : this.#duty.failure);
  }

  /** Runs until the signal fires. Throws only bugs and fatal errors. */
  async run(logger: Logger, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        if (this.#deps.boundId() !== undefined) await this.#duty.attempt(() => this.assertMarker(signal));
      } catch (error) {
        if (isUnrecoverable(error)) throw error;
        logger.debug({ err: error }, 'could not read from the object store, will retry');
      }
      await sleep(this.#deps.clock, this.#waitMs, signal);
    }
  }

  get #waitMs(): number {
    if (!this.#hasFoundMarker) return FIRST_RETRY_MS;
    return this.#duty.failure === undefined ? READ_EVERY_MS : RETRY_MS;
  }

  /** Rejects if this member could not purge its bucket. Until a new cluster has bound a bucket, each first member may mark its own. */
  async assertMarker(signal: AbortSignal): Promise<void> {
    const { store, clusterId, takeOverFrom, isJoining, boundId } = this.#deps;
    if (boundId() === undefined && !isJoining) return;
    const bytes = await store.getObject(OWNERSHIP_MARKER_KEY, { signal });
    const mismatch =
      bytes === undefined ? 'is missing there' : markerMismatch(bytes, [clusterId, takeOverFrom], boundId());
    this.#hasFoundMarker = mismatch === undefined;
    if (mismatch !== undefined)
      throw new Error(`${OWNERSHIP_MARKER_KEY} ${mismatch}; check its --object-store and its mounts`);
  }
}
