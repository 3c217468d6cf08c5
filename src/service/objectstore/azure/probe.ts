/**
 * Finds out what the account and the credentials support, with one blob below `.sexton/probe/`. It tries the requests that a purge
 * sends, and judges them by a listing. It also removes what the probes of killed processes have left.
 *
 * Everything that needs no blob is checked first, so that a probe that fails again and again leaves nothing behind.
 */
import { randomUUID } from 'node:crypto';
import { DELETE_EXPIRY_MS } from '../limits.js';
import { firstItems, listPages } from '../lister.js';
import {
  isStoreError,
  ObjectStoreError,
  type CallOptions,
  type Capabilities,
  type DeleteTarget,
  type ReadCapabilities,
  type VersionInfo,
} from '../object-store.js';
import {
  checkListings,
  HARD_NAME,
  type Listings,
  isStaleScratch,
  probeEitherWay,
  scratchWriteFailed,
} from '../probe.js';
import { LOCK_NOTE_KEY, SCRATCH_PREFIX } from '../reserved-keys.js';
import { blobOf, describe, type AzureAccount } from './account.js';
import { BATCH_KEYS_MAX, prepareDelete, type DeletePlan } from './delete.js';
import { listBlobs } from './listing.js';
import type { Signer } from './signer.js';

/** The blobs of one listing of the probe. */
const SAMPLE_KEYS = 100;
const ABSENT_KEY = `${SCRATCH_PREFIX}absent`;
const ABSENT_VERSION_ID = 'version=2020-01-01T00:00:00.0000000Z';

export interface ProbeResult {
  readonly capabilities: Capabilities;
  /** The form of deletes that works. */
  readonly plan: DeletePlan;
}

/** What the experiments with a blob show. */
interface Findings {
  readonly isVersioned: boolean;
  readonly conditionalDelete: boolean;
  readonly conditionalCreate: boolean;
  readonly requestExpiry: boolean;
  /** An immutability policy keeps scratch blobs. It blocks only the purges of streams that are too young. */
  readonly isLocked: boolean;
  readonly limits: readonly string[];
  readonly writeProblem?: string;
}

/** `mustSign`: an earlier probe has found that deletes can be signed. */
export async function probe(
  account: AzureAccount,
  signer: Signer,
  mustSign: boolean,
  call: CallOptions,
): Promise<ProbeResult> {
  if (await isHierarchical(account, call)) throw hierarchical(account);
  // Versions may remain from a time when versioning was on.
  const hasVersions = (await list(account, '', call)).some(({ versionId }) =>
    versionId.startsWith('version='),
  );
  await refuseFolderBlob(account, call);
  const plan = await findPlan(account, signer, mustSign, call);
  if (hasVersions) {
    const refusal = await tryDelete([{ key: ABSENT_KEY, versionId: ABSENT_VERSION_ID }], plan, call);
    if (refusal?.kind === 'ACCESS_DENIED') throw refusal;
  }
  const isLocked =
    (await tryDelete(await list(account, LOCK_NOTE_KEY, call), plan, call))?.kind === 'OBJECT_LOCKED';
  const found = await probeEitherWay({
    objects: (options) => listBlobs(account, options, false, call),
    withWrites: () => (isLocked ? findWithoutBlob(plan, call) : findWithBlob(plan, hasVersions, call)),
    withoutWrites: (writeProblem) => findWithoutBlob(plan, call, writeProblem),
  });

  const limits = [
    'blocks of unfinished uploads are not purged; Azure removes them after a week',
    ...found.limits,
  ];
  if (!found.requestExpiry)
    limits.push(
      'deletes have no expiry; it needs the account key, or an identity with the role Storage Blob Delegator, and an account that accepts a SAS',
    );
  if (!plan.batches) limits.push('the store refuses batches, so each blob costs one request');
  if (found.isLocked) limits.push('an immutability policy or a legal hold keeps blobs from being deleted');
  const capabilities: Capabilities = {
    versioning: found.isVersioned ? 'enabled' : hasVersions ? 'suspended' : 'never',
    hasSnapshots: true,
    conditionalDelete: found.conditionalDelete,
    conditionalBatches: found.conditionalDelete,
    conditionalCreate: found.conditionalCreate,
    requestExpiry: found.requestExpiry,
    deleteBatchMax: BATCH_KEYS_MAX,
    multipartUploads: false,
    clockOffsetMs: account.time.offsetMs,
    clockErrorMs: account.time.errorMs,
    limits,
    ...(found.isLocked && { isLocked: true }),
    ...(found.writeProblem === undefined
      ? {}
      : { writeProblem: found.writeProblem, needsUncheckedConditions: !found.requestExpiry }),
  };
  return { capabilities, plan };
}

