/**
 * The connections of clients, and how they are closed without the loss of a request or an answer.
 *
 * A client may send a request on a kept connection at any moment, and cannot repeat a POST that crosses the close. At a
 * stop, the gateway therefore serves every request that still arrives, and answers it with `Connection: close`. It closes
 * a connection by itself only after a short time without any request. By then a busy client has used up its connections.
 *
 * The requests of a connection are served one after the other. Node passes on a pipelined request at once, but its answer has no
 * socket yet, and may never get one or close.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock } from '../../../shared/clock.js';
import { Condition } from '../../../shared/condition.js';

/** How long a stop waits for another request on kept connections. */
const IDLE_GRACE_MS = 250;
/** The same for a connection that is new, or on which a request has begun to arrive. */
const BEGUN_GRACE_MS = 2_000;
/** How long the rest of a body is discarded after the answer, before its connection is closed. The same as in nginx. */
const LINGER_MS = 30_000;
/** Requests that wait behind another one on their connection. Node keeps reading them, so a further one closes the connection. */
const PIPELINED_MAX = 100;

interface Connection {
  /** The answer to the request that is being served, until it is complete. */
  answer: ServerResponse | undefined;
  /** What had been read at the end of the last answer; -1 before the first. */
  answeredAtBytes: number;
  /** A WebSocket or server-sent events. A stop cannot wait for these, and their clients reconnect by themselves. */
  isEndless: boolean;
  pipelined: number;
  /** The last answer has been sent. */
  isClosing: boolean;
}

export class ClientConnections {
  readonly #clock: Clock;
  readonly #open = new Map<Socket, Connection>();
  readonly #changed = new Condition();
  #isDraining = false;
  #lastAnswerMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Idempotent. */
  add(socket: Socket): void {
    if (this.#open.has(socket)) return;
    const connection: Connection = {
      answer: undefined,
      answeredAtBytes: -1,
      isEndless: false,
      pipelined: 0,
      isClosing: false,
    };
    this.#open.set(socket, connection);
    // Node removes its own listener when a request offers another protocol. The socket closes after an error.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      this.#open.delete(socket);
      this.#changed.notify();
    });
    closeAfterBody(socket, connection);
  }

  /** Whether a request that arrives now is the only one on its connection. */
  isFree(socket: Socket): boolean {
    const connection = this.#open.get(socket);
    return connection?.isClosing === false && connection.answer === undefined && connection.pipelined === 0;
  }

  /** Calls `serve` when it is this request's turn, unless the connection ends first. The answer is then certain to close. */
  inTurn(socket: Socket, answer: ServerResponse, serve: () => void): void {
    const connection = this.#open.get(socket);
    if (connection === undefined) return;
    const begin = (): void => {
      if (socket.destroyed || connection.isClosing) return;
      connection.answer = answer;
      if (this.#isDraining) answer.shouldKeepAlive = false;
      serve();
    };
    if (answer.socket !== null) begin();
    else if (++connection.pipelined > PIPELINED_MAX) socket.destroy();
    else
      // Node is still in the middle of the change when it sends this event.
      answer.once('socket', () =>
        process.nextTick(() => {
          connection.pipelined -= 1;
          begin();
        }),
      );
  }

  requestEnded(socket: Socket, answer: ServerResponse): void {
    const connection = this.#open.get(socket);
    if (connection?.answer === answer) {
      connection.answer = undefined;
      connection.answeredAtBytes = socket.bytesRead;
      connection.isEndless = false;
    }
    if (!answer.req.complete && !socket.destroyed) this.#limitRest(socket, answer.req);
    if (!this.#isDraining) return;
    this.#lastAnswerMs = this.#clock.monotonicMs();
    this.#changed.notify();
  }

  markEndless(socket: Socket): void {
    const connection = this.#open.get(socket);
    if (connection !== undefined) connection.isEndless = true;
    if (this.#isDraining) socket.destroy();
  }

  /** Resolves when all connections are closed. Requests that are not answered within `timeoutMs` are cut. */
  async drain(timeoutMs: number): Promise<void> {
    const clock = this.#clock;
    this.#isDraining = true;
    this.#lastAnswerMs = clock.monotonicMs();
    const cutAtMs = this.#lastAnswerMs + timeoutMs;
    for (const [socket, { answer, isEndless }] of this.#open) {
      if (isEndless) socket.destroy();
      else if (answer?.headersSent === false) answer.shouldKeepAlive = false;
    }
    while (this.#open.size > 0) {
      const maxMs = Math.min(cutAtMs, this.#lastAnswerMs + this.#graceMs()) - clock.monotonicMs();
      if (maxMs <= 0) break;
      await this.#changed.wait({ clock, maxMs });
    }
    for (const socket of this.#open.keys()) socket.destroy();
  }

  #graceMs(): number {
    let graceMs = IDLE_GRACE_MS;
    for (const [socket, { answer, answeredAtBytes }] of this.#open) {
      if (answer !== undefined) return Infinity;
      if (socket.bytesRead > answeredAtBytes) graceMs = BEGUN_GRACE_MS;
    }
    return graceMs;
  }

  /** The request is answered, and the client is still sending its body. */
  #limitRest(socket: Socket, req: IncomingMessage): void {
    const timer = this.#clock.setTimer(LINGER_MS, () => socket.destroy());
    const cancel = (): void => {
      timer.cancel();
      socket.off('close', cancel);
    };
    socket.on('close', cancel);
    req.once('end', cancel).resume();
  }
}

/**
 * Node calls `destroySoon` after the last answer on a connection. If the client is still sending its body, that resets
 * the connection, and the client gets an error instead of the answer, for example a 413 or a 410.
 */
function closeAfterBody(socket: Socket, connection: Connection): void {
  const close = socket.destroySoon.bind(socket);
  socket.destroySoon = () => {
    connection.isClosing = true;
    const req = connection.answer?.req;
    if (req === undefined || req.complete) close();
    else req.once('end', close);
  };
}
