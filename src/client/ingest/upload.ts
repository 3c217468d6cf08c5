/**
 * One upload that `guard` runs: its signal, its time limits, and its outcome. An upload that rejects has an unknown
 * outcome by default: the store may still apply it until the upload deadline.
 */
import { type Clock, leaseClock, type Timer } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Lifetime, Scope } from '../calls/lifetime.js';
import type { Stream } from '../types.js';
import { onAbort } from '../../shared/abort.js';

/**
 * Throw this from an upload that certainly changed nothing and never will, because the request was not sent or the
 * store refused it. The upload is then settled at once, and no purge waits for its deadline. This must be true for
 * every try: a first try that timed out may still be applied after a second one was refused.
 */
export class UploadNotApplied extends Error {
  override readonly name = 'UploadNotApplied';
}

/** What an upload function receives. */
export interface UploadContext {
  /** The stream as last seen. Write the objects below its `prefix`. */
  readonly stream: Stream;
  /**
   * Returns for how long the store may still apply the upload, 0 or more. If you sign requests, set their expiry to at
   * most this time. The store then enforces the deadline, even if this process is stopped during the upload.
   */
  expiresInMs(): number;
}

/** Makes one upload. `IngestSession.guard` explains the rules that it must keep. */
export type Upload<T> = (signal: AbortSignal, context: UploadContext) => Promise<T>;

/** Whether it is known, after an upload has ended, if the store has applied it. */
export type UploadOutcome = 'known' | 'unknown';

export interface RunningUploadDeps {
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  readonly stream: Stream;
  /** Both count from now. The upload is aborted after `timeoutMs`, and counts as ended after `deadlineMs`. */
  readonly timeoutMs: number;
  readonly deadlineMs: number;
  /** The signal of the caller. */
  readonly signal: AbortSignal | undefined;
  /** Called when the signal of the upload is aborted, for any reason. */
  readonly onStopped: () => void;
  /** Called if the reason for that is the timeout. */
  readonly onTimeout: () => void;
  /** Called once, when the upload function has ended. */
  readonly onFinished: (outcome: UploadOutcome) => void;
}

/**
 * A safety margin: with a slightly fast clock, a signature must not be valid after the deadline that the cluster
 * counts.
 */
const EXPIRY_MARGIN = 1 / 32;

export class RunningUpload {
  readonly #deps: RunningUploadDeps;
  readonly #scope: Scope;
  readonly #nowMs: () => number;
  readonly #startMs: number;
  readonly #forget: () => void;
  readonly #timers: Timer[] = [];

  constructor(deps: RunningUploadDeps) {
    this.#deps = deps;
    this.#nowMs = leaseClock(deps.clock);
    this.#startMs = this.#nowMs();
    this.#scope = deps.lifetime.begin(deps.signal);
    this.#forget = onAbort(this.#scope.signal, deps.onStopped);
  }

  abort(reason: SextonError): void {
    this.#scope.abort(reason);
  }

  /** Aborts the upload unless it ends within `delayMs`. */
  abortAfter(delayMs: number, reason: SextonError): void {
    this.#timers.push(this.#deps.clock.setTimer(delayMs, () => this.abort(reason)));
  }

  /** True if `error` is the reason for which the upload was aborted, and not an error of the upload function. */
  wasAbortedFor(error: unknown): error is SextonError {
    return error instanceof SextonError && error === this.#scope.signal.reason;
  }

  /** Resolves or rejects with the upload. Rejects at the deadline if the upload ignores its signal. */
  run<T>(upload: Upload<T>): Promise<T> {
    const { clock, timeoutMs, deadlineMs, stream } = this.#deps;
    return new Promise((resolve, reject) => {
      const end = (outcome: UploadOutcome): void => {
        for (const timer of this.#timers) timer.cancel();
        this.#forget();
        this.#scope.end();
        this.#deps.onFinished(outcome);
      };
      const { signal } = this.#scope;
      this.#timers.push(
        clock.setTimer(timeoutMs, () => {
          if (!signal.aborted) this.#deps.onTimeout();
          this.abort(tookTooLong(stream, timeoutMs));
        }),
        clock.setTimer(deadlineMs, () => reject(tookTooLong(stream, deadlineMs))),
      );
      const context: UploadContext = {
        stream,
        expiresInMs: () => Math.max(0, this.#startMs + deadlineMs * (1 - EXPIRY_MARGIN) - this.#nowMs()),
      };
      // The async function turns a synchronous exception of `upload` into a rejection.
      (async () => upload(signal, context))().then(
        (value) => {
          end('known');
          resolve(value);
        },
        (error: unknown) => {
          const notApplied = error instanceof UploadNotApplied;
          end(notApplied ? 'known' : 'unknown');
          // The reason for the abort is more useful than the error that the abort caused.
          reject(signal.aborted && !notApplied ? signal.reason : error);
        },
      );
    });
  }
}

function tookTooLong({ name, incarnation }: Stream, afterMs: number): SextonError {
  return new SextonError(
    'OUTCOME_UNKNOWN',
    `the upload to ${name} (incarnation ${incarnation}) did not end within ${afterMs} ms; the store may have applied it. Check that it answers, and raise uploadDeadlineMs if one request needs more time`,
  );
}
