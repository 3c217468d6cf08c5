/** Runs the generator on a copy of proto/, to which it adds a field. */
import { execFile } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

it('a new field needs only its proto file, and only the files that differ are written', async () => {
  const copy = await mkdtemp(join(tmpdir(), 'sexton-generate-'));
  onTestFinished(() => rm(copy, { recursive: true }));
  for (const name of ['package.json', 'proto', 'src/generated'])
    await cp(join(ROOT, name), join(copy, name), { recursive: true });
  await symlink(join(ROOT, 'node_modules'), join(copy, 'node_modules'));
  const generated = (name: string) => join(copy, 'src/generated', name);
  const proto = join(copy, 'proto/sexton/v1/guards.proto');
  const field = '// Absent: no `last_sweep_time` yet.\ngoogle.protobuf.Timestamp last_sweep_time = 99;';
  await writeFile(proto, (await readFile(proto, 'utf8')).replace('message PurgeReceipt {', `$&\n${field}`));
  await writeFile(generated('stale.ts'), '');
  const unchanged = await stat(generated('sexton/v1/Stream.ts'));

  await promisify(execFile)(process.execPath, [join(copy, 'proto/generate-types.js')]);

  expect(await readFile(generated('plain-types.ts'), 'utf8')).toContain(
    'Undefined: no `lastSweepTimeMs` yet.\n   */\n  readonly lastSweepTimeMs: number | undefined;',
  );
  expect(await readFile(generated('to-plain.ts'), 'utf8')).toContain(
    'lastSweepTimeMs: plain.timeMs(wire.lastSweepTime),',
  );
  await expect(stat(generated('stale.ts'))).rejects.toThrow('ENOENT');
  expect((await stat(generated('sexton/v1/Stream.ts'))).mtimeMs).toBe(unchanged.mtimeMs);
});
