import { expect, it } from 'vitest';
import { isOnSameDisk } from '../../../../src/backup/same-disk.js';
import { judgeBackups } from '../../../../src/cli/doctor/backups.js';

it.each([
  [['s3://b/', 's3://b/', 's3://b/'], 'ok', 'the backup location is s3://b/'],
  [['/srv/backups'], 'ok', 'the backup location is /srv/backups'],
  [['/srv/backups', '/srv/backups'], 'ok', 'the backup location is /srv/backups'],
  [['off', 'off'], 'notice', 'no scheduled backups'],
])('members with the places %j get the severity %s', (places, severity, text) => {
  const findings = judgeBackups(
    places.map((backupTo, at) => ({ memberId: at + 1, backupTo, backupsShareDisk: false })),
    [],
  );
  expect(findings).toMatchObject([{ severity, message: expect.stringContaining(text) }]);
});

it('leaves different locations to the alarm, and calls none of them OK', () => {
  const nodes = ['s3://b/', 'off'].map((backupTo, at) => ({
    memberId: at + 1,
    backupTo,
    backupsShareDisk: false,
  }));
  expect(judgeBackups(nodes, [])).toEqual([]);
});

it('does not call the place OK while backups fail, or while no leader saves any', () => {
  const nodes = [{ memberId: 1, backupTo: 's3://b/', backupsShareDisk: false }];
  expect(judgeBackups(nodes, [{ kind: 'BACKUP_OVERDUE' }])).toEqual([]);
  expect(judgeBackups(nodes, undefined)).toEqual([]);
});

it("notices backups on a member's disk, before their directory exists", async () => {
  const backupTo = `${import.meta.dirname}/not/yet`;
  const backupsShareDisk = await isOnSameDisk(backupTo, import.meta.dirname);
  expect(judgeBackups([{ memberId: 1, backupTo, backupsShareDisk }], [])).toMatchObject([
    { severity: 'notice', message: expect.stringContaining('on the disk of member 1') },
  ]);
  expect(await isOnSameDisk('/dev/none', import.meta.dirname)).toBe(false);
});
