/**
 * One MutateStreams call: creates and deletes in a pipeline.
 *
 *   frames ---> checked, proposed in the order sent ---> applied ---> answers, batched, in any order
 *     ^                                                                  |
 *     +----- read more while fewer than the limit are in flight <--------+
 *
 * A mutation is in flight from its arrival until its answer has been passed to gRPC. This node therefore
 * never holds more than the limit, even if the sender is too fast or the receiver too slow. Whatever ends the
 * call, all proposed mutations are answered first, unless the caller is gone. Only mutations without an
 * answer are OUTCOME_UNKNOWN.
 */
import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { StreamRecord } from '../../catalog/types.js';
import type { StreamMutation__Output } from '../../../generated/sexton/v1/StreamMutation.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import { toRpcStatus } from '../../../rpc/status.js';
import type { MutationAnswer } from '../../../rpc/stream-responses.js';
import { onAbort } from '../../../shared/abort.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import type { StreamScope } from '../grpc/calls.js';
import type { Decoded } from '../grpc/tolerant-definition.js';
import type { ServerLimits } from '../limits.js';
import { estimateStreamBytes } from './messages.js';
import { createStream, deleteStream, mayRepeatPrefixes, type StreamWritesDeps } from './stream-writes.js';
import { answerWith } from './write.js';

export interface PipelineDeps extends StreamWritesDeps {
  readonly limits: ServerLimits;
}

type MutationCall = ServerDuplexStream<Decoded<RequestOf<'MutateStreams'>>, ResponseOf<'MutateStreams'>>;

/** `bytes`: the approximate size of the answer on the wire. */
type Outcome = ReturnType<typeof answerWith> & { readonly bytes: number };

/** The approximate size of a refusal on the wire. */
const ERROR_BYTES = 512;
/** A pipeline may last for days, and collectors refuse a trace without an end. */
const TRACED_MUTATIONS_MAX = 1_000;

export class MutationPipeline {
  readonly #deps: PipelineDeps;
  readonly #call: MutationCall;
  readonly #scope: StreamScope<ResponseOf<'MutateStreams'>>;
  /** Taken once, because all mutations have the deadline of the call. */
  readonly #deadlineMs: number;
  readonly #finished: PromiseWithResolvers<void> = Promise.withResolvers();
  #lastSequence = 0;
  #inFlight = 0;
  #started = 0;
  #reading = true;
  /**
   * Why the call ends when nothing is in flight any more. `error` undefined: the sender half-closed the call.
   */
  #ending: { readonly error: Error | undefined } | undefined;
  #answers: MutationAnswer[] = [];
  #answerBytes = 0;
  #sending = false;
  /** Read once for each frame. */
  #mayRepeatPrefixes = false;
  /** The latest mutation that runs in sequence, until it has ended. */
  #lastInSequence: Promise<void> | undefined;

  constructor(deps: PipelineDeps, call: MutationCall, scope: StreamScope<ResponseOf<'MutateStreams'>>) {
    this.#deps = deps;
    this.#call = call;
    this.#scope = scope;
    this.#deadlineMs = scope.call.deadlineMs;
  }

