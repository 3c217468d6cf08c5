/**
 * Sends many calls over one MultiplexCalls stream to one node. Calls that are made in the same turn of the event loop
 * share a message.
 *
 * Every call ends exactly once, and its outcome is as certain as possible:
 *
 * - A call that was not handed to the stream was never sent: it fails with `unreachable`, whatever happened.
 * - If the stream breaks, the calls that were sent and not answered are unknown (`broken`), and only those.
 * - If the node ends the stream with OK, it has answered every call that it read. The others were not executed
 *   (NODE_STOPPING). If it refuses the stream before its header, it has executed nothing, and all calls fail with the
 *   refusal.
 * - Until the node has sent its header, it receives only the first message. A node that cannot be reached, or does
 *   not know the method, therefore never has more than that one message.
 *
 * It depends neither on gRPC nor on the retry rules. `call-streams.ts` decides which calls go through it.
 */
import type { AnswerItem, CallItem, MultiplexedMethod } from '../../rpc/multiplexed-calls.js';
import { onAbort } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import { DeadlineTimer } from '../../shared/time-limit.js';
import { TransportError, type TransportFailure, type TrySettings } from './transport.js';

/** The stream to the node. */
export interface CallLink {
  /** False: the next message has to wait for `onWritable`. */
  write(calls: readonly CallItem[]): boolean;
  /** Declares that no more calls will be sent. */
  halfClose(): void;
  /** Breaks the stream off. `onEnd` is not called afterwards. */
  cancel(): void;
}

/** A link never calls these synchronously from one of its methods. */
export interface CallLinkEvents {
  /** The node has sent its header: it executes what it reads. */
  readonly onAccepted: () => void;
  /** There is room for another message. */
  readonly onWritable: () => void;
  readonly onAnswers: (answers: readonly AnswerItem[]) => void;
  /** Called once. Undefined: the node has ended the stream without an error. */
  readonly onEnd: (error: SextonError | TransportError | undefined) => void;
}

export interface CallMultiplexerOptions {
  readonly endpoint: string;
  readonly clock: Clock;
  readonly open: (events: CallLinkEvents) => CallLink;
  /** Converts an encoded google.rpc.Status to the error that the same call fails with on a stream of its own. */
  readonly errorOf: (status: Buffer) => Error;
  /** Called once, when the stream has ended: with the error of the node or of the connection, if there is one. */
  readonly ended: (error: Error | undefined) => void;
}

/** The limits of the node are higher. A call above a limit is made on a stream of its own. */
const CALLS_MAX = 4_000;
const BYTES_MAX = 4 * 1024 * 1024;
const REQUEST_BYTES_MAX = 64 * 1024;
/** The limits of one message. */
const MESSAGE_CALLS_MAX = 1_000;
const MESSAGE_BYTES_TARGET = 256 * 1024;
/** A proxy may limit the bytes of one stream: nginx ends it after 1 MiB. */
const STREAM_BYTES_TARGET = 768 * 1024;
/** More than a call and its cancellation need besides the request. */
const CALL_OVERHEAD_BYTES = 100;
/** A stream without calls ends after this time. An open stream keeps the process alive and the node's connection busy. */
const IDLE_MS = 1_000;

interface Pending {
  readonly id: number;
  readonly method: MultiplexedMethod;
  readonly request: Buffer;
  readonly traceparent: string | undefined;
  readonly deadlineMs: number;
  readonly resolve: (response: Buffer) => void;
  readonly reject: (error: Error) => void;
  /** Removes the listener on the caller's signal. */
  readonly forget: () => void;
  wasSent: boolean;
}

export class CallMultiplexer {
  readonly #options: CallMultiplexerOptions;
  readonly #link: CallLink;
  readonly #deadlines: DeadlineTimer;
  /** Every call without an outcome, by id. */
  readonly #pending = new Map<number, Pending>();
  #bytes = 0;
  #totalBytes = 0;
  /** What the next messages contain, in order. A call that ends before it is sent leaves the queue. */
  readonly #queue = new Set<Pending | { readonly cancelId: number }>();
  #lastId = 0;
  #idleSinceMs: number;
  #willFlush = false;
  #hasRoom = true;
  #hasWritten = false;
  /** The node has accepted the stream. */
  #isAccepted = false;
  #state: 'open' | 'half-closed' | 'ended' = 'open';

