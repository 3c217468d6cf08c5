/**
 * Finds out what the server really supports, by using each feature on scratch objects. Some servers parse a condition and ignore it,
 * refuse CRC32, or have no batches. Headers and product names are not trusted.
 *
 * The probe fails if no purge could finish. Everything that needs no object is checked first, so that a probe that fails again and
 * again leaves nothing behind in a bucket that does not let go of objects.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import {
  ObjectStoreError,
  type CallOptions,
  type Capabilities,
  type ListOptions,
  type ObjectPage,
} from '../object-store.js';
import { checkListings, HARD_NAME, type Listings } from '../probe-listings.js';
import { LOCK_NOTE_KEY, SCRATCH_PREFIX } from '../reserved-keys.js';
import { ENCRYPTIONS, type S3Config } from './config.js';
import { isRefusal, MFA_REMEDY } from './errors.js';
import { listObjects, listUploads, listVersions, type UploadDialect } from './listing.js';
import {
  findBatchMax,
  findConditions,
  findDialect,
  honoursExpiry,
  type DeleteProbe,
} from './probe-deletes.js';
import { findUploadDialect } from './probe-uploads.js';
import { NO_VERSIONS } from './scratch.js';

/** R2 and Google Cloud Storage accept one write to a key in a second. */
export const SAME_KEY_WAIT_MS = 1_100;

export interface ProbeOptions extends DeleteProbe {
  readonly config: S3Config;
  readonly sameKeyWaitMs: number;
  /** The probe updates it with its findings, like `dialect`. */
  readonly uploads: UploadDialect;
  /** Whether the server honours If-None-Match, as far as earlier probes know. The probe adds its finding. */
  readonly createOnly: Map<Versioning, boolean>;
}

type Versioning = Capabilities['versioning'];

interface Access {
  /** Undefined: the bucket does not tell. */
  readonly versioning: Versioning | undefined;
  readonly listsVersions: boolean;
  readonly multipartUploads: boolean;
}

/** The checks that write no object. */
async function checkAccess(options: ProbeOptions, call: CallOptions): Promise<Access> {
  const { transport, scratch } = options;
  const firstKey = { prefix: SCRATCH_PREFIX, maxKeys: 1 };
  // The listing comes first, because it gives the best message for a missing or forbidden bucket.
  await listObjects(transport, firstKey, call);
  const versioning = await readVersioning(options, call);
  // Every purge ends with a listing of versions, because versioning may have been switched on since the last probe.
  const listsVersions = await isSupported(listVersions(transport, firstKey, call));
  const isVersioned = versioning === 'enabled' || versioning === 'suspended';
  if (isVersioned && !listsVersions)
    throw new ObjectStoreError(
      'UNSUPPORTED',
      undefined,
      `${transport.where} has versions, but the server cannot list them`,
    );
  const multipartUploads = await isSupported(listUploads(transport, firstKey, call));
  if (isVersioned) await mayDelete(options, `${scratch.prefix}absent`, 'null', call);
  await mayDelete(options, `${scratch.prefix}absent`, undefined, call);
  return { versioning: listsVersions ? versioning : 'never', listsVersions, multipartUploads };
}

export async function probe(options: ProbeOptions, call: CallOptions): Promise<Capabilities> {
  const { transport, dialect, scratch, config } = options;
  const access = await checkAccess(options, call);
  const { multipartUploads } = access;
  await scratch.findLock(call);
  const first = await findEncryption(options, call);
  const limits = await checkFirstObject(options, access, first, call);
  await findDialect(options, first, call);
  const versioning =
    access.versioning ?? (await versioningByListing(options, scratch.isLocked ? LOCK_NOTE_KEY : first, call));
  const honoursCreateOnly = await beginCreateOnly(options, versioning, call);
  const hasConditions = await findConditions(options, call);
  const conditionalDelete = hasConditions && (await mayReadData(options, call));
  const requestExpiry = await honoursExpiry(options, call);
  const deleteBatchMax = await findBatchMax(options, config.deleteBatchMax, versioning !== 'never', call);
  const uploadKey = `${scratch.prefix}upload/${HARD_NAME}`;
  if (multipartUploads)
    limits.push(...(await findUploadDialect(options, uploadKey, scratch.staleBeforeMs, call)));
  else limits.push('the store cannot list unfinished uploads, and purges leave them');
  if (hasConditions && !conditionalDelete)
    limits.push('deletes have no condition, because that needs s3:GetObject for all objects');
  if (scratch.isLocked)
    limits.push(
      'conditions are not checked and not used, because the store would retain the scratch objects',
    );
  if (!requestExpiry) limits.push(withoutExpiry(dialect.presigned, conditionalDelete, versioning));
  return {
    versioning,
    conditionalDelete,
    conditionalBatches: conditionalDelete && dialect.batches && dialect.batchConditions,
    conditionalCreate: await honoursCreateOnly(),
    requestExpiry,
    deleteBatchMax,
    multipartUploads,
    clockOffsetMs: transport.time.offsetMs,
    clockErrorMs: transport.time.errorMs,
    limits,
  };
}

