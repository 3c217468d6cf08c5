/**
 * Finds events that were accepted before their stream was created, such as those that a node had staged for an earlier stream of the
 * same name.
 */
import type { Listed } from '../../../service/audit/lister.js';
import { SKEW_MS } from '../../../service/bucket-layout/incarnation-of-metadata.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { Day } from '../../../service/bucket-layout/live-format.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { CheckContext } from './metadata-reader.js';

/** A folder covers one minute, and the clocks of two nodes may err in opposite directions. */
const MARGIN_MS = MINUTE_MS + 2 * SKEW_MS;

/**
 * `eventsFromMs` is the earlier of two times of creation. An adopted or recovered stream is older in the writer's metadata. One that
 * was deleted past Sexton and then restored is older in the catalog.
 */
export function reportIfOlder(
  { prefix, report }: CheckContext,
  day: Day,
  { key, sizeBytes }: Listed,
  eventsFromMs: number,
): void {
  if (Date.parse(day) > eventsFromMs) return;
  const minuteMs = WRITER_LAYOUT.keys.eventTimeMs(key.slice(prefix.length));
  if (minuteMs !== undefined && minuteMs + MARGIN_MS <= eventsFromMs)
    report.add({ kind: 'DATA_OLDER_THAN_STREAM', day, file: { key, sizeBytes } });
}
