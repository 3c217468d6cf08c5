/** Metrics of the regular scan. Only the leader has its results; on other nodes and before the first scan they are NaN. */
import { SEVERITIES } from '../../../../service/bucket-layout/live-format.js';
import { isOtherDirectory } from '../../../../shared/vocabulary/verdict.js';
import type { MetricSet } from '../../../../shared/metric-set.js';
import type { ScanMetrics } from '../../scan/options.js';
import type { Scanner } from '../../scan/scanner.js';
import { VERDICTS } from '../../../../shared/vocabulary/verdict.js';
import { currentTotals } from './current-sizes.js';

const PARTS = ['live', 'deleted', 'unknown', 'internal', 'throwaway', 'residue'] as const;
const DAMAGE_KINDS = Object.entries(SEVERITIES).flatMap(([kind, severity]) =>
  severity === 'DAMAGE' ? [kind] : [],
);

/** `current` is called at each scrape. */
export function scanMetrics(metrics: MetricSet, current: () => Scanner | undefined): ScanMetrics {
  const now = metrics.sampled(() => {
    const scanner = current();
    const report = scanner?.report();
    const totals = scanner && report && currentTotals(scanner, report);
    return { scanner, report, totals, damaged: report && scanner?.keptStreams('DAMAGE') };
  });
  for (const unit of ['objects', 'bytes'] as const)
    now.gaugeBy(
      `sexton_bucket_${unit}`,
      `The ${unit} that the last scan counted, less those purged since: in live and in deleted streams, in streams that the catalog does not know, in Parseable's own streams, in throwaway streams, and in residue.`,
      'part',
      ({ totals }) => PARTS.map((part) => [part, totals && (totals[part]?.[unit] ?? 0)]),
    );
  now.gauge(
    'sexton_bucket_old_version_bytes',
    'The part of live and deleted streams that is old versions.',
    ({ totals }) => totals && totals.live.oldVersionBytes + totals.deleted.oldVersionBytes,
  );
  now.gauge(
    'sexton_purge_waiting_bytes',
    'What the purges of all deleted streams have yet to free, by the last scan.',
    ({ totals }) => totals?.deleted.bytes,
  );
  now.gauge(
    'sexton_scan_damaged_streams',
    'ACTIVE or held streams in which the last scan found damage.',
    ({ damaged }) => damaged?.length,
  );
  now.gaugeBy(
    'sexton_scan_damage',
    'Those streams by kind of finding. A stream can have several kinds.',
    'kind',
    ({ damaged }) =>
      DAMAGE_KINDS.map((kind) => [
        kind.toLowerCase(),
        damaged?.filter(({ findings }) =>
          findings.some((each) => each.kind === kind && !isOtherDirectory(each)),
        ).length,
      ]),
  );
  now.gaugeBy(
    'sexton_scan_streams',
    'ACTIVE or held streams by the verdict of the last scan.',
    'verdict',
    ({ scanner, report }) =>
      VERDICTS.map((verdict) => [verdict.toLowerCase(), report && scanner?.keptStreams(verdict).length]),
  );
  now.gauge(
    'sexton_scan_last_complete_timestamp_seconds',
    'When the last complete scan ended.',
    ({ scanner }) => (scanner?.completeMs ?? NaN) / 1000,
  );
  now.gauge(
    'sexton_scan_last_duration_seconds',
    'How long the last scan took, including interruptions.',
    ({ report }) => report && (report.endMs - report.startMs) / 1000,
  );
  now.gauge(
    'sexton_scan_last_requests',
    'The requests that the last scan sent to the store.',
    ({ report }) => report?.requestsMade,
  );
  now.gauge(
    'sexton_scan_running',
    '1 while a scan runs.',
    ({ scanner }) => scanner && Number(scanner.status().running !== undefined),
  );
  now.gauge(
    'sexton_scan_store_failing',
    '1 if the results of scans cannot be read from the bucket or written to it, or if their old copies cannot be removed.',
    ({ scanner }) => scanner && Number(scanner.status().storeProblem !== undefined),
  );
  const scans = metrics.counter('sexton_scans_total', 'Scans that ended on this node, by outcome.', [
    'outcome',
  ]);
  // Prometheus sees no increase in a series that begins with 1.
  for (const outcome of ['complete', 'incomplete', 'failed']) scans.inc({ outcome }, 0);
  return { scanEnded: (outcome) => scans.inc({ outcome }) };
}
