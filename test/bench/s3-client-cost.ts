/**
 * The processor time that one listing page and one batch delete cost the leader: the AWS SDK's client against the code in
 * `src/service/objectstore/s3`. Run `npx tsx test/bench/s3-client-cost.ts`. Both talk to the same server in another process.
 */
import { DeleteObjectsCommand, ListObjectsV2Command, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { resolveS3Config } from '../../src/service/objectstore/s3/config.js';
import { S3Store } from '../../src/service/objectstore/s3/store.js';
import { systemClock } from '../../src/shared/clock.js';
import { silentLogger } from '../../src/shared/logger.js';
import { TEST_CREDENTIALS } from '../support/s3-endpoint/endpoint.js';

const KEYS = 1_000;
const ROUNDS = 5;
const CALLS_PER_ROUND = 20;
const BUCKET = 'cost';

const server = spawn(
  process.execPath,
  ['--import', 'tsx', join(import.meta.dirname, '../support/s3-endpoint/main.ts'), '--bucket', BUCKET],
  { stdio: ['ignore', 'pipe', 'inherit'] },
);
const [line] = (await once(server.stdout, 'data')) as [Buffer];
const endpoint = line.toString().trim().replace('listening on ', '');
const sdk = new S3Client({
  endpoint,
  region: 'us-east-1',
  forcePathStyle: true,
  credentials: TEST_CREDENTIALS,
});
const store = new S3Store(
  {
    ...resolveS3Config({ bucket: BUCKET, endpoint, pathStyle: true }, {}),
    credentials: TEST_CREDENTIALS,
  },
  { clock: systemClock, logger: silentLogger },
);
const { signal } = new AbortController();
const keys = Array.from(
  { length: KEYS },
  (_, at) =>
    `traces/date=2026-01-01/hour=07/minute=12/ingestor-1.data.${String(at).padStart(6, '0')}.parquet`,
);

async function costMs(call: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  for (let at = 0; at < CALLS_PER_ROUND; at++) await call();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / CALLS_PER_ROUND;
}

const calls: Readonly<Record<string, () => Promise<unknown>>> = {
  'list 1,000 keys, SDK': () => sdk.send(new ListObjectsV2Command({ Bucket: BUCKET, Prefix: 'traces/' })),
  'list 1,000 keys, ours': () => store.listObjects({ prefix: 'traces/' }, { signal }),
  'delete 1,000 keys, SDK': () =>
    sdk.send(
      new DeleteObjectsCommand({
        Bucket: BUCKET,
        Delete: { Objects: keys.map((key) => ({ Key: `x${key}` })) },
      }),
    ),
  'delete 1,000 keys, ours': async () => {
    const prepared = await store.prepareDelete(
      keys.map((key) => ({ key: `x${key}` })),
      { signal },
    );
    await prepared.send({ signal });
  },
};

try {
  for (const key of keys) await sdk.send(new PutObjectCommand({ Bucket: BUCKET, Key: key, Body: 'PAR1' }));
  const costs = new Map<string, number[]>(Object.keys(calls).map((name) => [name, []]));
  for (let round = 0; round <= ROUNDS; round++) {
    for (const [name, call] of Object.entries(calls)) {
      const ms = await costMs(call);
      if (round > 0) costs.get(name)?.push(ms); // The first round warms up the compiler.
    }
  }
  for (const [name, found] of costs) {
    const median = found.sort((a, b) => a - b)[Math.floor(found.length / 2)] ?? NaN;
    process.stdout.write(`${name}: ${median.toFixed(1)} ms of processor time\n`);
  }
} finally {
  sdk.destroy();
  await store.close();
  server.kill();
}
