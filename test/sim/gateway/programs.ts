/**
 * The production code of the gateway without its sockets, and the production helper with `--follow-deletes`. The oracle sees
 * every change that they ask of the catalog.
 */
import type { SextonClient } from '../../../src/client/sexton-client.js';
import { BACKOFF } from '../../../src/addons/parseable/catalog-follower.js';
import { Caller } from '../../../src/addons/parseable/gateway/caller.js';
import type { CatalogClient } from '../../../src/addons/parseable/gateway/catalog-calls.js';
import { CatalogLink, gatewaySessions } from '../../../src/addons/parseable/gateway/catalog-link.js';
import { createStream } from '../../../src/addons/parseable/gateway/create-stream.js';
import { decide, type Decision } from '../../../src/addons/parseable/gateway/decide.js';
import { deleteStream } from '../../../src/addons/parseable/gateway/delete-stream.js';
import type { Arrival } from '../../../src/addons/parseable/gateway/late-events.js';
import { maySetRetention } from '../../../src/addons/parseable/gateway/retention.js';
import { routeOf } from '../../../src/addons/parseable/gateway/route.js';
import { senderOf } from '../../../src/addons/parseable/gateway/sender.js';
import { UpstreamPool } from '../../../src/addons/parseable/gateway/upstreams.js';
import type { StreamKey } from '../../../src/addons/parseable/stream-key.js';
import { ClientSessions } from '../../../src/addons/parseable/sync/client-sessions.js';
import { ParseableSync } from '../../../src/addons/parseable/sync/parseable-sync.js';
import type { Clock } from '../../../src/shared/clock.js';
import type { Logger } from '../../../src/shared/logger.js';
import { LIST_PATH } from '../parseable/node-process.js';
import type { Prng } from '../prng.js';
import type { EventOracle, View } from './event-oracle.js';
import type { GatewayOracle, Request } from './oracle.js';
import { EDITOR, NODE_URL, type GuardedParseable } from './parseable.js';
import type { GatewayPlan } from './plan.js';

export interface ProgramDeps {
  readonly host: string;
  readonly plan: GatewayPlan;
  readonly client: SextonClient;
  readonly parseable: GuardedParseable;
  readonly oracle: GatewayOracle;
  readonly eventOracle: EventOracle;
  readonly clock: Clock;
  readonly random: Prng;
  readonly logger: Logger;
}

const SESSION = { ttlMs: 30_000, uploadDeadlineMs: 1_000 };
const TIMEOUT_MS = 4_000;
export const STALE_AFTER_MS = 8_000;
const WRITE_TIMEOUT_MS = 2_500;
const BROKEN_WRITE_MS = 500;
const GATEWAY_SESSION = { ttlMs: 20_000, uploadDeadlineMs: WRITE_TIMEOUT_MS + BROKEN_WRITE_MS };

export class Gateway {
  readonly host: string;
  /** It has an explicit `--stale-after`. */
  readonly isStrict: boolean;
  /** The names for which it has acknowledged events. */
  readonly acknowledged = new Set<string>();
  readonly #deps: ProgramDeps;
  readonly #writeRandom: Prng;
  readonly #link: CatalogLink;
  readonly #caller: Caller;

