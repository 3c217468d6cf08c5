/** `sexton backup list`, and the commands that take a name from it. */
import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import type { BackupList } from '../../../../src/service/backup/backup-list.js';
import { markOutdated } from '../../../../src/service/catalog/cluster/recovery.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import { S3Endpoint } from '../../../support/s3-endpoint/endpoint.js';
import { backupFixture } from '../../service/backup/support.js';
import { create, markDeleted, RAISE_LEVEL } from '../../service/catalog/support/memory-catalog.js';
import { nodeOptions } from '../../service/storage/node-fixture.js';
import { type TemporaryDirectory, temporaryDirectory } from '../../service/storage/temporary-directory.js';
import { run } from '../run.js';

const { clusterId } = nodeOptions('');
const beginning = (bucketId: string): Command[] => [
  RAISE_LEVEL,
  { kind: 'assignClusterUid', clusterUid: bucketId.repeat(32) },
  { kind: 'bindBucket', bucketId, replaces: undefined },
];
const creates = (count: number) => Array.from({ length: count }, (_, at) => create(`s${at}`));
/** Each has a later last change than the one before. */
const HISTORIES = {
  old: beginning('a'),
  right: [...beginning('a'), ...creates(2), markDeleted('s0')],
  survivor: [...beginning('a'), ...creates(4)],
  outdated: [...beginning('a'), markOutdated('rollback'), ...creates(4)],
  otherBucket: [...beginning('b'), ...creates(6)],
  unbound: [RAISE_LEVEL, ...creates(9)],
};
type History = keyof typeof HISTORIES;
const nameAt = (at: number) => `logs-20261221T04150${at}Z.backup`;

const contents = new Map<string, Buffer>();
const bytesOf = (history: History): Buffer => contents.get(history)!;
let server: S3Endpoint;
let temporary: TemporaryDirectory;
beforeAll(async () => {
  const fixture = await backupFixture();
  for (const [name, commands] of Object.entries(HISTORIES))
    contents.set(name, await readFile(await fixture.backup(name, commands)));
  await fixture.remove();
  server = await S3Endpoint.start();
});
afterAll(() => server.stop());
beforeEach(async () => {
  temporary = await temporaryDirectory();
  server.onRequest = undefined;
});
afterEach(() => temporary.remove());

async function save(directory: string, ...backups: (History | Buffer)[]): Promise<void> {
  await mkdir(directory, { recursive: true });
  for (const [at, each] of backups.entries())
    await writeFile(join(directory, nameAt(at)), typeof each === 'string' ? bytesOf(each) : each);
}

async function listed(args: readonly string[], env = {}) {
  const { stdout, ...rest } = await run(['backup', 'list', '-o', 'json', ...args], { env });
  const list = JSON.parse(stdout) as BackupList;
  return { ...rest, ...list, chosen: list.restore.map(({ name }) => name) };
}

it('chooses by the last change, and not an outdated backup that has overtaken it', async () => {
  await save(temporary.path, 'right', 'old', 'outdated');
  await writeFile(join(temporary.path, `${nameAt(0)}.keep`), '');
  const { status, stdout } = await run(['backup', 'list', '--backup-to', temporary.path]);
  expect(
    stdout
      .replaceAll(/\S+:\S+Z/g, 'TIME')
      .replaceAll(/ +/g, ' ')
      .split('\n')
      .slice(2),
  ).toEqual([
    'BACKUP LAST CHANGE ACTIVE DELETED MARKS',
    `${nameAt(1)} TIME 0 0`,
    `${nameAt(0)} TIME 1 1 KEPT`,
    `${nameAt(2)} TIME 4 0 OUTDATED`,
    '',
    `Restore ${nameAt(0)} (cluster ${clusterId}), unless a clone of the cluster has saved it.`,
    '',
  ]);
  expect(status).toBe(0);
});

it('chooses an outdated backup if there is no other', async () => {
  await save(temporary.path, 'outdated');
  expect((await run(['backup', 'list', '--backup-to', temporary.path])).stdout).toContain(
    `Restore ${nameAt(0)} (cluster ${clusterId}). Every backup is OUTDATED`,
  );
});

it("chooses among members' files too, and reports one that is missing", async () => {
  await save(temporary.path, 'right');
  const file = join(temporary.path, 'last.backup');
  const args = ['--backup-to', temporary.path, file];
  expect(await listed(args)).toMatchObject({ status: 1, failed: [{ name: file, marks: ['UNREADABLE'] }] });
  await writeFile(file, bytesOf('old'));
  expect(await listed(args)).toMatchObject({ status: 0, chosen: [nameAt(0)] });
  await writeFile(file, bytesOf('survivor'));
  expect(await listed(args)).toMatchObject({ status: 0, chosen: [file] });
  expect((await listed(['--backup-to', 'off', file])).backups).toHaveLength(1);
});

it.each([
  ['missing', '--backup-to', 'unmounted/backups'],
  ['empty', '--backup-to', '.'],
  ['the default one, and missing', '--object-store', '.'],
])('chooses no file while the backup location is %s, until it is given up', async (_, flag, path) => {
  const file = join(temporary.path, 'last.backup');
  await writeFile(file, bytesOf('old'));
  const args = [flag, join(temporary.path, path), file];
  expect(await listed(args)).toMatchObject({ status: 1, chosen: [], backups: [{ name: file }] });
  const { stdout, stderr } = await run(['backup', 'list', ...args]);
  expect(stdout).not.toContain('Restore');
  expect(stderr).toContain("give --backup-to off to 'sexton backup list'");
  expect(await listed([...args, '--backup-to', 'off'])).toMatchObject({ status: 0, chosen: [file] });
});

