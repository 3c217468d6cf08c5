/**
 * One MultiplexCalls stream: many single calls at once. Each call goes through the handler of its own method,
 * as if it had come alone, so that validation, errors, deadlines and metrics are the same.
 *
 *   messages ---> one handler for each call ---> answers of one turn of the event loop ---> one message
 *     ^                                                                                        |
 *     +----- read more while fewer than the limits are in flight <-----------------------------+
 *
 * The stream ends with OK only when every call that was read is answered. The sender concludes from OK that
 * no other call was executed. An error would not allow this: grpc-js drops messages that arrived just before
 * an error and were not read yet.
 */
import {
  type handleUnaryCall,
  Metadata,
  type ServerDuplexStream,
  type ServerErrorResponse,
  type ServerUnaryCall,
  status,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import {
  type AnswerItem,
  type CallItem,
  isMultiplexed,
  type MultiplexedMethod,
} from '../../../rpc/multiplexed-calls.js';
import { type CallStatus, encodeCallStatus, toCallStatus } from '../../../rpc/status.js';
import { onAbort } from '../../../shared/abort.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import { DeadlineTimer } from '../../../shared/time-limit.js';
import type { AccessedCall } from '../security/call-access.js';
import { OVERLOAD_REFUSAL } from '../admission/call-admission.js';
import type { ServerLimits } from '../limits.js';
import { SERVED_METHODS } from '../methods.js';
import type { SurfaceCall } from './call-scope.js';
import type { StreamScope } from './calls.js';
import { decode, type Decoded } from './tolerant-definition.js';

export interface MultiplexedCallsDeps {
  readonly handlers: MultiplexedHandlers;
  readonly clock: Clock;
  readonly limits: ServerLimits;
}

type Incoming = ServerDuplexStream<Decoded<readonly CallItem[]>, readonly AnswerItem[]>;

const OVERLOADED = encodeCallStatus(toCallStatus(OVERLOAD_REFUSAL));

export class MultiplexedCalls {
  readonly #deps: MultiplexedCallsDeps;
  readonly #stream: Incoming;
  readonly #scope: StreamScope<readonly AnswerItem[]>;
  /** All calls of a connection take turns with those of other connections, whether they are multiplexed or not. */
  readonly #peer: string;
  readonly #finished: PromiseWithResolvers<void> = Promise.withResolvers();
  readonly #deadlines: DeadlineTimer;
  /** The calls that wait for their turn or for their handler, by id. */
  readonly #running = new Map<number, MultiplexedCall>();
  /** Calls that were read and whose answer was not passed to gRPC yet, and the size of their requests. */
  #inFlight = 0;
  #inFlightBytes = 0;
  #reading = true;
  /** The stream ends when nothing is in flight any more. `error` undefined: with OK. */
  #ending: { readonly error: Error | undefined } | undefined;
  #isOver = false;
  #answers: AnswerItem[] = [];
  #answeredBytes = 0;
  #sending = false;

  constructor(deps: MultiplexedCallsDeps, stream: Incoming, scope: StreamScope<readonly AnswerItem[]>) {
    this.#deps = deps;
    this.#stream = stream;
    this.#scope = scope;
    this.#peer = stream.getPeer();
    this.#deadlines = new DeadlineTimer(deps.clock, (nowMs) => this.#expire(nowMs));
  }

  /**
   * Resolves when everything is answered after the sender has half-closed the stream, or after the node began to stop.
   * Rejects with the error that ends the stream.
   */
  async run(): Promise<void> {
    const stream = this.#stream;
    stream.on('data', (message: Decoded<readonly CallItem[]>) => this.#onMessage(message));
    stream.on('end', () => this.#end(undefined));
    stream.on('error', (error: Error) => this.#finished.reject(error));
    // If the caller is gone, nothing can be answered. If the node stops, it first answers what is in flight.
    const { signal: gone } = this.#scope.call;
    const forget = [
      onAbort(gone, () => this.#finished.reject(gone.reason)),
      onAbort(this.#scope.signal, () => this.#end(undefined)),
    ];
    try {
      await this.#finished.promise;
    } finally {
      for (const stopListening of forget) stopListening();
      this.#isOver = true;
      this.#deadlines.stop();
      for (const call of this.#running.values()) call.cancel();
    }
  }

  #onMessage(message: Decoded<readonly CallItem[]>): void {
    if (this.#isOver || this.#ending?.error !== undefined) return;
    try {
      for (const item of this.#admit(message)) this.#start(item);
    } catch (error) {
      this.#end(error as Error);
      return;
    }
    const { multiplexedInFlightMax, multiplexedInFlightBytesMax } = this.#deps.limits;
    if (this.#inFlight < multiplexedInFlightMax && this.#inFlightBytes < multiplexedInFlightBytesMax) return;
    this.#reading = false;
    this.#stream.pause();
  }

  /** Accepts a message as a whole or not at all. */
  #admit(message: Decoded<readonly CallItem[]>): readonly CallItem[] {
    if (!message.ok) throw message.error;
    const calls = message.request;
    const max = this.#deps.limits.multiplexedPerMessageMax;
    if (calls.length > max) {
      throw invalidArgument('calls', `has ${calls.length} entries; at most ${max} are allowed`);
    }
    const ids = new Set<number>();
    calls.forEach(({ id, action }, at) => {
      if (action === 'cancel') return;
      if (id === 0) throw invalidArgument(`calls[${at}].id`, 'is required');
      if (ids.has(id) || this.#running.has(id)) {
        throw invalidArgument(`calls[${at}].id`, `is ${id}, which another unanswered call has`);
      }
      ids.add(id);
    });
    return calls;
  }

  #start(item: CallItem): void {
    const { id, action, request, traceparent } = item;
    if (action === 'cancel') {
      this.#running.get(id)?.cancel();
      return;
    }
    this.#inFlight++;
    this.#inFlightBytes += request.length;
    const { signal } = this.#scope;
    if (signal.aborted || action === 'unknown') {
      const error = signal.aborted ? (signal.reason as SextonError) : unknownRequest();
      this.#answer({ id, result: 'error', bytes: encodeCallStatus(toCallStatus(error)) }, request.length);
      return;
    }
    const timeoutMs = item.timeoutMs === 0 ? Infinity : item.timeoutMs;
    const lane = this.#scope.laneOf(action);
    if (lane.refuses(this.#peer, timeoutMs)) {
      this.#answer({ id, result: 'error', bytes: OVERLOADED }, request.length);
      return;
    }
    const { clock, handlers } = this.#deps;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    const call = new MultiplexedCall(this.#stream, clock, deadlineMs, traceparent);
    this.#running.set(id, call);
    this.#deadlines.cover(deadlineMs);
    const answer: Answer = (result, bytes) => {
      this.#running.delete(id);
      this.#answer({ id, result, bytes }, request.length);
    };
    lane.admit(this.#peer, {
      timeoutMs,
      isGone: () => call.cancelled,
      begin: () => handlers[action](call, request, answer),
      refuse: () => answer('error', OVERLOADED),
    });
  }

  #expire(nowMs: number): number {
    let nextMs = Infinity;
    for (const call of this.#running.values()) {
      if (call.cancelled) continue;
      if (call.deadlineMs <= nowMs) call.cancel();
      else nextMs = Math.min(nextMs, call.deadlineMs);
    }
    return nextMs;
  }

  #answer(item: AnswerItem, requestBytes: number): void {
    this.#answers.push(item);
    this.#answeredBytes += requestBytes;
    if (this.#sending) return;
    this.#sending = true;
    // Answers that arrive in this turn of the event loop (usually one group commit) are sent together.
    setImmediate(() => {
      this.#sendAnswers().catch((error: unknown) => {
        this.#finished.reject(error);
      });
    });
  }

  async #sendAnswers(): Promise<void> {
    while (this.#answers.length > 0) {
      const requestBytes = this.#answeredBytes;
      const answers = this.#answers;
      this.#answers = [];
      this.#answeredBytes = 0;
      for (const message of inMessages(answers, this.#deps.limits.responseBytesTarget)) {
        await this.#scope.writer.write(message);
      }
      this.#inFlight -= answers.length;
      this.#inFlightBytes -= requestBytes;
    }
    this.#sending = false;
    this.#finishIfIdle();
    const { multiplexedInFlightMax, multiplexedInFlightBytesMax } = this.#deps.limits;
    if (this.#reading || this.#inFlight >= multiplexedInFlightMax / 2) return;
    if (this.#inFlightBytes >= multiplexedInFlightBytesMax / 2) return;
    this.#reading = true;
    this.#stream.resume();
  }

  #end(error: Error | undefined): void {
    this.#ending ??= { error };
    this.#finishIfIdle();
  }

  #finishIfIdle(): void {
    if (this.#inFlight > 0 || this.#ending === undefined) return;
    this.#isOver = true;
    const { error } = this.#ending;
    if (error === undefined) this.#finished.resolve();
    else this.#finished.reject(error);
  }
}

/** Splits the answers where a message would become larger than `bytesTarget`. */
function* inMessages(answers: readonly AnswerItem[], bytesTarget: number): Generator<readonly AnswerItem[]> {
  let from = 0;
  let bytes = 0;
  for (const [at, answer] of answers.entries()) {
    if (at > from && bytes + answer.bytes.length > bytesTarget) {
      yield answers.slice(from, at);
      from = at;
      bytes = 0;
    }
    bytes += answer.bytes.length;
  }
  yield from === 0 ? answers : answers.slice(from);
}

function unknownRequest(): SextonError {
  return new SextonError('UNIMPLEMENTED', 'this node does not know this request in MultiplexCalls');
}

/** Answers the call once: with an encoded response or an encoded google.rpc.Status. */
type Answer = (result: AnswerItem['result'], bytes: Buffer) => void;

type MultiplexedHandlers = Readonly<
  Record<MultiplexedMethod, (call: MultiplexedCall, request: Buffer, answer: Answer) => void>
>;

type Handler = handleUnaryCall<Decoded<unknown>, unknown>;

/** Wraps the handlers of the single methods. */
export function multiplexedHandlers(service: UntypedServiceImplementation): MultiplexedHandlers {
  const wrap = (method: MultiplexedMethod): MultiplexedHandlers[MultiplexedMethod] => {
    const handle = service[method] as Handler;
    const served = SERVED_METHODS[method];
    return (call, request, answer) => {
      call.request = decode(served, request);
      handle(call as unknown as ServerUnaryCall<Decoded<unknown>, unknown>, (error, response) => {
        if (error !== null) {
          answer('error', encodeCallStatus(error as ServerErrorResponse as CallStatus));
          return;
        }
        let bytes: Buffer;
        try {
          bytes = served.definition.responseSerialize(response);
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
  const methods = Object.keys(service).filter(isMultiplexed);
  return Object.fromEntries(methods.map((method) => [method, wrap(method)])) as MultiplexedHandlers;
}

/** One call inside the stream. To the handler of its method it looks like a call of grpc-js. */
class MultiplexedCall implements SurfaceCall {
  /** By the monotonic clock; Infinity: none. */
  readonly deadlineMs: number;
  request: Decoded<unknown> | undefined;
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
