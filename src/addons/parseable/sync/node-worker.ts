/**
 * The worker for one Parseable node. It carries out the node's duties (node-duties.ts), one after another, and pauses
 * when the node cannot be reached. The workers share nothing, and a dead node therefore delays no other.
 *
 * - A failure of the node pauses everything, for a time that doubles with jitter. A failure of one stream pauses only
 *   that stream. Both are retried until they succeed or the tombstone is released.
 * - A request is sent only to a node that has just identified itself, and that uses Sexton's store. An idle node is asked
 *   every half minute, and now and then whether it allows deletes, so that
 *   the status shows its problems before a purge is due.
 */
import type { NodeProblems } from '../../../client/index.js';
import { backoffMs } from '../../../shared/backoff.js';
import { leaseClock } from '../../../shared/clock.js';
import { WakeUp } from '../../../shared/condition.js';
import { SextonError } from '../../../shared/errors.js';
import type { NodeFault } from '../../../shared/vocabulary/session-holders.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { CatalogStep } from '../catalog-step.js';
import { isTestedVersion, versionWarning } from '../node-answers.js';
import {
  NodeProblem,
  StreamProblem,
  type NodeIdentity,
  type NodeState,
  type ParseableNode,
} from '../parseable-node.js';
import type { Report } from '../session-keeper.js';
import type { StoreCheck } from '../store-check.js';
import { NAMED_MAX } from './drain-report.js';
import { FAILING_MAX, type ForgetPlanOptions } from './forget-plan.js';
import { NodeDuties, type NodeDutiesDeps } from './node-duties.js';
import { DISCOVERY_INTERVAL_MS } from './options.js';
import type { StaleStreams } from './stale-streams.js';
import type { NodeStatus } from './status.js';
import { whileAnswering } from './while-answering.js';

/** How long an identification is valid for an idle node, and for a request. */
const IDENTITY_MS = 30_000;
const FRESH_IDENTITY_MS = 1_000;
/** A helper that was frozen reports before it has asked again. An older answer is therefore no consent to a drain (P14). */
const CONSENT_MS = 50_000;
/** How often the permission to delete is checked. Each check makes a query node list the folders of the bucket. */
const PROBE_EVERY_MS = 5 * MINUTE_MS;

export interface NodeWorkerDeps extends Omit<NodeDutiesDeps, 'hasHotTier' | 'onAcknowledged'> {
  readonly stale: StaleStreams;
  readonly stores: Pick<StoreCheck, 'difference'>;
  /** The deployments of the other nodes that use Sexton's store. Undefined: none is known, and some have not answered or failed yet. */
  readonly ownDeploymentIds: () => readonly string[] | undefined;
  /** Called when the node has answered or a stream may have drained. */
  readonly onChange: () => void;
}

export type WorkerStatus = Omit<NodeStatus, 'session' | 'sessionId' | 'drainedRevision'>;

export class NodeWorker {
  readonly #deps: NodeWorkerDeps;
  readonly #options: ForgetPlanOptions;
  readonly #wake: WakeUp;
  #duties: NodeDuties;
  /** The duties have received a complete listing, or are receiving one. */
  #isListed = false;
  /** The duties have received everything up to this revision. 0: no complete listing yet. */
  #viewRevision = 0;
  #state: NodeState = 'UNKNOWN';
  #fault: NodeFault | undefined;
  #identity: NodeIdentity | undefined;
  #identifiedMs = -Infinity;
  /** The same moment by a clock that also counts a sleep of the helper's machine. */
  #consentMs = -Infinity;
  readonly #consentNowMs: () => number;
  /** Since when the node has answered without a gap. */
  #answeringSinceMs = Infinity;
  #probedMs = -Infinity;
  #failures = 0;
  #restUntilMs = -Infinity;
  #acknowledged = 0;
  #lastAcknowledgedTimeMs: number | undefined;
  #lastError: string | undefined;
  /** How the node's store differed from Sexton's when the node last answered. */
  #otherStore: string | undefined;
  /** That answer may have come from a node of another deployment. */
  #mayBeForeign = false;

