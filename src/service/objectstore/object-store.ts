/**
 * The port to a bucket, with only the operations that purges, audits and the ownership marker need. Its
 * implementations are the files `store.ts` in the folders beside this file. They pass the same contract suite.
 *
 * Every call takes an AbortSignal and rejects with its reason when it fires. Every call also has its own hard deadline. No call
 * retries, except as its documentation says: the purger is responsible for pacing and retries (P6).
 */

export interface ObjectInfo {
  readonly key: string;
  /** Whole, 0 to 2^53 - 1 (`store-numbers.ts`). */
  readonly sizeBytes: number;
  /** The store's clock, whole ms since the epoch, from 1970 to 9999. */
  readonly lastModifiedMs: number;
  /** Undefined: the listing has none. */
  readonly etag: string | undefined;
  /** A symbolic link in a local directory. Its data lies elsewhere. */
  readonly isLink?: true;
}

export interface ListedObject {
  readonly key: string;
  readonly etag: string;
}

export interface VersionInfo extends ObjectInfo {
  /** 'null' on a bucket that was never versioned. */
  readonly versionId: string;
  readonly isDeleteMarker: boolean;
  readonly isLatest: boolean;
}

export interface UploadInfo {
  readonly key: string;
  readonly uploadId: string;
  /** See {@link ObjectInfo.lastModifiedMs}. If the age is unknown: the time of the listing, which is the latest possible one. */
  readonly initiatedMs: number;
  /** The listing has no time for this upload. It may have any age. */
  readonly isAgeUnknown?: true;
}

/** One page. `next` is undefined only when the listing is complete. An empty page may be followed by more. */
export interface Page<T> {
  readonly items: readonly T[];
  readonly next: string | undefined;
}

export interface ObjectPage extends Page<ObjectInfo> {
  /** With a delimiter: the prefixes up to and including it. */
  readonly commonPrefixes: readonly string[];
}

export interface VersionPage extends Page<VersionInfo> {
  /** With a delimiter, if the store supports one in this listing. See {@link ObjectPage}. */
  readonly commonPrefixes?: readonly string[];
}

export interface ListOptions {
  readonly prefix: string;
  /** Only keys after this one, exclusive, in UTF-8 binary order. Ignored when `page` is given. */
  readonly startAfter?: string;
  /** `next` of the previous page. */
  readonly page?: string;
  /** Default and maximum: 1,000. */
  readonly maxKeys?: number;
  readonly delimiter?: '/';
}

export interface CallOptions {
  readonly signal: AbortSignal;
}

export interface ReadOptions extends CallOptions {
  /** The largest object to read. Default: `OBJECT_BYTES_MAX`, 1 MiB. */
  readonly maxBytes?: number;
}

export interface PrepareDeleteOptions extends CallOptions {
  /** How long the request may be sent. Default and maximum: `DELETE_EXPIRY_MS`. At least 2 s, because the store counts in seconds. */
  readonly expiryMs?: number;
}

export interface DeleteTarget {
  readonly key: string;
  /** Deletes exactly this version or marker. Absent: the current object. */
  readonly versionId?: string;
  /** Delete only if the object still has this etag. Only `capabilities.conditionalDelete` promises that. */
  readonly ifMatch?: string;
}

/**
 * The outcome for one key, as the store reports it (P6). `deleted` proves nothing on its own (P4). `unaccounted` means that
 * the response did not mention the key: only the next listing can show its state.
 */
export type DeleteOutcome =
  | { readonly kind: 'deleted' }
  | { readonly kind: 'unaccounted' }
  | { readonly kind: 'failed'; readonly error: ObjectStoreError };

/**
 * A delete request that is ready to send. Its bytes are fixed, and it expires at `expiresAtMs`; the store's clock enforces this
 * if `capabilities.requestExpiry` is set. The order is (P2): list, prepare, confirm leadership by a quorum round trip, send.
 */
export interface PreparedDelete {
  readonly targets: readonly DeleteTarget[];
  /** By our wall clock, in ms. Never earlier than the time from which the store refuses the request, even if our clock is wrong. */
  readonly expiresAtMs: number;
  /**
   * Call it at most once. Resolves to one outcome per target, in order. Throws {@link ObjectStoreError} when the request as a
   * whole failed. The state of the keys is then unknown, because the store may still apply the request.
   */
  send(call: CallOptions): Promise<readonly DeleteOutcome[]>;
}

