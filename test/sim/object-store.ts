/**
 * The bucket of a simulated world. Nodes use it through `store`, and ingest nodes through `uploader`. Both use a network path
 * that delays, loses and duplicates requests. The invariants read it directly: its contents, and a record of every request that
 * could add or delete something.
 *
 * Like S3 it is strongly consistent: a listing shows the contents at the moment when it is executed. Only the members' bucket tokens
 * may be listed late. For data, such a listing would weaken the proof of a purge, as the manual says.
 */
import { checkKey, PAGE_KEYS_MAX } from '../../src/service/objectstore/limits.js';
import {
  ObjectStoreError,
  type Capabilities,
  type DeleteOutcome,
  type ListOptions,
  type ObjectInfo,
  type ObjectStore,
  type UploadInfo,
} from '../../src/service/objectstore/object-store.js';
import { SCRATCH_PREFIX } from '../../src/service/objectstore/reserved-keys.js';
import type { Clock } from '../../src/shared/clock.js';
import { BucketContents, etagOf, type StoredUpload } from '../support/bucket-contents.js';
import { VIRTUAL_EPOCH_MS } from '../support/clocks.js';
import { copyOf } from '../support/ordered-map.js';
import { BucketClient } from './object-store-client.js';
import { deleteTargets, isUnder } from './object-store-delete.js';
import { noBucketCounts, type BucketCounts, type BucketFaults } from './object-store-faults.js';
import type { DeleteRecord, Removed, UploadRecord } from './object-store-records.js';
import { BucketUploader, type Uploader } from './object-store-uploader.js';
import { failure, Wire, type Caller } from './object-store-wire.js';
import type { Prng } from './prng.js';
import type { ProcessScope } from './process-scope.js';
import type { Scheduler } from './scheduler.js';

export { healthyBucket } from './object-store-faults.js';
export type { BucketCounts, BucketFaults } from './object-store-faults.js';
export type { DeleteRecord, Removed, UploadRecord } from './object-store-records.js';
export type { Uploader } from './object-store-uploader.js';

/** What members and nodes of Parseable report as their store. */
export const STORE_LOCATION = 'simulated';

export interface SimulatedBucketOptions {
  readonly scheduler: Scheduler;
  readonly random: Prng;
  /** Read for every request, so it can be changed at any time. */
  readonly faults: BucketFaults;
  /** Default 'never'. */
  readonly versioning?: Capabilities['versioning'];
  /** Refuse requests that arrive after their expiry. Default true. */
  readonly requestExpiry?: boolean;
  /** Support If-Match on deletes. Otherwise it is ignored. Default false. */
  readonly conditionalDelete?: boolean;
  /** Default 1,000. */
  readonly deleteBatchMax?: number;
  /** The largest number of keys on a page, even if the caller asks for more. Default 1,000. */
  readonly pageKeysMax?: number;
  /** Listings omit the members' bucket tokens until they are this old. Default 0. */
  readonly tokenLagMs?: number;
  /** The deadline of a caller for each request. Default 15,000. */
  readonly deadlineMs?: number;
  /** The true wall time at the start of the scheduler. */
  readonly epochMs?: number;
}

interface NewUpload {
  readonly kind: UploadRecord['kind'];
  readonly key: string;
  readonly body: Uint8Array;
  readonly uploadId?: string;
  readonly ifNoneMatch?: boolean;
  readonly ifMatch?: string;
  readonly expiresMs?: number;
  readonly takesMs?: number;
  readonly signal?: AbortSignal;
}

export class SimulatedBucket {
  readonly faults: BucketFaults;
  tokenLagMs: number;
  readonly counts: BucketCounts = noBucketCounts();
  /** All requests that could delete something, in the order in which they were sent. */
  readonly deletes: DeleteRecord[] = [];
  /** The keys that the bucket did not delete, although its answer had no error for them. */
  readonly silentlyKept: { readonly key: string; readonly request: DeleteRecord }[] = [];
  /** All uploads, in the order in which they began. */
  readonly uploadLog: UploadRecord[] = [];
  /**
   * Called when a request is sent, inside the sender's process. It must not throw, and must report violations in another way.
   */
  onDeleteRequest: (request: DeleteRecord) => void = () => undefined;
  /** Called when a request takes effect at the bucket. It may throw, which ends the run. */
  onDeleteApplied: (request: DeleteRecord, removed: readonly Removed[]) => void = () => undefined;
  onUploadApplied: (upload: UploadRecord) => void = () => undefined;
  /** The capabilities that a probe finds. The clock offset is different for each caller. */
  readonly #fixed: Pick<
    Capabilities,
    'requestExpiry' | 'conditionalDelete' | 'conditionalBatches' | 'conditionalCreate' | 'deleteBatchMax'
  >;
  readonly #pageKeysMax: number;
  readonly #epochMs: number;
  readonly #scheduler: Scheduler;
  readonly #random: Prng;
  /** Only for the clients and uploaders in this folder. Everything else uses those. */
  readonly contents: BucketContents<UploadRecord>;
  readonly wire: Wire;

