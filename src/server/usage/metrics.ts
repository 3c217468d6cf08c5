/** Metrics of the regular scan. Only the leader has its results; on other nodes and before the first scan they are NaN. */
import { Counter, Gauge, type Registry } from 'prom-client';
import { SEVERITIES } from '../../check/findings.js';
import type { Amount } from '../../scan/history.js';
import type { ScanMetrics } from '../../scan/options.js';
import type { ScanReport } from '../../scan/report.js';
import type { Scanner } from '../../scan/scanner.js';

type Read<Label> = (scanner: Scanner, label: Label) => number | undefined;

const PARTS = ['live', 'deleted', 'unknown', 'internal', 'residue'] as const;

/** `current` is called at each scrape. */
export function scanMetrics(registry: Registry, current: () => Scanner | undefined): ScanMetrics {
  const registers = [registry];
  const valueOf = <Label>(read: Read<Label>, label: Label): number => {
    const scanner = current();
    return (scanner && read(scanner, label)) ?? NaN;
  };
  const gauge = (name: string, help: string, read: Read<undefined>): Gauge =>
    new Gauge({
      name: `sexton_${name}`,
      help,
      registers,
      collect() {
        this.set(valueOf(read, undefined));
      },
    });
  const gauges = <Label extends string>(
    name: string,
    help: string,
    [labelName, labels]: readonly [string, readonly Label[]],
    read: Read<Label>,
  ): Gauge =>
    new Gauge({
      name: `sexton_${name}`,
      help,
      labelNames: [labelName],
      registers,
      collect() {
        for (const label of labels) this.set({ [labelName]: label.toLowerCase() }, valueOf(read, label));
      },
    });

  for (const unit of ['objects', 'bytes'] as const satisfies readonly (keyof Amount)[])
    gauges(
      `bucket_${unit}`,
      `The ${unit} that the last scan counted: in live and in deleted streams, in streams that the catalog does not know, in Parseable's own streams, and in residue.`,
      ['part', PARTS],
      (scanner, part) => {
        const totals = scanner.report()?.totals;
        return totals && (totals[part]?.[unit] ?? 0);
      },
    );
  gauge(
    'bucket_old_version_bytes',
    'The part of live and deleted streams that is old versions.',
    ofReport(({ totals }) => totals.live.oldVersionBytes + totals.deleted.oldVersionBytes),
  );
  gauge(
    'purge_waiting_bytes',
    'What the purges of all deleted streams have yet to free, by the last scan.',
    (scanner) => scanner.report() && scanner.waitingPurges().bytes,
  );
  gauge(
    'scan_damaged_streams',
    'ACTIVE streams in which the last scan found damage.',
    (scanner) => scanner.report() && scanner.damagedStreams().length,
  );
  gauges(
    'scan_damage',
    'Those streams by kind of finding. A stream can have several kinds.',
    ['kind', Object.entries(SEVERITIES).flatMap(([kind, severity]) => (severity === 'DAMAGE' ? [kind] : []))],
    (scanner, kind) =>
      scanner.report() &&
      scanner.damagedStreams().filter(({ findings }) => findings.some((each) => each.kind === kind)).length,
  );
  gauge(
    'scan_last_complete_timestamp_seconds',
    'When the last complete scan ended.',
    ({ completeMs }) => completeMs && completeMs / 1000,
  );
  gauge(
    'scan_last_duration_seconds',
    'How long the last scan took, including interruptions.',
    ofReport(({ startMs, endMs }) => (endMs - startMs) / 1000),
  );
  gauge(
    'scan_last_requests',
    'The requests that the last scan sent to the store.',
    ofReport(({ requestsMade }) => requestsMade),
  );
  gauge('scan_running', '1 while a scan runs.', (scanner) => Number(scanner.status().running !== undefined));
  gauge(
    'scan_store_failing',
    '1 if the results of scans cannot be read from the bucket or written to it, or if their old copies cannot be removed.',
    (scanner) => Number(scanner.status().storeProblem !== undefined),
  );
  return scanCounters(registry);
}

function ofReport(read: (report: ScanReport) => number): Read<undefined> {
  return (scanner) => {
    const report = scanner.report();
    return report && read(report);
  };
}

function scanCounters(registry: Registry): ScanMetrics {
  const scans = new Counter({
    name: 'sexton_scans_total',
    help: 'Scans that ended on this node, by outcome.',
    labelNames: ['outcome'],
    registers: [registry],
  });
  // Prometheus sees no increase in a series that begins with 1.
  for (const outcome of ['complete', 'incomplete', 'failed']) scans.inc({ outcome }, 0);
  return { scanEnded: (outcome) => scans.inc({ outcome }) };
}
