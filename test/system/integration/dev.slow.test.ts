/** `sexton dev` and its nodes: they end with it, and it says when one of them has ended. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePorts, LocalCluster } from '../../../src/addons/demo/local-cluster.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { PROGRAM, runProgram, scratchDirectory } from './processes.js';

/** With all the ports free that a cluster derives from it. */
async function freeBasePort(directory: string): Promise<number> {
  const options = { clusterId: 'x', directory, members: 3, objectStore: '', serveArguments: [] };
  for (;;) {
    const [basePort = 0] = await freePorts('127.0.0.1', 1);
    const cluster = await LocalCluster.create({ ...options, basePort }).catch(() => undefined);
    if (cluster !== undefined) return basePort;
  }
}

interface Dev {
  readonly process: ChildProcess;
  readonly output: () => string;
}

describe.runIf(existsSync('/proc/self/cmdline'))('sexton dev', () => {
  let directory: string;
  let basePort: number;
  const started: ChildProcess[] = [];

  beforeEach(async () => {
    directory = await scratchDirectory();
    basePort = await freeBasePort(directory);
  });

  afterEach(async () => {
    for (const child of started.splice(0)) child.kill('SIGKILL');
    await expect.poll(nodePids).toEqual([]);
    await rm(directory, { recursive: true, force: true });
  });

  const args = (port = basePort): string[] => ['dev', `--data-dir=${directory}`, `--base-port=${port}`];

  /** Of the nodes below this test's directory, in their order. */
  function nodePids(): number[] {
    const found: (readonly [string, number])[] = [];
    for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      let command = '';
      try {
        command = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      } catch {
        // It has ended since.
      }
      const at = command.indexOf(`--data-dir=${join(directory, 'node-')}`);
      if (at >= 0) found.push([command.slice(at), Number(pid)]);
    }
    return found.sort(([a], [b]) => a.localeCompare(b)).map(([, pid]) => pid);
  }

  async function startDev(): Promise<Dev> {
    const child = spawn(process.execPath, [PROGRAM, ...args()], { stdio: ['ignore', 'pipe', 'pipe'] });
    started.push(child);
    let text = '';
    child.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()));
    child.stderr.on('data', (chunk: Buffer) => (text += chunk.toString()));
    await expect.poll(() => text).toContain('Press Ctrl-C to stop');
    return { process: child, output: () => text };
  }

  it('leaves no node behind when it is killed: they stop in order', async () => {
    const dev = await startDev();
    expect(nodePids()).toHaveLength(3);
    dev.process.kill('SIGKILL');
    await expect.poll(nodePids).toEqual([]);
    for (const id of [1, 2, 3]) {
      const log = await readFile(join(directory, `node-${id}.log`), 'utf8');
      expect(log.trimEnd().split('\n').at(-1)).toContain('"stopped"');
    }
  });

  it('stops them when its terminal is closed', async () => {
    const dev = await startDev();
    const ended = once(dev.process, 'close');
    dev.process.kill('SIGHUP');
    expect(await ended).toEqual([0, null]);
    expect(nodePids()).toEqual([]);
  });

  it('refuses ports and a directory that are in use, and reports a node that ends', async () => {
    const dev = await startDev();
    const samePorts = await runProgram(args());
    expect(samePorts.code).toBe(EXIT_STATUS.PORT_IN_USE);
    expect(samePorts.stderr).toMatch(new RegExp(`another program uses 127.0.0.1:${basePort}.*--base-port`));

    const sameDirectory = await runProgram(args(await freeBasePort(directory)));
    expect(sameDirectory.code).toBe(EXIT_STATUS.DATA_DIRECTORY_LOCKED);
    expect(sameDirectory.stdout).toMatch(/node \d ended with exit status 84: DATA_DIRECTORY_LOCKED: /);

    const [first, second, third] = nodePids() as [number, number, number];
    process.kill(second, 'SIGHUP');
    await expect.poll(dev.output).toContain('node 2 ended with exit status 0');
    process.kill(third, 'SIGKILL');
    await expect.poll(dev.output).toContain('node 3 was killed by SIGKILL');
    expect(dev.process.exitCode).toBeNull();
    const ended = once(dev.process, 'close');
    process.kill(first, 'SIGKILL');
    expect((await ended)[0]).toBe(EXIT_STATUS.ERROR);
  });
});
