/**
 * The clock of the cluster. It stamps entries, is compared with committed time, and measures everything that is promised to
 * last (C3). The machine's own wall clock is never used alone. If it were wrong by hours, purges would begin early, requests
 * would be forgotten, and a prefix could be reused while deletes for its old owner are still in flight.
 *
 *   members' clocks, measured over the network --> agreedTimeMs --> the time
 *                                                                     |  committed time is ahead of it?
 *                                                                     v
 *                                        wallMs(): the time, or committed time at half speed
 *
 * Committed time is ahead if most clocks, or the only one, were wrong when it was stamped. It cannot be set back, because
 * the log and the order of the queues depend on it. If it stood still until the time catches up, even a purge without
 * a grace period would wait that long, perhaps a year. Therefore committed time continues at half speed until the time has
 * caught up. No promise is shortened, and a wait takes up to twice as long.
 *
 * A node does not know the time after it has started or its own clock was set. It must not stamp entries then:
 * {@link ClusterClock.stampMs} is undefined for the one round trip that it takes to ask the other members.
 */
import { TIME_MS_MAX } from '../../catalog/limits.js';
import type { MemberId } from '../../raft/types.js';
import type { Clock, Timer } from '../../../shared/clock.js';

/**
 * A wall clock does not drift this far between two readings. It was set, or the machine slept and its monotonic clock stood
 * still.
 */
export const CLOCK_SET_MS = 1_000;
/** The speed of committed time while it is ahead. */
const AHEAD_RATE = 0.5;

/** What a node knows about the clocks of other members. */
export interface ClockReadings {
  /** A member's wall clock minus this node's monotonic clock. Undefined: not measured, or not accurately enough. */
  aheadOfMonotonicMs(member: MemberId): number | undefined;
  /** Discards all measurements, because they may be wrong now, and measures again at once. */
  measureAgain(): void;
}

interface Membership {
  readonly memberId: MemberId;
  readonly voters: () => readonly MemberId[];
  readonly readings: ClockReadings;
}

export class ClusterClock implements Clock {
  readonly #machine: Clock;
  #membership: Membership | undefined;
  /** The time that was known last, minus the monotonic clock. */
  #held: number | undefined;
  /** The machine's wall clock minus its monotonic clock at the last reading. */
  #ownAheadMs: number;
  /** The latest committed time, and when it was committed (monotonic). */
  #committed = { timeMs: 0, atMs: 0 };

  constructor(machine: Clock) {
    this.#machine = machine;
    this.#ownAheadMs = machine.wallMs() - machine.monotonicMs();
  }

  monotonicMs(): number {
    return this.#machine.monotonicMs();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    return this.#machine.setTimer(delayMs, callback);
  }

  /** From now on the clocks of the members count. Before this call only the machine's own clock is known. */
  follow(membership: Membership): void {
    this.#membership = membership;
  }

  /** An entry with this time was committed. */
  committed(timeMs: number): void {
    const nowMs = this.monotonicMs();
    if (timeMs > this.#committedNowMs(nowMs)) this.#committed = { timeMs, atMs: nowMs };
  }

  /** The time for the next entry, in whole milliseconds. Undefined: the time is not known. */
  stampMs(): number | undefined {
    const membersMs = this.membersMs();
    return membersMs === undefined ? undefined : this.#notBehindCommitted(membersMs);
  }

  /** Like {@link stampMs}, but returns the best estimate if the time is not known. Whole milliseconds. */
  wallMs(): number {
    return this.#notBehindCommitted(this.#guessMs());
  }

  /** How far committed time is ahead of the time. */
  get committedAheadMs(): number {
    return Math.max(0, this.wallMs() - this.#guessMs());
  }

  /** The machine's own wall clock minus the time. Undefined: the time is not known. */
  get ownOffsetMs(): number | undefined {
    const membersMs = this.membersMs();
    return membersMs === undefined ? undefined : this.#machine.wallMs() - membersMs;
  }

  /** The time according to the clocks of the members. Undefined: not known. */
  membersMs(): number | undefined {
    const ownMs = this.#machine.wallMs();
    const monotonicMs = this.monotonicMs();
    const membership = this.#membership;
    if (membership === undefined) return undefined;
    const { memberId, voters, readings } = membership;
    const members = voters();
    const ownAheadMs = ownMs - monotonicMs;
    const wasSet = Math.abs(ownAheadMs - this.#ownAheadMs) > CLOCK_SET_MS;
    this.#ownAheadMs = ownAheadMs;
    if (wasSet && members.some((member) => member !== memberId)) readings.measureAgain();
    const knownMs: number[] = [];
    for (const member of members) {
      const aheadMs = member === memberId ? ownAheadMs : readings.aheadOfMonotonicMs(member);
      if (aheadMs !== undefined) knownMs.push(monotonicMs + aheadMs);
    }
    const heldMs = this.#held === undefined ? undefined : monotonicMs + this.#held;
    const timeMs = agreedTimeMs({ knownMs, members: members.length, heldMs });
    if (timeMs !== undefined) this.#held = timeMs - monotonicMs;
    return timeMs;
  }

  #guessMs(): number {
    const membersMs = this.membersMs();
    if (membersMs !== undefined) return membersMs;
    return this.#held === undefined ? this.#machine.wallMs() : this.monotonicMs() + this.#held;
  }

  #notBehindCommitted(timeMs: number): number {
    return Math.floor(Math.min(Math.max(timeMs, this.#committedNowMs(this.monotonicMs())), TIME_MS_MAX));
  }

  #committedNowMs(nowMs: number): number {
    const { timeMs, atMs } = this.#committed;
    return timeMs + (nowMs - atMs) * AHEAD_RATE;
  }
}

/** Two clocks count as equal up to this difference. It is small enough: deadlines are minutes, fences have larger margins. */
export const AGREEING_MS = 5_000;

export interface Clocks {
  /** The times of all clocks that this node knows, including its own. */
  readonly knownMs: readonly number[];
  /** Number of members with a clock that counts, whether this node knows its time or not. */
  readonly members: number;
  /** The time that this node knew before, advanced to now. Undefined: it never knew the time. */
  readonly heldMs: number | undefined;
}

/**
 * Determines the time from the clocks of several members, one of which may be wrong. The median of three or more clocks lies
 * between correct clocks, however wrong a single one is. The selection algorithms of Marzullo and NTP use the same argument.
 * If there are only two clocks and they differ, they do not show which one is right. A third source then decides: the time
 * that this node knew before, advanced with its monotonic clock. Pure.
 *
 * Undefined: too few clocks are known, or two differ and no third source shows which one is right.
 */
export function agreedTimeMs({ knownMs, members, heldMs }: Clocks): number | undefined {
  if (knownMs.length === 0 || 2 * knownMs.length <= members) return undefined;
  const witnesses = [...knownMs];
  if (heldMs !== undefined) {
    // It replaces every unknown clock. One more is added if the number is even, because there would be no middle one.
    while (witnesses.length < members || witnesses.length % 2 === 0) witnesses.push(heldMs);
  }
  witnesses.sort((a, b) => a - b);
  const upperMs = witnesses[Math.floor(witnesses.length / 2)] as number;
  const lowerMs = witnesses[Math.floor((witnesses.length - 1) / 2)] as number;
  return upperMs - lowerMs <= AGREEING_MS ? lowerMs : undefined;
}
