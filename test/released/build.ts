/** Builds a released commit from the history of the repository. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Release } from './releases.js';

export const REPOSITORY = fileURLToPath(new URL('../..', import.meta.url));
const BUILDS = join(REPOSITORY, '.tmp', 'released-builds');
const CHECKOUT = 'checkout';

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

/**
 * Builds it with the packages of its own lock file, as its users have it, unless that build exists already. Returns the path of the checkout,
 * which callers share and must not change.
 */
export async function buildRelease({ commit }: Pick<Release, 'commit'>): Promise<string> {
  const key = createHash('sha256')
    // A benchmark may name a branch, which moves.
    .update(execFileSync('git', ['rev-parse', `${commit}^{commit}`], { cwd: REPOSITORY }))
    .update(await readFile(import.meta.filename))
    .digest('hex');
  const directory = join(BUILDS, key.slice(0, 16));
  if (!existsSync(directory)) {
    // The rename keeps an interrupted build from being used.
    const unfinished = `${directory}.${randomUUID()}`;
    try {
      await buildIn(unfinished, commit);
      await rename(unfinished, directory);
    } catch (error) {
      // Another process may have finished the same build first.
      if (!existsSync(directory)) throw error;
    } finally {
      await rm(unfinished, { recursive: true, force: true });
    }
  }
  return join(directory, CHECKOUT);
}

async function buildIn(directory: string, commit: string): Promise<void> {
  const checkout = join(directory, CHECKOUT);
  const archive = `${checkout}.tar`;
  await mkdir(checkout, { recursive: true });
  const parts = ['src', 'proto', 'deploy', 'package.json', 'package-lock.json', 'tsconfig.json'];
  execFileSync('git', ['archive', '--output', archive, commit, ...parts], { cwd: REPOSITORY });
  execFileSync('tar', ['-xf', archive, '-C', checkout]);
  await rm(archive);
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error'];
  execFileSync('npm', ['ci', '--include=dev', ...flags], { cwd: checkout, stdio: 'inherit' });
  execFileSync('npm', ['run', 'build', '--silent'], { cwd: checkout, stdio: 'inherit' });
  await declareModuleTypes(join(checkout, 'dist', 'cli'));
}

/**
 * From 1.2.0 to 2.0.0, this folder has a CommonJS launcher beside ES modules, and Node tells them apart by their syntax. tsx takes all for
 * CommonJS and loads their imports a second time, so that `instanceof` fails in a command that the recorder runs in its own process.
 */
async function declareModuleTypes(folder: string): Promise<void> {
  if (!existsSync(join(folder, 'package.json'))) return;
  await rm(join(folder, 'package.json'));
  await rename(join(folder, 'main.js'), join(folder, 'main.cjs'));
  await symlink('main.cjs', join(folder, 'main.js'));
}
