/**
 * Limits the memory that the open calls of all clients hold. gRPC keeps the metadata and the request of a call before a handler can
 * check its credentials. Without a limit, an unauthenticated client could fill the memory with calls that never end.
 *
 * Above the limit, the connection that holds the most is closed. Refusing new calls instead would let that client lock others out.
 */
export class CallMemory<Connection> {
  readonly #limitBytes: number;
  readonly #close: (connection: Connection) => void;
  readonly #held = new Map<Connection, number>();
  #totalBytes = 0;

  constructor(limitBytes: number, close: (connection: Connection) => void) {
    this.#limitBytes = limitBytes;
    this.#close = close;
  }

  opened(connection: Connection): void {
    this.#held.set(connection, 0);
  }

  hold(connection: Connection, bytes: number): void {
    this.#add(connection, bytes);
    if (this.#totalBytes <= this.#limitBytes) return;
    // One is enough: it holds at least what was just added.
    let largest = connection;
    let largestBytes = 0;
    for (const [other, heldBytes] of this.#held) {
      if (heldBytes > largestBytes) [largest, largestBytes] = [other, heldBytes];
    }
    this.closed(largest);
    this.#close(largest);
  }

  release(connection: Connection, bytes: number): void {
    this.#add(connection, -bytes);
  }

  closed(connection: Connection): void {
    this.#totalBytes -= this.#held.get(connection) ?? 0;
    this.#held.delete(connection);
  }

  #add(connection: Connection, bytes: number): void {
    const heldBytes = this.#held.get(connection);
    // Calls end after their connection.
    if (heldBytes === undefined) return;
    this.#held.set(connection, heldBytes + bytes);
    this.#totalBytes += bytes;
  }
}
