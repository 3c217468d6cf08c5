/**
 * If the leader's clock is certainly wrong, it transfers leadership to a member with a correct clock. Safety does not depend
 * on it, because the clocks of all voters stamp the entries (`cluster-clock.ts`). But a wrong clock is a sign of a faulty
 * machine, and the cluster should not rely on one. After a transfer the next one waits a minute, and then twice as long each
 * time, up to an hour: an election may return leadership to the same member, and leadership must not move back and forth.
 */
import type { MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';
import type { ClockMeasurement } from '../../transport/transport.js';

const AGAIN_AFTER_MS = MINUTE_MS;
const AGAIN_AFTER_MS_MAX = HOUR_MS;

export interface ClockHandoverDeps {
  /** Only its monotonic time is used. */
  readonly clock: Clock;
  readonly logger: Logger;
  /** Ticks between two checks. */
  readonly everyTicks: number;
  /** A clock with a larger offset is wrong. */
  readonly boundMs: number;
  readonly isLeader: () => boolean;
  /** This machine's clock minus the cluster's time. Undefined: the time is not known. */
  readonly ownOffsetMs: () => number | undefined;
  /** The other voters that can serve, the most up-to-date first. */
  readonly successors: () => readonly MemberId[];
  /** A member's clock minus this machine's clock. */
  readonly clockOf: (member: MemberId) => ClockMeasurement | undefined;
  /** Returns false if the transfer cannot start now. */
  readonly transfer: (to: MemberId) => boolean;
}

export class ClockHandover {
  readonly #deps: ClockHandoverDeps;
  #ticks = 0;
  /** The earliest time of the next transfer, monotonic. */
  #notBeforeMs = -Infinity;
  #againAfterMs = AGAIN_AFTER_MS;

  constructor(deps: ClockHandoverDeps) {
    this.#deps = deps;
  }

  tick(): void {
    const { clock, logger, everyTicks, isLeader, ownOffsetMs, transfer } = this.#deps;
    if (++this.#ticks % everyTicks !== 0 || !isLeader()) return;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#notBeforeMs) return;
    const offsetMs = ownOffsetMs();
    const to = offsetMs === undefined ? undefined : this.#betterThan(offsetMs);
    if (to === undefined || !transfer(to)) return;
    this.#notBeforeMs = nowMs + this.#againAfterMs;
    this.#againAfterMs = Math.min(2 * this.#againAfterMs, AGAIN_AFTER_MS_MAX);
    logger.warn(
      { event: 'clock.wrong', to, offsetMs },
      'the clock of this machine is wrong: transferring leadership',
    );
  }

  /** The most up-to-date voter among those with a clock that is certainly right. */
  #betterThan(offsetMs: number): MemberId | undefined {
    const { boundMs, successors, clockOf } = this.#deps;
    return successors().find((id) => {
      const measured = clockOf(id);
      if (measured === undefined) return false;
      const isWrongHere = Math.abs(offsetMs) - measured.errorMs > boundMs;
      const isRightThere = Math.abs(offsetMs + measured.offsetMs) + measured.errorMs <= boundMs;
      return isWrongHere && isRightThere;
    });
  }
}
