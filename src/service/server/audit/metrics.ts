/** Metrics of the last audit of the whole bucket, on the node that ran it. */
import type { MetricSet } from '../../../shared/metric-set.js';
import { AUDIT_FINDING_KINDS } from '../../../shared/vocabulary/enum-names.js';
import type { AuditMetrics } from '../../audit/metrics.js';

export function auditCounters(metrics: MetricSet): AuditMetrics {
  const objects = metrics.gauge(
    'sexton_audit_found_objects',
    'Objects that the last complete audit found, by kind of finding. Residue and uploads count only if they are leftovers.',
    ['kind'],
  );
  const bytes = metrics.gauge('sexton_audit_found_bytes', 'The total size of those objects.', ['kind']);
  const finished = metrics.gauge(
    'sexton_audit_last_complete_timestamp_seconds',
    'When the last complete audit ended.',
  );
  const duration = metrics.gauge(
    'sexton_audit_last_complete_duration_seconds',
    'How long the last complete audit took.',
  );
  const audits = metrics.counter(
    'sexton_audits_total',
    'Audits of the whole bucket that this node finished, by whether every listing succeeded.',
    ['complete'],
  );
  return {
    auditFinished: ({ complete, elapsedMs, endMs, byKind }) => {
      audits.inc({ complete: String(complete) });
      // Objects that an incomplete audit did not find may still exist, so the old values stay.
      if (!complete) return;
      for (const kind of AUDIT_FINDING_KINDS) {
        const label = { kind: kind.toLowerCase() };
        objects.set(label, byKind.get(kind)?.objects ?? 0);
        bytes.set(label, byKind.get(kind)?.bytes ?? 0);
      }
      finished.set(endMs / 1000);
      duration.set(elapsedMs / 1000);
    },
  };
}
