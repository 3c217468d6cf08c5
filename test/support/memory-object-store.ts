/**
 * An object store over {@link BucketContents} that records every request and injects faults. It can throttle, refuse single
 * keys, omit keys from an answer, and apply a delete after it reported a failure or after the caller gave up. Its listings can
 * be truncated or unsorted, and can have empty pages.
 */
import { compareKeys } from '../../src/objectstore/key-order.js';
import { ObjectStoreError } from '../../src/objectstore/object-store.js';
import type {
  CallOptions,
  Capabilities,
  DeleteOutcome,
  DeleteTarget,
  ListOptions,
  ObjectInfo,
  ObjectPage,
  ObjectStore,
  Page,
  PreparedDelete,
  PrepareDeleteOptions,
  StoreErrorKind,
  UploadInfo,
  VersionInfo,
  VersionPage,
} from '../../src/objectstore/object-store.js';
import { delay, type Clock } from '../../src/shared/clock.js';
import { BucketContents, etagOf, type StoredUpload, type Version } from './bucket-contents.js';

export type StoreRequest =
  | { readonly kind: 'probe' }
  | {
      readonly kind: 'listObjects' | 'listVersions' | 'listUploads';
      readonly prefix: string;
      readonly page: string | undefined;
      readonly startAfter: string | undefined;
      readonly delimiter: string | undefined;
    }
  | { readonly kind: 'delete'; readonly targets: readonly DeleteTarget[] }
  | { readonly kind: 'get' | 'put'; readonly key: string }
  | { readonly kind: 'abort'; readonly upload: UploadInfo };

export interface RecordedRequest {
  readonly sequence: number;
  readonly caller: string;
  readonly request: StoreRequest;
  readonly atMs: number;
}

/** A fault of a whole request. */
export interface RequestFault {
  readonly error: ObjectStoreError;
  /** The store still applies the request, this long after it reported the failure. Absent: never. */
  readonly appliedAfterMs?: number;
}

/** A fault of one key inside a served delete request. */
export type KeyFault =
  | { readonly kind: 'failed'; readonly error: ObjectStoreError }
  | { readonly kind: 'unaccounted'; readonly applied: boolean }
  /** The store reports `deleted` and keeps the object. */
  | { readonly kind: 'lie' };

export interface MemoryStoreOptions {
  readonly clock: Clock;
  readonly versioning?: 'never' | 'enabled' | 'suspended';
  readonly latencyMs?: number;
  readonly pageKeys?: number;
  readonly deleteBatchMax?: number;
  /** Delete requests past their expiry are refused. Default true. */
  readonly requestExpiry?: boolean;
  /** If-Match on deletes is honoured; else it is ignored. Default false. */
  readonly conditionalDelete?: boolean;
  /** If-None-Match on writes is honoured; else it is ignored. Default true. */
  readonly conditionalCreate?: boolean;
}

const EXPIRY_MS = 60_000;
/** Stands for a body of zeros, which is allocated only when it is read. */
const ZEROS = new Uint8Array(0);
/** A page token that means the beginning. */
const EMPTY_START = '\n';

export function storeError(
  kind: StoreErrorKind,
  code?: string,
  message = `injected failure: ${kind}`,
): ObjectStoreError {
  return new ObjectStoreError(kind, code, message);
}

export class MemoryObjectStore {
  readonly clock: Clock;
  readonly requests: RecordedRequest[] = [];
  latencyMs: number;
  /** Requests that mention this text are not answered for an hour. */
  hangsOn: string | undefined;
  /** Deletes take this many times as long as everything else, as they do on real servers. */
  deleteSlowness = 1;
  /** Prepares count too: they order a send against a confirmation of leadership. */
  nextSequence = 0;
  unsorted = false;
  /** Listed by every listing of objects, whatever was asked for. */
  strayKey: string | undefined;
  /** Listings ignore the delimiter. */
  ignoresDelimiter = false;
  /** Listings begin at the first key, wherever they are asked to begin. */
  ignoresStartAfter = false;
  /** Listings return at most this number of folders and claim to be complete. */
  foldersCut = Infinity;
  /** Listings of versions end after this number of entries and claim to be complete. */
  versionsCut = Infinity;
  /** The same limit for listings of objects. */
  objectsCut = Infinity;
  /** Numbers that listings report for an object, version or upload instead of its own. */
  numbersOf: (key: string) => { readonly sizeBytes?: number; readonly writtenMs?: number } = () => ({});
  emptyPages = false;
  inFlight = 0;
  maxInFlight = 0;
  onRequest: (request: StoreRequest, caller: string) => RequestFault | undefined = () => undefined;
  onKey: (target: DeleteTarget) => KeyFault | undefined = () => undefined;
  /** Called as a delete request leaves its sender. */
  onSend: (sent: {
    readonly caller: string;
    readonly preparedSequence: number;
    readonly sentSequence: number;
    readonly targets: readonly DeleteTarget[];
    readonly expiresAtMs: number;
  }) => void = () => undefined;
  /** Markers that were written through the port. They are kept separately, so that no test has to count them. */
  readonly small = new Map<string, Uint8Array>();
  readonly #supports: Pick<Capabilities, 'requestExpiry' | 'conditionalDelete' | 'conditionalCreate'>;
  readonly #pageKeys: number;
  readonly #deleteBatchMax: number;
  readonly #contents: BucketContents;
  /** The keys in the order of an unsorted listing. It may contain deleted keys. */
  #reversed: { readonly key: string; readonly text: string }[] | undefined;

