/**
 * Finds out what the server really supports, by using each feature on scratch objects. Some servers parse a condition and ignore it,
 * refuse CRC32, or have no batches. Headers and product names are not trusted.
 *
 * The probe fails if no purge could finish. Everything that needs no object is checked first, so that a probe that fails again and
 * again leaves nothing behind in a bucket that does not let go of objects. Experiments that do not depend on each other run in parallel,
 * because a new leader purges nothing before its probe has ended.
 */
import { randomUUID } from 'node:crypto';
import { allInOrder } from '../../../shared/all-in-order.js';
import { clearScratch } from '../../gate/destruction-gate.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { firstItems, listPages } from '../lister.js';
import {
  isStoreError,
  ObjectStoreError,
  type CallOptions,
  type Capabilities,
  type DeleteOutcome,
  type DeleteTarget,
  type ListOptions,
  type ObjectPage,
  type UploadInfo,
} from '../object-store.js';
import { checkListings, HARD_NAME, pause, scratchWriteFailed, type Listings } from '../probe.js';
import { LOCK_NOTE_KEY, OWNERSHIP_MARKER_KEY, SCRATCH_PREFIX } from '../reserved-keys.js';
import type { S3Calls } from './client.js';
import { ENCRYPTIONS, type S3Config } from './config.js';
import { prepareDelete, type DeleteDialect, type PrepareOptions } from './delete.js';
import { isFromKms, isFull, isRefusal, MFA_REMEDY } from './errors.js';
import {
  listObjects,
  listUploads,
  listUploadsOfBucket,
  listVersions,
  type UploadDialect,
} from './listing.js';
import { NO_VERSIONS, type Scratch } from './scratch.js';

/** R2 and Google Cloud Storage accept one write to a key in a second. */
export const SAME_KEY_WAIT_MS = 1_100;
/** How far in the store's past the expired request is signed: well beyond its lifetime of 60 s. */
const EXPIRED_AGE_MS = 5 * MINUTE_MS;
/** An etag that no object has. */
const WRONG_ETAG = '"00000000000000000000000000000000"';
const UPLOADS_MAY_BE_HIDDEN = 'the store may not list every unfinished upload, and purges leave those';

export interface ProbeOptions extends PrepareOptions {
  readonly config: S3Config;
  readonly calls: S3Calls;
  readonly scratch: Scratch;
  /** False: an earlier probe has decided `dialect.presigned`. */
  readonly mayChangeSigning: boolean;
  readonly sameKeyWaitMs: number;
  /** The probe updates it with its findings, like `dialect`. */
  readonly uploads: UploadDialect;
  /** Whether the server honours If-None-Match, as far as earlier probes know. The probe adds its finding. */
  readonly createOnly: Map<Versioning, boolean>;
}

type Versioning = Capabilities['versioning'];

interface Access {
  /** Undefined: the bucket does not report it. */
  readonly versioning: Versioning | undefined;
  readonly listsVersions: boolean;
  readonly multipartUploads: boolean;
}

/** The checks that write no object. */
async function checkAccess(options: ProbeOptions, call: CallOptions): Promise<Access> {
  const { transport, scratch } = options;
  const firstKey = { prefix: SCRATCH_PREFIX, maxKeys: 1 };
  const [, versioning, listsVersions, multipartUploads] = await allInOrder([
    // The listing comes first, because it gives the best message for a missing or forbidden bucket.
    listObjects(transport, firstKey, call),
    readVersioning(options, call),
    // Every purge ends with a listing of versions, because versioning may have been switched on since the last probe.
    isSupported(listVersions(transport, firstKey, call)),
    isSupported(listUploads(transport, firstKey, call)),
  ]);
  const isVersioned = versioning === 'enabled' || versioning === 'suspended';
  if (isVersioned && !listsVersions)
    throw new ObjectStoreError(
      'UNSUPPORTED',
      undefined,
      `${transport.where} has versions, but the server cannot list them`,
    );
  if (isVersioned) await mayDelete(options, `${scratch.prefix}absent`, 'null', call);
  await mayDelete(options, `${scratch.prefix}absent`, undefined, call);
  return { versioning: listsVersions ? versioning : 'never', listsVersions, multipartUploads };
}

