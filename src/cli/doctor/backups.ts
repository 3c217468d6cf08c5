/** Whether scheduled backups are saved. The members compare their backup locations themselves, and raise SETTINGS_DIFFER. */
import type { Alarm, LeaderStatus, NodeStatus } from '../../client/index.js';
import { formatDuration } from '../duration.js';
import { type Finding, notice, ok } from './finding.js';

const CHECK_AGAIN = 'sexton doctor';

type Leader = Pick<LeaderStatus, 'lastBackupTimeMs' | 'backupsLocked'> & {
  readonly alarms: readonly Pick<Alarm, 'kind'>[];
};

/** `leader` is undefined if the cluster has no leader. */
export function judgeBackups(
  nodes: readonly Pick<NodeStatus, 'memberId' | 'backupTo' | 'backupsShareDisk'>[],
  leader: Leader | undefined,
  nowMs: number,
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
  const findings: Finding[] = [];
  const exposed = nodes.find(({ backupsShareDisk }) => backupsShareDisk);
  if (exposed !== undefined) {
    const message = `the backups in ${exposed.backupTo} are on the disk of member ${exposed.memberId}: they are lost with it, and cannot reveal its rollback`;
    findings.push(notice(message, advice, CHECK_AGAIN));
  }
  // The missing leader has its own finding, and so has each alarm.
  if (leader === undefined) return findings;
  if (leader.backupsLocked)
    findings.push(
      notice(
        `the backup location ${place} is locked: it keeps every backup until its retention ends, up to about 1.5 GB a day`,
        `unless you want that, ${advice}; that bucket needs no lock`,
        CHECK_AGAIN,
      ),
    );
  const { lastBackupTimeMs, alarms } = leader;
  const age =
    lastBackupTimeMs === undefined
      ? undefined
      : `the last backup is ${formatDuration(Math.max(0, nowMs - lastBackupTimeMs))} old`;
  if (alarms.some(({ kind }) => kind === 'BACKUP_OVERDUE' || kind === 'SETTINGS_DIFFER')) {
    if (age !== undefined) findings.push(notice(age, 'correct the cause that the alarm names', CHECK_AGAIN));
  } else if (findings.length === 0)
    findings.push(ok(`the backup location is ${place}; ${age ?? 'a backup that fails raises an alarm'}`));
  else if (age !== undefined) findings.push(ok(age));
  return findings;
}
