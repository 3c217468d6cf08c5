/** The commands that rename a new file to a path leave everything but a regular file alone. */
import { execFileSync } from 'node:child_process';
import { lstatSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { run } from './run.js';

describe.each<[string, (path: string) => unknown]>([
  ['a pipe', (path) => execFileSync('mkfifo', [path])],
  ['a link to a file', (path) => symlinkSync('file', path)],
  ['a link to nothing', (path) => symlinkSync('missing', path)],
])('%s', (_kind, make) => {
  it.each([
    'backup save PATH',
    'backup save local:PATH',
    'backup save --from-data-dir PATH.data PATH',
    'audit --resume PATH',
  ])('is refused by %s', async (command) => {
    const directory = mkdtempSync(join(tmpdir(), 'sexton-special-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const path = join(directory, 'special');
    writeFileSync(join(directory, 'file'), '');
    make(path);

    const { status, stderr } = await run(command.split(' ').map((word) => word.replace('PATH', path)));

    expect([status, stderr]).toEqual([3, expect.stringContaining('name a regular file')]);
    expect(lstatSync(path).isFile()).toBe(false);
  });
});

it('audit --resume does not read a large file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-special-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'large');
  writeFileSync(path, '');
  // Sparse, and too large for `readFile`, whose error would show.
  truncateSync(path, 2 ** 31);
  expect(await run(['audit', '--resume', path])).toMatchObject({
    status: 3,
    stderr: expect.stringMatching(/does not hold the\s+state/),
  });
});

it.each(['backup save -', 'backup save --from-data-dir data -'])('%s refuses a terminal', async (command) => {
  expect(await run(command.split(' '), { isTerminal: true })).toMatchObject({
    status: 3,
    stdout: '',
    stderr: expect.stringMatching(/without\s+-t/),
  });
});
