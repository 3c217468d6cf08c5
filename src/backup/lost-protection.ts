/** Compares a record of a backup with the catalog, for a backup whose revision does not show whether a person has changed anything. */
import { isPausedInRecovery } from '../catalog/cluster/recovery.js';
import { KEY_SPACE } from '../catalog/keys.js';
import { readCurrent } from '../catalog/queries.js';
import { decodeStream } from '../catalog/record-codec.js';
import type { CatalogReader } from '../catalog/types.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';

/** Whether the record is a stream with a hold, a pause or an undelete that the catalog lacks. Throws DecodeError. */
export function isLostProtection([key, value]: CatalogRecord, catalog: CatalogReader): boolean {
  if (key[0] !== KEY_SPACE.STREAM) return false;
  const theirs = decodeStream(value);
  const stored = catalog.get(key);
  // A stream that both have adopted has two incarnations.
  const ours = stored === undefined ? readCurrent(catalog, theirs.tenant, theirs.name) : decodeStream(stored);
  if (ours === undefined || ours.state === 'PURGED' || ours.hold !== undefined) return false;
  if (theirs.hold !== undefined) return true;
  if (ours.tombstoneRevision === undefined || ours.purge.paused) return false;
  return theirs.state === 'ACTIVE'
    ? theirs.revision > ours.tombstoneRevision
    : theirs.purge.paused && !isPausedInRecovery(theirs);
}
