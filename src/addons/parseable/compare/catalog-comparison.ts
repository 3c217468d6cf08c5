/**
 * Regularly compares the streams that Parseable's nodes list with the catalog, and acts on the result of
 * catalog-diff.ts. It adopts streams that Parseable has created itself. If an operator enables it, it also deletes in
 * the catalog the streams that Parseable's own API has deleted, so that late uploads are found and purged.
 *
 * - The loss of a stream that should be kept starts a scan, so that its alarm does not wait for the daily one.
 * - Nothing is concluded while the catalog is not followed.
 * - stream-actions.ts has the conditions of an adoption and of a delete.
 *
 * There is one call at a time. A comparison costs a query node one listing of the bucket for each tenant, and another
 * one for each stream that it is asked about and does not have.
 */
import { type Clock, sleep } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { Random } from '../../../shared/random.js';
import {
  adopt,
  ClusterProblem,
  deleteMissing,
  obstacleOf,
  ofOneStream,
  scanIfKept,
  type ComparedNode,
  type ComparisonClient,
} from './stream-actions.js';
import { CatalogDiff, type CatalogDiffView } from './catalog-diff.js';
import { NodeProblem, type ParseableNode } from '../parseable-node.js';
import { prefixOf } from '../stream-key.js';
import { unusableStreamsText } from '../unusable-names.js';
import type { Times } from './missing-streams.js';
import { type HeldStream, ReplacedStreams } from './replaced-streams.js';

/** An alarm about a failed listing must not outlast the repair by a long interval. */
const RELIST_MS_MAX = 30_000;

/** How to handle streams that Parseable creates or deletes without the catalog. */
export interface ComparisonSettings {
  /** 10 s to 1 h. Each comparison costs a query node a listing of the bucket for each tenant. */
  readonly compareEveryMs: number;
  /** Adopt streams that Parseable has created itself, as ACTIVE. */
  readonly adoptNew: boolean;
  /** How long no node may list or hold a stream of the catalog before it counts as missing. 1 minute to 24 h. */
  readonly missingAfterMs: number;
  /** Delete missing streams in the catalog, with the server's grace period. */
  readonly followDeletes: boolean;
}

/** Streams that Parseable has created or deleted without the catalog. */
export interface ComparisonStatus extends CatalogDiffView {
  /** When the last comparison ended, successful or not. Undefined: there was none yet. */
  readonly lastLookTimeMs: number | undefined;
  readonly adoptNew: boolean;
  readonly followDeletes: boolean;
  /** New streams that this run has adopted. */
  readonly adoptedTotal: number;
  /** Missing streams that this run has deleted in the catalog. */
  readonly followedTotal: number;
}

export interface CatalogComparisonDeps {
  readonly client: ComparisonClient;
  /** The workers of all known nodes. */
  readonly workers: () => readonly ComparedNode[];
  readonly heldStreams: () => readonly HeldStream[];
  /** Why the catalog is not followed; undefined: it is. */
  readonly catalogError: () => string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Limits of one comparison. The rest is left to the next ones. */
const ADOPTIONS_MAX = 100;
const ASKS_MAX = 10;
const FOLLOWS_MAX = 10;
const VANISHED_MAX = 1_000;

const NOT_LISTED_EFFECT =
  'The node runs, but new streams are not adopted. Check that it can reach its store, and on a local disk look for folders without metadata ' +
  "with 'sexton inspect', because they also keep Parseable from starting";

export class CatalogComparison {
  readonly #settings: ComparisonSettings;
  readonly #deps: CatalogComparisonDeps;
  readonly #diff: CatalogDiff;
  readonly #replaced: ReplacedStreams;
  #lastLookTimeMs: number | undefined;
  #adopted = 0;
  #followed = 0;
  #clusterProblem: string | undefined;
  #loggedProblem: string | undefined;
  #unusableProblem: string | undefined;
  /** How the listing failed in the last comparison and in the one before it. */
  #listFailure: string | undefined;
  #listFailureBefore: string | undefined;
  /** They only save calls: the catalog decides in each adoption. Undefined: it has called no stream throwaway. */
  #throwawayPrefixes: readonly string[] | undefined;

  constructor(settings: ComparisonSettings, deps: CatalogComparisonDeps) {
    this.#settings = settings;
    this.#deps = deps;
    this.#diff = new CatalogDiff(settings, deps.random);
    this.#replaced = new ReplacedStreams(deps.client);
  }

