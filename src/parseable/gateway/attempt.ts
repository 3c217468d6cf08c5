/**
 * One try of one request at one node: streams both bodies with back-pressure, enforces the time limits, and reports to the
 * node's health what it has seen. Every event passes through this file. Measure a change with `npm run bench -- gateway`.
 */
import http, { type ClientRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock, Timer } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { freeing } from './free-chunk.js';
import { bodyBytesOf, headersForClient, headersForNode } from './headers.js';
import type { Refusal } from './refusal.js';
import type { Upstream } from './upstreams.js';

export interface AttemptSettings {
  readonly clock: Clock;
  /** Until a connection is established. */
  readonly connectTimeoutMs: number;
  /** Without a byte in either direction. */
  readonly idleTimeoutMs: number;
  /** The node failed after the connection was established. Clients do not learn the name of the node. */
  readonly onFailure: (node: string, problem: string) => void;
}

export interface AttemptOptions {
  /** From the start of the first attempt to the head of the answer, even if data is flowing. */
  readonly totalTimeoutMs?: number | undefined;
  /** Return the answer instead of streaming it to the client, up to this many bytes. */
  readonly answerBytesMax?: number;
  /** The client sends its body only after `100 Continue`. */
  readonly expectsContinue: boolean;
  /** Called once for each request. */
  readonly onSettled?: (outcome: 'answered' | 'broken') => void;
}

export interface WholeAnswer {
  readonly kind: 'whole';
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

export type Forwarded =
  /** The answer is being streamed to the client. `isEndless`: it consists of server-sent events. */
  | { readonly kind: 'passed'; readonly isEndless: boolean }
  | WholeAnswer
  /** The client has received nothing yet. */
  | { readonly kind: 'failed'; readonly refusal: Refusal }
  /** The client is gone. */
  | { readonly kind: 'aborted' };

export class Attempt {
  /** `unreachable`: the node has received nothing, and the body is still unread. */
  readonly result: Promise<Forwarded | 'unreachable'>;
  #resolve: (result: Forwarded | 'unreachable') => void = () => undefined;
  readonly #req: IncomingMessage;
  readonly #res: ServerResponse;
  readonly #upstream: Upstream;
  readonly #options: AttemptOptions;
  readonly #settings: AttemptSettings;
  readonly #toNode: ClientRequest;
  readonly #sentAtMs: number;
  readonly #answerDueMs: number;
  #phase: 'connecting' | 'sending' | 'answered' | 'over' = 'connecting';
  #lastByteMs: number;
  #timer: Timer | undefined;

