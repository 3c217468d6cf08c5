/**
 * The object store interface of one process, connected to a simulated bucket, like `service/objectstore/s3/store.ts` for a real one. It
 * signs deletes with the time from the bucket's answers (P11), using the production code for that. Each request has a deadline,
 * and nothing is retried.
 */
import {
  checkDeleteTargets,
  checkKey,
  checkObjectSize,
  deleteExpiryMs,
  pageKeys,
} from '../../src/service/objectstore/limits.js';
import type {
  CallOptions,
  Capabilities,
  DeleteOutcome,
  DeleteTarget,
  ListedObject,
  ListOptions,
  ObjectPage,
  ObjectStore,
  Page,
  PreparedDelete,
  PrepareDeleteOptions,
  ReadOptions,
  UploadInfo,
  VersionPage,
} from '../../src/service/objectstore/object-store.js';
import { deleteExpiry, onlyOnce } from '../../src/service/objectstore/prepared-delete.js';
import { StoreTime } from '../../src/service/objectstore/store-time.js';
import type { Clock } from '../../src/shared/clock.js';
import { firstVersionToken } from '../support/bucket-contents.js';
import { failure, type Caller } from './object-store-wire.js';
import type { SimulatedBucket } from './object-store.js';

export class BucketClient implements ObjectStore {
  readonly description = 'simulated bucket';
  readonly #bucket: SimulatedBucket;
  readonly #caller: Caller;
  readonly #clock: Clock;
  readonly #time: StoreTime;

  constructor(bucket: SimulatedBucket, caller: Caller, clock: Clock) {
    this.#bucket = bucket;
    this.#caller = caller;
    this.#clock = clock;
    this.#time = new StoreTime(clock);
  }

  /** `serve` runs at the bucket. Async, so that errors in the arguments become rejections. */
  async #call<T>(doing: string, call: CallOptions, serve: () => T, isMutation = false): Promise<T> {
    const { signal } = call;
    const sentMs = this.#clock.monotonicMs();
    const { answer, date } = await this.#bucket.wire.call({
      caller: this.#caller,
      signal,
      doing,
      isMutation,
      serve: () => ({ answer: serve(), date: new Date(this.#bucket.shownMs()).toUTCString() }),
    });
    this.#time.answered(date, sentMs);
    return answer;
  }

  async probe(call: CallOptions): Promise<Capabilities> {
    const capabilities = await this.#call('probing', call, () => this.#bucket.capabilities);
    return { ...capabilities, clockOffsetMs: this.#time.offsetMs, clockErrorMs: this.#time.errorMs };
  }

  async listObjects(options: ListOptions, call: CallOptions): Promise<ObjectPage> {
    const max = pageKeys(options.maxKeys);
    return this.#call(`listing ${options.prefix}`, call, () => {
      const drawn = this.#bucket.drawPage(options, max);
      if (drawn === 0) return { items: [], commonPrefixes: [], next: options.page ?? startToken(options) };
      const page = this.#bucket.contents.listObjects(options, drawn);
      return { ...page, items: page.items.filter((item) => this.#bucket.isListed(item)) };
    });
  }

  async listVersions(options: ListOptions, call: CallOptions): Promise<VersionPage> {
    const max = pageKeys(options.maxKeys);
    return this.#call(`listing versions of ${options.prefix}`, call, () => {
      const drawn = this.#bucket.drawPage(options, max);
      if (drawn === 0) return { items: [], next: options.page ?? firstVersionToken(options) };
      return this.#bucket.contents.listVersions(options, drawn);
    });
  }

  async listUploads(
    options: Omit<ListOptions, 'startAfter' | 'delimiter'>,
    call: CallOptions,
  ): Promise<Page<UploadInfo>> {
    const max = pageKeys(options.maxKeys);
    return this.#call(`listing uploads of ${options.prefix}`, call, () => {
      const drawn = this.#bucket.drawPage(options, max);
      if (drawn === 0) return { items: [], next: options.page ?? 'k' };
      return this.#bucket.contents.listUploads(options, drawn);
    });
  }

  async prepareDelete(targets: readonly DeleteTarget[], call: PrepareDeleteOptions): Promise<PreparedDelete> {
    call.signal.throwIfAborted();
    const expiryMs = deleteExpiryMs(call.expiryMs);
    checkDeleteTargets(targets, this.#bucket.capabilities.deleteBatchMax);
    const prepared = this.#bucket.moment();
    const { diesAtMs, expiresAtMs, isExpired } = deleteExpiry(this.#clock, this.#time, expiryMs);
    const send = async ({ signal }: CallOptions): Promise<readonly DeleteOutcome[]> => {
      const doing = `deleting ${targets.length} keys`;
      if (isExpired()) throw failure('EXPIRED', undefined, `${doing}: the request is too old to send`);
      signal.throwIfAborted();
      const record = this.#bucket.recordDelete(this.#caller, prepared, {
        kind: 'objects',
        targets,
        uploadId: undefined,
        diesAtMs,
      });
      return this.#bucket.wire.call({
        caller: this.#caller,
        signal,
        doing,
        isMutation: true,
        isRepeatable: true,
        serve: () => this.#bucket.deleteObjects(record),
        onSettled: () => {
          record.settledMs = this.#bucket.nowMs;
        },
      });
    };
    return { targets, expiresAtMs, send: onlyOnce(send) };
  }

  async abortUpload(upload: UploadInfo, { signal }: CallOptions): Promise<void> {
    signal.throwIfAborted();
    const { key, uploadId } = upload;
    const record = this.#bucket.recordDelete(this.#caller, this.#bucket.moment(), {
      kind: 'upload',
      targets: [{ key }],
      uploadId,
      diesAtMs: undefined,
    });
    return this.#bucket.wire.call({
      caller: this.#caller,
      signal,
      doing: `aborting an upload of ${key}`,
      isMutation: true,
      isRepeatable: true,
      serve: () => this.#bucket.abortUpload(record, upload),
      onSettled: () => {
        record.settledMs = this.#bucket.nowMs;
      },
    });
  }

  async putObject(
    key: string,
    body: Uint8Array,
    options: { readonly ifNoneMatch?: boolean },
    { signal }: CallOptions,
  ): Promise<void> {
    checkKey(key);
    checkObjectSize(body.length, key);
    const { ifNoneMatch = false } = options;
    return this.#bucket.upload(this.#caller, { kind: 'put', key, body, ifNoneMatch, signal });
  }

  async replaceObject({ key, etag }: ListedObject, body: Uint8Array, { signal }: CallOptions): Promise<void> {
    checkKey(key);
    checkObjectSize(body.length, key);
    return this.#bucket.upload(this.#caller, { kind: 'put', key, body, ifMatch: etag, signal });
  }

  async getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined> {
    checkKey(key);
    return this.#call(`reading ${key}`, call, () => {
      this.#bucket.refuseDenied(key);
      const body = this.#bucket.contents.current(key)?.body;
      checkObjectSize(body?.length ?? 0, key, call.maxBytes);
      return body?.slice();
    });
  }

  async deleteObject(key: string, call: CallOptions): Promise<void> {
    const prepared = await this.prepareDelete([{ key }], call);
    const [outcome] = await prepared.send(call);
    if (outcome?.kind === 'failed') throw outcome.error;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

/** Returns a page token for the start of this listing. */
function startToken({ startAfter }: ListOptions): string {
  return startAfter === undefined ? 'k' : `k${Buffer.from(startAfter).toString('latin1')}`;
}
