/** The purger's counters, as Prometheus metrics. On a node that does not lead they do not change. */
import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import type { PurgeMetrics } from '../../purge/metrics.js';

const STORE_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];
const ATTEMPT_SECONDS = [0.1, 1, 10, 60, 300, 1800, 7200, 43_200];
const BATCH_KEYS = [1, 10, 50, 100, 250, 500, 1000];

export function purgeCounters(registry: Registry): PurgeMetrics {
  const registers = [registry];
  const objects = new Counter({
    name: 'sexton_purge_objects_deleted_total',
    help: 'Objects, versions, delete markers and uploads that the store confirmed as removed.',
    registers,
  });
  const bytes = new Counter({
    name: 'sexton_purge_bytes_deleted_total',
    help: 'The sum of their sizes in the listing.',
    registers,
  });
  const errors = new Counter({
    name: 'sexton_purge_errors_total',
    help: 'Keys that a delete request did not remove, by kind of error; unaccounted: missing from the response.',
    labelNames: ['code'],
    registers,
  });
  const throttled = new Counter({
    name: 'sexton_purge_throttled_total',
    help: 'Responses of the store that asked to slow down.',
    registers,
  });
  const requestsByOutcome = new Counter({
    name: 'sexton_purge_requests_total',
    help: 'Finished requests to the object store, by kind (delete, list, abort, look, probe) and outcome.',
    labelNames: ['kind', 'outcome'],
    registers,
  });
  const requests = new Histogram({
    name: 'sexton_purge_request_duration_seconds',
    help: 'Duration of requests to the object store, by kind and outcome.',
    labelNames: ['kind', 'outcome'],
    buckets: STORE_SECONDS,
    registers,
  });
  const batches = new Histogram({
    name: 'sexton_purge_batch_keys',
    help: 'Keys per delete request.',
    buckets: BATCH_KEYS,
    registers,
  });
  const attempts = new Histogram({
    name: 'sexton_purge_attempt_duration_seconds',
    help: 'Duration of purge attempts, each for one stream, by outcome.',
    labelNames: ['outcome'],
    buckets: ATTEMPT_SECONDS,
    registers,
  });
  const sweeps = new Counter({
    name: 'sexton_purge_sweeps_total',
    help: 'Sweeps of purged prefixes, by outcome (recorded, failed, stopped, reborn); all except recorded are retried.',
    labelNames: ['outcome'],
    registers,
  });
  for (const outcome of ['recorded', 'failed', 'stopped', 'reborn']) sweeps.inc({ outcome }, 0);
  const inFlight = new Gauge({
    name: 'sexton_purge_requests_in_flight',
    help: 'Requests to the object store that are in flight.',
    registers,
  });
  const limit = new Gauge({
    name: 'sexton_purge_concurrency_limit',
    help: 'Allowed number of concurrent requests to the object store; falls when the store throttles.',
    registers,
  });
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
