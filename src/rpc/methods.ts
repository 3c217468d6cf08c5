/** The methods of the services, and the types of their messages. All of it follows from the proto files. */
import type { RaftServiceDefinition } from '../generated/sexton/raft/v1/RaftService.js';
import type { RelayServiceDefinition } from '../generated/sexton/raft/v1/RelayService.js';
import type { ClusterServiceDefinition } from '../generated/sexton/v1/ClusterService.js';
import type { IngestServiceDefinition } from '../generated/sexton/v1/IngestService.js';
import type { StorageServiceDefinition } from '../generated/sexton/v1/StorageService.js';
import type { StreamServiceDefinition } from '../generated/sexton/v1/StreamService.js';

/** A generated definition allows any string as a key. This keeps the methods that it declares. */
type Declared<Service> = { [Name in keyof Service as string extends Name ? never : Name]: Service[Name] };

type Definitions = Declared<StreamServiceDefinition> &
  Declared<IngestServiceDefinition> &
  Declared<ClusterServiceDefinition> &
  Declared<StorageServiceDefinition>;

/** For example `GetStream`. No two services have a method of the same name. */
export type Method = keyof Definitions;

/** A method that members call on each other. */
export type PeerMethod = keyof (Declared<RaftServiceDefinition> & Declared<RelayServiceDefinition>);

/** A decoded request. It has every field. */
export type RequestOf<Name extends Method> = ReturnType<Definitions[Name]['requestDeserialize']>;

/** A request to be encoded. It may omit fields that have their default. */
export type SentRequestOf<Name extends Method> = Parameters<Definitions[Name]['requestSerialize']>[0];

/** A complete answer: one that lacks a field does not compile. */
export type ResponseOf<Name extends Method> = ReturnType<Definitions[Name]['responseDeserialize']>;
