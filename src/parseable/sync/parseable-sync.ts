/**
 * The helper: follows the catalog, and makes every node of a Parseable deployment forget deleted streams. This file
 * only composes the parts. The decisions are in forget-plan.ts, confirmation-plan.ts and forget-permission.ts.
 *
 *   CatalogFollower --steps--> NodeWorker (one per node) --HTTP--> Parseable
 *                                   | drained, forgotten
 *                              SessionKeeper (one per node) --keep-alive--> Sexton's leader
 */
import { setMaxListeners } from 'node:events';
import type { NodeProblems, SextonClient, Timed, WatchItem } from '../../client/index.js';
import { onAbort } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import { BACKOFF, CatalogFollower } from '../catalog-follower.js';
import { stepOf, type CatalogStep } from '../catalog-step.js';
import { CatalogComparison } from '../compare/catalog-comparison.js';
import type { ComparisonClient } from '../compare/stream-actions.js';
import { HttpFailure, type HttpPort } from '../http-call.js';
import { ParseableNode, type NodeKind } from '../parseable-node.js';
import { SessionKeeper, type SessionPort } from '../session-keeper.js';
import { StoreCheck } from '../store-check.js';
import { Discovery } from './discovery.js';
import { ForgetPermission } from './forget-permission.js';
import { NodeWorker } from './node-worker.js';
import {
  resolveSettings,
  DISCOVERY_INTERVAL_MS,
  NODES_MAX,
  TOMBSTONES_MAX,
  type ParseableSyncSettings,
} from './options.js';
import { ReceiptAmender, type AmenderClient } from './receipt-amender.js';
import { StaleStreams } from './stale-streams.js';
import type { NodeStatus, SyncStatus } from './status.js';

export interface ParseableSyncDeps {
  readonly client: Pick<SextonClient, 'watchStreams' | 'listPurgesPage' | 'leaderStatus'> &
    ComparisonClient &
    AmenderClient;
  readonly sessions: SessionPort;
  /** Called once for each node. */
  readonly openHttp: () => HttpPort;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface Member {
  readonly worker: NodeWorker;
  readonly keeper: SessionKeeper;
  /** Parseable lists the node, but the operator has neither named it nor set `--discover`. */
  readonly isSurplus: boolean;
  /** When the list last showed a surplus node as running. That stands for its answer, and ends its release. */
  listedMs: number;
}

const SESSION_KIND = { ingest: 'INGEST', query: 'QUERY', standalone: 'STANDALONE' } as const;

const NO_QUERY_NODE =
  'purges wait, because the helper knows ingest nodes but no query node, which must forget deleted streams too. Restart the helper with --query-node or --discover';
const AWAITS_UPGRADE =
  'the helper waits for feature level 35. Purges continue by themselves when every member has run the new version for its rollback window, which is one hour by default';

/** The credentials go only where the operator has sent the helper. */
const NOT_CONTACTED: HttpPort = {
  call: () => Promise.reject(new HttpFailure("belongs to the deployment, but is not in the helper's flags")),
  close: () => undefined,
};

export class ParseableSync {
  readonly #settings: ParseableSyncSettings;
  readonly #deps: ParseableSyncDeps;
  readonly #members = new Map<string, Member>();
  readonly #queryWorkers: NodeWorker[] = [];
  readonly #stores: StoreCheck;
  readonly #follower: CatalogFollower;
  readonly #amender: ReceiptAmender;
  readonly #discovery: Discovery;
  readonly #comparison: CatalogComparison | undefined;
  #revision: number | undefined;
  #start: ((member: Member) => void) | undefined;

  /** Throws INVALID_ARGUMENT that names the flag. */
  constructor(settings: ParseableSyncSettings, deps: ParseableSyncDeps) {
    this.#settings = resolveSettings(settings);
    this.#deps = deps;
    const { client, clock, random, logger } = deps;
    this.#stores = new StoreCheck(settings.sameStores ?? [], deps);
    this.#amender = new ReceiptAmender({ client, clock, logger });
    this.#follower = new CatalogFollower(
      { client, clock, random, logger, backoff: BACKOFF },
      {
        onItem: (item) => this.#onItem(item),
        wantsListing: () => [...this.#members.values()].some(({ worker }) => worker.wantsListing),
      },
    );
    const { discover, ingestNodes, queryNodes, standaloneNodes, comparison } = this.#settings;
    if (comparison !== undefined) {
      const workers = () => Array.from(this.#members.values(), ({ worker }) => worker);
      const catalogError = () => this.#follower.error;
      this.#comparison = new CatalogComparison(comparison, { ...deps, workers, catalogError });
    }
    this.#discovery = new Discovery({
      addsNodes: discover !== undefined,
      querier: () => this.#querier(),
      knownNodes: () =>
        [...this.#members]
          .filter(([, { isSurplus }]) => !isSurplus)
          .map(([url, { worker, keeper }]) => ({
            url,
            kind: worker.node.kind,
            isReleased: keeper.status().session === 'RELEASED',
          })),
      clock,
      logger,
      intervalMs: DISCOVERY_INTERVAL_MS,
      onNode: (url, kind) => this.#add(url, kind, discover === undefined),
      onChange: () => this.#each(({ keeper }) => keeper.notify()),
    });
    for (const url of ingestNodes) this.#add(url, 'ingest');
    for (const url of queryNodes) this.#add(url, 'query');
    for (const url of standaloneNodes) this.#add(url, 'standalone');
    // Its session also carries the alarm of a helper that has found no other node.
    if (discover !== undefined) this.#add(discover, 'query');
  }

