/** Server reflection, with which tools such as grpcurl find the services and their messages. */
import type { handleBidiStreamingCall, MethodDefinition, Server } from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';
import {
  CLUSTER_SERVICE,
  INGEST_SERVICE,
  RAFT_SERVICE,
  STORAGE_SERVICE,
  STREAM_SERVICE,
} from '../../rpc/proto.js';
import { reflectedFiles } from './descriptors.js';

type Service = Parameters<Server['addService']>;
type Handler = handleBidiStreamingCall<unknown, unknown>;

const HEALTH_SERVICE = 'grpc.health.v1.Health';
const METHOD = 'ServerReflectionInfo';
const PATHS = ['v1', 'v1alpha'].map((version) => `/grpc.reflection.${version}.ServerReflection/${METHOD}`);

/** Built at the first call, because that takes a tenth of a node's start. They have no state: all servers of a process share them. */
let services: readonly Service[] | undefined;

export function addReflection(server: Server): void {
  for (const path of PATHS) {
    const method: MethodDefinition<unknown, unknown> = {
      path,
      requestStream: true,
      responseStream: true,
      requestSerialize: (request) => methodAt(path).requestSerialize(request),
      requestDeserialize: (bytes) => methodAt(path).requestDeserialize(bytes),
      responseSerialize: (response) => methodAt(path).responseSerialize(response),
      responseDeserialize: (bytes) => methodAt(path).responseDeserialize(bytes),
    };
    const handle: Handler = (call) => methodAt(path).handle(call);
    server.addService({ [METHOD]: method }, { [METHOD]: handle });
  }
}

function methodAt(path: string): MethodDefinition<unknown, unknown> & { readonly handle: Handler } {
  services ??= buildServices();
  for (const [{ [METHOD]: method }, handlers] of services)
    if (method?.path === path) return { ...method, handle: handlers[METHOD] as Handler };
  throw new Error(`@grpc/reflection does not implement ${path}`);
}

function buildServices(): readonly Service[] {
  const built: Service[] = [];
  new ReflectionService(reflectedFiles(), {
    services: [
      STREAM_SERVICE,
      INGEST_SERVICE,
      CLUSTER_SERVICE,
      STORAGE_SERVICE,
      RAFT_SERVICE,
      HEALTH_SERVICE,
    ],
  }).addToServer({ addService: (...service) => built.push(service) });
  return built;
}
