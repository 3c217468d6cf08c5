/** A named pipe without a partner stands in for a mount that hangs: opening it keeps a thread. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SextonClient } from '../../../src/client/index.js';
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import { threadPoolSize } from '../../../src/shared/thread-pool.js';
import { writeFully } from '../../../src/cli/terminal/write-fully.js';
import { PROGRAM, scratchDirectory } from './processes.js';

it.runIf(process.platform === 'linux')(
  'a node writes while its log and its access log hang, and signals still end it',
  async () => {
    const directory = await scratchDirectory();
    const [log, accessLog] = [join(directory, 'log'), join(directory, 'access.log')];
    execFileSync('mkfifo', [log, accessLog]);
    const full = openSync(log, constants.O_RDWR | constants.O_NONBLOCK);
    expect(writeFully(full, Buffer.alloc(4 * 1024 * 1024))?.code).toBe('EAGAIN');
    const address = `127.0.0.1:${(await freePorts('127.0.0.1', 1))[0]}`;
    const flags = [
      '--cluster-id=hung',
      '--member-id=1',
      `--members=1=${address}`,
      `--listen=${address}`,
      '--http-listen=off',
      `--data-dir=${join(directory, 'data')}`,
      `--object-store=local:${join(directory, 'bucket')}`,
      `--access-log=${accessLog}`,
    ];
    // If the program did not enlarge this pool, the access log would take its only thread. A preloaded module would start it too early.
    const env = { ...process.env, UV_THREADPOOL_SIZE: '1', NODE_OPTIONS: '' };
    const child = spawn(process.execPath, [PROGRAM, 'serve', ...flags], {
      stdio: ['ignore', full, full],
      env,
    });
    const ended = once(child, 'exit');
    const client = new SextonClient({ endpoints: [address], requestTimeoutMs: 60_000 });
    onTestFinished(async () => {
      client.close();
      child.kill('SIGKILL');
      await ended;
      closeSync(full);
      rmSync(directory, { recursive: true });
    });
    await client.createStream({ name: 'web' });
    expect(readdirSync(`/proc/${child.pid}/task`).length).toBeGreaterThan(threadPoolSize(undefined));
    // The open of the access log never returns, so the process cannot exit by itself.
    await expect.poll(() => child.kill('SIGTERM'), { interval: 500, timeout: 30_000 }).toBe(false);
    expect(await ended).toEqual([null, 'SIGTERM']);
  },
);

it.each([
  ['serve', String(threadPoolSize(undefined))],
  ['parseable run', ''],
  ['parseable gateway', ''],
])(
  'only a member enlarges the thread pool, because threads count against a limit of tasks: %s',
  (command, size) => {
    const report =
      'data:text/javascript,process.on("exit",()=>console.error(process.env.UV_THREADPOOL_SIZE))';
    const args = ['--import', report, PROGRAM, ...command.split(' '), '--help'];
    const { stderr } = spawnSync(process.execPath, args, {
      env: { UV_THREADPOOL_SIZE: '' },
      encoding: 'utf8',
    });
    expect(stderr.trim()).toBe(size);
  },
);
