/**
 * Tracks the operations in progress of a client, so that closing the client ends all of them. It also connects a
 * caller's signal to an operation without leaving a listener on the signal. `shared/abort.ts` says why
 * `AbortSignal.any` does not fit.
 */
import { SextonError } from '../../shared/errors.js';
import { onAbort } from '../../shared/abort.js';

const CLOSED = Symbol('the client was closed');

/** One operation in progress. This is a class because V8 makes an object literal with a getter slowly, and outside of its nursery. */
export class Scope {
  readonly #controller: AbortController;
  readonly signal: AbortSignal;
  /** Must be called exactly once, in a `finally`. */
  readonly end: () => void;

  constructor(controller: AbortController, end: () => void) {
    this.#controller = controller;
    this.signal = controller.signal;
    this.end = end;
  }

  /** True if the client was closed during the operation. */
  get closed(): boolean {
    return this.signal.reason === CLOSED;
  }

  /** Aborts the signal, and with it everything that still waits for it. */
  abort(reason: unknown): void {
    this.#controller.abort(reason);
  }
}

interface Joined {
  readonly controllers: Set<AbortController>;
  readonly forget: () => void;
}

export class Lifetime {
  readonly #operations = new Set<AbortController>();
  /**
   * One listener for each signal of a caller, even if many operations share it. Node warns about the eleventh listener.
   */
  readonly #joined = new WeakMap<AbortSignal, Joined>();
  #closed = false;

  get closed(): boolean {
    return this.#closed;
  }

  /** Begins an operation that ends when `parent` is aborted or the client is closed. */
  begin(parent?: AbortSignal): Scope {
    const controller = new AbortController();
    if (this.#closed) controller.abort(CLOSED);
    else if (parent?.aborted) controller.abort(parent.reason);
    this.#operations.add(controller);
    if (parent !== undefined) this.#join(parent, controller);
    return new Scope(controller, () => {
      this.#operations.delete(controller);
      if (parent !== undefined) this.#part(parent, controller);
    });
  }

  /**
   * Runs an operation that yields values. It ends with the reason of the caller's signal when that is aborted, with
   * CANCELLED when the client is closed, or when the caller stops reading. Everything that uses the scope ends with it.
   */
  async *yielding<T>(
    signal: AbortSignal | undefined,
    run: (scope: Scope) => AsyncIterable<T>,
  ): AsyncGenerator<T, void, undefined> {
    signal?.throwIfAborted();
    const scope = this.begin(signal);
    try {
      yield* run(scope);
    } catch (error) {
      if (scope.closed) throw new SextonError('CANCELLED', 'the client was closed');
      if (signal?.aborted) throw signal.reason;
      throw error;
    } finally {
      scope.abort(undefined);
      scope.end();
    }
  }

  close(): void {
    this.#closed = true;
    for (const controller of this.#operations) controller.abort(CLOSED);
  }

  #join(parent: AbortSignal, controller: AbortController): void {
    let joined = this.#joined.get(parent);
    if (joined === undefined) {
      const controllers = new Set<AbortController>();
      const forget = onAbort(parent, () => {
        for (const each of controllers) each.abort(parent.reason);
      });
      joined = { controllers, forget };
      this.#joined.set(parent, joined);
    }
    joined.controllers.add(controller);
  }

  #part(parent: AbortSignal, controller: AbortController): void {
    const joined = this.#joined.get(parent);
    joined?.controllers.delete(controller);
    if (joined?.controllers.size !== 0) return;
    joined.forget();
    this.#joined.delete(parent);
  }
}