  constructor(deps: NodeWorkerDeps, options: ForgetPlanOptions) {
    this.#deps = deps;
    this.#wake = new WakeUp(deps.clock);
    this.#consentNowMs = leaseClock(deps.clock);
    this.#options = options;
    this.#duties = this.#newDuties();
  }

  /** See {@link NodeDuties.sessionBegan}. */
  sessionBegan(revision: number): void {
    this.#duties.sessionBegan(revision);
    this.#wake.notify();
  }

  sessionEnded(): void {
    this.#duties = this.#newDuties();
    this.#isListed = false;
    this.#viewRevision = 0;
  }

  onStep(step: CatalogStep): void {
    const { node, stale, clock } = this.#deps;
    const { drains, confirmations, hotTier } = this.#duties;
    switch (step.kind) {
      case 'owned':
        drains.release(step.prefix);
        stale.reused(step.prefix);
        break;
      case 'draining':
        stale.release(step.tombstone.prefix);
        // A query node uploads nothing, and would load the stream again while its metadata exists.
        (node.kind === 'query' ? hotTier : drains).require(step.tombstone, clock.monotonicMs());
        break;
      case 'purging':
        stale.release(step.prefix);
        drains.release(step.prefix);
        break;
      case 'emptied':
        stale.release(step.tombstone.prefix);
        drains.release(step.tombstone.prefix);
        if (node.kind !== 'standalone')
          confirmations.require(step.tombstone, step.revision, clock.monotonicMs());
        break;
      case 'purged':
        drains.release(step.tombstone.prefix, step.tombstone.incarnation);
        if (confirmations.release(step.tombstone.incarnation) !== 'forgotten')
          stale.suspect(step.tombstone, step.deletedMs);
        break;
      case 'gone':
        drains.release(step.prefix, step.incarnation);
    }
    this.#wake.notify();
  }

  beginListing(): void {
    this.#isListed = true;
    this.#duties.drains.beginListing();
    this.#duties.confirmations.beginListing();
  }

  endListing(): void {
    this.#duties.drains.endListing();
    this.#duties.confirmations.endListing();
  }

