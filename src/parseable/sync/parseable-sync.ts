/**
 * The helper: follows the catalog, and makes every node of a Parseable deployment forget deleted streams. This file
 * only composes the parts. The decisions are in forget-plan.ts, forget-permission.ts and catalog-step.ts.
 *
 *   CatalogFollower --steps--> NodeWorker (one per node) --HTTP--> Parseable
 *                                   | drained
 *                              SessionKeeper (one per ingest node) --keep-alive--> Sexton's leader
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
import type { HttpPort } from '../http-call.js';
import { ParseableNode, type NodeKind } from '../parseable-node.js';
import { SessionKeeper, type SessionPort } from '../session-keeper.js';
import { StoreCheck } from '../store-check.js';
import { Discovery } from './discovery.js';
import { ForgetPermission, queryWindowEndMs } from './forget-permission.js';
import type { Requirement } from './forget-plan.js';
import { NodeWorker } from './node-worker.js';
import {
  resolveSettings,
  DISCOVERY_INTERVAL_MS,
  NODES_MAX,
  TOMBSTONES_MAX,
  type ParseableSyncSettings,
} from './options.js';
import { ReceiptAmender, type AmenderClient } from './receipt-amender.js';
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
  readonly kind: NodeKind;
  /** It has received a complete listing, or is receiving one. */
  isListed: boolean;
  /** This node's plan has received everything up to this revision. A node that was added later has received less. */
  viewRevision: number;
  readonly worker: NodeWorker;
  /** Undefined for query nodes: they upload nothing of a stream, and no purge waits for them. */
  readonly keeper: SessionKeeper | undefined;
}

export class ParseableSync {
  readonly #settings: ParseableSyncSettings;
  readonly #deps: ParseableSyncDeps;
  readonly #members = new Map<string, Member>();
  readonly #queryWorkers: NodeWorker[] = [];
  readonly #stores: StoreCheck;
  readonly #follower: CatalogFollower;
  readonly #amender: ReceiptAmender;
  readonly #discovery: Discovery | undefined;
  readonly #comparison: CatalogComparison | undefined;
  #revision: number | undefined;
  #start: ((member: Member) => void) | undefined;

