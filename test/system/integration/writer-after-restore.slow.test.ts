/** One client, and a new session whenever the last one has ended: it follows its cluster through a restore, and goes nowhere else. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SextonClient } from '../../../src/client/index.js';
import { runProgram, testCluster, type TestCluster } from './processes.js';

const REPLACED = { reason: 'CLUSTER_REPLACED' };

async function oneMember(options: Parameters<typeof testCluster>[0] = {}): Promise<TestCluster> {
  const running = await testCluster({ members: 1, ...options });
  onTestFinished(() => running.close());
  return running;
}

const endpointOf = ({ cluster }: TestCluster): string => cluster.member(1).endpoint;
const untilOwner = ({ client }: TestCluster) =>
  expect.poll(() => client.leaderStatus()).toMatchObject({ alarms: [], purges: { stopMessage: '' } });

it('gets a session in the restored cluster, but neither in an unrelated one nor in the replaced one', async () => {
  const old = await oneMember();
  const unrelated = await oneMember({ clusterId: 'unrelated' });
  const next = await oneMember({
    clusterId: 'restored',
    objectStore: `local:${join(old.directory, 'bucket')}`,
    serveArguments: ['--take-over-bucket-from=integration'],
  });
  const connect = (clusterUid = '') => {
    const client = new SextonClient({ endpoints: [old, unrelated, next].map(endpointOf), clusterUid });
    onTestFinished(() => client.close());
    return client;
  };
  const sexton = async (...words: string[]) =>
    (await runProgram([...words, `--endpoints=${endpointOf(next)}`, '--timeout=60s'])).stdout;
  old.cluster.start();
  await untilOwner(old);
  const web = await old.client.createStream({ name: 'web' });
  const { clusterUid } = old.client;
  const [writer, tied] = [connect(), connect(clusterUid)];
  const open = (openTimeoutMs = 60_000) => writer.openIngestSession({ nodeId: 'ingest-1', openTimeoutMs });
  const first = await open();
  await tied.openIngestSession({ nodeId: 'tied' });
  const watch = writer.watchStreams({ from: web.revision });
  const backup = join(old.directory, 'sexton.backup');
  await runProgram(['backup', 'save', backup, `--endpoints=${endpointOf(old)}`]);
  await old.cluster.kill();

  unrelated.cluster.start();
  await untilOwner(unrelated);
  expect(await first.ended).toMatchObject({ error: REPLACED });
  // The client does not look for a successor before its caller knows that the watches are outdated.
  const firstRefusal = await open().catch((error: unknown) => error);
  expect(firstRefusal).toMatchObject(REPLACED);
  expect(String(firstRefusal)).not.toContain('cannot safely continue');
  await expect(open()).rejects.toThrow('has not taken its bucket over');
  await expect(writer.createStream({ name: 'stray' })).rejects.toMatchObject(REPLACED);
  expect((await unrelated.client.sessions.listPage()).sessions).toEqual([]);

  const { endpoint, options } = next.cluster.member(1);
  const member = ['--member-id=1', `--members=1=${endpoint}`, `--data-dir=${options.dataDirectory}`];
  await runProgram(['restore', backup, '--cluster-id=restored', ...member]);
  next.cluster.start();
  const outcome = (openTimeoutMs?: number) => open(openTimeoutMs).catch((error: unknown) => error);
  await expect.poll(() => outcome(3_000)).toMatchObject({ reason: 'SESSION_NOT_READY' });
  expect(writer.clusterUid).toBe(clusterUid);
  await next.client.resumePurges('cluster');
  expect(await sexton('status')).toContain('have not returned: ingest-1, tied');
  // The unrelated cluster still answers at one of the endpoints.
  await expect.poll(() => outcome()).toMatchObject({ nodeId: 'ingest-1' });
  await unrelated.cluster.kill();
  expect(writer.clusterUid).toBe(next.client.clusterUid);
  expect(await (await open()).lookUp({ name: 'web' })).toMatchObject({ prefix: web.prefix });
  await writer.createStream({ name: 'later' });
  await expect(watch.next()).rejects.toMatchObject(REPLACED);
  await expect(tied.openIngestSession({ nodeId: 'tied' })).rejects.toMatchObject(REPLACED);
  expect(await sexton('purge', 'finish-recovery')).toMatch(/1 writer has not returned.*\n {2}tied\n/);

  await next.cluster.kill();
  old.cluster.start();
  await expect.poll(() => old.client.leaderStatus()).toMatchObject({ purges: { pauseReason: 'RESTORED' } });
  await expect(old.client.resumePurges('cluster')).rejects.toMatchObject(REPLACED);
  await expect(old.client.guards.hold({ name: 'web', reason: 'too late' })).rejects.toMatchObject(REPLACED);
  await expect(open(3_000)).rejects.toMatchObject(REPLACED);
  await expect(open(3_000)).rejects.toMatchObject({ reason: 'SESSION_NOT_READY' });
  expect(writer.clusterUid).toBe(next.client.clusterUid);
});
