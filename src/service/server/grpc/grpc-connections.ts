/**
 * The connections of the gRPC listener. Calls show which ones belong to members; those are never closed to
 * make room. Every call except Raft's waits here for its turn, before gRPC sees it.
 */
import type { ServerInterceptor } from '@grpc/grpc-js';
import {
  constants,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { type Socket, Server as TcpServer } from 'node:net';
import { TLSSocket } from 'node:tls';
import { ingestServiceDefinition, streamServiceDefinition } from '../../../rpc/proto.js';
import { assert } from '../../../shared/assert.js';
import type { Clock } from '../../../shared/clock.js';
import { requestFullCollection } from '../../../shared/full-collection.js';
import type { Logger } from '../../../shared/logger.js';
import type { ConnectedCall, MemberAuthenticator } from '../../transport/member-authenticator.js';
import { AcceptedSockets } from '../process/accepted-sockets.js';
import { FORWARDED_KEY } from '../security/call-access.js';
import { certificateRefusalOf, type ClientCertificates } from '../security/client-certificates.js';
import type { CallAdmission } from '../admission/call-admission.js';
import { CallMemory } from '../admission/call-memory.js';
import { closedForOthers, ConnectionLimit } from '../admission/connection-limit.js';
import { FloodControl } from '../admission/flood-control.js';
import { Inflater } from '../admission/inflater.js';
import type { LoopBudget } from '../admission/loop-budget.js';
import { TlsHandshakes } from '../admission/tls-handshakes.js';
import { METADATA_BYTES_MAX, type ServerLimits } from '../limits.js';
import { decompression, type Expand, isKnownEncoding } from './compressed-calls.js';
import { type DirectReadDeps, withDirectReads } from './direct-reads.js';
import type { PortUse } from './grpc-ports.js';
import { deferClose } from './session-end.js';
import {
  beginCall,
  type CallHandler,
  isClosed,
  laneOf,
  refuseOverload,
  shortenTimeout,
  timeoutMsOf,
} from './unbegun-calls.js';

/** What a call counts at least, for the objects that represent it. */
const CALL_BYTES_MIN = 2_048;
/** What HTTP/2 adds for each header field (RFC 9113 §6.5.2). */
const FIELD_BYTES = 32;
/** Enough for most JWTs. */
const USUAL_METADATA_BYTES = 4_096;
/** Metadata beyond the usual counts this many times. It is cheap to send, and the garbage collector lets several copies pile up. */
const UNUSUAL_METADATA_WEIGHT = 16;
/** A call that is open for longer makes no garbage, and counts with its real size: a watch with a large JWT, for example. */
const UNUSUAL_METADATA_MS = 1_000;
/** A compressed message counts this many times. While it waits, it keeps its call and the buffers of both alive. */
const COMPRESSED_WEIGHT = 8;
const WARN_EVERY_MS = 300_000;
/** Under a flood. V8 alone lets the ended calls pile up to 450 MiB. */
const FLOOD_COLLECT_EVERY_MS = 1_000;
/** While connections are closed for their memory. Only a full collection frees metadata, and 300 MiB of it can arrive in a second. */
const MEMORY_COLLECT_EVERY_MS = 250;
/** A member forwards the calls of all its clients over one connection. */
const MEMBER_SETTINGS = { maxConcurrentStreams: 2 ** 31 - 1 };
/** The open calls of a connection that is retired get this long to finish. */
const RETIRE_MS_MAX = 10_000;
/** A removed member keeps each connection this long. A client that checks health reconnects without a pause, and would otherwise spin. */
const REMOVED_CONNECTION_MS = 2_000;
const PROTOCOL_VIOLATIONS: ReadonlySet<unknown> = new Set([
  'ERR_HTTP2_ERROR',
  'ERR_HTTP2_TOO_MANY_INVALID_FRAMES',
]);

/** These calls carry any number of messages. Their handlers check the caller before they read one, and have limits of their own. */
const PIPELINES: ReadonlySet<unknown> = new Set(
  [...Object.values(streamServiceDefinition), ...Object.values(ingestServiceDefinition)]
    .filter(({ requestStream }) => requestStream)
    .map(({ path }) => path),
);

export interface ConnectionCertificates {
  readonly watcher: ClientCertificates;
  /** The certificate of this connection no longer counts, and the connection takes no more calls. */
  readonly onInvalid: (peer: string, cause: string) => void;
}

export class GrpcConnections {
  /** For the options of the server. */
  readonly interceptor: ServerInterceptor;
  readonly #inflater: Inflater<ServerHttp2Session>;
  readonly #expanders = new WeakMap<ServerHttp2Stream, Expand>();
  readonly #limit: ConnectionLimit<ServerHttp2Session | Socket>;
  readonly #handshakes: TlsHandshakes;
  readonly #memory: CallMemory<ServerHttp2Session>;
  readonly #admission: CallAdmission;
  readonly #listeners: Http2Server[] = [];
  /** The open connections, by the address and port of the other end. */
  readonly #peers = new Map<string, ServerHttp2Session>();
  readonly #certificates: ConnectionCertificates;
  readonly #budget: LoopBudget;
  readonly #flood: FloodControl<ServerHttp2Session>;
  /** The calls of this turn that are refused, and not answered yet. */
  readonly #refused: ServerHttp2Stream[] = [];
  readonly #expelled = new WeakSet<ServerHttp2Session>();
  /** The connections whose client has acknowledged the opening settings. */
  readonly #acknowledged = new WeakSet<ServerHttp2Session>();
  /** The connections whose client has not acknowledged its latest limit. */
  readonly #announcing = new WeakSet<ServerHttp2Session>();
  readonly #memberAuthenticator: MemberAuthenticator;
  readonly #clock: Clock;
  #keepsConnections = true;
  readonly sockets = new AcceptedSockets();

  constructor(
    clock: Clock,
    logger: Logger,
    connectionsMax: number,
    memberAuthenticator: MemberAuthenticator,
    { openCallBytesMax, expandedBytesMax }: ServerLimits,
    admission: CallAdmission,
    budget: LoopBudget,
    certificates: ConnectionCertificates,
  ) {
    this.#certificates = certificates;
    this.#budget = budget;
    this.#admission = admission;
    this.#inflater = new Inflater(clock, expandedBytesMax);
    this.interceptor = decompression(this.#expanders, expandedBytesMax);
    this.#memberAuthenticator = memberAuthenticator;
    this.#clock = clock;
    this.#limit = new ConnectionLimit({
      connectionsMax,
      clock,
      // Immediately: a client that opens connections without using them does not take part in an orderly
      // close.
      close: (connection) => connection.destroy(),
      onPressure: () => logger.warn({ event: 'connections.full', connectionsMax }, closedForOthers('gRPC')),
    });
    this.#handshakes = new TlsHandshakes(this.#limit, budget);
    let warnedMs = -Infinity;
    let collectedMs = -Infinity;
    const collect = (everyMs: number): void => {
      if (clock.monotonicMs() - collectedMs < everyMs) return;
      collectedMs = clock.monotonicMs();
      requestFullCollection();
    };
    const shed = (session: ServerHttp2Session): void => {
      this.#expel(session);
      if (clock.monotonicMs() - warnedMs < WARN_EVERY_MS) return;
      warnedMs = clock.monotonicMs();
      logger.warn(
        { event: 'calls.full', openCallBytesMax },
        'calls arrive too fast or hold too much memory: the connections with the most are closed',
      );
    };
    this.#memory = new CallMemory(openCallBytesMax, (session) => {
      this.#flood.shed(session);
      collect(MEMORY_COLLECT_EVERY_MS);
    });
    this.#flood = new FloodControl({
      clock,
      defer: (callback) => void setImmediate(callback),
      openCalls: (session) => this.#limit.callsOf(session),
      limit: (session, openCallsMax) => this.#announceLimit(session, openCallsMax),
      readsLimits: (session) => this.#acknowledged.has(session),
      close: shed,
      onFlood: () => collect(FLOOD_COLLECT_EVERY_MS),
    });
  }

  watch(listener: Http2Server, use: PortUse, reads: DirectReadDeps): void {
    this.#listeners.push(listener);
    this.#handshakes.watch(listener);
    this.sockets.watch(listener);
    if (use === 'shared') listener.on('connection', () => this.#budget.noteAccepted());
    const handle = takeCallHandler(listener);
    listener.on('session', (session) => this.#opened(session, reads, handle));
  }

  /** Accepts no more connections, and leaves the established ones alone. */
  closePort(): void {
    // HTTP/2's own `close` would send GOAWAY, after which grpc-js drops a connection at its next ping.
    for (const listener of this.#listeners.splice(0)) TcpServer.prototype.close.call(listener);
    this.#handshakes.closeAll();
  }

  /** Ends the open connections, and each later one after a short time, so that a load balancer chooses again. */
  keepNoConnections(): void {
    if (!this.#keepsConnections) return;
    this.#keepsConnections = false;
    for (const session of this.#peers.values()) this.#retire(session);
  }

  stop(): void {
    this.#limit.stop();
    this.#inflater.stop();
    this.#certificates.watcher.stop();
  }

  #opened(session: ServerHttp2Session, reads: DirectReadDeps, library: CallHandler): void {
    let isClosing = false;
    deferClose(session, () => (isClosing = true));
    const caller = callerOf(session);
    // grpc-js tells callers apart only by their address and port, which connections to two of our ports can share. The second one
    // would get the rights of the first.
    if (this.#peers.has(caller.getPeer())) {
      session.on('stream', (stream) => stream.on('error', ignoreReset)).destroy();
      return;
    }
    this.#peers.set(caller.getPeer(), session);
    this.#watchCertificate(session, caller.getPeer());
    if (!this.#keepsConnections) this.#whileOpen(session, REMOVED_CONNECTION_MS, () => this.#retire(session));
    this.#limit.opened(session);
    this.#memory.opened(session);
    this.#flood.opened(session);
    session.once('localSettings', () => this.#acknowledged.add(session));
    session.once('error', ({ code }: NodeJS.ErrnoException) => {
      if (PROTOCOL_VIOLATIONS.has(code)) this.#flood.violatedProtocol(session);
    });
    const handle = withDirectReads(reads, caller, library);
    let hasMemberSettings = false;
    session.once('close', () => {
      this.#peers.delete(caller.getPeer());
      this.#limit.closed(session);
      this.#memory.closed(session);
      this.#flood.forget(session);
      this.#inflater.closed(session);
      this.#memberAuthenticator.connectionClosed(caller.getPeer());
    });
    session.on(
      'stream',
      (
        stream: ServerHttp2Stream,
        headers: IncomingHttpHeaders,
        _flags: number,
        rawHeaders: readonly string[],
      ) => {
        stream.on('error', ignoreReset);
        if (session.destroyed || isClosing || this.#expelled.has(session)) return;
        const isMembers = claimsMembership(headers) && this.#memberAuthenticator.isMember(caller);
        if (isMembers && !hasMemberSettings) {
          hasMemberSettings = true;
          this.#flood.forget(session);
          session.settings(MEMBER_SETTINGS);
        }
        if (isRaft(headers) && isMembers) {
          this.#countCall(session, stream, isMembers);
          beginCall(stream, headers, handle);
          return;
        }
        const lane = this.#admission.lanes[laneOf(headers)];
        const timeoutMs = timeoutMsOf(headers);
        // A forwarded call has had its turn at the other member, which limits their number and can tell their callers apart.
        const isRefused = !isMembers && lane.refuses(caller.getPeer(), timeoutMs);
        // The settings of a member's connection must stay, because it carries the calls of many clients.
        if (!hasMemberSettings) this.#flood.arrived(session, isRefused);
        if (isRefused) {
          this.#refuseSoon(stream);
          return;
        }
        this.#countCall(session, stream, isMembers);
        if (!isMembers) {
          this.#countMemory(session, stream, headers, rawHeaders);
          if (isKnownEncoding(headers['grpc-encoding'])) this.#expectCompressed(session, stream, headers);
        }
        if (this.#expelled.has(session)) return;
        // Each forwarded call stands for another client, so it takes its turn as a caller of its own.
        lane.admit(isMembers ? stream : caller.getPeer(), {
          timeoutMs,
          isGone: () => isClosed(stream),
          begin: (waitedMs) => {
            if (waitedMs > 0) shortenTimeout(headers, timeoutMs - waitedMs);
            beginCall(stream, headers, handle);
          },
          refuse: () => refuseOverload(stream),
        });
      },
    );
  }

  #watchCertificate(session: ServerHttp2Session, peer: string): void {
    const { socket } = session;
    const { watcher, onInvalid } = this.#certificates;
    this.#memberAuthenticator.connectionOpened(peer, certificateRefusalOf(socket));
    watcher.watch(socket, (cause) => {
      this.#retire(session);
      onInvalid(peer, cause);
    });
    session.once('close', () => watcher.forget(socket));
  }

  /** No further call begins. GOAWAY makes the client send its next calls over a new connection. */
  #retire(session: ServerHttp2Session): void {
    session.close();
    this.#whileOpen(session, RETIRE_MS_MAX, () => session.destroy());
  }

  #whileOpen(session: ServerHttp2Session, delayMs: number, act: () => void): void {
    const timer = this.#clock.setTimer(delayMs, act);
    session.once('close', () => timer.cancel());
  }

  #countCall(session: ServerHttp2Session, stream: ServerHttp2Stream, isMembers: boolean): void {
    this.#limit.callBegan(session, isMembers);
    stream.on('close', () => {
      this.#limit.callEnded(session, isMembers);
      releaseCall(stream);
    });
  }

  /**
   * HTTP/2 enforces the limit at once, before Node builds anything for a call. Only one is under way at a time, because Node closes
   * a connection with ten unacknowledged settings. The opening settings do not count: a client may never acknowledge them.
   */
  #announceLimit(session: ServerHttp2Session, maxConcurrentStreams: number): boolean {
    if (session.destroyed || this.#announcing.has(session)) return false;
    this.#announcing.add(session);
    session.settings({ maxConcurrentStreams }, () => this.#announcing.delete(session));
    return true;
  }

  /** Refusals cost less together. A lower limit of open calls also reaches the client before they make room for more calls. */
  #refuseSoon(stream: ServerHttp2Stream): void {
    if (this.#refused.push(stream) > 1) return;
    setImmediate(() => {
      for (const refused of this.#refused.splice(0)) refuseOverload(refused);
    });
  }

  /** The connection lasts until the end of this turn. GOAWAY makes HTTP/2 ignore the calls of further reads. */
  #expel(session: ServerHttp2Session): void {
    if (session.destroyed || this.#expelled.has(session)) return;
    this.#expelled.add(session);
    this.#inflater.closed(session);
    session.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM);
    session.destroy();
  }

  #countMemory(
    session: ServerHttp2Session,
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    rawHeaders: readonly string[],
  ): void {
    let heldBytes = 0;
    const hold = (bytes: number): void => {
      heldBytes += bytes;
      this.#memory.hold(session, bytes);
    };
    stream.on('close', () => this.#memory.release(session, heldBytes));
    // Unlike `on`, this does not make the stream flow: gRPC decides when to read.
    if (!PIPELINES.has(headers[':path'])) stream.prependListener('data', (chunk) => hold(chunk.length));
    const metadataBytes = rawHeaders.reduce((sum, text) => sum + text.length + FIELD_BYTES / 2, 0);
    if (metadataBytes > METADATA_BYTES_MAX) {
      this.#expel(session);
      return;
    }
    const garbageBytes = Math.max(0, metadataBytes - USUAL_METADATA_BYTES) * (UNUSUAL_METADATA_WEIGHT - 1);
    hold(Math.max(CALL_BYTES_MIN, metadataBytes) + garbageBytes);
    if (garbageBytes === 0) return;
    const timer = this.#clock.setTimer(UNUSUAL_METADATA_MS, () => hold(-garbageBytes));
    stream.once('close', () => timer.cancel());
  }

  /** A message counts as memory of the call while it waits, and again when it is expanded. */
  #expectCompressed(
    session: ServerHttp2Session,
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
  ): void {
    let heldBytes = 0;
    const hold = (bytes: number): void => {
      heldBytes += bytes;
      this.#memory.hold(session, bytes);
    };
    const release = (): void => {
      this.#memory.release(session, heldBytes);
      heldBytes = 0;
    };
    stream.once('close', release);
    // gRPC reads on when the handler has taken every message.
    if (PIPELINES.has(headers[':path'])) stream.on('resume', release);
    this.#expanders.set(stream, (message) => {
      hold(Math.max(CALL_BYTES_MIN, message.bytes.length) * COMPRESSED_WEIGHT);
      this.#inflater.add(session, {
        ...message,
        done: (result) => {
          if (typeof result !== 'string') hold(result.length);
          message.done(result);
        },
      });
    });
  }
}

