/**
 * Runs every store request of a purge: takes a slot in the throttle, measures and counts the request, and reports the
 * outcome to the throttle (P6).
 */
import type { Clock } from '../../../shared/clock.js';
import { ObjectStoreError } from '../../objectstore/object-store.js';
import type { PurgeMetrics, StoreRequestKind } from '../metrics.js';
import type { Permit, Throttle } from '../../objectstore/pacing/throttle.js';
import { abortable } from '../../../shared/abort.js';

export class StoreRequests {
  readonly throttle: Throttle;
  readonly #clock: Clock;
  readonly #metrics: PurgeMetrics;
  readonly #leading: AbortSignal;

  /** `leading` fires when leadership ends: requests in flight are aborted and not awaited. */
  constructor(throttle: Throttle, clock: Clock, metrics: PurgeMetrics, leading: AbortSignal) {
    this.throttle = throttle;
    this.#clock = clock;
    this.#metrics = metrics;
    this.#leading = leading;
  }

  /**
   * Runs `request` when there is a free slot. `stopSignal` fires when no new request may be sent (paused, or leadership is
   * over). The call then rejects with the signal's reason and does not call `request`.
   */
  async run<T>(
    kind: StoreRequestKind,
    stopSignal: AbortSignal,
    request: (permit: Permit) => Promise<T>,
  ): Promise<T> {
    const permit = await this.throttle.acquire(stopSignal);
    const startedMs = this.#clock.monotonicMs();
    let clean = false;
    let outcome: Parameters<PurgeMetrics['requestFinished']>[1] = 'stopped';
    try {
      stopSignal.throwIfAborted();
      const result = await abortable(
        request({
          ...permit,
          throttled: () => {
            permit.throttled();
            this.#metrics.throttled();
          },
        }),
        this.#leading,
      );
      clean = true;
      outcome = 'ok';
      return result;
    } catch (error) {
      if (error instanceof ObjectStoreError) {
        outcome = error.kind;
        if (error.kind === 'THROTTLED') {
          permit.throttled();
          this.#metrics.throttled();
        }
      }
      throw error;
    } finally {
      permit.release(clean);
      this.#metrics.requestFinished(kind, outcome, this.#clock.monotonicMs() - startedMs);
    }
  }
}
