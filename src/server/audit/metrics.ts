/** Metrics of the last audit of the whole bucket, on the node that ran it. */
import { Counter, Gauge, type Registry } from 'prom-client';
import { AUDIT_FINDING_KINDS } from '../../shared/enum-names.js';
import type { AuditMetrics } from '../../audit/metrics.js';

export function auditCounters(registry: Registry): AuditMetrics {
  const registers = [registry];
  const labelled = (name: string, help: string): Gauge<'kind'> =>
    new Gauge({ name: `sexton_audit_${name}`, help, labelNames: ['kind'], registers });
  const plain = (name: string, help: string): Gauge =>
    new Gauge({ name: `sexton_audit_${name}`, help, registers });
  const objects = labelled(
    'found_objects',
    'Objects that the last complete audit found, by kind of finding.',
  );
  const bytes = labelled('found_bytes', 'The total size of those objects.');
  const finished = plain('last_complete_timestamp_seconds', 'When the last complete audit ended.');
  const duration = plain('last_complete_duration_seconds', 'How long the last complete audit took.');
  const audits = new Counter({
    name: 'sexton_audits_total',
    help: 'Audits of the whole bucket that this node finished, by whether every listing succeeded.',
    labelNames: ['complete'],
    registers,
  });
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
