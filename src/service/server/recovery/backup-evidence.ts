/** What the handlers of calls need from the scheduled backups. */
import type { BackupDoubt, Compared } from '../../backup/better-backup.js';
import type { ScheduledBackups } from '../../backup/leader-backups.js';
import type { Missing } from '../../backup/missing-protections.js';
import type { BackupStatus } from '../../backup/watched-place.js';

/** See {@link ScheduledBackups}. */
export interface BackupEvidence {
  readonly compare: (signal: AbortSignal) => Promise<BackupDoubt | undefined>;
  readonly missingProtections: (doubt: BackupDoubt | undefined, signal: AbortSignal) => Promise<Missing>;
  readonly recorded: (limitMs: number) => Promise<string | undefined>;
  readonly isRecordFullFor: (by: string | undefined) => boolean;
  readonly status: () => BackupStatus;
}

export function backupEvidence(backups: ScheduledBackups, compared: Compared): BackupEvidence {
  return {
    compare: (signal) => backups.compare(compared, signal),
    missingProtections: (doubt, signal) => backups.missingProtections(compared, doubt, signal),
    recorded: (limitMs) => backups.recorded(compared.clock, limitMs),
    isRecordFullFor: (by) => backups.isRecordFullFor(by),
    status: () => backups.status(compared.clock),
  };
}
