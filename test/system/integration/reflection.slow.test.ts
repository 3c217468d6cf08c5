/** Another implementation of protobuf, the one for Go in `buf`, uses the reflection of the built program. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runProcess } from '../../support/run-process.js';
import { PROCESS_TIMEOUT_MS } from '../../support/suite/patience.js';
import { root } from '../../tooling/deploy/deploy-files.js';
import { testCluster } from './processes.js';

async function bufCurl(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProcess(
    join(root, 'node_modules/.bin/buf'),
    ['curl', '--protocol=grpc', '--http2-prior-knowledge', ...args],
    PROCESS_TIMEOUT_MS,
  );
  expect(code, stderr).toBe(0);
  return stdout;
}

it('buf loads the descriptors of every service, and calls a method with them', async () => {
  const running = await testCluster({ members: 1 });
  onTestFinished(() => running.close());
  running.cluster.start();
  await running.client.createStream({ name: 'web', labels: { team: 'shop' } });
  const url = `http://${running.cluster.member(1).endpoint}`;

  for (const version of ['grpc-v1', 'grpc-v1alpha']) {
    const methods = await bufCurl(`--reflect-protocol=${version}`, '--list-methods', url);
    expect(new Set(methods.match(/^.*(?=\/)/gm))).toEqual(
      new Set([
        'grpc.health.v1.Health',
        'sexton.raft.v1.RaftService',
        ...['Cluster', 'Ingest', 'Storage', 'Stream'].map((name) => `sexton.v1.${name}Service`),
      ]),
    );
  }
  const answer = await bufCurl('--data={"name_prefix": "w"}', `${url}/sexton.v1.StreamService/ListStreams`);
  expect(JSON.parse(answer)).toMatchObject({ streams: [{ name: 'web', labels: { team: 'shop' } }] });
});
