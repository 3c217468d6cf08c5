/** The report of the scan before this one, with its entries by stream. */
import type { StreamRecord } from '../catalog/types.js';
import { forEachInTurns, type BucketScanDeps } from './options.js';
import type { ScannedStream, ScanReport, StreamId } from './report.js';
import { keyOf } from './state.js';

/** Undefined: the stream is forgotten. */
export function recordOf({ catalog }: BucketScanDeps, entry: StreamId): StreamRecord | undefined {
  const stream = catalog.stream(entry.incarnation);
  return stream !== undefined && keyOf(stream) === keyOf(entry) ? stream : undefined;
}

export class PreviousScan {
  readonly report: ScanReport | undefined;
  readonly #entries = new Map<string, ScannedStream>();

  private constructor(report: ScanReport | undefined) {
    this.report = report;
  }

  static async of(deps: BucketScanDeps, report: ScanReport | undefined): Promise<PreviousScan> {
    const previous = new PreviousScan(report);
    await forEachInTurns(deps, report?.streams ?? [], (entry) => previous.#entries.set(keyOf(entry), entry));
    return previous;
  }

  stream(id: StreamId): ScannedStream | undefined {
    return this.#entries.get(keyOf(id));
  }
}
