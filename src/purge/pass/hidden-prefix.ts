/** An empty listing proves nothing where an object hides the prefix from listings (P4). That object is not the stream's, and stays. */
import { hiddenPrefixText } from '../../objectstore/hidden-prefix.js';
import { ObjectStoreError } from '../../objectstore/object-store.js';
import { PurgeFailure } from '../failure.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RequestRetry } from './request-retry.js';

/** Throws PurgeFailure, PurgeStopped. */
export async function assertNotHidden(deletion: PrefixDeletion): Promise<void> {
  const { env, stream, stopSignal } = deletion;
  const isHidden = env.store.isHiddenByObject?.bind(env.store);
  if (isHidden === undefined) return;
  const retry = new RequestRetry(deletion, 'listVersions');
  for (;;) {
    try {
      if (
        !(await env.requests.run('list', stopSignal, () => isHidden(stream.prefix, { signal: env.leading })))
      )
        return;
      throw new PurgeFailure('LISTING_UNTRUSTED', hiddenPrefixText(stream.prefix));
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      await retry.afterError(error, stream.prefix);
    }
  }
}
