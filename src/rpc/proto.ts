/**
 * The codecs of the API. The build parses proto/ into `src/generated`, and each codec is compiled at its first use.
 * proto-loader would also make a descriptor of every message, which slows the start of every command.
 *
 * 64-bit fields are JavaScript numbers. They are exact below 2^53. A larger number never becomes a safe
 * integer, so `Number.isSafeInteger` detects every one that was rounded.
 */
import {
  type ChannelCredentials,
  type ClientOptions,
  makeClientConstructor,
  type MethodDefinition,
  type ServiceDefinition,
} from '@grpc/grpc-js';
import protobuf from 'protobufjs';
import { DEFINITIONS } from '../generated/definitions.js';
import type { RaftServiceDefinition as RaftProto } from '../generated/sexton/raft/v1/RaftService.js';
import type { RelayServiceDefinition } from '../generated/sexton/raft/v1/RelayService.js';
import type {
  ClusterServiceClient,
  ClusterServiceDefinition,
} from '../generated/sexton/v1/ClusterService.js';
import type { IngestServiceClient, IngestServiceDefinition } from '../generated/sexton/v1/IngestService.js';
import type {
  StorageServiceClient,
  StorageServiceDefinition,
} from '../generated/sexton/v1/StorageService.js';
import type { StreamServiceClient, StreamServiceDefinition } from '../generated/sexton/v1/StreamService.js';

/** These are also the flags in proto/generate-types.js. */
const DECODING = { longs: Number, enums: String, defaults: true, oneofs: true };

const root = protobuf.Root.fromJSON({ nested: DEFINITIONS });

export interface MessageType<Input, Output> {
  readonly fields: readonly protobuf.Field[];
  readonly serialize: (message: Input) => Buffer;
  readonly deserialize: (bytes: Buffer) => Output;
}

/** The codec of a single message. `name` is looked up from `scope`. */
export function messageType<Input extends object, Output>(
  name: string,
  scope: protobuf.NamespaceBase = root,
): MessageType<Input, Output> {
  const type = scope.lookupType(name);
  return {
    fields: type.fieldsArray,
    serialize: (message) => type.encode(type.fromObject(message)).finish() as Buffer,
    deserialize: (bytes) => type.toObject(type.decode(bytes), DECODING) as Output,
  };
}

/** A service as grpc-js takes it. Its methods lack the descriptors and options that their generated types list. */
function definition(name: string): unknown {
  const service = root.lookupService(name);
  const methods: Record<string, MethodDefinition<object, object>> = {};
  for (const method of service.methodsArray) {
    const request = messageType<object, object>(method.requestType, service);
    const response = messageType<object, object>(method.responseType, service);
    methods[method.name] = {
      path: `/${name}/${method.name}`,
      originalName: protobuf.util.lcFirst(method.name),
      requestStream: method.requestStream === true,
      responseStream: method.responseStream === true,
      requestSerialize: request.serialize,
      requestDeserialize: request.deserialize,
      responseSerialize: response.serialize,
      responseDeserialize: response.deserialize,
    };
  }
  return methods;
}

export const STREAM_SERVICE = 'sexton.v1.StreamService';
export const INGEST_SERVICE = 'sexton.v1.IngestService';
export const CLUSTER_SERVICE = 'sexton.v1.ClusterService';
export const STORAGE_SERVICE = 'sexton.v1.StorageService';
export const RAFT_SERVICE = 'sexton.raft.v1.RaftService';

export const streamServiceDefinition = definition(STREAM_SERVICE) as StreamServiceDefinition;
export const ingestServiceDefinition = definition(INGEST_SERVICE) as IngestServiceDefinition;
export const clusterServiceDefinition = definition(CLUSTER_SERVICE) as ClusterServiceDefinition;
export const storageServiceDefinition = definition(STORAGE_SERVICE) as StorageServiceDefinition;
/**
 * As generated. The server uses `raftServiceDefinition` of transport/wire/raft-service.ts, which has its own
 * codec.
 */
export const raftProtoDefinition = definition(RAFT_SERVICE) as RaftProto;
export const relayServiceDefinition = definition('sexton.raft.v1.RelayService') as RelayServiceDefinition;

/** `new Client('host:port', credentials, options)`. Connects at the first call. */
export type ClientConstructor<Client> = new (
  address: string,
  credentials: ChannelCredentials,
  options?: ClientOptions,
) => Client;

function clientOf<Client>(methods: ServiceDefinition, name: string): ClientConstructor<Client> {
  return makeClientConstructor(methods, name) as unknown as ClientConstructor<Client>;
}

export const StreamClient = clientOf<StreamServiceClient>(streamServiceDefinition, STREAM_SERVICE);
export type StreamClient = StreamServiceClient;

export const IngestClient = clientOf<IngestServiceClient>(ingestServiceDefinition, INGEST_SERVICE);
export type IngestClient = IngestServiceClient;

export const ClusterClient = clientOf<ClusterServiceClient>(clusterServiceDefinition, CLUSTER_SERVICE);
export type ClusterClient = ClusterServiceClient;

export const StorageClient = clientOf<StorageServiceClient>(storageServiceDefinition, STORAGE_SERVICE);
export type StorageClient = StorageServiceClient;
