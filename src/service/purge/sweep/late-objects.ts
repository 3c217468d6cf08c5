/**
 * P8: a sweep deletes without a grace period, and therefore deletes only what are plainly late uploads: data files with
 * events from before the delete, or a few objects that are not a complete stream. Anything else may be a stream that was copied back,
 * or one that is in use again. The sweep keeps all of it, and an operator decides.
 */
import { rulesOf, storeOffsetMs } from '../environment.js';
import { SignsOfReturn } from '../evidence/findings.js';
import { listingsToDeleteFrom, listStored } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';

/** What shows that the objects below the prefix may not be late uploads. Undefined: they are. Throws PurgeFailure, PurgeStopped. */
export async function doubtAboutObjects(deletion: PrefixDeletion): Promise<string | undefined> {
  const { env, stream } = deletion;
  for (const versions of listingsToDeleteFrom(deletion)) {
    const signs = new SignsOfReturn(rulesOf(env, stream));
    for await (const objects of listStored(deletion, versions)) {
      for (const { key, lastModifiedMs, isLatest = true } of objects) {
        const doubt = isLatest ? signs.saw(key, lastModifiedMs - storeOffsetMs(env)) : undefined;
        if (doubt !== undefined) return doubt;
      }
    }
  }
  return undefined;
}
