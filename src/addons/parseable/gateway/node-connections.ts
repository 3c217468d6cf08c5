/**
 * The connections to one node. They are kept for further requests while the node is healthy. undici costs much less CPU time for each
 * request than `node:http`. Its own pool is not used, because that can neither close only idle connections nor give up a connection attempt.
 */
import type { Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { buildConnector, Client, type Dispatcher } from 'undici';
import { RENEW_AFTER_MS } from '../../../shared/renewal.js';
import { type Authorities, trusting } from '../http-call.js';
import { freeChunk } from './free-chunk.js';

/**
 * Parseable closes a connection that was idle for 5 s (P_ACTIX_KEEP_ALIVE). A request that is sent on it at that moment
 * fails and cannot be repeated. The gateway therefore closes idle connections first. The margin is wide, because
 * Parseable counts from a cached time that is half a second old at worst on an idle machine, and older on a busy one.
 */
const IDLE_CONNECTION_MS = 2_000;
const IDLE_CONNECTIONS_MAX = 256;
/** undici would offer HTTP/2 over TLS, but resets, WebSockets and early answers are handled for HTTP/1.1. */
const CONNECT = { timeout: 0, allowH2: false };

/** The declared type lacks the result. */
type Connector = (...args: Parameters<buildConnector.connector>) => Socket;

export class NodeConnections {
  readonly #origin: string;
  readonly #ca: Authorities | undefined;
  #connector: { readonly connect: Connector; readonly secureContext?: SecureContext } | undefined;
  readonly #busy = new Set<NodeConnection>();
  readonly #idle: { readonly connection: NodeConnection; readonly sinceMs: number }[] = [];

  /** `ca`: PEM certificates to trust beside Node's own. */
  constructor(origin: string, ca: Authorities | undefined) {
    this.#origin = origin;
    this.#ca = ca;
  }

  readonly #connect: Connector = (...args) => {
    const trusted = trusting(this.#ca);
    if (this.#connector === undefined || this.#connector.secureContext !== trusted.secureContext)
      this.#connector = { connect: buildConnector({ ...CONNECT, ...trusted }) as Connector, ...trusted };
    return this.#connector.connect(...args);
  };

  /** A connection for one request. It must be released. */
  take(nowMs: number): NodeConnection {
    // After a pause of the process, a request can come before the timers that close idle connections. The last one is the newest.
    if (nowMs - (this.#idle.at(-1)?.sinceMs ?? nowMs) >= IDLE_CONNECTION_MS) this.closeIdle();
    const connection = this.#idle.pop()?.connection ?? new NodeConnection(this.#origin, this.#connect);
    this.#busy.add(connection);
    return connection;
  }

  release(connection: NodeConnection, mayKeep: boolean, nowMs: number): void {
    this.#busy.delete(connection);
    if (mayKeep && !connection.isClosedByNode && this.#idle.length < IDLE_CONNECTIONS_MAX)
      this.#idle.push({ connection, sinceMs: nowMs });
    else connection.destroy();
  }

  closeIdle(): void {
    for (const { connection } of this.#idle.splice(0)) connection.destroy();
  }

  close(): void {
    this.closeIdle();
    for (const connection of this.#busy) connection.destroy();
  }
}

/** Carries one request at a time. If its socket has been closed, the next request opens a new one before anything is sent. */
export class NodeConnection {
  /** The node has closed the connection, or may be about to. */
  isClosedByNode = false;
  readonly #client: Client;
  /** With TLS, the socket below it. */
  #tcp: Socket | undefined;
  #firstErrorMs: number | undefined;

  constructor(origin: string, connect: Connector) {
    this.#client = new Client(origin, {
      // attempt.ts enforces the time limits.
      headersTimeout: 0,
      bodyTimeout: 0,
      keepAliveTimeout: IDLE_CONNECTION_MS,
      keepAliveMaxTimeout: IDLE_CONNECTION_MS,
      // The certificate is checked against the node's own name. undici would take the name from the client's Host header.
      connect: ({ servername: _ofClient, ...target }, done) => {
        const watched = (socket: Socket): Socket => watchWrites(socket, () => (this.isClosedByNode = true));
        // Only a plain socket can be reset, so TLS is started on one.
        this.#tcp =
          target.protocol === 'https:'
            ? connect({ ...target, protocol: 'http:', port: target.port || '443' }, (error, httpSocket) =>
                error === null ? watched(connect({ ...target, httpSocket }, done)) : done(error, null),
              )
            : watched(connect(target, done));
      },
    });
  }

  /** Notes an error status. True: errors have lasted, and a new connection should look up the node's address again. */
  needsRenewalAfterError(nowMs: number): boolean {
    this.#firstErrorMs ??= nowMs;
    return nowMs - this.#firstErrorMs >= RENEW_AFTER_MS;
  }

  send(request: Dispatcher.DispatchOptions, handler: Dispatcher.DispatchHandler): void {
    this.#client.dispatch(request, handler);
  }

  destroy(): void {
    // Every refused request ends its connection. An orderly close would keep the port for a minute, until no port is left.
    if (this.isClosedByNode && this.#tcp?.readyState === 'open') this.#tcp.resetAndDestroy();
    // A request that is still under way gets the error.
    this.#client.destroy(() => undefined);
    // The client does not know a socket before it is connected.
    this.#tcp?.destroy();
  }
}

type WriteCallback = (error?: NodeJS.ErrnoException | null) => void;

/**
 * A node may answer and close while the body is still on its way, as Parseable does with 413. The next write then fails,
 * and Node would destroy the socket with the answer unread. Such a failure is therefore left to the reading side, which
 * gets the answer if there is one, and then the end of the connection. Also frees the chunks that have been written.
 */
function watchWrites(socket: Socket, onClosedByNode: () => void): Socket {
  const after =
    (chunks: readonly { readonly chunk: unknown }[], done: WriteCallback): WriteCallback =>
    (error) => {
      // After an error, the socket may still refer to the memory.
      if (!error && !socket.destroyed) for (const { chunk } of chunks) freeChunk(chunk);
      const isClosed = error?.code === 'EPIPE' || error?.code === 'ECONNRESET';
      if (isClosed) onClosedByNode();
      done(isClosed ? null : error);
    };
  const write = socket._write.bind(socket);
  const writev = socket._writev?.bind(socket);
  socket._write = (chunk: unknown, encoding, done) => write(chunk, encoding, after([{ chunk }], done));
  if (writev !== undefined) socket._writev = (chunks, done) => writev(chunks, after(chunks, done));
  return socket;
}
