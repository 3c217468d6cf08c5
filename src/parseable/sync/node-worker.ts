/**
 * The worker for one Parseable node. It asks the node to forget the streams of its plan, one after another, and pauses
 * when the node cannot be reached. The workers share nothing, and a dead node therefore delays no other.
 *
 * - A failure of the node pauses everything, for a time that doubles with jitter. A failure of one stream pauses only
 *   that stream. Both are retried until they succeed or the tombstone is released.
 * - A request is sent only to a node that has just identified itself, and that uses Sexton's store. An idle node is asked
 *   every half minute, so that the status shows its problems before a purge is due.
 */
import { backoffMs, type BackoffOptions } from '../../shared/backoff.js';
import type { Clock } from '../../shared/clock.js';
import { WakeUp } from '../../shared/condition.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import type { Tombstone } from '../catalog-step.js';
import { isTestedVersion, versionWarning } from '../node-answers.js';
import {
  DeleteUnfinished,
  NodeProblem,
  StreamProblem,
  type NodeIdentity,
  type NodeState,
  type ParseableNode,
} from '../parseable-node.js';
import type { Report } from '../session-keeper.js';
import type { StoreCheck } from '../store-check.js';
import { NEEDS_RESTART, type Permission } from './forget-permission.js';
import { ForgetPlan, type ForgetRequest, type Requirement } from './forget-plan.js';
import type { NodeStatus } from './status.js';
import { MINUTE_MS } from '../../shared/time-units.js';

/** How long an identification is valid for an idle node, and for a request. */
const IDENTITY_MS = 30_000;
const FRESH_IDENTITY_MS = 1_000;
/** A node that failed within this time may have restarted during the end of a purge. */
const RESTARTED_WITHIN_MS = 5 * MINUTE_MS;

export interface NodeWorkerOptions {
  readonly uploadDeadlineMs: number;
  readonly backoff: BackoffOptions;
  readonly tombstonesMax: number;
}

export interface NodeWorkerDeps {
  readonly node: ParseableNode;
  readonly stores: Pick<StoreCheck, 'difference'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called right before each request. Throws {@link StreamProblem} when the request must wait. */
  readonly permission: (
    request: ForgetRequest,
    signal: AbortSignal,
    onHeld: () => void,
  ) => Promise<Permission>;
  /** Called when the node has answered or a stream may have drained. */
  readonly onChange: () => void;
  /** Called when the node was not made to forget a PURGED stream within its window. */
  readonly onMissed: (tombstone: Tombstone) => void;
}

export type WorkerStatus = Omit<NodeStatus, 'session' | 'sessionId' | 'drainedRevision'>;

export class NodeWorker {
  readonly #deps: NodeWorkerDeps;
  readonly #options: NodeWorkerOptions;
  readonly #plan: ForgetPlan;
  readonly #wake: WakeUp;
  #state: NodeState = 'UNKNOWN';
  #identity: NodeIdentity | undefined;
  #identifiedMs = -Infinity;
  #failures = 0;
  #failedMs = -Infinity;
  #restUntilMs = -Infinity;
  #acknowledged = 0;
  #lastAcknowledgedTimeMs: number | undefined;
  #lastError: string | undefined;
  /** How the node's store differed from Sexton's when the node last answered. */
  #otherStore: string | undefined;

  constructor(deps: NodeWorkerDeps, options: NodeWorkerOptions) {
    this.#deps = deps;
    this.#wake = new WakeUp(deps.clock);
    this.#options = options;
    this.#plan = new ForgetPlan(options, deps.random);
  }

  require(tombstone: Tombstone, requirement: Requirement): void {
    this.#plan.require(tombstone, requirement, this.#deps.clock.monotonicMs());
    this.#wake.notify();
  }

  /** See {@link ForgetPlan.release}. */
  release(prefix: string, incarnation?: number): void {
    this.#plan.release(prefix, incarnation);
    this.#wake.notify();
  }

  beginListing(): void {
    this.#plan.beginListing();
  }

  endListing(): void {
    this.#plan.endListing();
    this.#wake.notify();
  }

  get wantsListing(): boolean {
    return this.#plan.wantsListing;
  }

  /** See {@link ForgetPlan.report}. */
  report(viewRevision: number, reportedRevision: number): Report | undefined {
    return this.#plan.report(viewRevision, reportedRevision);
  }