export interface Capabilities {
  /** Never enabled, enabled, or suspended after it was enabled. In the last two cases a purge must delete versions. */
  readonly versioning: 'never' | 'enabled' | 'suspended';
  /** An object may have snapshots, whatever `versioning` says. They are listed as versions, and deleted with their object. */
  readonly hasSnapshots?: true;
  /** The store honours If-Match on deletes, and does not only parse it. */
  readonly conditionalDelete: boolean;
  /**
   * The store accepts If-Match, but the probe could not try whether it honours it, and requests do not expire. Deletes must carry
   * it nevertheless: a later probe may find it honoured, and the purge then counts on it for all of its requests (P11).
   */
  readonly needsUncheckedConditions?: boolean;
  /** The store honours If-Match inside batches too. False: a conditional delete costs one request for each key. */
  readonly conditionalBatches: boolean;
  /** The store honours If-None-Match on writes: if two clients create one key, it refuses one of them (P9). */
  readonly conditionalCreate: boolean;
  /** The store refuses a delete request after its expiry, and reports its time, which is used to sign requests. */
  readonly requestExpiry: boolean;
  /** Maximum number of keys in one delete request, 1 to 1,000. */
  readonly deleteBatchMax: number;
  readonly multipartUploads: boolean;
  /** The store's clock minus ours, from the Date header. Undefined if there is no such header. */
  readonly clockOffsetMs: number | undefined;
  /** The possible error of the offset: half of the round trip, plus half of the range that the header leaves open. Absent: no error. */
  readonly clockErrorMs?: number;
  /** The store retains new objects, as with a default retention of Object Lock. */
  readonly isLocked?: true;
  /** Why the probe could not write. The features that only an object can show then count as absent. Absent: it could. */
  readonly writeProblem?: string;
  /** What the probe could not check, or what a purge cannot reach in this store: one sentence each, for status and `doctor`. */
  readonly limits?: readonly string[];
}

/** Whether only `listVersions` shows everything that the bucket stores. */
export function mayHaveVersions(capabilities: Pick<Capabilities, 'versioning' | 'hasSnapshots'>): boolean {
  return capabilities.versioning !== 'never' || capabilities.hasSnapshots === true;
}

/** The settings of a bucket that `doctor` may ask an operator to look at. */
export type BucketSetting = 'lifecycle' | 'replication' | 'softDelete';

/** A line for the vendor's command-line tool. */
export type VendorCommand = `${'aws' | 'az' | 'gcloud'} ${string}`;

export interface ExpiryRule {
  /** '' = the rule has no name. */
  readonly id: string;
  /** '' = the whole bucket. */
  readonly prefix: string;
}

/** What a store may keep of an object after it has deleted the object and every version of it. */
export interface RetainedCopies {
  /** The prefixes of the enabled replication rules; '' is the whole bucket. Undefined: the store does not say. */
  readonly replicatedPrefixes: readonly string[] | undefined;
  /** `default`: this provider enables it for new buckets, and the store cannot be asked. `never`: it is off, or does not exist. */
  readonly softDelete: 'never' | 'enabled' | 'default' | 'unknown';
  /** The store's listing may omit unfinished uploads. */
  readonly hidesUploads: boolean;
  /** Why a setting is unknown, if the request has failed and another one may succeed. */
  readonly failure?: string;
}

export interface ObjectStore {
  /** For display: kind, bucket or path, endpoint. Never contains a credential. */
  readonly description: string;
  /** The absolute path of a local store. Symbolic links in it are not resolved. */
  readonly directory?: string | undefined;
  /** The bucket's name, if the store is S3. */
  readonly s3Bucket?: string;
  /**
   * Finds out what the store supports, with scratch keys below `.sexton/probe/`, which it removes again.
   * Throws ObjectStoreError that names the problem: unreachable, no such bucket, access denied.
   */
  probe(call: CallOptions): Promise<Capabilities>;
  listObjects(options: ListOptions, call: CallOptions): Promise<ObjectPage>;
  listVersions(options: ListOptions, call: CallOptions): Promise<VersionPage>;
  listUploads(
    options: Omit<ListOptions, 'startAfter' | 'delimiter'>,
    call: CallOptions,
  ): Promise<Page<UploadInfo>>;
  /** 1 to `capabilities.deleteBatchMax` targets. Not before the first response of the store, because its time is unknown (P11). */
  prepareDelete(targets: readonly DeleteTarget[], call: PrepareDeleteOptions): Promise<PreparedDelete>;
  /** Succeeds if the upload is already gone. */
  abortUpload(upload: UploadInfo, call: CallOptions): Promise<void>;
  /** For small objects (markers), at most 1 MiB. `ifNoneMatch`: create only; throws PRECONDITION_FAILED if the object exists. */
  putObject(
    key: string,
    body: Uint8Array,
    options: { readonly ifNoneMatch?: boolean },
    call: CallOptions,
  ): Promise<void>;
  /**
   * Like {@link putObject}, for a file of another program. It keeps what that program needs to read the file, such as its key or its
   * owner. Throws PRECONDITION_FAILED unless the object still has the etag of its listing, and UNSUPPORTED if the server would ignore
   * that condition. Absent: the store has no such write.
   */
  replaceObject?(listed: ListedObject, body: Uint8Array, call: CallOptions): Promise<void>;
  /** Undefined: no such object. Throws INVALID with the code `EntityTooLarge` above `maxBytes`, without reading the rest. */
  getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined>;
  deleteObject(key: string, call: CallOptions): Promise<void>;
  /** The lifecycle rules that remove small objects without tags. Throws if they are not known. Absent: the store has no such rules. */
  expiryRules?(call: CallOptions): Promise<readonly ExpiryRule[]>;
  /** For the receipt of a purge. Absent: a delete leaves no copy that the store knows of. */
  retainedCopies?(call: CallOptions): Promise<RetainedCopies>;
  /**
   * Whether an object, a version or a delete marker that is named like `prefix` without its last slash hides the keys below
   * `prefix` from listings. An empty listing then proves nothing. Absent: no object hides another one in this store.
   */
  isHiddenByObject?(prefix: string, call: CallOptions): Promise<boolean>;
  /** Throws UNSUPPORTED, with the cause, if no listing can prove `prefix` empty. Absent: the store treats all prefixes alike. */
  assertPurgeable?(prefix: string, call: CallOptions): Promise<void>;
  /**
   * From now on, every call fails with NO_SUCH_BUCKET unless the ownership marker has this content (P9). The probe and reads of the
   * marker itself are exempt. Absent: the address of the store cannot come to show another bucket from one request to the next.
   */
  expectMarker?(marker: Uint8Array): void;
  /** The command that shows a setting of this bucket. Absent or undefined: there is no such command. */
  commandToShow?(setting: BucketSetting): VendorCommand | undefined;
  close(): Promise<void>;
}

