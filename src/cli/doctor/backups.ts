/** Whether scheduled backups are saved. The members compare their backup locations themselves, and raise SETTINGS_DIFFER. */
import type { Alarm, NodeStatus } from '../../client/index.js';
import { type Finding, notice, ok } from './finding.js';

const CHECK_AGAIN = 'sexton doctor';

/** `alarms`: the leader's; undefined = there is no leader. */
export function judgeBackups(
  nodes: readonly Pick<NodeStatus, 'memberId' | 'backupTo' | 'backupsShareDisk'>[],
  alarms: readonly Pick<Alarm, 'kind'>[] | undefined,
): readonly Finding[] {
  const places = new Map(nodes.map(({ memberId, backupTo }) => [memberId, backupTo]));
  const distinct = new Set(places.values());
  const [place] = distinct;
  if (place === undefined || distinct.size > 1) return [];
  const advice = 'set --backup-to (SEXTON_BACKUP_TO) to one backup bucket on every member, and restart each';
  if (place === 'off')
    return [
      notice(
        'no scheduled backups are saved: the list of streams is lost if most disks are lost, and a return of all disks to an older snapshot goes unnoticed',
        `remove --backup-to off, or ${advice}`,
        CHECK_AGAIN,
      ),
    ];
  const exposed = nodes.find(({ backupsShareDisk }) => backupsShareDisk);
  if (exposed !== undefined) {
    const message = `the backups in ${exposed.backupTo} are on the disk of member ${exposed.memberId}: they are lost with it, and cannot reveal its rollback`;
    return [notice(message, advice, CHECK_AGAIN)];
  }
  // The alarm, or the missing leader, has its own finding.
  if (
    alarms === undefined ||
    alarms.some(({ kind }) => kind === 'BACKUP_OVERDUE' || kind === 'SETTINGS_DIFFER')
  )
    return [];
  return [ok(`the backup location is ${place}; a backup that fails raises an alarm`)];
}
