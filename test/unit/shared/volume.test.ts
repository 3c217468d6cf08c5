import { expect, it } from 'vitest';
import { volumeProblemOf } from '../../../src/shared/volume.js';
import { unusable } from '../../../src/service/storage/directory/local-environment.js';
import { writeFailed } from '../../../src/service/storage/write-latch.js';

const system = (code: string, text: string) => Object.assign(new Error(`${code}: ${text}`), { code });

it.each([
  [system('ENOSPC', 'no space left on device, write'), 'full'],
  [new Error('not open', { cause: new Error('IO error: db/5.log: No space left on device') }), 'full'],
  [new Error('IO error: db/5.log: Disk quota exceeded'), 'full'],
  [system('EROFS', "read-only file system, mkdir '/data'"), 'read-only'],
  [system('EIO', "i/o error, open '/ENOSPC/journal-0'"), undefined],
])('%s means a volume that is %s', (cause, expected) => {
  for (const fatal of [writeFailed('/data', 'writing', cause), unusable('/data', cause)]) {
    expect(volumeProblemOf(fatal)).toBe(expected);
    expect(/the volume is (\S+):/.exec(fatal.message)?.[1]).toBe(expected);
  }
});
