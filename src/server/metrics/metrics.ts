/**
 * The node's metrics. They follow Prometheus's naming rules: prefix `sexton_`, base units, `_total` for
 * values that only grow. Labels have a fixed set of values. The name of a stream is never a label, because
 * the number of streams has no limit.
 *
 * Node and purger report events through ports that they define. Positions and sizes are read at each scrape.
 * A value that cannot be read then is shown as NaN, not as its last value.
 */
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { AuditMetrics } from '../../audit/metrics.js';
import type { BackupMetrics } from '../../backup/schedule.js';
import type { NodeMetrics } from '../../node/api/node-metrics.js';
import type { PurgeMetrics } from '../../purge/metrics.js';
import type { ScanMetrics } from '../../scan/options.js';
import type { Scanner } from '../../scan/scanner.js';
import type { CertificateExpiries } from '../admission/certificate-alarms.js';
import { auditCounters } from '../audit/metrics.js';
import { backupCounters } from '../cluster/backup-counters.js';
import type { RequestMetrics } from '../grpc/calls.js';
import { purgeCounters } from '../purges/purge-counters.js';
import { scanMetrics } from '../usage/metrics.js';
import { nodeCounters } from './node-counters.js';
import { ScrapeGauges, type ScrapeSources } from './scrape-gauges.js';

export interface Metrics {
  readonly contentType: string;
  readonly node: NodeMetrics;
  readonly purge: PurgeMetrics;
  readonly audit: AuditMetrics;
  readonly backups: BackupMetrics;
  readonly scans: ScanMetrics;
  readonly requests: RequestMetrics;
  /** From now on scrapes read these sources. Before that, only counted metrics are shown. */
  bind(sources: ScrapeSources): void;
  /** All metrics in Prometheus's text format. */
  render(): Promise<string>;
}

export interface MetricsOptions {
  /** Shown as labels of `sexton_build_info`. */
  readonly version: string;
  /** The number of log lines that could not be written; read at each scrape. */
  readonly droppedLogLines?: () => number;
  /** Read at each scrape. Default: the node has no certificate. */
  readonly certificateExpiries?: () => CertificateExpiries;
  /** Read at each scrape. Undefined: this node does not lead. */
  readonly scanner?: () => Scanner | undefined;
  /**
   * CPU, memory and garbage collection of this process. Default true. Set false if several nodes share a
   * process.
   */
  readonly processMetrics?: boolean;
}

/** Request times from a local read (under 1 ms) to a write that waits for an election. */
const REQUEST_SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/**
 * Node samples the delay of the event loop with a timer of its own. The default of 10 ms cost an idle node 100 wake-ups a second,
 * more than all its other work. `sexton_event_loop_lag_seconds` measures each tick anyway.
 */
const LOOP_SAMPLE_INTERVAL_MS = 1_000;

export function createMetrics(options: MetricsOptions): Metrics {
  const registry = new Registry();
  if (options.processMetrics !== false)
    collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LOOP_SAMPLE_INTERVAL_MS });
  new Gauge({
    name: 'sexton_build_info',
    help: 'Always 1; the version is a label.',
    labelNames: ['version'],
    registers: [registry],
  }).set({ version: options.version }, 1);

  const { droppedLogLines } = options;
  if (droppedLogLines !== undefined) {
    new Counter({
      name: 'sexton_log_lines_dropped_total',
      help: 'Log lines that could not be written: the disk is full, or the reader is gone or has stopped reading.',
      registers: [registry],
      collect() {
        this.reset();
        this.inc(droppedLogLines());
      },
    });
  }

  new Gauge({
    name: 'sexton_certificate_expiry_timestamp_seconds',
    help: 'When the TLS certificate in use expires, the first authority in its chain, and the first other trusted authority; NaN = none.',
    labelNames: ['kind'],
    registers: [registry],
    collect() {
      const ends = options.certificateExpiries?.() ?? {};
      for (const kind of ['certificate', 'authority', 'other_authority'] as const)
        this.set({ kind }, (ends[kind] ?? NaN) / 1000);
    },
  });

  const scrape = new ScrapeGauges(registry);
  let sources: ScrapeSources | undefined;
  return {
    contentType: registry.contentType,
    node: nodeCounters(registry),
    purge: purgeCounters(registry),
    audit: auditCounters(registry),
    backups: backupCounters(registry),
    scans: scanMetrics(registry, () => options.scanner?.()),
    requests: requestCounters(registry),
    bind: (bound) => {
      sources = bound;
    },
    render: async () => {
      if (sources !== undefined) await scrape.read(sources);
      return registry.metrics();
    },
  };
}

function requestCounters(registry: Registry): RequestMetrics {
  const registers = [registry];
  const requests = new Counter({
    name: 'sexton_grpc_requests_total',
    help: 'Calls that ended, including streaming calls, by method and gRPC status.',
    labelNames: ['method', 'code'],
    registers,
  });
  const durations = new Histogram({
    name: 'sexton_grpc_request_duration_seconds',
    help: 'Duration of calls, by method; for streaming calls, the time that they are open.',
    labelNames: ['method'],
    buckets: REQUEST_SECONDS,
    registers,
  });
  return {
    requestFinished: (method, code, durationMs) => {
      requests.inc({ method, code });
      durations.observe({ method }, durationMs / 1000);
    },
  };
}
