/**
 * Server reflection, with which tools such as grpcurl find the services and their messages.
 *
 * The descriptors of proto-loader are not valid for other protobuf libraries: they have one file for each package but no imports, field
 * names in camel case, wrong names for the entries of maps, and wrong ends of reserved ranges. They are repaired here.
 */
import type { handleBidiStreamingCall, MethodDefinition, Server } from '@grpc/grpc-js';
import { loadSync, type MessageTypeDefinition, type PackageDefinition } from '@grpc/proto-loader';
import { ReflectionService } from '@grpc/reflection';
import { protoPath as healthProtoPath } from 'grpc-health-check';
import {
  CLUSTER_SERVICE,
  INGEST_SERVICE,
  messageType,
  RAFT_SERVICE,
  STORAGE_SERVICE,
  STREAM_SERVICE,
} from '../../../rpc/proto.js';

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

/** The parts of google/protobuf/descriptor.proto that are changed here. */
interface File {
  name: string;
  package: string;
  dependency?: string[];
  messageType?: Message[];
}

interface Message {
  name: string;
  field?: { name: string; jsonName?: string; typeName?: string }[];
  oneofDecl?: { name: string }[];
  nestedType?: Message[];
  reservedRange?: unknown[];
  options?: { mapEntry?: boolean };
}

/** A package may use the types of those before it. */
const PACKAGES = ['google.protobuf', 'google.rpc', 'sexton.v1', 'sexton.raft.v1'];

/**
 * In the form that @grpc/reflection takes. Every type of a package definition carries the descriptors of all files, so that one
 * type is enough. Reflection would decode them once for each type.
 */
function reflectedFiles(): PackageDefinition {
  const codec = typeIn<File>('google/protobuf/descriptor.proto', 'google.protobuf.FileDescriptorProto');
  const own = messageType('sexton.v1.Stream');
  const health = typeIn(healthProtoPath, 'grpc.health.v1.HealthCheckRequest');
  const files = [...own.fileDescriptorProtos, ...health.fileDescriptorProtos].map(codec.deserialize);
  for (const file of files) {
    const usable = PACKAGES.slice(0, Math.max(0, PACKAGES.indexOf(file.package)));
    file.dependency = files.filter((other) => usable.includes(other.package)).map(({ name }) => name);
    file.messageType?.forEach(repair);
  }
  return { files: { ...own, fileDescriptorProtos: files.map(codec.serialize) } } as PackageDefinition;
}

function typeIn<Value>(path: string, name: string): MessageTypeDefinition<Value, Value> {
  return loadSync(path)[name] as unknown as MessageTypeDefinition<Value, Value>;
}

function repair(message: Message): void {
  const { field: fields = [], oneofDecl = [], nestedType = [] } = message;
  // protobufjs 7 writes their end as inclusive, and 8 as exclusive. No caller needs them.
  delete message.reservedRange;
  for (const each of [...fields, ...oneofDecl])
    each.name = each.name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  for (const field of fields)
    field.jsonName = field.name.replaceAll(/_(.)/g, (_match, letter: string) => letter.toUpperCase());
  for (const nested of nestedType) {
    repair(nested);
    if (nested.options?.mapEntry !== true) continue;
    for (const field of fields) if (field.typeName === nested.name) field.typeName += 'Entry';
    nested.name += 'Entry';
  }
}
