/**
 * `npm run test:policy`: runs every feature that uses the bucket on a real MinIO, under exactly the policy that `sexton permissions`
 * prints. Then it takes away one permission at a time, and expects the refusal to name it. It needs `minio` on the PATH.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SextonClient } from '../../../src/client/index.js';
import { runProcess, startProcess } from '../../support/run-process.js';
import { ScratchBucket } from '../s3/bucket.js';
import { freePort, identityWith, ROOT, startMinio, until } from './minio.js';

interface Policy {
  readonly Statement: readonly { readonly Action: readonly string[] }[];
}

const MAIN = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));
const SETUPS = [
  { name: 'plain', flags: ['--no-versioning', '--repair'] },
  { name: 'versioned', flags: ['--metadata-only', '--repair'] },
];
/**
 * MinIO lets `s3:ListBucket` stand in for `s3:ListBucketVersions`, and `s3:DeleteObject` for `s3:DeleteObjectVersion`. The unit tests of the
 * probe cover these two. Without the permissions to read versioning and replication, Sexton finds out or says that it does not know.
 */
const NAMED_BY_DOCTOR = [
  's3:ListBucket',
  's3:ListBucketMultipartUploads',
  's3:GetLifecycleConfiguration',
  's3:GetObject',
  's3:PutObject',
  's3:DeleteObject',
  's3:AbortMultipartUpload',
];

if (spawnSync('minio', ['--version']).error !== undefined) {
  console.log('SKIPPED: the policy was NOT tested, because minio is not on the PATH');
  process.exit(0);
}
Object.assign(process.env, {
  AWS_ACCESS_KEY_ID: ROOT.accessKeyId,
  AWS_SECRET_ACCESS_KEY: ROOT.secretAccessKey,
  AWS_EC2_METADATA_DISABLED: 'true',
});
const directory = mkdtempSync(join(tmpdir(), 'sexton-policy-'));
const minio = await startMinio(directory);
try {
  await minio.ready();
  for (const { name, flags } of SETUPS) await check(name, flags);
} finally {
  await minio.stop();
  rmSync(directory, { recursive: true, force: true });
}

/** Of the two entries of the snapshot, only the newer one has a manifest. */
async function plantDanglingEntry(logs: ScratchBucket, stream: string): Promise<void> {
  const manifestOf = (day: string): string => `${stream}/date=${day}/host.manifest.json`;
  const entries = ['2025-01-01', '2026-01-01'].map((day) => ({
    manifest_path: manifestOf(day),
    time_lower_bound: `${day}T00:00:00Z`,
    time_upper_bound: `${day}T23:59:59Z`,
  }));
  await logs.put(manifestOf('2026-01-01'), JSON.stringify({ version: 'v1', files: [] }));
  await logs.put(
    `${stream}/.stream/.stream.json`,
    JSON.stringify({
      'created-at': '2020-01-01T00:00:00Z',
      retention: [{ description: '', action: 'delete', duration: '30d' }],
      snapshot: { manifest_list: entries },
    }),
  );
}