  /** Runs until `signal` aborts. The sessions stay open then. Rejects with errors that no retry can cure. */
  async run(signal: AbortSignal): Promise<void> {
    const scope = new AbortController();
    setMaxListeners(0, scope.signal); // Each call in flight to each node adds a listener.
    const forget = onAbort(signal, () => scope.abort(signal.reason));
    let failure: { readonly error: unknown } | undefined;
    const running: Promise<void>[] = [];
    const begin = (part: Promise<void>): void => {
      running.push(
        part.catch((error: unknown) => {
          failure ??= { error };
          scope.abort(error);
        }),
      );
    };
    this.#start = ({ worker, keeper }) => {
      begin(worker.run(scope.signal));
      begin(keeper.run(scope.signal));
    };
    this.#each(this.#start);
    if (this.#queryWorkers.length > 0) begin(this.#discovery.run(scope.signal));
    if (this.#comparison !== undefined) begin(this.#comparison.run(scope.signal));
    begin(this.#follower.run(scope.signal));
    // The list grows while it is awaited: nodes that are discovered later stop with the same signal.
    for (let at = 0; at < running.length; at++) await running[at];
    forget();
    if (failure !== undefined) throw failure.error;
  }

  status(): SyncStatus {
    const nodes = [...this.#members.values()].map(({ worker, keeper }): NodeStatus => {
      const session = keeper.status();
      return { ...worker.status(), ...session, sessionId: session.sessionId ?? '' };
    });
    return {
      revision: this.#revision,
      catalogError: this.#follower.error ?? '',
      discoveryError: this.#discovery.error ?? '',
      nodes,
      comparison: this.#comparison?.status(),
    };
  }

  #add(url: string, kind: NodeKind, isSurplus = false): void {
    const { client, clock, random, logger, sessions, openHttp } = this.#deps;
    const known = this.#members.get(url);
    if (known !== undefined) {
      known.listedMs = clock.monotonicMs();
      return;
    }
    if (this.#members.size >= NODES_MAX) {
      throw new SextonError('INVALID_ARGUMENT', `the deployment has more than ${NODES_MAX} nodes`);
    }
    const { uploadDeadlineMs, callTimeoutMs } = this.#settings;
    const queryTimeoutMs = Math.max(callTimeoutMs, uploadDeadlineMs);
    const node = new ParseableNode(
      url,
      kind,
      { ...this.#settings, queryTimeoutMs },
      isSurplus ? NOT_CONTACTED : openHttp(),
    );
    const common = { node, client, clock, random, logger, amender: this.#amender };
    const permission = new ForgetPermission({
      ...common,
      queryNode: () => this.#queryNodeBeside(node),
      holdsSession: async (signal) => {
        const { sessionId = '' } = keeper.status();
        return (await sessions.list(url, signal)).openIds.includes(sessionId);
      },
    });
    const worker: NodeWorker = new NodeWorker(
      {
        ...common,
        permission,
        stale: new StaleStreams(common),
        stores: this.#stores,
        onChange: () => keeper.notify(),
      },
      { uploadDeadlineMs, backoff: BACKOFF, tombstonesMax: TOMBSTONES_MAX },
    );
    const keeper: SessionKeeper = new SessionKeeper({
      nodeId: url,
      nodeKind: SESSION_KIND[kind],
      port: sessions,
      clock,
      random,
      logger,
      backoff: BACKOFF,
      report: (reported) =>
        this.#doubtOf(member) === undefined ? worker.report(reported, this.#confirmsUpTo()) : undefined,
      problems: () => this.#problemsOf(member),
      node: {
        sessions: (signal) => sessions.list(url, signal),
        isKnown: () => worker.state !== 'UNKNOWN',
        isReady: () => this.#isReady(worker),
        isDown: () => worker.state === 'DOWN' && !worker.usesOtherStore,
        hasAnsweredSince: (sinceMs) =>
          isSurplus ? member.listedMs > sinceMs : worker.hasAnsweredSince(sinceMs),
        sessionBegan: (revision) => worker.sessionBegan(revision),
        sessionEnded: () => worker.sessionEnded(),
      },
    });
    const member: Member = { worker, keeper, isSurplus, listedMs: clock.monotonicMs() };
    this.#members.set(url, member);
    if (kind === 'query' && !isSurplus) this.#queryWorkers.push(worker);
    this.#start?.(member);
  }

  #doubtAboutNodes({ kind }: ParseableNode): string | undefined {
    return kind === 'ingest' && this.#queryWorkers.length === 0 ? NO_QUERY_NODE : this.#discovery.doubt;
  }

  #isReady({ node, state, problems }: NodeWorker): boolean {
    const hasListed = this.#discovery.hasTried || this.#queryWorkers.length === 0;
    const lacksNode = [...this.#members.values()].some(
      ({ isSurplus, keeper }) => isSurplus && keeper.status().session !== 'RELEASED',
    );
    return (
      state === 'UP' &&
      hasListed &&
      !lacksNode &&
      (problems.objection ?? this.#doubtAboutNodes(node)) === undefined
    );
  }

  /** Why the helper vouches for nothing on this node. A doubt that ends by itself raises no alarm of its own. */
  #doubtOf({ worker: { node }, keeper }: Member): NodeProblems | undefined {
    const doubt = this.#doubtAboutNodes(node);
    if (doubt !== undefined) return { nodeProblem: doubt, objection: doubt };
    if (this.#discovery.isStarting) return { objection: "the helper has not listed Parseable's nodes yet" };
    if (node.kind === 'standalone') return undefined;
    if (keeper.lacksKind) return { objection: AWAITS_UPGRADE };
    // The first report leaves before the keeper has seen what the cluster made of the session.
    return keeper.status().session === 'OPEN' ? undefined : { objection: 'the helper is starting' };
  }

  /** Every node that may have loaded a stream must have a session before any other node confirms that stream. */
  #confirmsUpTo(): number {
    for (const { keeper } of this.#members.values()) if (keeper.status().session === 'OPENING') return 0;
    return this.#discovery.listedRevision;
  }

  /** A query node can answer, and still give no list in time. */
  #listProblemOf({ node }: NodeWorker): string | undefined {
    const { error, hasTried } = this.#discovery;
    if (error === undefined || !hasTried || node !== this.#querier()) return undefined;
    return `${node.url}: gives no list of the nodes, and no purge can end without one: ${error}`;
  }

  #problemsOf(member: Member): NodeProblems {
    const own = member.worker.problems;
    const doubt = this.#doubtOf(member);
    return {
      nodeFault: own.nodeFault,
      nodeProblem:
        own.nodeProblem ??
        doubt?.nodeProblem ??
        this.#listProblemOf(member.worker) ??
        this.#comparison?.nodeProblem,
      objection: own.objection ?? doubt?.objection,
    };
  }

