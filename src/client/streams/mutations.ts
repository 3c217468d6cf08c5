/**
 * Creates and deletes streams in a pipeline. Many mutations share a frame, a proposal and a disk write. The throughput
 * is therefore much higher than with single calls.
 *
 * Three loops share one window (`mutation-window.ts`, which states the rules). The reader takes mutations from
 * the source while there is room. The sender puts waiting mutations into frames. The receiver processes the answers. A
 * call that breaks, hangs or is redirected is replaced by another one, which sends the unanswered mutations again with
 * the same request ids.
 */
import { toStream } from '../../generated/to-plain.js';
import { onAbort } from '../../shared/abort.js';
import { delay } from '../../shared/clock.js';
import { Condition } from '../../shared/condition.js';
import { SextonError, invalidArgument } from '../../shared/errors.js';
import { failureOf, learnFrom, type CallRunnerDeps } from '../calls/call-runner.js';
import type { Scope } from '../calls/lifetime.js';
import { isConclusive, requestedWaitMs, type TryFailure } from '../calls/retry.js';
import { answerTimeoutMs, connectTimeoutMs, tryLimitMs } from '../calls/try-timeouts.js';
import { within } from '../options.js';
import { Reconnector } from '../streaming/reconnector.js';
import {
  TransportError,
  type ClientTransport,
  type MutationAnswer,
  type MutationCall,
} from '../transport/transport.js';
import type { Stream } from '../types.js';
import { FRAME_BYTES_MAX, MutationWindow, type PendingMutation } from './mutation-window.js';
import { createRequest, deleteRequest, type CreateStreamInput, type DeleteStreamInput } from './requests.js';

/** A stream to create or to delete. Default `requestId`: a new one. */
export type Mutation =
  | ({ readonly kind: 'create'; readonly requestId?: string } & CreateStreamInput)
  | ({ readonly kind: 'delete'; readonly requestId?: string } & DeleteStreamInput);

/**
 * `index` is the position of the mutation in the source, from 0. `stream` is undefined only for a delete, as in
 * `deleteStream`.
 */
export type MutationResult =
  | { readonly index: number; readonly ok: true; readonly stream: Stream | undefined }
  | { readonly index: number; readonly ok: false; readonly error: SextonError };

/** Limits of a pipeline, and what it does about broken calls. */
export interface MutateOptions {
  /** Limit of unanswered mutations. Default 1,024. 1 to 100,000. */
  readonly maxInFlight?: number;
  /**
   * Repeat mutations that a broken call left unanswered, or that were refused for a temporary reason, until their
   * timeout. Default true. False: such a mutation fails at once, with OUTCOME_UNKNOWN if it may have taken effect.
   */
  readonly retry?: boolean;
  /** Time limit for each mutation, from when it is taken from the source. Default: the client's `requestTimeoutMs`. */
  readonly timeoutMs?: number;
  /** Ends the pipeline with the signal's reason. Unanswered mutations may still take effect. */
  readonly signal?: AbortSignal;
}

export interface MutateDeps extends CallRunnerDeps {
  readonly transport: ClientTransport;
  readonly newRequestId: () => string;
  /** Called with the stream of each answer, before its result is yielded. */
  readonly onStream: (stream: Stream) => void;
}

/**
 * Yields results as they become known. Ends when every mutation has a result. Throws the error of the source, if it
 * fails.
 */
export async function* mutateStreams(
  deps: MutateDeps,
  source: Iterable<Mutation> | AsyncIterable<Mutation>,
  options: MutateOptions,
): AsyncGenerator<MutationResult, void, undefined> {
  yield* deps.lifetime.yielding(options.signal, async function* (scope) {
    const pipeline = new Pipeline(deps, options, scope);
    // Do not wait for the reader: a source that never yields its next mutation must not block the results.
    void pipeline.read(source);
    const loops = Promise.all([pipeline.exchange(), pipeline.watchTime()]);
    loops.catch(() => scope.abort(undefined)); // Ends the other loops. The error is thrown below, after the results.
    try {
      yield* pipeline.results();
      await loops;
      if (!pipeline.isComplete) throw scope.signal.reason;
    } finally {
      scope.abort(undefined);
      await loops.catch(() => undefined); // The error was thrown above, or the caller has stopped reading.
    }
  });
}

