/** The service compiles without the add-ons, the client and the command line. Such a build is a check, and not a product. */
import { execFile } from 'node:child_process';
import { cp, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { packagePath } from '../../src/shared/package-path.js';

const PARTS = ['package.json', 'tsconfig.json', 'src/service', 'src/rpc', 'src/shared', 'src/generated'];

function compilerErrors(cwd: string): Promise<string[]> {
  return new Promise((resolve, reject) => {
    execFile(
      packagePath('node_modules/.bin/tsc'),
      ['--noEmit', '--pretty', 'false'],
      { cwd },
      (error, stdout) => {
        if (stdout === '' && error !== null) reject(new Error('the compiler did not run', { cause: error }));
        else resolve(stdout.split('\n').filter(Boolean));
      },
    );
  });
}

it('compiles the service alone, except for a forged import of an add-on', async () => {
  const project = await mkdtemp(join(tmpdir(), 'sexton-service-'));
  onTestFinished(() => rm(project, { recursive: true, force: true }));
  for (const part of PARTS) await cp(packagePath(part), join(project, part), { recursive: true });
  await symlink(packagePath('node_modules'), join(project, 'node_modules'), 'dir');
  await writeFile(join(project, 'src/service/forged.ts'), `export type * from '../addons/member.js';\n`);
  expect(await compilerErrors(project)).toEqual([expect.stringMatching(/^src.service.forged\.ts.*TS2307/)]);
});
