/**
 * The bucket for purges. It adds deletes and latency to {@link MemoryBucket}, records every request, and injects faults. It can
 * throttle, refuse single keys, omit keys from an answer, and apply a delete after it reported a failure or after the caller gave
 * up. Its listings can be truncated or unsorted, and can have empty pages.
 */
import { compareKeys } from '../../src/service/objectstore/key-order.js';
import {
  ObjectStoreError,
  type CallOptions,
  type DeleteOutcome,
  type DeleteTarget,
  type ListOptions,
  type ObjectInfo,
  type ObjectPage,
  type ObjectStore,
  type Page,
  type PreparedDelete,
  type PrepareDeleteOptions,
  type StoreErrorKind,
  type UploadInfo,
  type VersionPage,
} from '../../src/service/objectstore/object-store.js';
import { delay, type Clock } from '../../src/shared/clock.js';
import { etagOf, FIRST_PAGE, firstVersionToken, infoOf, type Version } from './bucket-contents.js';
import { MemoryBucket, NO_BODY, type StoreRequest } from './memory-bucket.js';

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

export function storeError(
  kind: StoreErrorKind,
  code?: string,
  message = `injected failure: ${kind}`,
): ObjectStoreError {
  return new ObjectStoreError(kind, code, message);
}

export class MemoryObjectStore extends MemoryBucket {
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
  /** The keys in the order of an unsorted listing. It may contain deleted keys. */
  #reversed: { readonly key: string; readonly text: string }[] | undefined;

  constructor(options: MemoryStoreOptions) {
    const { clock, latencyMs = 5, pageKeys = 1_000, conditionalDelete = false } = options;
    super(() => clock.wallMs(), {
      versioning: options.versioning ?? 'never',
      requestExpiry: options.requestExpiry ?? true,
      conditionalDelete,
      conditionalBatches: conditionalDelete,
      conditionalCreate: options.conditionalCreate ?? true,
      deleteBatchMax: options.deleteBatchMax ?? 1_000,
      clockOffsetMs: 250,
    });
    this.clock = clock;
    this.latencyMs = latencyMs;
    this.pageKeys = pageKeys;
    // Tests make pages small to get many batches. A real page still holds all folders of a level.
    this.contents.countsFolders = false;
  }

  override put(...object: Parameters<MemoryBucket['put']>): void {
    super.put(...object);
    this.#reversed = undefined;
  }

  requestsOf(kind: StoreRequest['kind']): RecordedRequest[] {
    return this.requests.filter(({ request }) => request.kind === kind);
  }

  /** The port, for one caller whose name is on each of its requests. */
  as(caller: string): ObjectStore {
    return {
      ...this.port((request, call, serve) => this.#serve(caller, request, call, serve)),
      prepareDelete: (targets, call) => Promise.resolve(this.#prepare(caller, targets, call)),
      abortUpload: (upload, call) =>
        this.#serve(caller, { kind: 'abort', upload }, call, () => {
          this.contents.endUpload(upload);
        }),
      putObject: (key, body, { ifNoneMatch }, call) =>
        this.#serve(caller, { kind: 'put', key }, call, () => {
          const createOnly = ifNoneMatch === true && this.capabilities.conditionalCreate;
          if (createOnly && this.small.has(key)) throw storeError('PRECONDITION_FAILED');
          this.small.set(key, body);
        }),
      getObject: (key, call) => this.#serve(caller, { kind: 'get', key }, call, () => this.#get(key)),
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