/** What a listing must know about the store. */
export type ReadCapabilities = Pick<
  Capabilities,
  'versioning' | 'hasSnapshots' | 'multipartUploads' | 'clockOffsetMs' | 'clockErrorMs' | 'limits'
> & {
  /** The store may have old versions or unfinished uploads, but does not list them. `limits` says why. */
  readonly hidesVersions?: boolean;
  readonly hidesUploads?: boolean;
};

/** The part of the port that audits, checks and scans use. Every store has it; `openReadOnlyStore` returns nothing more. */
export interface ObjectReader extends Pick<
  ObjectStore,
  | 'description'
  | 'directory'
  | 'listObjects'
  | 'listVersions'
  | 'listUploads'
  | 'getObject'
  | 'isHiddenByObject'
  | 'close'
> {
  probe(call: CallOptions): Promise<ReadCapabilities>;
}

/** The text for a prefix of which {@link ObjectStore.isHiddenByObject} is true. */
export function hiddenPrefixText(prefix: string): string {
  return (
    `the object ${JSON.stringify(prefix.slice(0, -1))} hides the keys below ${JSON.stringify(prefix)} from the listings of this store. ` +
    'It belongs to no stream: move it or delete it, with all its versions and delete markers'
  );
}

/**
 * The meaning of a failure for the purger. The purger decides by this alone:
 *
 * - THROTTLED: slow down; the same request can succeed later.
 * - TRANSIENT: a timeout, a connection error or a 5xx. Retry; the request may have been applied.
 * - ACCESS_DENIED, OBJECT_LOCKED, NO_SUCH_BUCKET, BAD_CREDENTIALS, UNSUPPORTED: an operator must act: BLOCKED (P5).
 * - PRECONDITION_FAILED: the object has changed since it was listed.
 * - EXPIRED: the signature of the prepared request, or its credentials, have expired. Prepare the request again.
 * - INVALID: our request is wrong. This is a bug, or the store deviates from S3.
 */
export const STORE_ERROR_KINDS = [
  'THROTTLED',
  'TRANSIENT',
  'ACCESS_DENIED',
  'BAD_CREDENTIALS',
  'OBJECT_LOCKED',
  'NO_SUCH_BUCKET',
  'UNSUPPORTED',
  'PRECONDITION_FAILED',
  'EXPIRED',
  'INVALID',
] as const;
export type StoreErrorKind = (typeof STORE_ERROR_KINDS)[number];

export class ObjectStoreError extends Error {
  override readonly name = 'ObjectStoreError';
  readonly kind: StoreErrorKind;
  /** The store's own code, for example `SlowDown`. Undefined if the store sent none. For messages and metrics. */
  readonly code: string | undefined;
  /** The message without the remedy. */
  readonly problem: string;
  /** What an operator can do, in the vendor's terms: for example, the permission to allow. The message ends with it. */
  readonly remedy: string | undefined;
  /** What an operator can run next, if the store knows something better than `doctor`. */
  readonly command: VendorCommand | undefined;
  /** What the identity lacks, if the store has denied the request and names no other cause. */
  readonly permission: string | undefined;

  constructor(
    kind: StoreErrorKind,
    code: string | undefined,
    problem: string,
    options?: ErrorOptions & Partial<Pick<ObjectStoreError, 'remedy' | 'command' | 'permission'>>,
  ) {
    const remedy = options?.remedy;
    super(remedy === undefined ? problem : `${problem}; ${remedy}`, options);
    this.problem = problem;
    this.remedy = remedy;
    this.command = options?.command;
    this.permission = options?.permission;
    this.kind = kind;
    this.code = code;
  }
}

/** Whether `error` is a failure of the store, of one of these kinds. */
export function isStoreError<Kind extends StoreErrorKind>(
  error: unknown,
  ...kinds: readonly Kind[]
): error is ObjectStoreError & { readonly kind: Kind } {
  return error instanceof ObjectStoreError && kinds.some((kind) => kind === error.kind);
}
