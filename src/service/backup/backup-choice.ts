/**
 * Decides which backup to restore, for `sexton backup list`, the alarms and the log. Pure.
 *
 * It is the last backup that any cluster on this bucket saved before history was lost. Neither its name nor its revision shows that: a
 * restore changes the cluster's name, and a catalog that was rolled back, emptied or restored keeps saving backups, which can overtake
 * the right one. Such a catalog knows that it is outdated, so its backups are chosen only if there is no other.
 */
import type { Recovery } from '../catalog/cluster/recovery.js';

export interface Choosable {
  /** Its cluster has never owned this bucket. */
  readonly isForeign: boolean;
  readonly recovery: Pick<Recovery, 'phase'>;
}

/** No earlier backup can be the choice, because an admin has finished every recovery before this one was saved. */
export function endsSearch({ isForeign, recovery }: Choosable): boolean {
  return !isForeign && recovery.phase === 'none';
}

/** `backups`: intact ones of one bucket, the one with the latest change first. */
export function chooseBackup<Backup extends Choosable>(backups: readonly Backup[]): Backup | undefined {
  return backups.find(endsSearch) ?? backups.find(({ isForeign }) => !isForeign);
}