/** Checks the listings. A locked bucket has not stored `first`, but it still has that object of a probe that failed this check. */
async function checkFirstObject(
  { transport, scratch }: ProbeOptions,
  { versioning, listsVersions }: Access,
  first: string,
  call: CallOptions,
): Promise<string[]> {
  const objects = (options: ListOptions): Promise<ObjectPage> => listObjects(transport, options, call);
  const keys = scratch.isLocked
    ? (await objects({ prefix: SCRATCH_PREFIX })).items.map(({ key }) => key)
    : [first];
  const base = keys.map((key) => /^.*\/first[^/]*\//.exec(key)?.[0]).find((each) => each !== undefined);
  if (base === undefined) return [];
  const listings: Listings = {
    where: transport.where,
    objects,
    versions: listsVersions ? (options) => listVersions(transport, options, call) : undefined,
    isVersioned: versioning === 'enabled' || versioning === 'suspended',
  };
  return checkListings(listings, base, call);
}

/** The fence that remains against a delete which a deposed leader sends late (P11). */
function withoutExpiry(isPresigned: boolean, hasConditions: boolean, versioning: Versioning): string {
  const late = `a late delete does not expire${isPresigned ? '' : ', because presigned requests are forbidden'}`;
  if (hasConditions) return `${late}; only its condition protects a later object with the same key`;
  if (versioning === 'enabled') return `${late}; only versions protect a later object with the same key`;
  return `${late}; a purged prefix that a caller chose is therefore never used again`;
}

async function isSupported(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (error instanceof ObjectStoreError && error.kind === 'UNSUPPORTED') return false;
    throw error;
  }
}

/** Deletes a key that does not exist. Servers refuse an unknown version in many ways. */
async function mayDelete(
  { calls }: ProbeOptions,
  key: string,
  versionId: string | undefined,
  call: CallOptions,
): Promise<void> {
  try {
    await calls.delete(key, versionId, { doing: 'deleting a scratch object', call });
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.kind === 'ACCESS_DENIED') throw error;
  }
}

/** Undefined: that is not implemented or not allowed. */
async function readVersioning(
  { calls, transport }: ProbeOptions,
  call: CallOptions,
): Promise<Versioning | undefined> {
  let state;
  try {
    state = await calls.versioning({ doing: 'reading the versioning state of the bucket', call });
  } catch (error) {
    if (error instanceof ObjectStoreError && NO_VERSIONS.has(error.kind)) return undefined;
    throw error;
  }
  if (state.MFADelete === 'Enabled')
    throw new ObjectStoreError('ACCESS_DENIED', undefined, `no purge can finish at ${transport.where}`, {
      remedy: MFA_REMEDY,
    });
  return state.Status === 'Enabled' ? 'enabled' : state.Status === 'Suspended' ? 'suspended' : 'never';
}

/** By what a put and a delete of `key` have left behind. */
async function versioningByListing(
  { transport }: ProbeOptions,
  key: string,
  call: CallOptions,
): Promise<Versioning> {
  const { items } = await listVersions(transport, { prefix: key }, call);
  if (items.some((item) => !item.isDeleteMarker && item.versionId !== 'null')) return 'enabled';
  return items.length > 0 ? 'suspended' : 'never';
}

/** Writes the first scratch object, and returns its key. A policy may deny every write that does not ask for an encryption. */
async function findEncryption({ scratch, calls, config }: ProbeOptions, call: CallOptions): Promise<string> {
  try {
    return await scratch.put(`first/${HARD_NAME}`, call);
  } catch (denial) {
    if (!(denial instanceof ObjectStoreError) || denial.kind !== 'ACCESS_DENIED' || config.sse !== undefined)
      throw denial;
    for (const [index, sse] of ENCRYPTIONS.entries()) {
      if (sse === 'customer' && config.customerKey === undefined) continue;
      try {
        const key = await scratch.put(`first-${index}/${HARD_NAME}`, call, sse);
        calls.sse = sse;
        return key;
      } catch (error) {
        if (!isRefusal(error)) throw error;
      }
    }
    throw denial;
  }
}

/**
 * AWS refuses a delete with an etag unless the identity may read the object. A policy may allow that below `.sexton/` and not for log
 * data. The key does not exist, and no narrower policy covers it.
 */
async function mayReadData({ calls }: ProbeOptions, call: CallOptions): Promise<boolean> {
  try {
    await calls.get(`.sexton-absent-${randomUUID()}`, {
      doing: 'reading an object that does not exist',
      call,
    });
    return true;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    return error.kind !== 'ACCESS_DENIED';
  }
}

/**
 * The server must refuse to create an object that exists (P9). This writes the object, and returns the rest of the experiment, which has
 * to wait. The result is therefore kept. It depends on the versioning: radosgw 16 ignores the condition in versioned buckets.
 */
async function beginCreateOnly(
  { calls, scratch, clock, createOnly, sameKeyWaitMs }: ProbeOptions,
  versioning: Versioning,
  call: CallOptions,
): Promise<() => Promise<boolean>> {
  if (createOnly.has(versioning) || scratch.isLocked)
    return () => Promise.resolve(createOnly.get(versioning) ?? false);
  const key = await scratch.put('create', call);
  const againMs = clock.monotonicMs() + sameKeyWaitMs;
  return async () => {
    // Unlike the timers of the shared clock, this one keeps `doctor` alive.
    await setTimeout(Math.max(againMs - clock.monotonicMs(), 0), undefined, call).catch(() =>
      call.signal.throwIfAborted(),
    );
    let isHonoured = false;
    try {
      await calls.put(
        key,
        Buffer.from('again\n'),
        { createOnly: true },
        { doing: 'creating a scratch object', call },
      );
    } catch (error) {
      if (!isRefusal(error)) throw error;
      isHonoured = error.kind === 'PRECONDITION_FAILED';
    }
    createOnly.set(versioning, isHonoured);
    return isHonoured;
  };
}
