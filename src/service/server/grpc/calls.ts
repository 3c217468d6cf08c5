/**
 * What all handlers share. A request is decoded and authorised before the handler sees it, and a large one is decoded only after the
 * login. Deadline and cancellation become a CallContext. Every error becomes a status through `rpc/status.ts`, and an unexpected one
 * also gets a log line with an id. Each call is counted once.
 *
 * Where tracing is on, a call has a span, below the caller's if the call names it.
 */
import {
  type handleBidiStreamingCall,
  type handleServerStreamingCall,
  type handleUnaryCall,
  type ServerDuplexStream,
  status,
} from '@grpc/grpc-js';
import { randomUUID } from 'node:crypto';
import type { Principal } from '../../access/roles.js';
import { callSpanOptions, endCallSpan, TRACEPARENT_HEADER } from '../../../rpc/call-span.js';
import type { Method, RequestOf } from '../../../rpc/methods.js';
import { type CallStatus, toCallStatus } from '../../../rpc/status.js';
import { onAbort } from '../../../shared/abort.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import type { Span, Tracer } from '../../../shared/tracing.js';
import { type AccessLog, accessSubject } from '../security/access-log.js';
import { type CallAccess, limitsText } from '../security/call-access.js';
import type { CallAdmission } from '../admission/call-admission.js';
import type { CallLane } from '../admission/call-lane.js';
import type { ServerLimits } from '../limits.js';
import { authorize, SERVED_METHODS, type ServedMethod } from '../methods.js';
import type { StrandedWriters } from '../recovery/stranded-writers.js';
import { CallScope, type SurfaceCall } from './call-scope.js';
import type { ClusterBinding } from './cluster-binding.js';
import { ResponseWriter, type Sink } from './response-writer.js';
import { decode, type Decoded, type Received } from './tolerant-definition.js';

export interface CallsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits: ServerLimits;
  readonly metrics: RequestMetrics;
  readonly cluster: ClusterBinding;
  readonly access: CallAccess;
  /** Undefined: every call begins at once. */
  readonly admission?: CallAdmission | undefined;
  readonly accessLog?: AccessLog | undefined;
  readonly strandedWriters?: StrandedWriters | undefined;
  /** Undefined: tracing is off. */
  readonly tracer?: Tracer | undefined;
  /** Fires when the server stops, with NODE_STOPPING: ends streaming calls. */
  readonly stopping: AbortSignal;
  /** Connects the answer to an unexpected error with its log line. Default: a random UUID. */
  readonly newErrorId?: () => string;
}

type Entrance = Pick<CallLane, 'refuses' | 'admit'>;

const OPEN_ENTRANCE: Entrance = {
  refuses: () => false,
  admit: (_caller, call) => call.begin(0),
};

export interface StreamScope<Response> {
  readonly call: CallScope;
  /** Fires when the caller is gone or the server stops. */
  readonly signal: AbortSignal;
  readonly writer: ResponseWriter<Response>;
  /**
   * Runs one change of many in this call. It is counted, authorised and recorded as a call of `method` would be. `handle` is
   * called at once or never, so that changes keep their order.
   */
  readonly change: <Result>(
    method: Method,
    request: object,
    handle: () => Promise<Result>,
  ) => Promise<Result>;
  /** Where one call of many in this call waits, as a call of `method` would. */
  readonly laneOf: (method: Method) => Entrance;
  /** Where the frames of a keep-alive wait for their turn. */
  readonly frameLane: Entrance;
}

interface OpenStream {
  readonly method: ServedMethod;
  readonly call: SurfaceCall;
  readonly scope: CallScope;
  /** False while its credentials are still being verified. */
  isAdmitted: boolean;
}

export class Calls {
  readonly #deps: CallsDeps;
  /** The open streaming calls. One listener on `stopping` serves all of them. */
  readonly #streams = new Map<AbortController, OpenStream>();
  #streamRefusal: unknown;

