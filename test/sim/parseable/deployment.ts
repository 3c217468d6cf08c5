/**
 * A Parseable deployment beside the cluster: ingest nodes and a query node, or a single process for both; clients that send
 * events and queries; the helper; and the faults that affect them.
 */
import type { CatalogReader, StreamRecord } from '../../../src/service/catalog/types.js';
import type { SextonClient } from '../../../src/client/sexton-client.js';
import { HttpFailure } from '../../../src/addons/parseable/http-call.js';
import type { SimulatedClientTransport } from '../client-transport.js';
import type { Committed } from '../committed-log.js';
import type { Network } from '../network.js';
import type { DeleteRecord, Removed, SimulatedBucket } from '../object-store.js';
import type { Prng } from '../prng.js';
import type { ProcessScope } from '../process-scope.js';
import type { Scheduler } from '../scheduler.js';
import type { Trace } from '../trace.js';
import type { Violation } from '../violation.js';
import { AftermathOracle } from './aftermath-oracle.js';
import { Caretaker, CARETAKER } from './caretaker.js';
import { DrainFaults } from './drain-faults.js';
import { EventClient } from './event-client.js';
import { ForgetOracle } from './forget-oracle.js';
import { GuardFaults } from './guard-faults.js';
import { Helper, HELPER_HOST } from './helper.js';
import { SimulatedHttp } from './http.js';
import { Incarnations } from './incarnations.js';
import { createdMsOf } from './ingest-process.js';
import { ParseableNode, urlOf, type ParseableKind } from './node.js';
import { judgeOperatorStep } from './operator-oracle.js';
import { ParseableOracle } from './oracle.js';
import type { ParseableFault, ParseablePlan } from './plan.js';
import { QuietNodes } from './quiet-nodes.js';

export interface DeploymentDeps {
  readonly plan: ParseablePlan;
  readonly names: readonly string[];
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly trace: Trace;
  readonly network: Network;
  readonly bucket: SimulatedBucket;
  readonly endpoints: readonly string[];
  readonly transport: (host: string, scope: ProcessScope) => SimulatedClientTransport;
  readonly clockErrorMs: number;
  /** The bucket supports If-Match on deletes. */
  readonly isConditional: boolean;
  readonly client: SextonClient;
  readonly catalog: CatalogReader;
  readonly streams: () => readonly StreamRecord[];
  /** Called before an adoption is requested. */
  readonly adopting: (name: string) => void;
  readonly violated: (violation: Violation) => void;
  readonly surprised: (error: unknown) => void;
}

/** Timeout for calls between nodes. */
const CALL_TIMEOUT_MS = 1_000;
/** After the heal, the operator checks for waiting streams in this interval. */
const AFTER_HEAL_MS = 2_000;

export class Deployment {
  readonly #deps: DeploymentDeps;
  readonly #http: SimulatedHttp;
  readonly #incarnations = new Incarnations();
  readonly #nodes: readonly ParseableNode[];
  readonly #helper: Helper;
  readonly #undo = new Set<() => void>();
  readonly #faults: Partial<Record<ParseableFault, number>> = {};
  readonly #caretaker: Caretaker;
  readonly oracle: ParseableOracle;
  readonly #quietNodes: QuietNodes;
  readonly #forgets: ForgetOracle;
  readonly #guardFaults: GuardFaults;
  readonly #drainFaults: DrainFaults;
  readonly #aftermath: AftermathOracle;
  readonly #clients: EventClient[] = [];
  readonly #stubborn: EventClient[] = [];
  #running: readonly Promise<void>[] = [];
  #active = false;

