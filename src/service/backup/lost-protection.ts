/** Compares a backup with the catalog record by record, because before a resume its revision does not show whether a person has acted. */
import { KEY_SPACE } from '../catalog/keys.js';
import { personsPauseOf } from '../catalog/purges/pauses.js';
import { readCurrent, readMeta } from '../catalog/queries.js';
import { decodeMeta, decodeStream } from '../catalog/record-codec.js';
import type { CatalogReader, Hold, StreamRecord } from '../catalog/types.js';
import { laterOf } from '../../shared/absent.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';

/** The holds, pauses and undeletes of a backup that the catalog lacks. */
export interface LostProtections {
  /** An undelete has no stored time. */
  readonly hasUndelete: boolean;
  /** The time of the latest hold or pause. Undefined: none is lost. */
  readonly latestMs: number | undefined;
}

export const NO_LOST_PROTECTIONS: LostProtections = { hasUndelete: false, latestMs: undefined };

/** Adds those of one record to `found`. Throws DecodeError. */
export function withLostProtections(
  found: LostProtections,
  [key, value]: CatalogRecord,
  catalog: CatalogReader,
): LostProtections {
  if (key[0] === KEY_SPACE.META && readMeta(catalog).pause === undefined)
    return { ...found, latestMs: laterOf(found.latestMs, decodeMeta(value).pause?.timeMs) };
  if (key[0] !== KEY_SPACE.STREAM) return found;
  const theirs = decodeStream(value);
  const stored = catalog.get(key);
  // A stream that both have adopted has two incarnations.
  const ours = stored === undefined ? readCurrent(catalog, theirs.tenant, theirs.name) : decodeStream(stored);
  if (ours === undefined || ours.state === 'PURGED') return found;
  if (theirs.state === 'ACTIVE' && theirs.revision > (ours.tombstoneRevision ?? Infinity))
    return { ...found, hasUndelete: true };
  const isPauseLost = ours.state !== 'ACTIVE' && personsPauseOf(ours) === undefined;
  let latestMs = laterOf(found.latestMs, isPauseLost ? personsPauseOf(theirs)?.timeMs : undefined);
  for (const { timeMs } of lostHolds(theirs, ours)) latestMs = laterOf(latestMs, timeMs);
  return { ...found, latestMs };
}

export function lostHolds(theirs: StreamRecord, ours: StreamRecord): readonly Hold[] {
  const reasons = new Set(holdsOf(ours).map(({ reason }) => reason));
  return holdsOf(theirs).filter(({ reason }) => !reasons.has(reason));
}

function holdsOf({ hold, laterHolds = [] }: StreamRecord): readonly Hold[] {
  return hold === undefined ? [] : [hold, ...laterHolds];
}
