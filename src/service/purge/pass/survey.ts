/** The listings before the first delete, for the two rare cases in which checking each page (`Occupants`) comes too late. */
import { listingsToDeleteFrom, listObjects, listStored } from './listing.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { retried } from './request-retry.js';

export async function survey(deletion: PrefixDeletion): Promise<void> {
  await findStreamAbove(deletion);
  if (deletion.occupants.mayHaveSuccessor) await findSuccessor(deletion);
}

/** A prefix in a day folder may be a part of a stream that the catalog does not know. */
export async function findStreamAbove(deletion: PrefixDeletion): Promise<void> {
  const {
    keyRules,
    stream: { prefix },
  } = deletion;
  const above = prefix.slice(0, prefix.indexOf(`/${keyRules.dataFolderStart}`) + 1);
  if (above === '') return;
  for await (const objects of listObjects(deletion, above + keyRules.metadataKeysPrefix)) {
    const found = objects.find(({ key }) => keyRules.makesStream(key.slice(above.length)));
    if (found !== undefined) deletion.occupants.sawStreamAbove(found.key);
  }
}

/** A stream that was undeleted after the backup has old objects too, and they may come first. */
async function findSuccessor(deletion: PrefixDeletion): Promise<void> {
  const { occupants, stream, verifier } = deletion;
  await retried(deletion, 'listMetadata', stream.prefix, () => verifier.assertNoNewIncarnation());
  if (!occupants.mayHaveSuccessor) return;
  for (const versions of listingsToDeleteFrom(deletion)) {
    for await (const objects of listStored(deletion, versions)) {
      for (const { key, lastModifiedMs, isLatest = true } of objects)
        occupants.saw(key, lastModifiedMs, isLatest);
      if (occupants.found !== undefined) return;
    }
  }
}
