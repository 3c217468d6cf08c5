/**
 * Forwards one request. The proxy library streams both bodies, applies back-pressure and passes on an abort. This file
 * adds time limits, another node when one cannot be reached, and notifications about when a node may have received
 * something and when it has answered.
 *
 * - The body is not read before a connection is established. Until then the request can go to another node.
 *   Afterwards it cannot, because the first node may have acted on it.
 * - Each request is settled once, as early as possible. ANSWERED: the head of the answer has arrived, or nothing was
 *   sent. BROKEN: a node may have received a part of the request and has not answered.
 */
import type { ClientRequest, IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Stream, type Duplex, type Writable } from 'node:stream';
import { createProxyServer, type ProxyServer } from 'httpxy';
import type { Clock, Timer } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { removeHopByHop } from './headers.js';
import type { Refusal } from './refusal.js';
import type { Upstream, UpstreamAddress, UpstreamPool } from './upstreams.js';

export interface ForwarderOptions {
  readonly clock: Clock;
  /** Until a connection is established. */
  readonly connectTimeoutMs: number;
  /** Without a byte in either direction. */
  readonly idleTimeoutMs: number;
  readonly onUnreachable: (node: string, error: Error) => void;
  /** A failure after the connection was established. Clients do not learn the name of the node. */
  readonly onFailure: (node: string, problem: string) => void;
}

export interface ForwardOptions {
  readonly pool: UpstreamPool;
  /** From the call to the head of the answer, even if data is flowing. */
  readonly totalTimeoutMs?: number;
  /** Return the answer instead of streaming it to the client, up to this many bytes. */
  readonly answerBytesMax?: number;
  /** The client sends its body only after `100 Continue`. */
  readonly expectsContinue: boolean;
  /** Called once. */
  readonly onSettled?: (outcome: 'answered' | 'broken') => void;
}

export interface WholeAnswer {
  readonly kind: 'whole';
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

export type Forwarded =
  /** The answer is being streamed to the client. */
  | { readonly kind: 'passed' }
  | WholeAnswer
  /** The client has received nothing yet. */
  | { readonly kind: 'failed'; readonly refusal: Refusal }
  /** The client is gone. */
  | { readonly kind: 'aborted' };

/** One try at one node. */
interface Attempt {
  readonly req: IncomingMessage;
  readonly res: ServerResponse;
  readonly upstream: Upstream;
  readonly options: ForwardOptions;
  /** Undefined: the request has none. */
  readonly body: DeferredBody | undefined;
  readonly timers: Timer[];
  /** Why the node could not be reached. */
  readonly onProblem: (error: Error) => void;
  proxyReq: ClientRequest | undefined;
  connected: boolean;
  answered: boolean;
  finish: (result: Forwarded | 'unreachable') => void;
}

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #proxy: ProxyServer = createProxyServer({ xfwd: false });
  /** By the library's target object, which is created for each attempt. */
  readonly #attempts = new WeakMap<object, Attempt>();

  constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#proxy.on('proxyReq', (proxyReq, _req, _res, { target }) => {
      const attempt = this.#attemptFor(target);
      if (attempt !== undefined) this.#onSocket(attempt, proxyReq);
    });
    this.#proxy.on('proxyRes', (answer, _req, res) => {
      removeHopByHop(answer.headers);
      answer.headers.connection = res.shouldKeepAlive ? 'keep-alive' : 'close';
    });
    const onError = (error: Error, _req: unknown, res: unknown, target: unknown): void => {
      const attempt = this.#attemptFor(target);
      if (attempt !== undefined) this.#onError(attempt, error);
      // For an upgrade there is only the socket.
      else if (isSocket(res)) res.destroy();
    };
    this.#proxy.on('error', onError);
    this.#proxy.on('econnreset', onError);
  }

  async forward(req: IncomingMessage, res: ServerResponse, options: ForwardOptions): Promise<Forwarded> {
    const { clock, onUnreachable } = this.#options;
    const tried = new Set<Upstream>();
    let settled = false;
    const settle = (outcome: 'answered' | 'broken'): void => {
      if (settled) return;
      settled = true;
      options.onSettled?.(outcome);
    };
    const started = { ...options, onSettled: settle };
    let problem = new Error('there is no node');
    while (true) {
      const upstream = options.pool.next(clock.monotonicMs(), tried);
      if (upstream === undefined) {
        settle('answered');
        return { kind: 'failed', refusal: UNREACHABLE };
      }
      const result = await this.#attempt(req, res, upstream, started, (error) => (problem = error));
      if (result !== 'unreachable') return result;
      upstream.unreachable(clock.monotonicMs());
      onUnreachable(upstream.url, problem);
      tried.add(upstream);
    }
  }

  /** Forwards until the socket is closed. There is no retry, because WebSocket clients reconnect themselves. */
  upgrade(req: IncomingMessage, socket: Socket, head: Buffer, pool: UpstreamPool): boolean {
    const { clock, connectTimeoutMs } = this.#options;
    const upstream = pool.next(clock.monotonicMs(), new Set());
    if (upstream === undefined) return false;
    const target = { ...upstream.address, ...(upstream.ca === undefined ? {} : { ca: upstream.ca }) };
    const options = { target, upgradeTimeout: connectTimeoutMs };
    this.#proxy.ws(req, socket, options, head).catch(() => {
      socket.destroy();
    });
    return true;
  }

  #attemptFor(target: unknown): Attempt | undefined {
    return typeof target === 'object' && target !== null ? this.#attempts.get(target) : undefined;
  }

  #attempt(
    req: IncomingMessage,
    res: ServerResponse,
    upstream: Upstream,
    options: ForwardOptions,
    onProblem: (error: Error) => void,
  ): Promise<Forwarded | 'unreachable'> {
    const { clock, connectTimeoutMs } = this.#options;
    return new Promise((resolve) => {
      let isOver = false;
      const onClose = (): void => {
        if (attempt.answered) return;
        options.onSettled?.(attempt.connected ? 'broken' : 'answered');
        attempt.finish({ kind: 'aborted' });
      };
      const attempt: Attempt = {
        req,
        res,
        upstream,
        options,
        body: hasBody(req) ? new DeferredBody(req) : undefined,
        timers: [],
        onProblem,
        proxyReq: undefined,
        connected: false,
        answered: false,
        finish: (result) => {
          if (isOver) return;
          isOver = true;
          res.off('close', onClose);
          for (const timer of attempt.timers) timer.cancel();
          resolve(result);
        },
      };
      const target: UpstreamAddress = { ...upstream.address };
      this.#attempts.set(target, attempt);
      res.once('close', onClose);
      attempt.timers.push(
        clock.setTimer(connectTimeoutMs, () => {
          if (!attempt.connected) fail(new Error(`no connection within ${connectTimeoutMs} ms`));
        }),
      );
      const { totalTimeoutMs } = options;
      if (totalTimeoutMs !== undefined) {
        attempt.timers.push(
          clock.setTimer(totalTimeoutMs, () => this.#timeOut(attempt, totalTimeoutMs, 'answer')),
        );
      }
      const fail = (error: Error): void => {
        onProblem(error);
        attempt.finish('unreachable');
        attempt.proxyReq?.destroy();
      };
      this.#proxy
        .web(req, res, {
          target,
          agent: upstream.agent,
          selfHandleResponse: options.answerBytesMax !== undefined,
          ...(attempt.body === undefined ? {} : { buffer: attempt.body }),
        })
        // The library also emits every error as an event.
        .catch(() => undefined);
    });
  }

  #onSocket(attempt: Attempt, proxyReq: ClientRequest): void {
    attempt.proxyReq = proxyReq;
    const { idleTimeoutMs } = this.#options;
    proxyReq.setTimeout(idleTimeoutMs, () => this.#timeOut(attempt, idleTimeoutMs, 'byte'));
    proxyReq.once('response', (answer) => this.#onAnswer(attempt, answer));
    const { socket } = proxyReq;
    if (socket?.connecting !== true) this.#onConnected(attempt);
    else {
      const isTls = attempt.upstream.address.protocol === 'https:';
      socket.once(isTls ? 'secureConnect' : 'connect', () => this.#onConnected(attempt));
    }
  }

  #onConnected(attempt: Attempt): void {
    if (attempt.connected || attempt.res.destroyed) return;
    attempt.connected = true;
    if (attempt.options.expectsContinue) attempt.res.writeContinue();
    attempt.body?.begin();
  }

  #onAnswer(attempt: Attempt, answer: IncomingMessage): void {
    const { upstream, options } = attempt;
    attempt.answered = true;
    upstream.answered();
    options.onSettled?.('answered');
    // A node may answer before it has read the whole body, and then stops reading.
    answer.once('close', () => attempt.body?.drop());
    const { answerBytesMax } = options;
    if (answerBytesMax === undefined) attempt.finish({ kind: 'passed' });
    else takeWhole(attempt, answer, answerBytesMax);
  }

  #timeOut(attempt: Attempt, waitedMs: number, what: 'answer' | 'byte'): void {
    const { upstream, options, connected } = attempt;
    options.onSettled?.(connected ? 'broken' : 'answered');
    this.#options.onFailure(upstream.url, `sent no ${what} for ${waitedMs} ms`);
    const error = `the Parseable node sent no ${what} for ${waitedMs} ms`;
    attempt.finish({ kind: 'failed', refusal: { status: 504, reason: 'NODE_TIMEOUT', error } });
    attempt.body?.drop();
    attempt.proxyReq?.destroy();
  }

  #onError(attempt: Attempt, error: Error): void {
    if (attempt.answered) return;
    if (!attempt.connected && !attempt.req.destroyed) {
      attempt.onProblem(error);
      attempt.finish('unreachable');
      return;
    }
    attempt.options.onSettled?.(attempt.connected ? 'broken' : 'answered');
    this.#options.onFailure(
      attempt.upstream.url,
      `closed the connection before it answered: ${errorText(error)}`,
    );
    const text =
      'the Parseable node closed the connection before it answered; it may have executed the request';
    const refusal: Refusal = { status: 502, reason: 'NODE_UNREACHABLE', error: text };
    attempt.finish({ kind: 'failed', refusal });
    attempt.body?.drop();
  }
}

