/**
 * The connections of the gRPC listener. Calls show which ones belong to members; those are never closed to
 * make room.
 */
import type { IncomingHttpHeaders, Http2Server, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Server } from '@grpc/grpc-js';
import { RAFT_SERVICE } from '../../rpc/proto.js';
import { assert } from '../../shared/assert.js';
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { ConnectedCall, MemberGate } from '../../transport/member-gate.js';
import { FORWARDED_KEY } from '../call-access.js';
import { closedForOthers, ConnectionLimit } from '../connection-limit.js';
import { TlsHandshakes } from '../tls-handshakes.js';

export class GrpcConnections {
  readonly #limit: ConnectionLimit<ServerHttp2Session | Socket>;
  readonly #handshakes: TlsHandshakes;
  readonly #gate: MemberGate;

  constructor(clock: Clock, logger: Logger, connectionsMax: number, gate: MemberGate) {
    this.#gate = gate;
    this.#limit = new ConnectionLimit({
      connectionsMax,
      clock,
      // Immediately: a client that opens connections without using them does not take part in an orderly
      // close.
      close: (connection) => connection.destroy(),
      onPressure: () => logger.warn({ event: 'connections.full', connectionsMax }, closedForOthers('gRPC')),
    });
    this.#handshakes = new TlsHandshakes(this.#limit);
  }

  /** Call this after `server` has started to listen. */
  watch(server: Server): void {
    for (const listener of listenersOf(server)) {
      this.#handshakes.watch(listener);
      listener.on('session', (session) => this.#opened(session));
    }
  }

  /** Call this when the server begins to shut down. */
  closeHandshakes(): void {
    this.#handshakes.closeAll();
  }

  stop(): void {
    this.#limit.stop();
  }

  #opened(session: ServerHttp2Session): void {
    this.#limit.opened(session);
    const caller = callerOf(session);
    session.once('close', () => {
      this.#limit.closed(session);
      this.#gate.connectionClosed(caller.getPeer());
    });
    session.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      const isMembers = claimsMembership(headers) && !session.destroyed && this.#gate.isMember(caller);
      this.#limit.callBegan(session, isMembers);
      stream.once('close', () => this.#limit.callEnded(session, isMembers));
    });
  }
}

/** The other end, as grpc-js describes it to the handlers of its calls. */
function callerOf({ socket }: ServerHttp2Session): ConnectedCall {
  // Read now: a closed socket has no address.
  const peer = `${socket.remoteAddress}:${socket.remotePort}`;
  return {
    getPeer: () => peer,
    getAuthContext: () =>
      socket instanceof TLSSocket && socket.authorized
        ? { sslPeerCertificate: socket.getPeerCertificate() }
        : {},
  };
}

/** A call between members, or a client's call that another member forwards. Anybody can send these headers. */
function claimsMembership(headers: IncomingHttpHeaders): boolean {
  const path = headers[':path'];
  return (
    (typeof path === 'string' && path.startsWith(`/${RAFT_SERVICE}/`)) || headers[FORWARDED_KEY] !== undefined
  );
}

/**
 * grpc-js can limit the streams of a connection but not the number of connections, and it exposes neither
 * sockets nor sessions. This therefore reads a private field. `test/unit/server/connection-limit.test.ts`
 * fails if a new version of the library renames it.
 */
function listenersOf(server: Server): readonly Http2Server[] {
  const { http2Servers } = server as unknown as { readonly http2Servers?: ReadonlyMap<Http2Server, unknown> };
  assert(
    http2Servers !== undefined && http2Servers.size > 0,
    () => 'grpc-js no longer has the field http2Servers',
  );
  return [...http2Servers.keys()];
}
