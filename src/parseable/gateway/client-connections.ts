/**
 * The connections of clients, and how they are closed without the loss of a request or an answer.
 *
 * A client may send a request on a kept connection at any moment, and cannot repeat a POST that crosses the close. At a
 * stop, the gateway therefore serves every request that still arrives, and answers it with `Connection: close`. It closes
 * a connection by itself only after a short time without any request. By then a busy client has used up its connections.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock } from '../../shared/clock.js';
import { Condition } from '../../shared/condition.js';

/** How long a stop waits for another request on kept connections. */
const IDLE_GRACE_MS = 250;
/** The same for a connection that is new, or on which a request has begun to arrive. */
const BEGUN_GRACE_MS = 2_000;
/** How long the rest of a body is discarded after the answer, before its connection is closed. The same as in nginx. */
const LINGER_MS = 30_000;

interface Connection {
  /** The answer to the latest request, until it is complete. */
  answer: ServerResponse | undefined;
  /** What had been read at the end of the last answer; -1 before the first. */
  answeredAtBytes: number;
  /** A WebSocket or server-sent events. A stop cannot wait for these, and their clients reconnect by themselves. */
  isEndless: boolean;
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
    this.#open.set(socket, { answer: undefined, answeredAtBytes: -1, isEndless: false });
    socket.once('close', () => {
      this.#open.delete(socket);
      this.#changed.notify();
    });
    this.#lingerBeforeClose(socket);
  }

  requestBegan(socket: Socket, answer: ServerResponse): void {
    const connection = this.#open.get(socket);
    if (connection !== undefined) connection.answer = answer;
    if (this.#isDraining) answer.shouldKeepAlive = false;
  }

  requestEnded(socket: Socket, answer: ServerResponse): void {
    const connection = this.#open.get(socket);
    if (connection?.answer === answer) {
      connection.answer = undefined;
      connection.answeredAtBytes = socket.bytesRead;
      connection.isEndless = false;
    }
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

  /**
   * Node calls `destroySoon` after the last answer on a connection. If the client is still sending its body, that resets
   * the connection, and the client gets an error instead of the answer, for example a 413 or a 410.
   */
  #lingerBeforeClose(socket: Socket): void {
    const close = socket.destroySoon.bind(socket);
    socket.destroySoon = () => {
      const req = this.#open.get(socket)?.answer?.req;
      if (req === undefined || req.complete) {
        close();
        return;
      }
      const timer = this.#clock.setTimer(LINGER_MS, close);
      socket.once('close', () => timer.cancel());
      req.once('end', close).resume();
    };
  }
}