  constructor(deps: CallsDeps) {
    this.#deps = deps;
    const { stopping } = deps;
    onAbort(stopping, () => {
      this.refuseStreams(stopping.reason);
      for (const stream of this.#streams.keys()) stream.abort(stopping.reason);
    });
  }

  /** Ends the streaming calls of principals whose access has changed. They may call again, and then have their new access. */
  checkAccessAgain(): void {
    for (const [ending, stream] of this.#streams) {
      if (!stream.isAdmitted) continue;
      const { method, call, scope } = stream;
      (async () => this.#deps.access.admit(method, call))().then(
        (principal) => {
          const error = accessChange(method, scope.principal, principal);
          scope.principal = principal;
          if (error !== undefined) ending.abort(error);
        },
        (cause: unknown) => {
          const text = `the caller may no longer use ${method.name}: ${errorText(cause)}`;
          ending.abort(new SextonError('CREDENTIALS_EXPIRED', text));
        },
      );
    }
  }

  /** Ends the streaming calls of one connection. */
  endStreamsOf(peer: string, reason: SextonError): void {
    for (const [ending, { scope }] of this.#streams) if (scope.peer === peer) ending.abort(reason);
  }

  /** New streaming calls end at once from now on. */
  refuseStreams(reason: unknown): void {
    this.#streamRefusal = reason;
  }

  /** What ends the open streaming calls, for each connection that has some. */
  streamsByConnection(): readonly (readonly AbortController[])[] {
    const byPeer = new Map<string, AbortController[]>();
    for (const [ending, { scope }] of this.#streams) {
      const others = byPeer.get(scope.peer);
      if (others === undefined) byPeer.set(scope.peer, [ending]);
      else others.push(ending);
    }
    return [...byPeer.values()];
  }

  unary(
    method: ServedMethod,
    handle: (request: unknown, call: CallScope) => Promise<unknown>,
  ): handleUnaryCall<Received<unknown>, unknown> {
    return (call, callback) => {
      const scope = new CallScope(call);
      const { cluster, access, admission, tracer } = this.#deps;
      scope.leaveWindow = admission?.lanes[method.lane].enter(scope.deadlineMs);
      const done = this.#observe(method, scope.leaveWindow);
      if (tracer !== undefined) scope.span = startSpan(tracer, method, call);
      const answer = async (): Promise<unknown> => {
        const principal = access.admit(method, call);
        // Waiting costs a turn, and only a new JWT needs one.
        scope.principal = principal instanceof Promise ? await principal : principal;
        access.count(scope.principal);
        if (!method.ofAnyCluster) cluster.check(call.metadata);
        const response = await handle(cluster.request(admit(method, scope, call)), scope);
        const { streams } = scope.principal;
        return cluster.response(streams && method.visible ? method.visible(streams, response) : response);
      };
      answer().then(
        (response) => {
          scope.markAnswered();
          done(status.OK);
          this.#record(method, scope, requestOf(call), response);
          if (scope.span !== undefined) endCallSpan(scope.span, 'server');
          if (!method.ofAnyCluster) call.sendMetadata(cluster.header);
          callback(null, response);
        },
        (error: unknown) => {
          const ended = this.#statusOf(error, method);
          scope.markAnswered();
          done(ended.code);
          this.#record(method, scope, requestOf(call), undefined, error);
          if (scope.span !== undefined) endCallSpan(scope.span, 'server', error);
          callback(ended);
        },
      );
    };
  }

  /** A call that only members make. It has no principal, and is neither limited nor counted. */
  fromMember<Request, Response>(
    name: string,
    handle: (request: Request) => Promise<Response>,
  ): handleUnaryCall<Request, Response> {
    return (call, callback) => {
      const answer = async (): Promise<Response> => {
        this.#deps.access.requireMember(call, name);
        return handle(call.request);
      };
      answer().then(
        (response) => callback(null, response),
        (error: unknown) => callback(this.#statusOf(error, { name })),
      );
    };
  }

  serverStream<Request, Response>(
    method: ServedMethod,
    handle: (request: Request, scope: StreamScope<Response>) => Promise<void>,
  ): handleServerStreamingCall<Received<Request>, Response> {
    return (call) => {
      this.#runStream(method, call, (scope) => handle(admit(method, scope.call, call), scope));
    };
  }

  bidi<Request, Response>(
    method: ServedMethod,
    handle: (
      call: ServerDuplexStream<Decoded<Request>, Response>,
      scope: StreamScope<Response>,
    ) => Promise<void>,
  ): handleBidiStreamingCall<Decoded<Request>, Response> {
    return (call) => {
      this.#runStream(method, call, (scope) => handle(call, scope));
    };
  }

  #runStream<Response>(
    method: ServedMethod,
    call: SurfaceCall &
      Sink<Response> & {
        readonly request?: Received<unknown>;
        end(): unknown;
        emit(event: 'error', status: CallStatus): boolean;
      },
    run: (scope: StreamScope<Response>) => Promise<void>,
  ): void {
    const done = this.#observe(method);
    const scope = new CallScope(call);
    const { clock, limits, tracer } = this.#deps;
    if (tracer !== undefined && !method.carriesCalls) scope.span = startSpan(tracer, method, call);
    const ending = new AbortController();
    const { signal } = ending;
    if (this.#streamRefusal !== undefined) ending.abort(this.#streamRefusal);
    const open = { method, call, scope, isAdmitted: false };
    this.#streams.set(ending, open);
    onAbort(scope.signal, () => ending.abort(scope.signal.reason));
    const { stalledReceiverMs } = limits;
    const writer = new ResponseWriter<Response>(call, { clock, stalledReceiverMs, signal: scope.signal });
    const answer = async (): Promise<void> => {
      try {
        const { cluster, access, admission } = this.#deps;
        const principal = access.admit(method, call);
        scope.principal = principal instanceof Promise ? await principal : principal;
        open.isAdmitted = true;
        if (!method.carriesCalls) access.count(scope.principal);
        cluster.check(call.metadata);
        call.sendMetadata(cluster.header);
        await run({
          call: scope,
          signal,
          writer,
          change: (alone, request, handle) => this.#change(SERVED_METHODS[alone], scope, request, handle),
          laneOf: (alone) => admission?.lanes[SERVED_METHODS[alone].lane] ?? OPEN_ENTRANCE,
          frameLane: admission?.frames ?? OPEN_ENTRANCE,
        });
      } finally {
        this.#streams.delete(ending);
      }
    };
    answer().then(
      () => {
        scope.markAnswered();
        done(status.OK);
        this.#record(method, scope, requestOf(call));
        if (scope.span !== undefined) endCallSpan(scope.span, 'server');
        call.end();
      },
      (error: unknown) => {
        const ended = this.#statusOf(error, method);
        done(ended.code);
        this.#record(method, scope, requestOf(call), undefined, error);
        if (scope.span !== undefined) endCallSpan(scope.span, 'server', error);
        // The caller is gone, and gRPC has already ended the call.
        if (scope.isCancelled) return;
        scope.markAnswered();
        call.emit('error', ended);
      },
    );
  }

  async #change<Result>(
    method: ServedMethod,
    scope: CallScope,
    request: object,
    handle: () => Promise<Result>,
  ): Promise<Result> {
    const leave = this.#deps.admission?.lanes[method.lane].enter(Infinity);
    try {
      this.#deps.access.count(scope.principal);
      authorize(scope.principal, method, request);
      const result = await handle();
      this.#record(method, scope, request, result);
      return result;
    } catch (error) {
      this.#record(method, scope, request, undefined, error);
      throw error;
    } finally {
      leave?.();
    }
  }

  /** `error` undefined: the call succeeded. */
  #record(
    method: ServedMethod,
    scope: CallScope,
    request: unknown,
    response?: unknown,
    error?: unknown,
  ): void {
    if (method === SERVED_METHODS.OpenSession && request !== undefined)
      this.#deps.strandedWriters?.note((request as RequestOf<'OpenSession'>).nodeId, error);
    this.#deps.accessLog?.record(
      method.name,
      scope.peer,
      scope.principal,
      accessSubject(request, response),
      error,
    );
  }

