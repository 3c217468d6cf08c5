/**
 * The helper: follows the catalog, and makes every node of a Parseable deployment forget deleted streams. This file
 * only composes the parts. The decisions are in forget-plan.ts, confirmation-plan.ts and forget-permission.ts.
 *
 *   CatalogFollower --steps--> NodeWorker (one per node) --HTTP--> Parseable
 *                                   | drained, forgotten
 *                              SessionKeeper (one per node) --keep-alive--> Sexton's leader
 */
import { setMaxListeners } from 'node:events';
import type { NodeProblems, SextonClient, Timed, WatchItem } from '../../../client/index.js';
import { onAbort } from '../../../shared/abort.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { Random } from '../../../shared/random.js';
import { BACKOFF, CatalogFollower } from '../catalog-follower.js';
import { stepOf, type CatalogStep } from '../catalog-step.js';
import { CatalogComparison } from '../compare/catalog-comparison.js';
import type { ComparisonClient } from '../compare/stream-actions.js';
import { HttpFailure, type HttpPort } from '../http-call.js';
import { NodeProblem, ParseableNode, type NodeKind } from '../parseable-node.js';
import { REPORT_EVERY_MS, SessionKeeper, type SessionPort, type SessionState } from '../session-keeper.js';
import { StoreCheck } from '../store-check.js';
import { AliasSessions, type AliasSessionsDeps, queryUrlsOf } from './alias-sessions.js';
import { isSameSession, type RosterPort } from './client-sessions.js';
import { Discovery } from './discovery.js';
import { ForgetPermission } from './forget-permission.js';
import type { NamedNode, NodeList, NodeRow } from './node-list.js';
import { NodeWorker } from './node-worker.js';
import {
  resolveSettings,
  DISCOVERY_INTERVAL_MS,
  NODES_MAX,
  TOMBSTONES_MAX,
  type ParseableSyncSettings,
} from './options.js';
import { ReceiptAmender, type AmenderClient } from './receipt-amender.js';
import { type RetentionClient, RetentionKeeper } from './retention-keeper.js';
import { countedNodes, type RetentionNode } from './retention-nodes.js';
import { StaleStreams } from './stale-streams.js';
import type { NodeStatus, SyncStatus } from './status.js';

