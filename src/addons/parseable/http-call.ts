/**
 * One HTTP exchange with one node: bounded in time and in bytes, and never sent anywhere else. Redirects are an answer
 * like any other, since what is sent carries credentials.
 *
 * Parseable closes a connection that was idle for 5 s. A request that is written at that moment fails though the node
 * works. A GET or POST, which is only a question here, is then sent again. A DELETE always gets a new connection, since nobody could say
 * whether the node has carried it out.
 *
 * The time limit covers everything from the connection to the last byte of the answer, by the injected clock. An
 * incomplete answer counts as no answer: its beginning may not describe what happened.
 *
 * undici's pool does not serve here. It ends an aborted request only when that request gets a connection, which breaks the time limit.
 */
import http from 'node:http';
import https from 'node:https';
import { createSecureContext, rootCertificates, type SecureContext } from 'node:tls';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { onAbort } from '../../shared/abort.js';
import { nameLookups } from '../../shared/name-lookups.js';
import { Renewal } from '../../shared/renewal.js';
import { retireConnections } from '../../shared/retire-connections.js';

export type HttpHeaders = Readonly<Record<string, string>>;

export interface HttpRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly url: string;
  readonly headers: HttpHeaders;
  readonly body?: string | undefined;
  readonly timeoutMs: number;
  readonly bodyBytesMax: number;
}

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
  /** The target of a redirect; undefined otherwise. */
  readonly location: string | undefined;
  /** The CORS headers in the answer to a request with `Origin`. */
  readonly allowOrigin?: string | undefined;
  readonly allowCredentials?: string | undefined;
}

/** No complete answer arrived. The node may have executed the request nevertheless. */
export class HttpFailure extends Error {
  override readonly name = 'HttpFailure';
}

/** The connections to one node. */
export interface HttpPort {
  /** Rejects with {@link HttpFailure}, or with the signal's reason. */
  call(request: HttpRequest, signal: AbortSignal): Promise<HttpAnswer>;
  close(): void;
}

/** PEM certificates, or a function that returns the current ones. */
export type Authorities = string | (() => string);

/** A process has one CA file. */
let lastTrusted: { readonly pem: string; readonly secureContext: SecureContext } | undefined;

export function pemOf(ca: Authorities): string {
  return typeof ca === 'string' ? ca : ca();
}

/** Options of TLS that trust `ca` beside Node's own certificates. As a list, all of them would be parsed again for each connection. */
export function trusting(ca: Authorities | undefined): { readonly secureContext?: SecureContext } {
  if (ca === undefined) return {};
  const pem = pemOf(ca);
  if (lastTrusted?.pem !== pem)
    lastTrusted = { pem, secureContext: createSecureContext({ ca: [...rootCertificates, pem] }) };
  return { secureContext: lastTrusted.secureContext };
}

export interface HttpCallerOptions {
  readonly clock: Clock;
  /** PEM certificates to trust beside Node's own, for https. */
  readonly ca?: Authorities | undefined;
  /** For each method. Default: 2. */
  readonly connectionsMax?: number;
}

/** The node has closed a kept connection instead of answering. */
class KeptConnectionClosed extends HttpFailure {}

/** Of a request that is written to a connection which the other side has closed. */
const CLOSED: ReadonlySet<string> = new Set(['ECONNRESET', 'EPIPE']);

/** By method. */
type Agents = Readonly<Record<HttpRequest['method'], http.Agent>>;

/** Connections of one node: a limited number for each method, and kept alive for GET and POST. */
export class HttpCaller implements HttpPort {
  readonly #clock: Clock;
  readonly #http: Agents;
  readonly #https: Agents;
  readonly #ca: Authorities | undefined;
  readonly #renewal: Renewal;

  constructor({ clock, ca, connectionsMax = 2 }: HttpCallerOptions) {
    this.#clock = clock;
    this.#ca = ca;
    this.#http = agentsOf(connectionsMax, (options) => new http.Agent(options));
    this.#https = agentsOf(connectionsMax, (options) => new https.Agent(options));
    this.#renewal = new Renewal(clock, () => {
      for (const { GET, POST } of [this.#http, this.#https]) [GET, POST].forEach(retireConnections);
    });
  }

  async call(request: HttpRequest, signal: AbortSignal): Promise<HttpAnswer> {
    const endMs = this.#clock.monotonicMs() + request.timeoutMs;
    for (;;) {
      try {
        const answer = await this.#exchange(request, endMs - this.#clock.monotonicMs(), signal);
        if (answer.status >= 300) this.#renewal.requestFailed();
        return answer;
      } catch (error) {
        if (error instanceof HttpFailure) this.#renewal.requestFailed();
        // Each round has used up one kept connection: the last one is over a new connection.
        if (!(error instanceof KeptConnectionClosed)) throw error;
      }
    }
  }

  #exchange(request: HttpRequest, withinMs: number, signal: AbortSignal): Promise<HttpAnswer> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const { method, headers, timeoutMs } = request;
      const url = new URL(request.url);
      const isTls = url.protocol === 'https:';
      const agent = (isTls ? this.#https : this.#http)[method];
      // The agent gets them, because it would connect a queued request with the options of an earlier one.
      if (agent instanceof https.Agent) Object.assign(agent.options, trusting(this.#ca));
      const sent = (isTls ? https : http).request(url, { method, headers, agent });
      const timer = this.#clock.setTimer(withinMs, () =>
        end(new HttpFailure(nameLookups.delayOf(url.hostname) ?? `no answer in ${timeoutMs} ms`)),
      );
      let hasAnswer = false;
      const settle = (): void => {
        timer.cancel();
        forget();
      };
      const end = (error: Error): void => {
        settle();
        reject(error);
        sent.destroy();
      };
      const forget = onAbort(signal, () => end(signal.reason as Error));
      sent.on('error', (error: NodeJS.ErrnoException) => {
        const isClosed = sent.reusedSocket && !hasAnswer && CLOSED.has(error.code ?? '');
        const Failure = isClosed ? KeptConnectionClosed : HttpFailure;
        end(new Failure(errorText(error), { cause: error }));
      });
      sent.on('response', (answer) => {
        hasAnswer = true;
        const chunks: Buffer[] = [];
        let bytes = 0;
        answer.on('data', (chunk: Buffer) => {
          bytes += chunk.length;
          if (bytes > request.bodyBytesMax) {
            end(new HttpFailure(`the answer is larger than ${request.bodyBytesMax} bytes`));
          } else chunks.push(chunk);
        });
        answer.on('error', (error) =>
          end(new HttpFailure(`the connection broke during the answer: ${errorText(error)}`)),
        );
        answer.on('close', () => {
          if (!answer.complete) end(new HttpFailure('the connection broke during the answer'));
        });
        answer.on('end', () => {
          if (!answer.complete) return;
          settle();
          resolve({
            status: answer.statusCode ?? 0,
            body: Buffer.concat(chunks).toString('utf8'),
            location: answer.headers.location,
            allowOrigin: answer.headers['access-control-allow-origin'],
            allowCredentials: answer.headers['access-control-allow-credentials'],
          });
        });
      });
      sent.end(request.body);
    });
  }

  close(): void {
    for (const agent of [...Object.values(this.#http), ...Object.values(this.#https)]) agent.destroy();
  }
}

function agentsOf(maxSockets: number, open: (options: http.AgentOptions) => http.Agent): Agents {
  return {
    GET: open({ keepAlive: true, maxSockets }),
    POST: open({ keepAlive: true, maxSockets }),
    PUT: open({ keepAlive: false, maxSockets }),
    DELETE: open({ keepAlive: false, maxSockets }),
  };
}