  #onItem(item: Timed<WatchItem>): void {
    switch (item.kind) {
      case 'progress':
        this.#onRevision(item.revision);
        return;
      case 'event':
        this.#onStep(stepOf(item.stream, item));
        return;
      case 'snapshot':
        if (item.first) this.#beginListing();
        for (const stream of item.streams) this.#onStep(stepOf(stream));
        if (!item.last) return;
        this.#comparison?.diff.endListing();
        this.#each(({ worker }) => worker.endListing());
        this.#onRevision(item.revision);
    }
  }

  #beginListing(): void {
    this.#comparison?.diff.beginListing();
    this.#each(({ worker }) => worker.beginListing());
  }

  #onRevision(revision: number): void {
    this.#revision = revision;
    this.#each(({ worker, keeper }) => {
      worker.onRevision(revision);
      keeper.notify();
    });
  }

  #onStep(step: CatalogStep | undefined): void {
    if (step === undefined) return;
    this.#comparison?.diff.onStep(step);
    if (step.kind === 'emptied') this.#discovery.refresh(step.revision);
    this.#each(({ worker }) => worker.onStep(step));
  }

  /** The node of `--discover` may be gone for good, and every query node has the same list. */
  #querier(): ParseableNode | undefined {
    const named = this.#queryWorkers.find(({ node }) => node.url === this.#settings.discover);
    if (named !== undefined && named.state !== 'DOWN') return named.node;
    return (this.#queryWorkers.find(({ state }) => state !== 'DOWN') ?? named)?.node;
  }

  /** Only a node of the same deployment can list the streams of its bucket. */
  #queryNodeBeside(node: ParseableNode): ParseableNode | undefined {
    const deploymentId = this.#members.get(node.url)?.worker.identity?.deploymentId;
    if (deploymentId === undefined) return undefined;
    return this.#queryWorkers.find(({ identity }) => identity?.deploymentId === deploymentId)?.node;
  }

  #each(act: (member: Member) => void): void {
    for (const member of this.#members.values()) act(member);
  }
}