class Pipeline {
  readonly #deps: MutateDeps;
  readonly #scope: Scope;
  readonly #retry: boolean;
  readonly #timeoutMs: number;
  readonly #maxInFlight: number;
  readonly #window: MutationWindow;
  readonly #changed = new Condition();
  readonly #results: MutationResult[] = [];
  #sourceEnded = false;
  #sourceError: Error | undefined;
  /** Stops {@link watchTime}. */
  readonly #finished = new AbortController();
  #lastFailure: Error | undefined;
  /** A server asked the client to send nothing until this time. */
  #sendAfterMs = -Infinity;
  /** When the current call last made progress; undefined without a call. */
  #lastProgressMs: number | undefined;
  #attempt: Scope | undefined;
  /** Calls in a row that went silent: each makes the next one more patient, so that a busy server gets no more work. */
  #silentCalls = 0;
  /** How long the current call may be silent. */
  #patienceMs = Infinity;

  constructor(deps: MutateDeps, options: MutateOptions, scope: Scope) {
    this.#deps = deps;
    this.#scope = scope;
    this.#retry = options.retry ?? true;
    this.#timeoutMs = within('timeoutMs', options.timeoutMs ?? deps.requestTimeoutMs, 1, 600_000);
    this.#maxInFlight = within('maxInFlight', options.maxInFlight ?? 1_024, 1, 100_000);
    this.#window = new MutationWindow(this.#maxInFlight);
    onAbort(scope.signal, () => this.#changed.notify());
  }

  /** The source has ended, and every mutation is answered. */
  get isComplete(): boolean {
    return this.#sourceEnded && this.#window.size === 0;
  }

  get #over(): boolean {
    return this.#scope.signal.aborted || this.isComplete;
  }

