/** The report of the scan before this one, with its entries by stream. */
import { forEachInTurns, type BucketScanDeps } from './options.js';
import type { ScannedStream, ScanReport, StreamId } from './report.js';
import { keyOf } from './state.js';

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
