/**
 * Finds out which node leads, in the background. It never delays a call: every node executes every call, and knowing
 * the leader only saves one hop. After an answer, it requests the status of the node that answered, if the leader is
 * not known or its last confirmation is old. (Leadership can move without a failed call, because the old leader
 * forwards calls.) It makes one request at a time, and at most one per second.
 *
 * A leader at an address that is not configured is asked too. Calls go to that address only after it has answered.
 */
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { LeaderRouting } from './leader-routing.js';
import type { Lifetime } from './lifetime.js';
import type { ClientTransport } from '../transport/transport.js';

const STALE_AFTER_MS = 10_000;
const ASK_EVERY_MS = 1_000;

export interface LeaderDiscoveryDeps {
  readonly transport: ClientTransport;
  readonly routing: LeaderRouting;
  readonly lifetime: Lifetime;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly perTryTimeoutMs: number;
}

export class LeaderDiscovery {
  readonly #deps: LeaderDiscoveryDeps;
  #asking = false;
  #lastAskedMs = -Infinity;
  #lastProbe = { address: '', atMs: -Infinity };

  constructor(deps: LeaderDiscoveryDeps) {
    this.#deps = deps;
  }

  /** Call this after each answer to a call that the leader must execute. */
  afterAnswer(endpoint: string): void {
    const { routing, clock, logger } = this.#deps;
    const nowMs = clock.monotonicMs();
    if (this.#asking || nowMs - this.#lastAskedMs < ASK_EVERY_MS) return;
    const isStale = routing.leaderAgeMs(nowMs) >= STALE_AFTER_MS;
    if (!isStale && this.#addressToProbe() === undefined) return;
    this.#asking = true;
    this.#lastAskedMs = nowMs;
    this.#discover(endpoint, isStale)
      .catch((error: unknown) => {
        // This is harmless: calls continue as before, and the next answer triggers a new request.
        logger.debug(
          { endpoint, err: error },
          'cannot find out which node leads; trying again after the next call',
        );
      })
      .finally(() => {
        this.#asking = false;
      });
  }

  async #discover(endpoint: string, isStale: boolean): Promise<void> {
    const { routing, clock } = this.#deps;
    if (isStale) await this.#ask(endpoint);
    const address = this.#addressToProbe();
    if (address === undefined) return;
    this.#lastProbe = { address, atMs: clock.monotonicMs() };
    await this.#ask(address);
    routing.onAnswered(address);
  }

  #addressToProbe(): string | undefined {
    const { routing, clock } = this.#deps;
    const { leader } = routing;
    if (leader === undefined || routing.mayUse(leader)) return undefined;
    const { address, atMs } = this.#lastProbe;
    return leader === address && clock.monotonicMs() - atMs < STALE_AFTER_MS ? undefined : leader;
  }

  async #ask(endpoint: string): Promise<void> {
    const { transport, routing, lifetime, clock, logger, perTryTimeoutMs } = this.#deps;
    const scope = lifetime.begin();
    try {
      const settings = { timeoutMs: perTryTimeoutMs, signal: scope.signal };
      const { leaderAddress } = await transport.unary(endpoint, 'GetNodeStatus', {}, settings);
      if (leaderAddress !== routing.leader) logger.debug({ leader: leaderAddress }, 'found the leader');
      routing.onHint(leaderAddress, clock.monotonicMs());
    } finally {
      scope.end();
    }
  }
}