async function check(name: string, flags: readonly string[]): Promise<void> {
  const { endpoint } = minio;
  const logs = new ScratchBucket(name, endpoint, 'us-east-1');
  const backups = new ScratchBucket(`${name}-backups`, endpoint, 'us-east-1');
  await Promise.all([logs.create(), backups.create()]);
  if (name === 'versioned') await logs.enableVersioning();
  const metadata = JSON.stringify({ 'created-at': '2020-01-01T00:00:00Z' });
  await logs.put(
    '.parseable/.parseable.json',
    JSON.stringify({ deployment_id: '01ABC', server_mode: 'All' }),
  );
  for (const stream of ['web', 'other']) {
    await logs.put(`${stream}/.stream/.stream.json`, metadata);
    await logs.put(`${stream}/date=2026-01-01/hour=00/minute=00/a.data.parquet`, 'x');
  }
  await logs.leaveUpload('web/date=2026-01-01/unfinished');

  const address = `127.0.0.1:${await freePort()}`;
  const url = (path: string): string => `s3://${path}?endpoint=${endpoint}`;
  const places = ['--object-store', url(name), '--backup-to', url(`${backups.name}/sexton`)];
  const bare = { HOME: directory, AWS_EC2_METADATA_DISABLED: 'true' };
  const run = (args: readonly string[], identity = {}) =>
    runProcess(process.execPath, [MAIN, ...args], 90_000, {
      ...bare,
      SEXTON_ENDPOINTS: address,
      ...identity,
    });
  const policy = JSON.parse((await run(['permissions', ...places, ...flags])).stdout) as Policy;
  const identity = await identityWith(endpoint, policy);
  const sexton = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await run(args, identity);
    assert.equal(code, 0, `sexton ${args.join(' ')}:\n${stdout}${stderr}`);
    return stdout;
  };

  const readOnly = await run(['permissions', '--object-store', url(name), '--read-only']);
  const reader = await identityWith(endpoint, JSON.parse(readOnly.stdout) as Policy);
  const inspected = await run(['inspect', url(name)], reader);
  assert.match(
    inspected.stdout,
    /^web +LIVE +2 .*: 1 young file$[^]*^verdict +PARTIAL: no damage found/m,
    inspected.stdout + inspected.stderr,
  );
  assert.doesNotMatch(inspected.stdout, /^(old versions|unfinished uploads) +not counted/m);

  const serve = [
    ...`serve --cluster-id policy --member-id 1 --members 1=${address} --listen ${address} --http-listen 127.0.0.1:${await freePort()}`.split(
      ' ',
    ),
    ...'--sweep-after 10s --backup-every 1m --backup-keep 1'.split(' '),
    '--data-dir',
    join(directory, name),
    ...places,
  ];
  const node = startProcess(process.execPath, [MAIN, ...serve], undefined, { ...bare, ...identity });
  let log = '';
  for (const pipe of [node.child.stdout, node.child.stderr])
    pipe?.on('data', (text: string) => (log += text));
  const logged = (text: string) => until(`${text} in the log`, () => Promise.resolve(log.includes(text)));
  try {
    await logged('store.ready');
    assert.match(await sexton('doctor', '--object-store', url(name)), /passes the probe/);
    assert.match((await run(['audit'], identity)).stdout, /UNKNOWN_STREAM +web\//);
    await sexton('adopt', '--all', '--yes');
    assert.match(await sexton('stream', 'create', 'new'), /^prefix +new\/$/m);
    await sexton('stream', 'delete', 'web', '--grace-period', '0s', '--yes', '--wait=60s');
    const isEmpty = async () => Object.values(await logs.count('web/')).every((count) => count === 0);
    assert.ok(await isEmpty(), 'the purge has left something');
    assert.doesNotMatch(await sexton('purge', 'history', '-o', 'json'), /REPLICAS/);
    await logs.put('web/date=2026-01-01/late', 'x');
    await until('the sweep', isEmpty);
    assert.equal((await logs.count('other/')).versions, 2);
    await plantDanglingEntry(logs, 'other');
    const checked = await run(['check', 'other', '--settle-time', '0s'], identity);
    assert.match(checked.stdout, /DANGLING_ENTRY/);
    assert.match(checked.stdout, /complete +yes/);
    await run(['check', 'other', '--repair', '--yes'], identity);
    assert.equal((await logs.count('other/date=2025-01-01/')).versions, 1, 'the repair writes one object');
    await sexton('stream', 'hold', 'other', '--reason', 'policy');
    const client = new SextonClient({ endpoints: [address] });
    await client.storage.suspendRetention({ name: 'other' }).finally(() => client.close());
    assert.doesNotMatch((await run(['check', 'other'], identity)).stdout, /RETENTION_ON_HOLD/);
    for (let scans = 0; scans < 2; scans++) assert.match(await sexton('usage', '--scan'), /^other /m);
    assert.ok((await logs.count('.sexton/scan/')).versions > 0, 'the scan stores its results');
    const backup = url(`${backups.name}/sexton/by-hand`);
    await sexton('backup', 'save', backup);
    await sexton('backup', 'verify', backup);

    for (const action of NAMED_BY_DOCTOR) {
      const Statement = policy.Statement.map((each) => ({
        ...each,
        Action: each.Action.filter((other) => other !== action),
      }));
      const lacking = await identityWith(endpoint, {
        ...policy,
        Statement: Statement.filter(({ Action }) => Action.length > 0),
      });
      const { stdout } = await run(['doctor', '--object-store', url(name)], lacking);
      assert.match(stdout, new RegExp(`allow ${action} (to|and) `));
      if (action === 's3:PutObject')
        assert.match((await run(['backup', 'save', backup], lacking)).stderr, /allow s3:PutObject to/);
    }
    // Without the backups of recent changes, which are counted separately.
    const scheduled = () => log.match(/policy-\w+\.backup/g) ?? [];
    const isStored = async (nth: number) => (await backups.count(`sexton/${scheduled()[nth]}`)).versions > 0;
    await until('the second scheduled backup', () => Promise.resolve(scheduled().length > 1));
    await until('the removal of the first one', async () => !(await isStored(0)));
    assert.ok(await isStored(scheduled().length - 1), 'the newest backup stays');
    assert.doesNotMatch(log, /AccessDenied/);
    console.log(`passed: ${name} bucket, sexton permissions ${flags.join(' ')}`);
  } catch (error) {
    console.error(log.slice(-4_000));
    throw error;
  } finally {
    node.child.kill('SIGKILL');
    await node.ran;
  }
}