  constructor(options: CallMultiplexerOptions) {
    this.#options = options;
    this.#idleSinceMs = options.clock.monotonicMs();
    this.#deadlines = new DeadlineTimer(options.clock, (nowMs) => this.#expire(nowMs));
    this.#link = options.open({
      onAccepted: () => {
        this.#isAccepted = true;
        this.#flush();
      },
      onWritable: () => {
        this.#hasRoom = true;
        this.#flush();
      },
      onAnswers: (answers) => this.#take(answers),
      onEnd: (error) => this.#end(error),
    });
  }

  /**
   * Resolves with the encoded response. Rejects like {@link ClientTransport.unary}. Returns undefined if the call does
   * not fit: it must then be made on a stream of its own.
   */
  call(method: MultiplexedMethod, request: Buffer, settings: TrySettings): Promise<Buffer> | undefined {
    const { length } = request;
    if (this.#state !== 'open' || length > REQUEST_BYTES_MAX) return undefined;
    if (this.#pending.size >= CALLS_MAX || this.#bytes + length > BYTES_MAX) return undefined;
    const { signal, timeoutMs, traceparent } = settings;
    return new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(this.#failure('cancelled', 'the caller aborted the call'));
        return;
      }
      const id = ++this.#lastId;
      const deadlineMs = this.#options.clock.monotonicMs() + timeoutMs;
      const forget = onAbort(signal, () => this.#giveUp(pending, 'cancelled', 'the caller aborted the call'));
      const pending: Pending = {
        id,
        method,
        request,
        traceparent,
        deadlineMs,
        resolve,
        reject,
        forget,
        wasSent: false,
      };
      this.#pending.set(id, pending);
      this.#bytes += length;
      this.#totalBytes += length + CALL_OVERHEAD_BYTES;
      this.#deadlines.cover(deadlineMs);
      this.#enqueue(pending);
    });
  }

  /** Further calls belong in a new stream. This one ends when it has been idle for a while. */
  get isUsedUp(): boolean {
    return this.#totalBytes >= STREAM_BYTES_TARGET;
  }

  /** Breaks the stream off. All its calls fail with `cancelled`. */
  close(): void {
    if (this.#state === 'ended') return;
    this.#link.cancel();
    this.#finish(undefined, () => this.#failure('cancelled', 'the client was closed'));
  }

  get #isWritable(): boolean {
    return this.#state === 'open' && this.#hasRoom && (this.#isAccepted || !this.#hasWritten);
  }

  #enqueue(item: Pending | { readonly cancelId: number }): void {
    this.#queue.add(item);
    if (this.#willFlush || !this.#isWritable) return;
    this.#willFlush = true;
    setImmediate(() => {
      this.#willFlush = false;
      this.#flush();
    });
  }

  #flush(): void {
    while (this.#isWritable && this.#queue.size > 0) {
      this.#hasRoom = this.#link.write(this.#nextMessage());
      this.#hasWritten = true;
    }
  }

  #nextMessage(): readonly CallItem[] {
    const message: CallItem[] = [];
    const nowMs = this.#options.clock.monotonicMs();
    let bytes = 0;
    for (const item of this.#queue) {
      if (message.length === MESSAGE_CALLS_MAX || bytes > MESSAGE_BYTES_TARGET) break;
      this.#queue.delete(item);
      if ('cancelId' in item) {
        message.push({ id: item.cancelId, timeoutMs: 0, action: 'cancel', request: NO_REQUEST });
        continue;
      }
      const { id, method, request, traceparent, deadlineMs } = item;
      item.wasSent = true;
      bytes += request.length;
      const timeoutMs = Math.max(1, Math.ceil(deadlineMs - nowMs));
      message.push({ id, timeoutMs, action: method, request, traceparent });
    }
    return message;
  }

  #take(answers: readonly AnswerItem[]): void {
    for (const { id, result, bytes } of answers) {
      const pending = this.#pending.get(id);
      if (pending === undefined) continue; // The call was given up before its answer arrived.
      this.#settle(pending);
      if (result === pending.method) pending.resolve(bytes);
      else if (result === 'error') pending.reject(this.#options.errorOf(bytes));
      else pending.reject(this.#failure('broken', 'the node answered with a result of another method'));
    }
  }

  /** Ends a call before it is answered. */
  #giveUp(pending: Pending, kind: TransportFailure, text: string): void {
    if (!this.#pending.has(pending.id)) return;
    this.#settle(pending);
    pending.reject(this.#failure(kind, text));
    if (pending.wasSent) this.#enqueue({ cancelId: pending.id });
    else this.#queue.delete(pending);
  }

  #expire(nowMs: number): number {
    let nextMs = Infinity;
    for (const pending of this.#pending.values()) {
      if (pending.deadlineMs > nowMs) nextMs = Math.min(nextMs, pending.deadlineMs);
      else if (pending.wasSent) this.#giveUp(pending, 'timeout', 'no answer in time');
      else this.#giveUp(pending, 'unreachable', 'the connection did not accept the call in time');
    }
    if (this.#pending.size > 0 || this.#state !== 'open') return nextMs;
    if (!this.#isAccepted) {
      // The node must not receive the message later, when its callers have given up.
      this.#link.cancel();
      this.#finish(undefined, () => this.#failure('broken', 'the stream was cancelled'));
      return Infinity;
    }
    const idleUntilMs = this.#idleSinceMs + IDLE_MS;
    if (nowMs < idleUntilMs) return idleUntilMs;
    this.#state = 'half-closed';
    this.#link.halfClose();
    return Infinity;
  }

  #end(error: SextonError | TransportError | undefined): void {
    if (this.#state === 'ended') return;
    const refusal =
      error === undefined
        ? new SextonError('NODE_STOPPING', 'the node ended the stream before it read the call')
        : error instanceof SextonError && !this.#isAccepted
          ? error
          : undefined;
    if (refusal !== undefined) {
      this.#finish(error, () => refusal);
      return;
    }
    const sent = error instanceof TransportError ? error : this.#failure('broken', errorText(error), error);
    const unsent = this.#failure('unreachable', `the connection ended before the call was sent`, error);
    this.#finish(error, ({ wasSent }) => (wasSent ? sent : unsent));
  }

  #finish(error: Error | undefined, errorOf: (pending: Pending) => Error): void {
    this.#state = 'ended';
    this.#deadlines.stop();
    this.#queue.clear();
    this.#options.ended(error);
    for (const pending of this.#pending.values()) {
      this.#settle(pending);
      pending.reject(errorOf(pending));
    }
  }

  #settle(pending: Pending): void {
    this.#pending.delete(pending.id);
    this.#bytes -= pending.request.length;
    pending.forget();
    if (this.#pending.size > 0) return;
    this.#idleSinceMs = this.#options.clock.monotonicMs();
    if (this.#state === 'open') this.#deadlines.cover(this.#idleSinceMs + IDLE_MS);
  }

  #failure(kind: TransportFailure, text: string, cause?: Error): TransportError {
    return new TransportError(
      kind,
      this.#options.endpoint,
      text,
      cause === undefined ? undefined : { cause },
    );
  }
}

const NO_REQUEST = Buffer.alloc(0);
