/**
 * Sends one command for `guardS3`. Three middlewares are added to a copy of the command:
 *
 * 1. `#check` runs before the SDK reads the body or signs, and refuses what cannot be made safe.
 * 2. `#guard` runs for each attempt. It waits for a turn, and the guard lasts until the answer is parsed, because a 200 may still contain an error.
 * 3. `#transmit` comes last. It signs and calls the HTTP handler itself, because the SDK has only one signal for all attempts.
 */
import { systemClock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument, SextonError } from '../../shared/errors.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import type { IngestSession } from '../ingest/ingest-session.js';
import { UploadNotApplied, type UploadContext } from '../ingest/upload.js';
import type { Stream } from '../types.js';
import { backdatingMs, takeOverSigning, type Presign } from './presign.js';
import { bodyBytesOf, kindOf, requireBelow, requireBucket, type RequestKind } from './requests.js';
import type { Command, Config, Handler, HandlerArguments, HandlerContext, SendOptions } from './sdk.js';

/** The name and the place of the first middleware. It replaces the one that the guarded client has there. */
export const CHECK = { name: 'sextonCheck', step: 'build', priority: 'high', override: true } as const;

/** These errors occur before a connection exists. */
const UNSENT_CODES: readonly unknown[] = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN'];

/** The SDK reads the store's clock in whole seconds, so smaller corrections are noise. */
const CLOCK_NOISE_MS = 2_000;

/** A backlog can lose this many attempts before the send window has found the link's rate. They are added to `maxAttempts`. */
const EXTRA_ATTEMPTS = 3;

/** The abort of a multipart upload has no body, so a slow link does not need the whole upload deadline for it. */
const ABORT_LIMIT_MS = 60_000;

export interface GuardedCommandDeps {
  readonly session: IngestSession;
  readonly stream: Stream;
  readonly bucketAlias: string | undefined;
  readonly config: Config;
  readonly send: (command: Command, options: SendOptions) => Promise<unknown>;
}

interface Attempt {
  readonly signal: AbortSignal;
  readonly upload: UploadContext;
  readonly backdatedMs: number;
  wasSent: boolean;
  status?: number;
  /** False while the request is not sent, and after the store has certainly refused it. */
  mayBeApplied: boolean;
}

/** The attempt travels with the arguments, so that a delayed one is never sent under the guard of the next. */
const ATTEMPT = Symbol('attempt');
type AttemptArguments = HandlerArguments & { readonly [ATTEMPT]?: Attempt };

/** Carries the guard's error past the SDK's retries, which go by an error's name, and would also search its `cause`. */
class GuardFailure extends Error {
  override readonly name = 'AbortError';
  readonly failure: unknown;

  constructor(failure: unknown) {
    super(errorText(failure));
    this.failure = failure;
  }
}

export class GuardedCommand {
  readonly #deps: GuardedCommandDeps;
  readonly #options: SendOptions;
  #kind: RequestKind | undefined;
  /** Set only for a write. */
  #presign: Presign | undefined;
  #bodyBytes = 0;
  /** Set only for an abort. It limits all its attempts together. */
  #signalOfAbort: AbortSignal | undefined;
  readonly #attempts: Attempt[] = [];
  #guardFailure: GuardFailure | undefined;

  constructor(deps: GuardedCommandDeps, options: SendOptions) {
    this.#deps = deps;
    this.#options = options;
  }

