/**
 * The member's systemd unit, and what all units share. The reader in this folder checks the syntax and the important settings. If
 * `systemd-analyze` is installed, it also checks every key and value.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { readText, readUnit } from './deploy-files.js';

const file = 'deploy/systemd/sexton.service';
const unit = readUnit(file);
const only = (key: string) => {
  const values = unit.get(key);
  expect(values, key).toHaveLength(1);
  return values?.[0] ?? '';
};

/** What systemd should do for each status. The table is total, so a new status needs a decision here. */
const ON_EXIT: Record<keyof typeof EXIT_STATUS, 'restart' | 'operator' | 'not an exit of serve'> = {
  OK: 'not an exit of serve',
  ERROR: 'restart',
  UNAVAILABLE: 'restart',
  INVALID_INPUT: 'restart',
  REFUSED: 'not an exit of serve',
  INTERRUPTED: 'not an exit of serve',
  DAMAGE_FOUND: 'not an exit of serve',
  BUG: 'restart',
  CONFIG: 'operator',
  STORAGE_DAMAGED: 'operator',
  STORAGE_WRITE_FAILED: 'operator',
  WRONG_DATA_DIRECTORY: 'operator',
  DATA_DIRECTORY_UNUSABLE: 'restart',
  DATA_DIRECTORY_LOCKED: 'restart',
  MEMBER_WIPED: 'operator',
  PORT_IN_USE: 'restart',
  OBJECT_STORE_UNUSABLE: 'restart',
  CATALOG_DIVERGED: 'operator',
  MEMBER_REMOVED: 'operator',
  COMMITTED_ENTRIES_LOST: 'operator',
  DISK_SET_BACK: 'operator',
  PROGRAM_TOO_OLD: 'operator',
};
const needsOperator = (Object.keys(ON_EXIT) as (keyof typeof EXIT_STATUS)[])
  .filter((kind) => ON_EXIT[kind] === 'operator')
  .map((kind) => EXIT_STATUS[kind]);

const hasSystemdAnalyze = spawnSync('systemd-analyze', ['--version']).status === 0;

describe(file, () => {
  it('restarts on failure, but not with a status that only an operator can fix', () => {
    expect(only('Service.Restart')).toBe('on-failure');
    expect(only('Service.RestartPreventExitStatus').split(' ').map(Number)).toEqual(needsOperator);
  });

  it('explains each of these statuses in the unit', () => {
    const comments =
      readText(file)
        .match(/^# .*$/gm)
        ?.join('\n') ?? '';
    for (const status of needsOperator) expect(comments).toMatch(new RegExp(` ${status} [a-z]`));
  });

  it('stops in an orderly way: SIGTERM, and time for a leadership transfer', () => {
    expect(only('Service.KillSignal')).toBe('SIGTERM');
    expect(only('Service.KillMode')).toBe('mixed');
    expect(only('Service.TimeoutStopSec')).toBe('60s');
  });

  it('runs as its own user, with a private data directory that matches the example settings', () => {
    expect(only('Service.User')).toBe('sexton');
    expect(only('Service.StateDirectory')).toBe('sexton');
    expect(only('Service.StateDirectoryMode')).toBe('0700');
    expect(readText('deploy/sexton.env.example')).toMatch(/^SEXTON_DATA_DIR=\/var\/lib\/sexton$/m);
    expect(only('Service.EnvironmentFile')).toBe('/etc/sexton/sexton.env');
  });

  it('may write the access log where the example settings put it', () => {
    const directory = `/var/log/${only('Service.LogsDirectory')}`;
    expect(readText('deploy/sexton.env.example')).toContain(`${directory}/access.log`);
  });

  it('is restricted, but allows V8 to write executable memory', () => {
    expect(only('Service.NoNewPrivileges')).toBe('yes');
    expect(only('Service.ProtectSystem')).toBe('strict');
    expect(only('Service.ProtectHome')).toBe('read-only');
    expect(only('Service.CapabilityBoundingSet')).toBe('');
    expect(unit.has('Service.MemoryDenyWriteExecute')).toBe(false);
  });
});

describe.each(readdirSync('deploy/systemd'))('%s', (name) => {
  it('has no start limit, which would end the tries and refuse a start after a correction', () => {
    expect(readUnit(`deploy/systemd/${name}`).get('Unit.StartLimitIntervalSec')).toEqual(['0']);
  });

  it.runIf(hasSystemdAnalyze)('passes systemd-analyze verify', () => {
    const directory = mkdtempSync(path.join(tmpdir(), 'sexton-unit-'));
    try {
      // It also checks that the program exists, so use the path of Node on this machine.
      const copy = path.join(directory, name);
      writeFileSync(
        copy,
        readText(`deploy/systemd/${name}`).replace(
          'ExecStart=/usr/bin/node',
          `ExecStart=${process.execPath}`,
        ),
      );
      const { status, stderr } = spawnSync('systemd-analyze', ['verify', '--man=no', copy], {
        encoding: 'utf8',
      });
      // It reports unknown keys and invalid values only as warnings. Other lines are about other units of
      // this machine.
      const aboutOurs = stderr.split('\n').filter((line) => line.includes(name));
      expect({ status, aboutOurs }).toEqual({ status: 0, aboutOurs: [] });
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
