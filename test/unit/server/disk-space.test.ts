import { expect, it, vi } from 'vitest';
import { diskSpaceReader, systemVolumeCalls } from '../../../src/server/process/disk-space.js';
import { deferred } from '../../../src/shared/deferred.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { VirtualClock } from '../../support/clocks.js';

const VOLUME = { bsize: 1_048_576, blocks: 10, bavail: 1, files: 5, ffree: 4 };

it.each([
  ['Node', { frsize: 512 }, () => Promise.resolve(1), 512, 0],
  ['stat', {}, () => Promise.resolve(4_096), 4_096, 0],
  ['nothing', {}, () => Promise.reject(new Error('ENOENT')), VOLUME.bsize, 1],
])('counts blocks in the unit that %s reports', async (_, more, fragmentBytes, blockBytes, warnings) => {
  const [warn, statfs] = [vi.fn(), () => Promise.resolve({ ...VOLUME, ...more })];
  const read = diskSpaceReader('.', new VirtualClock(), { ...silentLogger, warn }, { statfs, fragmentBytes });
  await read();
  expect(await read()).toMatchObject({ freeBytes: blockBytes, totalBytes: 10 * blockBytes });
  expect(warn).toHaveBeenCalledTimes(warnings);
});

it.runIf(process.platform === 'linux')('gets the unit from the system', async () => {
  expect(await systemVolumeCalls.fragmentBytes('/proc')).toBe(
    (await systemVolumeCalls.statfs('/proc')).bsize,
  );
});

it('answers with the last result while the disk stalls, and holds one thread', async () => {
  const [clock, stalled] = [new VirtualClock(), deferred<typeof VOLUME>()];
  const statfs = vi.fn(() => stalled.promise).mockResolvedValueOnce(VOLUME);
  const read = diskSpaceReader('.', clock, silentLogger, { statfs, fragmentBytes: () => Promise.resolve(1) });
  for (let nth = 0; nth < 4; nth++) expect(await clock.run(read())).toMatchObject({ freeBytes: 1 });
  expect(statfs).toHaveBeenCalledTimes(2);
  stalled.resolve({ ...VOLUME, bavail: 2 });
  await expect.poll(read).toMatchObject({ freeBytes: 2 });
});