export interface ParseableSyncDeps {
  readonly client: Pick<SextonClient, 'watchStreams' | 'listPurgesPage' | 'leaderStatus'> &
    ComparisonClient &
    AmenderClient;
  readonly sessions: SessionPort & RosterPort;
  /** Absent: no retention is changed, and no hold is confirmed. */
  readonly retentionClient?: RetentionClient;
  /** Default: every host name is a machine of its own. */
  readonly lookUp?: AliasSessionsDeps['lookUp'];
  /** Called once for each node. */
  readonly openHttp: () => HttpPort;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * How the helper knows of a node. `entry`: it is the URL in `--discover`. `surplus`: Parseable lists it, but the operator has neither
 * named it nor set `--discover`.
 */
type Origin = 'named' | 'entry' | 'discovered' | 'surplus';

interface Member {
  readonly worker: NodeWorker;
  readonly keeper: SessionKeeper;
  readonly origin: Origin;
  readonly stop: AbortController;
  /** When the list last had the node. For a surplus node, that stands for its answer and ends its release. */
  listedMs: number;
}

const SESSION_KIND = { ingest: 'INGEST', query: 'QUERY', standalone: 'STANDALONE' } as const;

const NO_QUERY_NODE =
  "purges wait, because the helper knows ingest nodes but no query node, which must forget deleted streams too. Restart the helper with --query-node or --discover (for 'parseable run', --query or --discover)";

/** The credentials go only where the operator has sent the helper. */
const NOT_CONTACTED: HttpPort = {
  call: () => Promise.reject(new HttpFailure("belongs to the deployment, but is not in the helper's flags")),
  close: () => undefined,
};

export class ParseableSync {
  readonly #settings: ParseableSyncSettings;
  readonly #deps: ParseableSyncDeps;
  readonly #members = new Map<string, Member>();
  /** The URL in `--discover`. It can give a list even when it has no session of its own. */
  readonly #entry: ParseableNode | undefined;
  readonly #stores: StoreCheck;
  readonly #follower: CatalogFollower;
  readonly #amender: ReceiptAmender;
  readonly #discovery: Discovery;
  readonly #comparison: CatalogComparison | undefined;
  readonly #retentions: RetentionKeeper | undefined;
  #revision: number | undefined;
  #mayHideQueryNodes = false;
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
      const workers = () =>
        [...this.#members].flatMap(([url, { worker }]) =>
          this.#sessionOf(url) === 'RELEASED' ? [] : worker,
        );
      const catalogError = () => this.#follower.error;
      const heldStreams = () => this.#retentions?.held ?? [];
      this.#comparison = new CatalogComparison(comparison, { ...deps, workers, heldStreams, catalogError });
    }
    if (deps.retentionClient !== undefined)
      this.#retentions = new RetentionKeeper({
        client: deps.retentionClient,
        nodes: () => this.#retentionNodes(),
        revision: () => this.#revision,
        tenant: settings.tenant ?? '',
        clock,
        logger,
      });
    this.#entry = discover === undefined ? undefined : this.#connect(discover, 'query', deps.openHttp());
    const aliases = new AliasSessions({
      entryUrl: discover,
      namedUrls: [...ingestNodes, ...queryNodes],
      roster: deps.sessions,
      workingNode: (url) => {
        const worker = this.#members.get(url)?.worker;
        return this.#sessionOf(url) === 'OPEN' && worker?.state === 'UP' ? worker.node : undefined;
      },
      useOf: (url) => this.#useOf(url),
      drop: (url) => this.#drop(url),
      lookUp: deps.lookUp ?? ((host) => Promise.resolve([host])),
      uploadDeadlineMs: settings.uploadDeadlineMs,
      clock,
      logger,
    });
    this.#discovery = new Discovery({
      addsNodes: discover !== undefined,
      querier: () => this.#querier(),
      areQueriersReleased: () =>
        this.#queryWorkers.every(({ node }) => this.#sessionOf(node.url) === 'RELEASED'),
      unusableUrls: () =>
        [...this.#members].flatMap(([url, { worker, origin }]) =>
          worker.state === 'DOWN' && origin !== 'surplus' ? url : [],
        ),
      namedNodes: () => this.#namedNodes(),
      askNamedNodes: (signal) => this.#askNamedNodes(signal),
      clock,
      logger,
      intervalMs: DISCOVERY_INTERVAL_MS,
      onNode: (row) => this.#onListed(row),
      onList: (list) => {
        this.#mayHideQueryNodes = list.mayHideQueryNodes;
        this.#dropDeparted(list);
        this.#keepEntryIfNeeded(list);
      },
      // A session may end only when those that take its place are open.
      retireAliases: async (list, signal) => {
        const isOpening = this.#hasSession('OPENING');
        if (!isOpening && !this.#hasSession('STANDBY')) return aliases.retire(list, signal);
        aliases.reset();
        return isOpening;
      },
      onChange: () => this.#each(({ keeper }) => keeper.notify()),
    });
    for (const url of ingestNodes) this.#add(url, 'ingest', 'named');
    for (const url of queryNodes) this.#add(url, 'query', 'named');
    for (const url of standaloneNodes) this.#add(url, 'standalone', 'named');
    // Its session also carries the alarm of a helper that has found no other node.
    if (discover !== undefined) this.#add(discover, 'query', 'entry');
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
    this.#start = ({ worker, keeper, stop }) => {
      setMaxListeners(0, stop.signal);
      const unlink = onAbort(scope.signal, () => stop.abort(scope.signal.reason));
      onAbort(stop.signal, unlink);
      begin(worker.run(stop.signal));
      begin(keeper.run(stop.signal));
    };
    this.#each(this.#start);
    if (this.#hasQueryFlag) begin(this.#discovery.run(scope.signal));
    if (this.#comparison !== undefined) begin(this.#comparison.run(scope.signal));
    if (this.#retentions !== undefined) begin(this.#retentions.run(scope.signal));
    begin(this.#follower.run(scope.signal));
    // The list grows while it is awaited: nodes that are discovered later stop with the same signal.
    for (let at = 0; at < running.length; at++) await running[at];
    forget();
    this.#entry?.close();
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

  get #queryWorkers(): readonly NodeWorker[] {
    return [...this.#members.values()].flatMap(({ worker, origin }) =>
      worker.node.kind === 'query' && origin !== 'surplus' ? worker : [],
    );
  }

  #retentionNodes(): readonly RetentionNode[] {
    const nodes = [...this.#members].flatMap(([url, { worker }]) => {
      if (worker.node.kind === 'ingest') return [];
      const session = this.#sessionOf(url);
      const isOurs = session === 'OPEN';
      const isAway = isOurs && worker.problems.nodeFault === 'AWAY';
      return {
        node: worker.node,
        isUsable: isOurs && worker.state === 'UP',
        isAway,
        isReleased: session === 'RELEASED',
      };
    });
    return countedNodes(nodes);
  }

  #sessionOf(url: string): SessionState | undefined {
    return this.#members.get(url)?.keeper.status().session;
  }

  #hasSession(state: SessionState): boolean {
    return [...this.#members.keys()].some((url) => this.#sessionOf(url) === state);
  }

  #namedNodes(): readonly NamedNode[] {
    const { ingestNodes, queryNodes, discover = [] } = this.#settings;
    const named = (urls: readonly string[], kind: NodeKind): NamedNode[] =>
      [...new Set(urls)].map((url) => ({ url, kind, isReleased: this.#sessionOf(url) === 'RELEASED' }));
    return [...named(ingestNodes, 'ingest'), ...named(queryNodes.concat(discover), 'query')];
  }

  #askNamedNodes(signal: AbortSignal): Promise<readonly NamedNode[]> {
    return Promise.all(
      this.#namedNodes().map(async (named) => {
        const worker = this.#members.get(named.url)?.worker;
        if (!named.isReleased || worker === undefined) return named;
        try {
          await worker.node.identify(signal);
        } catch (error) {
          if (error instanceof NodeProblem) return named;
          throw error;
        }
        worker.retryNow();
        return { ...named, isReleased: false };
      }),
    );
  }

  /** Whoever gets the address of a node that has left must not receive the helper's login. */
  #dropDeparted(list: NodeList): void {
    for (const [url, { origin }] of this.#members) {
      const isListedOnly = origin === 'discovered' || origin === 'surplus';
      if (isListedOnly && this.#sessionOf(url) === 'RELEASED' && !list.has(url)) this.#drop(url);
    }
  }

  /** False: there is no room for the node. */
  #onListed({ url, kind }: NodeRow): boolean {
    const known = this.#members.get(url);
    if (known !== undefined) {
      known.listedMs = this.#deps.clock.monotonicMs();
      // A node that has changed its kind has two rows, and only the node knows which is true. Its new session replaces the old one.
      const { node } = known.worker;
      if (known.origin === 'named' || node.kind === kind || node.reportedKind !== kind) return true;
      this.#drop(url);
    }
    if (this.#members.size >= NODES_MAX) return false;
    this.#add(url, kind, this.#entry === undefined ? 'surplus' : 'discovered');
    return true;
  }

  /** The URL in `--discover` stands for a query node whose listed address the helper cannot use. */
  #keepEntryIfNeeded(list: NodeList): void {
    const isNeeded = queryUrlsOf(list).some((url) => (this.#sessionOf(url) ?? 'RELEASED') === 'RELEASED');
    if (isNeeded && this.#entry !== undefined) this.#add(this.#entry.url, 'query', 'entry');
  }

  #useOf(url: string): ReturnType<AliasSessionsDeps['useOf']> {
    const member = this.#members.get(url);
    if (member === undefined) return undefined;
    if (member.origin === 'surplus') return 'spare';
    const { pending, settling, state } = member.worker.status();
    // Only this worker knows whether one of its deletes may still be executed.
    const isIdle = state === 'UP' && pending + settling === 0;
    return member.origin === 'entry' && member.listedMs === -Infinity && isIdle ? 'spare' : 'needed';
  }

  /** The node's session stays open. */
  #drop(url: string): void {
    this.#members.get(url)?.stop.abort();
    this.#members.delete(url);
  }

  #connect(url: string, kind: NodeKind, port: HttpPort): ParseableNode {
    const { uploadDeadlineMs, callTimeoutMs } = this.#settings;
    const queryTimeoutMs = Math.max(callTimeoutMs, uploadDeadlineMs);
    return new ParseableNode(url, kind, { ...this.#settings, queryTimeoutMs }, port);
  }

  #add(url: string, kind: NodeKind, origin: Origin): void {
    if (this.#members.has(url)) return;
    const { client, clock, random, logger, sessions, openHttp } = this.#deps;
    const { uploadDeadlineMs } = this.#settings;
    const isSurplus = origin === 'surplus';
    const node = this.#connect(url, kind, isSurplus ? NOT_CONTACTED : openHttp());
    const queryNode = (): ParseableNode | undefined => this.#queryNodeBeside(node);
    const common = { node, queryNode, client, clock, random, logger, amender: this.#amender };
    const permission = new ForgetPermission({
      ...common,
      holdsSession: async (signal) => {
        const { sessionId = '' } = keeper.status();
        return (await sessions.list(url, signal)).openIds.some((id) => isSameSession(sessionId, id));
      },
    });
    const worker: NodeWorker = new NodeWorker(
      {
        ...common,
        permission,
        stale: new StaleStreams(common),
        stores: this.#stores,
        ownDeploymentIds: () => this.#deploymentIdsBeside(url),
        mayHideQueryNodes: () => this.#mayHideQueryNodes,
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
      // After an outage, the sessions must return together. The leader takes a late one for that of a removed node.
      backoff: { ...BACKOFF, maxMs: REPORT_EVERY_MS },
      report: (reported) =>
        this.#doubtOf(member) === undefined ? worker.report(reported, this.#confirmsUpTo()) : undefined,
      problems: () => ({
        ...this.#problemsOf(member),
        ...(kind !== 'ingest' && this.#retentions?.reportFor(url)),
      }),
      node: {
        sessions: (signal) => sessions.list(url, signal),
        isKnown: () => worker.state !== 'UNKNOWN',
        isReady: () => this.#isReady(worker),
        isDown: () => worker.state === 'DOWN' && !worker.usesOtherStore && !this.#standsForAll(member),
        outlastsRelease: () => this.#standsForAll(member),
        hasAnsweredSince: (sinceMs) =>
          isSurplus ? member.listedMs > sinceMs : worker.hasAnsweredSince(sinceMs),
        sessionBegan: (revision) => worker.sessionBegan(revision),
        sessionEnded: () => worker.sessionEnded(),
      },
    });
    const listedMs = isSurplus ? clock.monotonicMs() : -Infinity;
    const member: Member = { worker, keeper, origin, stop: new AbortController(), listedMs };
    this.#members.set(url, member);
    this.#start?.(member);
  }

  /**
   * Until the first list, the session of the URL in `--discover` stands for all the nodes that the helper cannot find. Without it,
   * purges might wait for nobody. A release therefore does not last, and the node is not reported as away, which would advise one.
   */
  #standsForAll({ origin }: Member): boolean {
    return origin === 'entry' && !this.#discovery.hasListed && this.#queryWorkers.length === 1;
  }

  #doubtAboutNodes({ kind }: ParseableNode): NodeProblems | undefined {
    if (kind !== 'ingest' || this.#hasQueryFlag) return this.#discovery.doubt;
    return { nodeProblem: NO_QUERY_NODE, objection: NO_QUERY_NODE };
  }

  get #hasQueryFlag(): boolean {
    return this.#entry !== undefined || this.#settings.queryNodes.length > 0;
  }

  #isReady({ node, state, problems }: NodeWorker): boolean {
    const hasListed = this.#discovery.hasTried || !this.#hasQueryFlag;
    const lacksNode = [...this.#members.values()].some(
      ({ origin, keeper }) => origin === 'surplus' && keeper.status().session !== 'RELEASED',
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
    if (doubt !== undefined) return doubt;
    if (this.#discovery.isStarting) return { objection: "the helper has not listed Parseable's nodes yet" };
    if (node.kind === 'standalone') return undefined;
    // The first report leaves before the keeper has seen what the cluster made of the session.
    return keeper.status().session === 'OPEN' ? undefined : { objection: 'the helper is starting' };
  }

  /** Every node that may have loaded a stream must have a session before any other node confirms that stream. */
  #confirmsUpTo(): number {
    return this.#hasSession('OPENING') ? 0 : this.#discovery.listedRevision;
  }

  /** A query node can answer, and still give no list in time. */
  #listProblemOf({ node }: NodeWorker): string | undefined {
    const { error, doubt, hasTried } = this.#discovery;
    if (error === undefined || doubt !== undefined || !hasTried || node !== this.#querier()) return undefined;
    return `${node.url}: gives no list of the nodes, and no purge can end without one: ${error}`;
  }

  #problemsOf(member: Member): NodeProblems {
    const own = member.worker.problems;
    const doubt = this.#doubtOf(member);
    if (own.nodeFault === 'AWAY' && this.#standsForAll(member))
      return { nodeProblem: own.nodeProblem, ...doubt };
    return {
      nodeFault: own.nodeFault,
      keepsNoData: member.worker.keepsNoData,
      // The gateway takes a version for an identification, so it must never be that of the address's previous occupant.
      nodeVersion: member.worker.identity?.version,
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
    this.#retentions?.onStep(step);
    if (step.kind === 'emptied') this.#discovery.refresh(step.revision);
    this.#each(({ worker }) => worker.onStep(step));
  }

  /** The node of `--discover` may be gone for good, and every query node has the same list. */
  #querier(): ParseableNode | undefined {
    const named = this.#queryWorkers.find(({ node }) => node.url === this.#settings.discover);
    if (named !== undefined && named.state !== 'DOWN') return named.node;
    return this.#queryWorkers.find(({ state }) => state !== 'DOWN')?.node ?? this.#entry;
  }

  /** Only a node of the same deployment can list the streams of its bucket. */
  #queryNodeBeside(node: ParseableNode): ParseableNode | undefined {
    const deploymentId = this.#members.get(node.url)?.worker.identity?.deploymentId;
    if (deploymentId === undefined) return undefined;
    return this.#queryWorkers.find(({ identity }) => identity?.deploymentId === deploymentId)?.node;
  }

  #deploymentIdsBeside(url: string): readonly string[] | undefined {
    const others = [...this.#members].flatMap(([each, { worker }]) => (each === url ? [] : worker));
    const ids = others.flatMap(({ deploymentId }) => deploymentId ?? []);
    return ids.length === 0 && others.some(({ state }) => state === 'UNKNOWN') ? undefined : ids;
  }

  #each(act: (member: Member) => void): void {
    for (const member of this.#members.values()) act(member);
  }
}
