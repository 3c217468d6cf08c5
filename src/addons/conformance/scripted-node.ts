/**
 * One node of the scripted cluster: the six methods that an ingest client needs, over gRPC. Requests are checked like in a real node.
 * The judge learns everything that the client reports, and everything that it is sent.
 */
import {
  Server,
  ServerCredentials,
  type Metadata,
  type sendUnaryData,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { validateCommand } from '../../service/catalog/validate-command.js';
import type { CloseSessionRequest__Output } from '../../generated/sexton/v1/CloseSessionRequest.js';
import type { CloseSessionResponse } from '../../generated/sexton/v1/CloseSessionResponse.js';
import type { GetStreamRequest__Output } from '../../generated/sexton/v1/GetStreamRequest.js';
import type { GetStreamResponse } from '../../generated/sexton/v1/GetStreamResponse.js';
import type { KeepAliveRequest__Output } from '../../generated/sexton/v1/KeepAliveRequest.js';
import type { KeepAliveResponse } from '../../generated/sexton/v1/KeepAliveResponse.js';
import type { ListStreamsRequest__Output } from '../../generated/sexton/v1/ListStreamsRequest.js';
import type { ListStreamsResponse } from '../../generated/sexton/v1/ListStreamsResponse.js';
import type { OpenSessionRequest__Output } from '../../generated/sexton/v1/OpenSessionRequest.js';
import type { OpenSessionResponse } from '../../generated/sexton/v1/OpenSessionResponse.js';
import type { WatchStreamsRequest__Output } from '../../generated/sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse } from '../../generated/sexton/v1/WatchStreamsResponse.js';
import { CLUSTER_UID_HEADER } from '../../rpc/cluster-uid.js';
import { ingestServiceDefinition, streamServiceDefinition } from '../../rpc/proto.js';
import { toCallStatus } from '../../rpc/status.js';
import { toDuration, toTimestamp } from '../../service/server/convert/time.js';
import { Violations } from '../../service/server/convert/violations.js';
import { ClusterBinding } from '../../service/server/grpc/cluster-binding.js';
import { fromKeepAlive, fromOpenSession } from '../../service/server/sessions/messages.js';
import { WIRE_STATE, fromListStreams, fromWatchStreams } from '../../service/server/streams/messages.js';
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Judge } from './judge.js';
import { Relay } from './relay.js';
import type { ScriptedStream, ScriptedCluster } from './scripted-cluster.js';
import { SILENT_INTERVALS, TTL_MS } from './timing.js';

export type Method =
  | 'GetStream'
  | 'ListStreams'
  | 'WatchStreams'
  | 'OpenSession'
  | 'KeepAlive'
  | 'CloseSession';

/** Runs before each answer. It may wait, forever if the call shall get no answer, or throw the refusal. */
export type BeforeAnswer = (method: Method, call: { readonly hasClusterUid: boolean }) => Promise<void>;

/** Runs when GetStream has found a stream. While it waits, the answer is on its way and can become outdated. */
export type AfterRead = (request: GetStreamRequest__Output, node: ScriptedNode) => Promise<void>;

export interface ScriptedNodeDeps {
  readonly clock: Clock;
  readonly judge: Judge;
  readonly cluster: () => ScriptedCluster;
  readonly beforeAnswer: BeforeAnswer;
  readonly afterRead: AfterRead;
  readonly onRefused: (method: Method, error: SextonError) => void;
}

/** So small that a client without paging misses streams. */
const PAGE_STREAMS = 1;
const PROGRESS_DEFAULT_MS = 10_000;

type WatchCall = ServerWritableStream<WatchStreamsRequest__Output, WatchStreamsResponse>;
type KeepAliveCall = ServerDuplexStream<KeepAliveRequest__Output, KeepAliveResponse>;

export class ScriptedNode {
  readonly #deps: ScriptedNodeDeps;
  readonly #binding: ClusterBinding;
  readonly #watches = new Set<WatchCall>();
  readonly #relay = new Relay();
  #server: Server | undefined;
  #progressMs = PROGRESS_DEFAULT_MS;

  constructor(deps: ScriptedNodeDeps) {
    this.#deps = deps;
    this.#binding = new ClusterBinding(() => deps.cluster().uid);
  }

  get address(): string {
    return this.#relay.address;
  }

  get hasWatch(): boolean {
    return this.#watches.size > 0;
  }

