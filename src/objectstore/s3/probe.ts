/**
 * Finds out at start what the server really supports, by using each feature on scratch objects. Some servers parse a condition
 * and ignore it, refuse CRC32, or have no batches. Headers and product names are not trusted.
 *
 * Scratch keys lie below `.sexton/probe/<random>/`; a stream's prefix never begins with a dot (C6). The probe also removes what
 * an earlier, killed probe left behind.
 */
import { randomUUID } from 'node:crypto';
import type { Clock } from '../../shared/clock.js';
import { clearScratch } from '../../shared/destruction-gate.js';
import type { Logger } from '../../shared/logger.js';
import {
  ObjectStoreError,
  type CallOptions,
  type Capabilities,
  type DeleteTarget,
  type ListOptions,
  type ObjectInfo,
  type Page,
  type StoreErrorKind,
} from '../object-store.js';
import { SCRATCH_PREFIX } from '../reserved-keys.js';
import type { S3Calls } from './client.js';
import { adaptDialect, prepareDelete, type DeleteDialect, type PrepareOptions } from './delete.js';
import { listObjects, listUploads, listVersions, type UploadDialect } from './listing.js';
import { findUploadDialect } from './probe-uploads.js';
import type { S3Transport } from './transport.js';

/** Scratch older than this belongs to a probe that died. */
const STALE_SCRATCH_MS = 10 * 60 * 1000;
/** How far in the store's past the expired request is signed: well beyond its lifetime of 60 s. */
const EXPIRED_AGE_MS = 5 * 60 * 1000;
/** The sizes to try, from the configured maximum down. */
const BATCH_SIZES = [1000, 500, 250, 100, 50, 10, 2];
/** Limit on pages of old scratch objects that one probe removes. The next probe continues. */
const CLEANED_PAGES_MAX = 10;
/** The server has no versions that we can use: it does not support them, or does not allow us to list or delete them. */
const NO_VERSIONS: ReadonlySet<StoreErrorKind> = new Set(['UNSUPPORTED', 'ACCESS_DENIED', 'INVALID']);
/** An etag that no object has. */
const WRONG_ETAG = '"00000000000000000000000000000000"';

export interface ProbeOptions {
  readonly transport: S3Transport;
  readonly calls: S3Calls;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The probe updates these two with its findings. */
  readonly dialect: DeleteDialect;
  readonly uploads: UploadDialect;
  readonly deleteBatchMax: number;
}

export async function probe(options: ProbeOptions, call: CallOptions): Promise<Capabilities> {
  const { transport, calls } = options;
  const scratch = `${SCRATCH_PREFIX}${randomUUID()}/`;
  // The listing comes first, because it gives the best message for a missing or forbidden bucket.
  await permitted('s3:ListBucket', () =>
    listObjects(transport, { prefix: SCRATCH_PREFIX, maxKeys: 1 }, call),
  );
  await permitted('s3:DeleteObject', () => mayDelete(calls, `${scratch}first`, call));
  try {
    await permitted('s3:PutObject for .sexton/*', () => put(calls, `${scratch}first`, call));
    const versioning = await findVersioning(options, scratch, call);
    await permitted('s3:DeleteObject', () => findDialect(options, `${scratch}first`, call));
    const conditionalDelete = await findConditions(options, `${scratch}condition`, call);
    const conditionalCreate = await honoursCreateOnly(options, `${scratch}create`, call);
    const requestExpiry = await honoursExpiry(options, `${scratch}expiry`, call);
    const deleteBatchMax = await findBatchMax(options, scratch, versioning !== 'never', call);
    const multipartUploads = await permitted('s3:ListBucketMultipartUploads', () =>
      listsUploads(options, call),
    );
    if (multipartUploads) await tryUpload(options, `${scratch}upload`, call);
    return {
      versioning,
      conditionalDelete,
      conditionalBatches: conditionalDelete && options.dialect.batches && options.dialect.batchConditions,
      conditionalCreate,
      requestExpiry,
      deleteBatchMax,
      multipartUploads,
      clockOffsetMs: transport.time.offsetMs,
      clockErrorMs: transport.time.errorMs,
    };
  } finally {
    await removeScratch(options, scratch, call).catch((error: unknown) => {
      options.logger.warn(
        { err: error, prefix: scratch },
        'could not remove the scratch objects of the probe',
      );
    });
  }
}

/** Adds the missing permission to the message of a refusal. */
async function permitted<T>(permission: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.kind !== 'ACCESS_DENIED') throw error;
    const remedy = `allow ${permission} to Sexton's identity`;
    throw new ObjectStoreError(error.kind, error.code, error.problem, { cause: error, remedy });
  }
}

/** Deletes a key that does not exist. An identity that may write but not delete would otherwise leave an object at each attempt. */
async function mayDelete(calls: S3Calls, key: string, call: CallOptions): Promise<void> {
  try {
    await calls.delete(key, undefined, { doing: 'deleting a scratch object', call });
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.kind === 'ACCESS_DENIED') throw error;
  }
}

async function put(calls: S3Calls, key: string, call: CallOptions): Promise<void> {
  const doing = 'writing a scratch object';
  await calls.put(key, Buffer.from('probe\n'), { createOnly: false }, { doing, call });
}