  constructor(deps: DeploymentDeps) {
    this.#deps = deps;
    const { plan, scheduler, random, trace, network, bucket, names, clockErrorMs } = deps;
    this.#http = new SimulatedHttp({
      scheduler,
      network,
      nodeAt: (host) => this.#nodes.find((node) => node.host === host),
      heldUntilAsked: (host, name) => this.#quietNodes.heldUntilAsked(host, name),
      deleteSent: (...args) => this.#forgets.deleteSent(...args),
    });
    this.#forgets = new ForgetOracle({ nowMs: () => scheduler.nowMs, violated: deps.violated });
    this.#quietNodes = new QuietNodes({
      uploadDeadlineMs: plan.times.uploadDeadlineMs,
      nowMs: () => scheduler.nowMs,
      violated: deps.violated,
    });
    const node = (host: string, kind: ParseableKind): ParseableNode =>
      new ParseableNode({
        host,
        kind,
        deletesInBackground: plan.deletesInBackground,
        hasHotTier: plan.hasHotTier,
        scheduler,
        random: random.fork(host),
        trace,
        bucket,
        times: plan.times,
        incarnations: this.#incarnations,
        clockErrorMs,
        registered: () => this.#nodes,
        call: (url, request, scope) =>
          this.#http.call({ host, scope }, url, request, CALL_TIMEOUT_MS).catch((error: unknown) => {
            if (error instanceof HttpFailure) return undefined;
            throw error;
          }),
      });
    this.#nodes =
      plan.ingestNodes === 0
        ? [node('parse-1', 'standalone')]
        : [...this.#ingestHosts.map((host) => node(host, 'ingest')), node('query-1', 'query')];
    this.oracle = new ParseableOracle({
      bucket,
      incarnations: this.#incarnations,
      names,
      isConditional: deps.isConditional,
      isNode: (label) => this.has(label),
      uploadDeadlineMs: plan.times.uploadDeadlineMs,
      nowMs: () => scheduler.nowMs,
      violated: deps.violated,
    });
    this.#caretaker = new Caretaker({
      client: deps.client,
      streams: deps.streams,
      metadataBelow: (prefix) => this.oracle.metadataBelow(prefix),
      heldCreatedMs: (name) => this.#nodes.flatMap((each) => each.entryOf(name) ?? []).map(createdMsOf),
      nodes: this.#nodes,
      hasMissed: (...args) => this.#aftermath.hasMissed(...args),
      hasSpared: ({ name, incarnation }) =>
        this.#incarnations
          .owners(name)
          .some((each) => each.incarnation === incarnation && each.spared.size > 0),
      isHealed: () => !this.#active,
      adopting: deps.adopting,
      stepsIn: (stream, step) =>
        judgeOperatorStep(
          { ...deps, incarnations: this.#incarnations, nodeHosts: this.#nodes.map(({ host }) => host) },
          stream,
          step,
        ),
      bucket,
      scheduler,
      trace,
    });
    this.#helper = new Helper({
      host: HELPER_HOST,
      plan,
      scheduler,
      random: random.fork(HELPER_HOST),
      trace,
      endpoints: deps.endpoints,
      transport: (scope) => deps.transport(HELPER_HOST, scope),
      http: this.#http,
      ingestUrls: this.#ingestUrls,
      queryUrls: plan.ingestNodes === 0 ? [] : this.#queryUrls,
      standaloneUrls: plan.ingestNodes === 0 ? this.#queryUrls : [],
      clockErrorMs,
      surprised: deps.surprised,
    });
    this.#guardFaults = new GuardFaults({
      ...deps,
      kinds: plan.guardFaults,
      random: random.fork('guards'),
      isClusterPaused: () => this.#forgets.isClusterPaused,
      nodes: this.#nodes,
      helper: this.#helper,
    });
    const incarnations = this.#incarnations;
    const ingestNodes = this.#nodes.filter(({ kind }) => kind === 'ingest');
    this.#drainFaults = new DrainFaults({
      ...deps,
      random: random.fork('drains'),
      ingestNodes,
      incarnations,
    });
    this.#aftermath = new AftermathOracle({
      ...deps,
      nodes: this.#nodes,
      isAway: (each) => this.#drainFaults.isAway(each),
      incarnations,
      nowMs: () => scheduler.nowMs,
    });
  }

  /** Called for each committed entry. `isClusterPaused`: after it. */
  committed(made: Committed, isClusterPaused: boolean): void {
    this.#quietNodes.committed(made);
    this.#forgets.committed(made, isClusterPaused);
    if (made.after !== undefined) this.oracle.committed(made.after);
    this.#aftermath.committed(made);
    this.#drainFaults.committed(made);
  }

  uploadApplied(key: string): void {
    this.oracle.uploadApplied(key);
    this.#aftermath.uploadApplied(key);
  }

  deleteApplied(request: DeleteRecord, removed: readonly Removed[]): void {
    this.oracle.deleteApplied(request, removed);
    const node = this.#nodes.find(({ host }) => host === request.label);
    if (node !== undefined) for (const { key } of removed) this.#aftermath.removedByNode(node, key);
  }

  /** All hosts of the deployment on the network. */
  get hosts(): readonly string[] {
    return [...this.#nodes.map(({ host }) => host), HELPER_HOST];
  }

  /** True for the deployment's nodes and its operator. Their deletes are not made by Sexton. */
  has(label: string): boolean {
    return label === CARETAKER || this.#nodes.some(({ host }) => host === label);
  }

  /** Starts the nodes, the helper, the clients and the faults. */
  begin(course: string): void {
    const { plan, names, surprised } = this.#deps;
    this.#active = true;
    this.#aftermath.healedMs = Infinity;
    for (const node of this.#nodes) node.start();
    this.#helper.start();
    if (plan.caretakerEveryMs > 0) this.#caretaker.start(plan.caretakerEveryMs);
    this.#nextFault();
    this.#guardFaults.run(() => this.#active).catch(surprised);
    this.#clients.length = 0;
    this.#stubborn.length = 0;
    for (let at = 0; at < plan.eventClients; at++) {
      const isStubborn = at < plan.stubborn;
      const client = this.#eventClient(`events-${at + 1}`, course, isStubborn ? this.stubbornNames : names);
      (isStubborn ? this.#stubborn : this.#clients).push(client);
    }
    if (plan.queryEveryMs > 0 && plan.ingestNodes > 0) this.#clients.push(this.#queryClient(course));
    this.#running = [...this.#clients, ...this.#stubborn].map((client) => client.run());
    for (const each of this.#running) each.catch(surprised);
  }

  /** Names to which clients send until {@link stop}. */
  get stubbornNames(): readonly string[] {
    return this.#deps.plan.stubborn === 0 ? [] : this.#deps.names.slice(0, 1);
  }

  /** Resolves when no client sends any more. */
  async stop(): Promise<void> {
    for (const client of [...this.#clients, ...this.#stubborn]) client.stop();
    await Promise.all(this.#running);
  }

  /** Ends all faults, and stops all clients except the stubborn ones. */
  heal(): void {
    this.#active = false;
    this.#aftermath.healedMs = this.#deps.scheduler.nowMs;
    this.#caretaker.start(AFTER_HEAL_MS);
    for (const client of this.#clients) client.stop();
    for (const end of [...this.#undo]) end();
  }

  /** True if metadata below the prefix belongs to an incarnation that must not be deleted. */
  isHeld(prefix: string): boolean {
    return this.oracle.metadataBelow(prefix).living.length > 0;
  }

  /** True if every node is up and has uploaded all events that a query must find. */
  get isQuiet(): boolean {
    return this.#nodes.every((node) => {
      if (!node.isUp) return false;
      for (const { incarnation } of node.staging.pending())
        if (
          incarnation !== undefined &&
          this.#incarnations.killer(incarnation) === undefined &&
          !this.#incarnations.isExposed(incarnation)
        )
          return false;
      return true;
    });
  }

  /** The number of faults, and of incarnations that were exposed to a known gap. */
  get counts(): Readonly<Record<string, number>> {
    const { asked, deleted } = this.#incarnations.exposures;
    return {
      ...this.#faults,
      ...this.#guardFaults.counts,
      ...this.#drainFaults.counts,
      ...this.#caretaker.counts,
      'events acknowledged': this.#incarnations.events.length,
      'exposed: began since the helper looked': asked,
      'exposed: began since the purger looked': deleted,
    };
  }

  get #ingestHosts(): readonly string[] {
    return Array.from({ length: this.#deps.plan.ingestNodes }, (_, at) => `parse-${at + 1}`);
  }

  get #ingestUrls(): readonly string[] {
    return this.#ingestHosts.map(urlOf);
  }

  get #queryUrls(): readonly string[] {
    return [urlOf(this.#deps.plan.ingestNodes === 0 ? 'parse-1' : 'query-1')];
  }

  #queryClient(course: string): EventClient {
    const { plan, scheduler, random, names } = this.#deps;
    return new EventClient({
      host: 'queries-1',
      http: this.#http,
      scheduler,
      random: random.fork(`queries-1${course}`),
      urls: this.#queryUrls,
      path: '/api/v1/query',
      names,
      everyMs: plan.queryEveryMs,
    });
  }

  #eventClient(host: string, course: string, names: readonly string[]): EventClient {
    const { plan, scheduler, random } = this.#deps;
    return new EventClient({
      host,
      http: this.#http,
      scheduler,
      random: random.fork(host + course),
      urls: plan.ingestNodes === 0 ? this.#queryUrls : this.#ingestUrls,
      path: '/api/v1/ingest',
      names,
      everyMs: plan.eventEveryMs,
    });
  }

  #nextFault(): void {
    const { plan, scheduler, random } = this.#deps;
    if (plan.faults.length === 0) return;
    scheduler.after(2 * plan.faultEveryMs * random.next(), () => {
      if (!this.#active) return;
      const kind = random.pick(plan.faults);
      this.#faults[kind] = (this.#faults[kind] ?? 0) + 1;
      this.#act(kind);
      this.#nextFault();
    });
  }

  #act(kind: ParseableFault): void {
    const { random, network, trace } = this.#deps;
    const node = random.pick(this.#nodes);
    switch (kind) {
      case 'crash':
        node.kill();
        this.#for(random.between(10, 4_000), () => {
          if (!this.#drainFaults.isAway(node)) node.start();
        });
        return;
      case 'pause':
        node.pause();
        this.#for(random.between(50, 4_000), () => node.resume());
        return;
      case 'cut off': {
        // The node still reaches the bucket, and clients still reach the node.
        const others = [...this.#nodes.map(({ host }) => host), HELPER_HOST].filter(
          (host) => host !== node.host,
        );
        trace.write('nemesis', () => `${node.host} is cut off from ${others.join(' ')}`);
        for (const other of others) {
          network.cut(other, node.host);
          network.cut(node.host, other);
        }
        this.#for(random.between(500, 8_000), () => {
          for (const other of others) {
            network.mend(other, node.host);
            network.mend(node.host, other);
          }
        });
        return;
      }
      case 'helper crash':
        this.#helper.kill();
        this.#for(random.between(10, 6_000), () => this.#helper.start());
        return;
      case 'helper pause':
        this.#helper.pause();
        this.#for(random.between(50, 6_000), () => this.#helper.resume());
    }
  }

  #for(forMs: number, end: () => void): void {
    const once = (): void => {
      if (this.#undo.delete(once)) end();
    };
    this.#undo.add(once);
    this.#deps.scheduler.after(forMs, once);
  }
}
