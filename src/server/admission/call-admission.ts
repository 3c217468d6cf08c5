/**
 * Limits how many calls of clients begin in one turn of the event loop.
 *
 * Node reads up to 2 MiB from each socket in a turn, which can be tens of thousands of calls. gRPC sets up each of them before its
 * credentials are checked. An unauthenticated client could thereby stall a leader for longer than an election timeout.
 *
 * Calls beyond the limit wait, and their connections take turns. Node cannot stop reading from an HTTP/2 connection, so a connection
 * that adds much to a full backlog is closed.
 */

export interface AdmissionLimits {
  readonly callsPerTurn: number;
  /** Calls of all connections. */
  readonly backlogMax: number;
  /** This many calls of a connection may wait even if the backlog is full, so that a flood does not lock others out. */
  readonly fairShare: number;
}

export class CallAdmission<Connection> {
  readonly #limits: AdmissionLimits;
  readonly #close: (connection: Connection) => void;
  /** The connection whose turn is next comes first. No list is empty. */
  readonly #waiting = new Map<Connection, (() => void)[]>();
  /** Shrinks only with the turns. If closing made room, each of many connections could fill it again within one turn. */
  #backlog = 0;

  constructor(limits: AdmissionLimits, close: (connection: Connection) => void) {
    this.#limits = limits;
    this.#close = close;
  }

  /** Calls `begin` now or in a later turn, in the order of the connection's calls. It never does once the connection is closed. */
  admit(connection: Connection, begin: () => void): void {
    const { callsPerTurn, backlogMax, fairShare } = this.#limits;
    if (this.#backlog++ === 0) setImmediate(() => this.#turn());
    if (this.#backlog <= callsPerTurn && this.#waiting.size === 0) {
      begin();
      return;
    }
    const calls = this.#waiting.get(connection) ?? [];
    if (this.#backlog > backlogMax && calls.length >= fairShare) {
      this.closed(connection);
      this.#close(connection);
      return;
    }
    calls.push(begin);
    this.#waiting.set(connection, calls);
  }

  closed(connection: Connection): void {
    this.#waiting.delete(connection);
  }

  #turn(): void {
    let left = this.#limits.callsPerTurn;
    // The backlog is never less than the calls that wait.
    this.#backlog = Math.max(0, this.#backlog - left);
    if (this.#backlog > 0) setImmediate(() => this.#turn());
    // The loop meets a connection again after it was moved to the end.
    for (const [connection, calls] of this.#waiting) {
      if (left-- === 0) return;
      const begin = calls.shift();
      this.#waiting.delete(connection);
      if (calls.length > 0) this.#waiting.set(connection, calls);
      begin?.();
    }
  }
}
