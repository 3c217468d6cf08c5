/** The Parseable of a scene, with the helper. It has one stream, and its times are long enough for scenes that last minutes. */
import { HttpFailure } from '../../../src/addons/parseable/http-call.js';
import { CLOCK_ERROR_MAX_MS } from '../nemesis.js';
import { Helper, HELPER_HOST } from '../parseable/helper.js';
import { SimulatedHttp } from '../parseable/http.js';
import { Incarnations } from '../parseable/incarnations.js';
import { ParseableNode, type ParseableKind } from '../parseable/node.js';
import { findEvents } from '../parseable/visible-events.js';
import { ProcessScope } from '../process-scope.js';
import type { Stage } from './stage.js';

export const NAME = 'web';
const CALL_TIMEOUT_MS = 1_000;
const TIMES = {
  flushMs: 10_000,
  uploadMs: 5_000,
  orphanRetryMs: 50_000,
  cycleMaxMs: 5_000,
  uploadDeadlineMs: 8_000,
};

export interface SiteOptions {
  /** 0: a standalone node. */
  readonly ingestNodes: number;
  /** Default: 1. */
  readonly queryNodes?: number;
  /** The location that the nodes report, if it is not that of Sexton's store. */
  readonly store?: string | undefined;
  /** The helper is told only the first query node, with `--discover`. */
  readonly discovers?: boolean;
  readonly uploadDeadlineMs?: number;
  /** Called if the helper ends by itself. Default: the run fails. */
  readonly onHelperEnd?: (error: unknown) => void;
}

export class Site {
  readonly helper: Helper;
  /** The nodes that accept events. */
  readonly writers: readonly [ParseableNode, ...ParseableNode[]];
  readonly queryNodes: readonly ParseableNode[];
  readonly nodes: readonly ParseableNode[];
  readonly http: SimulatedHttp;
  readonly incarnations = new Incarnations();
  readonly #stage: Stage;
  readonly #options: SiteOptions;
  readonly #sender = { host: 'events-1', scope: new ProcessScope('events-1') };

  constructor(stage: Stage, options: SiteOptions) {
    const { scheduler, network } = stage;
    const { ingestNodes, queryNodes = 1 } = options;
    this.#options = options;
    this.#stage = stage;
    this.http = new SimulatedHttp({
      scheduler,
      network,
      nodeAt: (host) => this.nodes.find((node) => node.host === host),
      heldUntilAsked: () => undefined,
      deleteSent: () => undefined,
    });
    const several = (count: number, name: string, kind: ParseableKind): ParseableNode[] =>
      Array.from({ length: count }, (_, at) => this.#node(`${name}-${at + 1}`, kind));
    const [first = this.#node('parse-1', 'standalone'), ...others] = several(ingestNodes, 'parse', 'ingest');
    this.writers = [first, ...others];
    this.queryNodes = several(ingestNodes === 0 ? 0 : queryNodes, 'query', 'query');
    this.nodes = [...this.writers, ...this.queryNodes];
    this.helper = this.helperAt(HELPER_HOST);
  }

  helperAt(host: string): Helper {
    const stage = this.#stage;
    const { scheduler, random, trace, loop } = stage;
    const { discovers = false, uploadDeadlineMs = TIMES.uploadDeadlineMs } = this.#options;
    const discover = discovers ? this.queryNodes[0]?.url : undefined;
    const named = (kind: ParseableKind): string[] =>
      this.nodes.filter((node) => discover === undefined && node.kind === kind).map(({ url }) => url);
    return new Helper({
      host,
      plan: { times: { ...TIMES, uploadDeadlineMs }, sessionTtlMs: 60_000 },
      scheduler,
      random: random.fork(host),
      trace,
      endpoints: stage.endpoints,
      transport: (scope) => stage.transport(host, scope),
      http: this.http,
      ingestUrls: named('ingest'),
      queryUrls: named('query'),
      standaloneUrls: named('standalone'),
      discover,
      clockErrorMs: CLOCK_ERROR_MAX_MS,
      surprised: this.#options.onHelperEnd ?? ((error) => loop.surprised(error)),
    });
  }

  start(): void {
    for (const node of this.nodes) node.start();
    this.helper.start();
  }

  /** Sends one event to the node. Returns true if the node has accepted it. */
  async send({ url }: ParseableNode): Promise<boolean> {
    const request = { method: 'POST', path: '/api/v1/ingest', stream: NAME } as const;
    try {
      return (await this.http.call(this.#sender, url, request, CALL_TIMEOUT_MS)).status === 200;
    } catch (error) {
      if (error instanceof HttpFailure) return false;
      throw error;
    }
  }

  /** A client sends an event every few seconds, to any node. */
  async use(forMs: number): Promise<void> {
    const { scheduler, random } = this.#stage;
    const endMs = scheduler.nowMs + forMs;
    while (scheduler.nowMs < endMs) {
      await this.send(random.pick(this.writers));
      await this.#stage.wait(random.between(2_000, 8_000));
    }
  }

  /** True if a query finds every event that a node has accepted. */
  get findsAllEvents(): boolean {
    const { visible } = findEvents(this.#stage.bucket, NAME);
    return this.incarnations.events.every(({ id }) => visible.has(id));
  }

  #node(host: string, kind: ParseableKind): ParseableNode {
    const { scheduler, random, trace, bucket } = this.#stage;
    return new ParseableNode({
      host,
      kind,
      deletesInBackground: false,
      scheduler,
      random: random.fork(host),
      trace,
      bucket,
      store: this.#options.store,
      times: TIMES,
      incarnations: this.incarnations,
      clockErrorMs: CLOCK_ERROR_MAX_MS,
      registered: () => this.nodes,
      call: (url, request, scope) =>
        this.http.call({ host, scope }, url, request, CALL_TIMEOUT_MS).catch((error: unknown) => {
          if (error instanceof HttpFailure) return undefined;
          throw error;
        }),
    });
  }
}
