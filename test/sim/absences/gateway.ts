/** The production code of the gateway without its sockets, in front of the simulated nodes. */
import { BACKOFF } from '../../../src/addons/parseable/catalog-follower.js';
import { Caller } from '../../../src/addons/parseable/gateway/caller.js';
import { CatalogLink, gatewaySessions } from '../../../src/addons/parseable/gateway/catalog-link.js';
import { createStream, type CreateStreamDeps } from '../../../src/addons/parseable/gateway/create-stream.js';
import { decide } from '../../../src/addons/parseable/gateway/decide.js';
import { catalogReleases, ReleasedNodes } from '../../../src/addons/parseable/gateway/released-nodes.js';
import { UpstreamPool } from '../../../src/addons/parseable/gateway/upstreams.js';
import { HttpFailure, type HttpAnswer } from '../../../src/addons/parseable/http-call.js';
import type { ParseableNode } from '../parseable/node.js';
import { ProcessScope } from '../process-scope.js';
import { NAME, type Site } from '../scenes/site.js';
import type { Stage } from '../scenes/stage.js';

export const GATEWAY_HOST = 'gateway-1';
const STREAM = { tenant: '', name: NAME };
const TIMEOUT_MS = 2_000;
const LIMITS = { staleAfterMs: 30_000, brokenWriteMs: 1_000, entriesMax: 100, namesMax: 100 };
const SESSION = { ttlMs: 60_000, uploadDeadlineMs: TIMEOUT_MS + LIMITS.brokenWriteMs };
/** A gateway that passes events without the catalog is an exception to the promise. */
const RULES = { unknownStreams: 'pass', refusesWhenStale: true, trustsTenantHeader: false } as const;

export class Gateway {
  readonly #site: Site;
  readonly #clock: Stage['clock'];
  readonly #link: CatalogLink;
  readonly #pool: UpstreamPool;
  readonly #releases: ReleasedNodes;
  readonly #createDeps: CreateStreamDeps;
  readonly #process = { host: GATEWAY_HOST, scope: new ProcessScope(GATEWAY_HOST) };

  constructor(stage: Stage, site: Site) {
    this.#site = site;
    this.#clock = stage.clock;
    const client = stage.clientAt(GATEWAY_HOST);
    const deps = {
      client,
      clock: stage.clock,
      random: stage.random.fork('link'),
      logger: stage.trace.logger(GATEWAY_HOST),
    };
    this.#link = new CatalogLink(
      { ...LIMITS, nodeId: GATEWAY_HOST, keepsActive: false, backoff: BACKOFF },
      { ...deps, ...gatewaySessions(client, SESSION) },
    );
    const urls = site.nodes.map(({ url }) => url);
    this.#pool = new UpstreamPool(urls, '--node');
    const pool = new UpstreamPool([(site.queryNodes[0] ?? site.writers[0]).url], '--query-node');
    this.#releases = new ReleasedNodes(
      { ingest: this.#pool, query: pool },
      { ...deps, ...catalogReleases(client), lookUp: (host) => Promise.resolve([host]) },
    );
    const caller = new Caller({ ...deps, http: site.http.port(this.#process), pool, timeoutMs: TIMEOUT_MS });
    this.#createDeps = { client, caller, adoptTimeoutMs: TIMEOUT_MS };
  }

  async run(): Promise<void> {
    const { signal } = new AbortController();
    await Promise.all([this.#link.run(signal), this.#releases.run(signal)]);
  }

  /** Whether the gateway would choose this node if it could reach no other. */
  uses({ url }: ParseableNode): boolean {
    const others = this.#pool.upstreams.filter((each) => each.url !== url);
    return this.#pool.next(0, others) !== undefined;
  }

  /** Returns true if the stream is ACTIVE now. The simulated nodes create it with its first event. */
  async create(): Promise<boolean> {
    return (await createStream(this.#createDeps, STREAM, {}, new AbortController().signal)).kind === 'ready';
  }

  /** Whether the gateway answers a read of the stream's details itself, as it does for a deleted stream. */
  hidesStream(): boolean {
    const route = { kind: 'detail', stream: STREAM, writes: false } as const;
    return decide(route, this.#link.knowledge(), RULES).kind === 'refuse';
  }

  /** Returns the id of the event if the gateway acknowledges it. */
  async send(node: ParseableNode): Promise<number | undefined> {
    const decision = decide({ kind: 'events', streams: [STREAM] }, this.#link.knowledge(), RULES);
    const arrival = { sender: () => 'a client', beganMs: this.#clock.monotonicMs() };
    if (decision.kind === 'recordEvents')
      return (await this.#link.lateEvents.record(STREAM, arrival)) === undefined
        ? this.send(node)
        : undefined;
    if (decision.kind !== 'forward' || !this.uses(node)) return undefined;
    const write = this.#link.begin(decision.counts)!;
    const answer = await this.#post(node, '/api/v1/ingest');
    if (answer?.status === 200) this.#link.lateEvents.accepted(STREAM, arrival);
    this.#link.end(write, answer === undefined ? 'broken' : 'answered');
    return answer?.status === 200 ? Number(answer.body) : undefined;
  }

  /** A query passes in every state, as one does that bypasses the gateway. Returns true if the node knows the stream. */
  async query(node: ParseableNode): Promise<boolean> {
    return this.uses(node) && (await this.#post(node, '/api/v1/query'))?.status === 200;
  }

  async #post({ url }: ParseableNode, path: string): Promise<HttpAnswer | undefined> {
    try {
      return await this.#site.http.call(
        this.#process,
        url,
        { method: 'POST', path, stream: NAME },
        TIMEOUT_MS,
      );
    } catch (error) {
      if (error instanceof HttpFailure) return undefined;
      throw error;
    }
  }
}
