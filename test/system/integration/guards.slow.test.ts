/** The drill, with real processes and the policy of the manual: a stolen operator's token deletes every stream without a grace period. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createToken } from '../../../src/service/access/tokens.js';
import { SextonClient } from '../../../src/client/index.js';
import { collect, runProgram, scratchDirectory, testCluster } from './processes.js';

const POLICY = ['--default-grace-period=7d', '--min-grace-period=1d', '--max-purges-per-hour=20'];
const STREAMS = 30;

it('no object is lost, an alarm names the principal, and one command brings every stream back', async () => {
  const files = await scratchDirectory();
  onTestFinished(() => rm(files, { recursive: true }));
  const tokens = { alice: createToken(), ci: createToken() };
  const principals = [
    { name: 'alice', role: 'admin', tokens: [tokens.alice.hash] },
    { name: 'ci', role: 'operator', tokens: [tokens.ci.hash] },
  ];
  writeFileSync(join(files, 'access.json'), JSON.stringify({ principals }));
  writeFileSync(join(files, 'secret'), '0123456789abcdef'.repeat(4));
  for (const [name, { token }] of Object.entries(tokens)) writeFileSync(join(files, name), token);
  const running = await testCluster({
    serveArguments: [
      `--access-file=${join(files, 'access.json')}`,
      `--cluster-secret-file=${join(files, 'secret')}`,
    ],
  });
  onTestFinished(() => running.close());
  const { cluster, directory } = running;
  cluster.start();
  const as = (name: string, ...args: string[]) =>
    runProgram([
      ...args,
      `--endpoints=${cluster.endpoints.join()}`,
      `--token-file=${join(files, name)}`,
      '--timeout=1m',
    ]);
  const admin = new SextonClient({
    endpoints: cluster.endpoints,
    token: tokens.alice.token,
    requestTimeoutMs: 60_000,
  });
  onTestFinished(() => admin.close());

  const objects = [];
  for (let at = 0; at < STREAMS; at++) {
    const { prefix } = await admin.createStream({ name: `logs-${at}` });
    mkdirSync(join(directory, 'bucket', prefix), { recursive: true });
    objects.push(join(directory, 'bucket', prefix, 'data.parquet'));
  }
  for (const path of objects) writeFileSync(path, 'rows');
  expect(await as('alice', 'policy', 'set', ...POLICY)).toMatchObject({ code: 0 });

  expect((await as('ci', 'policy', 'remove')).stderr).toContain('PERMISSION_DENIED');
  const theft = await as('ci', 'stream', 'delete', '--name-prefix=logs', '--grace-period=0', '--yes');
  expect(theft).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^30 of 30 streams deleted\nto undelete them, .*\n$/),
  });
  for (const { deleteTimeMs = 0, purgeAfterMs } of await collect(
    admin.listStreams({ states: ['DELETED'] }),
  )) {
    expect(purgeAfterMs).toBe(deleteTimeMs + 86_400_000);
  }
  const { stdout: status } = await as('alice', 'status');
  expect(status).toMatch(/PURGES_AWAIT_APPROVAL.*10 deleted by ci/);
  expect(status).toMatch(/GRACE_PERIOD_RAISED.*30 deleted by ci/);

  const rescue = await as('alice', 'stream', 'undelete', '--deleted-by=ci', '--since=1h');
  expect(rescue).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^30 of 30 streams undeleted\nnote: .*\n$/),
  });
  expect(await collect(admin.listStreams())).toHaveLength(STREAMS);
  expect(objects.filter((path) => !existsSync(path))).toEqual([]);
  expect((await admin.leaderStatus()).alarms.filter(({ message }) => message.includes(' by ci'))).toEqual([]);
});