export async function probe(options: ProbeOptions, call: CallOptions): Promise<Capabilities> {
  const { transport, dialect, scratch, config, calls } = options;
  const [access] = await allInOrder([checkAccess(options, call), scratch.findLock(call)]);
  const { multipartUploads } = access;
  const first = await findEncryption(options, call);
  const limits = await checkFirstObject(options, access, first, call);
  const versioning = await findDialectAndVersioning(options, access, first, call);
  const [conditionalCreate, hasConditions, mayRead, requestExpiry, uploadLimits] = await allInOrder([
    honoursCreateOnly(options, versioning, call),
    findConditions(options, call),
    mayReadData(options, call),
    honoursExpiry(options, versioning, call),
    multipartUploads
      ? checkUploads(options, call)
      : ['the store cannot list unfinished uploads, and purges leave them'],
  ]);
  const conditionalDelete = hasConditions && mayRead;
  limits.push(...uploadLimits);
  if (calls.sse !== config.sse)
    limits.push(
      `Sexton writes with sse=${calls.sse}, because the bucket refuses plain writes; this overrides its default key, so set sse-kms-key-id if it has one`,
    );
  if (!mayRead) limits.push('deletes have no condition, because that needs s3:GetObject for all objects');
  const { writeProblem } = scratch;
  const needsUncheckedConditions =
    writeProblem !== undefined && !requestExpiry && mayRead && (await acceptsCondition(options, first, call));
  if (!scratch.storesObjects) {
    const cause = scratch.isLocked ? 'would retain the scratch objects' : 'accepts no scratch objects';
    limits.push(`conditions are not checked and not relied on, because the store ${cause}`);
  }
  if (!requestExpiry) limits.push(withoutExpiry(dialect.presigned, conditionalDelete, versioning));
  return {
    versioning,
    conditionalDelete,
    conditionalBatches: conditionalDelete && dialect.batches && dialect.batchConditions,
    conditionalCreate,
    requestExpiry,
    // A full batch is not tried, because a store may send an event for each key. A purge splits the batches that are refused.
    deleteBatchMax: dialect.batches ? config.deleteBatchMax : 1,
    multipartUploads,
    clockOffsetMs: transport.time.offsetMs,
    clockErrorMs: transport.time.errorMs,
    limits,
    ...(writeProblem === undefined ? {} : { writeProblem, needsUncheckedConditions }),
  };
}

async function findDialectAndVersioning(
  options: ProbeOptions,
  { versioning }: Access,
  first: string,
  call: CallOptions,
): Promise<Versioning> {
  const { isLocked, writeProblem } = options.scratch;
  if (writeProblem === undefined) {
    await findDialect(options, { key: first }, call);
    return versioning ?? versioningByListing(options, isLocked ? LOCK_NOTE_KEY : first, call);
  }
  // The marker can show that versioning was on once, but not that it still is.
  const found =
    versioning ??
    ((await versioningByListing(options, OWNERSHIP_MARKER_KEY, call)) === 'enabled' ? 'suspended' : 'never');
  await findDialect(options, absentTarget(first, found !== 'never'), call);
  return found;
}

/** On a versioned bucket by version, because a plain delete would write a marker. */
function absentTarget(key: string, isVersioned: boolean): DeleteTarget {
  return isVersioned ? { key, versionId: 'null' } : { key };
}

/** Checks the listings. A locked bucket has not stored `first`, but it still has that object of a probe that failed this check. */
async function checkFirstObject(
  { transport, scratch }: ProbeOptions,
  { versioning, listsVersions }: Access,
  first: string,
  call: CallOptions,
): Promise<string[]> {
  if (scratch.writeProblem !== undefined) return [];
  const objects = (options: ListOptions): Promise<ObjectPage> => listObjects(transport, options, call);
  const keys = scratch.isLocked
    ? (await firstItems(listPages({ prefix: SCRATCH_PREFIX }, objects))).map(({ key }) => key)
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
    if (isStoreError(error, 'UNSUPPORTED')) return false;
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
    if (isStoreError(error, ...NO_VERSIONS)) return undefined;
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
  const items = await firstItems(listPages({ prefix: key }, (page) => listVersions(transport, page, call)));
  if (items.some((item) => !item.isDeleteMarker && item.versionId !== 'null')) return 'enabled';
  return items.length > 0 ? 'suspended' : 'never';
}

