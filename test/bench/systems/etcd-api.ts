/** Calls etcd through gRPC. The messages are those of `etcd.proto`. */
import { credentials, makeClientConstructor, type ServiceError } from '@grpc/grpc-js';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { fileURLToPath } from 'node:url';

interface Messages {
  readonly Put: { request: PutRequest; response: object };
  readonly Status: {
    request: object;
    response: {
      readonly header: { readonly memberId: string };
      readonly leader: string;
      readonly raftIndex: string;
      readonly raftAppliedIndex: string;
    };
  };
}

interface PutRequest {
  readonly key: Buffer;
  readonly value: Buffer;
}

type Call = (
  request: object,
  options: { readonly deadline: number },
  done: (error: ServiceError | null, response: unknown) => void,
) => void;

/** Member ids use all 64 bits: they are strings. */
const definition = loadSync(fileURLToPath(new URL('etcd.proto', import.meta.url)), {
  longs: String,
  enums: String,
  defaults: true,
  oneofs: true,
});
const [Kv, Maintenance] = ['KV', 'Maintenance'].map((service) =>
  makeClientConstructor(definition[`etcdserverpb.${service}`] as ServiceDefinition, service),
);

/** Like etcd's own clients: one channel to all members, which takes turns between them. */
const CHANNEL_OPTIONS = {
  'grpc.service_config': JSON.stringify({ loadBalancingConfig: [{ round_robin: {} }] }),
  // Each client has its own connections, as separate programs do.
  'grpc.use_local_subchannel_pool': 1,
  // Otherwise a member that is started again is not connected for up to two minutes.
  'grpc.max_reconnect_backoff_ms': 100,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.enable_http_proxy': 0,
};

export class EtcdApi {
  readonly #clients: Readonly<Record<keyof Messages, InstanceType<NonNullable<typeof Kv>>>>;

  constructor(endpoints: readonly string[]) {
    if (Kv === undefined || Maintenance === undefined) throw new Error('etcd.proto has no service');
    const address = `ipv4:${endpoints.join(',')}`;
    const kv = new Kv(address, credentials.createInsecure(), CHANNEL_OPTIONS);
    const maintenance = new Maintenance(address, credentials.createInsecure(), CHANNEL_OPTIONS);
    this.#clients = { Put: kv, Status: maintenance };
  }

  call<Method extends keyof Messages>(
    method: Method,
    request: Messages[Method]['request'],
    timeoutMs: number,
  ): Promise<Messages[Method]['response']> {
    const client = this.#clients[method];
    return new Promise((resolve, reject) => {
      (client[method] as Call).call(
        client,
        request,
        { deadline: Date.now() + timeoutMs },
        (error, response) => {
          if (error === null) resolve(response as Messages[Method]['response']);
          else reject(error);
        },
      );
    });
  }

  close(): void {
    this.#clients.Put.close();
    this.#clients.Status.close();
  }
}
