/** When a disk is nearly full. */
import { expect, it } from 'vitest';
import { diskAlarms } from '../../../../../src/service/node/monitoring/disk-watch.js';

const GIB = 1024 ** 3;
const ROOMY = { freeBytes: 500 * GIB, totalBytes: 1_000 * GIB, freeInodes: 1e6, totalInodes: 2e6 };

it.each([
  { freeBytes: 2 * GIB },
  { freeBytes: GIB / 2, totalBytes: 5 * GIB },
  { freeInodes: 20_000 },
  { freeInodes: 900, totalInodes: 1_000 },
  { freeInodes: 0, totalInodes: 0 },
])('a disk with %j has room', (change) => {
  expect(diskAlarms({ ...ROOMY, ...change })).toEqual([]);
});

it.each([
  [{ freeBytes: GIB / 2 }, /only 512 MiB left/],
  [{ freeInodes: 3 }, /only 3 inodes .*df -i/],
])('a disk with %j is nearly full', (change, message) => {
  expect(diskAlarms({ ...ROOMY, ...change })).toEqual([
    { kind: 'DISK_NEARLY_FULL', message: expect.stringMatching(message) as string },
  ]);
});
