/**
 * The API definitions, loaded from proto/ once at start. Their types are generated from the same files
 * (`src/generated`, made by the build). The options here are the flags in proto/generate-types.js.
 *
 * 64-bit fields are JavaScript numbers. They are exact below 2^53. A larger number never becomes a safe
 * integer, so `Number.isSafeInteger` detects every one that was rounded.
 */
import { type ChannelCredentials, type ClientOptions, makeClientConstructor } from '@grpc/grpc-js';
import { loadSync, type MessageTypeDefinition, type PackageDefinition } from '@grpc/proto-loader';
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
import { assertDefined } from '../shared/assert.js';
import { packagePath } from '../shared/package-path.js';

const PROTO_DIRECTORY = packagePath('proto/');

const FILES = [
  'sexton/v1/stream_service.proto',
  'sexton/v1/ingest_service.proto',
  'sexton/v1/cluster_service.proto',
  'sexton/v1/storage_service.proto',
  'sexton/raft/v1/raft_service.proto',
  'sexton/raft/v1/relay_service.proto',
  'google/rpc/status.proto',
  'google/rpc/error_details.proto',
];

/** All definitions, for reflection. */
export const packageDefinition: PackageDefinition = loadSync(FILES, {
  longs: Number,
  enums: String,
  defaults: true,
  oneofs: true,
  includeDirs: [PROTO_DIRECTORY],
});

function definition(name: string): unknown {
  return assertDefined(packageDefinition[name], `${name} is not in ${PROTO_DIRECTORY}`);
}

/** The codec of a single message, for messages that are embedded in others as bytes. */
export function messageType<Input, Output>(name: string): MessageTypeDefinition<Input, Output> {
  return definition(name) as MessageTypeDefinition<Input, Output>;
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

export const StreamClient = makeClientConstructor(
  streamServiceDefinition,
  STREAM_SERVICE,
) as unknown as ClientConstructor<StreamServiceClient>;
export type StreamClient = StreamServiceClient;

export const IngestClient = makeClientConstructor(
  ingestServiceDefinition,
  INGEST_SERVICE,
) as unknown as ClientConstructor<IngestServiceClient>;
export type IngestClient = IngestServiceClient;

export const ClusterClient = makeClientConstructor(
  clusterServiceDefinition,
  CLUSTER_SERVICE,
) as unknown as ClientConstructor<ClusterServiceClient>;
export type ClusterClient = ClusterServiceClient;

export const StorageClient = makeClientConstructor(
  storageServiceDefinition,
  STORAGE_SERVICE,
) as unknown as ClientConstructor<StorageServiceClient>;
export type StorageClient = StorageServiceClient;
