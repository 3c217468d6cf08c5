/**
 * Finds out what the account and the credentials support, with one blob below `.sexton/probe/`. It tries the requests that a purge
 * sends, and judges them by a listing. It also removes what the probes of killed processes have left.
 */
import { randomUUID } from 'node:crypto';
import { DELETE_EXPIRY_MS } from '../limits.js';
import { ObjectStoreError } from '../object-store.js';
import type { CallOptions, Capabilities, DeleteTarget, VersionInfo } from '../object-store.js';
import { SCRATCH_PREFIX } from '../reserved-keys.js';
import { blobOf, type AzureAccount } from './account.js';
import { BATCH_KEYS_MAX, prepareDelete, type DeletePlan } from './delete.js';
import { listBlobs } from './listing.js';
import type { Signer } from './signer.js';

const STALE_SCRATCH_MS = 3_600_000;
/** The first blobs of the container, in which the probe looks for versions from a time when versioning was on. */
const SAMPLE_KEYS = 100;

export interface ProbeResult {
  readonly capabilities: Capabilities;
  readonly batches: boolean;
}

export async function probe(account: AzureAccount, signer: Signer, call: CallOptions): Promise<ProbeResult> {
  const list = async (prefix: string, maxKeys = SAMPLE_KEYS): Promise<readonly VersionInfo[]> =>
    (await listBlobs(account, { prefix, maxKeys }, true, call)).items;
  if (await isHierarchical(account, call)) throw hierarchical(account);
  const hasVersions = (await list('')).some(({ versionId }) => versionId.startsWith('version='));
  const sign = await signer.ready(call, true);
  const key = `${SCRATCH_PREFIX}${randomUUID()}`;
  const { versionId } = await account.request(`writing ${JSON.stringify(key)}`, call, (abort) =>
    blobOf(account.container, key).upload('probe', 5, abort),
  );
  const plan: DeletePlan = { account, sign, batches: true, expiryMs: DELETE_EXPIRY_MS };
  const isKept = async (): Promise<boolean> => (await list(key)).some(({ isLatest }) => isLatest);

  // A server without batches, or one that forbids them to these credentials, gets single requests.
  const refusal = await tryDelete([{ key, ifMatch: '0x0' }], plan, call);
  const isConditionKept = await isKept();
  const batches = refusal?.kind === 'PRECONDITION_FAILED' || !isConditionKept;
  const conditionalDelete = batches
    ? isConditionKept
    : (await tryDelete([{ key, ifMatch: '0x0' }], { ...plan, batches }, call))?.kind ===
      'PRECONDITION_FAILED';
  const requestExpiry =
    sign !== undefined &&
    account.time.isReported &&
    (await tryDelete([{ key }], { ...plan, batches, isSignedExpired: true }, call)) !== undefined &&
    (await isKept());

  const staleMs = account.time.nowMs() - STALE_SCRATCH_MS;
  const stale = (await list(SCRATCH_PREFIX)).filter(
    (blob) => blob.key !== key && blob.lastModifiedMs < staleMs,
  );
  const failure = await tryDelete([...(await list(key)), ...stale], { ...plan, batches }, call);
  // An immutability policy keeps the scratch blob. It blocks only the purges of streams that are too young.
  if (failure?.kind !== 'OBJECT_LOCKED' && (await list(key)).length > 0)
    throw (
      failure ??
      new ObjectStoreError(
        'UNSUPPORTED',
        undefined,
        `${account.what('probing')}: a deleted blob is still listed`,
      )
    );
  // The account's kind is not known to every identity. There, a folder shows as a blob.
  const folder = SCRATCH_PREFIX.slice(0, -1);
  if ((await list(folder, 1))[0]?.key === folder) throw hierarchical(account);

  const limits = ['blocks of unfinished uploads are not purged; Azure removes them after a week'];
  if (!requestExpiry)
    limits.push(
      'deletes have no expiry; it needs the account key, or an identity with the role Storage Blob Delegator',
    );
  if (!batches) limits.push('the store refuses batches, so each blob costs one request');
  if (failure?.kind === 'OBJECT_LOCKED')
    limits.push('an immutability policy or a legal hold keeps blobs from being deleted');
  const capabilities: Capabilities = {
    versioning: versionId !== undefined ? 'enabled' : hasVersions ? 'suspended' : 'never',
    conditionalDelete,
    conditionalBatches: conditionalDelete,
    conditionalCreate: true,
    requestExpiry,
    deleteBatchMax: BATCH_KEYS_MAX,
    multipartUploads: false,
    clockOffsetMs: account.time.offsetMs,
    clockErrorMs: account.time.errorMs,
    limits,
  };
  return { capabilities, batches };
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
    if (error instanceof ObjectStoreError && ['ACCESS_DENIED', 'BAD_CREDENTIALS'].includes(error.kind))
      return false;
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
