/** A watched file on a file system that reports no links, with a given table of mounts. A real mount would need root. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import type * as Files from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../src/shared/clock.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { WatchedFiles } from '../../../src/shared/watched-files.js';

const system = vi.hoisted(() => ({ mounts: undefined as string | undefined }));
vi.mock('node:fs/promises', async (original) => {
  const files = await original<typeof Files>();
  return {
    ...files,
    stat: () => Promise.resolve({ nlink: 0 }),
    readFile: async () => system.mounts ?? files.readFile('/no/table/of/mounts'),
  };
});

it.each([
  ['is mounted alone, and its source is deleted', ['/srv/ca.crt//deleted'], true],
  ['is mounted alone', ['/srv/deleted'], false],
  ['was mounted anew', ['/srv/ca.crt//deleted', '/srv/ca.crt'], false],
  ['is no mount', [], false],
  ['is on a system without a table of mounts', undefined, false],
])('a file that %s', async (_what, sources, isReported) => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'sexton mount-')));
  const [mounted, other] = [join(directory, 'ca.crt'), join(directory, 'node.crt')];
  for (const path of [mounted, other]) writeFileSync(path, 'old');
  let inUse = '';
  const files = new WatchedFiles({
    name: 'the certificate',
    subject: 'certificate',
    paths: [mounted, other],
    clock: systemClock,
    logger: silentLogger,
    accept: (contents) => void (inUse = contents.join()),
  });
  onTestFinished(() => {
    files.close();
    rmSync(directory, { recursive: true });
  });
  const place = mounted.replaceAll(' ', String.raw`\040`);
  system.mounts = sources?.map((source) => `72 52 254:0 ${source} ${place} rw - ext4 /dev/vda rw\n`).join('');
  writeFileSync(other, 'new');
  await files.refresh();
  expect(files.refusal).toEqual(isReported ? expect.stringContaining(`${mounted} is a mount`) : undefined);
  expect(inUse).toBe('old,new');
});
