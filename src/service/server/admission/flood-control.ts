/**
 * Limits how many calls arrive in one turn of the event loop. Node reads up to 2 MiB from each socket in a turn, and even refusing so many
 * calls would stall a leader for longer than an election timeout. Pausing the reads would need a Duplex between each socket and its
 * HTTP/2 session, which makes every ordinary call more expensive.
 *
 * - The connections that crowd a turn get a lower limit of open calls: those that they have, and some headroom.
 *   Further calls wait in the client. The headroom grows again while no turn is crowded.
 * - A client obeys a new limit only after a round trip, or never. A connection is closed if it adds much to an overfull turn, or goes
 *   on crowding turns without acknowledging its limit.
 * - The client of a closed connection comes back at once. While a flood lasts, new connections therefore begin with a lower limit.
 */
import type { Clock, Timer } from '../../../shared/clock.js';
import { OPEN_CALLS_PER_CONNECTION_MAX } from '../limits.js';

export interface FloodControlDeps<Connection> {
  readonly clock: Clock;
  /** Runs the callback when the sockets have been read. */
  readonly defer: (callback: () => void) => void;
  readonly openCalls: (connection: Connection) => number;
  /** Announces the connection's limit of open calls. False: the client has not acknowledged the previous one. */
  readonly limit: (connection: Connection, openCallsMax: number) => boolean;
  /** Whether the client has ever acknowledged a limit. A gRPC library does so before its first call. */
  readonly readsLimits: (connection: Connection) => boolean;
  readonly close: (connection: Connection) => void;
  /** Called after each turn that has brought very many calls, whether they were refused or not. */
  readonly onFlood: () => void;
}

/** Ordinary work brings fewer calls in one turn. */
const FLOODED_TURN_CALLS = 1_024;
/** A turn is crowded if it refuses more calls. The connections that crowd it share so much headroom. */
const CROWDED_TURN_REFUSALS = 160;
/** So many calls of a connection do not crowd a turn, and it always has room for them. */
const FEW_CALLS = 4;
const REVIEW_EVERY_MS = 500;
const HEADROOM_GROWTH = 1.5;
/** Beyond it, the limit is lifted. */
const HEADROOM_MAX = 1_024;
/** One client that respects its limit cannot overfill a turn. */
const OVERFULL_TURN_CALLS = OPEN_CALLS_PER_CONNECTION_MAX + 512;
/** A connection may add this many calls even to an overfull turn, so that a flood does not lock others out. */
const FAIR_SHARE = 64;
/** Counted from the last connection that was closed because of its calls. */
const FLOOD_ENDS_MS = 2_000;
/** What a new connection begins with during a flood. */
const FIRST_HEADROOM = 128;

export class FloodControl<Connection> {
  readonly #deps: FloodControlDeps<Connection>;
  /** The connections with a lower limit. */
  readonly #headrooms = new Map<Connection, number>();
  /** The calls with which a connection has crowded turns since a limit could last be announced to it. */
  readonly #unheeded = new Map<Connection, number>();
  /** The calls of this turn. */
  readonly #arrivals = new Map<Connection, number>();
  #turnCalls = 0;
  #turnRefusals = 0;
  #review: Timer | undefined;
  #floodedUntilMs = -Infinity;

  constructor(deps: FloodControlDeps<Connection>) {
    this.#deps = deps;
  }

  opened(connection: Connection): void {
    if (this.#deps.clock.monotonicMs() < this.#floodedUntilMs) this.#limit(connection, FIRST_HEADROOM);
  }

  arrived(connection: Connection, isRefused: boolean): void {
    if (isRefused) this.#turnRefusals++;
    if (this.#turnCalls++ === 0) this.#deps.defer(() => this.#endTurn());
    const calls = (this.#arrivals.get(connection) ?? 0) + 1;
    this.#arrivals.set(connection, calls);
    if (calls <= FAIR_SHARE) return;
    // Only a client that can be slowed down is allowed a whole burst.
    const turnCallsMax = this.#deps.readsLimits(connection) ? OVERFULL_TURN_CALLS : FLOODED_TURN_CALLS;
    if (this.#turnCalls > turnCallsMax) this.shed(connection);
  }

  /** Closes a connection because of its calls. */
  shed(connection: Connection): void {
    this.#prolongFlood();
    this.#deps.close(connection);
  }

  /** HTTP/2 itself closes a connection that exceeds its limit, and reports only a violation of the protocol. */
  violatedProtocol(connection: Connection): void {
    if (this.#headrooms.has(connection)) this.#prolongFlood();
  }

  /** The connection has closed, or its limit must not change any more. */
  forget(connection: Connection): void {
    this.#headrooms.delete(connection);
    this.#arrivals.delete(connection);
    this.#unheeded.delete(connection);
  }

  #endTurn(): void {
    if (this.#turnRefusals > CROWDED_TURN_REFUSALS) {
      const crowding = [...this.#arrivals].filter(([, calls]) => calls > FEW_CALLS);
      const headroom = Math.max(FEW_CALLS, CROWDED_TURN_REFUSALS / crowding.length);
      for (const [connection, calls] of crowding) this.#restrain(connection, calls, headroom);
    }
    if (this.#turnCalls > FLOODED_TURN_CALLS) this.#deps.onFlood();
    this.#turnCalls = 0;
    this.#turnRefusals = 0;
    this.#arrivals.clear();
  }

  #prolongFlood(): void {
    this.#floodedUntilMs = this.#deps.clock.monotonicMs() + FLOOD_ENDS_MS;
  }

  #restrain(connection: Connection, calls: number, headroom: number): void {
    this.#unheeded.set(connection, (this.#unheeded.get(connection) ?? 0) + calls);
    this.#limit(connection, headroom);
    // A limit reaches the client before the refusals that make room for so many calls.
    if ((this.#unheeded.get(connection) ?? 0) > OVERFULL_TURN_CALLS) this.shed(connection);
  }

  #limit(connection: Connection, headroom: number): void {
    const { clock, openCalls, limit } = this.#deps;
    const wanted = headroom > HEADROOM_MAX ? Infinity : openCalls(connection) + Math.floor(headroom);
    const isAnnounced = limit(connection, Math.min(wanted, OPEN_CALLS_PER_CONNECTION_MAX));
    if (isAnnounced) this.#unheeded.delete(connection);
    if (isAnnounced && wanted === Infinity) {
      this.#headrooms.delete(connection);
      return;
    }
    this.#headrooms.set(connection, headroom);
    if (this.#review !== undefined) return;
    this.#review = clock.setTimer(REVIEW_EVERY_MS, () => {
      this.#review = undefined;
      for (const [limited, before] of this.#headrooms) this.#limit(limited, before * HEADROOM_GROWTH);
    });
  }
}
