/** One MinIO for the whole run. Each deployment has a bucket in it. */
import { join } from 'node:path';
import { Background } from '../program.js';
import { untilTrue } from '../waiting.js';
import { BRIDGE_ADDRESS } from './network.js';

const ADDRESS = `${BRIDGE_ADDRESS}:9000`;
const READY_WITHIN_MS = 180_000;

export const STORE = {
  endpoint: `http://${ADDRESS}`,
  region: 'us-east-1',
  credentials: { accessKeyId: 'sexton-test', secretAccessKey: 'sexton-test-secret' },
} as const;

export async function startStore(directory: string): Promise<Background> {
  const env = {
    ...process.env,
    MINIO_ROOT_USER: STORE.credentials.accessKeyId,
    MINIO_ROOT_PASSWORD: STORE.credentials.secretAccessKey,
    MINIO_UPDATE: 'off',
    MINIO_CALLHOME_ENABLE: 'off',
    MINIO_BROWSER: 'off',
    MINIO_SCANNER_SPEED: 'slowest',
  };
  const args = ['server', join(directory, 'minio'), '--address', ADDRESS];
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
