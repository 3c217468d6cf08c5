/** Commands that wait, as real processes: a process whose only timer does not keep it alive ends early with status 13. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { startProcess } from '../../support/run-process.js';
import { PROCESS_TIMEOUT_MS } from '../../support/suite/patience.js';
import { PROGRAM, runProgram, testCluster, type TestCluster } from './processes.js';

let running: TestCluster;
let endpoints: string;

beforeAll(async () => {
  running = await testCluster({ members: 1 });
  running.cluster.start();
  endpoints = `--endpoints=${running.cluster.endpoints.join()}`;
  await running.client.createStream({ name: 'web', prefix: 'web/' });
  await running.client.deleteStream({ name: 'web', gracePeriodMs: 3_600_000 });
  mkdirSync(join(running.directory, 'bucket', 'web'), { recursive: true });
  writeFileSync(join(running.directory, 'bucket', 'web', 'data'), 'rows');
});
afterAll(() => running.close());

it.each(['stream create web --prefix=web/ --wait=1s', 'adopt web --yes --wait=1s'])(
  '%s ends at its limit',
  async (line) => {
    const { code, stdout, stderr } = await runProgram([...line.split(' '), endpoints]);
    expect([code, stdout + stderr]).toEqual([EXIT_STATUS.REFUSED, expect.stringContaining('PURGE_PENDING')]);
  },
);

it('stream delete --wait ends with the purge', async () => {
  await running.client.createStream({ name: 'short' });
  const ran = await runProgram(['stream', 'delete', 'short', '--grace-period=0.5s', '--wait', endpoints]);
  expect(ran).toMatchObject({
    code: EXIT_STATUS.OK,
    stdout: expect.stringMatching(/state +PURGED/) as string,
  });
});

it.each(['status --watch --interval=100ms', 'purge list --watch --interval=100ms', 'stream watch'])(
  '%s shows changes until it is interrupted',
  async (line) => {
    const { child, ran } = startProcess(
      process.execPath,
      [PROGRAM, ...line.split(' '), '-o', 'json', endpoints],
      PROCESS_TIMEOUT_MS,
      process.env,
    );
    let chunks = 0;
    child.stdout?.on('data', () => chunks++);
    for (let at = 0; chunks < 3 && child.exitCode === null && child.signalCode === null; at++) {
      const { name } = await running.client.createStream({ name: `${line.split(' ')[0]}-${at}` });
      await running.client.deleteStream({ name });
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    child.kill('SIGINT');
    expect(await ran).toMatchObject({ code: EXIT_STATUS.INTERRUPTED });
  },
);