/** A call that its client resets ends with an error. gRPC ignores it too, and acts on the 'close' that follows. */
function ignoreReset(): undefined {
  return undefined;
}

/**
 * A closed stream survives the collections of V8's young generation, even in a server that does nothing. Its listeners would keep the
 * whole call alive, and the collector would copy it twice. The other listeners of the current event still run.
 */
function releaseCall(stream: ServerHttp2Stream): void {
  // Node listens for removed listeners, which would make it remove them one by one.
  stream.removeAllListeners('removeListener').removeAllListeners().on('error', ignoreReset);
}

/** Removes gRPC's handler from the listener, so that a call reaches it only when it is admitted. */
function takeCallHandler(listener: Http2Server): CallHandler {
  const handlers: readonly unknown[] = listener.listeners('stream');
  assert(
    handlers.length === 1,
    () => `expected one handler for calls from grpc-js, found ${handlers.length}`,
  );
  listener.removeAllListeners('stream');
  return (stream, headers) => {
    (handlers[0] as CallHandler)(stream, headers);
    // A call without a message may have ended while it waited, before gRPC listened for that.
    if (stream.readableEnded) stream.emit('end');
  };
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
  return isRaft(headers) || headers[FORWARDED_KEY] !== undefined;
}

function isRaft({ ':path': path }: IncomingHttpHeaders): boolean {
  return typeof path === 'string' && path.startsWith('/sexton.raft.v1.');
}
