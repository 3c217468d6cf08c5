/**
 * The only settings of Parseable that the helper changes: the retention of held streams (held-retentions.ts), and that of `pstats`,
 * which would otherwise keep the values of deleted streams for ever. This file decides when that work is done.
 */
import { type Clock, delay } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import { HOUR_MS, MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import type { CatalogStep } from '../catalog-step.js';
import { readFieldStatistics, STATISTICS_STREAM, type StatisticsReader } from '../field-statistics.js';
import { StreamProblem } from '../parseable-node.js';
import { BATCH_STREAMS, type Entry, HeldEntries, type RetentionReport } from './held-entries.js';
import { HeldRetentions, type HoldsClient } from './held-retentions.js';
import { type RetentionNode, RetentionNodes } from './retention-nodes.js';
import { changesOfStatistics } from './retention-rules.js';

const TICK_MS = SECOND_MS;
/** Parseable runs a retention once a day. */
const SEARCH_EVERY_MS = HOUR_MS;
const SEARCH_RETRY_MS = 5 * MINUTE_MS;
const RETRY_MS = 10 * SECOND_MS;

export type RetentionClient = HoldsClient & StatisticsReader;

export interface RetentionKeeperDeps {
  readonly client: RetentionClient;
  /** The query and standalone nodes that are not released. */
  readonly nodes: () => readonly RetentionNode[];
  /** Of the catalog, as far as the helper has followed it. */
  readonly revision: () => number | undefined;
  /** Of the credentials. */
  readonly tenant: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Work that repeats. */
interface Chore {
  /** For the log. */
  readonly failure: string;
  readonly retryMs: number;
  /** Monotonic. */
  dueMs: number;
  problem?: string | undefined;
}

export class RetentionKeeper {
  readonly #deps: RetentionKeeperDeps;
  readonly #nodes: RetentionNodes;
  readonly #entries: HeldEntries;
  readonly #holds: HeldRetentions;
  readonly #listing: Chore = { failure: 'cannot list the holds', retryMs: RETRY_MS, dueMs: 0 };
  readonly #search: Chore = {
    failure: 'cannot search for suspended retentions',
    retryMs: SEARCH_RETRY_MS,
    dueMs: 0,
  };
  /** It is first due when a stream has been deleted. */
  readonly #statistics: Chore = {
    failure: `cannot give ${STATISTICS_STREAM} a retention`,
    retryMs: RETRY_MS,
    dueMs: Infinity,
  };
  #listedRevision: number | undefined;

  constructor(deps: RetentionKeeperDeps) {
    this.#deps = deps;
    this.#nodes = new RetentionNodes(deps.nodes, deps.clock);
    this.#entries = new HeldEntries(deps.client, deps.logger);
    this.#holds = new HeldRetentions({ ...deps, entries: this.#entries, nodes: this.#nodes });
  }

  get held(): readonly Entry[] {
    return this.#entries.held;
  }

  /** For the session of a query or standalone node. */
  reportFor(url: string): RetentionReport {
    return this.#entries.reportFor(url);
  }

  /** Parseable may create `pstats` only after a delete, so each step of a purge is a reason to look. */
  onStep(step: CatalogStep): void {
    if (step.kind !== 'owned' || step.stream.state === 'DELETED') this.#statistics.dueMs = 0;
  }

  /** Runs until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      // The search can take long, and must not delay a new hold.
      await Promise.all([
        this.#repeat(() => this.#change(signal), signal),
        this.#repeat(() => this.#searchIfDue(signal), signal),
      ]);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  async #repeat(step: () => Promise<void>, signal: AbortSignal): Promise<never> {
    for (;;) {
      await delay(this.#deps.clock, TICK_MS, signal);
      await step();
    }
  }

  async #change(signal: AbortSignal): Promise<void> {
    let hasMore = true;
    while (hasMore) hasMore = await this.#changeBatch(signal);
    if (this.#nodes.hasUsable)
      await this.#doIfDue(this.#statistics, signal, () => this.#limitStatistics(signal));
  }

  /** Each batch begins with the latest holds. True: more streams may be due. */
  async #changeBatch(signal: AbortSignal): Promise<boolean> {
    if (this.#nodes.refresh()) {
      this.#entries.hurry();
      if (this.#statistics.dueMs < Infinity) this.#statistics.dueMs = 0;
    }
    if (!this.#canWork) return false;
    const revision = this.#deps.revision();
    if (revision !== this.#listedRevision)
      await this.#doIfDue(this.#listing, signal, async () => {
        await this.#entries.follow(signal);
        this.#listedRevision = revision;
        return 0;
      });
    const due = this.#entries.due(this.#deps.clock.monotonicMs());
    await this.#holds.work(due, signal);
    return due.length === BATCH_STREAMS;
  }

  get #canWork(): boolean {
    return this.#nodes.hasUsable || this.#nodes.areAllAway;
  }

  async #searchIfDue(signal: AbortSignal): Promise<void> {
    if (!this.#canWork) return;
    await this.#doIfDue(this.#search, signal, async () => {
      await this.#entries.search(signal);
      return SEARCH_EVERY_MS;
    });
  }

  /** Resolves to the time until the next look. Somebody may delete `pstats`, and Parseable then creates it again without a retention. */
  async #limitStatistics(signal: AbortSignal): Promise<number> {
    const { client, tenant, logger } = this.#deps;
    const { exists, retentionDays, fittingDays } = await readFieldStatistics(client, tenant, signal);
    if (!exists || retentionDays !== undefined) return SEARCH_EVERY_MS;
    const stream = { tenant, name: STATISTICS_STREAM };
    const { nodes, problem } = await this.#nodes.read(stream, signal);
    if (nodes.length === 0) throw new StreamProblem(problem ?? 'no node that answers has that stream');
    const changes = changesOfStatistics(nodes, fittingDays);
    const { isSent, waitMs } = await this.#nodes.write(stream, changes, signal);
    for (const { node, rules } of isSent ? changes : [])
      logger.info(
        { node: node.url, rules },
        `gave ${STATISTICS_STREAM} a retention, so that the values of deleted streams expire`,
      );
    return Math.max(waitMs, isSent ? RETRY_MS : 0);
  }

  /** `work` resolves to the time until it is due again. */
  async #doIfDue(chore: Chore, signal: AbortSignal, work: () => Promise<number>): Promise<void> {
    const { clock, logger } = this.#deps;
    if (chore.dueMs > clock.monotonicMs()) return;
    let waitMs = chore.retryMs;
    try {
      waitMs = await work();
      chore.problem = undefined;
    } catch (error) {
      if (signal.aborted || !(error instanceof StreamProblem || error instanceof SextonError)) throw error;
      if (chore.problem !== error.message) logger.warn({ problem: error.message }, chore.failure);
      chore.problem = error.message;
    }
    chore.dueMs = clock.monotonicMs() + waitMs;
  }
}