  constructor(deps: ProgramDeps, isStrict: boolean) {
    this.host = deps.host;
    this.isStrict = isStrict;
    this.#deps = deps;
    this.#writeRandom = deps.random.fork('writes');
    const { host: nodeId, client, parseable } = deps;
    const limits = {
      staleAfterMs: STALE_AFTER_MS,
      brokenWriteMs: BROKEN_WRITE_MS,
      entriesMax: 100,
      namesMax: 100,
    };
    this.#link = new CatalogLink(
      { ...limits, nodeId, keepsActive: false, backoff: BACKOFF },
      { ...deps, ...gatewaySessions(client, GATEWAY_SESSION) },
    );
    const pool = new UpstreamPool([NODE_URL], '--node');
    this.#caller = new Caller({ ...deps, http: parseable.port(), pool, timeoutMs: TIMEOUT_MS });
  }

  get isStateKnown(): boolean {
    return this.#link.unknownBecause() === undefined;
  }

  run(): Promise<void> {
    return this.#link.run(new AbortController().signal);
  }

  /** Resolves to the kind of the outcome, or to the reason of a refusal. */
  async handle(request: Request): Promise<string> {
    const { method, name, below, path = `${LIST_PATH}/${name}${below}`, headers } = request;
    const { plan, eventOracle } = this.#deps;
    const route = routeOf({ method, target: path, headers });
    const rules = {
      unknownStreams: 'pass',
      refusesWhenStale: this.isStrict,
      trustsTenantHeader: plan.trustsTenantHeader,
    } as const;
    const decision = decide(route, this.#link.knowledge(), rules);
    if (decision.kind === 'forward') {
      if (method === 'POST') this.#forwardEvents(request, decision.counts);
      return 'forwarded';
    }
    if (decision.kind === 'recordEvents') {
      if (this.#deps.parseable.senderOf(headers) === undefined) return 'denied';
      const refusal = await this.#link.lateEvents.record(decision.stream, arrivalOf(request));
      return refusal?.reason ?? this.handle(request);
    }
    if (method === 'POST' && decision.kind === 'refuse')
      eventOracle.refuses(request, this.#view(), decision.refusal);
    const outcome = await this.#execute(request, decision);
    if ('refusal' in outcome) this.#deps.oracle.refuses(request, outcome.refusal.reason);
    if (outcome.kind === 'ready' || outcome.kind === 'allowed') this.#forward(request);
    return 'refusal' in outcome ? outcome.refusal.reason : outcome.kind;
  }

  #view(): View {
    const { host: nodeId, isStrict, isStateKnown } = this;
    return { revision: this.#link.states.revision, isStateKnown, isStrict, nodeId };
  }

  /** The node processes the events at the last moment, which may be after the connection has broken. */
  #forwardEvents(request: Request, streams: readonly StreamKey[]): void {
    const { eventOracle, parseable, clock } = this.#deps;
    const random = this.#writeRandom;
    const write = this.#link.begin(streams);
    if (write === undefined) throw new Error('writes to too many streams are in flight');
    const view = this.#view();
    const landed = eventOracle.forwards(request, view);
    const arrive = (): boolean => {
      landed();
      return parseable.receiveEvents(request.name, request.headers);
    };
    const isBroken = random.chance(0.2);
    clock.setTimer(random.between(1, random.pick([20, WRITE_TIMEOUT_MS])), () => {
      if (isBroken) clock.setTimer(BROKEN_WRITE_MS - 1, arrive);
      else if (arrive()) {
        for (const stream of streams) this.#link.lateEvents.accepted(stream, arrivalOf(request));
        eventOracle.acknowledges(request, view);
        this.acknowledged.add(request.name);
      }
      this.#link.end(write, isBroken ? 'broken' : 'answered');
    });
  }

  async #execute(request: Request, decision: Exclude<Decision, { kind: 'recordEvents' }>) {
    if (decision.kind === 'refuse') return decision;
    if (!('stream' in decision)) throw new Error(`a change of a stream is handled as '${decision.kind}'`);
    const { gracePeriodMs } = this.#deps.plan;
    const deps = {
      client: this.#observed(request),
      caller: this.#caller,
      gracePeriodMs,
      adoptTimeoutMs: TIMEOUT_MS,
    };
    const execute = { create: createStream, delete: deleteStream, retention: maySetRetention }[decision.kind];
    return execute(deps, decision.stream, request.headers, new AbortController().signal);
  }

  #forward(request: Request): void {
    const { parseable, oracle } = this.#deps;
    const user = parseable.userOf(request.headers);
    if (request.below !== '') oracle.forwardsRetention(request);
    else if (user?.isEditor === true) parseable.create(parseable.folderOf(user, request.name));
  }

  #observed(request: Request): CatalogClient {
    const { client, oracle } = this.#deps;
    return {
      storage: client.storage,
      getStream: (...args) => client.getStream(...args),
      listStreams: (...args) => client.listStreams(...args),
      listPurgesPage: (...args) => client.listPurgesPage(...args),
      createStream: (input, options) => {
        oracle.creates(request, input.prefix);
        return client.createStream(input, options);
      },
      adoptStream: (input, options) => {
        oracle.creates(request, input.prefix);
        return client.adoptStream(input, options);
      },
      deleteStream: (input, options) => {
        oracle.deletes(request, input.incarnation);
        return client.deleteStream(input, options);
      },
    };
  }
}

function arrivalOf({ headers, beganMs }: Request): Arrival {
  return { sender: () => senderOf(headers), beganMs };
}

/** With tenants, the helper serves that of {@link EDITOR}. */
export function followingHelper(deps: ProgramDeps): ParseableSync {
  const { plan, client, parseable, oracle, clock } = deps;
  let comparedMs = 0;
  const listing = (path: string): void => {
    if (path === LIST_PATH) comparedMs = clock.monotonicMs();
  };
  return new ParseableSync(
    {
      ingestNodes: [],
      queryNodes: [],
      standaloneNodes: [NODE_URL],
      discover: undefined,
      credentials: { username: EDITOR.name, password: 'secret' },
      deploymentId: undefined,
      tenant: plan.hasTenants ? EDITOR.tenant : undefined,
      uploadDeadlineMs: SESSION.uploadDeadlineMs,
      callTimeoutMs: TIMEOUT_MS,
      comparison: { compareEveryMs: 400, missingAfterMs: 800, adoptNew: false, followDeletes: true },
    },
    {
      ...deps,
      client: {
        guards: client.guards,
        storage: client.storage,
        watchStreams: (...args) => client.watchStreams(...args),
        leaderStatus: (...args) => client.leaderStatus(...args),
        listStreams: (...args) => client.listStreams(...args),
        listPurgesPage: (...args) => client.listPurgesPage(...args),
        getStream: (...args) => client.getStream(...args),
        adoptStream: (...args) => client.adoptStream(...args),
        auditStorage: (...args) => client.auditStorage(...args),
        deleteStream: (input, options) => {
          oracle.follows(input.incarnation, comparedMs);
          return client.deleteStream(input, options);
        },
      },
      sessions: new ClientSessions(client, SESSION),
      openHttp: () => parseable.port(listing),
    },
  );
}
