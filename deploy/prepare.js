/**
 * The package's `prepare` script: builds the program, also for `npm install -g GIT_URL`.
 *
 * For a git URL, npm runs `npm install` in a temporary clone to get the compiler. That command inherits `--global`. It therefore
 * installs nothing in the clone, and links the clone, which is deleted soon, into the global folder. This script gets the compiler, and replaces that link with a copy.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync, rmSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';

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

const lacksCompiler = (global === 'true' || location === 'global') && !existsSync('node_modules/.bin/tsc');
const target = lacksCompiler ? removeLinkToClone() : undefined;
if (lacksCompiler)
  npm('ci', '--global=false', '--location=project', '--include=dev', '--ignore-scripts', '--no-audit');
npm('run', 'build', '--silent');
if (target !== undefined) {
  rmSync(target, { recursive: true, force: true, maxRetries: 10 });
  npm('install', '--install-links', '--no-bin-links', '--no-audit', '.');
}
