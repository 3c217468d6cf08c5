/**
 * Scenarios beside a real Parseable: `npm run test:parseable`. This file starts `run.ts` in namespaces of its own. When they end, the
 * kernel removes every process, address and mount of the run.
 *
 *   SEXTON_TEST_PARSEABLE=/path/to/parseable          the program under test
 *   SEXTON_TEST_PARSEABLE_SCENARIOS=undelete,reborn   only these
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, constants, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { choose } from './plan.js';
import { failuresFile } from './report.js';
import type { RunOptions } from './run.js';
import { SCENARIOS } from './scenarios/all.js';

const TOOLS = [
  'curl',
  'faketime',
  'hostname',
  'ip',
  'jq',
  'minio',
  'mount',
  'nginx',
  'nsenter',
  'setpriv',
  'unshare',
];
const NAMESPACES = ['--net', '--mount', '--pid', '--kill-child', '--mount-proc'];
/** The caller's credentials, proxies and settings must not reach the servers. */
const ENV: NodeJS.ProcessEnv = {
  PATH: process.env['PATH'],
  SEXTON_TEST_SEED: process.env['SEXTON_TEST_SEED'],
  AWS_EC2_METADATA_DISABLED: 'true',
  // A busy machine must cause neither timeouts nor elections.
  SEXTON_TIMEOUT: '60s',
  SEXTON_ELECTION_TICKS: '100',
  // Heartbeats are most of the work of an idle cluster.
  SEXTON_HEARTBEAT_TICKS: '20',
};

function whatIsMissing(parseable: string): readonly string[] {
  const missing = TOOLS.filter((tool) => spawnSync('/bin/sh', ['-c', `command -v ${tool}`]).status !== 0);
  if (parseable === '') missing.unshift('SEXTON_TEST_PARSEABLE=/path/to/parseable');
  if (process.platform !== 'linux' || process.getuid?.() !== 0) missing.push('root on Linux');
  if (missing.length > 0) return missing;
  const probe = 'ip link add type bridge && ip link add type veth';
  return spawnSync('unshare', [...NAMESPACES, 'sh', '-c', probe]).status === 0
    ? []
    : ['namespaces with virtual links'];
}

async function runInNamespaces(options: RunOptions): Promise<'passed' | 'failed' | 'interrupted'> {
  const run = [
    process.execPath,
    '--import=tsx',
    join(import.meta.dirname, 'run.ts'),
    JSON.stringify(options),
  ];
  // With `setpriv`, the namespaces end even if this process gets SIGKILL.
  const child = spawn('setpriv', ['--pdeathsig=KILL', 'unshare', ...NAMESPACES, ...run], {
    env: { ...ENV, HOME: options.directory },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  child.stdout.pipe(process.stdout);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill('SIGKILL'));
  await once(child, 'close');
  if (child.killed) return 'interrupted';
  return child.exitCode === 0 ? 'passed' : 'failed';
}

async function main(): Promise<number> {
  const { SEXTON_TEST_PARSEABLE: parseable = '', SEXTON_TEST_PARSEABLE_SCENARIOS: list = '' } = process.env;
  const names = choose(SCENARIOS, list).map(({ name }) => name);
  const missing = whatIsMissing(parseable);
  if (missing.length > 0) {
    process.stdout.write(`SKIPPED: the scenarios beside a real Parseable need ${missing.join(', ')}\n`);
    return 0;
  }
  accessSync(parseable, constants.X_OK);
  const directory = mkdtempSync(resolve(tmpdir(), 'sexton-parseable-'));
  const end = await runInNamespaces({ parseable: resolve(parseable), directory, names });
  if (end === 'failed' || existsSync(failuresFile(directory))) {
    process.stdout.write(`The logs and the buckets of the failures are kept in ${directory}\n`);
    return 1;
  }
  // After an interruption, the kernel may still be ending processes that write there.
  rmSync(directory, { recursive: true, maxRetries: 5 });
  return end === 'passed' ? 0 : 1;
}

process.exitCode = await main();
