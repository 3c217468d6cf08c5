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
import type { PurgeWait, Stream } from '../../../client/index.js';
import type { Clock } from '../../../shared/clock.js';
import { bindError } from '../../../shared/bind-error.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import { afterDeleteLines } from '../field-statistics.js';
import { nameOf, type StreamKey } from '../stream-key.js';
import { Answers } from './answers.js';
import type { Forwarded } from './attempt.js';
import type { Caller, Declined } from './caller.js';
import { waitsOf } from './catalog-calls.js';
import type { CatalogLink } from './catalog-link.js';
import { ClientConnections } from './client-connections.js';
import { closePort } from './close-port.js';
import { createStream, type CreateStreamDeps } from './create-stream.js';
import type { CrossOrigin } from './cross-origin.js';
import { decide, deletedHint, notReadyBecause, type Decision, type Refused } from './decide.js';
import { deleteStream, inUseLines, type DeleteStreamDeps } from './delete-stream.js';
import { isEmptyBatch, mayBeEmptyBatch, mayStillBeEmptyBatch } from './empty-batch.js';
import { Forwarder, type ForwardOptions } from './forward.js';
import type { GatewayMetrics } from './gateway-metrics.js';
import {
  addForwarded,
  bodyBytesOf,
  headWithoutOffer,
  isWebSocket,
  normalizeHead,
  removeHopByHop,
} from './headers.js';
import type { StreamList } from './list-filter.js';
import type { Arrival } from './late-events.js';
import {
  parseListen,
  LIST_BYTES_MAX,
  OWN_CHANGE_WAIT_MS,
  type GatewaySettings,
  type Pools,
} from './options.js';
import { passDelete } from './pass-delete.js';
import { hasSmallBody, QueryBodies } from './query-bodies.js';
import { filterQuery, unmaskAnswer, type QueryCall } from './query-filter.js';
import { retryLater, type Refusal } from './refusal.js';
import type { RequestBody } from './request-body.js';
import { doubtAbout, maySetRetention } from './retention.js';
import { routeOf, type Route } from './route.js';
import { senderOf } from './sender.js';
import type { ThrowawayNames } from './throwaway-names.js';
import { answerOn, tunnel } from './web-socket.js';

export interface GatewayServerDeps {
  readonly settings: GatewaySettings;
  readonly pools: Pools;
  readonly link: CatalogLink;
  readonly caller: Caller;
  readonly deletes: DeleteStreamDeps;
  readonly creates: CreateStreamDeps;
  readonly crossOrigin: CrossOrigin;
  readonly throwawayNames: ThrowawayNames;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** One request and its answer. */
interface Exchange {
  readonly req: IncomingMessage;
  readonly res: ServerResponse;
  readonly route: Route;
  readonly wish: Wish;
  /** Monotonic. */
  readonly beganMs: number;
  /** The body, if the gateway has seen that it is no empty batch. */
  readonly begun: RequestBody | undefined;
}

/** What the head of a request asks for, beyond an answer. */
type Wish = 'nothing' | 'continue' | 'webSocket' | 'unknownExpectation';

/** For the answers to a create, a retention and a query of a dead stream, and for the refusal of a WebSocket. */
const SHORT_ANSWER_BYTES_MAX = 1_048_576;
/** Parseable refuses every other name before it looks at the events. */
const VALID_NAME = /^[\p{Alphabetic}\p{N}_-]+$/u;
const HEADERS_TIMEOUT_MS = 30_000;
/** Longer than the timeout of common load balancers. They must close first. */
const KEEP_ALIVE_MS = 65_000;

export class GatewayServer {
  readonly #deps: GatewayServerDeps;
  readonly #forwarder: Forwarder;
  readonly #answers: Answers;
  readonly #server: Server;
  readonly #connections: ClientConnections;
  readonly #queryBodies: QueryBodies;
  #inFlight = 0;
  #isStopping = false;

