/** An earlier release let the catalog own a stream that the writer keeps for itself, such as `pstats`. */
import { internalPrefixNote, layoutOf } from '../../bucket-layout/layouts.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { retried } from './request-retry.js';

/** Why the prefix must be left to the writer. Undefined: it need not. Throws PurgeFailure, PurgeStopped. */
export async function internalStreamNote(deletion: PrefixDeletion): Promise<string | undefined> {
  const { env, stream, stopSignal } = deletion;
  const note = internalPrefixNote(stream.prefix);
  const key = layoutOf(stream).deployment?.key;
  if (note === undefined || key === undefined) return undefined;
  const read = () => env.store.getObject(key, { signal: env.leading });
  const found = await retried(deletion, 'readMetadata', key, () =>
    env.requests.run('list', stopSignal, read),
  );
  return found === undefined ? undefined : note;
}
