/** Metrics of the scheduled backups, on the node that makes them. */
import { Counter, Gauge, type Registry } from 'prom-client';
import type { BackupMetrics } from '../../backup/schedule.js';

export function backupCounters(registry: Registry): BackupMetrics {
  const registers = [registry];
  const backups = new Counter({
    name: 'sexton_backups_total',
    help: 'Scheduled backups that this node has attempted, by whether they are complete.',
    labelNames: ['complete'],
    registers,
  });
  // Prometheus sees no increase in a series that begins with 1.
  for (const complete of ['true', 'false']) backups.inc({ complete }, 0);
  const last = new Gauge({
    name: 'sexton_backup_last_timestamp_seconds',
    help: 'When the last complete scheduled backup of this node began.',
    registers,
  });
  const size = new Gauge({
    name: 'sexton_backup_last_bytes',
    help: 'The size of that backup.',
    registers,
  });
  return {
    saved: (atMs, sizeBytes) => {
      backups.inc({ complete: 'true' });
      last.set(atMs / 1000);
      size.set(sizeBytes);
    },
    failed: () => {
      backups.inc({ complete: 'false' });
    },
  };
}
