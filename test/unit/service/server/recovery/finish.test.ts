/** One call of the client gives every lost protection, and a full record does not go unnoticed. */
import { expect, it, onTestFinished, vi } from 'vitest';
import type { MissingProtection } from '../../../../../src/service/backup/missing-protections.js';
import { SextonClient } from '../../../../../src/client/index.js';
import type { BackupEvidence } from '../../../../../src/service/server/recovery/backup-evidence.js';
import { BlockerPages } from '../../../../../src/service/server/recovery/blocker-pages.js';
import { systemRandom } from '../../../../../src/shared/random.js';
import { create, TestCatalog } from '../../catalog/support/memory-catalog.js';
import { readCurrent } from '../../../../../src/service/catalog/queries.js';
import { securedCluster } from '../secured-cluster.js';

const FINISH = 'StorageService/FinishRecovery';
const PRINCIPALS = { ann: { role: 'admin' }, script: { role: 'admin' } };

function lostHolds(count: number, reason: string): readonly MissingProtection[] {
  const catalog = new TestCatalog();
  catalog.apply(create('web'));
  const web = readCurrent(catalog.store, '', 'web')!;
  return Array.from({ length: count }, (_, at) => {
    const stream = { ...web, name: `s${at}`, prefix: `s${at}/` };
    return {
      protection: { kind: 'hold', stream, reason, timeMs: 1 },
      target: stream,
      clusterPause: undefined,
    };
  });
}

async function recovering(protections: readonly MissingProtection[]) {
  const missingProtections = vi.fn(() => Promise.resolve({ protections, doubts: [] }));
  const backups: BackupEvidence = {
    compare: () => Promise.resolve(undefined),
    missingProtections,
    recorded: () => Promise.resolve(undefined),
    isRecordFullFor: (by) => by === 'script',
    status: () => ({}) as ReturnType<BackupEvidence['status']>,
  };
  const cluster = await securedCluster(PRINCIPALS, { backups });
  cluster.node.sessions.recoveryState = { phase: 'unfinished', inheritedUpTo: 1_000 };
  return { ...cluster, missingProtections };
}

it("a bucket without the cluster's marker is a blocker, and another alarm is not", async () => {
  const { node, call } = await recovering([]);
  const blockersWith = async (kind: 'FOREIGN_MARKER' | 'DISK_SLOW') => {
    node.cluster.alarms = [{ kind, memberId: undefined, message: 'as ordered', raisedMs: undefined }];
    const { objections } = await call('ann', FINISH, { validateOnly: true });
    return objections.map(({ name }) => name);
  };
  expect(await blockersWith('FOREIGN_MARKER')).toContain('incomplete-audit');
  expect(await blockersWith('DISK_SLOW')).not.toContain('incomplete-audit');
});

it('10,000 holds with the longest reasons need one search, although no message could have them all', async () => {
  const reason = "'".repeat(1_024);
  const { leader, bearer, missingProtections } = await recovering(lostHolds(10_000, reason));
  const token = String(bearer('ann').get('authorization')[0]).replace('Bearer ', '');
  const client = new SextonClient({ endpoints: leader.address, token });
  onTestFinished(() => client.close());
  const { objections, objectionCount, finished } = await client.finishRecovery();
  expect([objections.length, finished]).toEqual([objectionCount, false]);
  expect(objections.flatMap(({ command }) => /^sexton stream hold (\S+)/.exec(command)?.[1] ?? [])).toEqual(
    Array.from({ length: 10_000 }, (_, at) => `s${at}`),
  );
  expect(missingProtections).toHaveBeenCalledOnce();
}, 120_000);

it("a page fits gRPC's default limit, and a short list has one page", async () => {
  const long = await recovering(lostHolds(3_000, 'x'.repeat(1_024)));
  const { nextPageToken: pageToken } = await long.call('ann', FINISH, {});
  expect(await long.call('ann', FINISH, { pageToken })).toMatchObject({ outdated: true, finished: false });
  const short = await recovering(lostHolds(250, 'case 1'));
  const { objections, objectionCount, nextPageToken } = await short.call('ann', FINISH, {});
  expect([objections.length, nextPageToken]).toEqual([objectionCount, '']);
});

it('a node keeps only its last two lists, and each only until its last page', () => {
  const pages = new BlockerPages(systemRandom);
  const blocker = { name: 'a', message: 'x'.repeat(2 ** 21), command: '' };
  const [oldest, ...kept] = [1, 2, 3].map(() => pages.first([blocker, blocker]).nextPageToken);
  expect(kept.map((token) => pages.next(token).objections.length)).toEqual([1, 1]);
  for (const token of [oldest!, ...kept, 'other']) expect(() => pages.next(token)).toThrow('page_token');
});

it('names the writers without a newer session, which block nothing', async () => {
  const { node, call } = await recovering([]);
  const open = async (nodeId: string) =>
    (await call('ann', 'IngestService/OpenSession', { nodeId })).session!.openedRevision;
  for (const nodeId of ['away', 'gateway a']) await open(nodeId);
  node.sessions.recoveryState = { phase: 'unfinished', inheritedUpTo: await open('back') };
  for (const nodeId of ['back', 'new']) await open(nodeId);
  const answer = await call('ann', FINISH, { validateOnly: true });
  expect(answer).toMatchObject({ absentWriters: ['away'], absentWriterCount: 1 });
  expect(JSON.stringify(answer.objections)).not.toContain('away');
});

it('only a caller for whom the record of protections is full gets a note', async () => {
  const { call } = await recovering([]);
  await call('ann', 'StreamService/CreateStream', { name: 'web' });
  const noteOf = async (by: string) =>
    (await call(by, 'StreamService/HoldStream', { name: 'web', reason: by })).note;
  expect([await noteOf('ann'), await noteOf('script')]).toEqual(['', expect.stringContaining('is full')]);
});
