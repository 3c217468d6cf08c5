/**
 * The node's clock and its watchdog. A late timer shows that the event loop was blocked. A write that does not end shows that
 * the disk hangs. In both cases a leader can no longer do its work, although it still sends heartbeats (etcd #13527). It must
 * step down, and its purger must stop.
 *
 * A wake-up costs an idle process far more than a tick does. After an election timeout without a write or a change of role, the
 * ticker therefore rests: it runs several ticks at each wake-up, and a follower runs them when a heartbeat has woken it anyway.
 * A tick may then be late, but it is never early. A follower whose heartbeats have stopped does not rest: two followers that
 * wake up together would often time out together, and split the vote.
 */
import { STEP_DOWN_ELECTION_TIMEOUTS } from '../../raft/config.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';

export interface TickerDeps {
  readonly clock: Clock;
  readonly tickMs: number;
  /** Ticks for each wake-up at rest. 1: the ticker never rests. */
  readonly restTicks: number;
  readonly electionTimeoutMs: number;
  readonly logger: Logger;
  /** How long a leader has waited for its own disk, if the other disks are much faster (`lagging-leader.ts`). Otherwise 0. */
  readonly diskLagMs: () => number;
  /** A leader is known, and no write is on its way to the disk. */
  readonly isSettled: () => boolean;
  readonly isLeader: () => boolean;
  readonly tick: () => void;
  readonly stepDown: (cause: string) => void;
  readonly observeLag: (lagMs: number) => void;
}

/** Number of ticks for which lags are remembered, to find the longest one. */
const LAG_WINDOW_TICKS = 200;

export class Ticker {
  readonly #deps: TickerDeps;
  #timer: Timer | undefined;
  /** Of the next tick. */
  #dueAtMs = 0;
  /** The ticks that the timer will run. It expires when the last of them is due. */
  #plannedTicks = 1;
  #idleTicks = 0;
  #heartbeatAtMs = -Infinity;
  #lags: number[] = [];

  constructor(deps: TickerDeps) {
    this.#deps = deps;
  }

  /** The longest lag of about the last ten seconds. */
  get lagMs(): number {
    return this.#lags.length === 0 ? 0 : Math.max(...this.#lags);
  }

  start(): void {
    this.#dueAtMs = this.#deps.clock.monotonicMs() + this.#deps.tickMs;
    this.#arm(1);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Leaves idle mode, and drops the deferred ticks. They would shorten timeouts that have only just begun. */
  wake(): void {
    this.#idleTicks = 0;
    if (!this.#isResting()) return;
    this.#dueAtMs = Math.max(this.#dueAtMs, this.#deps.clock.monotonicMs());
    this.#arm(1);
  }

  /** Runs the ticks that are due. After the heartbeat they would count as silence of the leader. */
  beforeHeartbeat(): void {
    const { clock, tickMs, restTicks } = this.#deps;
    this.#heartbeatAtMs = clock.monotonicMs();
    if (!this.#isResting()) return;
    const dueTicks = Math.floor((this.#heartbeatAtMs - this.#dueAtMs) / tickMs) + 1;
    // The rest is one tick longer, so that the next heartbeat arrives before the timer expires.
    if (dueTicks > 0) this.#run(Math.min(dueTicks, this.#plannedTicks), restTicks + 1);
  }

  #isResting(): boolean {
    return this.#timer !== undefined && this.#plannedTicks > 1;
  }

  get #expiresAtMs(): number {
    return this.#dueAtMs + (this.#plannedTicks - 1) * this.#deps.tickMs;
  }

  #arm(ticks: number): void {
    const { clock, restTicks } = this.#deps;
    this.#timer?.cancel();
    this.#plannedTicks = ticks;
    this.#timer = clock.setTimer(Math.max(0, this.#expiresAtMs - clock.monotonicMs()), () => {
      this.#run(ticks, restTicks);
    });
  }

  /** Never runs more ticks than were planned, however late it is. They would time out peers to which nothing was sent. */
  #run(ticks: number, nextRestTicks: number): void {
    const { clock, tickMs, electionTimeoutMs, restTicks } = this.#deps;
    const nowMs = clock.monotonicMs();
    const lagMs = Math.max(0, nowMs - this.#expiresAtMs);
    this.#deps.observeLag(lagMs);
    this.#watch(lagMs);
    for (let count = 0; count < ticks; count++) {
      this.#lags.push(lagMs);
      if (this.#lags.length > LAG_WINDOW_TICKS) this.#lags.shift();
      this.#idleTicks++;
      this.#deps.tick();
      // The tick may have ended the node.
      if (this.#timer === undefined) return;
    }
    this.#dueAtMs = Math.max(this.#dueAtMs + ticks * tickMs, nowMs);
    const isIdle = this.#idleTicks * tickMs >= electionTimeoutMs && this.#deps.isSettled();
    const isLed = this.#deps.isLeader() || nowMs - this.#heartbeatAtMs < restTicks * tickMs;
    this.#arm(isIdle && isLed ? nextRestTicks : 1);
  }

  #watch(lagMs: number): void {
    const { electionTimeoutMs, logger } = this.#deps;
    if (!this.#deps.isLeader()) return;
    const diskMs = this.#deps.diskLagMs();
    if (lagMs > STEP_DOWN_ELECTION_TIMEOUTS * electionTimeoutMs) {
      logger.warn(
        { event: 'node.stalled', lagMs },
        'the event loop stood still for longer than two election timeouts; stepping down',
      );
      this.#deps.stepDown(`event loop stalled for ${Math.round(lagMs)} ms`);
    } else if (diskMs > electionTimeoutMs) {
      logger.warn(
        { event: 'node.stalled', diskMs },
        'a log write takes longer than an election timeout; stepping down',
      );
      this.#deps.stepDown(`disk stalled for ${Math.round(diskMs)} ms`);
    }
  }
}
