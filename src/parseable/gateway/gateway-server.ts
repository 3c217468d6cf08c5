/**
 * The HTTP listener: routes each request, decides on it and executes the decision. The decisions are in route.ts and
 * decide.ts. The slow parts are in forward.ts, delete-stream.ts and create-stream.ts.
 *
 * A stop closes the port, and serves the open connections until their last request is answered (client-connections.ts).
 */
import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { Clock } from '../../shared/clock.js';
import { bindError } from '../../shared/bind-error.js';
import type { Logger } from '../../shared/logger.js';
import { afterDeleteLines } from '../field-statistics.js';
import { nameOf, type StreamKey } from '../stream-key.js';
import { Answers } from './answers.js';
import type { Forwarded } from './attempt.js';
import type { Declined } from './caller.js';
import type { CatalogLink } from './catalog-link.js';
import { ClientConnections } from './client-connections.js';
import { closePort } from './close-port.js';
import { createStream, type CreateStreamDeps } from './create-stream.js';
import type { CrossOrigin } from './cross-origin.js';
import { decide, notReadyBecause, type Decision } from './decide.js';
import { deleteStream, type DeleteStreamDeps } from './delete-stream.js';
import { Forwarder } from './forward.js';
import type { GatewayMetrics } from './gateway-metrics.js';
import { addForwarded, headWithoutOffer, isWebSocket, normalizeHead, removeHopByHop } from './headers.js';
import { withoutDead, type StreamList } from './list-filter.js';
import {
  parseListen,
  LIST_BYTES_MAX,
  OWN_CHANGE_WAIT_MS,
  type GatewaySettings,
  type Pools,
} from './options.js';
import type { Refusal, RefusalReason } from './refusal.js';
import { maySetRetention } from './retention.js';
import { routeOf, type Route } from './route.js';

export interface GatewayServerDeps {
  readonly settings: GatewaySettings;
  readonly pools: Pools;
  readonly link: CatalogLink;
  readonly deletes: DeleteStreamDeps;
  readonly creates: CreateStreamDeps;
  readonly crossOrigin: CrossOrigin;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** One request and its answer. */
interface Exchange {
  readonly req: IncomingMessage;
  readonly res: ServerResponse;
  readonly route: Route;
  readonly expectsContinue: boolean;
}

const CREATE_ANSWER_BYTES_MAX = 1_048_576;
const HEADERS_TIMEOUT_MS = 30_000;
/** Longer than the timeout of common load balancers. They must close first. */
const KEEP_ALIVE_MS = 65_000;

export class GatewayServer {
  readonly #deps: GatewayServerDeps;
  readonly #forwarder: Forwarder;
  readonly #answers: Answers;
  readonly #server: Server;
  readonly #connections: ClientConnections;
  #inFlight = 0;
  #isStopping = false;