  /**
   * Repeats the failures that the guard itself has caused, such as timeouts. Nothing else repeats them: the SDK would pay for them from
   * the retry quota of the whole client, which lasts for about 35, and the rest of a backlog would fail.
   */
  async send(command: Command): Promise<unknown> {
    for (let sends = 1; ; sends++) {
      try {
        return await this.#sendThroughSdk(command);
      } catch (error) {
        if (!this.#isCausedByGuard(error)) throw error;
        const attemptsMax = (await maxAttemptsOf(this.#deps.config)) + EXTRA_ATTEMPTS;
        if (Math.max(sends, this.#attempts.length) >= attemptsMax) throw error;
        this.#guardFailure = undefined;
      }
    }
  }

  #isCausedByGuard(error: unknown): boolean {
    if (error instanceof SextonError) return this.#kind === 'write' && error.reason === 'OUTCOME_UNKNOWN';
    // After a slow answer, the SDK believes that the store's clock is behind. The refusal of the expired request corrects that.
    const last = this.#attempts.at(-1);
    return (
      last?.mayBeApplied === false && last.backdatedMs > backdatingMs(this.#deps.config) + CLOCK_NOISE_MS
    );
  }

  async #sendThroughSdk(command: Command): Promise<unknown> {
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
        ? new UploadNotApplied(`${error.name}: ${errorText(error)}${this.#clockHint()}`, { cause: error })
        : error;
    }
  }

  #clockHint(): string {
    const behindMs = this.#deps.config.systemClockOffset ?? 0;
    if (behindMs < this.#deps.session.uploadDeadlineMs / 2) return '';
    return ` (this machine's clock is ${Math.round(behindMs / 1_000)} s behind the store's, so its requests expire early; synchronise it)`;
  }

  async #check(next: Handler, args: HandlerArguments, context: HandlerContext): Promise<unknown> {
    this.#kind = kindOf(args.request);
    if (this.#kind !== 'read') requireBelow(this.#deps.stream.prefix, args);
    if (this.#kind === 'write') {
      requireBucket(this.#deps.session.s3Bucket, this.#deps.bucketAlias, args);
      this.#bodyBytes = bodyBytesOf(args.request);
      this.#presign = await takeOverSigning(this.#deps.config, context);
    }
    return this.#kind === 'abort' ? this.#limitAbort(next, args) : next(args);
  }

  async #guard(next: Handler, args: HandlerArguments): Promise<unknown> {
    if (this.#presign === undefined) return next(args);
    // A retry strategy of the caller may retry any error.
    if (this.#guardFailure !== undefined) throw this.#guardFailure;
    const { session, stream, config } = this.#deps;
    const callerSignal = this.#callerSignal();
    let sdkError: unknown;
    const run = async (signal: AbortSignal, upload: UploadContext): Promise<unknown> => {
      const attempt: Attempt = {
        signal,
        upload,
        backdatedMs: backdatingMs(config),
        wasSent: false,
        mayBeApplied: false,
      };
      this.#attempts.push(attempt);
      const attemptArgs: AttemptArguments = { ...args, [ATTEMPT]: attempt };
      try {
        return await next(attemptArgs);
      } catch (error) {
        // After an abort, the guard must reject with the reason, which it does not do for UploadNotApplied.
        if (signal.aborted) throw signal.reason;
        sdkError = error;
        if (isRefusal(attempt, error)) attempt.mayBeApplied = false;
        throw attempt.mayBeApplied ? error : new UploadNotApplied(undefined, { cause: error });
      }
    };
    try {
      return await session.guardInTurn(stream, this.#bodyBytes, run, callerSignal);
    } catch (error) {
      // The SDK needs its own error to decide about a retry or a redirect.
      if (sdkError !== undefined) throw sdkError as Error;
      this.#guardFailure = new GuardFailure(error);
      throw this.#guardFailure;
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
    const limitMs = Math.min(ABORT_LIMIT_MS, this.#deps.session.uploadDeadlineMs);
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
    const answer = await this.#deps.config.requestHandler.handle(request, {
      ...this.#options,
      abortSignal: signal,
    });
    attempt.status = answer.response.statusCode;
    return answer;
  }
}

/** Reads the limit as the SDK does: that of a retry strategy comes first, text counts as its number, and NaN allows one attempt. */
async function maxAttemptsOf(config: Config): Promise<number> {
  const strategy = await config.retryStrategy();
  const limit = await (typeof strategy.maxAttempts === 'function'
    ? strategy.maxAttempts()
    : config.maxAttempts());
  return Number(limit) >= 1 ? Number(limit) : 1;
}

/**
 * After a 5xx, a 408, a 429 or a 499, a proxy or the store may still be working on the request. A proxy can also answer 400 after it has
 * passed the request on, but only the store adds an error code of S3. The status in the SDK's error is not always that of the answer.
 */
function isRefusal({ status }: Attempt, error: unknown): boolean {
  const { code, Code } = (error ?? {}) as { readonly code?: unknown; readonly Code?: unknown };
  if (status === undefined) return UNSENT_CODES.includes(code);
  if (status === 400) return Code !== undefined;
  return status >= 300 && status < 499 && status !== 408 && status !== 429;
}