async function exists(transport: S3Transport, key: string, call: CallOptions): Promise<boolean> {
  return (await listedAt(transport, key, call)) !== undefined;
}

async function listedAt(
  transport: S3Transport,
  key: string,
  call: CallOptions,
): Promise<ObjectInfo | undefined> {
  const page = await listObjects(transport, { prefix: key, maxKeys: 10 }, call);
  return page.items.find((item) => item.key === key);
}

/** True: the server reported each key as deleted. False: it omitted some. Throws the first error of a key. */
async function send(
  targets: readonly DeleteTarget[],
  options: PrepareOptions,
  call: CallOptions,
): Promise<boolean> {
  const prepared = await prepareDelete(targets, options);
  const outcomes = await prepared.send(call);
  for (const outcome of outcomes) if (outcome.kind === 'failed') throw outcome.error;
  return outcomes.every(({ kind }) => kind === 'deleted');
}

/** Reads the versioning state. If that is not implemented or not allowed, checks what a put and a delete leave behind. */
async function findVersioning(
  options: ProbeOptions,
  scratch: string,
  call: CallOptions,
): Promise<Capabilities['versioning']> {
  const { transport, calls } = options;
  try {
    const status = await calls.versioning({ doing: 'reading the versioning state of the bucket', call });
    return status === 'Enabled' ? 'enabled' : status === 'Suspended' ? 'suspended' : 'never';
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || !NO_VERSIONS.has(error.kind)) throw error;
  }
  const key = `${scratch}versioning`;
  await put(calls, key, call);
  await calls.delete(key, undefined, { doing: 'deleting a scratch object', call });
  try {
    const { items } = await permitted('s3:ListBucketVersions and s3:GetBucketVersioning', () =>
      listVersions(transport, { prefix: key }, call),
    );
    if (items.some((item) => !item.isDeleteMarker && item.versionId !== 'null')) return 'enabled';
    return items.length > 0 ? 'suspended' : 'never';
  } catch (versionsError) {
    if (versionsError instanceof ObjectStoreError && versionsError.kind === 'UNSUPPORTED') return 'never';
    throw versionsError;
  }
}

/**
 * Deletes one object, and changes the form of the request as the server requires. There are at most two changes: the checksum,
 * then no batches. If the response does not mention the key, the probe checks whether the object is gone. Batches are not used
 * with a server that ignores them.
 */
async function findDialect(options: ProbeOptions, key: string, call: CallOptions): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const before = JSON.stringify(options.dialect);
    try {
      if (await send([{ key }], options, call)) return;
      if (!options.dialect.batches || !(await exists(options.transport, key, call))) return;
      options.dialect.batches = false;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      // An unknown kind of refusal. The other checksum may still work.
      const guess =
        error.kind === 'INVALID' || error.kind === 'UNSUPPORTED' || mayMissignCrc32(error, options.dialect);
      const adapted = JSON.stringify(options.dialect) !== before || (guess && guessDialect(options.dialect));
      if (!adapted || attempt >= 3) throw error;
    }
  }
}

/**
 * versitygw 1.0.14 moves a signed `x-amz-checksum-crc32` header into the query before it verifies a presigned request, and gets
 * another signature. The secret key is not the cause: the probe has just written an object with it.
 */
function mayMissignCrc32({ code }: ObjectStoreError, { batches, checksum }: DeleteDialect): boolean {
  return code === 'SignatureDoesNotMatch' && batches && checksum === 'crc32';
}

function guessDialect(dialect: DeleteDialect): boolean {
  return (
    adaptDialect({ status: 400, code: 'MissingContentMD5', message: '', requestId: '' }, dialect) ||
    adaptDialect({ status: 501, code: 'NotImplemented', message: '', requestId: '' }, dialect)
  );
}

/** Tries conditions in a batch first. If the server ignores them, tries them on single deletes. */
async function findConditions(options: ProbeOptions, key: string, call: CallOptions): Promise<boolean> {
  if (await honoursCondition(options, key, call)) return true;
  options.dialect.batchConditions = false;
  if (options.dialect.batches && (await honoursCondition(options, key, call))) return true;
  options.dialect.batchConditions = true;
  return false;
}

/** The server must refuse a wrong etag and keep the object, and must accept the right one. */
async function honoursCondition(options: ProbeOptions, key: string, call: CallOptions): Promise<boolean> {
  const { transport, calls } = options;
  await put(calls, key, call);
  const wrong = await tryDelete({ key, ifMatch: WRONG_ETAG }, options, call);
  const kept = await listedAt(transport, key, call);
  // Without etags in listings, a purge has no condition to send.
  if (kept?.etag === undefined || wrong === 'deleted') return false;
  const right = await tryDelete({ key, ifMatch: kept.etag }, options, call);
  return right === 'deleted' && !(await exists(transport, key, call));
}

