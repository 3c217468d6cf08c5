/**
 * A gRPC server with the real service definitions. The test determines the answer to each call. The server has
 * no catalog, and stores every request.
 */
import {
  Metadata,
  Server,
  ServerCredentials,
  type sendUnaryData,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { MutateStreamsRequest__Output } from '../../src/generated/sexton/v1/MutateStreamsRequest.js';
import type { MutateStreamsResponse } from '../../src/generated/sexton/v1/MutateStreamsResponse.js';
import type { Stream } from '../../src/generated/sexton/v1/Stream.js';
import type { WatchStreamsRequest__Output } from '../../src/generated/sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse } from '../../src/generated/sexton/v1/WatchStreamsResponse.js';
import { CLUSTER_UID_HEADER } from '../../src/rpc/cluster-uid.js';
import {
  clusterServiceDefinition,
  storageServiceDefinition,
  streamServiceDefinition,
} from '../../src/rpc/proto.js';
import { toCallStatus } from '../../src/rpc/status.js';
import { SextonError, type Reason, type SextonErrorDetails } from '../../src/shared/errors.js';

/** Returns an answer, an error, or a promise that never settles. */
// oxlint-disable-next-line typescript/no-explicit-any -- each method has its own request, and tests read fields of it
type UnaryHandler = (request: any, nth: number) => unknown;

export type WatchCall = ServerWritableStream<WatchStreamsRequest__Output, WatchStreamsResponse>;
export type MutateCall = ServerDuplexStream<MutateStreamsRequest__Output, MutateStreamsResponse>;

export interface SeenCall {
  readonly method: string;
  readonly request: Readonly<Record<string, unknown>>;
}

export const never = (): Promise<never> => new Promise(() => undefined);

export function refuse(reason: Reason, details: SextonErrorDetails = {}): never {
  throw new SextonError(reason, `the fake says ${reason}`, details);
}

export class ScriptedNode {
  readonly calls: SeenCall[] = [];
  /** Sent with each answer. '' = none. */
  clusterUid = '';
  #server = new Server();
  #port = 0;
  readonly #unary = new Map<string, UnaryHandler>();
  #watch: (call: WatchCall, nth: number) => void = (call) => call.end();
  #mutate: (call: MutateCall, nth: number) => void = (call) => call.end();

  static async start(): Promise<ScriptedNode> {
    const node = new ScriptedNode();
    await node.listen();
    return node;
  }

  get address(): string {
    return `127.0.0.1:${this.#port}`;
  }

  /** The requests to one method, in the order of their arrival. */
  requests(method: string): readonly Readonly<Record<string, unknown>>[] {
    return this.calls.filter((call) => call.method === method).map(({ request }) => request);
  }

  on(method: string, handler: UnaryHandler): this {
    this.#unary.set(method, handler);
    return this;
  }

  onWatch(handler: (call: WatchCall, nth: number) => void): this {
    this.#watch = handler;
    return this;
  }

  onMutate(handler: (call: MutateCall, nth: number) => void): this {
    this.#mutate = handler;
    return this;
  }

  /** Starts to listen. After a stop it uses the same port again. */
  async listen(): Promise<void> {
    this.#server = new Server();
    this.#server.addService(streamServiceDefinition, {
      // Without MultiplexCalls, the client sends each call on a stream of its own.
      ...this.#unaryMethods(Object.keys(streamServiceDefinition).filter((name) => name !== 'MultiplexCalls')),
      WatchStreams: (call: WatchCall) => {
        this.#remember('WatchStreams', call.request);
        this.#watch(call, this.requests('WatchStreams').length);
      },
      MutateStreams: (call: MutateCall) => {
        this.#remember('MutateStreams', {});
        this.#mutate(call, this.requests('MutateStreams').length);
      },
    });
    this.#server.addService(
      clusterServiceDefinition,
      this.#unaryMethods(Object.keys(clusterServiceDefinition)),
    );
    this.#server.addService(
      storageServiceDefinition,
      // The server itself answers UNIMPLEMENTED to the others.
      this.#unaryMethods(
        Object.entries(storageServiceDefinition).flatMap(([name, { responseStream }]) =>
          responseStream ? [] : [name],
        ),
      ),
    );
    this.#port = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(`127.0.0.1:${this.#port}`, ServerCredentials.createInsecure(), (error, port) => {
        if (error) reject(error);
        else resolve(port);
      });
    });
  }

  /** Behaves like a killed process: connections break, and the port refuses new ones. */
  stop(): void {
    this.#server.forceShutdown();
  }

  #unaryMethods(methods: readonly string[]): UntypedServiceImplementation {
    return Object.fromEntries(
      methods.map((method) => [
        method,
        (call: ServerUnaryCall<Record<string, unknown>, unknown>, callback: sendUnaryData<unknown>) => {
          this.#remember(method, call.request);
          if (this.clusterUid !== '') call.sendMetadata(clusterHeader(this.clusterUid));
          this.#answer(method, call.request).then(
            (answer) => {
              callback(null, answer);
            },
            (error: unknown) => {
              callback(toCallStatus(error as SextonError));
            },
          );
        },
      ]),
    );
  }

  async #answer(method: string, request: unknown): Promise<unknown> {
    const handler = this.#unary.get(method);
    if (handler === undefined) throw new SextonError('UNIMPLEMENTED', `the fake has no ${method}`);
    return handler(request, this.requests(method).length);
  }

  #remember(method: string, request: unknown): void {
    this.calls.push({ method, request: request as Record<string, unknown> });
  }
}

function clusterHeader(clusterUid: string): Metadata {
  const header = new Metadata();
  header.set(CLUSTER_UID_HEADER, clusterUid);
  return header;
}

/** Streams of a three-node cluster of fakes, for `afterEach`. */
export async function startNodes(count: number): Promise<ScriptedNode[]> {
  return Promise.all(Array.from({ length: count }, () => ScriptedNode.start()));
}

/** A stream message from a server. */
export function wireStream(fields: Partial<Stream> = {}): Stream {
  return {
    tenant: '',
    name: 'app',
    incarnation: 7,
    state: 'STREAM_STATE_ACTIVE',
    prefix: 'app/7/',
    labels: { team: 'core' },
    revision: 7,
    createTime: { seconds: 1_700_000_000, nanos: 123_000_000 },
    etag: 'e7',
    ...fields,
  };
}

/** Ends a streaming call with a refusal, like a server. */
export function endWith(call: { emit(event: 'error', error: unknown): boolean }, error: SextonError): void {
  call.emit('error', toCallStatus(error));
}
