/** The retention that a stream has in the bucket, which a node runs when it starts. The cluster reads it for the caller. */
import type { SextonClient, StreamCheck } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import type { StreamKey } from './stream-key.js';

export interface StorageReader {
  readonly storage: Pick<SextonClient['storage'], 'check'>;
}

export interface StoredRetention {
  readonly hasMetadata: boolean;
  /** Undefined: the stream has no retention. */
  readonly days: number | undefined;
}

export const NOT_STORED: StoredRetention = { hasMetadata: false, days: undefined };

/**
 * `streams`: at most 1,000, as the catalog names them. The result has each incarnation with data, and an error for one that could not
 * be read. Rejects with SextonError.
 */
export async function readStoredRetentions(
  client: StorageReader,
  streams: readonly StreamKey[],
  signal: AbortSignal,
): Promise<ReadonlyMap<number, StoredRetention | SextonError>> {
  const stored = new Map<number, StoredRetention | SextonError>();
  // A check without names would read all streams.
  if (streams.length === 0) return stored;
  // The call is read to its end, because the member limits the checks that are open.
  for await (const item of client.storage.check({ streams, retentionOnly: true }, { signal }))
    if (item.kind === 'stream') stored.set(item.incarnation, storedOf(item));
  return stored;
}

/** For a name with one incarnation. Rejects with SextonError. */
export async function readStoredRetention(
  client: StorageReader,
  stream: StreamKey,
  signal: AbortSignal,
): Promise<StoredRetention> {
  const [stored = NOT_STORED] = (await readStoredRetentions(client, [stream], signal)).values();
  if (stored instanceof SextonError) throw stored;
  return stored;
}

function storedOf(item: StreamCheck): StoredRetention | SextonError {
  if (!item.complete) return new SextonError('STORAGE_NOT_READY', item.incompleteReasons.join('; '));
  if (item.hasMetadata === undefined)
    return new SextonError('INTERNAL', 'the member did not say whether the stream has metadata');
  return { hasMetadata: item.hasMetadata, days: item.retentionDays };
}
