/**
 * The in-memory bucket of the tests: the port over {@link BucketContents}, and what a test does to the bucket directly. It has
 * no delays and no faults. A subclass adds them as a {@link Layer} around each request.
 */
import type {
  CallOptions,
  Capabilities,
  DeleteTarget,
  ListOptions,
  ObjectPage,
  ObjectStore,
  Page,
  UploadInfo,
  VersionPage,
} from '../../src/service/objectstore/object-store.js';
import { BucketContents, type StoredUpload } from './bucket-contents.js';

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

/** Decides when and whether a request takes effect. `serve` applies it, and returns the answer. */
export type Layer = <T>(request: StoreRequest, call: CallOptions, serve: () => T) => Promise<T>;

/** The body of an object of which a test has given only the size. */
export const NO_BODY = new Uint8Array(0);

export class MemoryBucket {
  readonly contents: BucketContents;
  /** The largest number of entries on a page. */
  pageKeys = 1_000;
  /** The requests that were refused because they would have changed something. */
  readonly refused: string[] = [];
  readonly #nowMs: () => number;
  readonly #capabilities: Partial<Capabilities>;

  constructor(nowMs: () => number, capabilities: Partial<Capabilities> = {}) {
    this.contents = new BucketContents(capabilities.versioning ?? 'never');
    this.#nowMs = nowMs;
    this.#capabilities = capabilities;
  }

  // ------------------------------------------------------------------------------ what a test does

  get versioning(): Capabilities['versioning'] {
    return this.contents.versioning;
  }

  set versioning(versioning: Capabilities['versioning']) {
    this.contents.versioning = versioning;
  }

  get capabilities(): Capabilities {
    return {
      conditionalDelete: false,
      conditionalBatches: false,
      conditionalCreate: true,
      requestExpiry: true,
      deleteBatchMax: 1_000,
      multipartUploads: true,
      clockOffsetMs: 0,
      ...this.#capabilities,
      versioning: this.versioning,
    };
  }

  /** `content`: the bytes or the text of the object, or only its size. */
  put(key: string, content: Uint8Array | string | number = 10, lastModifiedMs = this.#nowMs()): void {
    if (typeof content === 'number')
      this.contents.put({ key, body: NO_BODY, sizeBytes: content, lastModifiedMs });
    else
      this.contents.put({
        key,
        body: typeof content === 'string' ? Buffer.from(content) : content,
        lastModifiedMs,
      });
  }

  /** Deletes like another client of the bucket, without a request. */
  remove(key: string): void {
    this.contents.delete({ key }, this.#nowMs());
  }

  putUpload(key: string, initiatedMs = this.#nowMs()): StoredUpload {
    return this.contents.beginUpload(key, initiatedMs);
  }

  /** Current objects. */
  keys(prefix = ''): string[] {
    return Array.from(this.contents.objectsUnder(prefix), ({ key }) => key);
  }

  versionCount(prefix = ''): number {
    return [...this.contents.versionsUnder(prefix)].length;
  }

  uploadCount(prefix = ''): number {
    return [...this.contents.uploadsUnder(prefix)].length;
  }

  /** Objects, versions, markers and uploads. */
  residue(prefix: string): number {
    return this.versionCount(prefix) + this.uploadCount(prefix);
  }

  /** The names of everything below a prefix, for the message of a failing test. */
  leftBelow(prefix: string): string[] {
    return [
      ...Array.from(this.contents.versionsUnder(prefix), ({ key, versionId }) => `${key}@${versionId}`),
      ...Array.from(this.contents.uploadsUnder(prefix), ({ key, uploadId }) => `${key}#${uploadId}`),
    ];
  }

  // --------------------------------------------------------------------------------------- the port

  /** It refuses deletes. `MemoryObjectStore` adds them for purges. */
  protected port(layer: Layer): ObjectStore {
    return {
      description: 'memory bucket',
      probe: (call) => layer({ kind: 'probe' }, call, () => this.capabilities),
      listObjects: (list, call) =>
        layer(listRequest('listObjects', list), call, () => this.listObjects(list)),
      listVersions: (list, call) =>
        layer(listRequest('listVersions', list), call, () => this.listVersions(list)),
      listUploads: (list, call) =>
        layer(listRequest('listUploads', list), call, () => this.listUploads(list)),
      getObject: (key, call) => layer({ kind: 'get', key }, call, () => this.contents.current(key)?.body),
      putObject: (key, body, _, call) => layer({ kind: 'put', key }, call, () => this.put(key, body)),
      prepareDelete: () => this.refuse('prepareDelete'),
      abortUpload: () => this.refuse('abortUpload'),
      deleteObject: () => this.refuse('deleteObject'),
      close: () => Promise.resolve(),
    };
  }

  protected refuse(method: keyof ObjectStore): Promise<never> {
    this.refused.push(method);
    return Promise.reject(new Error(`the code under test must not call ${method}`));
  }

  protected listObjects(options: ListOptions): ObjectPage {
    return this.contents.listObjects(options, Math.min(options.maxKeys ?? Infinity, this.pageKeys));
  }

  protected listVersions(options: ListOptions): VersionPage {
    return this.contents.listVersions(options, Math.min(options.maxKeys ?? Infinity, this.pageKeys));
  }

  protected listUploads(options: ListOptions): Page<UploadInfo> {
    return this.contents.listUploads(options, this.pageKeys);
  }
}

function listRequest(
  kind: 'listObjects' | 'listVersions' | 'listUploads',
  options: ListOptions,
): StoreRequest {
  const { prefix, page, startAfter, delimiter } = options;
  return { kind, prefix, page, startAfter, delimiter };
}
