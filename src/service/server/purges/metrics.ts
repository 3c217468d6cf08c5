/** Metrics of purges, of their sweeps, and of the object store as the leader's purger sees it. */
import { PURGING_PHASES } from '../../catalog/types.js';
import type { MetricSet, SampledGauges } from '../../../shared/metric-set.js';
import type { NodeGauges } from '../../node/api/node-metrics.js';
import type { PurgeMetrics } from '../../purge/metrics.js';
import type { PurgeStopKind } from '../../purge/purge-status.js';

const STORE_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];
const ATTEMPT_SECONDS = [0.1, 1, 10, 60, 300, 1800, 7200, 43_200];
const BATCH_KEYS = [1, 10, 50, 100, 250, 500, 1000];

const STOP_LABELS: Readonly<Record<PurgeStopKind, string>> = {
  paused: 'paused',
  restored: 'restored',
  stateInDoubt: 'state_in_doubt',
  storage: 'storage',
  foreignMarker: 'foreign_marker',
  starting: 'starting',
};

/** In a sample, `purge` is undefined if this node does not purge, and `summary` if the node does not belong to a cluster yet. */
export function purgeGauges(now: SampledGauges<NodeGauges>): void {
  now.gaugeBy('sexton_purges', 'PURGING streams by committed phase.', 'phase', ({ summary }) =>
    PURGING_PHASES.map((phase) => [phase.toLowerCase(), summary?.purges[phase]]),
  );
  now.gauge(
    'sexton_purges_paused',
    '1 when the whole cluster’s purges are paused.',
    ({ summary }) => summary && Number(summary.purgesPaused),
  );
  now.gauge(
    'sexton_purges_paused_streams',
    'Streams with an individually paused purge.',
    ({ summary }) => summary?.pausedStreams,
  );
  now.gaugeBy(
    'sexton_purges_stopped',
    '1 for the reason why nothing is purged; leader only.',
    'reason',
    ({ purge }) =>
      Object.entries(STOP_LABELS).map(([kind, reason]) => [reason, Number(purge?.stopKind === kind)]),
  );
  now.gauge(
    'sexton_purge_oldest_pending_age_seconds',
    'Time since the oldest pending grace period ended; leader only.',
    ({ purge }) => (purge?.oldestPendingAgeMs ?? 0) / 1000,
  );
  now.gauge(
    'sexton_streams_reborn',
    'Streams that a writer created again below a purged prefix, as seen by this leader; adopted ones count for one hour.',
    ({ purge }) => purge?.rebornStreams.length,
  );
  now.gauge(
    'sexton_late_objects_deleted',
    'Objects that sweeps found after PURGED, as committed; they came from writers that the purge did not wait for.',
    ({ summary }) => summary?.objectsSweptTotal,
  );
  now.gauge(
    'sexton_late_bytes_deleted',
    'The total size of those objects.',
    ({ summary }) => summary?.bytesSweptTotal,
  );
  now.gauge(
    'sexton_store_clock_offset_seconds',
    'The store’s clock minus the leader’s clock; leader only.',
    ({ purge }) => (purge?.store?.capabilities?.clockOffsetMs ?? NaN) / 1000,
  );
  now.gauge(
    'sexton_store_clock_offset_error_seconds',
    'The maximum error of the store’s clock offset; leader only.',
    ({ purge }) => {
      const { clockOffsetMs, clockErrorMs = 0 } = purge?.store?.capabilities ?? {};
      return clockOffsetMs === undefined ? NaN : clockErrorMs / 1000;
    },
  );
  now.gauge(
    'sexton_purge_requests_waiting',
    'Requests to the store that wait until they may start.',
    ({ purge }) => purge?.requestsWaiting ?? 0,
  );
  now.gauge(
    'sexton_purge_concurrency_max',
    'Configured maximum number of concurrent requests to the store.',
    ({ purge }) => purge?.concurrencyMax,
  );
  now.gauge(
    'sexton_purge_requests_per_second_max',
    'Configured maximum number of requests per second; 0: no limit.',
    ({ purge }) => purge?.requestsPerSecondMax,
  );
  now.gauge(
    'sexton_purge_quiet_seconds',
    'Remaining time without requests, because the store asked to slow down.',
    ({ purge }) => (purge?.quietMs ?? 0) / 1000,
  );
}

/** On a node that does not lead they do not change. */
export function purgeCounters(metrics: MetricSet): PurgeMetrics {
  const objects = metrics.counter(
    'sexton_purge_objects_deleted_total',
    'Objects, versions, delete markers and uploads that the store confirmed as removed.',
  );
  const bytes = metrics.counter('sexton_purge_bytes_deleted_total', 'The sum of their sizes in the listing.');
  const errors = metrics.counter(
    'sexton_purge_errors_total',
    'Keys that a delete request did not remove, by kind of error; unaccounted: missing from the response.',
    ['code'],
  );
  const throttled = metrics.counter(
    'sexton_purge_throttled_total',
    'Responses of the store that asked to slow down.',
  );
  const requestsByOutcome = metrics.counter(
    'sexton_purge_requests_total',
    'Finished requests to the object store, by kind (delete, list, abort, look, probe) and outcome.',
    ['kind', 'outcome'],
  );
  const requests = metrics.histogram(
    'sexton_purge_request_duration_seconds',
    'Duration of requests to the object store, by kind and outcome.',
    STORE_SECONDS,
    ['kind', 'outcome'],
  );
  const batches = metrics.histogram('sexton_purge_batch_keys', 'Keys per delete request.', BATCH_KEYS);
  const attempts = metrics.histogram(
    'sexton_purge_attempt_duration_seconds',
    'Duration of purge attempts, each for one stream, by outcome.',
    ATTEMPT_SECONDS,
    ['outcome'],
  );
  const sweeps = metrics.counter(
    'sexton_purge_sweeps_total',
    'Sweeps of purged prefixes, by outcome (recorded, failed, stopped, reborn); all except recorded are retried.',
    ['outcome'],
  );
  for (const outcome of ['recorded', 'failed', 'stopped', 'reborn']) sweeps.inc({ outcome }, 0);
  const inFlight = metrics.gauge(
    'sexton_purge_requests_in_flight',
    'Requests to the object store that are in flight.',
  );
  const limit = metrics.gauge(
    'sexton_purge_concurrency_limit',
    'Allowed number of concurrent requests to the object store; falls when the store throttles.',
  );
  return {
    requestFinished: (kind, outcome, durationMs) => {
      const labels = { kind, outcome: outcome.toLowerCase() };
      requestsByOutcome.inc(labels);
      requests.observe(labels, durationMs / 1000);
    },
    batchSent: (keys) => batches.observe(keys),
    keysAnswered: (outcome, keys, keyBytes) => {
      if (outcome === 'deleted') {
        objects.inc(keys);
        bytes.inc(keyBytes);
      } else {
        errors.inc({ code: outcome.toLowerCase() }, keys);
      }
    },
    throttled: () => throttled.inc(),
    concurrency: (now, allowed) => {
      inFlight.set(now);
      limit.set(allowed);
    },
    attemptFinished: (outcome, durationMs) => attempts.observe({ outcome }, durationMs / 1000),
    sweepFinished: (outcome) => sweeps.inc({ outcome }),
  };
}
