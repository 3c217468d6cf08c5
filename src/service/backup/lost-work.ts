/** Compares the streams of a backup with a new catalog that has replaced its cluster. Their revisions have nothing in common. */
import { KEY_SPACE } from '../catalog/keys.js';
import { readCurrent } from '../catalog/queries.js';
import { decodeStream } from '../catalog/record-codec.js';
import type { CatalogReader } from '../catalog/types.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';

/** Whether the record has a stream or a delete that the catalog lacks. Throws DecodeError. */
export function isLostStream([key, value]: CatalogRecord, catalog: CatalogReader): boolean {
  if (key[0] !== KEY_SPACE.STREAM) return false;
  const theirs = decodeStream(value);
  if (theirs.state === 'PURGED') return false;
  const ours = readCurrent(catalog, theirs.tenant, theirs.name);
  // Two deletes of one name may be about different data, so only live streams count as equal.
  return theirs.state !== 'ACTIVE' || ours?.state !== 'ACTIVE' || ours.prefix !== theirs.prefix;
}