  /** `startMs`: when the first attempt of this request began. */
  constructor(
    req: IncomingMessage,
    res: ServerResponse,
    upstream: Upstream,
    startMs: number,
    options: AttemptOptions,
    settings: AttemptSettings,
  ) {
    this.result = new Promise((resolve) => (this.#resolve = resolve));
    this.#req = req;
    this.#res = res;
    this.#upstream = upstream;
    this.#options = options;
    this.#settings = settings;
    this.#sentAtMs = this.#lastByteMs = settings.clock.monotonicMs();
    this.#answerDueMs = startMs + (options.totalTimeoutMs ?? Infinity);
    const { agent, address } = upstream;
    // The agent makes the connection, with TLS if the protocol asks for it.
    this.#toNode = http.request({
      agent,
      protocol: address.protocol,
      host: address.hostname,
      port: address.port,
      method: req.method,
      path: `${address.pathname}${req.url ?? ''}`,
      headers: headersForNode(req, upstream.url),
    });
    upstream.inFlight += 1;
    this.#toNode
      .on('socket', (socket) => this.#onSocket(socket))
      .on('response', (answer) => this.#onAnswer(answer))
      .on('error', (error) => this.#onBroken(errorText(error)))
      // Node reports no error if it rejects an answer that switches the protocol.
      .on('close', () => this.#onBroken('the connection was closed'));
    res.on('close', this.#onClientDone);
  }

  // -------------------------------------------------------------------------------------- the request

  #onSocket(socket: Socket): void {
    if (this.#phase !== 'connecting') return;
    if (this.#toNode.reusedSocket) {
      this.#send();
      return;
    }
    this.#watchTime();
    socket.once(this.#upstream.address.protocol === 'https:' ? 'secureConnect' : 'connect', () =>
      this.#send(),
    );
  }

  #send(): void {
    if (this.#phase !== 'connecting') return;
    this.#phase = 'sending';
    this.#watchTime();
    if (this.#options.expectsContinue) this.#res.writeContinue();
    this.#copy(this.#req, this.#toNode, bodyBytesOf(this.#req.headers) ?? 0);
  }

  /**
   * Unlike `pipe`, this ends the message together with its last chunk if the length is known. A small message therefore
   * leaves in a single write, including its head. Once the attempt is over, further chunks are discarded.
   */
  #copy(from: IncomingMessage, to: ClientRequest | ServerResponse, bytes: number): void {
    let leftBytes = bytes;
    if (leftBytes === 0) to.end();
    from.on('data', (chunk: Buffer) => {
      if (this.#phase === 'over' || to.writableEnded) return;
      this.#lastByteMs = this.#settings.clock.monotonicMs();
      leftBytes -= chunk.length;
      if (leftBytes === 0) to.end(chunk, freeing(chunk));
      else if (!to.write(chunk, freeing(chunk))) {
        from.pause();
        to.once('drain', () => from.resume());
      }
    });
    from.on('end', () => {
      if (this.#phase !== 'over' && !to.writableEnded) to.end();
    });
  }

  // --------------------------------------------------------------------------------------- the answer

  #onAnswer(answer: IncomingMessage): void {
    const { statusCode: status = 0 } = answer;
    const { answerBytesMax } = this.#options;
    this.#leave('answered');
    this.#options.onSettled?.('answered');
    this.#lastByteMs = this.#settings.clock.monotonicMs();
    // Parseable answers 503 while it shuts down, and while it is short of memory or CPU.
    if (status === 503) this.#upstream.requestFailed('it answered with status 503', this.#lastByteMs);
    else this.#upstream.requestPassed(this.#sentAtMs);
    answer.on('close', () => {
      if (answer.complete) this.#end();
      else this.#failAnswer('is incomplete');
    });
    if (answerBytesMax === undefined) this.#passOn(answer, status);
    else this.#takeWhole(answer, status, answerBytesMax);
  }

  #passOn(answer: IncomingMessage, status: number): void {
    const bytes = bodyBytesOf(answer.headers) ?? Infinity;
    try {
      this.#res.writeHead(status, headersForClient(answer));
    } catch (error) {
      this.#failAnswer(`cannot be passed on: ${errorText(error)}`);
      return;
    }
    this.#copy(answer, this.#res, bytes);
    const isEndless = answer.headers['content-type']?.startsWith('text/event-stream') === true;
    this.#resolve({ kind: 'passed', isEndless });
  }

  #takeWhole(answer: IncomingMessage, status: number, bytesMax: number): void {
    const chunks: Buffer[] = [];
    let bytes = 0;
    answer.on('data', (chunk: Buffer) => {
      this.#lastByteMs = this.#settings.clock.monotonicMs();
      bytes += chunk.length;
      if (bytes <= bytesMax) chunks.push(chunk);
      else this.#failAnswer(`is larger than ${bytesMax} bytes`);
    });
    answer.on('end', () =>
      this.#resolve({
        kind: 'whole',
        status,
        headers: headersForClient(answer),
        body: Buffer.concat(chunks),
      }),
    );
  }

  // ----------------------------------------------------------------------------------------- failures

  /** One timer serves all limits. It is not moved for each chunk, but set again when it fires too early. */
  #watchTime(): void {
    const { clock, connectTimeoutMs, idleTimeoutMs } = this.#settings;
    const isConnecting = this.#phase === 'connecting';
    const quietUntilMs = this.#lastByteMs + (isConnecting ? connectTimeoutMs : idleTimeoutMs);
    const answerDueMs = this.#phase === 'answered' ? Infinity : this.#answerDueMs;
    const nowMs = clock.monotonicMs();
    this.#timer?.cancel();
    if (nowMs >= answerDueMs) this.#timeOut(`no answer for ${this.#options.totalTimeoutMs} ms`);
    else if (nowMs < quietUntilMs) {
      const waitMs = Math.ceil(Math.min(quietUntilMs, answerDueMs) - nowMs);
      this.#timer = clock.setTimer(waitMs, () => this.#watchTime());
    } else if (isConnecting) this.#onBroken(`no connection within ${connectTimeoutMs} ms`);
    else this.#timeOut(`no byte for ${idleTimeoutMs} ms`);
  }

  #timeOut(what: string): void {
    const waitsForClient =
      this.#res.writableNeedDrain || (!this.#req.complete && !this.#toNode.writableNeedDrain);
    if (!waitsForClient) this.#blameNode(`sent ${what}`);
    const error = waitsForClient
      ? `the body of the request did not arrive in time: there was ${what}`
      : `the Parseable node sent ${what}`;
    this.#fail({ status: 504, reason: 'NODE_TIMEOUT', error });
  }

