/** Reads a bucket on S3 with GET requests only. It finds out what it needs to know about the server without scratch objects. */
import { checkKey } from '../limits.js';
import { firstItems, listPages } from '../lister.js';
import {
  isStoreError,
  type CallOptions,
  type ListOptions,
  type ObjectPage,
  type ObjectReader,
  type Page,
  type ReadCapabilities,
  type ReadOptions,
  type UploadInfo,
  type VersionPage,
} from '../object-store.js';
import { S3Calls } from './client.js';
import { describe, type S3Config } from './config.js';
import { listObjects, listUploads, listUploadsOfBucket, listVersions } from './listing.js';
import { NO_VERSIONS } from './scratch.js';
import type { S3StoreDeps } from './store.js';
import { S3Transport } from './transport.js';

export class S3Reader implements ObjectReader {
  readonly description: string;
  readonly #transport: S3Transport;
  readonly #calls: Pick<S3Calls, 'get' | 'versioning'>;
  #capabilities: ReadCapabilities | undefined;
  #listsUploadsByPrefix = false;

  constructor(config: S3Config, deps: S3StoreDeps) {
    this.#transport = new S3Transport(config, deps);
    this.#calls = new S3Calls(config, this.#transport);
    this.description = describe(config);
  }

  /** Versions and uploads that the identity may not list are a limit, and no error. The result is kept. */
  async probe(call: CallOptions): Promise<ReadCapabilities> {
    return (this.#capabilities ??= await this.#probe(call));
  }

  async #probe(call: CallOptions): Promise<ReadCapabilities> {
    const firstKey = { prefix: '', maxKeys: 1 };
    // The listing comes first, because it gives the best message for a missing or forbidden bucket.
    await this.listObjects(firstKey, call);
    const [state, versions, uploads] = await Promise.all([
      unlessRefused(this.#calls.versioning({ doing: 'reading the versioning state of the bucket', call })),
      unlessRefused(this.listVersions(firstKey, call)),
      unlessRefused(this.#firstUploads('', call)),
    ]);
    const key = uploads?.[0]?.key;
    if (key !== undefined) {
      // MinIO takes a prefix for a complete key.
      const prefix = key.slice(0, key.lastIndexOf('/') + 1) || key;
      const items = await this.#firstUploads(prefix, call);
      this.#listsUploadsByPrefix = prefix !== key && items.length > 0;
    }
    const mayHaveVersions = state === undefined || state.Status === 'Enabled' || state.Status === 'Suspended';
    const hidesVersions = mayHaveVersions && versions === undefined;
    const limits = [];
    if (hidesVersions)
      limits.push('old versions are not counted: the store refuses to list them (s3:ListBucketVersions)');
    if (uploads === undefined)
      limits.push(
        'unfinished uploads are not counted: the store refuses to list them (s3:ListBucketMultipartUploads)',
      );
    const isEnabled = state?.Status === 'Enabled';
    return {
      versioning: !mayHaveVersions || versions === undefined ? 'never' : isEnabled ? 'enabled' : 'suspended',
      multipartUploads: uploads !== undefined,
      clockOffsetMs: this.#transport.time.offsetMs,
      clockErrorMs: this.#transport.time.errorMs,
      hidesVersions,
      hidesUploads: uploads === undefined,
      limits,
    };
  }

  #firstUploads(prefix: string, call: CallOptions): Promise<readonly UploadInfo[]> {
    return firstItems(listPages({ prefix, maxKeys: 1 }, (page) => listUploads(this.#transport, page, call)));
  }

  listObjects(options: ListOptions, call: CallOptions): Promise<ObjectPage> {
    return listObjects(this.#transport, options, call);
  }

  listVersions(options: ListOptions, call: CallOptions): Promise<VersionPage> {
    return listVersions(this.#transport, options, call);
  }

  listUploads(
    options: Omit<ListOptions, 'startAfter' | 'delimiter'>,
    call: CallOptions,
  ): Promise<Page<UploadInfo>> {
    return (this.#listsUploadsByPrefix ? listUploads : listUploadsOfBucket)(this.#transport, options, call);
  }

  async getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined> {
    checkKey(key);
    return this.#calls.get(key, { doing: `reading ${JSON.stringify(key)}`, call });
  }

  /** Only an experiment shows whether this server hides anything. An empty folder beside an object of its name counts as hidden. */
  async isHiddenByObject(prefix: string, call: CallOptions): Promise<boolean> {
    const name = prefix.slice(0, -1);
    return (await this.#firstKey(name, call)) === name && (await this.#firstKey(prefix, call)) === undefined;
  }

  async #firstKey(prefix: string, call: CallOptions): Promise<string | undefined> {
    const list = (await this.probe(call)).versioning === 'never' ? listObjects : listVersions;
    const pages = listPages<{ readonly key: string }>({ prefix, maxKeys: 1 }, (page) =>
      list(this.#transport, page, call),
    );
    return (await firstItems(pages))[0]?.key;
  }

  close(): Promise<void> {
    this.#transport.close();
    return Promise.resolve();
  }
}

/** Undefined: the request is not implemented or not allowed. */
async function unlessRefused<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isStoreError(error, ...NO_VERSIONS)) return undefined;
    throw error;
  }
}
