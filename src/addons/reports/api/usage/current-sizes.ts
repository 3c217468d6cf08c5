/**
 * The sizes of the last scan, after the deletes, undeletes and purges since. The API and the metrics report only these, so that each
 * stream counts once, in the state that it has now. A stream without an entry in the report stays as the scan found it.
 */
import type { Amount } from '../../scan/history.js';
import type { ScannedStream, ScanReport, Scans, ScanTotals, Usage } from '../../scan/report.js';

type Part = Pick<ScanReport, 'totals' | 'streams'>;

/** `part`: the report, or some of its entries with their totals. */
export function currentTotals(scans: Scans, { totals, streams }: Part): ScanTotals {
  let { live, deleted, streams: count } = totals;
  for (const stream of streams) {
    const state = scans.stateOf(stream);
    const wasActive = stream.purged === undefined;
    if (wasActive && state === 'ACTIVE') continue;
    if (wasActive) live = add(live, stream.usage, -1);
    else deleted = add(deleted, stream.usage, -1);
    if (state === 'ACTIVE') live = add(live, stream.usage);
    else if (state !== 'PURGED') deleted = add(deleted, currentUsage(scans, stream));
    else if (stream.usage.objects > 0) count--;
  }
  return { ...totals, live, deleted, streams: count };
}

/** What the scan found in the stream, less what its purge has deleted since. */
export function currentUsage(scans: Scans, stream: ScannedStream): Usage {
  const { usage } = stream;
  const { objects, bytes }: Amount = scans.willFree(stream) ?? usage;
  // A purge does not count old versions separately.
  return {
    objects,
    bytes,
    oldVersions: Math.min(usage.oldVersions, objects),
    oldVersionBytes: Math.min(usage.oldVersionBytes, bytes),
  };
}

function add(total: Usage, usage: Usage, sign: 1 | -1 = 1): Usage {
  const sum = (field: keyof Usage): number => Math.max(0, total[field] + sign * usage[field]);
  return {
    objects: sum('objects'),
    bytes: sum('bytes'),
    oldVersions: sum('oldVersions'),
    oldVersionBytes: sum('oldVersionBytes'),
  };
}