  /** An object of which a test has given only the size contains zeros. */
  #get(key: string): Uint8Array | undefined {
    const current = this.contents.current(key);
    return (
      this.small.get(key) ??
      (current && (current.body === NO_BODY ? new Uint8Array(current.sizeBytes) : current.body))
    );
  }

  #prepare(caller: string, targets: readonly DeleteTarget[], call: PrepareDeleteOptions): PreparedDelete {
    call.signal.throwIfAborted();
    if (targets.length < 1 || targets.length > this.capabilities.deleteBatchMax)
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
          if (this.capabilities.requestExpiry && this.clock.wallMs() >= expiresAtMs)
            throw storeError('EXPIRED');
          return targets.map((target) => this.#delete(target));
        });
      },
    };
  }

  #delete(target: DeleteTarget): DeleteOutcome {
    const current = this.contents.current(target.key);
    const isOther = current !== undefined && target.ifMatch !== etagOf(current);
    if (this.capabilities.conditionalDelete && target.ifMatch !== undefined && isOther)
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
    this.contents.delete(target, this.clock.wallMs());
  }

  // --------------------------------------------------------------------------------------- listings

  protected override listObjects(asked: ListOptions): ObjectPage {
    const options = this.#understood(asked);
    if (this.emptyPages && options.page === undefined && options.startAfter === undefined)
      return { items: [], commonPrefixes: [], next: FIRST_PAGE };
    const page = this.#cut(
      this.unsorted ? this.#unsortedPage(options) : super.listObjects(options),
      this.objectsCut,
    );
    if (this.strayKey === undefined) return page;
    const stray = { key: this.strayKey, sizeBytes: 1, lastModifiedMs: 0, etag: '"stray"' };
    return { ...page, items: [stray, ...page.items] };
  }

  protected override listVersions(asked: ListOptions): VersionPage {
    const options = this.#understood(asked);
    if (this.emptyPages && options.page === undefined) return { items: [], next: firstVersionToken(options) };
    return this.#cut(super.listVersions(options), this.versionsCut);
  }

  protected override listUploads(options: ListOptions): Page<UploadInfo> {
    if (this.emptyPages && options.page === undefined) return { items: [], next: FIRST_PAGE };
    const { items, next } = super.listUploads(options);
    const reported = (upload: UploadInfo): UploadInfo => ({
      ...upload,
      initiatedMs: this.numbersOf(upload.key).writtenMs ?? upload.initiatedMs,
    });
    return { items: items.map(reported), next };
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

  /** Applies the cuts and {@link numbersOf}. */
  #cut<T extends ObjectInfo>(
    { items, commonPrefixes = [], next }: Page<T> & Pick<VersionPage, 'commonPrefixes'>,
    itemsCut: number,
  ): Page<T> & Pick<ObjectPage, 'commonPrefixes'> {
    const isCut = items.length >= itemsCut || commonPrefixes.length >= this.foldersCut;
    return {
      items: items.slice(0, itemsCut).map((item) => {
        const { sizeBytes = item.sizeBytes, writtenMs = item.lastModifiedMs } = this.numbersOf(item.key);
        return { ...item, sizeBytes, lastModifiedMs: writtenMs };
      }),
      commonPrefixes: commonPrefixes.slice(0, this.foldersCut),
      next: isCut ? undefined : next,
    };
  }

  #unsortedPage({ prefix, page, startAfter, delimiter }: ListOptions): ObjectPage {
    const items: ObjectInfo[] = [];
    const folders = new Set<string>();
    for (const version of this.#unsortedObjects(prefix, page?.slice(1) ?? startAfter)) {
      const folderEnd = version.key.indexOf('/', prefix.length);
      if (delimiter !== undefined && folderEnd >= 0) folders.add(version.key.slice(0, folderEnd + 1));
      else if (items.length < this.pageKeys) items.push(infoOf(version));
      else return { items, commonPrefixes: [...folders], next: `k${items.at(-1)?.key ?? ''}` };
    }
    return { items, commonPrefixes: [...folders], next: undefined };
  }

  /** Orders objects by their reversed keys. Like that of a directory bucket, this order is stable but not lexicographic. */
  *#unsortedObjects(prefix: string, after: string | undefined): Generator<Version> {
    this.#reversed ??= [...new Set(Array.from(this.contents.versionsUnder(''), ({ key }) => key))]
      .map((key) => ({ key, text: reversed(key) }))
      .sort((a, b) => compareKeys(a.text, b.text));
    const start = after === undefined ? undefined : reversed(after);
    for (const { key, text } of this.#reversed) {
      if (!key.startsWith(prefix) || (start !== undefined && compareKeys(text, start) <= 0)) continue;
      const version = this.contents.current(key);
      if (version !== undefined) yield version;
    }
  }
}

function reversed(text: string): string {
  return Array.from(text).reverse().join('');
}
