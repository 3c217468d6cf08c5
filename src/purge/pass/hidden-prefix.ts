/**
 * An empty listing proves nothing where an object or a mount point can hide the prefix from listings (P4). Such an object is not the
 * stream's, and stays.
 */
import { hiddenPrefixText, ObjectStoreError } from '../../objectstore/object-store.js';
import { PurgeFailure } from '../failure.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RequestRetry } from './request-retry.js';

/** Throws PurgeFailure, PurgeStopped. */
export async function assertNotHidden(deletion: PrefixDeletion): Promise<void> {
  const { env, stream, stopSignal } = deletion;
  const { store } = env;
  if (store.isHiddenByObject === undefined && store.assertPurgeable === undefined) return;
  const call = { signal: env.leading };
  const isHidden = async (): Promise<boolean | undefined> => {
    await store.assertPurgeable?.(stream.prefix, call);
    return store.isHiddenByObject?.(stream.prefix, call);
  };
  const retry = new RequestRetry(deletion, 'listVersions');
  for (;;) {
    try {
      if ((await env.requests.run('list', stopSignal, isHidden)) !== true) return;
      throw new PurgeFailure('LISTING_UNTRUSTED', hiddenPrefixText(stream.prefix));
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      await retry.afterError(error, stream.prefix);
    }
  }
}
