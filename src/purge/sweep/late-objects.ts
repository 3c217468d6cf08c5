/**
 * P8: a sweep deletes without a grace period, and therefore deletes only what are plainly late uploads: Parseable's data files with
 * events from before the delete, or a few objects that are not a complete stream. Anything else may be a stream that was copied back,
 * or one that is in use again. The sweep keeps all of it, and an operator decides.
 */
import {
  hasNewEvents,
  isFromLateNode,
  isManifest,
  LATE_OBJECTS_MAX,
  OR_CLOCK,
  UPLOAD_MARGIN_MS,
} from '../../bucket-layout/late-uploads.js';
import { shownKey } from '../command-text.js';
import { realDeleteTimeMs, storeOffsetMs } from '../environment.js';
import { listObjects } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';

/** What shows that the objects below the prefix may not be late uploads. Undefined: they are. Throws PurgeFailure, PurgeStopped. */
export async function doubtAboutObjects(deletion: PrefixDeletion): Promise<string | undefined> {
  const { env, stream, keyRules } = deletion;
  const deleteTimeMs = realDeleteTimeMs(env, stream);
  let metadataKey: string | undefined;
  let hasData = false;
  let unexplainedKey: string | undefined;
  let count = 0;
  for await (const objects of listObjects(deletion, stream.prefix)) {
    for (const { key, lastModifiedMs } of objects) {
      if (key.endsWith('/')) continue;
      const relative = key.slice(stream.prefix.length);
      const writtenMs = lastModifiedMs - storeOffsetMs(env);
      if (keyRules.makesStream(relative) || (stream.prefixReusable && isManifest(relative)))
        metadataKey ??= key;
      const isData = !keyRules.recurs(relative);
      hasData ||= isData;
      if (!stream.prefixReusable || !isFromLateNode(relative)) unexplainedKey ??= key;
      count++;
      if (isData && writtenMs < deleteTimeMs - UPLOAD_MARGIN_MS)
        return `${shownKey(key)} was written before the delete`;
      if (!stream.purge.discardNewWrites && hasNewEvents(relative, writtenMs, deleteTimeMs))
        return `${shownKey(key)} has events from after the delete ${OR_CLOCK}`;
      if (metadataKey !== undefined && hasData) return `there is data beside ${shownKey(metadataKey)}`;
      if (unexplainedKey !== undefined && count > LATE_OBJECTS_MAX)
        return `there are at least ${count} objects, including ${shownKey(unexplainedKey)}`;
    }
  }
  return undefined;
}
