/** The Parseable of a scene, with the helper. It has one stream, and its times are long enough for scenes that last minutes. */
import { HttpFailure } from '../../../src/parseable/http-call.js';
import { CLOCK_ERROR_MAX_MS } from '../nemesis.js';
import { Helper, HELPER_HOST } from '../parseable/helper.js';
import { SimulatedHttp } from '../parseable/http.js';
import { Incarnations } from '../parseable/incarnations.js';
import { ParseableNode, urlOf, type ParseableKind } from '../parseable/node.js';
import { parseablePlanOf } from '../parseable/plan.js';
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

export class Site {
  readonly helper: Helper;
  /** The nodes that accept events. */
  readonly writers: readonly [ParseableNode, ...ParseableNode[]];
  readonly #stage: Stage;
  readonly #nodes: readonly ParseableNode[];
  readonly #http: SimulatedHttp;
  readonly #incarnations = new Incarnations();
  readonly #sender = { host: 'events-1', scope: new ProcessScope('events-1') };

  /** `store`: the location that the nodes report, if it is not that of Sexton's store. */
  constructor(stage: Stage, kind: 'standalone' | 'distributed', store?: string) {
    const { scheduler, network, random, trace, loop } = stage;
    this.#stage = stage;
    this.#http = new SimulatedHttp({
      scheduler,
      network,
      nodeAt: (host) => this.#nodes.find((node) => node.host === host),
      heldUntilAsked: () => undefined,
      deleteSent: () => undefined,
    });
    const isAlone = kind === 'standalone';
    const ingestUrls = isAlone ? [] : ['parse-1', 'parse-2'].map(urlOf);
    const node = (host: string, role: ParseableKind): ParseableNode =>
      this.#node(host, role, ingestUrls, store);
    this.writers = isAlone
      ? [node('parse-1', 'standalone')]
      : [node('parse-1', 'ingest'), node('parse-2', 'ingest')];
    this.#nodes = isAlone ? this.writers : [...this.writers, node('query-1', 'query')];
    this.helper = new Helper({
      plan: { ...parseablePlanOf(random.fork('plan')), times: TIMES, sessionTtlMs: 60_000 },
      scheduler,
      random: random.fork(HELPER_HOST),
      trace,
      endpoints: stage.endpoints,
      transport: (scope) => stage.transport(HELPER_HOST, scope),
      http: this.#http,
      ingestUrls,
      queryUrls: isAlone ? [] : [urlOf('query-1')],
      standaloneUrls: isAlone ? [urlOf('parse-1')] : [],
      clockErrorMs: CLOCK_ERROR_MAX_MS,
      surprised: (error) => loop.surprised(error),
    });
  }

  start(): void {
    for (const node of this.#nodes) node.start();
    this.helper.start();
  }

  /** Sends one event to the node. Returns true if the node has accepted it. */
  async send({ url }: ParseableNode): Promise<boolean> {
    const request = { method: 'POST', path: '/api/v1/ingest', stream: NAME } as const;
    try {
      return (await this.#http.call(this.#sender, url, request, CALL_TIMEOUT_MS)).status === 200;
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
    return this.#incarnations.events.every(({ id }) => visible.has(id));
  }

  #node(
    host: string,
    kind: ParseableKind,
    ingestUrls: readonly string[],
    store: string | undefined,
  ): ParseableNode {
    const { scheduler, random, trace, bucket } = this.#stage;
    return new ParseableNode({
      host,
      kind,
      deletesInBackground: false,
      scheduler,
      random: random.fork(host),
      trace,
      bucket,
      store,
      times: TIMES,
      incarnations: this.#incarnations,
      clockErrorMs: CLOCK_ERROR_MAX_MS,
      ingestUrls,
      call: (url, request, scope) =>
        this.#http.call({ host, scope }, url, request, CALL_TIMEOUT_MS).catch((error: unknown) => {
          if (error instanceof HttpFailure) return undefined;
          throw error;
        }),
    });
  }
}
