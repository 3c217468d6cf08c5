import { expect, it } from 'vitest';
import { isOnSameDisk } from '../../../../src/service/backup/same-disk.js';
import { judgeBackups } from '../../../../src/cli/doctor/backups.js';

const NOW_MS = 600_000;
const LEADER = { alarms: [], lastBackupTimeMs: undefined, backupsLocked: false };
const NODES = [{ memberId: 1, backupTo: 's3://b/', backupsShareDisk: false }];

it.each([
  [['s3://b/', 's3://b/', 's3://b/'], 'ok', 'the backup location is s3://b/'],
  [['/srv/backups'], 'ok', 'the backup location is /srv/backups'],
  [['/srv/backups', '/srv/backups'], 'ok', 'the backup location is /srv/backups'],
  [['off', 'off'], 'notice', 'no scheduled backups'],
])('members with the places %j get the severity %s', (places, severity, text) => {
  const findings = judgeBackups(
    places.map((backupTo, at) => ({ memberId: at + 1, backupTo, backupsShareDisk: false })),
    LEADER,
    NOW_MS,
  );
  expect(findings).toMatchObject([{ severity, message: expect.stringContaining(text) }]);
});

it('leaves different locations to the alarm, and calls none of them OK', () => {
  const nodes = ['s3://b/', 'off'].map((backupTo, at) => ({
    memberId: at + 1,
    backupTo,
    backupsShareDisk: false,
  }));
  expect(judgeBackups(nodes, LEADER, NOW_MS)).toEqual([]);
});

it('does not call the place OK while backups fail, or while no leader saves any', () => {
  const failing = { ...LEADER, alarms: [{ kind: 'BACKUP_OVERDUE' as const }] };
  expect(judgeBackups(NODES, failing, NOW_MS)).toEqual([]);
  expect(judgeBackups(NODES, { ...failing, lastBackupTimeMs: 0 }, NOW_MS)).toMatchObject([
    { severity: 'notice', message: 'the last backup is 10m old' },
  ]);
  expect(judgeBackups(NODES, undefined, NOW_MS)).toEqual([]);
});

it('gives the age of the last backup, and notes a lock', () => {
  const leader = { ...LEADER, lastBackupTimeMs: 0 };
  expect(judgeBackups(NODES, leader, NOW_MS)).toEqual([
    { severity: 'ok', message: 'the backup location is s3://b/; the last backup is 10m old' },
  ]);
  expect(judgeBackups(NODES, { ...leader, backupsLocked: true }, NOW_MS)).toMatchObject([
    { severity: 'notice', message: expect.stringContaining('s3://b/ is locked') },
    { severity: 'ok', message: 'the last backup is 10m old' },
  ]);
});

it("notices backups on a member's disk, before their directory exists", async () => {
  const backupTo = `${import.meta.dirname}/not/yet`;
  const backupsShareDisk = await isOnSameDisk(backupTo, import.meta.dirname);
  expect(judgeBackups([{ memberId: 1, backupTo, backupsShareDisk }], LEADER, NOW_MS)).toMatchObject([
    { severity: 'notice', message: expect.stringContaining('on the disk of member 1') },
  ]);
  expect(await isOnSameDisk('/dev/none', import.meta.dirname)).toBe(false);
});
