/** A complete listing of a stream's objects, in parallel, for a reader that deletes nothing. */
import type { ObjectInfo } from '../../objectstore/object-store.js';
import { listFolders, listObjects, objectPages } from './listing.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RangeListing } from './range-listing.js';

/**
 * `read` gets each object once, in no particular order, and must read to the end. If the ranges may have missed a key, its result is
 * dropped, and it is called once more with one sequence of pages. Throws PurgeFailure, PurgeStopped.
 */
export async function readPrefix<Result>(
  deletion: PrefixDeletion,
  read: (pages: AsyncIterable<readonly ObjectInfo[]>) => Promise<Result>,
): Promise<Result> {
  const { prefix } = deletion.stream;
  const listing = new RangeListing({
    prefix,
    inRanges: true,
    list: (options) => objectPages(deletion, options),
    listFolders: (folder, startAfter) => listFolders(deletion, false, folder, startAfter),
    keyOf: ({ key }) => key,
    // No deletes share the stream's requests. The reader holds one page.
    pagesMax: () => Math.max(1, deletion.maxParallelRequests - 1),
    mayReadAhead: () => true,
  });
  const result = await read(listing.pages());
  return listing.isComplete ? result : read(listObjects(deletion, prefix));
}
