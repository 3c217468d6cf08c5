/** A git repository for each test, with the scripts of `.ci/`. They neither install nor build there. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { root } from './deploy/deploy-files.js';

/** A release and the soak run only there. */
export const IS_LINUX = process.platform === 'linux';

export let checkout: string;
/** Without the user's settings of git, and without the variables of a release that is running these tests. */
const env = (): NodeJS.ProcessEnv => ({ PATH: process.env['PATH'], HOME: checkout });
export const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: checkout, env: env() }).toString();
export const read = (file: string): string => readFileSync(join(checkout, file), 'utf8');

export function copy(...paths: string[]): void {
  for (const path of paths) cpSync(join(root, path), join(checkout, path), { recursive: true });
}

/** Appends each text to its file, and commits. */
export function commit(texts: Readonly<Record<string, string>> = {}): void {
  for (const [file, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(checkout, file)), { recursive: true });
    appendFileSync(join(checkout, file), text);
  }
  git('add', '--all');
  git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--quiet', '--message=test');
}

export function bash(...args: string[]) {
  const { status, stdout, stderr } = spawnSync('bash', args, { cwd: checkout, env: env(), encoding: 'utf8' });
  const ran = Array.from(stdout.matchAll(/^== (\S+):/gm), ([, name]) => name);
  return { status, ran, output: stdout + stderr };
}

export function useScratchCheckout(): void {
  beforeEach(() => {
    checkout = mkdtempSync(join(tmpdir(), 'sexton-release-'));
    git('init', '--quiet');
    copy('.ci', '.gitignore', 'package.json', 'test/released/releases.ts');
    commit({ '.ci/common.sh': 'install_packages() { :; }\nbuild() { :; }\n' });
  });

  afterEach(() => rmSync(checkout, { recursive: true }));
}
