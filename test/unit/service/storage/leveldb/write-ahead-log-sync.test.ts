import { symlink, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { openLevelStore } from '../../../../../src/service/storage/level-store.js';
import { WriteAheadLogSync } from '../../../../../src/service/storage/leveldb/write-ahead-log-sync.js';
import { temporaryDirectory, type TemporaryDirectory } from '../temporary-directory.js';

let directory: TemporaryDirectory;
let synced: string[];
let logSync: WriteAheadLogSync;
beforeEach(async () => {
  directory = await temporaryDirectory();
  synced = [];
  logSync = new WriteAheadLogSync(directory.path, (path) => {
    synced.push(basename(path));
    return Promise.resolve();
  });
});
afterEach(() => directory.remove());

const add = (name: string): Promise<void> => writeFile(join(directory.path, name), '');

/** Long enough ago for a later change to bear another time stamp. */
async function age(): Promise<void> {
  await utimes(directory.path, new Date(1_000_000), new Date(1_000_000));
}

test('syncs every older log once, as soon as there is a newer one', async () => {
  await add('000005.log');
  await logSync.syncOlderLogs();
  expect(synced).toEqual([]);
  await add('000008.log');
  await add('000007.ldb');
  await logSync.syncOlderLogs();
  expect(synced).toEqual(['000005.log']);
  await logSync.syncOlderLogs();
  await age();
  await logSync.syncOlderLogs();
  expect(synced).toEqual(['000005.log']);
  await add('000010.log');
  await logSync.syncOlderLogs();
  expect(synced).toEqual(['000005.log', '000005.log', '000008.log']);
});

test('does not trust a time stamp that a second change could bear', async () => {
  await add('000005.log');
  await logSync.syncOlderLogs();
  // Within the same tick of the file system's clock, from the point of view of the code.
  const now = new Date();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(now.getTime());
  onTestFinished(() => clock.mockRestore());
  await utimes(directory.path, now, now);
  await logSync.syncOlderLogs();
  await add('000006.log');
  await utimes(directory.path, now, now);
  await logSync.syncOlderLogs();
  expect(synced).toEqual(['000005.log']);
});

test('finds the log that LevelDB really begins', async () => {
  const store = await openLevelStore({ directory: directory.path, create: true });
  await store.close();
  await add('999999.log');
  await logSync.syncOlderLogs();
  expect(synced).toEqual(['000003.log']);
});

test('passes over a log that is listed, but gone when it is opened', async () => {
  await symlink('gone', join(directory.path, '000001.log'));
  await add('000002.log');
  await expect(new WriteAheadLogSync(directory.path).syncOlderLogs()).resolves.toBeUndefined();
});

test('a synced batch fails if an older log cannot be synced', async () => {
  const store = await openLevelStore({ directory: directory.path, create: true });
  await symlink('000001.log', join(directory.path, '000001.log'));
  const put = { kind: 'put', key: Uint8Array.of(1), value: Uint8Array.of(1) } as const;
  await store.batch([put], { sync: false });
  await expect(store.batch([put], { sync: true })).rejects.toThrow('ELOOP');
  await store.close();
});