  #observe(method: ServedMethod, ended?: () => void): (code: status) => void {
    const { clock, metrics } = this.#deps;
    const startedMs = clock.monotonicMs();
    return (code) => {
      ended?.();
      metrics.requestFinished(method.name, status[code] ?? String(code), clock.monotonicMs() - startedMs);
    };
  }

  #statusOf(error: unknown, method: Pick<ServedMethod, 'name'>): CallStatus {
    if (error instanceof SextonError && error.reason !== 'INTERNAL') return toCallStatus(error);
    const errorId = this.#deps.newErrorId?.() ?? randomUUID();
    this.#deps.logger.error(
      { event: 'request.error', method: method.name, errorId, err: error },
      'unexpected error in RPC handler',
    );
    return toCallStatus(
      new SextonError('INTERNAL', `internal error ${errorId}; see this node's log`, {
        metadata: { error_id: errorId },
      }),
    );
  }
}

function startSpan(
  tracer: Tracer,
  method: ServedMethod,
  call: SurfaceCall & { readonly request?: Received<unknown> },
): Span {
  const traceparent =
    call.traceparent === undefined ? call.metadata.get(TRACEPARENT_HEADER)[0] : call.traceparent();
  const span = tracer.start(
    `sexton.v1.${method.name}`,
    callSpanOptions('server', `sexton.v1.${method.name}`),
    traceparent?.toString(),
  );
  setSubject(span, requestOf(call));
  return span;
}