  constructor(options: MemoryStoreOptions) {
    this.clock = options.clock;
    this.#contents = new BucketContents(options.versioning ?? 'never');
    this.latencyMs = options.latencyMs ?? 5;
    this.#supports = {
      requestExpiry: options.requestExpiry ?? true,
      conditionalDelete: options.conditionalDelete ?? false,
      conditionalCreate: options.conditionalCreate ?? true,
    };
    this.#pageKeys = options.pageKeys ?? 1_000;
    this.#deleteBatchMax = options.deleteBatchMax ?? 1_000;
  }

  // ------------------------------------------------------------------------------ what a test does

  get versioning(): Capabilities['versioning'] {
    return this.#contents.versioning;
  }

  set versioning(versioning: Capabilities['versioning']) {
    this.#contents.versioning = versioning;
  }

  /** `content`: the text of the object, or the size of an object that contains zeros. */
  put(key: string, content: number | string = 10, lastModifiedMs = this.clock.wallMs()): void {
    const body = typeof content === 'string' ? Buffer.from(content) : ZEROS;
    const sizeBytes = typeof content === 'string' ? body.length : content;
    this.#contents.put({ key, body, sizeBytes, lastModifiedMs });
    this.#reversed = undefined;
  }

  /** Deletes like another client of the bucket: no request is recorded. */
  remove(key: string): void {
    this.#remove({ key });
  }

  putUpload(key: string, sequence?: number): StoredUpload {
    return this.#contents.beginUpload(key, this.clock.wallMs(), sequence);
  }

  /** Current objects. */
  keys(prefix = ''): string[] {
    return Array.from(this.#contents.objectsUnder(prefix), ({ key }) => key);
  }

  versionCount(prefix = ''): number {
    return [...this.#contents.versionsUnder(prefix)].length;
  }

  uploadCount(prefix = ''): number {
    return [...this.#contents.uploadsUnder(prefix)].length;
  }

  /** The names of everything below a prefix, for the message of a failing test. */
  leftBelow(prefix: string): string[] {
    const versions = Array.from(
      this.#contents.versionsUnder(prefix),
      ({ key, versionId }) => `${key}@${versionId}`,
    );
    const uploads = Array.from(
      this.#contents.uploadsUnder(prefix),
      ({ key, uploadId }) => `${key}#${uploadId}`,
    );
    return [...versions, ...uploads];
  }

  /** Objects, versions, markers and uploads. */
  residue(prefix: string): number {
    return this.versionCount(prefix) + this.uploadCount(prefix);
  }

  requestsOf(kind: StoreRequest['kind']): RecordedRequest[] {
    return this.requests.filter(({ request }) => request.kind === kind);
  }

  /** The port, for one caller whose name is on each of its requests. */
  as(caller: string): ObjectStore {
    return {
      description: 'memory bucket',
      probe: (call) => this.#serve(caller, { kind: 'probe' }, call, () => this.#capabilities()),
      listObjects: (options, call) =>
        this.#serve(caller, listRequest('listObjects', options), call, () =>
          this.#listObjects(this.#understood(options)),
        ),
      listVersions: (options, call) =>
        this.#serve(caller, listRequest('listVersions', options), call, () =>
          this.#listVersions(this.#understood(options)),
        ),
      listUploads: (options, call) =>
        this.#serve(caller, listRequest('listUploads', options), call, () => this.#listUploads(options)),
      prepareDelete: (targets, call) => Promise.resolve(this.#prepare(caller, targets, call)),
      abortUpload: (upload, call) =>
        this.#serve(caller, { kind: 'abort', upload }, call, () => {
          this.#contents.endUpload(upload);
        }),
      putObject: (key, body, { ifNoneMatch }, call) =>
        this.#serve(caller, { kind: 'put', key }, call, () => {
          const createOnly = ifNoneMatch === true && this.#supports.conditionalCreate;
          if (createOnly && this.small.has(key)) throw storeError('PRECONDITION_FAILED');
          this.small.set(key, body);
        }),
      getObject: (key, call) => this.#serve(caller, { kind: 'get', key }, call, () => this.#get(key)),
      deleteObject: () => Promise.reject(new Error('the purger deletes by prepared requests only')),
      close: () => Promise.resolve(),
    };
  }

  // --------------------------------------------------------------------------------------- requests

  /** The effect happens after half of the latency. A caller that disconnects does not undo it. */
  async #serve<T>(caller: string, request: StoreRequest, call: CallOptions, effect: () => T): Promise<T> {
    call.signal.throwIfAborted();
    this.requests.push({ sequence: this.nextSequence++, caller, request, atMs: this.clock.monotonicMs() });
    this.inFlight++;
    this.maxInFlight = Math.max(this.maxInFlight, this.inFlight);
    const hangs = this.hangsOn !== undefined && JSON.stringify(request).includes(this.hangsOn);
    const latencyMs = hangs
      ? 3_600_000
      : this.latencyMs * (request.kind === 'delete' ? this.deleteSlowness : 1);
    try {
      const fault = this.onRequest(request, caller);
      const served = new Promise<T | undefined>((resolve, reject) => {
        this.clock.setTimer(latencyMs / 2, () => {
          if (fault !== undefined) {
            if (fault.appliedAfterMs !== undefined) this.clock.setTimer(fault.appliedAfterMs, () => effect());
            reject(fault.error);
            return;
          }
          try {
            resolve(effect());
          } catch (error) {
            reject(error instanceof Error ? error : new Error(String(error)));
          }
        });
      });
      served.catch(() => undefined);
      await delay(this.clock, latencyMs, call.signal);
      return (await served) as T;
    } finally {
      this.inFlight--;
    }
  }

  #get(key: string): Uint8Array | undefined {
    const current = this.#contents.current(key);
    return (
      this.small.get(key) ??
      (current && (current.body === ZEROS ? new Uint8Array(current.sizeBytes) : current.body))
    );
  }

  #prepare(caller: string, targets: readonly DeleteTarget[], call: PrepareDeleteOptions): PreparedDelete {
    call.signal.throwIfAborted();
    if (targets.length < 1 || targets.length > this.#deleteBatchMax)
      throw new Error(`a batch of ${targets.length}`);
    const preparedSequence = this.nextSequence++;
    const expiresAtMs = this.clock.wallMs() + (call.expiryMs ?? EXPIRY_MS);
    let sent = false;
    return {
      targets,
      expiresAtMs,
      send: async (sendCall) => {
        if (sent) throw new Error('sent twice');
        sent = true;
        const sentSequence = this.nextSequence++;
        this.onSend({ caller, preparedSequence, sentSequence, targets, expiresAtMs });
        return this.#serve(caller, { kind: 'delete', targets }, sendCall, () => {
          if (this.#supports.requestExpiry && this.clock.wallMs() >= expiresAtMs) throw storeError('EXPIRED');
          return targets.map((target) => this.#delete(target));
        });
      },
    };
  }

  #delete(target: DeleteTarget): DeleteOutcome {
    const current = this.#contents.current(target.key);
    const isOther = current !== undefined && target.ifMatch !== etagOf(current);
    if (this.#supports.conditionalDelete && target.ifMatch !== undefined && isOther)
      return { kind: 'failed', error: storeError('PRECONDITION_FAILED') };
    const fault = this.onKey(target);
    if (fault?.kind === 'lie') return { kind: 'deleted' };
    if (fault?.kind === 'failed') return fault;
    if (fault?.kind === 'unaccounted') {
      if (fault.applied) this.#remove(target);
      return { kind: 'unaccounted' };
    }
    this.#remove(target);
    return { kind: 'deleted' };
  }

  #remove(target: DeleteTarget): void {
    this.#contents.delete(target, this.clock.wallMs());
  }

  // --------------------------------------------------------------------------------------- listings

  #capabilities(): Capabilities {
    return {
      versioning: this.versioning,
      ...this.#supports,
      conditionalBatches: this.#supports.conditionalDelete,
      deleteBatchMax: this.#deleteBatchMax,
      multipartUploads: true,
      clockOffsetMs: 250,
    };
  }

  /** The options that this store does not ignore. */
  #understood(options: ListOptions): ListOptions {
    const { delimiter, startAfter, ...rest } = options;
    return {
      ...rest,
      ...(delimiter === undefined || this.ignoresDelimiter ? {} : { delimiter }),
      ...(startAfter === undefined || this.ignoresStartAfter ? {} : { startAfter }),
    };
  }

  #listObjects(options: ListOptions): ObjectPage {
    if (this.emptyPages && options.page === undefined && options.startAfter === undefined) {
      return { items: [], commonPrefixes: [], next: 'k' };
    }
    const after = options.page === undefined ? options.startAfter : options.page.slice(1);
    const items: ObjectInfo[] = [];
    if (this.strayKey !== undefined) {
      items.push({ key: this.strayKey, sizeBytes: 1, lastModifiedMs: 0, etag: '"stray"' });
    }
    let next: string | undefined;
    // Folders do not count towards the size of a page.
    const folders = new Set<string>();
    const objects = this.unsorted
      ? this.#unsortedObjects(options.prefix, after)
      : this.#contents.objectsUnder(options.prefix, after);
    for (const version of objects) {
      const { key } = version;
      const folderEnd = key.indexOf('/', options.prefix.length);
      if (options.delimiter !== undefined && folderEnd >= 0) {
        if (folders.size < this.foldersCut) folders.add(key.slice(0, folderEnd + 1));
        continue;
      }
      if (items.length >= this.objectsCut) break;
      if (items.length === this.#pageKeys) {
        next = `k${items.at(-1)?.key ?? ''}`;
        break;
      }
      items.push(this.#reported(version));
    }
    return { items, commonPrefixes: [...folders], next };
  }

  #listVersions(options: ListOptions): VersionPage {
    const { startAfter = '', delimiter } = options;
    // Versions of a key come after this sequence, and no version has a negative one.
    const start = startAfter === '' ? EMPTY_START : `${startAfter}\n-1`;
    if (this.emptyPages && options.page === undefined) return { items: [], next: start };
    const [afterKey, afterSequence] = (options.page ?? start).split('\n');
    const items: VersionInfo[] = [];
    const folders = new Set<string>();
    let previousKey: string | undefined;
    let next = start;
    for (const version of this.#contents.versionsUnder(options.prefix)) {
      const { key, versionId, isDeleteMarker, sequence } = version;
      const isLatest = key !== previousKey;
      previousKey = key;
      if (afterKey !== undefined && compareKeys(key, afterKey) < 0) continue;
      const folderEnd = key.indexOf('/', options.prefix.length);
      if (delimiter !== undefined && folderEnd >= 0) {
        if (folders.size < this.foldersCut) folders.add(key.slice(0, folderEnd + 1));
        continue;
      }
      if (key === afterKey && sequence >= Number(afterSequence)) continue;
      if (items.length >= this.versionsCut) break;
      if (items.length === this.#pageKeys) return { items, commonPrefixes: [...folders], next };
      const { sizeBytes, lastModifiedMs, etag } = this.#reported(version);
      items.push({ key, sizeBytes, lastModifiedMs, etag, versionId, isDeleteMarker, isLatest });
      next = `${key}\n${sequence}`;
    }
    return { items, commonPrefixes: [...folders], next: undefined };
  }

  #listUploads({ prefix, page }: Omit<ListOptions, 'startAfter' | 'delimiter'>): Page<UploadInfo> {
    if (this.emptyPages && page === undefined) return { items: [], next: EMPTY_START };
    const items = this.#contents.listUploads({ prefix }, this.#pageKeys).items.map((upload) => ({
      ...upload,
      initiatedMs: this.numbersOf(upload.key).writtenMs ?? upload.initiatedMs,
    }));
    return { items, next: undefined };
  }

  #reported(version: Version): ObjectInfo {
    const { sizeBytes = version.sizeBytes, writtenMs = version.lastModifiedMs } = this.numbersOf(version.key);
    return { key: version.key, sizeBytes, lastModifiedMs: writtenMs, etag: etagOf(version) };
  }

  /** Orders objects by their reversed keys. Like that of a directory bucket, this order is stable but not lexicographic. */
  *#unsortedObjects(prefix: string, after: string | undefined): Generator<Version> {
    this.#reversed ??= [...new Set(Array.from(this.#contents.versionsUnder(''), ({ key }) => key))]
      .map((key) => ({ key, text: reversed(key) }))
      .sort((a, b) => compareKeys(a.text, b.text));
    const start = after === undefined ? undefined : reversed(after);
    for (const { key, text } of this.#reversed) {
      if (!key.startsWith(prefix) || (start !== undefined && compareKeys(text, start) <= 0)) continue;
      const version = this.#contents.current(key);
      if (version !== undefined) yield version;
    }
  }
}

function listRequest(
  kind: 'listObjects' | 'listVersions' | 'listUploads',
  options: ListOptions,
): StoreRequest {
  const { prefix, page, startAfter, delimiter } = options;
  return { kind, prefix, page, startAfter, delimiter };
}

function reversed(text: string): string {
  return Array.from(text).reverse().join('');
}