  /** Receives the changes of the catalog. Callers use it for nothing else. */
  get diff(): CatalogDiff {
    return this.#diff;
  }

  /** For the alarm. */
  get nodeProblem(): string | undefined {
    return (
      this.#listProblem ??
      this.#diff.added.shadowProblem((prefix) => this.#diff.isOwned(prefix)) ??
      this.#unusableProblem
    );
  }

  /** A node that answers has twice in a row failed to list its streams. One failure may be a passing one. */
  get #listProblem(): string | undefined {
    return this.#listFailureBefore && this.#listFailure;
  }

  status(): ComparisonStatus {
    const { problem, ...view } = this.#diff.view();
    const { adoptNew, followDeletes } = this.#settings;
    return {
      lastLookTimeMs: this.#lastLookTimeMs,
      adoptNew,
      followDeletes,
      problem: problem === '' ? (this.#clusterProblem ?? '') : problem,
      ...view,
      adoptedTotal: this.#adopted,
      followedTotal: this.#followed,
    };
  }

  /** Runs until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    try {
      while (!signal.aborted) {
        // The first comparison comes after the catalog has been listed and the nodes have answered.
        const waitMsMax = this.#listProblem === undefined ? Infinity : RELIST_MS_MAX;
        await sleep(clock, Math.min(this.#settings.compareEveryMs, waitMsMax), signal);
        if (!signal.aborted) await this.#compare(signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  async #compare(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    this.#clusterProblem = undefined;
    const listFailure = await this.#list(signal);
    [this.#listFailureBefore, this.#listFailure] = [this.#listFailure, listFailure];
    try {
      await this.#ask(signal);
      await this.#scan(signal);
      await this.#adopt(signal);
      await this.#readThrowawayPrefixes(signal);
      await this.#follow(signal);
      this.#unusableProblem = unusableStreamsText(
        Iterator.from(this.#diff.owners()).filter(({ isActive }) => isActive),
      );
    } catch (error) {
      if (!(error instanceof ClusterProblem)) throw error;
      this.#clusterProblem = error.message;
    }
    this.#lastLookTimeMs = clock.wallMs();
    this.#logProblem();
  }

  /** Returns how a node that has identified itself failed to list its streams, if it did. */
  async #list(signal: AbortSignal): Promise<string | undefined> {
    const diff = this.#diff;
    const tenants = diff.beginComparison();
    const problem = this.#cannotCompare();
    const lister = this.#lister();
    if (problem !== undefined || lister === undefined) {
      diff.failed(problem);
      return undefined;
    }
    try {
      await lister.identify(signal);
    } catch (error) {
      if (!(error instanceof NodeProblem)) throw error;
      diff.failed(`the streams cannot be listed: ${lister.url} ${error.message}`);
      return undefined;
    }
    let failure: string | undefined;
    for (const tenant of tenants) {
      // The default tenant is always on the list, also for a helper whose credentials belong to another one.
      if (tenant === '' && !lister.servesTenant('') && tenants.some((each) => lister.servesTenant(each)))
        continue;
      try {
        diff.listed(tenant, await lister.listStreams(tenant, signal), this.#now(), this.#throwawayPrefixes);
      } catch (error) {
        if (!(error instanceof NodeProblem)) throw error;
        const whose = tenant === '' ? '' : ` of the tenant ${tenant}`;
        diff.notListed(tenant, `the streams${whose} cannot be listed: ${lister.url} ${error.message}`);
        if (lister.servesTenant(tenant))
          failure = `${lister.url}, the ${lister.kind} node: ${error.message}. ${NOT_LISTED_EFFECT}`;
      }
    }
    diff.endComparison();
    return failure;
  }

  #cannotCompare(): string | undefined {
    const { catalogError, workers } = this.#deps;
    const error = catalogError();
    if (error !== undefined) return `the catalog is not followed: ${error}`;
    if (this.#lister() !== undefined) return undefined;
    return workers().some(({ node }) => node.kind !== 'ingest')
      ? 'none of the nodes that can list streams answers'
      : 'only query nodes and standalone nodes can list streams, and none is configured, or all are released';
  }

  #lister(): ParseableNode | undefined {
    const isAble = ({ node, state }: ComparedNode): boolean => node.kind !== 'ingest' && state === 'UP';
    return this.#deps.workers().find(isAble)?.node;
  }

