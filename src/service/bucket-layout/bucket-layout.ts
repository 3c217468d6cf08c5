/**
 * How a log system arranges its streams in a bucket. Purges, audits, checks and the server know a system's names only
 * through this interface. `layouts.ts` chooses the implementation. Everything is pure.
 *
 * `relative` is a key without the prefix of its stream.
 */
import type { LiveFormat } from './live-format.js';

export interface BucketLayout {
  readonly name: string;
  /** The system's name in messages. Undefined: any program may write below a prefix, and `keys` are only a precaution. */
  readonly writer: string | undefined;
  /** The prefix of a stream that is created without one. Undefined: the catalog assigns one to each incarnation. */
  defaultPrefix(tenant: string, name: string): string | undefined;
  /** The stream that the prefix denotes in this layout. Undefined: none. */
  streamAt(prefix: string): KeyOwner | undefined;
  readonly keys: KeyRules;
  /** Undefined: the system keeps nothing outside the prefixes of its streams. */
  readonly deployment: DeploymentFormat | undefined;
  /** Undefined: a live stream has no metadata that a check could compare with the bucket. */
  readonly liveFormat: LiveFormat | undefined;
}

export interface KeyOwner {
  readonly prefix: string;
  /** '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
}

/** What the keys below the prefix of a stream mean. */
export interface KeyRules {
  /** The folder of a stream's metadata. A purge deletes it last (P7). */
  readonly metadataFolder: string;
  /** The key that makes a stream exist where there is no such folder. */
  readonly looseMetadataKey: string;
  /** The common beginning of both. */
  readonly metadataKeysPrefix: string;
  /** The key directly below the folder of a tenant. */
  readonly tenantMarker: string;
  /** The beginning of the name of a data folder. Names in such a folder may come from events, and prove nothing. */
  readonly dataFolderStart: string;
  isDataFolder(relative: string): boolean;
  /** Whether the system regards a stream as existing because of this key. */
  makesStream(relative: string): boolean;
  /** Whether a later incarnation at the same prefix writes the same key again. */
  recurs(relative: string): boolean;
  /** Whether the key is an index of data files. A node cannot write one once the stream's metadata is gone. */
  isManifest(relative: string): boolean;
  /** Whether nodes that have missed the delete write such keys. */
  isFromLateNode(relative: string): boolean;
  /** Whether any version of the system can have written the key. It is more lenient than `isOwnName`. */
  isInWritersPlace(relative: string): boolean;
  /** The earliest time at which a node accepted the events of a data file. Undefined: the key does not show it. */
  eventTimeMs(relative: string): number | undefined;
  /** A relative key that sorts before every data file whose `eventTimeMs` is later than this time. */
  eventsStartAfter(timeMs: number): string;
  /** Reads an object that makes a stream. Undefined: it has no readable time of creation. */
  parseMetadata(bytes: Uint8Array): StreamMetadata | undefined;
  partOf(relative: string): KeyPart;
  /** Whether the name shows that the system wrote this object. Other programs also write `date=D/manifest.json`, for example. */
  isOwnName(relative: string): boolean;
  /** The prefix of the stream, if the rest of the whole `key` has a form that only log data has. */
  prefixByLooks(key: string): string | undefined;
}

export interface StreamMetadata {
  /** Milliseconds since the epoch, by the clock of the node that created the stream. */
  readonly createdMs: number;
  /** The time of the first event. Undefined: there was none yet, or the metadata does not contain it. */
  readonly firstEventMs: number | undefined;
}

export type KeyPart =
  /** Makes a complete stream. */
  | { readonly kind: 'streamJson'; readonly nodeId: string | undefined }
  | { readonly kind: 'metadata'; readonly nodeId: string | undefined }
  /** `certain`: no other system uses such a name. `namedMs`: the time in the name, by the clock of the node. */
  | {
      readonly kind: 'data';
      readonly nodeId: string | undefined;
      readonly certain: boolean;
      readonly namedMs: number | undefined;
    }
  /** In a dot folder other than the metadata folder. It belongs to another program and is never touched. */
  | { readonly kind: 'hidden' }
  | { readonly kind: 'other' };

/** What a system keeps outside the prefixes of its users' streams. */
export interface DeploymentFormat {
  /** The object that shows that the system uses the bucket. */
  readonly key: string;
  /** Reads that object. Undefined: it is not valid. */
  idOf(bytes: Uint8Array): string | undefined;
  readonly registryFolder: string;
  /** An object in the registry folder. It exists if the deployment has moved its metadata from the bucket to a database. */
  readonly databaseMarkerKey: string;
  /** Reads only the key of an entry, because the object may contain a credential. */
  registeredNode(key: string): { readonly nodeId: string; readonly ingests: boolean } | undefined;
  /** Reads an entry, and keeps nothing but the node's URL, without a final slash. Undefined: it has none. */
  urlOfNode(bytes: Uint8Array): string | undefined;
  /** Below it, the system marks the prefixes that it is deleting itself. */
  readonly deletionsFolder: string;
  /** The keys that the marker of a prefix can have. While one exists, the system empties the prefix, also after a restart. */
  deletionMarkerKeys(prefix: string): readonly string[];
  /** For an operator: why such a marker stays, and what ends it. */
  readonly stuckDeletionAdvice: string;
  /** A stream that the system creates for itself. */
  isInternalStream(name: string): boolean;
  /** The internal stream with values of every field of every stream. */
  readonly fieldStatsStream: string;
  /** The object below the prefix of {@link fieldStatsStream} that lists the latest files of this stream. No retention removes it. */
  checkpointKey(stream: KeyOwner): string;
}
