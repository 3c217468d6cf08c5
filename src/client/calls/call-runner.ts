/**
 * Runs one call until it succeeds or finally fails. It selects endpoints (`leader-routing.ts`), makes tries
 * (`client/transport/transport.ts`), follows the retry plan after each failure (`retry.ts`), and enforces one deadline
 * for the whole call.
 *
 * All waits and times use the given clock. A call leaves no timer and no listener behind, however it ends.
 */
import { delay, type Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Random } from '../../shared/random.js';
import type { CallSlots } from './call-slots.js';
import type { CallSpan } from './call-span.js';
import type { LeaderRouting, Route } from './leader-routing.js';
import type { Lifetime } from './lifetime.js';
import { answerTimeoutMs, connectTimeoutMs, tryLimitMs } from './try-timeouts.js';
import { RetryPlan, type CallKind, type RetryLimits, type TryFailure } from './retry.js';
import { TransportError, type ClientTransport, type TrySettings } from '../transport/transport.js';

/** A call with a timeout of minutes must still leave a node that hangs. */
const DOUBLINGS_MAX = 2;

/** The options of every call of the client. */
export interface CallOptions {
  /** Time limit for the whole call, including all tries and waits. Default: the client's `requestTimeoutMs`. */
  readonly timeoutMs?: number;
  /**
   * Ends the call with the signal's reason. An aborted write may still take effect: send it again with the same
   * `requestId` to find out.
   */
  readonly signal?: AbortSignal;
}

export interface Call<T> extends CallKind {
  readonly route: Route;
  /** The call waits for one of these before its first try. Undefined: it begins at once. */
  readonly slots?: CallSlots | undefined;
  readonly span?: CallSpan | undefined;
  attempt(endpoint: string, settings: TrySettings): Promise<T>;
}

export interface CallRunnerDeps {
  readonly transport?: Pick<ClientTransport, 'connectForTry'>;
  readonly routing: LeaderRouting;
  readonly clock: Clock;
  readonly random: Random;
  readonly limits: RetryLimits;
  readonly lifetime: Lifetime;
  readonly requestTimeoutMs: number;
  readonly perTryTimeoutMs: number;
}

export class CallRunner {
  readonly #deps: CallRunnerDeps;

  constructor(deps: CallRunnerDeps) {
    this.#deps = deps;
  }

  /** Resolves with the answer of one try. Rejects with SextonError, or with the reason of `options.signal`. */
  async run<T>(call: Call<T>, options: CallOptions = {}): Promise<T> {
    const { clock, limits, random, lifetime, requestTimeoutMs } = this.#deps;
    options.signal?.throwIfAborted();
    if (lifetime.closed) throw new SextonError('CANCELLED', 'the client is closed');
    const plan = new RetryPlan(call, limits, random);
    // A scope is costly, and a burst has thousands of waiting calls. A call needs one for its wait only if it can be aborted.
    let scope = options.signal && lifetime.begin(options.signal);
    const timeoutMs = options.timeoutMs ?? requestTimeoutMs;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    let hasSlot = false;
    let hasBegun = false;
    try {
      const slot = call.slots?.take(timeoutMs, scope?.signal);
      if (slot !== undefined) await slot;
      hasSlot = true;
      scope ??= lifetime.begin();
      // Closing the client frees all slots, so each waiting call ends here.
      scope.signal.throwIfAborted();
      hasBegun = true;
      return await this.#tryUntilDone(call, plan, { timeoutMs, deadlineMs }, scope.signal);
    } catch (error) {
      if (scope?.closed)
        throw hasBegun ? plan.closed() : new SextonError('CANCELLED', 'the client was closed');
      if (scope?.signal.aborted) throw scope.signal.reason;
      throw error;
    } finally {
      if (hasSlot) call.slots?.giveBack();
      scope?.end();
    }
  }

  async #tryUntilDone<T>(
    call: Call<T>,
    plan: RetryPlan,
    { timeoutMs, deadlineMs }: { readonly timeoutMs: number; readonly deadlineMs: number },
    signal: AbortSignal,
  ): Promise<T> {
    const { transport, routing, clock, perTryTimeoutMs } = this.#deps;
    let timeouts = 0;
    const tried = new Set<string>();
    while (true) {
      const beganMs = clock.monotonicMs();
      const remainingMs = deadlineMs - beganMs;
      if (remainingMs <= 0) throw plan.outOfTime(`within ${timeoutMs} ms`);
      const endpoint = routing.next(call.route, tried, beganMs);
      const limitMs = tryLimitMs(perTryTimeoutMs, remainingMs, routing.untried(tried).length);
      try {
        const connecting = transport?.connectForTry?.(endpoint, {
          timeoutMs: Math.min(connectTimeoutMs(perTryTimeoutMs), limitMs),
          signal,
        });
        if (connecting !== undefined) await connecting;
        const connectingMs = connecting === undefined ? 0 : clock.monotonicMs() - beganMs;
        const patienceMs = answerTimeoutMs(perTryTimeoutMs, Math.min(timeouts, DOUBLINGS_MAX), connectingMs);
        const answer = await call.attempt(endpoint, {
          timeoutMs: Math.max(1, Math.min(patienceMs, limitMs - connectingMs)),
          signal,
        });
        routing.onAnswered(endpoint);
        return answer;
      } catch (error) {
        call.span?.tryFailed(endpoint, error);
        if (signal.aborted) throw error;
        const failure = failureOf(error);
        if (failure.kind === 'unanswered' && failure.error.kind === 'timeout') timeouts += 1;
        learnFrom(failure, endpoint, routing, clock.monotonicMs());
        const nowMs = clock.monotonicMs();
        const roundIsOver = routing.pick(call.route, tried, nowMs) === undefined;
        const decision = plan.decide(failure, roundIsOver, deadlineMs - nowMs, remainingMs < perTryTimeoutMs);
        if (decision.kind === 'give-up') throw decision.error;
        if (decision.kind === 'wait') {
          await delay(clock, decision.waitMs, signal);
          tried.clear();
        }
      }
    }
  }
}

/** Updates the routing after a failed try: which node leads, and which nodes do not answer. */
export function learnFrom(
  failure: TryFailure,
  endpoint: string,
  routing: LeaderRouting,
  nowMs: number,
): void {
  if (failure.kind === 'unanswered') {
    routing.onFailed(endpoint, nowMs);
    return;
  }
  const { reason, metadata } = failure.error;
  if (reason === 'NODE_STOPPING') routing.onFailed(endpoint, nowMs);
  else if (reason === 'NOT_LEADER' || reason === 'NO_LEADER') routing.onDenied(endpoint);
  else if (reason === 'UNAUTHENTICATED') routing.onTokenRefused(endpoint);
  else routing.onAnswered(endpoint);
  const hint = metadata['leader_address'] ?? '';
  if (hint !== endpoint) routing.onRedirect(hint, nowMs);
}

/** Classifies an error of a transport. Any other error is a bug, and is thrown unchanged. */
export function failureOf(error: unknown): TryFailure {
  if (error instanceof SextonError) return { kind: 'refused', error };
  if (error instanceof TransportError) return { kind: 'unanswered', error };
  throw error;
}
