/** One call inside a MultiplexCalls stream. To the handler of its method it looks like a call of grpc-js. */
import {
  type handleUnaryCall,
  Metadata,
  type MethodDefinition,
  type ServerErrorResponse,
  type ServerUnaryCall,
  status,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { AnswerItem, MultiplexedMethod } from '../../rpc/multiplexed-calls.js';
import { type CallStatus, encodeCallStatus } from '../../rpc/status.js';
import { streamMethods } from '../../rpc/stream-responses.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import type { AccessedCall } from '../admission/call-access.js';
import type { SurfaceCall } from './call-scope.js';
import { type Guarded, guard } from './tolerant-definition.js';

/** Answers the call once: with an encoded response or an encoded google.rpc.Status. */
type Answer = (result: AnswerItem['result'], bytes: Buffer) => void;

export type MultiplexedHandlers = Readonly<
  Record<MultiplexedMethod, (call: MultiplexedCall, request: Buffer, answer: Answer) => void>
>;

type Handler = handleUnaryCall<Guarded<unknown>, unknown>;

/** Wraps the handlers of the single methods. `requestBytesMax`: the limit of each request. */
export function multiplexedHandlers(
  service: UntypedServiceImplementation & Readonly<Record<MultiplexedMethod, unknown>>,
  requestBytesMax: number,
): MultiplexedHandlers {
  const wrap = (method: MultiplexedMethod): MultiplexedHandlers[MultiplexedMethod] => {
    const handle = service[method] as Handler;
    const definition = streamMethods[method] as MethodDefinition<unknown, unknown>;
    const decode = guard(definition.requestDeserialize, requestBytesMax);
    return (call, request, answer) => {
      call.request = decode(request);
      handle(call as unknown as ServerUnaryCall<Guarded<unknown>, unknown>, (error, response) => {
        if (error !== null) {
          answer('error', encodeCallStatus(error as ServerErrorResponse as CallStatus));
          return;
        }
        let bytes: Buffer;
        try {
          bytes = definition.responseSerialize(response);
        } catch (cause) {
          // As grpc-js ends a single call.
          const details = `Error serializing response: ${errorText(cause)}`;
          answer('error', encodeCallStatus({ code: status.INTERNAL, details, metadata: new Metadata() }));
          return;
        }
        answer(method, bytes);
      });
    };
  };
  return {
    CreateStream: wrap('CreateStream'),
    GetStream: wrap('GetStream'),
    DeleteStream: wrap('DeleteStream'),
    UndeleteStream: wrap('UndeleteStream'),
  };
}

export class MultiplexedCall implements SurfaceCall {
  /** By the monotonic clock; Infinity: none. */
  readonly deadlineMs: number;
  request: Guarded<unknown> | undefined;
  cancelled = false;
  readonly #stream: AccessedCall;
  readonly #clock: Clock;
  readonly #traceparent: string | undefined;
  #onCancelled: (() => void) | undefined;

  /** The caller of `stream`, with its credentials, is the caller of every call in it. */
  constructor(stream: AccessedCall, clock: Clock, deadlineMs: number, traceparent: string | undefined) {
    this.#stream = stream;
    this.#clock = clock;
    this.#traceparent = traceparent;
    this.deadlineMs = deadlineMs;
  }

  get metadata(): Metadata {
    return this.#stream.metadata;
  }

  getPeer(): string {
    return this.#stream.getPeer();
  }

  getAuthContext(): ReturnType<AccessedCall['getAuthContext']> {
    return this.#stream.getAuthContext();
  }

  /** Does nothing: the stream has sent the same header. */
  sendMetadata(): void {
    return;
  }

  getDeadline(): number {
    return Infinity;
  }

  traceparent(): string | undefined {
    return this.#traceparent;
  }

  remainingMs(): number {
    return this.deadlineMs - this.#clock.monotonicMs();
  }

  on(_event: 'cancelled', listener: () => void): void {
    this.#onCancelled = listener;
  }

  /** The caller no longer waits, or its time is over. */
  cancel(): void {
    if (this.cancelled) return;
    this.cancelled = true;
    this.#onCancelled?.();
  }
}
