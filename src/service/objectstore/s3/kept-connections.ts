/**
 * The connections to an S3 server, and whether a request failed only because its connection was an old one. A server may close a
 * connection after any response. MinIO does so, without an announcement, when it has refused an upload for its condition. The next
 * request is then written to a connection that nobody reads.
 */
import { Agent as HttpAgent, request as httpRequest, type ClientRequest } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { isIPv6 } from 'node:net';
import { unescape } from 'node:querystring';
import type { Duplex } from 'node:stream';
import { parseCertificates } from '../../../shared/pem-file.js';
import { Reload } from '../../../shared/renewal.js';
import { retireConnections } from '../../../shared/retire-connections.js';
import { readUserFileAsync } from '../../../shared/user-file.js';
import type { S3Config } from './config.js';

/** More than the parallel requests that a purge may have, and never a reason to wait: a request that waits for a socket loses lifetime. */
const SOCKETS_MAX = 512;
/** Of a request that is written to a connection which the other side has closed. */
const CLOSED: ReadonlySet<string> = new Set(['ECONNRESET', 'EPIPE']);
const TUNNEL_MS_MAX = 10_000;

export class KeptConnections {
  readonly http: HttpAgent;
  readonly https: HttpsAgent;
  readonly #closed = new WeakSet<Error>();
  readonly #authorities: Reload;

  constructor({ tlsSkipVerify, caBundle, caBundlePath, proxy }: S3Config) {
    const options = { keepAlive: true, maxSockets: SOCKETS_MAX };
    this.http = this.#watched(new HttpAgent(options));
    this.https = this.#watched(
      new HttpsAgent({ ...options, rejectUnauthorized: !tlsSkipVerify, ca: caBundle }),
    );
    this.#authorities = new Reload(async () => {
      if (caBundlePath === undefined) return;
      const bytes = await readUserFileAsync({ field: 'AWS_CA_BUNDLE', path: caBundlePath });
      this.https.options.ca = parseCertificates(bytes).pem;
    });
    if (proxy === undefined) return;
    tunnelThrough(proxy, this.http, false);
    tunnelThrough(proxy, this.https, true);
  }

  /** Later requests open new connections, and the certificate authorities are read again. */
  renew(): void {
    retireConnections(this.http);
    retireConnections(this.https);
    this.#authorities.start();
  }

  /**
   * Whether the request that failed with this error had a connection from before, and the server closed it without a response. The
   * server has almost certainly not read the request, but this is not proved.
   */
  wasClosed(error: unknown): boolean {
    return error instanceof Error && this.#closed.has(error);
  }

  #watched<A extends HttpAgent>(agent: A): A {
    const reuse = agent.reuseSocket.bind(agent);
    agent.reuseSocket = (socket: Duplex, request: ClientRequest) => {
      reuse(socket, request);
      request.once('error', (error: NodeJS.ErrnoException) => {
        if (CLOSED.has(error.code ?? '')) this.#closed.add(error);
      });
    };
    return agent;
  }
}

/** Lets an agent open its connections through an HTTP proxy, with CONNECT. TLS then runs from here to the store. */
function tunnelThrough(proxy: string, agent: HttpAgent, usesTls: boolean): void {
  const { host: proxyHost, origin, username, password } = new URL(proxy);
  const login = Buffer.from(`${unescape(username)}:${unescape(password)}`).toString('base64');
  const authorization = username === '' ? {} : { 'proxy-authorization': `Basic ${login}` };
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (options, done) => {
    const host = options.host ?? '';
    const target = `${isIPv6(host) ? `[${host}]` : host}:${options.port}`;
    const headers = { host: target, ...authorization };
    const tunnel = httpRequest(origin, {
      method: 'CONNECT',
      path: target,
      headers,
      agent: false,
      timeout: TUNNEL_MS_MAX,
    });
    // The agent ignores the socket of a failure.
    const fail = (why: string): void =>
      done?.(new Error(`the proxy ${proxyHost} ${why}`), undefined as never);
    tunnel.on('timeout', () => tunnel.destroy(new Error(`no answer within ${TUNNEL_MS_MAX} ms`)));
    tunnel.once('error', (error) => fail(`cannot be used: ${error.message}`));
    tunnel.once('connect', ({ statusCode }, socket) => {
      if (statusCode !== 200) {
        socket.destroy();
        fail(`answers CONNECT ${target} with HTTP ${statusCode}`);
        return;
      }
      socket.setTimeout(0);
      const overTunnel = { ...options, socket };
      done?.(null, usesTls ? (connect(overTunnel) as Duplex) : socket);
    });
    tunnel.end();
    return undefined;
  };
}
