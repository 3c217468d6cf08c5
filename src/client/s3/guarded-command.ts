/**
 * Sends one command for `guardS3`. Three middlewares are added to a copy of the command:
 *
 * 1. `#check` runs before the SDK reads the body or signs, and refuses what cannot be made safe.
 * 2. `#guard` runs for each of the SDK's attempts, and lasts until the answer is parsed, because a 200 may still contain an error.
 * 3. `#transmit` comes last. It signs and calls the HTTP handler itself, because the SDK has only one signal for all attempts.
 */
import { systemClock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument, SextonError } from '../../shared/errors.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import type { IngestSession } from '../ingest/ingest-session.js';
import { UploadNotApplied, type UploadContext } from '../ingest/upload.js';
import type { Stream } from '../types.js';
import { takeOverSigning, type Presign } from './presign.js';
import { kindOf, requireBelow, requireBodyInMemory, type RequestKind } from './requests.js';
import type { Command, Config, Handler, HandlerArguments, HandlerContext, SendOptions } from './sdk.js';

/** The name and the place of the first middleware. It replaces the one that the guarded client has there. */
export const CHECK = { name: 'sextonCheck', step: 'build', priority: 'high', override: true } as const;

/** These errors occur before a connection exists. */
const UNSENT_CODES: readonly unknown[] = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN'];

export interface GuardedCommandDeps {
  readonly session: IngestSession;
  readonly stream: Stream;
  readonly config: Config;
  readonly send: (command: Command, options: SendOptions) => Promise<unknown>;
}

interface Attempt {
  readonly signal: AbortSignal;
  readonly upload: UploadContext;
  wasSent: boolean;
  /** False while the request is not sent, and after the store has certainly refused it. */
  mayBeApplied: boolean;
}

/** The attempt travels with the arguments, so that a delayed one is never sent under the guard of the next. */
const ATTEMPT = Symbol('attempt');
type AttemptArguments = HandlerArguments & { readonly [ATTEMPT]?: Attempt };

/** Carries the guard's error through the SDK, which retries by an error's name, and would also search its `cause`. */
class GuardFailure extends Error {
  readonly failure: unknown;
  /** Only an attempt that has timed out is worth another one. */
  readonly isFinal: boolean;

  constructor(failure: unknown) {
    super(errorText(failure));
    this.failure = failure;
    this.isFinal = !(failure instanceof SextonError && failure.reason === 'OUTCOME_UNKNOWN');
    this.name = this.isFinal ? 'AbortError' : 'TimeoutError';
  }
}

export class GuardedCommand {
  readonly #deps: GuardedCommandDeps;
  readonly #options: SendOptions;
  #kind: RequestKind | undefined;
  /** Set only for a write. */
  #presign: Presign | undefined;
  /** Set only for an abort. It limits all its attempts together. */
  #signalOfAbort: AbortSignal | undefined;
  readonly #attempts: Attempt[] = [];
  #finalFailure: GuardFailure | undefined;

  constructor(deps: GuardedCommandDeps, options: SendOptions) {
    this.#deps = deps;
    this.#options = options;
  }

  async send(command: Command): Promise<unknown> {
    // The caller may send its command again, also for another stream or without a guard.
    const middlewareStack = command.middlewareStack.clone();
    middlewareStack.add((next, context) => (args) => this.#check(next, args, context), CHECK);
    middlewareStack.add((next) => (args) => this.#guard(next, args), {
      name: 'sextonGuard',
      step: 'finalizeRequest',
      priority: 'low',
    });
    middlewareStack.add((next) => (args) => this.#transmit(next, args), {
      name: 'sextonTransmit',
      step: 'deserialize',
      priority: 'low',
    });
    const prototype = Object.getPrototypeOf(command) as object;
    const copy = Object.assign(Object.create(prototype) as object, command, { middlewareStack });
    try {
      // With options, even empty ones, the SDK bypasses `cacheMiddleware`, which would reuse the middleware of another command.
      return await this.#deps.send(copy, this.#options);
    } catch (error) {
      if (error instanceof GuardFailure) throw error.failure;
      if (!(error instanceof Error) || error instanceof SextonError) throw error;
      // A purge may have aborted the upload already. lib-storage would report this error instead of the deleted stream.
      if (this.#kind === 'abort' && error.name === 'NoSuchUpload')
        return { $metadata: { httpStatusCode: 404 } };
      const isRefused = this.#attempts.length > 0 && !this.#attempts.some(({ mayBeApplied }) => mayBeApplied);
      throw isRefused && error.name !== 'AbortError'
        ? new UploadNotApplied(`${error.name}: ${errorText(error)}`, { cause: error })
        : error;
    }
  }

