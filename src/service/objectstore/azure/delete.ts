/**
 * Prepared deletes (P2, P11): the requests are built and signed first, the caller confirms leadership, and then they are sent, or
 * nothing is. Their SAS expires by the store's time, and nothing is sent after that by our clocks either.
 *
 * Azure refuses to delete the current version of a blob by its id. Such a target takes two steps: the blob is deleted if it is still
 * the listed one, which makes the version a previous one, and then the version is deleted. Snapshots are deleted with their blob.
 */
import {
  BlobBatch,
  type BlobClient,
  type BlobDeleteOptions,
  type ContainerClient,
} from '@azure/storage-blob';
import { assert } from '../../../shared/assert.js';
import { mapParallel } from '../../../shared/parallel.js';
import { checkDeleteTargets } from '../limits.js';
import {
  isStoreError,
  ObjectStoreError,
  type CallOptions,
  type DeleteOutcome,
  type DeleteTarget,
  type PreparedDelete,
} from '../object-store.js';
import { deleteExpiry, onlyOnce } from '../prepared-delete.js';
import { blobOf, type AzureAccount } from './account.js';
import { isBlobAbsent, refusalError } from './errors.js';
import { parseVersionId } from './listing.js';
import type { Sign } from './signer.js';

/** The limit of the service. */
export const BATCH_KEYS_MAX = 256;
/** Limit on parallel single deletes of one batch. */
const SINGLE_DELETES = 16;
/** The SDK builds the requests for so many keys in about 10 ms. */
const KEYS_PER_TURN = 32;

export interface DeletePlan {
  readonly account: AzureAccount;
  readonly sign: Sign | undefined;
  /** False: each key needs a request. */
  readonly batches: boolean;
  readonly expiryMs: number;
  /** Only the probe sets it, to verify that the service refuses an expired request. */
  readonly isSignedExpired?: boolean;
}

/** One Delete Blob operation, for the target with this index. */
interface Operation {
  readonly index: number;
  readonly blob: BlobClient;
  readonly options: BlobDeleteOptions;
}

interface Step {
  readonly operations: readonly Operation[];
  readonly batch: BlobBatch | undefined;
}

export async function prepareDelete(
  targets: readonly DeleteTarget[],
  plan: DeletePlan,
): Promise<PreparedDelete> {
  checkDeleteTargets(targets, BATCH_KEYS_MAX);
  const { account, sign, expiryMs } = plan;
  const { clock, time } = account;
  assert(time.hasAnswer, 'a delete is prepared before the store has reported its time');
  const { diesAtMs, expiresAtMs, isExpired, mayBeExpiredAtStore } = deleteExpiry(clock, time, expiryMs);
  const container =
    sign?.(plan.isSignedExpired === true ? diesAtMs - 2 * expiryMs : diesAtMs) ?? account.container;
  const steps: Step[] = [];
  for (const operations of operationsOf(targets, container))
    if (operations.length > 0)
      steps.push({ operations, batch: plan.batches ? await batchOf(operations, account) : undefined });

  const doing = `deleting ${targets.length} keys`;
  const expired = (): ObjectStoreError =>
    new ObjectStoreError(
      'EXPIRED',
      undefined,
      `${account.what(doing)}: the request is older than ${expiryMs} ms`,
    );
  const mustBeFresh = (): void => {
    if (isExpired()) throw expired();
  };
  // The service has no code of its own for an expired SAS.
  const meansExpiry = (error: unknown): boolean =>
    isStoreError(error, 'BAD_CREDENTIALS', 'ACCESS_DENIED') && sign !== undefined && mayBeExpiredAtStore();

  const send = async (call: CallOptions): Promise<readonly DeleteOutcome[]> => {
    const outcomes: DeleteOutcome[] = targets.map(() => ({ kind: 'deleted' }));
    for (const step of steps) {
      const results = await sendStep(step, { account, container, doing, mustBeFresh }, call).catch(
        (error: unknown) => {
          throw meansExpiry(error) ? expired() : error;
        },
      );
      for (const [at, { index }] of step.operations.entries()) {
        const result = results[at] as DeleteOutcome;
        if (result.kind === 'failed' && meansExpiry(result.error)) throw expired();
        if (!isFinal(outcomes[index] as DeleteOutcome)) outcomes[index] = result;
      }
    }
    return outcomes;
  };
  return { targets, expiresAtMs, send: onlyOnce(send) };
}