  /** Throws INVALID_ARGUMENT that names the flag. */
  constructor(settings: ParseableSyncSettings, deps: ParseableSyncDeps) {
    this.#settings = resolveSettings(settings);
    this.#deps = deps;
    const { client, clock, random, logger } = deps;
    this.#stores = new StoreCheck(settings.sameStores ?? [], deps);
    this.#amender = new ReceiptAmender({ client, clock, random, logger, backoff: BACKOFF });
    this.#follower = new CatalogFollower(
      { client, clock, random, logger, backoff: BACKOFF },
      {
        onItem: (item) => this.#onItem(item),
        wantsListing: () =>
          [...this.#members.values()].some(({ isListed, worker }) => !isListed || worker.wantsListing),
      },
    );
    const { discover, ingestNodes, queryNodes, standaloneNodes, comparison } = this.#settings;
    if (comparison !== undefined) {
      const workers = () => Array.from(this.#members.values(), ({ worker }) => worker);
      const catalogError = () => this.#follower.error;
      this.#comparison = new CatalogComparison(comparison, { ...deps, workers, catalogError });
    }
    if (discover !== undefined) {
      this.#discovery = new Discovery({
        querier: new ParseableNode(discover, 'query', this.#settings, deps.openHttp()),
        clock,
        logger,
        intervalMs: DISCOVERY_INTERVAL_MS,
        onNode: (url, kind) => this.#add(url, kind),
      });
    }
    for (const url of ingestNodes) this.#add(url, 'ingest');
    for (const url of queryNodes) this.#add(url, 'query');
    for (const url of standaloneNodes) this.#add(url, 'standalone');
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
      if (keeper !== undefined) begin(keeper.run(scope.signal));
    };
    this.#each(this.#start);
    if (this.#discovery !== undefined) begin(this.#discovery.run(scope.signal));
    if (this.#comparison !== undefined) begin(this.#comparison.run(scope.signal));
    begin(this.#amender.run(scope.signal));
    begin(this.#follower.run(scope.signal));
    // The list grows while it is awaited: nodes that are discovered later stop with the same signal.
    for (let at = 0; at < running.length; at++) await running[at];
    forget();
    if (failure !== undefined) throw failure.error;
  }

  status(): SyncStatus {
    const nodes = [...this.#members.values()].map(({ worker, keeper }): NodeStatus => {
      const session = keeper?.status() ?? { session: 'NONE', sessionId: undefined, drainedRevision: 0 };
      return { ...worker.status(), ...session, sessionId: session.sessionId ?? '' };
    });
    return {
      revision: this.#revision,
      catalogError: this.#follower.error ?? '',
      discoveryError: this.#discovery?.error ?? '',
      nodes,
      comparison: this.#comparison?.status(),
    };
  }

  #add(url: string, kind: NodeKind): void {
    const { client, clock, random, logger, sessions, openHttp } = this.#deps;
    if (this.#members.has(url)) return;
    if (this.#members.size >= NODES_MAX) {
      throw new SextonError('INVALID_ARGUMENT', `the deployment has more than ${NODES_MAX} nodes`);
    }
    const { uploadDeadlineMs, callTimeoutMs } = this.#settings;
    const node = new ParseableNode(url, kind, this.#settings, openHttp());
    const queryNode = (): ParseableNode | undefined => this.#queryNodeBeside(node);
    const amender = this.#amender;
    const permission = new ForgetPermission({ node, client, clock, callTimeoutMs, queryNode, amender });
    const worker: NodeWorker = new NodeWorker(
      {
        node,
        stores: this.#stores,
        clock,
        random,
        logger,
        permission: (...args) => permission.obtain(...args),
        onChange: () =>
          keeper === undefined ? this.#each((each) => each.keeper?.notify()) : keeper.notify(),
        onMissed: (tombstone) => {
          if (kind === 'query') amender.queryNodeMissed(url, tombstone);
        },
      },
      { uploadDeadlineMs, backoff: BACKOFF, tombstonesMax: TOMBSTONES_MAX },
    );
    const keeper: SessionKeeper | undefined =
      kind === 'query'
        ? undefined
        : new SessionKeeper({
            nodeId: url,
            port: sessions,
            clock,
            random,
            logger,
            backoff: BACKOFF,
            report: (reported) =>
              member.viewRevision === 0 ? undefined : worker.report(member.viewRevision, reported),
            hasAnsweredSince: (sinceMs) => worker.hasAnsweredSince(sinceMs),
            isNodeDown: () => worker.state === 'DOWN' && !worker.usesOtherStore,
            problems: () => this.#problemsOf(worker),
          });
    const member: Member = { kind, isListed: false, viewRevision: 0, worker, keeper };
    this.#members.set(url, member);
    if (kind === 'query') this.#queryWorkers.push(worker);
    this.#start?.(member);
  }

  /** Query nodes have no sessions, so every session reports for them too. One query node that works is enough. */
  #problemsOf(worker: NodeWorker): NodeProblems {
    const objecting = this.#queryWorkers.find(({ objection }) => objection !== undefined);
    const failing = this.#queryWorkers.every(({ state }) => state === 'DOWN')
      ? this.#queryWorkers[0]
      : objecting;
    return {
      nodeProblem: worker.problem ?? failing?.problem ?? this.#comparison?.nodeProblem,
      objection: worker.objection ?? objecting?.objection,
    };
  }

  #onItem(item: Timed<WatchItem>): void {
    switch (item.kind) {
      case 'progress':
        this.#onRevision(item.revision);
        return;
      case 'event':
        this.#onStep(stepOf(item.stream, item), item.clusterTimeMs);
        return;
      case 'snapshot':
        if (item.first) this.#beginListing();
        for (const stream of item.streams) this.#onStep(stepOf(stream), item.clusterTimeMs);
        if (!item.last) return;
        this.#comparison?.diff.endListing();
        this.#each(({ worker }) => worker.endListing());
        this.#onRevision(item.revision);
    }
  }

  #beginListing(): void {
    this.#comparison?.diff.beginListing();
    this.#each((member) => {
      member.isListed = true;
      member.worker.beginListing();
    });
  }

  #onRevision(revision: number): void {
    this.#revision = revision;
    this.#each((member) => {
      if (!member.isListed) return;
      member.viewRevision = revision;
      member.keeper?.notify();
    });
  }

  #onStep(step: CatalogStep | undefined, clusterTimeMs: number | undefined): void {
    if (step === undefined) return;
    this.#comparison?.diff.onStep(step);
    this.#each((member) => this.#plan(member, step, clusterTimeMs));
  }

  #plan({ kind, worker }: Member, step: CatalogStep, clusterTimeMs: number | undefined): void {
    switch (step.kind) {
      case 'owned':
      case 'purging':
        worker.release(step.prefix);
        return;
      case 'draining':
        // Purges wait for the nodes that accept events.
        if (kind === 'query') worker.release(step.tombstone.prefix);
        else worker.require(step.tombstone, { kind: 'drain' });
        return;
      case 'purged':
        // An ingest node loads the stream again if it restarts after its drain. Any node may have missed the drain while the helper
        // was away. A standalone node is only checked, because its delete destroys data.
        worker.require(
          step.tombstone,
          kind === 'standalone'
            ? { kind: 'stale' }
            : this.#requirementUntil(step.reusableAfterMs, clusterTimeMs),
        );
        return;
      case 'stale':
        worker.require(step.tombstone, { kind: 'stale' });
        return;
      case 'gone':
        worker.release(step.prefix, step.incarnation);
    }
  }

  /** An estimate, because the delay of the watch message is unknown. ForgetPermission decides before each request. */
  #requirementUntil(reusableAfterMs: number, clusterTimeMs: number | undefined): Requirement {
    const nowMs = this.#deps.clock.monotonicMs();
    const { callTimeoutMs } = this.#settings;
    const expiresMs = queryWindowEndMs({
      nowMs,
      clusterTimeMs,
      reportAgeMs: 0,
      reusableAfterMs,
      callTimeoutMs,
    });
    return expiresMs > nowMs ? { kind: 'window', expiresMs } : { kind: 'stale' };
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