  /** How long the client may wait for a message of its last watch. */
  get watchSilenceMs(): number {
    return SILENT_INTERVALS * Math.min(this.#progressMs, PROGRESS_DEFAULT_MS);
  }

  /** After a stop the node has the same port again. */
  async start(): Promise<void> {
    const server = new Server();
    server.addService(streamServiceDefinition, {
      GetStream: this.#unary('GetStream', (request: GetStreamRequest__Output) => this.#get(request)),
      ListStreams: this.#unary('ListStreams', (request: ListStreamsRequest__Output) => this.#list(request)),
      WatchStreams: (call: WatchCall) => this.#serve('WatchStreams', call, this.#watch(call)),
    } satisfies UntypedServiceImplementation);
    server.addService(ingestServiceDefinition, {
      OpenSession: this.#unary('OpenSession', (request: OpenSessionRequest__Output, receivedMs) =>
        this.#open(request, receivedMs),
      ),
      KeepAlive: (call: KeepAliveCall) => this.#keepAlive(call),
      CloseSession: this.#unary('CloseSession', (request: CloseSessionRequest__Output) =>
        this.#close(request),
      ),
    } satisfies UntypedServiceImplementation);
    const serverPort = await new Promise<number>((resolve, reject) => {
      const bound = (error: Error | null, port: number): void => {
        if (error === null) resolve(port);
        else reject(error);
      };
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), bound);
    });
    this.#server = server;
    await this.#relay.start(serverPort);
  }

  /** Like a killed process: connections break, and the port refuses new ones. */
  stop(): void {
    this.#relay.stop();
    this.#server?.forceShutdown();
    this.#server = undefined;
  }

  /** Like a process after SIGSTOP: connections stay open, and nothing is answered. */
  freeze(): void {
    this.#relay.freeze();
    this.#watches.clear();
  }

  endWatches(): void {
    for (const call of this.#watches)
      this.#refuse('WatchStreams', call, new SextonError('NODE_STOPPING', 'the node is stopping'));
  }

  // ---------------------------------------------------------------------------------------- streams

  async #get(request: GetStreamRequest__Output): Promise<GetStreamResponse> {
    const { tenant, name, incarnation, consistency, forWriter } = request;
    const cluster = this.#deps.cluster();
    const { streams, revision } = consistency === 'CONSISTENCY_LOCAL' ? cluster.local : cluster;
    const stream = streams.findLast(
      (stream) => tenant === '' && stream.name === name && [0, stream.incarnation].includes(incarnation),
    );
    if (forWriter && cluster.isRecovering && stream?.state !== 'STREAM_STATE_ACTIVE')
      throw new SextonError('SESSION_NOT_READY', `the catalog may be wrong about '${name}'; keep the data`);
    if (stream === undefined) throw new SextonError('STREAM_NOT_FOUND', `there is no stream '${name}'`);
    await this.#deps.afterRead(request, this);
    this.#deps.judge.answered(revision, stream);
    return { stream, revision, clusterTime: toTimestamp(Date.now()) };
  }

  #list(given: ListStreamsRequest__Output): ListStreamsResponse {
    this.#deps.judge.viewRequested();
    const cluster = this.#deps.cluster();
    const request = this.#binding.request(given);
    const { query } = fromListStreams({ ...request, pageToken: '' });
    const [revision = String(cluster.revision), after = ''] =
      request.pageToken === '' ? [] : request.pageToken.split(' ');
    const keyOf = ({ name, incarnation }: ScriptedStream): string =>
      `${name}/${String(incarnation).padStart(16, '0')}`;
    const rest = cluster.streams.filter(
      (stream) =>
        keyOf(stream) > after &&
        (query.states.length === 0 || query.states.some((state) => WIRE_STATE[state] === stream.state)) &&
        matches(stream, query),
    );
    const streams = rest.slice(0, PAGE_STREAMS);
    const last = streams.at(-1);
    const isLast = last === undefined || streams.length === rest.length;
    this.#deps.judge.shown(streams);
    if (isLast) this.#deps.judge.listed(Number(revision));
    return this.#binding.response({
      streams,
      nextPageToken: isLast ? '' : `${revision} ${keyOf(last)}`,
      revision: Number(revision),
      clusterTime: toTimestamp(Date.now()),
    });
  }

  async #watch(call: WatchCall): Promise<void> {
    const { clock, judge } = this.#deps;
    judge.viewRequested();
    this.#binding.check(call.metadata);
    const cluster = this.#deps.cluster();
    const { startRevision, tenant, namePrefix, progressIntervalMs } = fromWatchStreams(call.request);
    const progressMs = progressIntervalMs ?? PROGRESS_DEFAULT_MS;
    this.#progressMs = progressMs;
    await this.#beforeAnswer('WatchStreams', call.metadata);
    let revision = startRevision ?? cluster.revision;
    cluster.eventsAfter(revision);
    const { oldestRevision } = cluster;
    const write = (message: WatchStreamsResponse): void => {
      call.write({ ...message, clusterTime: toTimestamp(Date.now()) });
    };
    this.#watches.add(call);
    call.on('close', () => this.#watches.delete(call));
    call.sendMetadata(this.#binding.header);
    write({ revision, header: { clusterId: 'conformance', memberId: 1, oldestRevision } });
    while (this.#watches.has(call)) {
      const events = cluster
        .eventsAfter(revision)
        .filter(({ stream }) => matches(stream, { tenant, namePrefix }));
      revision = cluster.revision;
      judge.shown(events.map(({ stream }) => stream));
      judge.shownAll(revision);
      write(events.length > 0 ? { revision, events: { events } } : { revision, progress: {} });
      await cluster.changed.wait({ clock, maxMs: progressMs });
    }
  }

  // --------------------------------------------------------------------------------------- sessions

  #open(request: OpenSessionRequest__Output, receivedMs: number): OpenSessionResponse {
    const { command, requestId } = fromOpenSession(request);
    const violations = new Violations();
    violations.addAll(validateCommand(command));
    violations.throwIfAny();
    const session = this.#deps.cluster().openSession(command.nodeId, requestId);
    this.#deps.judge.opened(session.sessionId, session.openedRevision, receivedMs);
    // Each scripted cluster is the successor of the one before.
    return { session, previousClusterChecked: request.previousClusterUid !== '' };
  }

  #keepAlive(call: KeepAliveCall): void {
    const { clock, judge } = this.#deps;
    let sessionId: string | undefined;
    let sequence = 0;
    const answer = async (frame: KeepAliveRequest__Output): Promise<void> => {
      const receivedMs = clock.monotonicMs();
      this.#binding.check(call.metadata);
      const { drainedRevision, renewOnly } = fromKeepAlive(frame, sequence);
      sequence = frame.sequence;
      sessionId ??= frame.sessionId;
      if (frame.sessionId !== sessionId)
        throw new SextonError('INVALID_ARGUMENT', 'session_id must be the same in all frames of a call');
      if (!renewOnly) judge.reported(frame.sessionId, drainedRevision);
      await this.#beforeAnswer('KeepAlive', call.metadata);
      const cluster = this.#deps.cluster();
      cluster.session(sessionId);
      judge.renewed(sessionId, receivedMs);
      judge.answered(cluster.revision);
      call.write({
        sequence,
        leaseRemaining: toDuration(TTL_MS),
        drainedRevision,
        awaitedRevision: cluster.awaitedRevision(drainedRevision),
        revision: cluster.revision,
      });
    };
    call.sendMetadata(this.#binding.header);
    call.on('data', (frame: KeepAliveRequest__Output) => {
      call.pause();
      this.#serve(
        'KeepAlive',
        call,
        answer(frame).then(() => void call.resume()),
      );
    });
    call.on('end', () => call.end());
    call.on('error', () => undefined);
  }

  #close({ sessionId, settled }: CloseSessionRequest__Output): CloseSessionResponse {
    this.#deps.judge.closed(sessionId, settled);
    this.#deps.cluster().endSession(sessionId);
    return { session: null };
  }

  // ------------------------------------------------------------------------------------------ calls

  #unary<Request, Response>(
    method: Method,
    answer: (request: Request, receivedMs: number) => Response | Promise<Response>,
  ) {
    return (call: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>): void => {
      const receivedMs = this.#deps.clock.monotonicMs();
      const run = async (): Promise<void> => {
        this.#binding.check(call.metadata);
        await this.#beforeAnswer(method, call.metadata);
        call.sendMetadata(this.#binding.header);
        callback(null, await answer(call.request, receivedMs));
      };
      run().catch((error: unknown) => callback(this.#refusal(method, error)));
    };
  }

  #beforeAnswer(method: Method, metadata: Metadata): Promise<void> {
    return this.#deps.beforeAnswer(method, { hasClusterUid: metadata.get(CLUSTER_UID_HEADER).length > 0 });
  }

  #serve(method: Method, call: WatchCall | KeepAliveCall, work: Promise<void>): void {
    work.catch((error: unknown) => this.#refuse(method, call, error));
  }

  #refuse(method: Method, call: WatchCall | KeepAliveCall, error: unknown): void {
    this.#watches.delete(call as WatchCall);
    call.emit('error', this.#refusal(method, error));
  }

  #refusal(method: Method, error: unknown): { readonly code: number; readonly metadata: Metadata } {
    // Anything else is a bug of this program, and must not look like one of the client.
    if (!(error instanceof SextonError)) throw error;
    this.#deps.judge.refused(error.reason);
    if (error.reason !== 'STREAM_NOT_FOUND') this.#deps.onRefused(method, error);
    return toCallStatus(error);
  }
}

function matches(
  { name }: ScriptedStream,
  filter: { readonly tenant: string | undefined; readonly namePrefix: string },
): boolean {
  return (filter.tenant ?? '') === '' && name.startsWith(filter.namePrefix);
}
