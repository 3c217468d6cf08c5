/** The connections to one node. They are kept for further requests while the node is healthy. */
import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';

/**
 * Parseable closes a connection that was idle for 5 s (P_ACTIX_KEEP_ALIVE). A request that is sent on it at that moment
 * fails and cannot be repeated. The gateway therefore closes idle connections first.
 */
const IDLE_CONNECTION_MS = 4_000;
const IDLE_CONNECTIONS_MAX = 256;

export interface NodeAddress {
  readonly protocol: string;
  readonly hostname: string;
  readonly port: number;
  /** Comes before the path of each request. It is empty, or has no slash at its end. */
  readonly pathname: string;
}

/** `ca`: all certificates to trust. `mayKeep` is asked after each answer. */
export function nodeAgent(
  { protocol, hostname }: NodeAddress,
  ca: string | undefined,
  mayKeep: () => boolean,
): http.Agent {
  const pooled = { keepAlive: true, maxFreeSockets: IDLE_CONNECTIONS_MAX, timeout: IDLE_CONNECTION_MS };
  // The certificate is checked against the node's own name. Otherwise Node would use the client's Host header.
  const tls = { servername: isIP(hostname) === 0 ? hostname : '', ...(ca === undefined ? {} : { ca }) };
  const agent: http.Agent =
    protocol === 'https:' ? new https.Agent({ ...pooled, ...tls }) : new http.Agent(pooled);
  const closedByNode = new WeakSet<Duplex>();
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (...args) => {
    const socket = connect(...args);
    if (socket) readAfterFailedWrite(socket, () => closedByNode.add(socket));
    return socket;
  };
  // Node closes the connection if this returns false. The declared type lacks the result.
  const keep = agent.keepSocketAlive.bind(agent) as (socket: Duplex) => boolean;
  agent.keepSocketAlive = (socket) => mayKeep() && !closedByNode.has(socket) && keep(socket);
  return agent;
}

export function closeIdleConnections(agent: http.Agent): void {
  for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
}

type WriteCallback = (error?: Error | null) => void;

/**
 * A node may answer and close while the body is still on its way, as Parseable does with 413. The next write then fails,
 * and Node would destroy the socket with the answer unread. Such a failure is therefore left to the reading side, which
 * gets the answer if there is one, and then the end of the connection.
 */
function readAfterFailedWrite(socket: Duplex, onClosedByNode: () => void): void {
  const tolerant =
    (done: WriteCallback): WriteCallback =>
    (error?: NodeJS.ErrnoException | null) => {
      const isClosed = error?.code === 'EPIPE' || error?.code === 'ECONNRESET';
      if (isClosed) onClosedByNode();
      done(isClosed ? null : error);
    };
  const write = socket._write.bind(socket);
  const writev = socket._writev?.bind(socket);
  socket._write = (chunk, encoding, done) => write(chunk, encoding, tolerant(done));
  if (writev !== undefined) socket._writev = (chunks, done) => writev(chunks, tolerant(done));
}
