/**
 * A backup under load, the loss of every node, and a restore with the same bucket (P10). Clients of the old cluster are
 * refused, and purges wait for the operator.
 */
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import { SextonClient, type Stream } from '../../../src/client/index.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { collect, runProgram, testCluster, type TestCluster } from './processes.js';

const WRITERS = 4;
const BEFORE_BACKUP = 60;
const FIRST_REVISION = 1_000_000_000_000;

const running: TestCluster[] = [];
afterEach(async () => {
  for (const each of running.splice(0).reverse()) await each.close();
});

async function started(options: Parameters<typeof testCluster>[0] = {}): Promise<TestCluster> {
  const cluster = await testCluster({ serveArguments: ['--election-ticks=60'], ...options });
  running.push(cluster);
  return cluster;
}

async function run(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(args);
  expect([args[0], code, stderr], stdout).toEqual([args[0], EXIT_STATUS.OK, expect.any(String)]);
  return stdout;
}

it('restores every write that was acknowledged before the backup, and purges nothing until the recovery is finished', async () => {
  const old = await started();
  old.cluster.start();
  const bucket = join(old.directory, 'bucket');
  const objectOf = ({ prefix }: Stream): string => join(bucket, prefix, 'object');
  const makeDue = async (name: string): Promise<Stream> => {
    const stream = await old.client.createStream({ name });
    await mkdir(join(bucket, stream.prefix), { recursive: true });
    await writeFile(objectOf(stream), name);
    await old.client.deleteStream({ name, gracePeriodMs: 0 });
    return stream;
  };
  // A new cluster records who has paused only once it has agreed on its feature level.
  await expect.poll(async () => (await old.client.leaderStatus()).featureLevel).toBe(NEWEST_LEVEL);
  await old.client.pausePurges('cluster');
  const [alive, dead] = [await makeDue('alive'), await makeDue('dead')];

  const acknowledged = new Set<string>();
  let stop = false;
  const writers = Array.from({ length: WRITERS }, async (_, writer) => {
    for (let at = 0; !stop; at++) {
      const name = `w${writer}-${at}`;
      await old.client.createStream({ name });
      acknowledged.add(name);
    }
  });
  await expect.poll(() => acknowledged.size).toBeGreaterThan(BEFORE_BACKUP);
  const before = [...acknowledged];
  const file = join(old.directory, 'sexton.backup');
  await run('backup', 'save', file, `--endpoints=${old.cluster.endpoints.join(',')}`, '--timeout=60s');
  stop = true;
  await Promise.all(writers);
  // The backup does not know this: to it, the stream is DELETED and due.
  await old.client.undeleteStream({ name: 'alive' });
  const { leader } = await old.client.leaderStatus();
  await old.cluster.kill();

  // The directory of one member still has everything.
  const late = join(old.directory, 'late.backup');
  const lastDirectory = old.cluster.member(leader.memberId).options.dataDirectory;
  await run('backup', 'save', late, '--from-data-dir', lastDirectory);
  const { streamCounts } = JSON.parse(await run('backup', 'verify', late, '-o', 'json')) as {
    readonly streamCounts: Record<string, number>;
  };
  expect(streamCounts).toMatchObject({ ACTIVE: acknowledged.size + 1, DELETED: 1 });
  for (const { options } of old.cluster.members) await rm(options.dataDirectory, { recursive: true });
  // After 10 s the leader saves a newer backup of its own, which would block the end of the recovery.
  await rm(join(bucket, '.sexton', 'backups'), { recursive: true, force: true });

  const restored = await started({
    clusterId: 'restored',
    objectStore: `local:${bucket}`,
    serveArguments: ['--election-ticks=60', '--take-over-bucket-from=integration'],
  });
  const { cluster, client } = restored;
  const members = cluster.members.map(({ id, endpoint }) => `${id}=${endpoint}`).join(',');
  for (const { id, options } of cluster.members) {
    const target = ['--cluster-id=restored', `--member-id=${id}`, `--data-dir=${options.dataDirectory}`];
    await run('restore', file, ...target, `--members=${members}`);
  }
  cluster.start();
  const names = new Set((await collect(client.listStreams())).map(({ name }) => name));
  expect(before.filter((name) => !names.has(name))).toEqual([]);
  expect((await client.createStream({ name: 'after' })).incarnation).toBeGreaterThan(FIRST_REVISION);

  const uids = cluster.endpoints.map(async (endpoint) => {
    const one = new SextonClient({ endpoints: [endpoint], requestTimeoutMs: 60_000 });
    await one.listStreamsPage({ pageSize: 1 }, { consistency: 'local' });
    one.close();
    return one.clusterUid;
  });
  expect(new Set(await Promise.all(uids)).size).toBe(1);
  const returning = new SextonClient({
    endpoints: cluster.endpoints,
    clusterUid: old.client.clusterUid,
    requestTimeoutMs: 60_000,
  });
  const refused = { reason: 'CLUSTER_REPLACED' };
  await expect(returning.createStream({ name: 'again' })).rejects.toMatchObject(refused);
  await expect(returning.watchStreams({ from: alive.revision }).next()).rejects.toMatchObject(refused);
  returning.close();

  await expect
    .poll(async () => (await client.leaderStatus()).alarms.map(({ kind }) => kind))
    .toContain('PURGES_PAUSED_AFTER_RESTORE');
  await client.undeleteStream({ name: 'alive' });
  expect(await readdir(join(bucket, dead.prefix))).toEqual(['object']);
  await run('purge', 'resume', '--all', `--endpoints=${cluster.endpoints.join(',')}`, '--timeout=60s');
  // The pause from before the backup outlasts the restore.
  expect((await client.listPurgesPage()).summary).toMatchObject({
    clusterPaused: true,
    pauseReason: 'OPERATOR',
  });
  await run('purge', 'resume', '--all', `--endpoints=${cluster.endpoints.join(',')}`, '--timeout=60s');
  expect((await client.getStream({ name: 'dead' })).stream.purge?.phase).toBe('PAUSED');
  await run(
    'purge',
    'finish-recovery',
    '--yes',
    `--endpoints=${cluster.endpoints.join(',')}`,
    '--timeout=60s',
  );
  await expect.poll(async () => (await client.getStream({ name: 'dead' })).stream.state).toBe('PURGED');
  await expect(readdir(join(bucket, dead.prefix))).rejects.toMatchObject({ code: 'ENOENT' });
  expect(await readdir(join(bucket, alive.prefix))).toEqual(['object']);
});