function setSubject(span: Span, request: unknown): void {
  const { tenant, name } = (request ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof tenant === 'string' && tenant !== '') span.set({ 'sexton.tenant': tenant });
  if (typeof name === 'string' && name !== '') span.set({ 'sexton.stream': name });
}

/** After the login. The call keeps its decoded request, for the access log. */
function admit<Request>(
  method: ServedMethod,
  { principal, span }: CallScope,
  call: { request: Received<Request> },
): Request {
  if (call.request instanceof Uint8Array) {
    call.request = decode(method, call.request) as Decoded<Request>;
    if (span !== undefined) setSubject(span, requestOf(call));
  }
  const decoded = call.request;
  if (!decoded.ok) throw decoded.error;
  authorize(principal, method, decoded.request);
  return decoded.request;
}

/** Undefined: the call has a stream of requests, or its request was not decoded. */
function requestOf({ request }: { readonly request?: Received<unknown> }): unknown {
  return request !== undefined && 'ok' in request && request.ok ? request.request : undefined;
}

/** The error that ends a streaming call of `before`. Undefined: the call may continue. */
function accessChange(method: ServedMethod, before: Principal, after: Principal): SextonError | undefined {
  if (before === after) return undefined;
  const hasSameLimits = limitsText(before) === limitsText(after);
  if (hasSameLimits && before.name === after.name && before.role === after.role) return undefined;
  // A watch that only resumed would never hear of the streams that the caller has gained or lost.
  if (!hasSameLimits && method === SERVED_METHODS.WatchStreams)
    return new SextonError('REVISION_COMPACTED', "the caller's limits have changed; list the streams again");
  return new SextonError('CREDENTIALS_EXPIRED', "the caller's role or limits have changed; call again");
}

/** Counts one call when it ends. */
export interface RequestMetrics {
  /** `method`: `Service/Method`; `code`: the gRPC status by name. */
  requestFinished(method: string, code: string, durationMs: number): void;
}
