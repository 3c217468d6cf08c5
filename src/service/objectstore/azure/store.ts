/**
 * A container of Azure Blob Storage as a bucket. This file implements the port with the files beside it: `account.ts` (requests),
 * `listing.ts`, `delete.ts` and `signer.ts` (what a purge repeats), `probe.ts`, `errors.ts`.
 */
import { Readable } from 'node:stream';
import { abortable } from '../../../shared/abort.js';
import type { Clock } from '../../../shared/clock.js';
import { Semaphore } from '../../../shared/semaphore.js';
import type { LargeObjects } from '../large-objects.js';
import { checkObjectSize, deleteExpiryMs, OBJECT_BYTES_MAX } from '../limits.js';
import {
  ObjectStoreError,
  type BucketSetting,
  type CallOptions,
  type Capabilities,
  type DeleteTarget,
  type ListedObject,
  type ListOptions,
  type ObjectPage,
  type ObjectReader,
  type ObjectStore,
  type Page,
  type PreparedDelete,
  type PrepareDeleteOptions,
  type ReadOptions,
  type UploadInfo,
  type VendorCommand,
  type VersionPage,
  type RetainedCopies,
} from '../object-store.js';
import { readBody } from '../read-body.js';
import { AzureAccount, blobOf, describe, ONE_TRY } from './account.js';
import type { AzureConfig } from './config.js';
import { AzureConnection } from './connection.js';
import { prepareDelete } from './delete.js';
import { isBlobAbsent } from './errors.js';
import { AzureLargeObjects } from './large-objects.js';
import { listBlobs } from './listing.js';
import { probe, probeReading } from './probe.js';
import { Signer } from './signer.js';

const SHOW_SETTING: Readonly<Record<BucketSetting, string>> = {
  lifecycle: 'management-policy show --resource-group GROUP',
  replication: 'or-policy list',
  softDelete: 'blob-service-properties show',
};

/** Their answers may arrive together, and are then read without a pause. */
const LISTINGS_AT_ONCE = 4;

interface AzureStoreDeps {
  readonly clock: Clock;
  readonly userAgent?: string;
  /** Whether callers wait for writes on this node. The work on large requests then gives way to them. */
  readonly areWritesWaiting?: () => boolean;
}

export class AzureStore implements ObjectStore {
  readonly description: string;
  readonly #account: AzureAccount;
  readonly #signer: Signer;
  // The throttles of the callers limit both queues.
  readonly #listings = new Semaphore({ atOnceMax: LISTINGS_AT_ONCE, waitingMax: Infinity });
  /** One at a time: a request gets its expiry when its turn comes, so that the wait does not shorten its lifetime. */
  readonly #preparations = new Semaphore({ atOnceMax: 1, waitingMax: Infinity });
  #batches = true;
  /** Whether deletes get an expiry. Undefined: not probed yet. Once it is true it stays, because the purger relies on it (P11). */
  #signs: boolean | undefined;

  private constructor(account: AzureAccount) {
    this.description = describe(account.config);
    this.#account = account;
    this.#signer = new Signer(account);
  }

  static async open(config: AzureConfig, deps: AzureStoreDeps): Promise<AzureStore> {
    const userAgentOptions = { userAgentPrefix: deps.userAgent ?? 'sexton' };
    const connection = await AzureConnection.open(config, { ...ONE_TRY, userAgentOptions }, deps.clock);
    return new AzureStore(new AzureAccount(config, connection, deps.clock, deps.areWritesWaiting));
  }

