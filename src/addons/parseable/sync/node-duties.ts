/**
 * What the helper asks of one node under one session: first to drain each deleted stream, and then to confirm it once it is emptied.
 * Nothing carries over to the next session, because another helper may have worked on the node in between.
 */
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import type { Random } from '../../../shared/random.js';
import type { Tombstone } from '../catalog-step.js';
import { NodeProblem, type ParseableNode, StreamProblem } from '../parseable-node.js';
import { ConfirmationPlan, type ConfirmRequest } from './confirmation-plan.js';
import type { ForgetPermission } from './forget-permission.js';
import { ForgetPlan, type ForgetPlanOptions, type ForgetRequest } from './forget-plan.js';
import { HotTierQuestions } from './hot-tier-questions.js';
import type { ReceiptAmender } from './receipt-amender.js';

const EARLY_RETRY_MS = 1_000;

export interface NodeDutiesDeps {
  readonly node: ParseableNode;
  readonly permission: Pick<ForgetPermission, 'whileDraining' | 'mayLoad' | 'afterEmptying'>;
  readonly amender: Pick<ReceiptAmender, 'recordHotTier' | 'recordFinished'>;
  readonly hasHotTier: () => boolean;
  /** Other query nodes may exist, which get no delete. They are taken to have a hot tier if this one has. */
  readonly mayHideQueryNodes?: () => boolean;
  readonly onAcknowledged: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export class NodeDuties {
  readonly drains: ForgetPlan;
  readonly confirmations: ConfirmationPlan;
  readonly hotTier: HotTierQuestions;
  readonly #deps: NodeDutiesDeps;
  readonly #inHotTier = new WeakSet<Tombstone>();
  #hasSession = false;

  constructor(deps: NodeDutiesDeps, options: ForgetPlanOptions) {
    this.#deps = deps;
    this.drains = new ForgetPlan(options, deps.random);
    this.confirmations = new ConfirmationPlan(options, deps.random);
    this.hotTier = new HotTierQuestions(options);
  }

  /** See {@link ConfirmationPlan.sessionBegan}. No request is due before. */
  sessionBegan(revision: number): void {
    this.#hasSession = true;
    this.confirmations.sessionBegan(revision);
  }

  /** Every upload deadline begins again with the node's next answer. */
  nodeFailed(): void {
    this.drains.nodeFailed();
    this.confirmations.nodeFailed();
  }

  nextTimeMs(): number {
    if (!this.#hasSession) return Infinity;
    return Math.min(this.drains.nextTimeMs(), this.confirmations.nextTimeMs(), this.#nextQuestionMs());
  }

  /** Sends the request that has been due the longest. Rejects with NodeProblem or StreamProblem, and has then planned the next try. */
  async sendNext(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const { drains, confirmations } = this;
    // No purge waits for a question, so it comes last.
    if (Math.min(drains.nextTimeMs(), confirmations.nextTimeMs()) > clock.monotonicMs())
      return this.#askAboutHotTier(signal);
    const isDrainFirst = drains.nextTimeMs() <= confirmations.nextTimeMs();
    const drain = isDrainFirst ? drains.due(clock.monotonicMs()) : undefined;
    const confirm = isDrainFirst ? undefined : confirmations.due(clock.monotonicMs());
    if (drain !== undefined)
      await this.#drain(drain, signal).catch((error: unknown) => {
        const problem = this.#problemOf(drain, error, signal);
        if (problem instanceof NodeProblem) drains.withdrawn(drain, clock.monotonicMs(), problem.message);
        else drains.failed(drain, clock.monotonicMs(), problem.message);
        throw problem;
      });
    if (confirm !== undefined)
      await this.#confirm(confirm, signal).catch((error: unknown) => {
        const problem = this.#problemOf(confirm, error, signal);
        confirmations.failed(confirm, clock.monotonicMs(), problem.message);
        throw problem;
      });
  }

  async #drain(request: ForgetRequest, signal: AbortSignal): Promise<void> {
    const { clock, node, logger } = this.#deps;
    const { drains } = this;
    const { tombstone } = request;
    const { prefix, incarnation } = tombstone;
    const askedMs = clock.monotonicMs();
    const permission = await this.#deps.permission.whileDraining(tombstone, signal);
    if (permission === 'again' || permission === 'early') {
      drains.withdrawn(request, clock.monotonicMs() + (permission === 'early' ? EARLY_RETRY_MS : 0));
      return;
    }
    if (permission === 'over') {
      drains.release(prefix, incarnation);
      return;
    }
    // The answer may have taken long, and the watch may have shown another incarnation meanwhile.
    if (!drains.isWanted(request)) return;
    let held = false;
    if (permission !== 'absent') {
      drains.sent(request);
      held = await node.forget(permission, tombstone, signal);
    }
    if (node.kind === 'standalone' && request.wasForgotten !== true)
      await this.#deps.amender.recordFinished(tombstone, signal);
    drains.acknowledged(request, held, { askedMs, answeredMs: clock.monotonicMs(), wallMs: clock.wallMs() });
    this.#deps.onAcknowledged();
    logger.debug({ node: node.url, prefix, incarnation, held }, 'stream forgotten');
  }

  async #confirm(request: ConfirmRequest, signal: AbortSignal): Promise<void> {
    const { clock, node } = this.#deps;
    const { confirmations } = this;
    const { tombstone, revision } = request;
    const askedMs = clock.monotonicMs();
    const permission = await this.#deps.permission.afterEmptying(tombstone, revision, signal);
    if (permission === 'over') {
      confirmations.release(tombstone.incarnation);
      return;
    }
    if (typeof permission === 'object') {
      await node.forget(permission.clearance, tombstone, signal).catch((error: unknown) => {
        confirmations.doubt(request);
        throw error;
      });
      // Clients that never stop would bring the stream back before any 404.
      if (!permission.isDiscarded) {
        // An ingest node that had the stream may be uploading.
        if (node.kind === 'ingest') confirmations.doubt(request);
        confirmations.deleted(request, clock.monotonicMs());
        return;
      }
    }
    const isClear = typeof permission === 'object' || request.wasDeleted || this.hotTier.isAbsent(tombstone);
    if (!isClear || this.#deps.mayHideQueryNodes?.() === true) await this.#noteHotTier(tombstone, signal);
    confirmations.answered(
      request,
      permission === 'occupied' ? 'occupied' : 'forgotten',
      askedMs,
      clock.monotonicMs(),
    );
    this.#deps.onAcknowledged();
  }

  #nextQuestionMs(): number {
    return this.#deps.hasHotTier() ? this.hotTier.nextTimeMs() : Infinity;
  }

  /** A failure costs only a note in the receipt. It must not count as one of the node, which would delay purges. */
  async #askAboutHotTier(signal: AbortSignal): Promise<void> {
    const { clock, node, permission, logger } = this.#deps;
    const tombstone = this.hotTier.due(clock.monotonicMs());
    if (tombstone === undefined) return;
    try {
      if (await permission.mayLoad(tombstone, signal))
        this.hotTier.answered(tombstone, await node.lacksHotTier(tombstone, signal));
    } catch (error) {
      this.hotTier.failed(tombstone, clock.monotonicMs());
      const isExpected = [NodeProblem, StreamProblem, SextonError].some((kind) => error instanceof kind);
      if (signal.aborted || !isExpected) throw error;
      const facts = { node: node.url, prefix: tombstone.prefix, problem: errorText(error) };
      logger.info(facts, 'the hot tier of a stream is not known yet');
    }
  }

  async #noteHotTier(tombstone: Tombstone, signal: AbortSignal): Promise<void> {
    const { node, amender, hasHotTier, logger } = this.#deps;
    if (node.kind !== 'query' || !hasHotTier() || this.#inHotTier.has(tombstone)) return;
    await amender.recordHotTier(tombstone, signal);
    this.#inHotTier.add(tombstone);
    logger.info({ node: node.url, prefix: tombstone.prefix }, 'the hot tier may keep a purged stream');
  }

  /** Logs the first failure of a stream. Rethrows a bug, and the end of the helper. */
  #problemOf(
    { tombstone, attempts }: ForgetRequest,
    thrown: unknown,
    signal: AbortSignal,
  ): NodeProblem | StreamProblem {
    const { node, logger } = this.#deps;
    const error: unknown = signal.aborted ? signal.reason : thrown;
    if (error instanceof NodeProblem) return error;
    const problem =
      error instanceof SextonError && !signal.aborted
        ? new StreamProblem(`the cluster cannot confirm that the stream is still deleted: ${error.message}`, {
            cause: error,
          })
        : error;
    if (!(problem instanceof StreamProblem)) throw error;
    const { prefix, incarnation } = tombstone;
    if (attempts === 0)
      logger.warn({ node: node.url, prefix, incarnation, problem: problem.message }, 'stream not forgotten');
    return problem;
  }
}
