/** The age of a backup's contents, by which an operator chooses among backups. */
import type { BackupSummary } from '../../service/backup/backup-verifier.js';
import { time } from '../terminal/format.js';

export function lastChangeText({ lastChangeTimeMs, isOutdated }: BackupSummary): string {
  if (lastChangeTimeMs === undefined) return 'unknown';
  return (
    time(lastChangeTimeMs) +
    (isOutdated ? ', but this catalog was OUTDATED: an earlier backup may have more' : '')
  );
}
