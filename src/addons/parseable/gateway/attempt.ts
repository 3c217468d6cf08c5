/**
 * One try of one request at one node: streams both bodies with back-pressure, enforces the time limits, and reports to the
 * node's health what it has seen. Every event passes through this file. Measure a change with `npm run bench -- gateway`.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import { errors, type Dispatcher } from 'undici';
import type { Clock, Timer } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { nameLookups } from '../../../shared/name-lookups.js';
import { bodyBytesOf, headersForClient, headersForNode, type HeaderValues } from './headers.js';
import type { NodeConnection } from './node-connections.js';
import { lateBodyRefusal, type Refusal } from './refusal.js';
import type { RequestBody } from './request-body.js';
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
  /** From the start of the forwarding to the head of the answer, even if data is flowing. */
  readonly totalTimeoutMs?: number | undefined;
  /** Return the answer instead of streaming it to the client, up to this many bytes. */
  readonly answerBytesMax?: number | undefined;
  readonly hasEvents?: boolean;
  /** Ask the node for a WebSocket. */
  readonly isWebSocket?: boolean;
  /** Called once for each request, before the client gets the answer. `status`: of the node's answer, if there is one. */
  readonly onSettled?: (outcome: 'answered' | 'broken', status?: number) => void;
}

export interface WholeAnswer {
  readonly kind: 'whole';
  readonly status: number;
  readonly headers: HeaderValues;
  readonly body: Buffer;
}

/** The node has agreed to a WebSocket. The receiver must close the socket. */
export interface UpgradedAnswer {
  readonly kind: 'upgraded';
  readonly headers: HeaderValues;
  readonly socket: Duplex;
}

export type Forwarded =
  /** The answer is being streamed to the client. `isEndless`: it consists of server-sent events. */
  | { readonly kind: 'passed'; readonly isEndless: boolean }
  | WholeAnswer
  | UpgradedAnswer
  /** The client has received nothing yet. */
  | { readonly kind: 'failed'; readonly refusal: Refusal }
  /** The client is gone. */
  | { readonly kind: 'aborted' };

type Controller = Dispatcher.DispatchController;

/** The public methods are called by undici. */
export class Attempt implements Dispatcher.DispatchHandler {
  /** `unreachable`: the node has received nothing, and the body is still complete. */
  readonly result: Promise<Forwarded | 'unreachable'>;
  #resolve: (result: Forwarded | 'unreachable') => void = () => undefined;
  readonly #req: IncomingMessage;
  readonly #res: ServerResponse;
  readonly #upstream: Upstream;
  readonly #options: AttemptOptions;
  readonly #settings: AttemptSettings;
  readonly #connection: NodeConnection;
  readonly #body: RequestBody | undefined;
  readonly #sentAtMs: number;
  readonly #answerDueMs: number;
  #phase: 'connecting' | 'sending' | 'answered' | 'over' = 'connecting';
  /** What the attempt says about the node's ability to store events. It counts as a failure unless a branch knows better. */
  #verdict: 'failed' | 'accepted' | 'none' = 'failed';
  #lastByteMs: number;
  #timer: Timer | undefined;
  #answerLeftBytes = Infinity;
  /** The answer so far, if it is not streamed to the client. */
  #whole: { status: number; headers: HeaderValues; chunks: Buffer[]; bytes: number } | undefined;