  /** All steps up to this revision have been passed on. */
  onRevision(revision: number): void {
    if (this.#isListed) this.#viewRevision = revision;
  }

  get wantsListing(): boolean {
    return !this.#isListed || this.#duties.drains.wantsListing || this.#duties.confirmations.wantsListing;
  }

  /** `confirmsUpTo`: streams that were emptied after this revision are not confirmed yet. Undefined: there is nothing to report. */
  report(reportedRevision: number, confirmsUpTo: number): Report | undefined {
    const { drains, confirmations } = this.#duties;
    const report = this.#viewRevision === 0 ? undefined : drains.report(this.#viewRevision, reportedRevision);
    if (report === undefined) return undefined;
    const failing = confirmations.unanswered.flatMap(({ tombstone: { incarnation }, problem }) =>
      problem === undefined ? [] : { incarnation, lastSeenTimeMs: undefined, problem },
    );
    const isSteady = this.node.kind !== 'ingest' || this.#isSteady();
    return {
      drainedRevision: report.drainedRevision,
      takenUp: [...report.takenUp, ...failing].slice(0, NAMED_MAX),
      confirmations: confirmations.answers(isSteady ? confirmsUpTo : 0),
    };
  }

  /** The node's last identification. Undefined while it does not answer. */
  get identity(): NodeIdentity | undefined {
    return this.#state === 'UP' ? this.#identity : undefined;
  }

  /** The node's deployment, as long as the node has not been seen with another store. */
  get deploymentId(): string | undefined {
    return this.#otherStore === undefined ? this.#identity?.deploymentId : undefined;
  }

  /** Ends the pause after a failure, because somebody else has reached the node. */
  retryNow(): void {
    this.#restUntilMs = -Infinity;
    this.#wake.notify();
  }

  /** The node, for requests that do not belong to the plan. */
  get node(): ParseableNode {
    return this.#deps.node;
  }

  get state(): NodeState {
    return this.#state;
  }

  /** Another store remains the reason while the node is down, so that nobody can release it. */
  get problems(): NodeProblems {
    const { url, kind } = this.node;
    if (this.#otherStore !== undefined)
      return {
        nodeFault: 'OTHER_STORE',
        nodeProblem: `${url}: ${this.#otherStore}`,
        objection: `${url} ${this.#otherStore}`,
      };
    const nodeFault = this.#fault;
    const problem = nodeFault === undefined ? this.#deps.stale.problem : this.#lastError;
    const nodeProblem = problem && `${url}: ${problem}`;
    if (nodeFault === 'REFUSES_HELPER') return { nodeFault, nodeProblem, objection: nodeProblem };
    const isStale = this.#state === 'UP' && this.#consentNowMs() - this.#consentMs > CONSENT_MS;
    if (isStale && kind !== 'query')
      return {
        nodeProblem,
        objection: `the helper has had no answer from ${url} for over ${CONSENT_MS / 1_000} s`,
      };
    // A query node that is away delays no drain.
    if (this.#probedMs > -Infinity || (kind === 'query' && nodeFault === 'AWAY'))
      return { nodeFault, nodeProblem };
    const objection = `${url} has not answered the helper yet, so it is not known which store it uses. Do not release it while Sexton runs on a copy of its store`;
    return { nodeFault, nodeProblem, objection };
  }

  /** Whether a query node had no hot tier when it last answered. Undefined: it has not answered, or is of another kind. */
  get keepsNoData(): boolean | undefined {
    return this.node.kind === 'query' ? this.#identity && !this.#identity.hasHotTier : undefined;
  }

  /** The node answers, and only its store keeps the helper from using it. */
  get usesOtherStore(): boolean {
    return this.#fault === 'OTHER_STORE';
  }

  /** Whether the node has answered since `sinceMs` (monotonic). A node with another store counts, or a release would end its veto. */
  hasAnsweredSince(sinceMs: number): boolean {
    if (this.usesOtherStore) return !this.#mayBeForeign;
    return this.#state === 'UP' && this.#identifiedMs > sinceMs;
  }

  status(): WorkerStatus {
    const { node, clock, stale } = this.#deps;
    const drains = this.#duties.drains.counts();
    const { unanswered } = this.#duties.confirmations;
    const settling = unanswered.filter(({ quietSinceMs }) => quietSinceMs !== undefined).length;
    const failing = [
      ...drains.failing,
      ...unanswered.flatMap(({ tombstone, problem }) => (problem === undefined ? [] : tombstone.prefix)),
    ].slice(0, FAILING_MAX);
    const restMs = this.#restUntilMs - clock.monotonicMs();
    const lastError = this.#state === 'UP' && failing.length === 0 ? stale.problem : this.#lastError;
    const stuck = failing.length === 0 || this.#state !== 'UP' ? '' : ` (${failing.join(', ')})`;
    return {
      node: node.url,
      kind: node.kind,
      state: this.#state,
      pending: drains.pending + unanswered.length - settling,
      settling: drains.settling + settling,
      takenUp: drains.takenUp,
      acknowledgedTotal: this.#acknowledged,
      heldAgainTotal: drains.heldAgain,
      missedTotal: stale.foundTotal,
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
        this.#deps.onChange();
        if (waitMs > 0) await this.#wake.wait(waitMs, signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      node.close();
    }
  }

  #newDuties(): NodeDuties {
    const hasHotTier = (): boolean => this.#identity?.hasHotTier === true;
    const onAcknowledged = (): void => {
      this.#acknowledged += 1;
      this.#lastAcknowledgedTimeMs = this.#deps.clock.wallMs();
    };
    return new NodeDuties({ ...this.#deps, hasHotTier, onAcknowledged }, this.#options);
  }

  /**
   * A query node passes its delete on to the ingest nodes, and one that is frozen executes it late. The query node's confirmation then
   * takes one upload deadline. That of the ingest node must be withdrawn sooner, and return only when it has answered for that long.
   */
  #isSteady(): boolean {
    const nowMs = this.#deps.clock.monotonicMs();
    const { uploadDeadlineMs } = this.#options;
    return (
      nowMs >= this.#answeringSinceMs + uploadDeadlineMs && nowMs <= this.#identifiedMs + uploadDeadlineMs / 2
    );
  }

  /** Does one step. Returns how long to wait before the next one. */
  async #turn(signal: AbortSignal): Promise<number> {
    const { clock, stale } = this.#deps;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#restUntilMs) return this.#restUntilMs - nowMs;
    const duties = this.#duties;
    const dueMs = Math.min(duties.nextTimeMs(), stale.nextTimeMs());
    const idleMs = duties.confirmations.isEmpty
      ? IDENTITY_MS
      : Math.min(IDENTITY_MS, this.#options.uploadDeadlineMs / 4);
    try {
      if (nowMs - this.#identifiedMs >= (dueMs <= nowMs ? FRESH_IDENTITY_MS : idleMs))
        await this.#identify(signal);
      else if (nowMs - this.#probedMs >= PROBE_EVERY_MS) await this.#probe(signal);
      else if (dueMs > nowMs) return Math.max(1, Math.min(dueMs, this.#identifiedMs + idleMs) - nowMs);
      else
        await whileAnswering(this.#deps, signal, (limited) =>
          duties.nextTimeMs() <= nowMs ? duties.sendNext(limited) : stale.checkNext(limited),
        );
    } catch (error) {
      if (error instanceof StreamProblem) this.#lastError = error.message;
      else if (error instanceof NodeProblem) this.#nodeFailed(error);
      // The leader has not said which store it uses. The catalog's status shows why.
      else if (error instanceof SextonError && !signal.aborted) return FRESH_IDENTITY_MS;
      else throw error;
    }
    return 0;
  }

  async #probe(signal: AbortSignal): Promise<void> {
    await whileAnswering(this.#deps, signal, (limited) => this.node.probeDelete(limited));
    this.#probedMs = this.#deps.clock.monotonicMs();
  }

  async #identify(signal: AbortSignal): Promise<void> {
    const { clock, node, logger } = this.#deps;
    const identity = await node.identify(signal);
    await this.#checkStore(identity, signal);
    // A login that may only read must not end the alarm.
    if (this.#fault === 'REFUSES_HELPER') await this.#probe(signal);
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
    const nowMs = clock.monotonicMs();
    // After a failure, and also if the helper was frozen: the node may have been frozen with it.
    if (nowMs - this.#identifiedMs > 2 * IDENTITY_MS + this.#options.uploadDeadlineMs) {
      this.#duties.nodeFailed();
      this.#answeringSinceMs = nowMs;
    }
    this.#state = 'UP';
    this.#fault = undefined;
    this.#identity = identity;
    this.#identifiedMs = nowMs;
    this.#consentMs = this.#consentNowMs();
    this.#failures = 0;
  }

  /**
   * A copy of a store has the id of its deployment. Another store with another id therefore shows that the address has changed hands,
   * and that the helper's node is away.
   */
  async #checkStore({ store, deploymentId }: NodeIdentity, signal: AbortSignal): Promise<void> {
    const difference = await this.#deps.stores.difference(store, signal);
    const ownIds = this.#deps.ownDeploymentIds();
    const isForeign = ownIds !== undefined && ownIds.length > 0 && !ownIds.includes(deploymentId);
    this.#mayBeForeign = ownIds === undefined;
    this.#otherStore = isForeign ? undefined : difference;
    if (difference === undefined) return;
    if (isForeign)
      throw new NodeProblem(`a node of another deployment answers at this address, with the store ${store}`);
    throw new NodeProblem(difference, { fault: 'OTHER_STORE' });
  }

  #nodeFailed(error: NodeProblem): void {
    const { clock, node, logger, random } = this.#deps;
    this.#failures += 1;
    this.#answeringSinceMs = Infinity;
    this.#identifiedMs = -Infinity; // The next process that answers must identify itself first.
    const backoff = { ...this.#options.backoff, maxMs: DISCOVERY_INTERVAL_MS };
    this.#restUntilMs = clock.monotonicMs() + backoffMs(backoff, this.#failures, random);
    if (this.#state !== 'DOWN' || this.#lastError !== error.message) {
      logger.warn(
        { event: 'parseable.node_down', node: node.url, problem: error.message },
        'cannot use the node',
      );
    }
    this.#state = 'DOWN';
    this.#fault = error.fault;
    this.#lastError = error.message;
  }
}
