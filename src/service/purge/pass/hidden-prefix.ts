/**
 * An empty listing proves nothing where an object or a mount point can hide the prefix from listings (P4). Such an object is not the
 * stream's, and stays.
 */
import { hiddenPrefixText } from '../../objectstore/object-store.js';
import { PurgeFailure } from '../failure.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { retried } from './request-retry.js';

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
  if (
    await retried(deletion, 'listVersions', stream.prefix, () =>
      env.requests.run('list', stopSignal, isHidden),
    )
  )
    throw new PurgeFailure('LISTING_UNTRUSTED', hiddenPrefixText(stream.prefix));
}
