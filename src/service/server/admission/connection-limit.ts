/**
 * Limits the connections of a listener, so that unknown clients cannot use up the file descriptors that the
 * node needs for its disk and its peers. A connection is busy while a call is open on it (a watch and a
 * keep-alive are calls). Otherwise it is idle.
 *
 * - An idle connection is closed after a while, or earlier if a new connection needs its place. The one that
 *   has been idle the longest is closed first.
 * - A busy connection is never closed for another. If all are busy, a new connection waits in a small reserve
 *   for a short time. It stays if it turns out to be a member's, or if a place becomes free.
 * - Connections of members are not counted. Only their calls identify them, so a new one is unknown at first.
 */
import type { Clock, Timer } from '../../../shared/clock.js';

const IDLE_MAX_MS = 300_000;
const POLL_EVERY_MS = 30_000;
/** A member makes its first call within a round trip. */
const RESERVE_MS = 5_000;
/** At most a quarter of all places. */
const RESERVE_MAX = 16;

export interface ConnectionLimitOptions<Connection> {
  readonly connectionsMax: number;
  readonly clock: Clock;
  /** `closed` must be called afterwards. */
  readonly close: (connection: Connection) => void;
  /** Called when connections are closed to make room, for the first time in a while. */
  readonly onPressure: () => void;
}

/** The log message for `onPressure`. */
export function closedForOthers(what: string): string {
  return `the ${what} port has reached its connection limit: idle connections are closed for new ones, and new clients may be refused`;
}

interface State {
  calls: number;
  memberCalls: number;
  idleSinceMs: number;
}

export class ConnectionLimit<Connection> {
  readonly #options: ConnectionLimitOptions<Connection>;
  readonly #reserve: number;
  readonly #open = new Map<Connection, State>();
  /** The one that has been idle the longest comes first. */
  readonly #idle = new Set<Connection>();
  /** The connections in the reserve, the oldest first, each with the timer that ends its stay. */
  readonly #waiting = new Map<Connection, Timer>();
  #members = 0;
  #pressureMs = -Infinity;
  #timer: Timer | undefined;

  constructor(options: ConnectionLimitOptions<Connection>) {
    this.#options = options;
    this.#reserve = Math.min(RESERVE_MAX, Math.floor(options.connectionsMax / 4));
  }

  get openCount(): number {
    return this.#open.size;
  }

  callsOf(connection: Connection): number {
    return this.#open.get(connection)?.calls ?? 0;
  }

  opened(connection: Connection): void {
    const { clock } = this.#options;
    this.#open.set(connection, { calls: 0, memberCalls: 0, idleSinceMs: clock.monotonicMs() });
    this.#timer ??= clock.setTimer(POLL_EVERY_MS, () => this.#closeStale());
    if (!this.#isOver()) {
      this.#idle.add(connection);
      return;
    }
    this.#pressure();
    const [longestIdle] = this.#idle;
    if (longestIdle !== undefined) {
      this.#close(longestIdle);
      this.#idle.add(connection);
      return;
    }
    const [oldest] = this.#waiting.keys();
    if (oldest !== undefined && this.#waiting.size >= this.#reserve) this.#close(oldest);
    this.#waiting.set(
      connection,
      clock.setTimer(RESERVE_MS, () => {
        if (this.#isOver()) this.#close(connection);
        else this.#settle(connection);
      }),
    );
  }

  callBegan(connection: Connection, isMembers: boolean): void {
    const state = this.#open.get(connection);
    if (state === undefined) return;
    state.calls++;
    this.#idle.delete(connection);
    if (!isMembers) return;
    if (state.memberCalls++ === 0) this.#members++;
    this.#settle(connection);
  }

  callEnded(connection: Connection, isMembers: boolean): void {
    const state = this.#open.get(connection);
    if (state === undefined) return;
    state.calls--;
    if (isMembers && --state.memberCalls === 0) this.#members--;
    if (state.calls > 0 || this.#waiting.has(connection)) return;
    state.idleSinceMs = this.#options.clock.monotonicMs();
    this.#idle.add(connection);
  }

  closed(connection: Connection): void {
    const state = this.#open.get(connection);
    if (state === undefined) return;
    if (state.memberCalls > 0) this.#members--;
    this.#open.delete(connection);
    this.#idle.delete(connection);
    this.#waiting.get(connection)?.cancel();
    this.#waiting.delete(connection);
  }

  stop(): void {
    this.#timer?.cancel();
    for (const timer of this.#waiting.values()) timer.cancel();
  }

  #isOver(): boolean {
    return this.#open.size - this.#members > this.#options.connectionsMax - this.#reserve;
  }

  /** Moves the connection from the reserve to a permanent place. */
  #settle(connection: Connection): void {
    const timer = this.#waiting.get(connection);
    if (timer === undefined) return;
    timer.cancel();
    this.#waiting.delete(connection);
    if (this.#open.get(connection)?.calls === 0) this.#idle.add(connection);
  }

  #close(connection: Connection): void {
    this.closed(connection);
    this.#options.close(connection);
  }

  #closeStale(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const connection of this.#idle) {
      const state = this.#open.get(connection);
      if (state !== undefined && nowMs - state.idleSinceMs < IDLE_MAX_MS) break;
      this.#close(connection);
    }
    this.#timer =
      this.#open.size === 0
        ? undefined
        : this.#options.clock.setTimer(POLL_EVERY_MS, () => this.#closeStale());
  }

  #pressure(): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#pressureMs >= IDLE_MAX_MS) {
      this.#pressureMs = nowMs;
      this.#options.onPressure();
    }
  }
}