  async #check(next: Handler, args: HandlerArguments, context: HandlerContext): Promise<unknown> {
    this.#kind = kindOf(args.request);
    if (this.#kind !== 'read') requireBelow(this.#deps.stream.prefix, args);
    if (this.#kind === 'write') {
      requireBodyInMemory(args.request);
      this.#presign = await takeOverSigning(this.#deps.config, context);
    }
    return this.#kind === 'abort' ? this.#limitAbort(next, args) : next(args);
  }

  async #guard(next: Handler, args: HandlerArguments): Promise<unknown> {
    if (this.#presign === undefined) return next(args);
    // A retry strategy of the caller may retry any error.
    if (this.#finalFailure !== undefined) throw this.#finalFailure;
    const { session, stream } = this.#deps;
    const callerSignal = this.#callerSignal();
    let sdkError: unknown;
    const run = async (signal: AbortSignal, upload: UploadContext): Promise<unknown> => {
      const attempt: Attempt = { signal, upload, wasSent: false, mayBeApplied: false };
      this.#attempts.push(attempt);
      const attemptArgs: AttemptArguments = { ...args, [ATTEMPT]: attempt };
      try {
        return await next(attemptArgs);
      } catch (error) {
        // After an abort, the guard must reject with the reason, which it does not do for UploadNotApplied.
        if (signal.aborted) throw signal.reason;
        sdkError = error;
        throw attempt.mayBeApplied ? error : new UploadNotApplied();
      }
    };
    try {
      return await session.guard(stream, run, callerSignal);
    } catch (error) {
      // The SDK needs its own error to decide about a retry or a redirect.
      if (sdkError !== undefined) throw sdkError as Error;
      const failure = new GuardFailure(error);
      if (failure.isFinal) this.#finalFailure = failure;
      throw failure;
    }
  }

  #callerSignal(): { readonly signal?: AbortSignal } {
    const { abortSignal: signal } = this.#options;
    if (signal === undefined) return {};
    if (signal instanceof AbortSignal) return { signal };
    throw invalidArgument('abortSignal', "must come from the runtime's own AbortController");
  }

  /** lib-storage reports a failed upload only after its abort, and the SDK would wait for a silent store for ever. */
  #limitAbort(next: Handler, args: HandlerArguments): Promise<unknown> {
    const limitMs = this.#deps.session.uploadDeadlineMs;
    const error = (): Error =>
      new SextonError(
        'OUTCOME_UNKNOWN',
        `the store has not answered the abort of an upload within ${limitMs} ms`,
      );
    return withTimeLimit({ clock: systemClock, limitMs, error, ...this.#callerSignal() }, (signal) => {
      this.#signalOfAbort = signal;
      return next(args);
    });
  }

  async #transmit(next: Handler, args: AttemptArguments): Promise<unknown> {
    if (this.#kind === 'abort')
      return this.#deps.config.requestHandler.handle(args.request, {
        ...this.#options,
        abortSignal: this.#signalOfAbort,
      });
    if (this.#presign === undefined) return next(args);
    const attempt = args[ATTEMPT];
    if (attempt === undefined || attempt.wasSent)
      throw invalidArgument('s3', 'one of its middlewares repeats or replaces a request inside the guard');
    attempt.wasSent = true;
    const { signal, upload } = attempt;
    // The caller's copy of the stream may come from a cluster that has been replaced since.
    if (upload.stream.prefix !== this.#deps.stream.prefix) requireBelow(upload.stream.prefix, args);
    const request = await this.#presign(args.request, upload);
    signal.throwIfAborted();
    attempt.mayBeApplied = true;
    try {
      const answer = await this.#deps.config.requestHandler.handle(request, {
        ...this.#options,
        abortSignal: signal,
      });
      attempt.mayBeApplied = !isRefusal(answer.response.statusCode);
      return answer;
    } catch (error) {
      attempt.mayBeApplied = !(
        error instanceof Error &&
        'code' in error &&
        UNSENT_CODES.includes(error.code)
      );
      throw error;
    }
  }
}

/** After a 5xx, a 408 or a 499, a proxy or the store may still be working on the request. */
function isRefusal(status: number): boolean {
  return status >= 300 && status < 499 && status !== 408;
}