/** Writes nothing. Listings then include versions and snapshots, whether the account has any or not. */
export async function probeReading(account: AzureAccount, call: CallOptions): Promise<ReadCapabilities> {
  if (await isHierarchical(account, call)) throw hierarchical(account);
  await list(account, '', call);
  return {
    versioning: 'never',
    hasSnapshots: true,
    multipartUploads: false,
    clockOffsetMs: account.time.offsetMs,
    clockErrorMs: account.time.errorMs,
    hidesUploads: true,
    limits: ['unfinished uploads are not counted; Azure removes their blocks after a week'],
  };
}

/** Deletes a blob that does not exist, in the best form that works. An expiry is worth more than batches. */
async function findPlan(
  account: AzureAccount,
  signer: Signer,
  mustSign: boolean,
  call: CallOptions,
): Promise<DeletePlan> {
  const signed = await signer.ready(call).catch((error: unknown) => {
    if (mustSign || !isStoreError(error, 'ACCESS_DENIED')) throw error;
    return undefined;
  });
  let refusal: unknown;
  for (const sign of mustSign || signed === undefined ? [signed] : [signed, undefined]) {
    for (const batches of [true, false]) {
      const plan = { account, sign, batches, expiryMs: DELETE_EXPIRY_MS };
      const failure = await tryDelete([{ key: ABSENT_KEY }], plan, call);
      if (failure === undefined || failure.kind === 'OBJECT_LOCKED') return plan;
      refusal = failure;
    }
  }
  throw refusal;
}

async function findWithBlob(plan: DeletePlan, hasVersions: boolean, call: CallOptions): Promise<Findings> {
  const { account } = plan;
  const base = `${SCRATCH_PREFIX}${randomUUID()}/`;
  const key = base + HARD_NAME;
  const isVersioned = await write(account, key, call).catch(scratchWriteFailed);
  const kept = async (): Promise<VersionInfo | undefined> =>
    (await list(account, key, call)).find(({ isLatest }) => isLatest);
  const listings: Listings = {
    where: describe(account.config),
    objects: (options) => listBlobs(account, options, false, call),
    versions: (options) => listBlobs(account, options, true, call),
    isVersioned: isVersioned || hasVersions,
  };
  let found;
  try {
    await refuseFolderBlob(account, call);
    const limits = await checkListings(listings, base, call);
    const conditionalCreate = await refusesToCreate(account, key, call);
    const refusal = await tryDelete([{ key, ifMatch: '0x0' }], plan, call);
    const conditionalDelete = refusal?.kind === 'PRECONDITION_FAILED' && Boolean((await kept())?.etag);
    const requestExpiry = (await refusesExpired(key, plan, call)) && (await kept()) !== undefined;
    found = { isVersioned, limits, conditionalCreate, conditionalDelete, requestExpiry };
  } catch (error) {
    // The first failure is the one to report. A later probe removes what stays.
    await Promise.allSettled([removeScratch(key, plan, call)]);
    throw error;
  }
  return { ...found, isLocked: (await removeScratch(key, plan, call)) === 'retained' };
}

/** Without a `writeProblem`, the cause is that the store retains blobs. */
async function findWithoutBlob(
  plan: DeletePlan,
  call: CallOptions,
  writeProblem?: string,
): Promise<Findings> {
  const isLocked = writeProblem === undefined;
  const cause = isLocked ? 'would retain the scratch blob' : 'accepts no scratch blob';
  return {
    isVersioned: false,
    conditionalDelete: false,
    conditionalCreate: false,
    requestExpiry: await refusesExpired(ABSENT_KEY, plan, call),
    isLocked,
    limits: [`conditions are not checked and not relied on, because the store ${cause}`],
    ...(isLocked ? {} : { writeProblem }),
  };
}