  /**
   * Resolves when the sender has half-closed the call and everything is answered. Rejects with the error that
   * ends the call.
   */
  run(): Promise<void> {
    const call = this.#call;
    const ready = this.#deps.defaultPrefixes?.ready();
    if (ready !== undefined) {
      // Read nothing until creates without a prefix can be handled: mutations must keep their order.
      call.pause();
      void ready.then(() => {
        if (this.#reading) call.resume();
      });
    }
    call.on('data', (frame: Decoded<RequestOf<'MutateStreams'>>) => this.#onFrame(frame));
    call.on('end', () => this.#end(undefined));
    call.on('error', (error: Error) => this.#finished.reject(error));
    // If the caller is gone, nothing can be answered. If the node stops, it first answers what is in flight.
    const { signal: gone } = this.#scope.call;
    onAbort(gone, () => this.#finished.reject(gone.reason));
    const { signal: goneOrStopping } = this.#scope;
    onAbort(goneOrStopping, () => this.#end(goneOrStopping.reason as Error));
    return this.#finished.promise;
  }

  #onFrame(frame: Decoded<RequestOf<'MutateStreams'>>): void {
    if (this.#ending !== undefined) return;
    try {
      this.#mayRepeatPrefixes = mayRepeatPrefixes(this.#deps);
      for (const mutation of this.#admit(frame)) this.#start(mutation);
    } catch (error) {
      this.#end(error as Error);
      return;
    }
    if (this.#inFlight >= this.#deps.limits.mutationsInFlightMax) {
      this.#reading = false;
      this.#call.pause();
    }
  }

  /** Accepts a frame as a whole or not at all: all sequences are checked before anything is proposed. */
  #admit(frame: Decoded<RequestOf<'MutateStreams'>>): readonly StreamMutation__Output[] {
    if (!frame.ok) throw frame.error;
    const { mutations } = frame.request;
    const max = this.#deps.limits.mutationsPerFrameMax;
    if (mutations.length === 0 || mutations.length > max) {
      throw invalidArgument('mutations', `has ${mutations.length} entries; 1 to ${max} are allowed`);
    }
    let last = this.#lastSequence;
    mutations.forEach(({ sequence }, at) => {
      if (!Number.isSafeInteger(sequence) || sequence <= last) {
        throw invalidArgument(
          `mutations[${at}].sequence`,
          `is ${sequence}; it must be above the previous sequence (${last}) and below 2^53`,
        );
      }
      last = sequence;
    });
    this.#lastSequence = last;
    return mutations;
  }

  #start(mutation: StreamMutation__Output): void {
    this.#inFlight++;
    const { call, laneOf } = this.#scope;
    // Creates and deletes share a lane, and therefore keep their order. The pipeline is slowed down instead of refused.
    laneOf('CreateStream').admit(this, {
      timeoutMs: Infinity,
      isGone: () => call.isCancelled,
      begin: () => this.#begin(mutation),
    });
  }

  #begin(mutation: StreamMutation__Output): void {
    if (this.#lastInSequence === undefined && !this.#mayRepeatPrefixes) {
      void this.#executeAndAnswer(mutation, true);
      return;
    }
    // During a recovery, a create first lists the bucket. The mutations then keep their order by running one at a time.
    const last = (this.#lastInSequence ?? Promise.resolve()).then(async () => {
      if (!this.#scope.call.isCancelled) await this.#executeAndAnswer(mutation, false);
      if (this.#lastInSequence === last) this.#lastInSequence = undefined;
    });
    this.#lastInSequence = last;
  }

  /** Never rejects. */
  #executeAndAnswer(mutation: StreamMutation__Output, keepsOrder: boolean): Promise<void> {
    const { sequence } = mutation;
    return this.#execute(mutation, keepsOrder).then(
      ({ stream, bytes }) => this.#answer(stream === null ? { sequence } : { sequence, stream }, bytes),
      (error: unknown) => {
        if (error instanceof SextonError) this.#answer({ sequence, error: toRpcStatus(error) }, ERROR_BYTES);
        else this.#finished.reject(error);
      },
    );
  }

  /** With `keepsOrder`, both handlers propose before they first wait. */
  #execute(
    { createStream: create, deleteStream: remove }: StreamMutation__Output,
    keepsOrder: boolean,
  ): Promise<Outcome> {
    const { call, change } = this.#scope;
    const span = ++this.#started <= TRACED_MUTATIONS_MAX ? call.span : undefined;
    const caller = { principal: call.principal, signal: call.signal, deadlineMs: this.#deadlineMs, span };
    if (create) {
      const request = create.checkPrefix ? { ...create, checkPrefix: false } : create;
      return change('CreateStream', create, async () =>
        outcomeOf((await createStream(this.#deps, request, caller, keepsOrder)).record),
      );
    }
    if (remove) {
      return change('DeleteStream', remove, async () =>
        outcomeOf(await deleteStream(this.#deps, remove, caller, true)),
      );
    }
    return change('MutateStreams', {}, () =>
      Promise.reject(invalidArgument('mutation', 'is required: create_stream or delete_stream')),
    );
  }

  #answer(result: MutationAnswer, bytes: number): void {
    this.#answers.push(result);
    this.#answerBytes += bytes;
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
      const results = this.#takeAnswers();
      await this.#scope.writer.write({ results });
      this.#inFlight -= results.length;
    }
    this.#sending = false;
    if (this.#ending !== undefined) this.#finishIfIdle();
    else if (!this.#reading && this.#inFlight < this.#deps.limits.mutationsInFlightMax / 2) {
      this.#reading = true;
      this.#call.resume();
    }
  }

  #takeAnswers(): MutationAnswer[] {
    const { responseBytesTarget } = this.#deps.limits;
    const all = this.#answers;
    if (this.#answerBytes <= responseBytesTarget) {
      this.#answers = [];
      this.#answerBytes = 0;
      return all;
    }
    // Too large for one message: take as many answers as fit by their average size.
    const count = Math.max(1, Math.floor((all.length * responseBytesTarget) / this.#answerBytes));
    this.#answers = all.slice(count);
    this.#answerBytes -= Math.floor((this.#answerBytes * count) / all.length);
    return all.slice(0, count);
  }

  #end(error: Error | undefined): void {
    this.#ending ??= { error };
    this.#finishIfIdle();
  }

  #finishIfIdle(): void {
    if (this.#inFlight > 0 || this.#ending === undefined) return;
    const { error } = this.#ending;
    if (error === undefined) this.#finished.resolve();
    else this.#finished.reject(error);
  }
}

function outcomeOf(record: StreamRecord | undefined): Outcome {
  return {
    stream: answerWith(record).stream,
    bytes: record === undefined ? 16 : estimateStreamBytes(record),
  };
}
