/** A complete listing of a stream's objects or their versions, in parallel, for a reader that deletes nothing. */
import { listFolders, listStored, type StoredObject, storedPages } from './listing.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RangeListing } from './range-listing.js';

/**
 * `read` gets each object once, in no particular order, and must read to the end. If the ranges may have missed a key, its result is
 * dropped, and it is called once more with one sequence of pages. Throws PurgeFailure, PurgeStopped.
 */
export async function readPrefix<Result>(
  deletion: PrefixDeletion,
  versions: boolean,
  read: (pages: AsyncIterable<readonly StoredObject[]>) => Promise<Result>,
): Promise<Result> {
  const { prefix } = deletion.stream;
  const listing = new RangeListing({
    prefix,
    inRanges: true,
    list: (options) => storedPages(deletion, versions, options),
    listFolders: (folder, startAfter) => listFolders(deletion, versions, folder, startAfter),
    keyOf: ({ key }) => key,
    // No deletes share the stream's requests. The reader holds one page.
    pagesMax: () => Math.max(1, deletion.maxParallelRequests - 1),
    mayReadAhead: () => true,
  });
  const result = await read(listing.pages());
  return listing.isComplete ? result : read(listStored(deletion, versions));
}