/** A blob that has been overwritten has made the listed version a previous one too. Any other failure of the first step stands. */
function isFinal(outcome: DeleteOutcome): boolean {
  return outcome.kind === 'failed' && outcome.error.kind !== 'PRECONDITION_FAILED';
}

/** The operations on blobs, and then those on versions and snapshots. */
function operationsOf(
  targets: readonly DeleteTarget[],
  container: ContainerClient,
): readonly (readonly Operation[])[] {
  const blobs: Operation[] = [];
  const versions: Operation[] = [];
  for (const [index, { key, versionId, ifMatch }] of targets.entries()) {
    const blob = blobOf(container, key);
    const { snapshot, version, etag = ifMatch } = parseVersionId(versionId);
    if (snapshot !== undefined) versions.push({ index, blob: blob.withSnapshot(snapshot), options: {} });
    if (version !== undefined) versions.push({ index, blob: blob.withVersion(version), options: {} });
    if (snapshot === undefined && (version === undefined || etag !== undefined)) {
      // A listing has etags without the quotes that HTTP needs.
      const conditions = etag === undefined ? {} : { ifMatch: `"${etag.replaceAll('"', '')}"` };
      blobs.push({ index, blob, options: { deleteSnapshots: 'include', conditions } });
    }
  }
  return [blobs, versions];
}

async function batchOf(operations: readonly Operation[], { turns }: AzureAccount): Promise<BlobBatch> {
  const batch = new BlobBatch();
  for (const [nth, { blob, options }] of operations.entries()) {
    if (nth > 0 && nth % KEYS_PER_TURN === 0) await turns.takeNext();
    await batch.deleteBlob(blob, options);
  }
  return batch;
}

interface Sender {
  readonly account: AzureAccount;
  readonly container: ContainerClient;
  readonly doing: string;
  readonly mustBeFresh: () => void;
}

async function sendStep(
  { operations, batch }: Step,
  sender: Sender,
  call: CallOptions,
): Promise<readonly DeleteOutcome[]> {
  const { account, container, doing, mustBeFresh } = sender;
  const doingFor = ({ blob }: Operation): string => `deleting ${JSON.stringify(blob.name)}`;
  if (batch === undefined) {
    return mapParallel(operations, SINGLE_DELETES, (operation) => {
      mustBeFresh();
      return account
        .request(doingFor(operation), call, (abort) =>
          operation.blob.delete({ ...operation.options, ...abort }),
        )
        .then((): DeleteOutcome => ({ kind: 'deleted' }), outcomeOf);
    });
  }
  mustBeFresh();
  const { subResponses } = await account.request(doing, call, (abort) =>
    container.getBlobBatchClient().submitBatch(batch, abort),
  );
  return operations.map((operation, at) => {
    const answer = subResponses[at];
    if (answer === undefined) return { kind: 'unaccounted' };
    if (answer.status === 202) return { kind: 'deleted' };
    const refusal = { status: answer.status, code: answer.errorCode ?? '', message: answer.statusMessage };
    return outcomeOf(account.connection.failed(refusalError(refusal, account.what(doingFor(operation)))));
  });
}

function outcomeOf(error: unknown): DeleteOutcome {
  if (!(error instanceof ObjectStoreError)) throw error;
  return isBlobAbsent(error) ? { kind: 'deleted' } : { kind: 'failed', error };
}
