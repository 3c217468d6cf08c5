import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { diskAlarms } from '../../../src/node/monitoring/disk-watch.js';
import { diskSpaceReader, systemVolumeCalls } from '../../../src/server/process/disk-space.js';
import { deferred } from '../../../src/shared/deferred.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { VirtualClock } from '../../support/clocks.js';

const VOLUME = { bsize: 1_048_576, blocks: 10, bavail: 1, files: 5, ffree: 4 };
const access = () => Promise.resolve();

it.each([
  ['Node', { frsize: 512 }, () => Promise.resolve(1), 512, 0],
  ['stat', {}, () => Promise.resolve(4_096), 4_096, 0],
  ['nothing', {}, () => Promise.reject(new Error('ENOENT')), VOLUME.bsize, 1],
])('counts blocks in the unit that %s reports', async (_, more, fragmentBytes, blockBytes, warnings) => {
  const [warn, statfs] = [vi.fn(), () => Promise.resolve({ ...VOLUME, ...more })];
  const read = diskSpaceReader(
    '.',
    new VirtualClock(),
    { ...silentLogger, warn },
    { access, statfs, fragmentBytes },
  );
  await read();
  expect(await read()).toMatchObject({ freeBytes: blockBytes, totalBytes: 10 * blockBytes });
  expect(warn).toHaveBeenCalledTimes(warnings);
});

it.runIf(process.platform === 'linux')('gets the unit from the system', async () => {
  expect(await systemVolumeCalls.fragmentBytes('/proc')).toBe(
    (await systemVolumeCalls.statfs('/proc')).bsize,
  );
});

it.each([
  ['.', 'identity'],
  ['journal-1', 'journal-1'],
  ['db', 'db/CURRENT'],
])('raises an alarm when %s is removed from the data directory', async (removed, named) => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  mkdirSync(join(directory, 'db'));
  for (const file of ['identity', 'journal-0', 'journal-1', 'db/CURRENT'])
    writeFileSync(join(directory, file), '');
  const read = diskSpaceReader(directory, new VirtualClock(), silentLogger);
  await read();
  expect((await read()).missingFile).toBeUndefined();
  rmSync(join(directory, removed), { recursive: true });
  expect(diskAlarms(await read())).toEqual([
    { kind: 'DISK_STALLED', message: expect.stringContaining(`has lost the file ${named},`) },
  ]);
});

it('answers with the last result while the disk stalls, and holds one thread', async () => {
  const [clock, stalled] = [new VirtualClock(), deferred<typeof VOLUME>()];
  const statfs = vi.fn(() => stalled.promise).mockResolvedValueOnce(VOLUME);
  const read = diskSpaceReader('.', clock, silentLogger, {
    access,
    statfs,
    fragmentBytes: () => Promise.resolve(1),
  });
  for (let nth = 0; nth < 4; nth++) expect(await clock.run(read())).toMatchObject({ freeBytes: 1 });
  expect(statfs).toHaveBeenCalledTimes(2);
  stalled.resolve({ ...VOLUME, bavail: 2 });
  await expect.poll(read).toMatchObject({ freeBytes: 2 });
});