/** Removes the blob with its versions, and old scratch blobs. If the store retains the blob, it leaves a note for later probes. */
async function removeScratch(key: string, plan: DeletePlan, call: CallOptions): Promise<'gone' | 'retained'> {
  const { account } = plan;
  const failure =
    (await tryDelete([{ key }], plan, call)) ?? (await tryDelete(await list(account, key, call), plan, call));
  if (failure?.kind === 'OBJECT_LOCKED') {
    await write(account, LOCK_NOTE_KEY, call).catch((error: unknown) => {
      // Another probe has written the note, which now cannot be overwritten.
      if (!isStoreError(error, 'OBJECT_LOCKED')) throw error;
    });
    return 'retained';
  }
  if (failure !== undefined) throw failure;
  if ((await list(account, key, call)).length > 0)
    throw new ObjectStoreError(
      'UNSUPPORTED',
      undefined,
      `${account.what('probing')}: a deleted blob is still listed`,
    );
  const stale = (await list(account, SCRATCH_PREFIX, call)).filter((blob) =>
    isStaleScratch(blob, account.time.nowMs()),
  );
  await tryDelete(stale, plan, call);
  return 'gone';
}

/** The store itself must refuse a late delete (P11). Without the store's time, the lifetime of a request there is unknown. */
async function refusesExpired(key: string, plan: DeletePlan, call: CallOptions): Promise<boolean> {
  if (plan.sign === undefined || !plan.account.time.isReported) return false;
  const refusal = await tryDelete([{ key }], { ...plan, isSignedExpired: true }, call);
  return refusal !== undefined && refusal.kind !== 'OBJECT_LOCKED';
}

/** The blob exists. Of two clusters that create the ownership marker, the store must refuse one (P9). */
async function refusesToCreate(account: AzureAccount, key: string, call: CallOptions): Promise<boolean> {
  try {
    await account.request(`creating ${JSON.stringify(key)} again`, call, (abort) =>
      blobOf(account.container, key).upload('again', 5, { conditions: { ifNoneMatch: '*' }, ...abort }),
    );
    return false;
  } catch (error) {
    if (isStoreError(error, 'UNSUPPORTED', 'INVALID')) return false;
    if (!isStoreError(error, 'PRECONDITION_FAILED', 'OBJECT_LOCKED')) scratchWriteFailed(error);
    return true;
  }
}

/** Returns whether the blob got a version. */
async function write(account: AzureAccount, key: string, call: CallOptions): Promise<boolean> {
  const { versionId } = await account.request(`writing ${JSON.stringify(key)}`, call, (abort) =>
    blobOf(account.container, key).upload('probe', 5, abort),
  );
  return versionId !== undefined;
}

function list(account: AzureAccount, prefix: string, call: CallOptions): Promise<readonly VersionInfo[]> {
  return firstItems(
    listPages({ prefix, maxKeys: SAMPLE_KEYS }, (page) => listBlobs(account, page, true, call)),
  );
}

/** Not every identity may ask for the kind of the account. With a hierarchical namespace, a folder shows as a blob. */
async function refuseFolderBlob(account: AzureAccount, call: CallOptions): Promise<void> {
  const folder = SCRATCH_PREFIX.slice(0, -1);
  if ((await list(account, folder, call))[0]?.key === folder) throw hierarchical(account);
}

/** Returns the first refusal. Throws the failures that say nothing about the store's features. */
async function tryDelete(
  targets: readonly DeleteTarget[],
  plan: DeletePlan,
  call: CallOptions,
): Promise<ObjectStoreError | undefined> {
  if (targets.length === 0) return undefined;
  try {
    const outcomes = await (await prepareDelete(targets, plan)).send(call);
    for (const outcome of outcomes) if (outcome.kind === 'failed') throw outcome.error;
    return undefined;
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || ['TRANSIENT', 'THROTTLED', 'EXPIRED'].includes(error.kind))
      throw error;
    return error;
  }
}

async function isHierarchical(account: AzureAccount, call: CallOptions): Promise<boolean> {
  try {
    const info = await account.request('reading the kind of the account', call, (abort) =>
      account.container.getAccountInfo(abort),
    );
    return info.isHierarchicalNamespaceEnabled === true;
  } catch (error) {
    // The listing that follows reports wrong credentials.
    if (isStoreError(error, 'ACCESS_DENIED', 'BAD_CREDENTIALS')) return false;
    throw error;
  }
}

/** Its folders are blobs that can be deleted only when empty, and its listings are not in key order. */
function hierarchical(account: AzureAccount): ObjectStoreError {
  const problem = `the account ${account.config.account} has a hierarchical namespace (Data Lake Storage), which Sexton cannot purge`;
  return new ObjectStoreError('UNSUPPORTED', 'HierarchicalNamespace', problem, {
    remedy: 'use a storage account without a hierarchical namespace',
  });
}