/** Writes the first scratch object, and returns its key. A policy may deny every write that does not ask for an encryption. */
async function findEncryption(options: ProbeOptions, call: CallOptions): Promise<string> {
  const { scratch, calls, config } = options;
  try {
    return await scratch.put(`first/${HARD_NAME}`, call);
  } catch (denial) {
    if (isRefusal(denial) && calls.sse !== config.sse) {
      // The bucket may no longer accept the encryption that an earlier probe has found.
      calls.sse = config.sse;
      return findEncryption(options, call);
    }
    // Another encryption would only bypass the key that the owner of the bucket has chosen.
    if (!isStoreError(denial, 'ACCESS_DENIED') || isFromKms(denial) || config.sse !== undefined) throw denial;
    for (const [index, sse] of ENCRYPTIONS.entries()) {
      if (sse === 'customer' && config.customerKey === undefined) continue;
      try {
        const key = await scratch.put(`first-${index}/${HARD_NAME}`, call, sse);
        calls.sse = sse;
        return key;
      } catch (error) {
        if (!isRefusal(error) || isFromKms(error)) throw error;
      }
    }
    throw denial;
  }
}

/**
 * AWS refuses a delete with an etag unless the identity may read the object. A scratch object stands in for log data, as in the policy
 * of `--metadata-only`. Another policy may allow all of `.sexton/`, so a key outside it is tried too. That key does not exist, and AWS
 * may then answer 404 without checking the permission.
 */
async function mayReadData({ calls, scratch }: ProbeOptions, call: CallOptions): Promise<boolean> {
  const key = await scratch.put('read', call);
  try {
    await calls.get(key, { doing: 'reading a scratch object', call });
    await calls.get(`.sexton-absent-${randomUUID()}`, {
      doing: 'reading an object that does not exist',
      call,
    });
    return true;
  } catch (error) {
    if (!isRefusal(error) || isFromKms(error)) throw error;
    return error.kind !== 'ACCESS_DENIED';
  }
}

/**
 * The server must refuse to create an object that exists (P9). The experiment has to wait, and its result is therefore kept. It depends on
 * the versioning: radosgw 16 ignores the condition in versioned buckets.
 */
async function honoursCreateOnly(
  { calls, scratch, createOnly, sameKeyWaitMs }: ProbeOptions,
  versioning: Versioning,
  call: CallOptions,
): Promise<boolean> {
  if (createOnly.has(versioning) || !scratch.storesObjects) return createOnly.get(versioning) ?? false;
  const key = await scratch.put('create', call);
  await pause(sameKeyWaitMs, call);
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
}

// -------------------------- deletes: the form that the server accepts, and the fences that it enforces

/**
 * Deletes `target` in the best form that works. The probe has just deleted with these credentials, so a refusal concerns the
 * form: servers lack CRC32 or batches, sign a presigned request with a CRC32 header wrongly (versitygw 1.0.14), or allow presigned
 * requests only for some methods or not at all. An expiry is worth more than batches.
 */
async function findDialect(options: ProbeOptions, target: DeleteTarget, call: CallOptions): Promise<void> {
  const { dialect, scratch, mayChangeSigning } = options;
  const { checksum } = dialect;
  const forms = (mayChangeSigning ? [true, false] : [dialect.presigned]).flatMap(
    (presigned): Partial<DeleteDialect>[] => [
      ...(checksum === 'crc32' ? [{ presigned, batches: true, checksum }] : []),
      { presigned, batches: true, checksum: 'md5' },
      { presigned, batches: false },
    ],
  );
  let refusal: unknown;
  for (const form of forms) {
    Object.assign(dialect, form);
    // A request changes its dialect if the refusal names what is missing, and then reports a temporary error.
    const tried = { ...dialect };
    try {
      const [outcome] = await send([target], { ...options, dialect: tried }, call);
      if (outcome?.kind === 'deleted' || (target.versionId !== undefined && isUnknownVersion(outcome)))
        return;
      if (outcome?.kind === 'failed') throw outcome.error;
      // Some servers ignore a batch, and some only omit the key in the response. Only an object shows which it is.
      if (scratch.writeProblem === undefined && (await scratch.listed(target.key, call)) === undefined)
        return;
    } catch (error) {
      if (!isAdapted(tried, dialect) && (!isRefusal(error) || error.kind === 'EXPIRED')) throw error;
      refusal = error;
    }
  }
  if (mayChangeSigning || !dialect.presigned || !isRefusal(refusal)) throw refusal;
  const remedy = 'allow presigned deletes again, or restart the nodes to work without them';
  throw new ObjectStoreError(refusal.kind, refusal.code, refusal.problem, { cause: refusal, remedy });
}

