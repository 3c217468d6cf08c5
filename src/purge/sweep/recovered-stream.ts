/**
 * P8: a sweep removes late uploads. It must not remove a stream that its owner has copied back, for example from a replica: that
 * would pass by the grace period and every guard. Most copies have new times of writing, so the contents must show the difference.
 *
 *   found                                                       taken for
 *   a data file from long before the delete                     a recovered stream, copied with its times
 *   metadata that makes a stream, beside a data file            a recovered stream
 *   nothing but Parseable's data files                          late uploads
 *   a tenth as many objects as the purge deleted, or more       a recovered stream, perhaps incomplete or in use again
 *   anything else                                               late uploads
 */
import { tombstoneOf } from '../../catalog/streams/milestones.js';
import { HOUR_MS } from '../../shared/time-units.js';
import { adoptCommand } from '../command-text.js';
import { storeOffsetMs } from '../environment.js';
import { PurgeFailure } from '../failure.js';
import { listObjects } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';

/** One node can have fewer uploads than this in flight, however small the stream was. */
const COPY_OBJECTS_MIN = 10;
/** The listing ends here. So many objects count as a copy, however large the stream was. */
const COPY_OBJECTS_MAX = 1_000;
/** The count of a purge includes old versions, and a copy may be incomplete. */
const COPY_SHARE_MIN = 0.1;
/** A late object can have the time at which its upload began, or at which its file was written before it was moved. */
const LATE_OBJECT_AGE_MS_MAX = HOUR_MS;

/** Throws PurgeFailure, PurgeStopped. */
export async function assertNotRecovered(deletion: PrefixDeletion): Promise<void> {
  const sign = await signOfRecovery(deletion);
  if (sign === undefined) return;
  const adopt = adoptCommand(deletion.stream);
  throw new PurgeFailure(
    'METADATA_UNCLEAR',
    `the stream seems to have been copied back. Keep it with \`${adopt}\`, under another name if this one is in use. ` +
      `If it is not wanted, delete the adopted stream. Found: ${sign}`,
  );
}

async function signOfRecovery(deletion: PrefixDeletion): Promise<string | undefined> {
  const { env, stream, keyRules } = deletion;
  const { deleteTimeMs } = tombstoneOf(stream);
  const copiedBeforeMs = deleteTimeMs + storeOffsetMs(env) - LATE_OBJECT_AGE_MS_MAX;
  let metadataKey: string | undefined;
  let hasDataFile = false;
  let listed = 0;
  let count = 0;
  let ownDataFiles = 0;
  for await (const objects of listObjects(deletion, stream.prefix)) {
    for (const { key, lastModifiedMs } of objects) {
      const relative = key.slice(stream.prefix.length);
      const part = keyRules.partOf(relative);
      // A file with a later time in its name comes from a node that has missed the delete.
      if (part.kind === 'data' && (part.namedMs ?? 0) > deleteTimeMs) continue;
      count++;
      if (keyRules.makesStream(relative)) metadataKey ??= key;
      else if (part.kind !== 'metadata' && !key.endsWith('/') && !keyRules.recurs(relative)) {
        if (lastModifiedMs < copiedBeforeMs) return `${JSON.stringify(key)}, which is older than the delete`;
        hasDataFile = true;
        if (keyRules.isOwnName(relative)) ownDataFiles++;
      }
    }
    if (metadataKey !== undefined && hasDataFile) return `data beside ${JSON.stringify(metadataKey)}`;
    listed += objects.length;
    if (listed >= COPY_OBJECTS_MAX) break;
  }
  // A node that has missed the delete uploads its staged files, and cannot write a manifest. A copy has manifests or metadata.
  if (stream.prefixReusable && ownDataFiles === count) return undefined;
  const deleted = stream.purge.objectsDeleted;
  const least = Math.min(Math.max(deleted * COPY_SHARE_MIN, COPY_OBJECTS_MIN), COPY_OBJECTS_MAX);
  // No upper limit: a copy that is written to again looks like the objects of a writer that has missed the delete.
  if (count < least) return undefined;
  return `${listed >= COPY_OBJECTS_MAX ? 'at least ' : ''}${count} objects, where the purge deleted ${deleted}`;
}
