/** A directory of backups that is not mounted does not count as an empty one. */
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { openBackupPlace } from '../../../../src/service/backup/backup-place.js';
import { knownDirectory, lookUntilNoted } from '../../../../src/service/backup/known-directory.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

const NAME = 'logs-20200101T000000Z.backup';
let root: string;
const start = async (folder = 'backups') =>
  knownDirectory(await openBackupPlace(join(root, folder), {}, '--backup-to'), root);
const unmount = () => renameSync(join(root, 'backups'), join(root, 'away'));

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'sexton-test-'));
  mkdirSync(join(root, 'backups'));
  writeFileSync(join(root, 'backups', NAME), '');
  const place = await start();
  await Promise.all([place.list(), place.list()]);
});
afterEach(() => rmSync(root, { recursive: true }));

it('fails after a restart until the backups are back', async () => {
  unmount();
  const place = await start();
  await expect(place.list()).rejects.toThrow('has no backups now');
  mkdirSync(join(root, 'backups'));
  await expect(place.list()).rejects.toThrow('has no backups now');
  renameSync(join(root, 'away'), join(root, 'backups'));
  expect(await place.list()).toEqual([NAME]);
});

it('names a missing volume and a new one, and accepts the copy that it advises', async () => {
  const place = await start();
  await place.list();
  unmount();
  mkdirSync(join(root, 'backups'));
  await expect(place.list()).rejects.toThrow(/not mounted, mount it.*new volume, copy/);
  cpSync(join(root, 'away'), join(root, 'backups'), { recursive: true });
  expect(await place.list()).toEqual([NAME]);
});

it('accepts the loss when the file that the error names is removed', async () => {
  unmount();
  const place = await start();
  await expect(place.list()).rejects.toThrow(join(root, 'backups-seen'));
  rmSync(join(root, 'backups-seen'));
  expect(await place.list()).toEqual([]);
});

it('accepts another directory, and one that is emptied while the member runs', async () => {
  expect(await (await start('other')).list()).toEqual([]);
  const place = await start();
  await place.list();
  rmSync(join(root, 'backups', NAME));
  expect(await place.list()).toEqual([]);
});

it('fails if the volume is unmounted while the member runs', async () => {
  const place = await start();
  await place.list();
  unmount();
  await expect(place.list()).rejects.toThrow('has no backups now');
  mkdirSync(join(root, 'backups'));
  await expect(place.list()).rejects.toThrow('has no backups now');
});

it('fails if older backups lie below the mount point, but accepts a complete copy and the removal of the newest', async () => {
  const newer = join(root, 'backups', 'logs-20200102T000000Z.recent.backup');
  const place = await start();
  writeFileSync(newer, '');
  await place.list();
  unmount();
  mkdirSync(join(root, 'backups'));
  writeFileSync(join(root, 'backups', NAME), '');
  await expect(place.list()).rejects.toThrow('has only older backups now');
  await expect((await start()).list()).rejects.toThrow('has only older backups now');
  writeFileSync(newer, '');
  expect(await place.list()).toHaveLength(2);
  rmSync(newer);
  expect(await (await start()).list()).toEqual([NAME]);
});

it('reads the note of version 1.1.0', async () => {
  writeFileSync(join(root, 'backups-seen'), `1 ${join(root, 'backups')}\n`);
  unmount();
  await expect((await start()).list()).rejects.toThrow('has no backups now');
  renameSync(join(root, 'away'), join(root, 'backups'));
  expect(await (await start()).list()).toEqual([NAME]);
});

it('reads the note of version 1.2.0', async () => {
  writeFileSync(join(root, 'backups-seen'), `1 ${join(root, 'backups')}\n0 ${Date.UTC(2021, 0)}\n`);
  await expect((await start()).list()).rejects.toThrow('has only older backups now');
});

it('is also noted by a member that never leads', async () => {
  rmSync(join(root, 'backups-seen'));
  await lookUntilNoted(await start(), new VirtualClock(), silentLogger, new AbortController().signal);
  unmount();
  await expect((await start()).list()).rejects.toThrow('has no backups now');
});