  async #adopt(signal: AbortSignal): Promise<void> {
    const { client, clock, logger } = this.#deps;
    const { added } = this.#diff;
    if (!this.#settings.adoptNew) return;
    for (const stream of added.due(clock.monotonicMs()).slice(0, ADOPTIONS_MAX)) {
      if (this.#diff.isOwned(stream.prefix)) continue; // The watch has shown an owner since.
      const { tenant, name, prefix } = stream;
      const facts = { tenant, stream: name, prefix };
      const outcome = await adopt(client, stream, signal);
      if (typeof outcome === 'object') {
        const { refusal: problem, isShadowed } = outcome;
        if (added.refused(stream, problem, clock.monotonicMs(), isShadowed))
          logger.warn({ ...facts, problem }, 'new stream not adopted');
        continue;
      }
      added.adopted(stream);
      if (outcome === 'throwaway') this.#throwawayPrefixes ??= [];
      if (outcome !== 'adopted') continue;
      this.#adopted += 1;
      logger.info(facts, 'adopted a stream that Parseable had created itself');
    }
  }

  async #readThrowawayPrefixes(signal: AbortSignal): Promise<void> {
    if (this.#throwawayPrefixes === undefined) return;
    const read = async (): Promise<readonly string[]> =>
      (await this.#deps.client.guards.getPolicy({ signal })).policy?.throwawayPrefixes ?? [];
    const prefixes = await ofOneStream<readonly string[]>(signal, () => [], read);
    this.#throwawayPrefixes = prefixes.length === 0 ? undefined : prefixes;
  }

  async #ask(signal: AbortSignal): Promise<void> {
    const { clock, logger, workers } = this.#deps;
    const { missing } = this.#diff;
    for (const stream of missing.toAsk(clock.monotonicMs()).slice(0, ASKS_MAX)) {
      const obstacle = await obstacleOf(workers(), stream, signal);
      if (!missing.answered(stream, obstacle, clock.monotonicMs())) continue;
      const { tenant, name, incarnation } = stream;
      logger.warn({ tenant, stream: name, incarnation }, 'stream of the catalog is missing in Parseable');
    }
  }

  async #scan(signal: AbortSignal): Promise<void> {
    const { client, logger, heldStreams, workers } = this.#deps;
    const { vanished } = this.#diff;
    for await (const stream of this.#replaced.find(heldStreams(), workers(), signal))
      vanished.set(prefixOf(stream), stream);
    for (const [prefix, { tenant, name }] of [...vanished].slice(0, VANISHED_MAX)) {
      const outcome = await scanIfKept(client, { tenant, name }, this.#settings.followDeletes, signal);
      vanished.delete(prefix);
      if (outcome === 'not kept') continue;
      const scan = typeof outcome === 'object' ? `refused: ${outcome.refusal}` : outcome;
      logger.warn({ tenant, stream: name, scan }, 'Parseable may have lost a stream that should be kept');
      // One scan sees them all.
      vanished.clear();
      return;
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { client, clock, logger, workers } = this.#deps;
    const { missing, heldBack } = this.#diff;
    if (!this.#settings.followDeletes || heldBack !== undefined) return;
    for (const stream of missing.toFollow(clock.monotonicMs()).slice(0, FOLLOWS_MAX)) {
      const { tenant, name, incarnation } = stream;
      const facts = { tenant, stream: name, incarnation };
      const obstacle = await obstacleOf(workers(), stream, signal);
      const problem = obstacle ?? (await deleteMissing(client, stream, signal));
      if (problem === undefined) {
        this.#followed += 1;
        missing.followed(stream);
        logger.warn(facts, 'deleted a stream in the catalog that Parseable had deleted itself');
      } else if (missing.notFollowed(stream, problem, clock.monotonicMs()))
        logger.warn({ ...facts, problem }, 'missing stream not deleted in the catalog');
    }
  }

  #now(): Times {
    const { clock } = this.#deps;
    return { nowMs: clock.monotonicMs(), wallMs: clock.wallMs() };
  }

  #logProblem(): void {
    const { problem } = this.status();
    if (problem !== '' && problem !== this.#loggedProblem)
      this.#deps.logger.warn({ problem }, 'cannot compare the catalog with Parseable');
    this.#loggedProblem = problem;
  }
}
