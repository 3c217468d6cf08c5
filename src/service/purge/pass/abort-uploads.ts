/**
 * Aborts unfinished multipart uploads until a complete listing shows none. One round is often not enough: parts in
 * flight during the abort may still arrive, and the S3 manual says to list again. An abort needs the same proof of
 * leadership as a delete (P2), although an upload id is never reused.
 */
import { ObjectStoreError, type UploadInfo } from '../../objectstore/object-store.js';
import { confirmLeadership } from '../environment.js';
import { failureOf, isBlocking, PurgeFailure } from '../failure.js';
import { abortUpload } from './cleared-requests.js';
import { hashOf, KeySample } from './key-sample.js';
import { listUploads } from './listing.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RequestRetry } from './request-retry.js';
import { forEachParallel } from '../../../shared/parallel.js';

const ROUNDS_MAX = 5;

/**
 * P4: when this returns, a listing of uploads was empty after the last delete and the last abort. Throws PurgeFailure:
 * blocked when the store refuses aborts (after all other uploads were tried), retrying when uploads remain.
 */
export async function abortUploads(deletion: PrefixDeletion): Promise<void> {
  if (!deletion.env.capabilities().multipartUploads) return;
  // Where aborts do not last, each upload is counted once, as far as the sample remembers it.
  const aborted = new KeySample();
  for (let round = 1; ; round++) {
    const { found, blocked } = await abortListed(deletion, aborted);
    if (blocked !== undefined) throw blocked;
    if (found === 0) return;
    if (round === ROUNDS_MAX) {
      throw new PurgeFailure(
        'retrying',
        `${found} unfinished uploads are still listed after ${round} rounds of aborts`,
      );
    }
  }
}

async function abortListed(
  deletion: PrefixDeletion,
  aborted: KeySample,
): Promise<{ readonly found: number; readonly blocked: PurgeFailure | undefined }> {
  let found = 0;
  let blocked: PurgeFailure | undefined;
  const room = (): number => deletion.maxParallelRequests;
  await forEachParallel(listUploads(deletion), room, async (upload) => {
    found++;
    deletion.sawWritten(upload.initiatedMs);
    deletion.occupants.saw(upload.key, upload.initiatedMs, false);
    const error = await abortOne(deletion, upload);
    if (error === undefined) {
      const identity = hashOf(`${upload.key}\n${upload.uploadId}`);
      if (!aborted.has(identity)) deletion.uploadAborted();
      aborted.add(identity);
    } else blocked ??= failureOf(error, 'abortUpload', JSON.stringify(upload.key), deletion);
  });
  return { found, blocked };
}

/** Undefined: the upload is gone. An error: only an operator can help; the other uploads are still aborted. */
async function abortOne(deletion: PrefixDeletion, upload: UploadInfo): Promise<ObjectStoreError | undefined> {
  const { env } = deletion;
  const retry = new RequestRetry(deletion, 'abortUpload');
  for (;;) {
    try {
      await env.requests.run('abort', deletion.stopSignal, async () => {
        await deletion.verifier.assertNoNewIncarnation(); // P12: an upload of a new incarnation must not be aborted.
        const knowledge = await confirmLeadership(env); // A deposed leader must not send (P2).
        await deletion.verifier.assertNoNewIncarnation(); // Again, after the round trip.
        // The gate decides last, by the state that is applied here (P1, P13).
        await abortUpload(deletion.clearance(knowledge), env.store, upload, { signal: env.leading });
      });
      env.metrics.keysAnswered('deleted', 1, 0);
      return undefined;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      if (isBlocking(error)) {
        env.metrics.keysAnswered(error.kind, 1, 0);
        return error;
      }
      await retry.afterError(error, JSON.stringify(upload.key));
    }
  }
}
