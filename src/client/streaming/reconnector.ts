/**
 * Selects the node and the wait for a streaming call that outlives its connections: a watch, an audit, a pipeline of mutations
 * or a keep-alive. A round tries each endpoint once, without a wait. The wait between two rounds has jitter, and grows until a
 * connection makes progress.
 *
 * The caller decides what counts as progress, how to resume, and when to give up. Unary calls use `calls/retry.ts` instead.
 */
import { backoffMs } from '../../shared/backoff.js';
import type { CallRunnerDeps } from '../calls/call-runner.js';
import type { Route } from '../calls/leader-routing.js';
import { requestedWaitMs, type TryFailure } from '../calls/retry.js';

export type ReconnectorDeps = Pick<CallRunnerDeps, 'routing' | 'clock' | 'random' | 'limits'>;

export class Reconnector {
  readonly #deps: ReconnectorDeps;
  readonly #route: Route;
  /** The endpoints of the current round. */
  readonly #tried = new Set<string>();
  #failures = 0;

  constructor(deps: ReconnectorDeps, route: Route) {
    this.#deps = deps;
    this.#route = route;
  }

  get untriedNodes(): number {
    return this.#deps.routing.untried(this.#tried).length;
  }

  /** The endpoint for the next connection. */
  next(): string {
    const { routing, clock } = this.#deps;
    return routing.next(this.#route, this.#tried, clock.monotonicMs());
  }

  /** Begins a new round and resets the backoff. `working`: the endpoint that has made progress; it counts as tried. */
  reset(working?: string): void {
    this.resetBackoff();
    this.#tried.clear();
    if (working !== undefined) this.#tried.add(working);
  }

  resetBackoff(): void {
    this.#failures = 0;
  }

  /**
   * Returns undefined while the round has another endpoint. Otherwise begins a new round, and returns the wait before it. That is
   * at least as long as the refusal of the last connection asks for.
   */
  waitBeforeNextMs(last?: TryFailure): number | undefined {
    const { routing, clock } = this.#deps;
    if (routing.pick(this.#route, this.#tried, clock.monotonicMs()) !== undefined) return undefined;
    this.#tried.clear();
    return this.nextBackoffMs(last?.error);
  }

  /** Each call returns a longer wait, and at least the one that `error` asks for. */
  nextBackoffMs(error?: unknown): number {
    const { limits, random } = this.#deps;
    this.#failures += 1;
    return Math.max(backoffMs(limits.backoff, this.#failures, random), requestedWaitMs(error, random));
  }
}
