/**
 * A bucket on any server that speaks S3. This file implements the port with the files beside it:
 * `client.ts` (calls for single objects, by the AWS SDK), `listing.ts` and `delete.ts` (the two that a purge repeats),
 * `transport.ts` (signing and sending), `probe.ts`, `errors.ts`.
 */
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { LargeObjects } from '../large-objects.js';
import { checkKey, checkObjectSize, deleteExpiryMs } from '../limits.js';
import {
  isStoreError,
  ObjectStoreError,
  type BucketSetting,
  type CallOptions,
  type Capabilities,
  type DeleteTarget,
  type ExpiryRule,
  type ListedObject,
  type ListOptions,
  type ObjectPage,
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
import { probeEitherWay } from '../probe.js';
import { honoursWriteCondition } from './conditional-write.js';
import { S3Calls } from './client.js';
import { describe, type S3Config } from './config.js';
import { prepareDelete, type DeleteDialect } from './delete.js';
import { HiddenPrefixes } from './hidden-prefix.js';
import { S3LargeObjects } from './large-objects.js';
import {
  listObjects,
  listUploads,
  listUploadsOfBucket,
  listVersions,
  type UploadDialect,
} from './listing.js';
import { withMissingPermissions } from './missing-permissions.js';
import { probe, SAME_KEY_WAIT_MS, type ProbeOptions } from './probe.js';
import { retainedCopies } from './retained-copies.js';
import { Scratch } from './scratch.js';
import { S3Transport } from './transport.js';
import { commandToShow } from './vendor-commands.js';

const LOCKED_BUCKET =
  'Object Lock retains new objects, and a purge is BLOCKED until the retention of its last object has ended';

export interface S3StoreDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The time limit for each request. Default 60,000. */
  readonly deadlineMs?: number;
  /** Between two writes of the probe to one key. Tests use a shorter one. */
  readonly sameKeyWaitMs?: number;
  /** The name of this node in the server's access log. Default `sexton`. */
  readonly userAgent?: string;
  /** Whether callers wait for writes on this node. The work on large requests then gives way to them. Default: never. */
  readonly areWritesWaiting?: () => boolean;
}

export class S3Store implements ObjectStore {
  readonly description: string;
  readonly s3Bucket: string;
  readonly #config: S3Config;
  readonly #deps: S3StoreDeps;
  readonly #sameKeyWaitMs: number;
  readonly #transport: S3Transport;
  readonly #calls: S3Calls;
  #hiddenPrefixes: HiddenPrefixes;
  readonly #dialect: DeleteDialect;
  readonly #createOnly: ProbeOptions['createOnly'] = new Map();
  readonly #uploads: UploadDialect = { byPrefix: true, isComplete: true };
  /** The purger computes its fences from one probe, and an audit runs another one. Requests must not lose their expiry in between (P11). */
  #isSigningDecided = false;
  #honoursWriteCondition: boolean | undefined;

