/**
 * Finds a rollback after the catalog has passed the revision of a backup again. Events and remembered requests are numbered, and never
 * change. A catalog therefore has the last one of both from each of its own backups, until it trims them. Events are kept longer, but
 * only a request shows a hold or a pause. The comparison needs no clock.
 */
import { decodeQueued } from '../catalog/idempotency.js';
import { KEY_SPACE } from '../catalog/keys.js';
import { decodeEvent, readMeta } from '../catalog/queries.js';
import type { CatalogReader } from '../catalog/types.js';
import { numberInKey } from '../storage/history/page.js';
import { unpackRecord } from '../storage/history/unpack.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';

/** The last event and the last request, if there are any. Reads the backup to its end. Throws DecodeError. */
export async function endOfHistory(
  backup: AsyncIterable<readonly CatalogRecord[]>,
  signal: AbortSignal,
): Promise<readonly CatalogRecord[]> {
  const lastBySpace = new Map<number, CatalogRecord>();
  for await (const records of backup) {
    signal.throwIfAborted();
    for (const stored of records) {
      const space = stored[0][0];
      if (space !== KEY_SPACE.EVENT && space !== KEY_SPACE.REQUEST_QUEUE) continue;
      const record = unpackRecord(stored).at(-1);
      const last = lastBySpace.get(space);
      // A large event is stored before its page, so the last record need not have the last event.
      if (record !== undefined && (last === undefined || numberInKey(record[0]) > numberInKey(last[0])))
        lastBySpace.set(space, record);
    }
  }
  return [...lastBySpace.values()];
}

/** False also if the catalog's history no longer reaches back to the record. Throws DecodeError. */
export function lacksRecord(catalog: CatalogReader, [key, saved]: CatalogRecord): boolean {
  const { eventFloor, requestsFirst } = readMeta(catalog);
  const [firstKept, factsOf] =
    key[0] === KEY_SPACE.EVENT ? [eventFloor + 1, eventFacts] : [requestsFirst, requestFacts];
  if (numberInKey(key) < firstKept) return false;
  const own = catalog.get(key);
  // Not by their bytes, because the member that saved the backup may have run another version.
  return own === undefined || factsOf(own) !== factsOf(saved);
}

function eventFacts(bytes: Uint8Array): string {
  const { kind, timeMs, stream } = decodeEvent(bytes);
  return `${timeMs} ${kind} ${stream.incarnation}`;
}

function requestFacts(bytes: Uint8Array): string {
  const { timeMs, id } = decodeQueued(bytes);
  return `${timeMs} ${id.join()}`;
}