  #onBroken(problem: string): void {
    if (this.#phase === 'connecting') {
      this.#upstream.requestFailed(`it cannot be reached: ${problem}`, this.#settings.clock.monotonicMs());
      this.#res.off('close', this.#onClientDone);
      this.#leave('over');
      this.#toNode.destroy();
      this.#resolve('unreachable');
    } else if (this.#phase === 'sending') {
      this.#blameNode(`closed the connection before it answered: ${problem}`);
      const error =
        'the Parseable node closed the connection before it answered; it may have executed the request';
      this.#fail({ status: 502, reason: 'NODE_UNREACHABLE', error });
    }
  }

  #blameNode(problem: string): void {
    this.#settings.onFailure(this.#upstream.url, problem);
    this.#upstream.requestFailed(`it ${problem}`, this.#settings.clock.monotonicMs());
  }

  #failAnswer(why: string): void {
    const error = `the answer of the Parseable node ${why}`;
    this.#fail({ status: 502, reason: 'NODE_ANSWER_UNUSABLE', error });
  }

  #fail(refusal: Refusal): void {
    if (this.#phase === 'over') return;
    // Only a broken connection tells the client that an answer is incomplete.
    if (this.#res.headersSent) this.#res.destroy();
    this.#resolve({ kind: 'failed', refusal });
    this.#cut();
  }

  // ------------------------------------------------------------------------------------------ the end

  readonly #onClientDone = (): void => {
    // After a complete answer, the end of the node's message follows by itself.
    if (this.#phase === 'over' || this.#res.writableFinished) return;
    this.#resolve({ kind: 'aborted' });
    this.#cut();
  };

  #cut(): void {
    this.#end();
    this.#toNode.destroy();
  }

  #end(): void {
    const phase = this.#phase;
    if (phase === 'over') return;
    this.#leave('over');
    if (phase !== 'answered') this.#options.onSettled?.(phase === 'sending' ? 'broken' : 'answered');
    if (this.#toNode.writableFinished) return;
    // The node has not got the whole body, and would take the next request on this connection for the rest.
    this.#toNode.destroy();
    // Some clients read the answer only after they have sent everything.
    this.#req.resume();
  }

  #leave(next: 'answered' | 'over'): void {
    if (this.#phase === 'connecting' || this.#phase === 'sending') this.#upstream.inFlight -= 1;
    if (next === 'over') this.#timer?.cancel();
    this.#phase = next;
  }
}
