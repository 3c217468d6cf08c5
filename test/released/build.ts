/** Builds a released commit from the history of the repository. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Release } from './releases.js';

export const REPOSITORY = fileURLToPath(new URL('../..', import.meta.url));

/** False in a source archive and in a shallow clone. */
export function isInHistory({ commit }: Pick<Release, 'commit'>): boolean {
  const { status } = spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], {
    cwd: REPOSITORY,
    stdio: 'ignore',
  });
  if (status !== 0) {
    process.stderr.write(
      `\nNOT TESTED: commit ${commit} is not here. Use a clone with its whole history.\n\n`,
    );
  }
  return status === 0;
}

/** Builds it below `directory` with the dependencies and the compiler of this version. Returns the path of the checkout. */
export async function buildRelease(
  { name, commit }: Pick<Release, 'name' | 'commit'>,
  directory: string,
): Promise<string> {
  const checkout = join(directory, name);
  const archive = `${checkout}.tar`;
  await mkdir(checkout);
  const parts = ['src', 'proto', 'deploy', 'package.json', 'tsconfig.json'];
  execFileSync('git', ['archive', '--output', archive, commit, ...parts], { cwd: REPOSITORY });
  execFileSync('tar', ['-xf', archive, '-C', checkout]);
  await symlink(join(REPOSITORY, 'node_modules'), join(checkout, 'node_modules'));
  await installDropped(checkout, directory);
  execFileSync('npm', ['run', 'build', '--silent'], { cwd: checkout, stdio: 'inherit' });
  return checkout;
}

/** Installs the release's dependencies that this version no longer has. Node finds them in `directory`, above the checkout. */
async function installDropped(checkout: string, directory: string): Promise<void> {
  const { dependencies } = JSON.parse(await readFile(join(checkout, 'package.json'), 'utf8')) as {
    dependencies: Record<string, string>;
  };
  const dropped = Object.entries(dependencies)
    .filter(([name]) => !existsSync(join(REPOSITORY, 'node_modules', name)))
    .map(([name, range]) => `${name}@${range}`);
  if (dropped.length === 0) return;
  const flags = [
    '--no-save',
    '--ignore-scripts',
    '--no-audit',
    '--no-fund',
    '--prefer-offline',
    '--loglevel=error',
  ];
  execFileSync('npm', ['install', `--prefix=${directory}`, ...flags, ...dropped], {
    cwd: directory,
    stdio: 'inherit',
  });
}