  /** `startMs`: when the forwarding of this request began. */
  constructor(
    req: IncomingMessage,
    res: ServerResponse,
    body: RequestBody | undefined,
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
    this.#body = body;
    const request = {
      method: req.method ?? '',
      path: `${upstream.address.pathname}${req.url ?? ''}`,
      headers: headersForNode(req),
      // undici documents iterators as bodies, but its types lack them.
      body: (this.#body ?? null) as Readable | null,
      // Against request smuggling: if the node reads the chunks differently, no other request follows on that connection.
      ...(bodyBytesOf(req.headers) === Infinity ? { reset: true } : {}),
      ...(options.isWebSocket === true ? { upgrade: 'websocket' } : {}),
      // Without a constant name, undici opens a new TLS connection whenever the Host header changes.
      servername: upstream.address.hostname,
    };
    upstream.inFlight += 1;
    res.on('close', this.#onClientDone);
    this.#connection = upstream.connections.take(this.#settings.clock.monotonicMs());
    this.#watchTime();
    this.#connection.send(request, this);
  }

  // -------------------------------------------------------------------------------------- the request

  /** The connection is established. */
  onRequestStart(controller: Controller): void {
    if (this.#phase !== 'connecting') {
      controller.abort(new Error('a request is never sent twice'));
      return;
    }
    this.#phase = 'sending';
    if (this.#settings.idleTimeoutMs < this.#settings.connectTimeoutMs) this.#watchTime();
    this.#body?.start(() => (this.#lastByteMs = this.#settings.clock.monotonicMs()));
  }

  // --------------------------------------------------------------------------------------- the answer

  onResponseStart(_controller: Controller, status: number, headers: HeaderValues): void {
    if (status < 200 || this.#phase !== 'sending') return;
    // After a pause of the node or the gateway, Parseable gives up on the new connection. Most shippers drop their events after 408.
    if (status === 408 && this.#options.hasEvents === true) {
      this.#settings.onFailure(
        this.#upstream.url,
        'did not get the request in time, and answered with status 408',
      );
      this.#upstream.countError(this.#settings.clock.monotonicMs());
      this.#fail({
        status: 503,
        reason: 'NODE_TIMEOUT',
        error: 'the Parseable node has stopped waiting for the request',
      });
      return;
    }
    if (status < 500) this.#verdict = status < 300 ? 'accepted' : 'none';
    this.#leave('answered');
    this.#options.onSettled?.('answered', status);
    this.#lastByteMs = this.#settings.clock.monotonicMs();
    // Parseable may refuse a request without reading its body. It then closes the connection unannounced, under the next request.
    if (status >= 400 && this.#body !== undefined) this.#connection.isClosedByNode = true;
    // Parseable answers 503 while it shuts down, and while it is short of memory or CPU. It adds `Retry-After` only if a single
    // stream must wait for the query node to agree on a new column.
    if (status === 503 && headers['retry-after'] === undefined)
      this.#upstream.requestFailed('it answered with status 503', this.#lastByteMs);
    else if (status >= 500) this.#upstream.countError(this.#lastByteMs);
    else this.#upstream.requestPassed(this.#sentAtMs, this.#lastByteMs);
    if (this.#options.answerBytesMax === undefined) this.#passOn(status, headers);
    else this.#whole = { status, headers: headersForClient(headers), chunks: [], bytes: 0 };
    // These answers never have a body, but undici treats one that states a length as incomplete.
    if ((status === 204 || status === 304) && (bodyBytesOf(headers) ?? 0) > 0) this.#finishAnswer('cut');
  }

  onRequestUpgrade(_controller: Controller, _status: number, headers: HeaderValues, socket: Duplex): void {
    const { clock } = this.#settings;
    // undici has removed its own listener. The socket closes after an error.
    socket.on('error', () => undefined);
    socket.once('close', () =>
      this.#upstream.connections.release(this.#connection, false, clock.monotonicMs()),
    );
    this.#leave('over');
    this.#options.onSettled?.('answered');
    this.#upstream.requestPassed(this.#sentAtMs, clock.monotonicMs());
    this.#resolve({ kind: 'upgraded', headers, socket });
  }

  #passOn(status: number, headers: HeaderValues): void {
    this.#answerLeftBytes = bodyBytesOf(headers) ?? Infinity;
    try {
      this.#res.writeHead(status, headersForClient(headers));
    } catch (error) {
      this.#failAnswer(`cannot be passed on: ${errorText(error)}`);
      return;
    }
    const isEndless = String(headers['content-type']).startsWith('text/event-stream');
    if (isEndless) this.#res.flushHeaders();
    this.#resolve({ kind: 'passed', isEndless });
  }

  onResponseData(controller: Controller, chunk: Buffer): void {
    // After a pause, undici delivers an empty chunk.
    if (this.#phase === 'over' || chunk.length === 0) return;
    this.#lastByteMs = this.#settings.clock.monotonicMs();
    const { answerBytesMax = Infinity } = this.#options;
    if (this.#whole !== undefined) {
      this.#whole.chunks.push(chunk);
      this.#whole.bytes += chunk.length;
      if (this.#whole.bytes > answerBytesMax) this.#failAnswer(`is larger than ${answerBytesMax} bytes`);
      return;
    }
    this.#answerLeftBytes -= chunk.length;
    // A small answer leaves in a single write, including its head.
    if (this.#answerLeftBytes === 0) this.#res.end(chunk);
    else if (!this.#res.write(chunk) && !controller.paused) {
      controller.pause();
      this.#res.once('drain', () => controller.resume());
    }
  }

  onResponseEnd(): void {
    this.#finishAnswer('complete');
  }

  #finishAnswer(how: 'complete' | 'cut'): void {
    if (this.#phase === 'over') return;
    if (this.#whole !== undefined) {
      const { status, headers, chunks } = this.#whole;
      this.#resolve({ kind: 'whole', status, headers, body: Buffer.concat(chunks) });
    } else if (!this.#res.writableEnded) this.#res.end();
    this.#end(how);
  }

  onResponseError(_controller: Controller, error: Error): void {
    if (this.#phase === 'answered') this.#failAnswer('is incomplete');
    else if (error instanceof errors.InvalidArgumentError)
      this.#blameClient({
        status: 400,
        reason: 'INVALID_ARGUMENT',
        error: `the request cannot be forwarded: ${error.message}`,
      });
    else this.#onBroken(errorText(error));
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
    } else if (isConnecting) {
      const lookup = nameLookups.delayOf(this.#upstream.address.hostname);
      this.#onBroken(lookup ?? `no connection within ${connectTimeoutMs} ms`);
    } else this.#timeOut(`no byte for ${idleTimeoutMs} ms`);
  }

  #timeOut(what: string): void {
    if (this.#waitsForClient()) this.#blameClient(lateBodyRefusal(what, 504));
    else {
      this.#settings.onFailure(this.#upstream.url, `sent ${what}`);
      this.#upstream.requestFailed(`it sent ${what}`, this.#settings.clock.monotonicMs());
      this.#fail({ status: 504, reason: 'NODE_TIMEOUT', error: `the Parseable node sent ${what}` });
    }
  }

  #onBroken(problem: string): void {
    if (this.#phase === 'connecting') {
      const nowMs = this.#settings.clock.monotonicMs();
      // The outage of a node is reported by itself, and must not count against the node after its return.
      if (this.#upstream.isDown) this.#verdict = 'none';
      this.#upstream.requestFailed(`it cannot be reached: ${problem}`, nowMs);
      this.#res.off('close', this.#onClientDone);
      this.#leave('over');
      this.#upstream.connections.release(this.#connection, false, nowMs);
      this.#resolve('unreachable');
    } else if (this.#phase === 'sending') {
      this.#settings.onFailure(this.#upstream.url, `closed the connection before it answered: ${problem}`);
      this.#upstream.countError(this.#settings.clock.monotonicMs());
      // If the node has died, the next request finds that out on a new connection, and can still move.
      this.#upstream.connections.closeIdle();
      const error =
        'the Parseable node closed the connection before it answered; it may have executed the request';
      this.#fail({ status: 502, reason: 'NODE_UNREACHABLE', error });
    }
  }

  #waitsForClient(): boolean {
    return this.#res.writableNeedDrain || (!this.#req.complete && this.#body?.waitsForNode !== true);
  }

  #blameClient(refusal: Refusal): void {
    this.#verdict = 'none';
    this.#fail(refusal);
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
    this.#end('cut');
  }

  // ------------------------------------------------------------------------------------------ the end

  readonly #onClientDone = (): void => {
    // After a complete answer, the end of the node's message follows by itself.
    if (this.#phase === 'over' || this.#res.writableFinished) return;
    // A client whose time limit is shorter than the gateway's is the first to give up on a node that answers no events.
    if (this.#upstream.isDown || this.#waitsForClient()) this.#verdict = 'none';
    this.#resolve({ kind: 'aborted' });
    this.#end('cut');
  };

  #end(how: 'complete' | 'cut'): void {
    const phase = this.#phase;
    if (phase === 'over') return;
    this.#leave('over');
    if (phase !== 'answered') this.#options.onSettled?.(phase === 'sending' ? 'broken' : 'answered');
    // A node that has not got the whole body would take the next request on this connection for the rest.
    const isSent = this.#body?.isSent ?? true;
    const { connections, isDown } = this.#upstream;
    const nowMs = this.#settings.clock.monotonicMs();
    const needsRenewal = this.#res.statusCode >= 400 && this.#connection.needsRenewalAfterError(nowMs);
    connections.release(this.#connection, how === 'complete' && isSent && !isDown && !needsRenewal, nowMs);
    if (!isSent) this.#body?.discard();
  }

  #leave(next: 'answered' | 'over'): void {
    if (this.#phase === 'connecting' || this.#phase === 'sending') {
      this.#upstream.inFlight -= 1;
      if (this.#options.hasEvents === true) this.#countEvents();
    }
    if (next === 'over') this.#timer?.cancel();
    this.#phase = next;
  }

  /** Every attempt with events passes here once, however it ends. */
  #countEvents(): void {
    const { failedEvents } = this.#upstream;
    if (this.#verdict === 'accepted') failedEvents.accepted();
    else if (this.#verdict === 'failed') failedEvents.failed(this.#settings.clock.monotonicMs());
  }
}
