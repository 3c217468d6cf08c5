/**
 * Sends a client's calls over the simulated network to the production handlers of a node. Protobuf bytes, conversions and
 * errors are the same as with gRPC, but there are no sockets.
 */
import { ANYONE, type Principal } from '../../src/service/access/roles.js';
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import type { CallLink, CallLinkEvents } from '../../src/client/transport/call-multiplexer.js';
import { CallStreams } from '../../src/client/transport/call-streams.js';
import type {
  ClientTransport,
  KeepAliveCall,
  KeepAliveHandlers,
  MutationCall,
  TrySettings,
  UnaryCalls,
  UnaryMethod,
} from '../../src/client/transport/transport.js';
import { TransportError } from '../../src/client/transport/transport.js';
import type { AuditStorageRequest } from '../../src/generated/sexton/v1/AuditStorageRequest.js';
import type { AuditStorageResponse__Output } from '../../src/generated/sexton/v1/AuditStorageResponse.js';
import type { KeepAliveResponse__Output } from '../../src/generated/sexton/v1/KeepAliveResponse.js';
import type { WatchStreamsRequest } from '../../src/generated/sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse__Output } from '../../src/generated/sexton/v1/WatchStreamsResponse.js';
import {
  clusterServiceDefinition,
  ingestServiceDefinition,
  storageServiceDefinition,
  streamServiceDefinition,
} from '../../src/rpc/proto.js';
import { forwardingMetadata } from '../../src/service/server/grpc/call-scope.js';
import { multiplexCallsDefinition, type AnswerItem } from '../../src/rpc/multiplexed-calls.js';
import { decodeCallStatus, fromCallError } from '../../src/rpc/status.js';
import { SextonError } from '../../src/shared/errors.js';
import type { Clock } from '../../src/shared/clock.js';
import type { Network } from './network.js';
import type { ProcessScope } from './process-scope.js';
import type { Scheduler } from './scheduler.js';
import { StreamingCall } from './streaming-call.js';

/** The process that listens at an address. */
export interface Listener {
  readonly host: string;
  readonly scope: ProcessScope;
  readonly handlers: UntypedServiceImplementation;
  /** Registers a callback for the death of the process. Open calls then break. */
  readonly onDeath: (listener: () => void) => () => void;
}

export interface ClientTransportDeps {
  readonly host: string;
  readonly scheduler: Scheduler;
  readonly network: Network;
  /** Returns undefined if no process listens. */
  readonly listenerAt: (endpoint: string) => Listener | undefined;
  readonly hostOf: (endpoint: string) => string;
  /** The client's process. A dead process gets no answers, and a paused one gets them late. Absent: the client always runs. */
  readonly scope?: ProcessScope;
  /** Who makes the calls. Default: anyone, as without access control. */
  readonly principal?: Principal;
  /** The clock of the calls that share a stream. Absent: each call is sent alone. */
  readonly sharedCallsClock?: Clock;
  /** Called for each try of a single call, each new stream and each keep-alive, whether or not it arrives. */
  readonly onCall?: (method: string, endpoint: string) => void;
}

interface WireMethod {
  requestSerialize(request: unknown): Buffer;
  requestDeserialize(bytes: Buffer): unknown;
  responseSerialize(response: unknown): Buffer;
  responseDeserialize(bytes: Buffer): unknown;
}

const METHODS = {
  ...streamServiceDefinition,
  MultiplexCalls: multiplexCallsDefinition,
  ...storageServiceDefinition,
  ...ingestServiceDefinition,
  ...clusterServiceDefinition,
} as unknown as Readonly<Record<string, WireMethod>>;

type Answer =
  | { readonly kind: 'response'; readonly bytes: Buffer }
  | { readonly kind: 'error'; readonly error: SextonError };

type Handler = (call: unknown, callback: (error: object | null, response?: unknown) => void) => void;

export class SimulatedClientTransport implements ClientTransport {
  readonly #deps: ClientTransportDeps;
  readonly #calls = new Set<StreamingCall>();
  /** Called when a node has answered a keep-alive with an error, before the client gets the error. */
  onKeepAliveRefused: (error: SextonError) => void = () => undefined;

  /** As in `client/transport/grpc-transport.ts`. */
  readonly #streams: CallStreams | undefined;