/** Whether the request that used `tried` has changed it. The server has then refused the form of that request. */
function isAdapted(tried: DeleteDialect, dialect: DeleteDialect): boolean {
  return tried.batches !== dialect.batches || tried.checksum !== dialect.checksum;
}

/** A server that does not know the version 'null' has accepted the request nevertheless. */
function isUnknownVersion(outcome: DeleteOutcome | undefined): boolean {
  return outcome?.kind === 'failed' && outcome.error.kind === 'INVALID';
}

/** Tries conditions in a batch first. If the server ignores or refuses them, tries them on single deletes. */
async function findConditions(options: ProbeOptions, call: CallOptions): Promise<boolean> {
  // Without an object there is nothing to try. The dialect stays, because a purge may rely on an earlier probe.
  if (!options.scratch.storesObjects) return false;
  options.dialect.batchConditions = true;
  if (await honoursCondition(options, 'batch-condition', call)) return true;
  options.dialect.batchConditions = false;
  if (options.dialect.batches && (await honoursCondition(options, 'single-condition', call))) return true;
  options.dialect.batchConditions = true;
  return false;
}

/** For a key that does not exist. Conditions then go on single deletes, because more servers honour them there. */
async function acceptsCondition(options: ProbeOptions, key: string, call: CallOptions): Promise<boolean> {
  options.dialect.batchConditions = false;
  const dialect = { ...options.dialect, batches: false };
  try {
    await send([{ key, ifMatch: WRONG_ETAG }], { ...options, dialect }, call);
    return true;
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}

/** The server must refuse a wrong etag and keep the object, and must accept the right one. */
async function honoursCondition(options: ProbeOptions, name: string, call: CallOptions): Promise<boolean> {
  const { scratch } = options;
  const key = await scratch.put(name, call);
  if (await isAccepted({ key, ifMatch: WRONG_ETAG }, options, call)) return false;
  const kept = await scratch.listed(key, call);
  // Without etags in listings, a purge has no condition to send.
  if (kept?.etag === undefined) return false;
  return (
    (await isAccepted({ key, ifMatch: kept.etag }, options, call)) &&
    (await scratch.listed(key, call)) === undefined
  );
}

/**
 * The server must refuse a request that is minutes past its expiry, and keep the object (P11). The store must also report its
 * time: if a request is signed by our own clock, its lifetime at the store is unknown.
 */
async function honoursExpiry(
  options: ProbeOptions,
  versioning: Versioning,
  call: CallOptions,
): Promise<boolean> {
  const { transport, scratch, dialect } = options;
  if (!transport.time.isReported || !dialect.presigned) return false;
  const key = await scratch.put('expiry', call);
  const isUnwritable = scratch.writeProblem !== undefined;
  const target = absentTarget(key, isUnwritable && versioning !== 'never');
  // The refusal proves nothing if the store refuses the same request before its expiry too.
  if (isUnwritable && !(await isAccepted(target, options, call))) return false;
  const signedAtMs = transport.time.nowMs() - EXPIRED_AGE_MS;
  if (await isAccepted(target, { ...options, signedAtMs, sendExpired: true }, call)) return false;
  return !scratch.storesObjects || (await scratch.listed(key, call)) !== undefined;
}

async function send(
  targets: readonly DeleteTarget[],
  options: PrepareOptions,
  call: CallOptions,
): Promise<readonly DeleteOutcome[]> {
  return (await prepareDelete(targets, options)).send(call);
}

/** A refusal is a result here. An unreachable or busy server is an error. */
async function isAccepted(
  target: DeleteTarget,
  options: PrepareOptions,
  call: CallOptions,
): Promise<boolean> {
  // The refusal of a condition must not change the form of plain deletes.
  const tried = { ...options.dialect };
  try {
    const [outcome] = await send([target], { ...options, dialect: tried }, call);
    if (outcome?.kind === 'failed') throw outcome.error;
    return true;
  } catch (error) {
    if (isRefusal(error) || isAdapted(tried, options.dialect)) return false;
    throw error;
  }
}

// ---------------------------------------------------------------------------------- unfinished uploads

type UploadProbeOptions = Pick<ProbeOptions, 'transport' | 'calls' | 'uploads'>;

/** Returns the limits. Without an upload to try, purges list the uploads of the whole bucket, which works on every server. */
async function checkUploads(options: ProbeOptions, call: CallOptions): Promise<string[]> {
  const { scratch, uploads } = options;
  if (scratch.writeProblem === undefined)
    return findUploadDialect(options, `${scratch.prefix}upload/${HARD_NAME}`, scratch.staleBeforeMs, call);
  Object.assign(uploads, { byPrefix: false, isComplete: false });
  return [UPLOADS_MAY_BE_HIDDEN];
}

/**
 * Finds out whether the server lists unfinished uploads by prefix. MinIO takes the prefix for a complete key, and answers with an
 * empty list. A purge would take that as proof that no upload is left (P4).
 *
 * Begins an upload of `key` and aborts it. Also aborts scratch uploads from before `staleMs`, which killed probes have left. Returns the
 * limits that it found. A refusal is one of them: purges need no permission to abort as long as they find no upload.
 */
export async function findUploadDialect(
  options: UploadProbeOptions,
  key: string,
  staleMs: number,
  call: CallOptions,
): Promise<string[]> {
  const { uploads } = options;
  uploads.isComplete = false;
  try {
    const listed = await listOwnUpload(options, key, staleMs, call);
    // MinIO, the one known server that does not list by prefix, omits the uploads from before its last restart.
    uploads.isComplete = listed !== undefined && uploads.byPrefix;
    return [
      ...(uploads.isComplete ? [] : [UPLOADS_MAY_BE_HIDDEN]),
      ...(listed?.isAgeUnknown === true
        ? ['the store does not show the age of unfinished uploads, and audits count them as new']
        : []),
    ];
  } catch (error) {
    // A nearly full MinIO still accepts small objects, but no upload of unknown size.
    if (isFull(error)) scratchWriteFailed(error);
    if (!isRefusal(error)) throw error;
    return [`unfinished uploads could not be checked: ${error.message}`];
  }
}

async function listOwnUpload(
  { transport, calls, uploads }: UploadProbeOptions,
  key: string,
  staleMs: number,
  call: CallOptions,
): Promise<UploadInfo | undefined> {
  const aborting = { doing: 'aborting a scratch upload', call };
  // An identity that may not abort would otherwise leave an upload at each start. Servers refuse an unknown id in many ways.
  await calls.abortUpload({ key, uploadId: 'absent' }, aborting).catch((error: unknown) => {
    if (!(error instanceof ObjectStoreError) || error.kind === 'ACCESS_DENIED') throw error;
  });
  const uploadId = await calls.beginUpload(key, { doing: 'beginning a scratch upload', call });
  try {
    for (const list of [listUploads, listUploadsOfBucket]) {
      const items = await firstItems(
        listPages({ prefix: SCRATCH_PREFIX }, (page) => list(transport, page, call)),
      );
      if (items.length === 0) continue;
      uploads.byPrefix = list === listUploads;
      for (const upload of items) {
        // Nothing is destroyed without a clearance of the gate (P13).
        const isScratch = typeof clearScratch(upload.key, SCRATCH_PREFIX) !== 'string';
        if (isScratch && upload.initiatedMs < staleMs) await calls.abortUpload(upload, aborting);
      }
      return items.find((upload) => upload.key === key);
    }
    return undefined;
  } finally {
    await calls.abortUpload({ key, uploadId }, aborting);
  }
}
