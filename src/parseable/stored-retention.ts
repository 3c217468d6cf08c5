/** The retention that a stream has in the bucket, which a node runs when it starts. The cluster reads it for the caller. */
import type { SextonClient } from '../client/index.js';
import { SextonError } from '../shared/errors.js';
import type { StreamKey } from './stream-key.js';

export interface StorageReader {
  readonly storage: Pick<SextonClient['storage'], 'check'>;
}

export interface StoredRetention {
  readonly hasMetadata: boolean;
  /** Undefined: the stream has no retention. */
  readonly days: number | undefined;
}

/** `stream`: as the catalog names it. Rejects with SextonError. */
export async function readStoredRetention(
  client: StorageReader,
  { tenant, name, incarnation }: StreamKey & { readonly incarnation?: number },
  signal: AbortSignal,
): Promise<StoredRetention> {
  const input = { streams: [{ tenant, name }], retentionOnly: true };
  let stored: StoredRetention = { hasMetadata: false, days: undefined };
  // The call is read to its end, because the member limits the checks that are open.
  for await (const item of client.storage.check(input, { signal })) {
    if (item.kind !== 'stream' || item.incarnation !== (incarnation ?? item.incarnation)) continue;
    if (!item.complete) throw new SextonError('STORAGE_NOT_READY', item.incompleteReasons.join('; '));
    if (item.hasMetadata === undefined)
      throw new SextonError('INTERNAL', 'the member did not say whether the stream has metadata');
    stored = { hasMetadata: item.hasMetadata, days: item.retentionDays };
  }
  return stored;
}
