/** The report of the scan before this one, with its entries by stream. */
import type { StreamRecord } from '../../../service/catalog/types.js';
import { forEachInTurns, type BucketScanDeps } from './options.js';
import type { ScannedStream, ScanReport, StreamId } from './report.js';
import { keyOf } from './state.js';

/** Undefined: the stream is forgotten. */
export function recordOf({ catalog }: BucketScanDeps, entry: StreamId): StreamRecord | undefined {
  const stream = catalog.stream(entry.incarnation);
  return stream !== undefined && keyOf(stream) === keyOf(entry) ? stream : undefined;
}

export interface PreviousScan {
  readonly report: ScanReport | undefined;
  stream(id: StreamId): ScannedStream | undefined;
}

export async function previousScan(deps: BucketScanDeps, report?: ScanReport): Promise<PreviousScan> {
  const entries = new Map<string, ScannedStream>();
  await forEachInTurns(deps, report?.streams ?? [], (entry) => entries.set(keyOf(entry), entry));
  return { report, stream: (id) => entries.get(keyOf(id)) };
}