  constructor(deps: GatewayServerDeps) {
    this.#deps = deps;
    const { settings, clock, metrics, logger } = deps;
    const { connectTimeoutMs, idleTimeoutMs } = settings;
    this.#answers = new Answers(metrics, deps.crossOrigin);
    this.#connections = new ClientConnections(clock);
    this.#queryBodies = new QueryBodies(clock, idleTimeoutMs);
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
      // Every answer must pass through `ClientConnections`, so Node may not write any by itself.
      requireHostHeader: false,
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
    const taking = (wish: Wish) => (req: IncomingMessage, res: ServerResponse) => this.#take(req, res, wish);
    this.#server.on('request', taking('nothing'));
    this.#server.on('checkContinue', taking('continue'));
    this.#server.on('checkExpectation', taking('unknownExpectation'));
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
      this.#server.on('error', (cause) => {
        if (this.#server.listening) this.#deps.logger.warn({ err: cause }, 'cannot accept a connection');
        else reject(bindError('HTTP', '--listen', listen, cause));
      });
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

  #take(req: IncomingMessage, res: ServerResponse, wish: Wish): void {
    const { socket } = req;
    this.#connections.inTurn(socket, res, () => this.#serve(socket, req, res, wish));
  }

  #serve(socket: Socket, req: IncomingMessage, res: ServerResponse, wish: Wish): void {
    const { clock, metrics, logger } = this.#deps;
    const startMs = clock.monotonicMs();
    const flaw = flawOf(req, wish);
    normalizeHead(req);
    removeHopByHop(req.headers);
    addForwarded(req);
    const { method = '', url: target = '', headers } = req;
    const route = routeOf({ method, target, headers });
    this.#inFlight += 1;
    res.on('close', () => {
      this.#inFlight -= 1;
      this.#connections.requestEnded(socket, res);
      metrics.answered(route.kind, res.writableFinished ? res.statusCode : 0, clock.monotonicMs() - startMs);
    });
    const exchange = { req, res, route, wish, beganMs: startMs, begun: undefined };
    if (flaw !== undefined) {
      res.shouldKeepAlive = false;
      this.#refuse(exchange, flaw);
      return;
    }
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
    const { link, settings, metrics, pools, clock, crossOrigin, throwawayNames } = this.#deps;
    const { origin } = exchange.req.headers;
    // The waits come first, because no time may pass between a decision and the counting of its write.
    if (origin !== undefined && route.kind !== 'own') await crossOrigin.learn(origin);
    if (link.isCatchingUp && isChange(route)) await link.caughtUp();
    if (this.#hasUnknownName(route)) await throwawayNames.refresh();
    let unexamined = streamOfUnexaminedBatch(exchange);
    if (unexamined !== undefined) {
      // Node first parses what has arrived together with the head. That is all of most small bodies.
      await Promise.resolve();
      if (hasArrivedWithEvents(exchange.req)) unexamined = undefined;
    }
    if (exchange.res.destroyed) return;
    const knowledge =
      settings.unknownStreams === 'refuse'
        ? { ...link.knowledge(), hasThrowawayName: (stream: StreamKey) => throwawayNames.has(stream) }
        : link.knowledge();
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
    else if (decision.kind === 'refuse') await this.#refuseAfterLogin(exchange, decision);
    else if (unexamined !== undefined) await this.#examineEvents(exchange, unexamined);
    else if (route.kind === 'detail' && route.removesRetention)
      await this.#changeRetention(exchange, route.stream, true);
    else if (decision.kind === 'forward') {
      if (route.kind === 'events' && knowledge.unknownBecause !== undefined) metrics.forwardedUnchecked();
      await this.#forward(exchange, decision);
    } else if (decision.kind === 'recordEvents') await this.#recordEvents(exchange, decision.stream);
    else if (decision.kind === 'list') await this.#list(exchange, decision.list);
    else if (decision.kind === 'query') await this.#query(exchange, decision.call);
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

  async #refuseAfterLogin(exchange: Exchange, { refusal, revealsState }: Refused): Promise<void> {
    const { status, reason, stream } = refusal;
    if (revealsState === true && !(await this.#hasLogin(exchange, stream))) return;
    const waitsForPurge = status === 503 && (reason === 'STREAM_DELETED' || reason === 'STREAM_PURGING');
    if (waitsForPurge && exchange.route.kind === 'events' && stream !== undefined)
      this.#deps.link.refusedEvents.note(stream, this.#deps.clock.monotonicMs());
    this.#refuse(exchange, refusal);
  }

  /**
   * False: the request has been answered. A caller whom Parseable denies gets Parseable's own answer to the request, as for a live
   * stream. The node does not get the body, so nothing is stored even if it should decide differently this time.
   */
  async #hasLogin(exchange: Exchange, stream?: StreamKey): Promise<boolean> {
    const { caller, pools } = this.#deps;
    const { req, res, route } = exchange;
    const hasEvents = route.kind === 'events' && stream !== undefined;
    const allowed = await (hasEvents
      ? caller.maySendEvents(stream, pools.ingest, req.headers, goneSignal(res))
      : caller.mayRead(req.headers, goneSignal(res)));
    if (allowed.kind === 'refused') this.#refuse(exchange, allowed.refusal);
    else if (allowed.kind === 'denied')
      await this.#forward(exchange, { to: hasEvents ? 'ingest' : 'query', counts: [] }, Buffer.alloc(0));
    return allowed.kind === 'allowed';
  }

  #decline({ res }: Exchange, declined: Declined): void {
    if (declined.kind === 'denied') this.#answers.deny(res, declined.answer);
    else this.#answers.refuse(res, declined.refusal);
  }

