/**
 * Nodes with the settings of a pod: `--members` always names the members 1 to 3, and the configured id may be outdated. The volumes are
 * real directories of a cluster in which member 4 has replaced member 3.
 */
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { MemberProcess } from '../../../src/addons/demo/local-cluster.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { PROGRAM, runProgram, testCluster, type TestCluster } from './processes.js';

const { MEMBER_REMOVED, MEMBER_WIPED, WRONG_DATA_DIRECTORY } = EXIT_STATUS;

async function startedCluster(): Promise<TestCluster> {
  const running = await testCluster({ serveArguments: ['--prefer-stored-id'] });
  onTestFinished(() => running.close());
  running.cluster.start();
  await running.client.createStream({ name: 'web' });
  return running;
}

/** Starts the node of a pod, on a volume of that name. `more` overrides the other arguments. */
function startPod(
  of: TestCluster,
  pod: number,
  id: number,
  volume: string,
  ...more: string[]
): MemberProcess {
  const { options, endpoint } = of.cluster.member(pod);
  const serve = [
    PROGRAM,
    'serve',
    '--prefer-stored-id',
    '--cluster-id=integration',
    `--member-id=${id}`,
    ...(id === pod ? [] : ['--join']),
    `--data-dir=${join(of.directory, volume)}`,
    `--listen=${endpoint}`,
    `--advertise=${endpoint}`,
    `--http-listen=${options.host}:${options.httpPort}`,
    `--members=${of.cluster.members.map((member) => `${member.id}=${member.endpoint}`).join(',')}`,
    `--object-store=local:${join(of.directory, 'bucket')}`,
    ...more,
  ];
  const node = new MemberProcess(options, serve, process.env);
  onTestFinished(() => node.kill());
  node.start();
  return node;
}

const statusOf = async (node: MemberProcess): Promise<number | null> => (await node.exited).code;
const probe = (node: MemberProcess, path: string): Promise<number | undefined> =>
  fetch(node.httpUrl + path).then(
    ({ status }) => status,
    () => undefined,
  );

async function expectVoter(of: TestCluster, node: MemberProcess, memberId: number): Promise<void> {
  await expect.poll(() => probe(node, '/readyz?voter')).toBe(200);
  expect(await of.client.nodeStatus(node.endpoint)).toMatchObject({ memberId });
}

/** The volume `new` first starts with the id of the removed member, as if its claim had been deleted too early. */
async function replaceThird(of: TestCluster): Promise<MemberProcess> {
  await of.cluster.member(3).stop();
  await of.client.removeMember(3);
  expect(await statusOf(startPod(of, 3, 3, 'new'))).toBe(MEMBER_REMOVED);
  const node = startPod(of, 3, 4, 'new');
  await of.client.addMember({ address: node.endpoint, memberId: 4, directoryId: '' });
  await expect.poll(() => probe(node, '/readyz')).toBe(200);
  expect(await probe(node, '/readyz?voter')).toBe(503);
  await of.client.promoteMember(4);
  await expectVoter(of, node, 4);
  return node;
}

describe('a node that prefers the stored id', () => {
  it('runs the member of its volume, whether the configured id is older or newer', async () => {
    const cluster = await startedCluster();
    await (await replaceThird(cluster)).stop();
    await expectVoter(cluster, startPod(cluster, 3, 3, 'new'), 4);
    await cluster.cluster.member(2).stop();
    await expectVoter(cluster, startPod(cluster, 2, 5, 'node-2'), 2);
  });

  it('refuses every volume that is not the current one of its address', async () => {
    const cluster = await startedCluster();
    await (await replaceThird(cluster)).stop();
    const refusalOf = (pod: number, id: number, volume: string, ...more: string[]) =>
      statusOf(startPod(cluster, pod, id, volume, ...more));
    expect(await refusalOf(3, 4, 'node-3'), 'of the removed member').toBe(MEMBER_REMOVED);
    expect(await refusalOf(3, 4, 'empty'), 'wiped').toBe(MEMBER_WIPED);
    expect(await refusalOf(3, 3, 'empty'), 'unused, in a first start').toBe(WRONG_DATA_DIRECTORY);
    expect(await refusalOf(3, 3, 'new', '--cluster-id=other'), 'of another cluster').toBe(
      WRONG_DATA_DIRECTORY,
    );

    await cluster.cluster.member(2).stop();
    await cp(join(cluster.directory, 'new'), join(cluster.directory, 'clone'), { recursive: true });
    expect(await refusalOf(2, 2, 'clone'), 'cloned').toBe(WRONG_DATA_DIRECTORY);
    expect(await refusalOf(3, 4, 'node-2'), 'swapped').toBe(WRONG_DATA_DIRECTORY);

    cluster.cluster.member(2).start();
    await expectVoter(cluster, startPod(cluster, 3, 4, 'new'), 4);
  });

  it('starts a restored cluster, although the configured id is one of the old cluster', async () => {
    const of = await startedCluster();
    const backup = join(of.directory, 'sexton.backup');
    await runProgram(['backup', 'save', backup, `--endpoints=${of.cluster.endpoints.join(',')}`]);
    await of.cluster.stop();
    const members = of.cluster.members.map(({ id, endpoint }) => `${id}=${endpoint}`).join(',');
    for (const { id, options } of of.cluster.members) {
      await rm(options.dataDirectory, { recursive: true });
      const flags = [`--member-id=${id}`, `--members=${members}`, `--data-dir=${options.dataDirectory}`];
      const restored = await runProgram(['restore', backup, '--cluster-id=restored', ...flags]);
      expect(restored.code, restored.stderr).toBe(EXIT_STATUS.OK);
    }
    for (const pod of [1, 2]) startPod(of, pod, pod, `node-${pod}`, '--cluster-id=restored');
    await expectVoter(of, startPod(of, 3, 4, 'node-3', '--cluster-id=restored'), 3);
  });
});
