/** One MinIO for the whole run. Each deployment has a bucket in it. */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { Background } from '../program.js';
import { untilTrue } from '../waiting.js';
import { BRIDGE_ADDRESS } from './network.js';

const ADDRESS = `${BRIDGE_ADDRESS}:9000`;
/** In the run's own tmpfs. Parseable lists every stream's folder for many calls, which is too slow on a busy disk. */
const DATA_DIRECTORY = '/run/minio';
const READY_WITHIN_MS = 180_000;

export const STORE = {
  endpoint: `http://${ADDRESS}`,
  region: 'us-east-1',
  credentials: { accessKeyId: 'sexton-test', secretAccessKey: 'sexton-test-secret' },
} as const;

/** Copies MinIO's files of a bucket, which would otherwise end with the run. */
export function keepBucket(name: string, directory: string): Promise<void> {
  return cp(join(DATA_DIRECTORY, name), join(directory, 'bucket'), { recursive: true });
}

export async function startStore(directory: string): Promise<Background> {
  const env = {
    ...process.env,
    MINIO_ROOT_USER: STORE.credentials.accessKeyId,
    MINIO_ROOT_PASSWORD: STORE.credentials.secretAccessKey,
    MINIO_UPDATE: 'off',
    MINIO_CALLHOME_ENABLE: 'off',
    MINIO_BROWSER: 'off',
    MINIO_SCANNER_SPEED: 'slowest',
    // This spends memory to save CPU time.
    GOGC: '400',
  };
  const args = ['server', DATA_DIRECTORY, '--address', ADDRESS];
  const minio = new Background('minio', args, env, join(directory, 'minio.log'));
  minio.start();
  let seen = '';
  const isReady = async (): Promise<boolean> => {
    if (!minio.isRunning) throw new Error(`MinIO has ended; see ${minio.logFile}`);
    seen = await fetch(`${STORE.endpoint}/minio/health/cluster`).then(({ status }) => String(status), String);
    return seen === '200';
  };
  await untilTrue('MinIO is ready', READY_WITHIN_MS, isReady, () => seen);
  return minio;
}