  /** Whether these events pass only if their name is throwaway. */
  #hasUnknownName(route: Route): boolean {
    const { link, settings } = this.#deps;
    if (settings.unknownStreams !== 'refuse' || route.kind !== 'events') return false;
    // Events must not wait for a catalog that is away.
    return (
      route.streams.some((stream) => link.states.get(stream) === undefined) &&
      link.unknownBecause() === undefined
    );
  }

  #decide(route: Route): Decision {
    return decide(route, this.#deps.link.knowledge(), this.#deps.settings);
  }

  // --------------------------------------------------------------------------------------- events

  /** Answers an empty batch, which would end a node. Any other request is decided again, because time has passed. */
  async #examineEvents(asked: Exchange, stream: StreamKey): Promise<void> {
    const { req, res, wish } = asked;
    const options = {
      expectsContinue: wish === 'continue',
      totalTimeoutMs: this.#deps.settings.writeTimeoutMs,
    };
    const read = await this.#forwarder.readAhead(req, res, options, (chunk, bytes) =>
      mayStillBeEmptyBatch(req.headers, chunk, bytes),
    );
    if ('reason' in read) {
      this.#refuse(asked, read);
      return;
    }
    const exchange = { ...asked, wish: 'nothing', begun: read.begun } as const;
    if (read.whole === undefined || !isEmptyBatch(req.headers, read.whole)) await this.#execute(exchange);
    else if (await this.#hasLogin(exchange, stream)) this.#answers.text(res, 200, '');
  }

  /** The login comes first, so that a stranger cannot block a purge. */
  async #recordEvents(exchange: Exchange, stream: StreamKey): Promise<void> {
    if (!(await this.#hasLogin(exchange, stream))) return;
    const refusal = await this.#deps.link.lateEvents.record(stream, arrivalOf(exchange));
    if (refusal === undefined) await this.#execute(exchange);
    else this.#refuse(exchange, refusal);
  }

  /** `body`: replaces that of the client. */
  async #forward(
    exchange: Exchange,
    { to, counts }: Omit<Extract<Decision, { kind: 'forward' }>, 'kind'>,
    body?: Buffer,
  ): Promise<void> {
    const { pools, settings } = this.#deps;
    const { req, res, route, wish, begun } = exchange;
    const isWebSocket = wish === 'webSocket';
    const result = await this.#counted(exchange, counts, (onSettled) =>
      this.#forwarder.forward(req, res, {
        pool: pools[to],
        expectsContinue: wish === 'continue',
        body,
        begun,
        onSettled,
        totalTimeoutMs: counts.length > 0 ? settings.writeTimeoutMs : undefined,
        hasEvents: route.kind === 'events',
        isWebSocket,
        answerBytesMax: isWebSocket ? SHORT_ANSWER_BYTES_MAX : undefined,
      }),
    );
    if (result?.kind === 'failed') this.#refuse(exchange, result.refusal);
    else if (result?.kind === 'whole') this.#answers.pass(res, result);
    else if (result?.kind === 'upgraded') {
      this.#connections.markEndless(req.socket);
      tunnel(req.socket, result, settings.idleTimeoutMs);
    } else if (result?.kind === 'passed' && result.isEndless)
      this.#connections.markEndless(exchange.req.socket);
  }

  /** Runs a forwarding that purges wait for. Undefined: the request was refused. */
  async #counted(
    exchange: Exchange,
    counts: readonly StreamKey[],
    run: (onSettled: NonNullable<ForwardOptions['onSettled']>) => Promise<Forwarded>,
  ): Promise<Forwarded | undefined> {
    const { link } = this.#deps;
    const write = link.begin(counts);
    if (write === undefined) {
      this.#refuse(exchange, retryLater('TOO_MANY_REQUESTS', 'writes to too many streams are in flight'));
      return undefined;
    }
    try {
      return await run((outcome, status = Infinity) => {
        if (status < 300 && exchange.route.kind === 'events')
          for (const stream of counts) link.lateEvents.accepted(stream, arrivalOf(exchange));
        link.end(write, outcome);
      });
    } catch (error) {
      link.end(write, 'broken');
      throw error;
    }
  }

  // ------------------------------------------------------------------------------ the catalog's calls

  async #delete(exchange: Exchange, stream: StreamKey): Promise<void> {
    const { deletes, link, logger } = this.#deps;
    const outcome = await deleteStream(deletes, stream, exchange.req.headers, goneSignal(exchange.res));
    if (outcome.kind === 'throwaway') await this.#passDelete(exchange, stream);
    else if (outcome.kind !== 'deleted') this.#decline(exchange, outcome);
    else {
      const { incarnation, revision, purgeAfterMs } = outcome.stream;
      if (outcome.isNew)
        logger.info({ stream: nameOf(stream), incarnation, purgeAfterMs }, 'stream deleted in the catalog');
      const [waits] = await Promise.all([
        this.#waitsAfterDelete(outcome.stream),
        link.reached(revision, OWN_CHANGE_WAIT_MS),
      ]);
      // The first line is Parseable's own answer.
      const more = [
        ...inUseLines(outcome.stream, link.lateEvents.recent(stream)),
        ...afterDeleteLines(outcome.stream, waits),
      ].join('\n');
      this.#answers.text(exchange.res, 200, `log stream ${stream.name} deleted${more && `\n${more}\n`}`);
    }
  }

  /** The delete is committed. Without the leader's answer in time, the text names no date. */
  async #waitsAfterDelete(stream: Stream): Promise<readonly PurgeWait[]> {
    try {
      return await waitsOf(this.#deps.deletes.client, stream, { timeoutMs: OWN_CHANGE_WAIT_MS });
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      return [];
    }
  }

  async #passDelete(exchange: Exchange, stream: StreamKey): Promise<void> {
    const { deletes, link, logger, settings } = this.#deps;
    const { req, res } = exchange;
    // A client that has left while the catalog was asked would never abort the signal.
    if (res.destroyed) return;
    const deps = { ...deletes, link, logger, writeTimeoutMs: settings.writeTimeoutMs };
    const answer = await passDelete(deps, stream, req.headers, goneSignal(res));
    if ('reason' in answer) this.#refuse(exchange, answer);
    else this.#answers.text(res, answer.status, answer.body);
  }

  async #retention(exchange: Exchange, stream: StreamKey): Promise<void> {
    const { req, res } = exchange;
    const allowed = await maySetRetention(this.#deps.deletes, stream, req.headers, goneSignal(res));
    if (allowed.kind !== 'allowed') this.#decline(exchange, allowed);
    else if (!this.#refuseIfUnwritable(exchange, stream))
      await this.#changeRetention(exchange, stream, false);
  }

  async #changeRetention(exchange: Exchange, stream: StreamKey, isRemoval: boolean): Promise<void> {
    const { req, res } = exchange;
    const result = await this.#changeInNode(exchange, stream);
    if (result?.kind === 'failed') this.#refuse(exchange, result.refusal);
    if (result?.kind !== 'whole') return;
    const change = { stream, isRemoval, headers: req.headers };
    const doubt =
      result.status === 200 ? await doubtAbout(this.#deps.deletes, change, goneSignal(res)) : undefined;
    if (doubt === undefined) this.#answers.pass(res, result);
    else this.#refuse(exchange, doubt);
  }

  /** Returns the answer of the query node, which the client has not got yet. Undefined: the request was refused. */
  #changeInNode(exchange: Exchange, stream: StreamKey): Promise<Forwarded | undefined> {
    const { pools, settings } = this.#deps;
    const { req, res, wish } = exchange;
    return this.#counted(exchange, [stream], (onSettled) =>
      this.#forwarder.forward(req, res, {
        pool: pools.query,
        totalTimeoutMs: settings.writeTimeoutMs,
        expectsContinue: wish === 'continue',
        onSettled,
        answerBytesMax: SHORT_ANSWER_BYTES_MAX,
      }),
    );
  }

  /** During the calls to the catalog the stream may have been deleted, or the watch may have been lost. */
  #refuseIfUnwritable(exchange: Exchange, stream: StreamKey): boolean {
    const change = this.#decide({ kind: 'detail', stream, writes: true });
    if (change.kind === 'refuse') this.#refuse(exchange, change.refusal);
    return change.kind === 'refuse';
  }

  async #create(exchange: Exchange, stream: StreamKey): Promise<void> {
    const { creates, link } = this.#deps;
    const { req, res } = exchange;
    const outcome = await createStream(creates, stream, req.headers, goneSignal(res));
    if (outcome.kind === 'throwaway') {
      if (!this.#refuseIfUnwritable(exchange, stream))
        await this.#forward(exchange, { to: 'query', counts: [stream] });
      return;
    }
    if (outcome.kind !== 'ready') {
      this.#decline(exchange, outcome);
      return;
    }
    await link.reached(outcome.stream.revision, OWN_CHANGE_WAIT_MS);
    if (this.#refuseIfUnwritable(exchange, stream)) return;
    const result = await this.#changeInNode(exchange, stream);
    if (result?.kind === 'failed') {
      const kept = { facts: { catalog_state: 'ACTIVE' } };
      const error = `${result.refusal.error}. The stream is ACTIVE in the catalog; repeat the request to create it in Parseable too`;
      this.#refuse(exchange, { ...result.refusal, ...kept, error, stream });
    } else if (result?.kind === 'whole')
      this.#answers.pass(res, result, { 'x-sexton-stream-state': 'ACTIVE' });
  }

  // ---------------------------------------------------------------------------------------- reads

  async #list(exchange: Exchange, list: StreamList): Promise<void> {
    const isDead = (name: string): boolean => this.#isDead(exchange, name);
    await this.#forwardAndEdit(exchange, { answerBytesMax: LIST_BYTES_MAX }, (body, status) =>
      status === 200 ? list(body, isDead) : undefined,
    );
  }

  async #query(asked: Exchange, call: QueryCall): Promise<void> {
    const { req, res, wish } = asked;
    // Events wait while the gateway examines a body, so a stranger may not make it examine a large one.
    const isSmall = hasSmallBody(req);
    if (!isSmall && !(await this.#hasLogin(asked))) return;
    if (wish === 'continue') res.writeContinue();
    const exchange = { ...asked, wish: 'nothing' } as const;
    const read = await this.#queryBodies.read(req, res);
    if (!Buffer.isBuffer(read)) {
      if (read !== undefined) this.#refuse(exchange, read);
      return;
    }
    const isDead = (name: string): boolean => this.#isDead(exchange, name);
    const { body, deadName, list } = filterQuery(call, read, isDead);
    if (deadName === undefined && list === undefined) {
      await this.#forward(exchange, { to: 'query', counts: [] }, body);
      return;
    }
    // An answer that the gateway has read has other headers, which would show a stranger that the stream is dead.
    if (isSmall && !(await this.#hasLogin(exchange))) return;
    const answerBytesMax = list === undefined ? SHORT_ANSWER_BYTES_MAX : LIST_BYTES_MAX;
    await this.#forwardAndEdit(exchange, { body, answerBytesMax }, (answer, status, isText) => {
      const listed = list?.(answer, isDead) ?? answer;
      if (deadName === undefined) return listed;
      // Programs read the answers in JSON, and a caller without the permission gets 403.
      const isForPeople = isText && (status === 400 || status === 404);
      const hint = isForPeople ? deletedHint(streamOf(req, deadName), this.#deps.link.knowledge()) : '';
      return unmaskAnswer(deadName, listed) + hint;
    });
  }

  /** `edit` returns undefined to leave the answer as it is. */
  async #forwardAndEdit(
    exchange: Exchange,
    options: Pick<ForwardOptions, 'body' | 'answerBytesMax'>,
    edit: (body: string, status: number, isText: boolean) => string | undefined,
  ): Promise<void> {
    const { req, res, wish } = exchange;
    // The gateway must read the answer, and cannot read a compressed one.
    req.headers['accept-encoding'] = 'identity';
    const result = await this.#forwarder.forward(req, res, {
      ...options,
      pool: this.#deps.pools.query,
      expectsContinue: wish === 'continue',
    });
    if (result.kind === 'failed') this.#refuse(exchange, result.refusal);
    if (result.kind !== 'whole') return;
    const isText = String(result.headers['content-type']).startsWith('text/plain');
    const edited = edit(result.body.toString('utf8'), result.status, isText);
    this.#answers.pass(res, edited === undefined ? result : { ...result, body: Buffer.from(edited) });
  }

  #isDead({ req }: Exchange, name: string): boolean {
    const state = this.#deps.link.states.get(streamOf(req, name))?.state;
    return state === 'DELETED' || state === 'PURGING';
  }

  // ------------------------------------------------------------------------------------- upgrades

  #upgrade(req: IncomingMessage, socket: Socket, head: Buffer): void {
    // Node has let go of the connection, and cannot finish the answers to earlier requests on it.
    if (!this.#connections.isFree(socket)) socket.destroy();
    else if (isWebSocket(req)) {
      socket.unshift(head);
      this.#take(req, answerOn(req, socket, this.#server.timeout), 'webSocket');
    } else {
      // Node asks `shouldUpgradeCallback` only from 24.9 on. The same request enters the server again without the offer.
      socket.unshift(Buffer.concat([headWithoutOffer(req), head]));
      this.#server.emit('connection', socket);
    }
  }
}