  /** The current call has nothing more to send or to receive. */
  get #callIsDone(): boolean {
    return this.#over || (this.#window.callIsFull && this.#window.unanswered === 0);
  }

  async *results(): AsyncGenerator<MutationResult, void, undefined> {
    while (true) {
      const ready = this.#results.splice(0);
      if (ready.length > 0) this.#changed.notify(); // The reader may be waiting for room.
      yield* ready;
      if (this.#results.length > 0) continue;
      if (this.#over) {
        if (this.#sourceError !== undefined) throw this.#sourceError;
        return;
      }
      await this.#changed.wait();
    }
  }

  // ---------------------------------------------------------------------------------------- reader

  /** Never rejects. An error of the source is kept until all mutations before it are answered. */
  async read(source: Iterable<Mutation> | AsyncIterable<Mutation>): Promise<void> {
    let index = 0;
    try {
      for await (const mutation of source) {
        const pending = this.#pendingOf(mutation, index);
        index += 1;
        while (!this.#scope.signal.aborted && !this.#hasRoomFor(pending.key)) await this.#changed.wait();
        if (this.#scope.signal.aborted) return;
        if (pending.bytes > FRAME_BYTES_MAX) {
          const error = invalidArgument(
            'labels',
            `make the mutation larger than the limit of ${FRAME_BYTES_MAX} bytes; shorten them`,
          );
          this.#results.push({ index: pending.index, ok: false, error });
        } else {
          this.#window.add({ ...pending, deadlineMs: this.#deps.clock.monotonicMs() + this.#timeoutMs });
        }
        this.#changed.notify();
      }
    } catch (error) {
      this.#sourceError =
        error instanceof Error ? error : new Error('the source of mutations failed', { cause: error });
    }
    this.#sourceEnded = true;
    this.#changed.notify();
  }

  /** Results that the caller has not read yet count like unanswered mutations, because both need memory. */
  #hasRoomFor(key: string): boolean {
    return this.#results.length < this.#maxInFlight && this.#window.hasRoomFor(key);
  }

  #pendingOf(mutation: Mutation, index: number): PendingMutation {
    const requestId = mutation.requestId ?? this.#deps.newRequestId();
    const wire =
      mutation.kind === 'create'
        ? { createStream: createRequest(mutation, requestId, false) }
        : { deleteStream: deleteRequest(mutation, requestId, false) };
    const key = `${mutation.tenant ?? ''}/${mutation.name}`;
    return { index, wire, key, bytes: estimatedBytes(mutation), deadlineMs: Infinity, uncertain: false };
  }

  // ------------------------------------------------------------------------------------------ calls

  async exchange(): Promise<void> {
    try {
      await this.#callAfterCall();
    } finally {
      this.#finished.abort();
      this.#changed.notify();
    }
  }

  async #callAfterCall(): Promise<void> {
    const reconnector = new Reconnector(this.#deps, 'leader');
    while (true) {
      while (!this.#over && !this.#window.hasWaiting) await this.#changed.wait();
      if (this.#over) return;
      const waitMs = reconnector.waitBeforeNextMs();
      if (waitMs !== undefined) {
        await delay(this.#deps.clock, waitMs, this.#scope.signal);
        continue;
      }
      const endpoint = reconnector.next();
      const { failure, answered } = await this.#oneCall(endpoint, reconnector.untriedNodes);
      if (this.#scope.signal.aborted) return;
      if (failure === undefined) {
        reconnector.reset();
        this.#window.callEnded(false);
        continue;
      }
      if (answered) reconnector.reset(endpoint);
      this.#callFailed(failure, endpoint, answered);
    }
  }

  /** Throws a final refusal of the whole call. `#take` handles refusals of single mutations. */
  #callFailed(failure: TryFailure, endpoint: string, answered: boolean): void {
    const { routing, clock } = this.#deps;
    this.#lastFailure = failure.error;
    learnFrom(failure, endpoint, routing, clock.monotonicMs());
    if (failure.kind === 'unanswered' && failure.error.kind === 'broken') this.#window.shortenCalls();
    const isFinal = failure.kind === 'refused' && failure.error.advice === 'never';
    const wasNotRead =
      failure.kind === 'refused'
        ? isFinal && failure.error.reason !== 'INTERNAL'
        : failure.error.kind === 'unreachable';
    this.#window.callEnded(answered || !wasNotRead);
    // The final refusal must not stand for mutations that may have taken effect.
    if (!this.#retry || isFinal) this.#giveUp((mutation) => mutation.uncertain);
    if (isFinal) throw failure.error;
  }

  /** Runs one call until it ends. Without a failure, every mutation that it carried is answered. */
  async #oneCall(
    endpoint: string,
    untriedNodes: number,
  ): Promise<{ readonly failure: TryFailure | undefined; readonly answered: boolean }> {
    const attempt = this.#deps.lifetime.begin(this.#scope.signal);
    let answered = false;
    let sending: Promise<void> | undefined;
    this.#attempt = attempt;
    this.#lastProgressMs = this.#deps.clock.monotonicMs();
    try {
      const { transport, clock, perTryTimeoutMs } = this.#deps;
      const beganMs = clock.monotonicMs();
      // Later mutations have more time than the first, so a call always gets one whole try.
      const limitMs = (remainingMs: number): number =>
        Math.max(perTryTimeoutMs, tryLimitMs(perTryTimeoutMs, remainingMs, untriedNodes));
      const firstLimitMs = limitMs(this.#window.nextDeadlineMs - beganMs);
      const timeoutMs = Math.min(connectTimeoutMs(perTryTimeoutMs), firstLimitMs);
      const connecting = transport.connectForTry?.(endpoint, { timeoutMs, signal: attempt.signal });
      if (connecting !== undefined) await connecting;
      const connectingMs = clock.monotonicMs() - beganMs;
      const wantedMs = (): number => answerTimeoutMs(perTryTimeoutMs, this.#silentCalls, connectingMs);
      this.#patienceMs = Math.min(wantedMs(), firstLimitMs - connectingMs);
      const call = transport.mutateStreams(endpoint, attempt.signal);
      sending = this.#send(call, attempt);
      // If sending fails, receiving fails too, with a more useful error.
      sending.catch(() => undefined);
      for await (const answers of call.answers) {
        answered = true;
        this.#silentCalls = 0;
        this.#patienceMs = Math.min(wantedMs(), limitMs(this.#timeoutMs));
        this.#lastProgressMs = this.#deps.clock.monotonicMs();
        this.#deps.routing.onAnswered(endpoint);
        const redirect = this.#take(answers);
        if (redirect !== undefined) return { failure: { kind: 'refused', error: redirect }, answered };
      }
      if (this.#callIsDone) return { failure: undefined, answered };
      const error = new TransportError('broken', endpoint, 'the node ended the call early');
      return { failure: { kind: 'unanswered', error }, answered };
    } catch (error) {
      if (attempt.signal.reason instanceof TransportError) {
        return { failure: { kind: 'unanswered', error: attempt.signal.reason }, answered };
      }
      if (this.#callIsDone) return { failure: undefined, answered };
      return { failure: failureOf(error), answered };
    } finally {
      this.#lastProgressMs = undefined;
      this.#attempt = undefined;
      attempt.abort(undefined);
      attempt.end();
      this.#changed.notify();
      await sending?.catch(() => undefined);
    }
  }

  async #send(call: MutationCall, attempt: Scope): Promise<void> {
    const { clock } = this.#deps;
    while (!attempt.signal.aborted) {
      if (this.#callIsDone) {
        call.halfClose();
        attempt.abort(undefined); // No answer is missing. Do not wait for a node that may hang.
        return;
      }
      if (!this.#window.hasWaiting || this.#window.callIsFull) {
        await this.#changed.wait();
        continue;
      }
      // Even a delay of 0 lets the reader fill the frame. A longer one is a pause that the server asked for.
      await delay(clock, Math.max(0, this.#sendAfterMs - clock.monotonicMs()), attempt.signal);
      const idle = this.#window.unanswered === 0;
      const mutations = this.#window.nextFrame();
      if (mutations === undefined) continue;
      if (idle) this.#lastProgressMs = clock.monotonicMs();
      await call.send({ mutations });
    }
  }

  /** Processes answers. Returns a refusal if the pipeline must continue with another call. */
  #take(answers: readonly MutationAnswer[]): SextonError | undefined {
    let redirect: SextonError | undefined;
    for (const { sequence, stream, error } of answers) {
      const pending = this.#window.find(sequence);
      if (pending === undefined) continue; // The mutation was given up before its answer arrived.
      if (error === undefined) {
        this.#window.settle(sequence);
        const changed = stream && toStream(stream);
        if (changed !== undefined) this.#deps.onStream(changed);
        this.#results.push({ index: pending.index, ok: true, stream: changed });
        continue;
      }
      if (error.reason === 'OUTCOME_UNKNOWN') pending.uncertain = true;
      if (!this.#retry || !isTemporary(error)) {
        this.#window.settle(sequence);
        const isUnknown = pending.uncertain && error.reason !== 'OUTCOME_UNKNOWN' && !isConclusive(error);
        const reported = isUnknown ? this.#errorOf(pending, error) : error;
        this.#results.push({ index: pending.index, ok: false, error: reported });
        continue;
      }
      this.#lastFailure = error;
      this.#window.returnToQueue(sequence);
      if (error.advice === 'later') {
        this.#sendAfterMs = this.#deps.clock.monotonicMs() + requestedWaitMs(error, this.#deps.random);
      } else {
        redirect = error;
      }
    }
    this.#changed.notify();
    return redirect;
  }

  // ------------------------------------------------------------------------------------------- time

  /** Gives up mutations after their timeout, and a call that makes no progress. */
  async watchTime(): Promise<void> {
    const { clock, perTryTimeoutMs } = this.#deps;
    const everyMs = Math.max(1, Math.min(perTryTimeoutMs, this.#timeoutMs, 1_000) / 4);
    while (await this.#ticks(everyMs)) {
      const nowMs = clock.monotonicMs();
      this.#giveUp((mutation) => mutation.deadlineMs <= nowMs);
      const silentMs = this.#window.unanswered === 0 ? 0 : nowMs - (this.#lastProgressMs ?? nowMs);
      if (silentMs >= Math.max(1, this.#patienceMs) && this.#attempt !== undefined) {
        this.#silentCalls += 1;
        this.#attempt.abort(
          new TransportError('timeout', 'pipeline', `no answer in ${Math.round(silentMs)} ms`),
        );
      }
    }
  }

  /** Waits for the next check. Resolves with false when the pipeline has finished. */
  #ticks(everyMs: number): Promise<boolean> {
    return delay(this.#deps.clock, everyMs, this.#finished.signal).then(
      () => true,
      () => false,
    );
  }

  #giveUp(isOver: (mutation: PendingMutation) => boolean): void {
    const over = this.#window.giveUp(isOver);
    if (over.length === 0) return;
    for (const mutation of over)
      this.#results.push({ index: mutation.index, ok: false, error: this.#errorOf(mutation) });
    this.#changed.notify();
  }

  #errorOf({ uncertain, wire }: PendingMutation, cause = this.#lastFailure): SextonError {
    const last = cause === undefined ? '' : `; last error: ${cause.message}`;
    const requestId = wire.createStream?.requestId ?? wire.deleteStream?.requestId ?? '';
    const details = { metadata: { request_id: requestId }, cause };
    if (uncertain) {
      return new SextonError(
        'OUTCOME_UNKNOWN',
        `no definite answer; the write may have taken effect, or may still do so${last}`,
        details,
      );
    }
    if (cause instanceof SextonError) return cause;
    return new SextonError(
      'UNREACHABLE',
      `no node accepted the mutation within ${this.#timeoutMs} ms${last}`,
      details,
    );
  }
}

/** Whether another try, on the same or another node, can succeed. */
function isTemporary(error: SextonError): boolean {
  return error.advice === 'later' ? error.retryAfterMs !== undefined : error.advice !== 'never';
}

/** An upper limit for the encoded size: three bytes for each UTF-16 unit, and the overhead of the fields. */
function estimatedBytes(mutation: Mutation): number {
  let units = (mutation.tenant ?? '').length + mutation.name.length;
  let fields = 12;
  if (mutation.kind === 'create') {
    units += (mutation.prefix ?? '').length;
    for (const [key, value] of Object.entries(mutation.labels ?? {})) {
      units += key.length + value.length;
      fields += 3;
    }
  } else {
    units += (mutation.etag ?? '').length;
  }
  return units * 3 + fields * 8;
}
