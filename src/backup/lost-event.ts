/**
 * Finds a rollback after the catalog has passed the revision of a backup again. An event never changes, so a catalog has the last event
 * of each of its own backups, until that event is trimmed. The comparison needs no clock.
 */
import { KEY_SPACE } from '../catalog/keys.js';
import { decodeEvent, readMeta } from '../catalog/queries.js';
import type { CatalogReader, StreamEvent } from '../catalog/types.js';
import { numberInKey } from '../storage/history/page.js';
import { unpackRecord } from '../storage/history/unpack.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';

/** Reads the backup to its end. Throws DecodeError. */
export async function lastEventOf(
  backup: AsyncIterable<readonly CatalogRecord[]>,
  signal: AbortSignal,
): Promise<CatalogRecord | undefined> {
  let last: CatalogRecord | undefined;
  for await (const records of backup) {
    signal.throwIfAborted();
    // A large event is stored before its page, so the last record need not be the last event.
    for (const event of records.filter(([key]) => key[0] === KEY_SPACE.EVENT).flatMap(unpackRecord))
      if (last === undefined || numberInKey(event[0]) > numberInKey(last[0])) last = event;
  }
  return last;
}

/** False also if the catalog's history no longer reaches back to the event. Throws DecodeError. */
export function lacksEvent(catalog: CatalogReader, [key, saved]: CatalogRecord): boolean {
  if (numberInKey(key) <= readMeta(catalog).eventFloor) return false;
  const own = catalog.get(key);
  return own === undefined || !isSame(decodeEvent(own), decodeEvent(saved));
}

/** Not by their bytes, because the member that saved the backup may have run another version. */
function isSame(a: StreamEvent, b: StreamEvent): boolean {
  return a.kind === b.kind && a.timeMs === b.timeMs && a.stream.incarnation === b.stream.incarnation;
}
