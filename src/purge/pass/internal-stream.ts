/** An earlier release let the catalog own a stream that the writer keeps for itself, such as `pstats`. */
import { internalPrefixNote, WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import { ObjectStoreError } from '../../objectstore/object-store.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RequestRetry } from './request-retry.js';

/** Why the prefix must be left to the writer. Undefined: it need not. Throws PurgeFailure, PurgeStopped. */
export async function internalStreamNote(deletion: PrefixDeletion): Promise<string | undefined> {
  const { env, stream, stopSignal } = deletion;
  const note = internalPrefixNote(stream.prefix);
  if (note === undefined) return undefined;
  const { key } = WRITER_LAYOUT.deployment;
  const read = () => env.store.getObject(key, { signal: env.leading });
  const retry = new RequestRetry(deletion, 'readMetadata');
  for (;;) {
    try {
      return (await env.requests.run('list', stopSignal, read)) === undefined ? undefined : note;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      await retry.afterError(error, key);
    }
  }
}
