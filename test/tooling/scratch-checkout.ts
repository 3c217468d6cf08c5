/** A git repository for each test, with the scripts of `.ci/`. A stand-in for npm neither installs nor builds there. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { root } from './deploy/deploy-files.js';

/** A release runs only there. */
export const IS_LINUX = process.platform === 'linux';

const NPM = '#!/bin/sh\nif [ "$1" = version ]; then PATH=${PATH#*:} exec npm "$@"; fi\necho "npm $1"\n';

export let checkout: string;
let home: string;
/** Without the user's settings of git, and without the variables of a release that is running these tests. */
const env = (): NodeJS.ProcessEnv => ({ PATH: `${home}:${process.env['PATH']}`, HOME: home });
export const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: checkout, env: env() }).toString();
export const read = (file: string): string => readFileSync(join(checkout, file), 'utf8');
export const write = (file: string, text = ''): void => writeFileSync(join(checkout, file), text);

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
  git('commit', '--quiet', '--allow-empty', '--message=test');
}

/** Leaves only what is committed, as on another machine. */
export function cloneAfresh(): void {
  const clone = mkdtempSync(join(home, 'clone-'));
  git('clone', '--quiet', '.', clone);
  checkout = clone;
  symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'));
}

export function bash(...args: string[]) {
  const { status, stdout, stderr } = spawnSync('bash', args, { cwd: checkout, env: env(), encoding: 'utf8' });
  const ran = Array.from(stdout.matchAll(/^== (\S+):/gm), ([, name]) => name);
  return { status, ran, output: stdout + stderr };
}

export function useScratchCheckout(): void {
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'sexton-release-'));
    checkout = mkdtempSync(join(home, 'checkout-'));
    writeFileSync(join(home, 'npm'), NPM, { mode: 0o755 });
    writeFileSync(join(home, 'ignored'), 'node_modules\n');
    writeFileSync(
      join(home, '.gitconfig'),
      '[user]\nname=test\nemail=test@example.com\n[core]\nexcludesFile=~/ignored\n[gc]\nauto=0\n',
    );
    git('init', '--quiet');
    copy('.ci', '.gitignore', 'package.json', 'package-lock.json');
    write('.ci/records.json', '{ "passes": {}, "failures": {} }\n');
    symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'));
  });

  afterEach(() => rmSync(home, { recursive: true }));
}
