/**
 * `npm run test:hosts [-- FILTER…]` runs the tests of this folder on Debian hosts with a real systemd and sshd. The filters are vitest's.
 * The tests, the hosts and MinIO share a network without a route to the outside, and all of them end with this process.
 * The namespaces are no security boundary: root on a host is root on this machine.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { removeCgroup } from './cgroups.js';
import { IMAGE, makeImage } from './image.js';
import { ROOT, RUN } from './places.js';

const PROGRAMS = ['findmnt', 'ip', 'minio', 'nsenter', 'ssh', 'ssh-keygen', 'unshare'];
const NAMESPACES = ['--net', '--mount', '--pid', '--mount-proc', '--fork', '--kill-child'];

function output(program: string, ...args: string[]): string | undefined {
  const { status, stdout } = spawnSync(program, args, { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** The cgroup of this process. The hosts get cgroups below it, without any limit. */
function ownCgroup(): string | undefined {
  const mount = output('findmnt', '--noheadings', '--first-only', '--types=cgroup2', '--output=TARGET');
  const path = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (mount === undefined || path === undefined) return undefined;
  return output('test', '-w', join(mount, path)) === undefined ? undefined : join(mount, path);
}

function whatIsMissing(): readonly string[] {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return ['root on Linux'];
  const programs = existsSync(IMAGE) ? PROGRAMS : [...PROGRAMS, 'debootstrap'];
  const missing = programs.filter((name) => output('sh', '-c', 'command -v "$0"', name) === undefined);
  if (missing.length > 0) return missing;
  return [
    ...(output('unshare', ...NAMESPACES, 'true') === undefined ? ['the right to create namespaces'] : []),
    ...(ownCgroup() === undefined ? ['a writable cgroup2 file system'] : []),
  ];
}

async function runTests(): Promise<number> {
  if (!existsSync(IMAGE)) makeImage();
  rmSync(RUN, { recursive: true, force: true });
  mkdirSync(RUN, { recursive: true });
  const cgroup = join(ownCgroup()!, `sexton-hosts-${process.pid}`);
  mkdirSync(cgroup);
  try {
    const config = join(import.meta.dirname, 'vitest.config.ts');
    const vitest = [join(ROOT, 'node_modules/.bin/vitest'), 'run', '--config', config, '--root', ROOT];
    const inside = ['sh', join(import.meta.dirname, 'network.sh'), RUN, ...vitest, ...process.argv.slice(2)];
    const env = { ...process.env, SEXTON_TEST_CGROUP: cgroup, SEXTON_TEST_RUN: RUN };
    const tests = spawn('unshare', [...NAMESPACES, ...inside], { stdio: 'inherit', env });
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => tests.kill('SIGKILL'));
    await once(tests, 'exit');
    return tests.exitCode ?? 1;
  } finally {
    await removeCgroup(cgroup);
  }
}

const missing = whatIsMissing();
if (missing.length > 0) {
  console.log(`SKIPPED: the hosts need ${missing.join(', ')}`);
} else {
  process.exitCode = await runTests();
  if (process.exitCode === 0) rmSync(RUN, { recursive: true });
  else console.error(`The transcripts, journals and disks are in ${RUN}`);
}