  constructor(config: S3Config, deps: S3StoreDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#sameKeyWaitMs = deps.sameKeyWaitMs ?? SAME_KEY_WAIT_MS;
    this.#transport = new S3Transport(config, deps);
    this.#calls = new S3Calls(config, this.#transport);
    this.#hiddenPrefixes = new HiddenPrefixes(this.#transport, () => this.#newScratch());
    this.#dialect = {
      checksum: preferredChecksum(config),
      batches: true,
      batchConditions: true,
      presigned: true,
    };
    this.description = describe(config);
    this.s3Bucket = config.bucket;
  }

  async probe(call: CallOptions): Promise<Capabilities> {
    try {
      return await probeEitherWay({
        objects: (options) => this.listObjects(options, call),
        // A locked bucket without versions refuses even the first delete. The second attempt knows that, and stores no object.
        withWrites: () =>
          this.#probe(call).catch((error: unknown) => {
            if (!isStoreError(error, 'OBJECT_LOCKED')) throw error;
            return this.#probe(call);
          }),
        withoutWrites: (writeProblem) => this.#probe(call, writeProblem),
      });
    } catch (error) {
      if (error instanceof ObjectStoreError) this.#forgetServer(error);
      const requests = { transport: this.#transport, calls: this.#calls, scratch: this.#newScratch() };
      throw await withMissingPermissions(error, requests, call);
    }
  }

  /** Another server may answer after an outage, so the experiments whose results outlast a probe are repeated too. */
  #forgetServer(error: ObjectStoreError): void {
    this.#transport.failed(error);
    this.#createOnly.clear();
    this.#honoursWriteCondition = undefined;
    this.#hiddenPrefixes = new HiddenPrefixes(this.#transport, () => this.#newScratch());
  }

  /** Purges run meanwhile. The probe therefore works on a copy of the dialects, which replaces them only when it is complete. */
  async #probe(call: CallOptions, writeProblem?: string): Promise<Capabilities> {
    const transport = this.#transport;
    const scratch = this.#newScratch(writeProblem);
    const options: ProbeOptions = {
      config: this.#config,
      transport,
      calls: this.#calls,
      clock: this.#deps.clock,
      sameKeyWaitMs: this.#sameKeyWaitMs,
      scratch,
      dialect: { ...this.#dialect, batches: true, checksum: preferredChecksum(this.#config) },
      createOnly: this.#createOnly,
      uploads: { ...this.#uploads },
      mayChangeSigning: !this.#isSigningDecided,
    };
    transport.listings.plusMeans = undefined;
    const found = await probe(options, call).finally(() => scratch.remove(call));
    // Another probe has ended meanwhile, and its caller may rely on the expiry of requests.
    if (this.#isSigningDecided && options.dialect.presigned !== this.#dialect.presigned)
      throw new ObjectStoreError(
        'TRANSIENT',
        undefined,
        `${transport.where} accepted presigned requests in one probe, but refused them in another`,
      );
    this.#isSigningDecided = true;
    Object.assign(this.#dialect, options.dialect);
    Object.assign(this.#uploads, options.uploads);
    return scratch.isLocked
      ? { ...found, isLocked: true, limits: [LOCKED_BUCKET, ...(found.limits ?? [])] }
      : found;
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
    const list = this.#uploads.byPrefix ? listUploads : listUploadsOfBucket;
    return list(this.#transport, options, call);
  }

  async prepareDelete(targets: readonly DeleteTarget[], call: PrepareDeleteOptions): Promise<PreparedDelete> {
    call.signal.throwIfAborted();
    return prepareDelete(targets, {
      transport: this.#transport,
      clock: this.#deps.clock,
      dialect: this.#dialect,
      expiryMs: deleteExpiryMs(call.expiryMs),
    });
  }

  abortUpload(upload: UploadInfo, call: CallOptions): Promise<void> {
    const doing = `aborting an upload of ${JSON.stringify(upload.key)}`;
    return this.#calls.abortUpload(upload, { doing, call });
  }

  async putObject(
    key: string,
    body: Uint8Array,
    options: { readonly ifNoneMatch?: boolean },
    call: CallOptions,
  ): Promise<void> {
    checkKey(key);
    checkObjectSize(body.length, key);
    const createOnly = options.ifNoneMatch === true;
    const doing = `writing ${JSON.stringify(key)}`;
    // radosgw 16 ignores If-None-Match on a versioned bucket. Checking first does not close the race between two writers.
    // Therefore the writer of a marker reads it back (P9).
    if (createOnly && (await this.getObject(key, call)) !== undefined) {
      const message = `${doing} at ${this.#transport.where}: it already exists`;
      throw new ObjectStoreError('PRECONDITION_FAILED', 'PreconditionFailed', message);
    }
    await this.#calls.put(key, body, { createOnly }, { doing, call });
  }

  async replaceObject({ key, etag }: ListedObject, body: Uint8Array, call: CallOptions): Promise<void> {
    checkKey(key);
    checkObjectSize(body.length, key);
    const doing = `replacing ${JSON.stringify(key)}`;
    this.#honoursWriteCondition ??= await honoursWriteCondition(
      this.#calls,
      this.#newScratch(),
      this.#sameKeyWaitMs,
      call,
    );
    if (!this.#honoursWriteCondition) {
      const message = `${doing} at ${this.#transport.where}: the store is not known to honour If-Match on writes`;
      throw new ObjectStoreError('UNSUPPORTED', undefined, message);
    }
    await this.#calls.replace({ key, etag }, body, { doing, call });
  }

  async getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined> {
    checkKey(key);
    return this.#calls.get(key, { doing: `reading ${JSON.stringify(key)}`, call });
  }

  async deleteObject(key: string, call: CallOptions): Promise<void> {
    checkKey(key);
    return this.#calls.delete(key, undefined, { doing: `deleting ${JSON.stringify(key)}`, call });
  }

  /** They are written with the encryption that the probe has found. */
  openLargeObjects(): Promise<LargeObjects> {
    return Promise.resolve(new S3LargeObjects(this.#config, this.#deps.clock, () => this.#calls.sse));
  }

  expiryRules(call: CallOptions): Promise<readonly ExpiryRule[]> {
    return this.#calls.expiryRules({ doing: 'reading the lifecycle rules', call });
  }

  retainedCopies(call: CallOptions): Promise<RetainedCopies> {
    return retainedCopies(this.#transport, this.#config, this.#uploads, call);
  }

  isHiddenByObject(prefix: string, call: CallOptions): Promise<boolean> {
    return this.#hiddenPrefixes.isHidden(prefix, call);
  }

  commandToShow(setting: BucketSetting): VendorCommand | undefined {
    return commandToShow(this.#config, setting);
  }

  #newScratch(writeProblem?: string): Scratch {
    return new Scratch(this.#transport, this.#calls, this.#deps.logger, writeProblem);
  }

  close(): Promise<void> {
    this.#transport.close();
    return Promise.resolve();
  }
}

function preferredChecksum({ checksum }: S3Config): DeleteDialect['checksum'] {
  return checksum === 'md5' ? 'md5' : 'crc32';
}