  constructor(deps: GatewayServerDeps) {
    this.#deps = deps;
    const { settings, clock, metrics, logger } = deps;
    const { connectTimeoutMs, idleTimeoutMs } = settings;
    this.#answers = new Answers(metrics, deps.crossOrigin);
    this.#connections = new ClientConnections(clock);
    this.#forwarder = new Forwarder({
      clock,
      connectTimeoutMs,
      idleTimeoutMs,
      onUnreachable: (node) => metrics.unreachable(node),
      onFailure: (node, problem) =>
        logger.warn({ event: 'parseable.node_down', node, problem }, 'node did not answer'),
    });
    const options: ServerOptions & { readonly shouldUpgradeCallback: typeof isWebSocket } = {
      shouldUpgradeCallback: isWebSocket,
      maxHeaderSize: settings.headerBytesMax,
      headersTimeout: HEADERS_TIMEOUT_MS,
      // An upload may last as long as data flows. The idle timeout cuts it otherwise.
      requestTimeout: 0,
      keepAliveTimeout: KEEP_ALIVE_MS,
      keepAlive: true,
      noDelay: true,
    };
    this.#server = createServer(options);
    this.#server.timeout = idleTimeoutMs + HEADERS_TIMEOUT_MS;
    this.#server.maxConnections = settings.requestsMax * 2;
    this.#server.on('connection', (socket: Socket) => this.#connections.add(socket));
    this.#server.on('request', (req: IncomingMessage, res: ServerResponse) => this.#take(req, res, false));
    this.#server.on('checkContinue', (req: IncomingMessage, res: ServerResponse) =>
      this.#take(req, res, true),
    );
    this.#server.on('upgrade', (req: IncomingMessage, socket: Socket, head: Buffer) =>
      this.#upgrade(req, socket, head),
    );
  }

  get requestsInFlight(): number {
    return this.#inFlight;
  }

  /** Resolves to the port. Rejects with FatalError. */
  listen(): Promise<number> {
    const { listen } = this.#deps.settings;
    const { host, port } = parseListen(listen);
    return new Promise((resolve, reject) => {
      this.#server.once('error', (cause) => reject(bindError('HTTP', '--listen', listen, cause)));
      this.#server.listen(port, host, () => resolve((this.#server.address() as AddressInfo).port));
    });
  }

  /** Idempotent in its effect. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    const closed = new Promise((resolve) => this.#server.once('close', resolve));
    await closePort(this.#server);
    await this.#connections.drain(this.#deps.settings.drainTimeoutMs);
    this.#server.close();
    await closed;
  }

  // ------------------------------------------------------------------------------------- requests

  #take(req: IncomingMessage, res: ServerResponse, expectsContinue: boolean): void {
    const { clock, metrics, logger } = this.#deps;
    const startMs = clock.monotonicMs();
    normalizeHead(req);
    removeHopByHop(req.headers);
    addForwarded(req);
    const { method = '', url: target = '', headers, socket } = req;
    const route = routeOf({ method, target, headers });
    this.#inFlight += 1;
    this.#connections.requestBegan(socket, res);
    res.on('close', () => {
      this.#inFlight -= 1;
      this.#connections.requestEnded(socket, res);
      metrics.answered(route.kind, res.writableFinished ? res.statusCode : 0, clock.monotonicMs() - startMs);
    });
    const exchange = { req, res, route, expectsContinue };
    this.#execute(exchange).catch((error: unknown) => {
      if (res.destroyed) return;
      logger.error({ err: error, method, target }, 'unexpected error in a request');
      this.#refuse(exchange, {
        status: 500,
        reason: 'INTERNAL',
        error: 'internal error, see the log of the gateway',
      });
    });
  }

  async #execute(exchange: Exchange): Promise<void> {
    const { route } = exchange;
    const { link, settings, metrics, pools, clock, crossOrigin } = this.#deps;
    const { origin } = exchange.req.headers;
    // The waits come first, because no time may pass between a decision and the counting of its write.
    if (origin !== undefined && route.kind !== 'own') await crossOrigin.learn(origin);
    if (link.isCatchingUp && isChange(route)) await link.caughtUp();
    if (exchange.res.destroyed) return;
    const knowledge = link.knowledge();
    const decision = decide(route, knowledge, settings);
    // The gateway must report its own state under overload, too.
    if (decision.kind === 'own') {
      const outage = pools.ingest.notReadyBecause(clock.monotonicMs());
      const notReady = this.#isStopping
        ? 'the gateway is stopping'
        : (notReadyBecause(knowledge, settings) ?? outage);
      await this.#answers.ownPage(exchange.res, decision.path, notReady, knowledge.unknownBecause);
      return;
    }
    const { requestsMax } = settings;
    if (this.#isStopping && route.kind === 'health')
      this.#refuse(exchange, retryLater('STOPPING', 'the gateway is stopping'));
    else if (this.#inFlight > requestsMax)
      this.#refuse(exchange, retryLater('TOO_MANY_REQUESTS', `${requestsMax} requests are in flight`));
    else if (decision.kind === 'refuse') {
      if (route.kind === 'events') link.refusedEvents(route.streams);
      this.#refuse(exchange, decision.refusal);
    } else if (decision.kind === 'forward') {
      if (route.kind === 'events' && knowledge.unknownBecause !== undefined) metrics.forwardedUnchecked();
      await this.#forward(exchange, decision);
    } else if (decision.kind === 'list') await this.#list(exchange, decision.list);
    else if (decision.kind === 'delete') await this.#delete(exchange, decision.stream);
    else if (decision.kind === 'retention') await this.#retention(exchange, decision.stream);
    else await this.#create(exchange, decision.stream);
  }

  /**
   * Shippers repeat their events after a broken connection or a timeout. Of the statuses, only 503 makes all of them do the same:
   * Fluentd gives up after 502 and 504, and syslog-ng after the third 504.
   */
  #refuse({ res, route }: Exchange, refusal: Refusal): void {
    const failsEvents = route.kind === 'events' && refusal.status >= 500;
    this.#answers.refuse(res, failsEvents ? { ...refusal, status: 503 } : refusal);
  }

  #decline({ res }: Exchange, declined: Declined): void {
    if (declined.kind === 'denied') this.#answers.deny(res, declined.answer);
    else this.#answers.refuse(res, declined.refusal);
  }

  #decide(route: Route): Decision {
    return decide(route, this.#deps.link.knowledge(), this.#deps.settings);
  }

  // --------------------------------------------------------------------------------------- events

  async #forward(exchange: Exchange, { to, counts }: Extract<Decision, { kind: 'forward' }>): Promise<void> {
    const { pools, settings } = this.#deps;
    const pool = pools[to];
    const totalTimeoutMs = counts.length > 0 ? settings.writeTimeoutMs : undefined;
    const result = await this.#counted(exchange, counts, (onSettled) =>
      this.#forwarder.forward(exchange.req, exchange.res, {
        pool,
        expectsContinue: exchange.expectsContinue,
        onSettled,
        totalTimeoutMs,
        hasEvents: exchange.route.kind === 'events',
      }),
    );
    if (result?.kind === 'failed') this.#refuse(exchange, result.refusal);
    else if (result?.kind === 'passed' && result.isEndless)
      this.#connections.markEndless(exchange.req.socket);
  }

  /** Runs a forwarding that purges wait for. Undefined: the request was refused. */
  async #counted(
    exchange: Exchange,
    counts: readonly StreamKey[],
    run: (onSettled: (outcome: 'answered' | 'broken') => void) => Promise<Forwarded>,
  ): Promise<Forwarded | undefined> {
    const { link } = this.#deps;
    const write = link.begin(counts);
    if (write === undefined) {
      this.#refuse(exchange, retryLater('TOO_MANY_REQUESTS', 'writes to too many streams are in flight'));
      return undefined;
    }
    try {
      return await run((outcome) => link.end(write, outcome));
    } catch (error) {
      link.end(write, 'broken');
      throw error;
    }
  }

  // ------------------------------------------------------------------------------ the catalog's calls

  async #delete(exchange: Exchange, stream: StreamKey): Promise<void> {
    const { deletes, link, logger } = this.#deps;
    const outcome = await deleteStream(deletes, stream, exchange.req.headers, goneSignal(exchange.res));
    if (outcome.kind !== 'deleted') this.#decline(exchange, outcome);
    else {
      const { incarnation, revision, purgeAfterMs } = outcome.stream;
      if (outcome.isNew)
        logger.info({ stream: nameOf(stream), incarnation, purgeAfterMs }, 'stream deleted in the catalog');
      await link.reached(revision, OWN_CHANGE_WAIT_MS);
      // The first line is Parseable's own answer.
      const more = afterDeleteLines(outcome.stream).join('\n');
      this.#answers.text(exchange.res, 200, `log stream ${stream.name} deleted${more && `\n${more}\n`}`);
    }
  }

  async #retention(exchange: Exchange, stream: StreamKey): Promise<void> {
    const { req, res } = exchange;
    const allowed = await maySetRetention(this.#deps.deletes, stream, req.headers, goneSignal(res));
    if (allowed.kind !== 'allowed') this.#decline(exchange, allowed);
    else if (!this.#refuseIfUnwritable(exchange, stream))
      await this.#forward(exchange, { kind: 'forward', to: 'query', counts: [stream] });
  }

  /** During the calls to the catalog the stream may have been deleted, or the watch may have been lost. */
  #refuseIfUnwritable(exchange: Exchange, stream: StreamKey): boolean {
    const change = this.#decide({ kind: 'detail', stream, writes: true });
    if (change.kind === 'refuse') this.#refuse(exchange, change.refusal);
    return change.kind === 'refuse';
  }

  async #create(exchange: Exchange, stream: StreamKey): Promise<void> {
    const { creates, link, pools, settings } = this.#deps;
    const { req, res, expectsContinue } = exchange;
    const outcome = await createStream(creates, stream, req.headers, goneSignal(res));
    if (outcome.kind !== 'ready') {
      this.#decline(exchange, outcome);
      return;
    }
    await link.reached(outcome.stream.revision, OWN_CHANGE_WAIT_MS);
    if (this.#refuseIfUnwritable(exchange, stream)) return;
    const result = await this.#counted(exchange, [stream], (onSettled) =>
      this.#forwarder.forward(req, res, {
        pool: pools.query,
        totalTimeoutMs: settings.writeTimeoutMs,
        expectsContinue,
        onSettled,
        answerBytesMax: CREATE_ANSWER_BYTES_MAX,
      }),
    );
    if (result?.kind === 'failed') {
      const kept = { facts: { catalog_state: 'ACTIVE' } };
      const error = `${result.refusal.error}. The stream is ACTIVE in the catalog; repeat the request to create it in Parseable too`;
      this.#refuse(exchange, { ...result.refusal, ...kept, error, stream });
    } else if (result?.kind === 'whole')
      this.#answers.pass(res, result, { 'x-sexton-stream-state': 'ACTIVE' });
  }

  async #list(exchange: Exchange, list: StreamList): Promise<void> {
    const { link, pools } = this.#deps;
    const { req, res, expectsContinue } = exchange;
    // The gateway must read the answer, and cannot read a compressed one.
    req.headers['accept-encoding'] = 'identity';
    const result = await this.#forwarder.forward(req, res, {
      pool: pools.query,
      expectsContinue,
      answerBytesMax: LIST_BYTES_MAX,
    });
    if (result.kind === 'failed') this.#refuse(exchange, result.refusal);
    if (result.kind !== 'whole') return;
    const tenant = typeof req.headers['x-p-tenant'] === 'string' ? req.headers['x-p-tenant'] : '';
    const isDead = (name: string): boolean => {
      const state = link.states.get({ tenant, name })?.state;
      return state === 'DELETED' || state === 'PURGING';
    };
    const filtered =
      result.status === 200 ? withoutDead(list, result.body.toString('utf8'), isDead) : undefined;
    this.#answers.pass(res, filtered === undefined ? result : { ...result, body: Buffer.from(filtered) });
  }

  // ------------------------------------------------------------------------------------- upgrades

  #upgrade(req: IncomingMessage, socket: Socket, head: Buffer): void {
    if (!isWebSocket(req)) {
      // Node asks `shouldUpgradeCallback` only from 24.9 on. The same request enters the server again without the offer.
      socket.unshift(Buffer.concat([headWithoutOffer(req), head]));
      this.#server.emit('connection', socket);
      return;
    }
    const { pools, settings, metrics } = this.#deps;
    normalizeHead(req);
    addForwarded(req);
    const { method = '', url: target = '', headers } = req;
    const decision = this.#decide(routeOf({ method, target, headers }));
    const mayPass = decision.kind === 'forward' && decision.counts.length === 0;
    if (!mayPass || this.#isStopping || this.#inFlight >= settings.requestsMax) {
      metrics.refused(mayPass ? 'TOO_MANY_REQUESTS' : 'AMBIGUOUS_PATH');
      socket.end(
        `HTTP/1.1 ${mayPass ? '503 Service Unavailable' : '400 Bad Request'}\r\nconnection: close\r\n\r\n`,
      );
      return;
    }
    this.#inFlight += 1;
    this.#connections.markEndless(socket);
    socket.once('close', () => (this.#inFlight -= 1));
    if (!this.#forwarder.upgrade(req, socket, head, pools.query)) socket.destroy();
  }
}

function isChange(route: Route): boolean {
  return route.kind === 'create' || route.kind === 'delete' || (route.kind === 'detail' && route.writes);
}

function retryLater(reason: RefusalReason, error: string): Refusal {
  return { status: 503, reason, error, retryAfterMs: 1_000 };
}

/** Aborts when the client disconnects. */
function goneSignal(res: ServerResponse): AbortSignal {
  const gone = new AbortController();
  res.once('close', () => gone.abort(new Error('the client is gone')));
  return gone.signal;
}