function takeWhole(attempt: Attempt, answer: IncomingMessage, bytesMax: number): void {
  const status = answer.statusCode ?? 0;
  const chunks: Buffer[] = [];
  let bytes = 0;
  const fail = (why: string): void => {
    const error = `the answer of the Parseable node ${why}`;
    attempt.finish({ kind: 'failed', refusal: { status: 502, reason: 'NODE_ANSWER_UNUSABLE', error } });
  };
  answer.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes <= bytesMax) chunks.push(chunk);
    else {
      fail(`is larger than ${bytesMax} bytes`);
      answer.destroy();
    }
  });
  answer.on('end', () => {
    if (answer.complete)
      attempt.finish({ kind: 'whole', status, headers: answer.headers, body: Buffer.concat(chunks) });
  });
  answer.on('close', () => fail('is incomplete'));
}

/** The request body in the form that the library accepts. It flows only after `begin`. */
class DeferredBody extends Stream {
  readonly #req: IncomingMessage;
  #to: Writable | undefined;
  #hasBegun = false;

  constructor(req: IncomingMessage) {
    super();
    this.#req = req;
  }

  override pipe<T extends NodeJS.WritableStream>(to: T): T {
    this.#to = to as unknown as Writable;
    if (this.#hasBegun) this.#req.pipe(to);
    return to;
  }

  begin(): void {
    this.#hasBegun = true;
    if (this.#to !== undefined) this.#req.pipe(this.#to);
  }

  /** Reads and discards the rest of the body. Some clients read the answer only after they have sent everything. */
  drop(): void {
    const { complete } = this.#req;
    if (this.#to !== undefined) this.#req.unpipe(this.#to);
    if (!complete) this.#req.resume();
  }
}

function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
}

const UNREACHABLE: Refusal = {
  status: 502,
  reason: 'NODE_UNREACHABLE',
  error: 'no Parseable node can be reached',
  retryAfterMs: 1_000,
};

function isSocket(value: unknown): value is Duplex {
  return typeof value === 'object' && value !== null && 'destroy' in value && !('statusCode' in value);
}