  /** Only the methods that read. They send no other request. */
  static async openReadOnly(config: AzureConfig, deps: AzureStoreDeps): Promise<ObjectReader> {
    const store = await AzureStore.open(config, deps);
    return {
      description: store.description,
      probe: (call) => probeReading(store.#account, call),
      listObjects: (options, call) => store.listObjects(options, call),
      listVersions: (options, call) => store.listVersions(options, call),
      listUploads: () => store.listUploads(),
      getObject: (key, call) => store.getObject(key, call),
      close: () => store.close(),
    };
  }

  openLargeObjects(): Promise<LargeObjects> {
    return AzureLargeObjects.open(this.#account.config);
  }

  async probe(call: CallOptions): Promise<Capabilities> {
    const { capabilities, plan } = await probe(this.#account, this.#signer, this.#signs === true, call);
    this.#batches = plan.batches;
    this.#signs ||= plan.sign !== undefined;
    return capabilities;
  }

  async listObjects(options: ListOptions, call: CallOptions): Promise<ObjectPage> {
    const { items, ...page } = await this.#list(options, false, call);
    return {
      ...page,
      items: items.map(({ key, sizeBytes, lastModifiedMs, etag }) => ({
        key,
        sizeBytes,
        lastModifiedMs,
        etag,
      })),
    };
  }

  listVersions(options: ListOptions, call: CallOptions): Promise<VersionPage> {
    return this.#list(options, true, call);
  }

  #list(options: ListOptions, withVersions: boolean, call: CallOptions): Promise<Required<VersionPage>> {
    return this.#inTurn(this.#listings, call, () => listBlobs(this.#account, options, withVersions, call));
  }

  #inTurn<T>(queue: Semaphore, { signal }: CallOptions, work: () => Promise<T>): Promise<T> {
    const done = queue.run('requests', async () => {
      await this.#account.turns.take();
      signal.throwIfAborted();
      return work();
    });
    return abortable(done, signal);
  }

  /** Uncommitted blocks have no id. Only a delete of their name removes them, and it could hit a blob that was committed since. */
  listUploads(): Promise<Page<UploadInfo>> {
    return Promise.resolve({ items: [], next: undefined });
  }

  abortUpload(): Promise<void> {
    return Promise.resolve();
  }

  async prepareDelete(targets: readonly DeleteTarget[], call: PrepareDeleteOptions): Promise<PreparedDelete> {
    call.signal.throwIfAborted();
    const expiryMs = deleteExpiryMs(call.expiryMs);
    const sign = this.#signs === false ? undefined : await this.#signer.ready(call);
    const plan = { account: this.#account, sign, batches: this.#batches, expiryMs };
    return this.#inTurn(this.#preparations, call, () => prepareDelete(targets, plan));
  }

  putObject(
    key: string,
    body: Uint8Array,
    options: { readonly ifNoneMatch?: boolean },
    call: CallOptions,
  ): Promise<void> {
    return this.#upload(key, body, options.ifNoneMatch === true ? { ifNoneMatch: '*' } : {}, call);
  }

  replaceObject({ key, etag }: ListedObject, body: Uint8Array, call: CallOptions): Promise<void> {
    // A listing has etags without the quotes that HTTP needs.
    return this.#upload(key, body, { ifMatch: `"${etag.replaceAll('"', '')}"` }, call);
  }

  async #upload(
    key: string,
    body: Uint8Array,
    conditions: { readonly ifNoneMatch?: string; readonly ifMatch?: string },
    call: CallOptions,
  ): Promise<void> {
    const blob = blobOf(this.#account.container, key);
    checkObjectSize(body.length, key);
    await this.#account.request(`writing ${JSON.stringify(key)}`, call, (abort) =>
      blob.upload(Buffer.from(body), body.length, { conditions, ...abort }),
    );
  }

  async getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined> {
    const { maxBytes = OBJECT_BYTES_MAX } = call;
    const blob = blobOf(this.#account.container, key);
    const found = await this.#account
      .request(`reading ${JSON.stringify(key)}`, call, async (abort) => {
        const download = await blob.download(0, undefined, { maxRetryRequests: 0, ...abort });
        const { _response, contentLength = 0, readableStreamBody: stream } = download;
        if (stream === undefined) throw new Error('the answer has no body');
        if (contentLength > maxBytes && stream instanceof Readable) stream.destroy();
        checkObjectSize(contentLength, key, maxBytes);
        const body = await readBody(stream as AsyncIterable<Buffer>, maxBytes, contentLength);
        checkObjectSize(body?.length ?? maxBytes + 1, key, maxBytes);
        return { _response, body };
      })
      .catch(ignoreAbsent);
    return found?.body;
  }

  async deleteObject(key: string, call: CallOptions): Promise<void> {
    const blob = blobOf(this.#account.container, key);
    await this.#account
      .request(`deleting ${JSON.stringify(key)}`, call, (abort) =>
        blob.delete({ deleteSnapshots: 'include', ...abort }),
      )
      .catch(ignoreAbsent);
  }

  expiryRules(): Promise<never> {
    const problem = 'Azure shows them only through its Resource Manager';
    const command = this.commandToShow('lifecycle');
    return Promise.reject(new ObjectStoreError('UNSUPPORTED', undefined, problem, { command }));
  }

  /** Replication policies are visible only to Azure Resource Manager. */
  async retainedCopies(call: CallOptions): Promise<RetainedCopies> {
    return { replicatedPrefixes: undefined, ...(await this.#softDelete(call)), hidesUploads: true };
  }

  async #softDelete(call: CallOptions): Promise<Pick<RetainedCopies, 'softDelete' | 'failure'>> {
    try {
      const { deleteRetentionPolicy } = await this.#account.request(
        'reading the properties of the service',
        call,
        (abort) => this.#account.service.getProperties(abort),
      );
      return { softDelete: deleteRetentionPolicy?.enabled === true ? 'enabled' : 'never' };
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      const hasFailed = error.kind === 'TRANSIENT' || error.kind === 'THROTTLED';
      return { softDelete: 'unknown', ...(hasFailed && { failure: error.message }) };
    }
  }

  commandToShow(setting: BucketSetting): VendorCommand {
    return `az storage account ${SHOW_SETTING[setting]} --account-name ${this.#account.config.account}`;
  }

  close(): Promise<void> {
    this.#account.connection.close();
    return Promise.resolve();
  }
}

function ignoreAbsent(error: unknown): undefined {
  if (!isBlobAbsent(error)) throw error;
  return undefined;
}
