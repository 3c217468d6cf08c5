import { copyFileSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { diskAlarms } from '../../../../src/service/node/monitoring/disk-watch.js';
import { diskSpaceReader, systemVolumeCalls } from '../../../../src/service/server/process/disk-space.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';
import { closeWithoutFlush } from '../storage/close-without-flush.js';
import { append, commands, nodeFixture } from '../storage/node-fixture.js';

const VOLUME = { bsize: 1_048_576, frsize: 1, blocks: 10, bavail: 1, files: 5, ffree: 4 };
const noFlush = () => Promise.resolve();
const missingFileFinder = () => () => Promise.resolve(undefined);

it('counts blocks in the unit of the file system, not in that of a transfer', async () => {
  const statfs = () => Promise.resolve({ ...VOLUME, frsize: 512 });
  const read = diskSpaceReader('.', noFlush, new VirtualClock(), silentLogger, { missingFileFinder, statfs });
  expect(await read()).toMatchObject({ freeBytes: 512, totalBytes: 5_120 });
});

it('gets the unit from the system', async () => {
  expect((await systemVolumeCalls.statfs('.')).frsize).toBeGreaterThan(0);
});

const LOSSES = {
  removed: (path: string) => rmSync(path, { recursive: true }),
  truncated: (path: string) => truncateSync(path),
  rotated(path: string) {
    renameSync(path, `${path}.1`);
    writeFileSync(path, '');
  },
  copied(path: string) {
    copyFileSync(path, `${path}.copy`);
    renameSync(`${path}.copy`, path);
  },
};

/** A node with a table and a written log, on a volume whose free space the test sets. */
async function watchedNode() {
  const node = await nodeFixture();
  onTestFinished(() => node.dispose());
  await (await node.open()).close();
  const storage = await node.open();
  const volume = { bsize: 4_096, frsize: 4_096, blocks: 1e6, bavail: 1e6, files: 1e6, ffree: 1e6 };
  const [warn, flush] = [vi.fn(), vi.fn(() => storage.flushDatabase())];
  const calls = { ...systemVolumeCalls, statfs: () => Promise.resolve(volume) };
  const read = diskSpaceReader(node.path, flush, new VirtualClock(), { ...silentLogger, warn }, calls);
  await read();
  const names = readdirSync(node.path, { recursive: true, encoding: 'utf8' });
  const named = (part: string): string => names.find((name) => name.includes(part))!;
  const lose = (how: keyof typeof LOSSES, part: string): void => LOSSES[how](join(node.path, named(part)));
  return { node, storage, volume, warn, flush, read, named, lose };
}

it.each([
  ['identity', 'removed'],
  ['identity', 'rotated'],
  ['journal-1', 'removed'],
  ['journal-0', 'copied'],
  ['journal-1', 'truncated'],
  ['CURRENT', 'rotated'],
  ['MANIFEST', 'removed'],
  ['MANIFEST', 'copied'],
  ['MANIFEST', 'truncated'],
  ['.ldb', 'removed'],
  ['.ldb', 'rotated'],
] as const)('raises a lasting alarm when %s is %s, also beside a lost log', async (part, how) => {
  const { read, named, lose, flush } = await watchedNode();
  lose(how, part);
  expect((await read()).missingFile).toBe(named(part));
  lose('removed', '.log');
  expect(diskAlarms(await read())).toEqual([
    {
      kind: 'DISK_STALLED',
      message: expect.stringMatching(`the file ${named(part)} .* put it back.* replace `),
    },
  ]);
  expect(flush).not.toHaveBeenCalled();
});

it('raises the alarm when the whole directory is gone, and ends it when that is back', async () => {
  const { node, read } = await watchedNode();
  renameSync(node.path, `${node.path}.moved`);
  expect((await read()).missingFile).toBe('identity');
  renameSync(`${node.path}.moved`, node.path);
  expect((await read()).missingFile).toBeUndefined();
});

it('accepts a copy of a file that is not written in place', async () => {
  const { read, lose, storage } = await watchedNode();
  for (const part of ['identity', 'CURRENT', '.ldb']) lose('copied', part);
  lose('removed', 'LOG');
  await storage.recordDirectory(2, 'b'.repeat(32));
  expect((await read()).missingFile).toBeUndefined();
});

it.each(['removed', 'truncated', 'rotated', 'copied'] as const)(
  'repairs a log that was %s at once',
  async (how) => {
    const { node, storage, read, lose, warn } = await watchedNode();
    lose(how, '.log');
    // More than the journal holds.
    for (let index = 1; index <= 30; index++) await append(storage, commands(index, 1, 1));
    expect(diskAlarms(await read())).toEqual([]);
    expect(diskAlarms(await read())).toEqual([]);
    expect(warn.mock.calls).toMatchObject([[{ event: 'storage.repaired' }, expect.any(String)]]);
    await closeWithoutFlush(storage);
    expect((await node.open()).log.lastIndex).toBe(30);
  },
);

it.each(['bavail', 'ffree'] as const)(
  'risks no flush while %s is low, and raises the alarm',
  async (scarce) => {
    const { volume, read, lose, flush } = await watchedNode();
    volume[scarce] = 1;
    lose('removed', '.log');
    expect(diskAlarms(await read())).toEqual([
      { kind: 'DISK_STALLED', message: expect.stringContaining('With free space') },
    ]);
    expect(flush).not.toHaveBeenCalled();
    volume[scarce] = 1e6;
    expect(diskAlarms(await read())).toEqual([]);
  },
);

it('raises the alarm only if several flushes in a row have no effect', async () => {
  const { read, lose, flush, named } = await watchedNode();
  lose('removed', '.log');
  for (let skipped = 0; skipped < 4; skipped++) flush.mockResolvedValueOnce();
  expect((await read()).missingFile).toBe(named('.log'));
  expect((await read()).missingFile).toBeUndefined();
});

it('answers with the last result while the disk stalls, and holds one thread', async () => {
  const [clock, stalled] = [new VirtualClock(), Promise.withResolvers<typeof VOLUME>()];
  const statfs = vi.fn(() => stalled.promise).mockResolvedValueOnce(VOLUME);
  const read = diskSpaceReader('.', noFlush, clock, silentLogger, {
    missingFileFinder,
    statfs,
  });
  for (let nth = 0; nth < 4; nth++) expect(await clock.run(read())).toMatchObject({ freeBytes: 1 });
  expect(statfs).toHaveBeenCalledTimes(2);
  stalled.resolve({ ...VOLUME, bavail: 2 });
  await expect.poll(read).toMatchObject({ freeBytes: 2 });
});
