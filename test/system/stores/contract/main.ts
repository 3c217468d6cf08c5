/** Runs the contract of `ObjectStore` on a MinIO that it starts itself. This is the step `s3-contract` of `.ci/release`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT, startMinio } from '../../policy/minio.js';

const CONTRACT = ['run', 't', '--', '--mode', 'slow', 'test/unit/service/objectstore/s3/store.slow.test.ts'];
/**
 * MinIO fails these tests. An object hides the folder of its name (`service/objectstore/s3/hidden-prefix.ts`), and a listing of folders
 * omits the one that contains `startAfter`, which a purge ignores anyway.
 */
const KNOWN_FAULTS = /^(?!.*S3, real.*(holds both an object and objects below it|starts after a key))/;

const directory = await mkdtemp(join(tmpdir(), 'sexton-contract-'));
const minio = await startMinio(directory);
try {
  await minio.ready();
  const env = {
    PATH: process.env['PATH'],
    HOME: directory,
    AWS_ACCESS_KEY_ID: ROOT.accessKeyId,
    AWS_SECRET_ACCESS_KEY: ROOT.secretAccessKey,
    AWS_EC2_METADATA_DISABLED: 'true',
    npm_config_update_notifier: 'false',
    SEXTON_TEST_S3_URL: `s3://any?endpoint=${minio.endpoint}`,
    SEXTON_TEST_S3_LACKS: 'conditions',
  };
  const tests = spawn('npm', [...CONTRACT, '-t', KNOWN_FAULTS.source], { env, stdio: 'inherit' });
  const [code] = (await once(tests, 'exit')) as [number | null];
  process.exitCode = code ?? 1;
} finally {
  await minio.stop();
  await rm(directory, { recursive: true, force: true });
}
