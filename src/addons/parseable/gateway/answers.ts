/** Answers that the gateway writes itself, instead of streaming a node's bytes. Refusals are counted by reason. */
import type { ServerResponse } from 'node:http';
import type { HttpAnswer, HttpHeaders } from '../http-call.js';
import type { WholeAnswer } from './attempt.js';
import type { CrossOrigin } from './cross-origin.js';
import type { GatewayMetrics } from './gateway-metrics.js';
import { refusalBody, refusalHeaders, type Refusal } from './refusal.js';

const TEXT = 'text/plain; charset=utf-8';

export class Answers {
  readonly #metrics: GatewayMetrics;
  readonly #crossOrigin: CrossOrigin;

  constructor(metrics: GatewayMetrics, crossOrigin: CrossOrigin) {
    this.#metrics = metrics;
    this.#crossOrigin = crossOrigin;
  }

  /** Sends a node's answer that the gateway has read completely, with additional headers. */
  pass(res: ServerResponse, answer: WholeAnswer, more: HttpHeaders = {}): void {
    const { status, headers, body } = answer;
    const { 'transfer-encoding': _framing, ...rest } = headers;
    res.writeHead(status, { ...rest, ...more, 'content-length': body.length }).end(body);
  }

  /** Answers in Parseable's place, or passes on its text. */
  text(res: ServerResponse, status: number, body: string): void {
    res.writeHead(status, { 'content-type': TEXT, ...this.#corsHeaders(res) }).end(body);
  }

  /** Sends Parseable's refusal of the caller, unchanged. */
  deny(res: ServerResponse, { status, body }: HttpAnswer): void {
    this.#metrics.refused('NOT_PERMITTED');
    this.text(res, status, body);
  }

  refuse(res: ServerResponse, refusal: Refusal): void {
    this.#metrics.refused(refusal.reason);
    if (res.headersSent) res.destroy();
    else
      send(res, refusal.status, refusalBody(refusal), {
        ...refusalHeaders(refusal),
        ...this.#corsHeaders(res),
      });
  }

  #corsHeaders({ req }: ServerResponse): HttpHeaders {
    return this.#crossOrigin.headersFor(req.headers.origin);
  }

  /**
   * The gateway's own pages. `path`: without `/sexton`. `notReady`: why events do not pass. `unknown`: why the state of
   * names is unknown.
   *
   *   /livez     200 while the process answers
   *   /readyz    200 while events pass, otherwise 503; both with the reason, if there is one
   *   /metrics   Prometheus text
   */
  async ownPage(
    res: ServerResponse,
    path: string,
    notReady: string | undefined,
    unknown: string | undefined,
  ): Promise<void> {
    const { method } = res.req;
    const metrics = this.#metrics;
    if (method !== 'GET' && method !== 'HEAD') send(res, 405, 'only GET and HEAD\n');
    else if (path === '/readyz' && notReady !== undefined) send(res, 503, `not ready: ${notReady}\n`);
    else if (path === '/readyz' && unknown !== undefined)
      send(res, 200, `ok, but only for events and reads: ${unknown}\n`);
    else if (path === '/livez' || path === '/readyz') send(res, 200, 'ok\n');
    else if (path === '/metrics')
      send(res, 200, await metrics.render(), { 'content-type': metrics.contentType });
    else send(res, 404, 'not found; the pages are /sexton/livez, /sexton/readyz and /sexton/metrics\n');
  }
}

function send(
  res: ServerResponse,
  status: number,
  body: string,
  headers: HttpHeaders = { 'content-type': TEXT },
): void {
  res.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(body) });
  res.end(res.req.method === 'HEAD' ? undefined : body);
}