/** The server must refuse to create an object that exists (P9). Tested in this bucket, because radosgw 16 ignores it on versioned ones. */
async function honoursCreateOnly(options: ProbeOptions, key: string, call: CallOptions): Promise<boolean> {
  const { calls } = options;
  await put(calls, key, call);
  try {
    const exchange = { doing: 'creating a scratch object', call };
    await calls.put(key, Buffer.from('again\n'), { createOnly: true }, exchange);
    return false;
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.kind === 'TRANSIENT' || error.kind === 'THROTTLED')
      throw error;
    return error.kind === 'PRECONDITION_FAILED';
  }
}

/**
 * The server must refuse a request that is minutes past its expiry, and keep the object (P11). The store must also report its
 * time: if a request is signed by our own clock, its lifetime at the store is unknown.
 */
async function honoursExpiry(options: ProbeOptions, key: string, call: CallOptions): Promise<boolean> {
  const { transport, calls } = options;
  if (!transport.time.isReported) return false;
  await put(calls, key, call);
  const signedAtMs = transport.time.nowMs() - EXPIRED_AGE_MS;
  const late = await tryDelete({ key }, { ...options, signedAtMs, sendExpired: true }, call);
  return late !== 'deleted' && (await exists(transport, key, call));
}

/** A refusal is a result here. An unreachable or busy server is an error. */
async function tryDelete(
  target: DeleteTarget,
  options: PrepareOptions,
  call: CallOptions,
): Promise<'deleted' | 'refused'> {
  try {
    await send([target], options, call);
    return 'deleted';
  } catch (error) {
    if (error instanceof ObjectStoreError && error.kind !== 'TRANSIENT' && error.kind !== 'THROTTLED')
      return 'refused';
    throw error;
  }
}

/** Deletes keys that do not exist. On a versioned bucket by version, because a plain delete would leave a marker for each key. */
async function findBatchMax(
  options: ProbeOptions,
  scratch: string,
  versioned: boolean,
  call: CallOptions,
): Promise<number> {
  if (!options.dialect.batches) return 1;
  const sizes = [options.deleteBatchMax, ...BATCH_SIZES.filter((size) => size < options.deleteBatchMax)];
  for (const size of sizes) {
    if (size === 1) break;
    const targets = Array.from({ length: size }, (_, index): DeleteTarget => {
      const key = `${scratch}absent-${index}`;
      return versioned ? { key, versionId: 'null' } : { key };
    });
    try {
      await send(targets, options, call);
      return size;
    } catch (error) {
      const tooMany =
        error instanceof ObjectStoreError && (error.kind === 'INVALID' || error.code === 'DeadlineExceeded');
      if (!tooMany) throw error;
    }
  }
  return 1;
}

async function listsUploads(options: ProbeOptions, call: CallOptions): Promise<boolean> {
  try {
    await listUploads(options.transport, { prefix: SCRATCH_PREFIX, maxKeys: 1 }, call);
    return true;
  } catch (error) {
    if (error instanceof ObjectStoreError && error.kind === 'UNSUPPORTED') return false;
    throw error;
  }
}

/** A refusal does not stop the node: purges need no permission to abort as long as they find no upload. */
async function tryUpload(options: ProbeOptions, key: string, call: CallOptions): Promise<void> {
  try {
    await findUploadDialect(options, key, options.transport.time.nowMs() - STALE_SCRATCH_MS, call);
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.kind === 'TRANSIENT' || error.kind === 'THROTTLED')
      throw error;
    options.logger.warn(
      { err: error },
      'could not check whether the store lists unfinished uploads by prefix',
    );
  }
}

/** Removes our scratch objects and old ones. If we may list and delete versions: versions and markers; otherwise current objects. */
async function removeScratch(options: ProbeOptions, scratch: string, call: CallOptions): Promise<void> {
  const { transport } = options;
  const staleMs = transport.time.nowMs() - STALE_SCRATCH_MS;
  const isOurs = (item: ObjectInfo): boolean => item.key.startsWith(scratch) || item.lastModifiedMs < staleMs;
  const versions = { doing: 'removing a scratch version', list: listVersions };
  const objects = { doing: 'removing a scratch object', list: listObjects };
  try {
    await removeListed(options, versions, isOurs, call);
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || !NO_VERSIONS.has(error.kind)) throw error;
    await removeListed(options, objects, isOurs, call);
  }
}

interface Removal {
  readonly doing: string;
  readonly list: (
    transport: S3Transport,
    options: Omit<ListOptions, 'startAfter'>,
    call: CallOptions,
  ) => Promise<Page<ObjectInfo & { readonly versionId?: string }>>;
}

async function removeListed(
  { transport, calls }: ProbeOptions,
  { doing, list }: Removal,
  isOurs: (item: ObjectInfo) => boolean,
  call: CallOptions,
): Promise<void> {
  let position: { readonly page?: string } = {};
  for (let pages = 0; pages < CLEANED_PAGES_MAX; pages++) {
    const { items, next } = await list(transport, { prefix: SCRATCH_PREFIX, ...position }, call);
    for (const { key, versionId } of items.filter(isOurs)) {
      const clearance = clearScratch(key, SCRATCH_PREFIX); // P13
      if (typeof clearance !== 'string') await calls.delete(clearance.scope, versionId, { doing, call });
    }
    if (next === undefined) return;
    position = { page: next };
  }
}
