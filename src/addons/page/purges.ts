/**
 * The status page shows the purges of the last day, by the hour, from the purged streams that the catalog still remembers.
 * Nothing is recorded for this: the history is there at the first look, and after a restart.
 */
import type { StreamRecord } from '../../service/catalog/types.js';
import type { CallContext } from '../../service/node/api/calls.js';
import type { StreamsApi } from '../../service/node/api/streams-api.js';
import { HOUR_MS } from '../../shared/time-units.js';
import type { HistoryHour, PurgeHistory } from './status-document.js';

const HOURS = 24;
const PAGE_SIZE = 500;
/** Each page reads at most 20,000 keys. */
const PAGES_MAX = 4;

export type PurgesByHour = Omit<PurgeHistory, 'rates'>;

export async function readPurgeHistory(
  streams: StreamsApi,
  nowMs: number,
  context: CallContext,
): Promise<PurgesByHour> {
  const found: StreamRecord[] = [];
  let after: Uint8Array | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = await streams.listStreams(
      { tenant: undefined, namePrefix: '', states: ['PURGED'], pageSize: PAGE_SIZE, after },
      'local',
      context,
    );
    found.push(...page.streams);
    after = page.next;
    if (after === undefined) break;
  }
  return { hours: byHour(found, nowMs), isPartial: after !== undefined };
}

function byHour(purged: readonly StreamRecord[], nowMs: number): HistoryHour[] {
  const firstMs = (Math.floor(nowMs / HOUR_MS) - HOURS + 1) * HOUR_MS;
  const hours = Array.from({ length: HOURS }, (_, at) => ({
    beginTimeMs: firstMs + at * HOUR_MS,
    purges: 0,
    objectsPurged: 0,
    lateObjects: 0,
  }));
  const hourOf = (timeMs: number | undefined): (typeof hours)[number] | undefined =>
    timeMs === undefined ? undefined : hours[Math.floor((timeMs - firstMs) / HOUR_MS)];
  for (const { purgeTimeMs, purge, sweep } of purged) {
    const end = hourOf(purgeTimeMs);
    if (end !== undefined) {
      end.purges++;
      end.objectsPurged += purge.objectsDeleted;
    }
    // The catalog has the total of a stream and the time of the latest write, not a time for each object.
    const late = hourOf(sweep.newestWriteMs);
    if (late !== undefined) late.lateObjects += sweep.objectsFound;
  }
  return hours;
}
