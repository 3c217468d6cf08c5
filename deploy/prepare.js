/**
 * The package's `prepare` script: builds the program, also for `npm install -g GIT_URL`.
 *
 * For a git URL, npm runs `npm install` in a temporary clone to get the compiler. That command inherits `--global`. It therefore
 * installs nothing in the clone, and links the clone, which is deleted soon, into the global folder. This script gets the compiler, and replaces that link with a copy.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync, rmSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

const QUIET_MS = 10_000;
const CHECKS_MAX = 60;

const { npm_execpath: npmPath, npm_config_global: global, npm_config_location: location } = process.env;

function npm(...args) {
  execFileSync(process.execPath, [npmPath, ...args], { stdio: 'inherit' });
}

/** Returns the path of the removed link. It goes first, because npm is already writing dependencies through it. */
function removeLinkToClone() {
  // npm sets this variable while it prepares a clone.
  if (process.env._PACOTE_NO_PREPARE_ === undefined) return undefined;
  const link = join(execFileSync(process.execPath, [npmPath, 'root'], { encoding: 'utf8' }).trim(), 'sexton');
  if (!existsSync(link) || realpathSync(link) !== process.cwd()) return undefined;
  unlinkSync(link);
  return link;
}

/** The outer npm unpacks dependencies into the folder meanwhile. A second npm there would collide with it. */
async function untilUnchanged(folder) {
  const count = () => (existsSync(folder) ? readdirSync(folder, { recursive: true }).length : 0);
  for (let checks = 0; checks < CHECKS_MAX; checks++) {
    const before = count();
    await setTimeout(QUIET_MS);
    if (count() === before) return;
  }
}

const lacksCompiler = (global === 'true' || location === 'global') && !existsSync('node_modules/.bin/tsc');
const target = lacksCompiler ? removeLinkToClone() : undefined;
if (lacksCompiler)
  npm('ci', '--global=false', '--location=project', '--include=dev', '--ignore-scripts', '--no-audit');
npm('run', 'build', '--silent');
if (target !== undefined) {
  await untilUnchanged(target);
  rmSync(target, { recursive: true, force: true, maxRetries: 10 });
  npm('install', '--install-links', '--no-bin-links', '--no-audit', '.');
}
