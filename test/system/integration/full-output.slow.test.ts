/** Where output goes to a device that takes nothing, as a full disk does, or to a pipe that is closed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type FileHandle, mkdir, open, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import { PROGRAM, scratchDirectory } from './processes.js';

const FULL = '/dev/full';

it('a closed pipe does not hide the status of a command that has ended', async () => {
  const bucket = await scratchDirectory();
  onTestFinished(() => rm(bucket, { recursive: true }));
  for (const folder of ['.parseable', 'web/.stream']) await mkdir(join(bucket, folder), { recursive: true });
  await writeFile(
    join(bucket, '.parseable/.parseable.json'),
    '{"deployment_id":"01ABC","server_mode":"All"}',
  );
  await writeFile(join(bucket, 'web/.stream/.stream.json'), 'damaged');
  await utimes(join(bucket, 'web/.stream/.stream.json'), 1e9, 1e9);
  const child = spawn(process.execPath, [PROGRAM, 'inspect', bucket], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  child.stdout.destroy();
  expect(await once(child, 'exit')).toEqual([6, null]);
});

it.each([
  ['finish', 6],
  ['end', 0],
  ['fail', 1],
])('a closed pipe lets a command %s, with status %i', async (action, status) => {
  const module = new URL('../../../dist/cli/process-output.js', import.meta.url).href;
  const script = `const output = (await import('${module}')).processOutput('${action}');
    for (let n = 0; n < 3; n++) await output.stdoutBytes(new Uint8Array(1 << 20));
    process.exitCode = 6;`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  child.stdout.destroy();
  expect(await once(child, 'exit')).toEqual([status, null]);
});

describe.runIf(existsSync(FULL))('with a full disk behind stdout', () => {
  const cleanups: (() => Promise<unknown>)[] = [];
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  });

  async function start(args: readonly string[], stderr: 'pipe' | FileHandle = 'pipe') {
    const full = await open(FULL, 'w');
    const errors = stderr === 'pipe' ? 'pipe' : stderr.fd;
    const child = spawn(process.execPath, [PROGRAM, ...args], { stdio: ['ignore', full.fd, errors] });
    await full.close();
    return child;
  }

  it('a command says that its output could not be written, and fails', async () => {
    const child = await start(['--help']);
    let said = '';
    child.stderr?.on('data', (chunk: Buffer) => (said += chunk.toString()));
    const [code] = (await once(child, 'close')) as [number];
    expect(said).toMatch(/^error: cannot write the output, so it is incomplete: ENOSPC/);
    expect(code).toBe(1);
  });

  it('a node starts, serves and counts the lines that are missing from its log', async () => {
    const directory = await scratchDirectory();
    cleanups.push(() => rm(directory, { recursive: true, force: true }));
    const [grpc = 0, http = 0] = await freePorts('127.0.0.1', 2);
    const full = await open(FULL, 'w');
    const child = await start(
      [
        'serve',
        '--cluster-id=full',
        '--member-id=1',
        `--members=1=127.0.0.1:${grpc}`,
        `--listen=127.0.0.1:${grpc}`,
        `--http-listen=127.0.0.1:${http}`,
        `--data-dir=${join(directory, 'data')}`,
        `--object-store=local:${join(directory, 'bucket')}`,
      ],
      full,
    );
    await full.close();
    const ended = once(child, 'close');
    cleanups.push(async () => {
      child.kill('SIGKILL');
      await ended;
    });
    await expect
      .poll(async () => {
        // This node has no log, so a failure must show everything else that is known.
        expect([child.exitCode, child.signalCode]).toEqual([null, null]);
        const get = async (path: string) =>
          (await fetch(`http://127.0.0.1:${http}${path}`, { signal: AbortSignal.timeout(5_000) })).text();
        expect(await get('/readyz')).toBe('ok\n');
        return get('/metrics');
      })
      .toMatch(/^sexton_log_lines_dropped_total [1-9]/m);
    child.kill('SIGTERM');
    expect(await ended).toEqual([0, null]);
  });
});