/** What Node would refuse by default. */
function flawOf({ headers, httpVersion }: IncomingMessage, wish: Wish): Refusal | undefined {
  if (headers.host === undefined && httpVersion === '1.1')
    return { status: 400, reason: 'INVALID_ARGUMENT', error: 'the request has no header Host' };
  if (wish !== 'unknownExpectation') return undefined;
  return { status: 417, reason: 'INVALID_ARGUMENT', error: 'the header Expect can only be 100-continue' };
}

/** Undefined: the request cannot be an empty batch, or the gateway has already looked. */
function streamOfUnexaminedBatch({ req, route, begun }: Exchange): StreamKey | undefined {
  if (route.kind !== 'events' || route.isJson !== true || begun !== undefined) return undefined;
  // Firehose's name is the last one, and replaces the other.
  const stream = route.streams.at(-1);
  return stream !== undefined && mayBeEmptyBatch(req.headers) && VALID_NAME.test(stream.name)
    ? stream
    : undefined;
}

/** Peeks only at a whole body, because Node no longer skips the rest of one that somebody has begun to read. */
function hasArrivedWithEvents(req: IncomingMessage): boolean {
  if (req.readableLength !== bodyBytesOf(req.headers)) return false;
  const body = req.read(req.readableLength) as Buffer;
  req.unshift(body);
  return !isEmptyBatch(req.headers, body);
}

function streamOf({ headers }: IncomingMessage, name: string): StreamKey {
  const tenant = headers['x-p-tenant'];
  return { tenant: typeof tenant === 'string' ? tenant : '', name };
}

function arrivalOf({ req: { headers }, beganMs }: Exchange): Arrival {
  return { sender: () => senderOf(headers), beganMs };
}

function isChange(route: Route): boolean {
  return route.kind === 'create' || route.kind === 'delete' || (route.kind === 'detail' && route.writes);
}

/** Aborts when the client disconnects. */
function goneSignal(res: ServerResponse): AbortSignal {
  const gone = new AbortController();
  res.once('close', () => gone.abort(new Error('the client is gone')));
  return gone.signal;
}