  constructor(options: SimulatedBucketOptions) {
    this.faults = options.faults;
    this.tokenLagMs = options.tokenLagMs ?? 0;
    this.#scheduler = options.scheduler;
    this.#random = options.random;
    this.contents = new BucketContents(options.versioning ?? 'never');
    this.#fixed = {
      requestExpiry: options.requestExpiry ?? true,
      conditionalDelete: options.conditionalDelete ?? false,
      conditionalBatches: options.conditionalDelete ?? false,
      conditionalCreate: true,
      deleteBatchMax: options.deleteBatchMax ?? PAGE_KEYS_MAX,
    };
    this.#pageKeysMax = options.pageKeysMax ?? PAGE_KEYS_MAX;
    this.#epochMs = options.epochMs ?? VIRTUAL_EPOCH_MS;
    this.wire = new Wire({ ...options, counts: this.counts, deadlineMs: options.deadlineMs ?? 15_000 });
  }

  // ------------------------------------------------------------------------- for simulated processes

  /**
   * Returns the object store interface for one process. `clock`: its own clock, which signs its deletes. Default: true time.
   */
  store(scope: ProcessScope, label: string, clock: Clock = this.#trueClock()): ObjectStore {
    return new BucketClient(this, { scope, label }, clock);
  }

  uploader(scope: ProcessScope, label: string): Uploader {
    return new BucketUploader(this, { scope, label });
  }

  /** A clock without timers. */
  #trueClock(): Clock {
    return {
      monotonicMs: () => this.#scheduler.nowMs,
      wallMs: () => this.#epochMs + this.#scheduler.nowMs,
      setTimer: (delayMs, callback) => this.#scheduler.after(delayMs, callback),
    };
  }

  // ------------------------------------------------------------------------------- for the nemesis

  get versioning(): Capabilities['versioning'] {
    return this.contents.versioning;
  }

  set versioning(versioning: Capabilities['versioning']) {
    this.contents.versioning = versioning;
  }

  /** Creates an object immediately, without the network. */
  seed(key: string, body: Uint8Array): void {
    this.contents.put({ key, body, lastModifiedMs: this.shownMs() });
  }

  /** Creates an unfinished upload immediately. */
  seedUpload(key: string): UploadInfo {
    return this.beginUpload(key);
  }

  // ------------------------------------------------------------------------------- for the oracle

  /** The current objects under a prefix, in UTF-8 order. */
  keys(prefix = ''): string[] {
    return [...new Set(Array.from(this.contents.versionsUnder(prefix), ({ key }) => key))].filter(
      (key) => this.contents.current(key) !== undefined,
    );
  }

  /** The number of objects, versions, markers and unfinished uploads. 0: nothing is left. */
  countUnder(prefix: string): number {
    return this.versions(prefix).length + this.uploads(prefix).length;
  }

  /** All versions and markers, from newest to oldest for each key. */
  versions(prefix = ''): Removed[] {
    return [...this.contents.versionsUnder(prefix)];
  }

  uploads(prefix = ''): UploadInfo[] {
    return Array.from(this.contents.uploadsUnder(prefix), ({ key, uploadId, initiatedMs }) => ({
      key,
      uploadId,
      initiatedMs,
    }));
  }

  /**
   * The number of requests that have not arrived yet or whose answer is on the way. 0: no running request can change anything.
   */
  get inFlight(): number {
    return this.wire.inFlight;
  }

  // --------------------------------------------------------- for the clients and uploaders, only

  get nowMs(): number {
    return this.#scheduler.nowMs;
  }

  /** The time of the bucket's own clock. */
  wallMs(): number {
    return Math.floor(this.#epochMs + this.#scheduler.nowMs + this.faults.clockOffsetMs);
  }

  /**
   * The time in `Date` and on new objects. A bucket with both fences of Amazon S3 rounds it up, as Amazon does. The others report
   * fractions of a millisecond, as a store on top of a file system may.
   */
  shownMs(): number {
    const roundsUp = this.#fixed.requestExpiry && this.#fixed.conditionalDelete;
    return roundsUp ? Math.ceil(this.wallMs() / 1_000) * 1_000 : this.wallMs() + 0.784;
  }

  moment(): { readonly atMs: number; readonly event: number } {
    return { atMs: this.#scheduler.nowMs, event: this.#scheduler.executed };
  }

  get capabilities(): Omit<Capabilities, 'clockOffsetMs'> {
    return { versioning: this.contents.versioning, multipartUploads: true, ...this.#fixed };
  }

  isListed({ key, lastModifiedMs }: ObjectInfo): boolean {
    const isLagging = this.tokenLagMs > 0 && key.startsWith(`${SCRATCH_PREFIX}member-`);
    return !isLagging || this.wallMs() - lastModifiedMs >= this.tokenLagMs;
  }

  refuseDenied(name: string): void {
    if (!isUnder(this.faults.deniedPrefixes, name)) return;
    this.counts.denied += 1;
    throw failure('ACCESS_DENIED', 'AccessDenied', `access to ${name} is denied`);
  }

  /** Returns the largest number of keys for this page. 0: the page is empty, although more pages follow. */
  drawPage({ prefix }: Pick<ListOptions, 'prefix'>, maxKeys: number): number {
    this.refuseDenied(prefix);
    if (this.#random.chance(this.faults.emptyPageProbability)) {
      this.counts.emptyPages += 1;
      return 0;
    }
    const most = Math.min(maxKeys, this.#pageKeysMax);
    if (!this.#random.chance(this.faults.smallPageProbability)) return most;
    this.counts.smallPages += 1;
    return Math.min(most, this.#random.between(1, 3));
  }

  recordDelete(
    caller: Caller,
    prepared: { readonly atMs: number; readonly event: number },
    request: Pick<DeleteRecord, 'kind' | 'targets' | 'uploadId' | 'diesAtMs'>,
  ): DeleteRecord {
    const record: DeleteRecord = {
      ...request,
      sequence: this.deletes.length,
      label: caller.label,
      preparedMs: prepared.atMs,
      preparedEvent: prepared.event,
      sentMs: this.#scheduler.nowMs,
      sentEvent: this.#scheduler.executed,
      appliedMs: undefined,
      refusedMs: undefined,
      settledMs: undefined,
    };
    this.deletes.push(record);
    this.onDeleteRequest(record);
    return record;
  }

  deleteObjects(record: DeleteRecord): readonly DeleteOutcome[] {
    if (this.#fixed.requestExpiry && this.wallMs() >= (record.diesAtMs ?? Infinity)) {
      this.counts.expired += 1;
      record.refusedMs ??= this.nowMs;
      throw failure('EXPIRED', 'AccessDenied', 'the request has expired');
    }
    const { outcomes, removed, silentlyKept } = deleteTargets(record.targets, {
      contents: this.contents,
      random: this.#random,
      faults: this.faults,
      counts: this.counts,
      conditionalDelete: this.#fixed.conditionalDelete,
      wallMs: this.wallMs(),
    });
    record.appliedMs ??= this.nowMs;
    for (const key of silentlyKept) this.silentlyKept.push({ key, request: record });
    this.onDeleteApplied(record, removed);
    return outcomes;
  }

  beginUpload(key: string, expiresMs = Infinity): StoredUpload {
    checkKey(key);
    this.#refuseExpired(key, expiresMs);
    return this.contents.beginUpload(key, this.shownMs());
  }

  abortUpload(record: DeleteRecord, upload: UploadInfo): void {
    this.refuseDenied(upload.key);
    this.contents.endUpload(upload);
    record.appliedMs ??= this.nowMs;
    this.onDeleteApplied(record, []);
  }

  upload(caller: Caller, upload: NewUpload): Promise<void> {
    const { kind, key, signal, expiresMs = Infinity } = upload;
    const body = copyOf(upload.body);
    const record: UploadRecord = {
      sequence: this.uploadLog.length,
      label: caller.label,
      key,
      kind,
      startedMs: this.#scheduler.nowMs,
      expiresMs,
      appliedMs: undefined,
      settledMs: undefined,
      outcome: 'pending',
    };
    if (signal?.aborted !== true && caller.scope.isAlive) this.uploadLog.push(record);
    const settled = (outcome: UploadRecord['outcome']): void => {
      record.settledMs = this.#scheduler.nowMs;
      record.outcome = outcome;
    };
    const answered = this.wire.call({
      caller,
      signal,
      doing: `uploading ${key}`,
      isMutation: true,
      takesMs: upload.takesMs ?? 0,
      serve: () => this.#store(record, { ...upload, body }),
    });
    return answered.then(
      () => settled('applied'),
      (error: unknown) => {
        const isRefusal = error instanceof ObjectStoreError && REFUSALS.has(error.kind);
        settled(isRefusal ? 'refused' : 'unknown');
        throw error;
      },
    );
  }

  #refuseExpired(key: string, expiresMs: number): void {
    if (this.nowMs < expiresMs) return;
    this.counts.expired += 1;
    throw failure('EXPIRED', 'AccessDenied', `uploading ${key}: the request has expired`);
  }

  #store(record: UploadRecord, upload: NewUpload): void {
    const { key, body, uploadId, ifNoneMatch = false, ifMatch } = upload;
    this.#refuseExpired(key, record.expiresMs);
    const current = this.contents.current(key);
    if (ifNoneMatch && current !== undefined)
      throw failure('PRECONDITION_FAILED', 'PreconditionFailed', `uploading ${key}: it is there already`);
    if (ifMatch !== undefined && (current === undefined || etagOf(current) !== ifMatch))
      throw failure('PRECONDITION_FAILED', 'PreconditionFailed', `uploading ${key}: it has changed`);
    if (uploadId !== undefined && this.contents.endUpload({ key, uploadId }) === undefined)
      throw failure('INVALID', 'NoSuchUpload', `uploading ${key}: the upload was aborted`);
    this.contents.put({ key, body, lastModifiedMs: this.shownMs(), upload: record });
    record.appliedMs ??= this.nowMs;
    this.onUploadApplied(record);
  }
}

/** Errors which prove that nothing was stored. */
const REFUSALS: ReadonlySet<string> = new Set([
  'EXPIRED',
  'PRECONDITION_FAILED',
  'ACCESS_DENIED',
  'THROTTLED',
]);
