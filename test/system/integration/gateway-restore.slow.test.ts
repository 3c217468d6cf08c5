/** The gateway as a real process, while its cluster is replaced. */
import { rm } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import { startProcess } from '../../support/run-process.js';
import { PROGRAM, runProgram, testCluster } from './processes.js';

it('opens a session with the next cluster, without a supervisor', async () => {
  const running = await testCluster({ members: 1 });
  onTestFinished(() => running.close());
  const { cluster } = running;
  const { endpoint, options } = cluster.member(1);
  const sexton = async (...words: string[]) =>
    (await runProgram([...words, `--endpoints=${endpoint}`])).stdout;
  const [port, nodePort] = await freePorts('127.0.0.1', 2);
  cluster.start();
  const flags = [
    `--listen=127.0.0.1:${port}`,
    `--node=http://127.0.0.1:${nodePort}`,
    `--endpoints=${endpoint}`,
  ];
  const { child, ran } = startProcess(
    process.execPath,
    [PROGRAM, 'parseable', 'gateway', ...flags],
    undefined,
    {},
  );
  onTestFinished(() => void child.kill('SIGKILL'));
  await expect.poll(() => sexton('session', 'list')).toMatch(/gateway.* OPEN/);

  await cluster.kill();
  await rm(options.dataDirectory, { recursive: true });
  cluster.start();
  await expect.poll(() => sexton('status')).toContain('PURGES_PAUSED_AFTER_RESTORE');
  await sexton('purge', 'resume', '--all');
  await expect.poll(() => sexton('session', 'list')).toMatch(/gateway.* OPEN/);
  child.kill('SIGTERM');
  expect((await ran).code).toBe(0);
});