  /** The node's last identification. Undefined while it does not answer. */
  get identity(): NodeIdentity | undefined {
    return this.#state === 'UP' ? this.#identity : undefined;
  }

  /** The node, for requests that do not belong to the plan. */
  get node(): ParseableNode {
    return this.#deps.node;
  }

  get state(): NodeState {
    return this.#state;
  }

  /** Why the node cannot be used. Another store remains the reason while the node is down, so that nobody is advised to release it. */
  get problem(): string | undefined {
    const { url } = this.node;
    if (this.#state === 'DOWN') return `${url}: ${this.#otherStore ?? this.#lastError}`;
    const stale = this.#plan.prefixesWith(NEEDS_RESTART);
    if (stale.length === 0) return undefined;
    return (
      `${url}: still has purged streams in memory, and cannot store their events properly until it restarts, even if this alarm ends. Stop Parseable, move all of the ` +
      `following folders out of the store if they exist, and start Parseable again. On a local disk, first also move each folder ` +
      `that 'sexton inspect' shows as RESIDUE, UNCLEAR or FOREIGN, or Parseable does not start. The folders (${stale.length} in all): ${stale.join(', ')}`
    );
  }

  /** Why deleted streams must not begin to drain. A query node that is down delays no purge. */
  get objection(): string | undefined {
    const { url, kind } = this.node;
    if (this.#otherStore !== undefined) return `${url} ${this.#otherStore}`;
    if (this.#identity !== undefined || (kind === 'query' && this.#state === 'DOWN')) return undefined;
    return `${url} has not answered the helper yet, so it is not known which store it uses. Do not release it while Sexton runs on a copy of its store`;
  }

  /** The node answers, and only its store keeps the helper from using it. */
  get usesOtherStore(): boolean {
    return this.#state === 'DOWN' && this.#lastError === this.#otherStore;
  }

  /** Whether the node has answered since `sinceMs` (monotonic). A node with another store counts, or a release would end its objection. */
  hasAnsweredSince(sinceMs: number): boolean {
    return this.usesOtherStore || (this.#state === 'UP' && this.#identifiedMs > sinceMs);
  }

  status(): WorkerStatus {
    const { node, clock } = this.#deps;
    this.#plan.advance(clock.monotonicMs());
    const { missed, heldAgain, failing, ...counts } = this.#plan.counts();
    const restMs = this.#restUntilMs - clock.monotonicMs();
    const lastError = this.#state === 'UP' && !this.#plan.hasFailing ? undefined : this.#lastError;
    const stuck = failing.length === 0 || this.#state !== 'UP' ? '' : ` (${failing.join(', ')})`;
    return {
      node: node.url,
      kind: node.kind,
      state: this.#state,
      ...counts,
      acknowledgedTotal: this.#acknowledged,
      heldAgainTotal: heldAgain,
      missedTotal: missed,
      lastAcknowledgedTimeMs: this.#lastAcknowledgedTimeMs,
      lastError: lastError === undefined ? '' : `${lastError}${stuck}`,
      nextTryTimeMs: restMs > 0 ? Math.round(clock.wallMs() + restMs) : undefined,
      version: this.#identity?.version ?? '',
      versionWarning: this.#identity === undefined ? '' : versionWarning(this.#identity.version),
      deploymentId: this.#identity?.deploymentId ?? '',
    };
  }

  /** Runs until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { node } = this.#deps;
    try {
      while (!signal.aborted) {
        const waitMs = await this.#turn(signal);
        for (const tombstone of this.#plan.takeMissed()) this.#deps.onMissed(tombstone);
        this.#deps.onChange();
        if (waitMs > 0) await this.#wake.wait(waitMs, signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      node.close();
    }
  }

  /** Does one step. Returns how long to wait before the next one. */
  async #turn(signal: AbortSignal): Promise<number> {
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs < this.#restUntilMs) return this.#restUntilMs - nowMs;
    let request: ForgetRequest | undefined;
    try {
      const validMs = this.#plan.nextTimeMs() <= nowMs ? FRESH_IDENTITY_MS : IDENTITY_MS;
      if (nowMs - this.#identifiedMs >= validMs) {
        await this.#identify(signal);
        return 0;
      }
      request = this.#plan.due(nowMs);
      if (request === undefined) {
        const nextMs = Math.min(this.#plan.nextTimeMs(), this.#identifiedMs + IDENTITY_MS);
        return Math.max(1, nextMs - nowMs);
      }
      await this.#send(request, signal);
    } catch (error) {
      if (error instanceof StreamProblem && request !== undefined) this.#streamFailed(request, error);
      else if (error instanceof NodeProblem) this.#nodeFailed(request, error);
      // The leader has not said which store it uses. The catalog's status shows why.
      else if (error instanceof SextonError && !signal.aborted) return FRESH_IDENTITY_MS;
      else throw error;
    }
    return 0;
  }

  async #send(request: ForgetRequest, signal: AbortSignal): Promise<void> {
    const { clock, node, logger } = this.#deps;
    const { tombstone } = request;
    const { prefix, incarnation } = tombstone;
    const askedMs = clock.monotonicMs();
    const permission = await this.#deps.permission(request, signal, () =>
      this.#plan.seenHeld(request, clock.wallMs()),
    );
    if (permission === 'again') {
      this.#plan.withdrawn(request, clock.monotonicMs());
      return;
    }
    if (permission === 'over') {
      // A node that starts after the purge does not hold the stream, and keeps what it has of it on its disk.
      if (request.kind === 'window' && askedMs - this.#failedMs < RESTARTED_WITHIN_MS)
        this.#deps.onMissed(tombstone);
      this.#plan.release(prefix, incarnation);
      return;
    }
    // The answer may have taken long, and the watch may have shown another incarnation meanwhile.
    if (permission === 'late' || !this.#plan.isWanted(request, clock.monotonicMs())) {
      this.#plan.missed(request, clock.monotonicMs());
      return;
    }
    let held = false;
    if (permission !== 'absent') {
      this.#plan.sent(request);
      held = await node.forget(permission, tombstone, signal);
    }
    this.#plan.acknowledged(request, held, {
      askedMs,
      answeredMs: clock.monotonicMs(),
      wallMs: clock.wallMs(),
    });
    this.#acknowledged += 1;
    this.#lastAcknowledgedTimeMs = clock.wallMs();
    logger.debug({ node: node.url, prefix, incarnation, held }, 'stream forgotten');
  }

  async #identify(signal: AbortSignal): Promise<void> {
    const { clock, node, stores, logger } = this.#deps;
    const identity = await node.identify(signal);
    this.#otherStore = await stores.difference(identity.store, signal);
    if (this.#otherStore !== undefined) throw new NodeProblem(this.#otherStore);
    const { mode, version, deploymentId } = identity;
    if (version !== this.#identity?.version && !isTestedVersion(version)) {
      logger.warn({ event: 'parseable.version_untested', node: node.url, version }, versionWarning(version));
    }
    if (this.#state !== 'UP') {
      logger.info(
        { event: 'parseable.node_up', node: node.url, mode, version, deploymentId },
        'node answers',
      );
      this.#lastError = undefined;
    }
    this.#state = 'UP';
    this.#identity = identity;
    this.#identifiedMs = clock.monotonicMs();
    this.#failures = 0;
  }

  #streamFailed(request: ForgetRequest, error: StreamProblem): void {
    const { clock, node, logger } = this.#deps;
    const { prefix, incarnation } = request.tombstone;
    if (error instanceof DeleteUnfinished) this.#plan.accepted(request);
    this.#plan.failed(request, clock.monotonicMs(), error.message);
    this.#lastError = error.message;
    if (request.attempts === 0) {
      logger.warn({ node: node.url, prefix, incarnation, problem: error.message }, 'stream not forgotten');
    }
  }

  #nodeFailed(request: ForgetRequest | undefined, error: NodeProblem): void {
    const { clock, node, logger, random } = this.#deps;
    if (request !== undefined) this.#plan.withdrawn(request, clock.monotonicMs(), error.message);
    this.#plan.advance(clock.monotonicMs());
    this.#plan.nodeFailed();
    this.#failures += 1;
    this.#failedMs = clock.monotonicMs();
    this.#identifiedMs = -Infinity; // The next process that answers must identify itself first.
    this.#restUntilMs = clock.monotonicMs() + backoffMs(this.#options.backoff, this.#failures, random);
    if (this.#state !== 'DOWN' || this.#lastError !== error.message) {
      logger.warn(
        { event: 'parseable.node_down', node: node.url, problem: error.message },
        'cannot use the node',
      );
    }
    this.#state = 'DOWN';
    this.#lastError = error.message;
  }
}