  constructor(deps: ClientTransportDeps) {
    this.#deps = deps;
    if (deps.sharedCallsClock === undefined) return;
    this.#streams = new CallStreams({
      clock: deps.sharedCallsClock,
      mayOpen: () => true,
      open: (endpoint, events) => this.#openCallLink(endpoint, events),
      single: (endpoint, method, request, settings) => this.#single(endpoint, method, request, settings),
      errorOf: (endpoint, bytes) =>
        tryError(endpoint, fromCallError(decodeCallStatus(bytes), { readOnly: false })),
    });
  }

  /** The client's process has died. Its connections break. */
  die(): void {
    for (const call of this.#calls) call.cancel();
    this.#calls.clear();
  }

  #hear(callback: () => void): void {
    if (this.#deps.scope === undefined) callback();
    else this.#deps.scope.enter(callback);
  }

  unary<Method extends UnaryMethod>(
    endpoint: string,
    method: Method,
    request: UnaryCalls[Method]['request'],
    settings: TrySettings,
  ): Promise<UnaryCalls[Method]['response']> {
    if (this.#streams !== undefined) return this.#streams.unary(endpoint, method, request, settings);
    return this.#single(endpoint, method, request, settings);
  }

  #single<Method extends UnaryMethod>(
    endpoint: string,
    method: Method,
    request: UnaryCalls[Method]['request'],
    settings: TrySettings,
  ): Promise<UnaryCalls[Method]['response']> {
    const wire = METHODS[method];
    if (wire === undefined) throw new Error(`the simulated client does not call ${method}`);
    this.#deps.onCall?.(method, endpoint);
    const { scheduler, network, host: from } = this.#deps;
    const to = this.#deps.hostOf(endpoint);
    const bytes = wire.requestSerialize(request);
    return new Promise((resolve, reject) => {
      let settled = false;
      const fail = (kind: 'unreachable' | 'broken' | 'timeout' | 'cancelled', text: string): void => {
        this.#hear(() => {
          if (settled) return;
          settled = true;
          finish();
          reject(new TransportError(kind, endpoint, text));
        });
      };
      const onAbort = (): void => fail('cancelled', 'given up');
      const timeout = scheduler.after(settings.timeoutMs, () => fail('timeout', 'no answer in time'));
      const finish = (): void => {
        timeout.cancel();
        settings.signal.removeEventListener('abort', onAbort);
      };
      if (settings.signal.aborted) {
        onAbort();
        return;
      }
      settings.signal.addEventListener('abort', onAbort, { once: true });
      const answer = (given: Answer): void => {
        network.reliable(
          to,
          from,
          () => {
            this.#hear(() => {
              if (settled) return;
              settled = true;
              finish();
              if (given.kind === 'error') reject(tryError(endpoint, given.error));
              else resolve(wire.responseDeserialize(given.bytes) as UnaryCalls[Method]['response']);
            });
          },
          // The request was executed. The client gets no answer and runs into its timeout.
          () => undefined,
        );
      };
      network.reliable(
        from,
        to,
        () => {
          const listener = this.#deps.listenerAt(endpoint);
          if (listener === undefined) {
            fail('unreachable', 'connection refused');
            return;
          }
          const forget = listener.onDeath(() => fail('broken', 'connection reset'));
          listener.scope.enter(() => {
            execute(listener, this.#deps.principal ?? ANYONE, method, wire, bytes, (given) => {
              forget();
              answer(given);
            });
          });
        },
        () => fail('unreachable', 'no route'),
      );
    });
  }

  watchStreams(endpoint: string, request: WatchStreamsRequest, signal: AbortSignal) {
    return this.#serverStream<WatchStreamsResponse__Output>(endpoint, 'WatchStreams', request, signal);
  }

  auditStorage(endpoint: string, request: AuditStorageRequest, signal: AbortSignal) {
    return this.#serverStream<AuditStorageResponse__Output>(endpoint, 'AuditStorage', request, signal);
  }

  async *#serverStream<Response>(
    endpoint: string,
    method: string,
    request: unknown,
    signal: AbortSignal,
  ): AsyncGenerator<Response, void, undefined> {
    const answers = new Answers<Response>();
    const call = this.#openStream(endpoint, method, request, {
      onMessage: (response) => answers.push(response as Response),
      onEnd: (error) => answers.end(error),
    });
    const onAbort = (): void => {
      call.cancel();
      answers.end(new TransportError('cancelled', endpoint, 'given up'));
    };
    if (signal.aborted) onAbort();
    else signal.addEventListener('abort', onAbort, { once: true });
    try {
      yield* answers.read();
    } finally {
      signal.removeEventListener('abort', onAbort);
      call.cancel();
    }
  }

  mutateStreams(endpoint: string): MutationCall {
    throw new TransportError('unreachable', endpoint, 'the simulated client does not pipeline');
  }

  openKeepAlive(endpoint: string, handlers: KeepAliveHandlers): KeepAliveCall {
    const call = this.#openStream(endpoint, 'KeepAlive', undefined, {
      onMessage: (response) => handlers.onAnswer(response as KeepAliveResponse__Output),
      onEnd: (error) => {
        if (error instanceof SextonError) this.onKeepAliveRefused(error);
        handlers.onEnd(
          (error ?? new TransportError('broken', endpoint, 'the node ended the call')) as
            | SextonError
            | TransportError,
        );
      },
    });
    return {
      send: (frame) => {
        this.#deps.onCall?.('KeepAlive frame', endpoint);
        call.send(frame);
      },
      close: () => {
        call.cancel();
      },
    };
  }

  #openCallLink(endpoint: string, { onAccepted, onAnswers, onEnd }: CallLinkEvents): CallLink {
    const call = this.#openStream(endpoint, 'MultiplexCalls', undefined, {
      onHeader: onAccepted,
      onMessage: (answers) => onAnswers(answers as readonly AnswerItem[]),
      onEnd: (error) => onEnd(error as SextonError | TransportError | undefined),
    });
    return {
      write: (calls) => {
        call.send(calls);
        return true;
      },
      halfClose: () => {
        call.halfClose();
      },
      cancel: () => {
        call.cancel();
      },
    };
  }

  /** `onEnd` gets no error if the call has ended normally. Requests wait until the connection is open. */
  #openStream(
    endpoint: string,
    method: string,
    request: unknown,
    callbacks: {
      readonly onHeader?: () => void;
      readonly onMessage: (response: unknown) => void;
      readonly onEnd: (error?: Error) => void;
    },
  ): { send(request: unknown): void; halfClose(): void; cancel(): void } {
    const { network, host } = this.#deps;
    const wire = METHODS[method];
    if (wire === undefined) throw new Error(`the simulated client does not call ${method}`);
    this.#deps.onCall?.(method, endpoint);
    const asSent = (value: unknown): unknown => wire.requestDeserialize(wire.requestSerialize(value));
    let call: StreamingCall | undefined;
    let isOver = false;
    const early: unknown[] = [];
    const end = (error?: Error): void => {
      if (isOver) return;
      isOver = true;
      this.#hear(() => callbacks.onEnd(error));
    };
    const unreachable = (text: string) => () => end(new TransportError('unreachable', endpoint, text));
    network.reliable(
      host,
      this.#deps.hostOf(endpoint),
      () => {
        const listener = this.#deps.listenerAt(endpoint);
        const handler = listener?.handlers[method] as ((call: unknown) => void) | undefined;
        if (listener === undefined || handler === undefined) {
          unreachable('connection refused')();
          return;
        }
        if (isOver) return;
        const { onHeader } = callbacks;
        const opened = new StreamingCall(
          {
            ...(onHeader === undefined ? {} : { onHeader: () => this.#hear(onHeader) }),
            network,
            host,
            listener,
            metadata: forwardingMetadata(0, this.#deps.principal ?? ANYONE),
            onMessage: (response) => {
              const bytes = wire.responseSerialize(response);
              this.#hear(() => callbacks.onMessage(wire.responseDeserialize(bytes)));
            },
            onEnd: (how) => {
              if (call !== undefined) this.#calls.delete(call);
              if (how === 'ended') end();
              else if (how === 'broken') end(new TransportError('broken', endpoint, 'connection reset'));
              else
                end(tryError(endpoint, fromCallError(Object.assign(new Error(), how), { readOnly: true })));
            },
          },
          request === undefined ? undefined : asSent(request),
        );
        call = opened;
        this.#calls.add(opened);
        listener.scope.enter(() => {
          handler(opened.server);
        });
        for (const each of early) opened.send(each);
      },
      unreachable('no route'),
    );
    return {
      send: (value) => {
        if (call === undefined) early.push(asSent(value));
        else call.send(asSent(value));
      },
      halfClose: () => {
        call?.halfClose();
      },
      cancel: () => {
        isOver = true;
        call?.cancel();
      },
    };
  }

  close(): void {
    this.#streams?.close();
  }
}

function execute(
  listener: Listener,
  principal: Principal,
  method: string,
  wire: WireMethod,
  bytes: Buffer,
  answer: (given: Answer) => void,
): void {
  const handler = listener.handlers[method] as unknown as Handler;
  const call = {
    request: { ok: true, request: wire.requestDeserialize(bytes) },
    cancelled: false,
    sendMetadata: () => undefined,
    // Marks the call as already forwarded. A node that does not lead then names the leader instead of
    // forwarding the call.
    metadata: forwardingMetadata(0, principal),
    // Only the node's own limit for waiting applies, because a deadline would be compared with the real clock.
    getDeadline: () => Infinity,
    on: () => undefined,
  };
  handler(call, (error, response) => {
    if (error === null) answer({ kind: 'response', bytes: wire.responseSerialize(response) });
    else {
      const reported = fromCallError(Object.assign(new Error(), error), { readOnly: false });
      answer({ kind: 'error', error: reported });
    }
  });
}

/** Like `client/transport/grpc-transport.ts`: a node's error about its own deadline counts only as a timeout. */
function tryError(endpoint: string, error: SextonError): Error {
  if (error.reason === 'DEADLINE_EXCEEDED') return new TransportError('timeout', endpoint, error.message);
  if (error.reason === 'CANCELLED') return new TransportError('broken', endpoint, error.message);
  return error;
}

/** Answers that have arrived but were not read yet, and the end of the stream. */
class Answers<Answer> {
  readonly #arrived: Answer[] = [];
  #ended: { readonly error: Error | undefined } | undefined;
  #wake: () => void = () => undefined;

  push(answer: Answer): void {
    this.#arrived.push(answer);
    this.#wake();
  }

  end(error: Error | undefined): void {
    this.#ended ??= { error };
    this.#wake();
  }

  async *read(): AsyncGenerator<Answer, void, undefined> {
    for (;;) {
      const next = this.#arrived.shift();
      if (next !== undefined) yield next;
      else if (this.#ended?.error !== undefined) throw this.#ended.error;
      else if (this.#ended !== undefined) return;
      else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }
}
