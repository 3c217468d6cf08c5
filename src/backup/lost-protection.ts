/** Compares a backup with the catalog record by record, because before a resume its revision does not show whether a person has acted. */
import { isPausedInRecovery } from '../catalog/cluster/recovery.js';
import { KEY_SPACE } from '../catalog/keys.js';
import { readCurrent, readMeta } from '../catalog/queries.js';
import { decodeMeta, decodeStream } from '../catalog/record-codec.js';
import type { CatalogReader, Hold, StreamRecord } from '../catalog/types.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';

/**
 * The time of the record's latest hold, pause or undelete that the catalog lacks, or 0 if it has none. An undelete has no stored time,
 * and gives Infinity. Throws DecodeError.
 */
export function lostProtectionMs([key, value]: CatalogRecord, catalog: CatalogReader): number {
  if (key[0] === KEY_SPACE.META)
    return readMeta(catalog).pause === undefined ? (decodeMeta(value).pause?.timeMs ?? 0) : 0;
  if (key[0] !== KEY_SPACE.STREAM) return 0;
  const theirs = decodeStream(value);
  const stored = catalog.get(key);
  // A stream that both have adopted has two incarnations.
  const ours = stored === undefined ? readCurrent(catalog, theirs.tenant, theirs.name) : decodeStream(stored);
  if (ours === undefined || ours.state === 'PURGED') return 0;
  if (theirs.state === 'ACTIVE' && theirs.revision > (ours.tombstoneRevision ?? Infinity)) return Infinity;
  const reasons = new Set(holdsOf(ours).map(({ reason }) => reason));
  const isPauseLost = ours.state !== 'ACTIVE' && !ours.purge.paused && !isPausedInRecovery(theirs);
  return Math.max(
    isPauseLost ? (theirs.purge.pause?.timeMs ?? 0) : 0,
    ...holdsOf(theirs).map(({ reason, timeMs }) => (reasons.has(reason) ? 0 : timeMs)),
  );
}

function holdsOf({ hold, laterHolds = [] }: StreamRecord): readonly Hold[] {
  return hold === undefined ? [] : [hold, ...laterHolds];
}
