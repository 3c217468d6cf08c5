/**
 * `npm run test:runbooks -- [--seed N] [--slips N] [--only NAME,...] [--previous DIRECTORY]`: see "Runbooks" in docs/internals/testing.md.
 * This file prepares the run, and starts it in namespaces of its own, which end all its processes and mounts with it.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { FLOOR_LEVEL } from '../../../src/service/catalog/features.js';
import { assertDefined } from '../../../src/shared/assert.js';
import { buildRelease, isInHistory, REPOSITORY } from '../../released/build.js';
import { RELEASES } from '../../released/releases.js';
import { SEED } from '../../support/suite/random-cases.js';
import type { RunOptions } from './run.js';

const TOOLS = ['bash', 'chroot', 'curl', 'ip', 'nsenter', 'openssl', 'setpriv', 'unshare', 'useradd'];
const NAMESPACES = ['--net', '--mount', '--pid', '--kill-child', '--mount-proc'];
/** A rolling upgrade works only from the floor. */
const RELEASE = assertDefined(
  RELEASES.findLast(({ featureLevel }) => featureLevel === FLOOR_LEVEL),
  'the previous release',
);

const { values: flags } = parseArgs({
  options: {
    seed: { type: 'string', default: String(SEED) },
    slips: { type: 'string' },
    only: { type: 'string' },
    previous: { type: 'string' },
  },
});
if (!/^\d{1,9}$/.test(flags.seed)) throw new Error('--seed must be a whole number of at most nine digits');
if (!/^[1-9]\d{0,2}$/.test(flags.slips ?? '1'))
  throw new Error('--slips must be a whole number from 1 to 999');

function whatIsMissing(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'root on Linux';
  const tools = TOOLS.filter((tool) => spawnSync('sh', ['-c', `command -v ${tool}`]).status !== 0);
  if (tools.length > 0) return tools.join(', ');
  const probe = 'ip link add type bridge && ip link add type veth';
  if (spawnSync('unshare', [...NAMESPACES, 'sh', '-c', probe]).status !== 0)
    return 'namespaces with virtual links';
  return flags.previous !== undefined || isInHistory(RELEASE) ? undefined : 'the git history';
}

async function runInNamespaces(): Promise<boolean> {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'sexton-runbooks-')));
  const current = realpathSync(REPOSITORY);
  const previous = realpathSync(flags.previous ?? (await buildRelease(RELEASE)));
  const options: RunOptions = {
    seed: Number(flags.seed),
    slipCount: flags.slips === undefined ? undefined : Number(flags.slips),
    only: flags.only?.split(','),
    directory,
    programs: { current, previous },
  };
  const run = [
    process.execPath,
    '--import=tsx',
    join(import.meta.dirname, 'run.ts'),
    JSON.stringify(options),
  ];
  // The shell stays as the first process, because it reaps orphans.
  const { status } = spawnSync('unshare', [...NAMESPACES, 'bash', '-c', '"$@"; exit', 'init', ...run], {
    stdio: 'inherit',
  });
  if (status === 0) rmSync(directory, { recursive: true });
  else
    process.stderr.write(
      `\nFAILED with --seed ${flags.seed}. The machines and the transcript are in ${directory}\n`,
    );
  return status === 0;
}

const missing = whatIsMissing();
if (missing === undefined) {
  process.exitCode = (await runInNamespaces()) ? 0 : 1;
} else {
  process.stderr.write(`\nSKIPPED, NOTHING WAS TESTED: the runbooks need ${missing}.\n\n`);
  // Nobody reads the output of a workflow that has passed.
  process.exitCode = process.env['CI'] === undefined ? 0 : 1;
}