it('passes over a backup whose end is damaged, and says that it may have had more', async () => {
  await save(temporary.path, Buffer.alloc(0), 'old', bytesOf('right').subarray(0, -1));
  expect(await listed(['--backup-to', temporary.path])).toMatchObject({
    status: 0,
    chosen: [nameAt(1)],
    backups: [{ name: nameAt(1) }],
    failed: [
      { name: nameAt(0), marks: ['DAMAGED'], mayBeNewer: false },
      { name: nameAt(2), marks: ['DAMAGED'], mayBeNewer: true },
    ],
  });
});

it('is not certain while a later backup needs a newer program', async () => {
  await save(temporary.path, 'old', Buffer.from('SEXTON-BACKUP 2\n'));
  expect(await listed(['--backup-to', temporary.path])).toMatchObject({
    status: 1,
    failed: [{ marks: ['UNREADABLE'] }],
    stderr: expect.stringContaining(`not certain until ${nameAt(1)} can be read`),
  });
});

it('chooses for the bucket that the marker names, and for each bucket if that is lost', async () => {
  const [backups, logs] = [join(temporary.path, 'backups'), join(temporary.path, 'logs')];
  await save(backups, 'right', 'otherBucket', 'unbound');
  const args = ['--backup-to', backups, '--object-store', logs];
  expect(await listed(args)).toMatchObject({
    status: 0,
    chosen: [nameAt(1), nameAt(0)],
    stderr: expect.stringContaining('warning: the owner of the bucket of the logs is unknown'),
  });
  await mkdir(join(logs, '.sexton'), { recursive: true });
  await writeFile(
    join(logs, '.sexton/owner.json'),
    JSON.stringify({ cluster_id: clusterId, bucket_id: 'a' }),
  );
  expect(await listed(args)).toMatchObject({
    chosen: [nameAt(0)],
    backups: [{ marks: [] }, { marks: ['OTHER_BUCKET'] }, { marks: [] }],
  });
});

it("finds the default location in a directory, also in Parseable's, and creates nothing", async () => {
  const { path } = temporary;
  const empty = await run(['backup', 'list', '--object-store', `local:${path}`]);
  expect(empty).toMatchObject({ status: 1, stderr: expect.stringContaining('has no intact backup') });
  expect(await readdir(path)).toEqual([]);
  await save(join(path, '.sexton/backups'), 'right');
  expect((await listed(['--object-store', `local:${path}`])).chosen).toEqual([nameAt(0)]);
  await mkdir(join(path, '.parseable'));
  await rename(join(path, '.sexton'), join(path, '.parseable/.sexton'));
  expect((await listed([], { P_FS_DIR: path })).chosen).toEqual([nameAt(0)]);
});

it('asks for the settings instead of choosing among files alone', async () => {
  const { status, stderr } = await run(['backup', 'list', 'last.backup']);
  expect([status, stderr]).toEqual([3, expect.stringContaining('--member-env: is needed')]);
});

/** Returns the flags that name an env file with these settings and the server's keys. */
async function memberEnv(settings: Record<string, string>): Promise<string[]> {
  const path = join(temporary.path, 'sexton.env');
  const lines = Object.entries({ SEXTON_CLUSTER_ID: clusterId, ...server.environment, ...settings });
  await writeFile(path, lines.map(([name, value]) => `${name}=${value}\n`).join(''));
  return ['--member-env', path];
}

it.each([
  ['the default location', 'logs', '.sexton/backups/'],
  ['another bucket', 'vault', 'sexton/'],
])("lists, verifies and restores from %s with the member's env file", async (_, bucket, prefix) => {
  server.createBucket('logs');
  server.createBucket(bucket).put(prefix + nameAt(0), bytesOf('right'));
  const parameters = `?endpoint=${server.url}&region=eu-central-1`;
  const flags = await memberEnv({
    SEXTON_OBJECT_STORE: `s3://logs${parameters}`,
    ...(bucket === 'vault' && { SEXTON_BACKUP_TO: `s3://vault/sexton${parameters}` }),
  });
  const methods = new Set<string>();
  server.onRequest = ({ method }) => void methods.add(method);
  expect(await listed(flags)).toMatchObject({ status: 0, stderr: '', chosen: [nameAt(0)] });
  for (const backup of [nameAt(0), `s3://${bucket}/${prefix}${nameAt(0)}`])
    expect((await run(['backup', 'verify', backup, ...flags])).stdout).toContain('1 active, 1 deleted');
  const member = ['--cluster-id', 'new', '--member-id', '1', '--members', '1=127.0.0.1:7401'];
  const restored = await run([
    'restore',
    nameAt(0),
    ...flags,
    ...member,
    '--data-dir',
    join(temporary.path, 'data'),
  ]);
  expect(restored.stdout).toContain("Restored member 1 of cluster 'new'");
  expect([...methods]).toEqual(['GET']);
});

it("reads backups that the leader has encrypted with Parseable's key", async () => {
  server.createBucket('logs').put(`.sexton/backups/${nameAt(0)}`, bytesOf('right'));
  server.onRequest = ({ key, headers }) =>
    key.endsWith('.backup') && headers['x-amz-server-side-encryption-customer-key'] === undefined
      ? { kind: 'error', status: 400, code: 'InvalidRequest' }
      : undefined;
  const flags = await memberEnv({
    P_S3_BUCKET: 'logs',
    P_S3_URL: server.url,
    P_S3_SSEC_ENCRYPTION_KEY: `SSE-C:AES256:${Buffer.alloc(32, 7).toString('base64')}`,
  });
  expect(await listed(flags)).toMatchObject({ status: 0, chosen: [nameAt(0)] });
});
