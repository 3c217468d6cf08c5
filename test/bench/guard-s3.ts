/**
 * The rate of `guardS3` against that of the plain client, for small objects, a large one and a burst. Run `npx tsx test/bench/guard-s3.ts [ROUNDS]`
 * after `npm run build`. Both clients talk to the same S3 server in another process, and take turns. The session is on a real member.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { guardS3, SextonClient } from '../../src/client/index.js';
import { LocalCluster } from '../../src/addons/demo/local-cluster.js';
import { TEST_CREDENTIALS } from '../support/s3-endpoint/endpoint.js';
import { median } from './suite/statistics.js';

const ROUNDS = Number(process.argv[2] ?? 9);
const SMALL_OBJECTS = 1_000;
const SMALL_AT_ONCE = 8;
const BURST_OBJECTS = 200;
const SMALL_BODY = randomBytes(1_024);
const LARGE_BODY = randomBytes(100_000_000);
const Bucket = 'bench';

/** The guarded client is made anew for each object, as an ingest node with many streams would do it. */
type Load = (clientOf: () => S3Client, prefix: string) => Promise<unknown>;

const small: Load = (clientOf, prefix) => {
  const put = async (_: unknown, worker: number): Promise<void> => {
    for (let at = worker; at < SMALL_OBJECTS; at += SMALL_AT_ONCE)
      await clientOf().send(new PutObjectCommand({ Bucket, Key: `${prefix}${at}`, Body: SMALL_BODY }));
  };
  return Promise.all(Array.from({ length: SMALL_AT_ONCE }, put));
};

const burst: Load = (clientOf, prefix) =>
  Promise.all(
    Array.from({ length: BURST_OBJECTS }, (_, at) =>
      clientOf().send(new PutObjectCommand({ Bucket, Key: `${prefix}${at}`, Body: SMALL_BODY })),
    ),
  );

const large: Load = (clientOf, prefix) =>
  new Upload({ client: clientOf(), params: { Bucket, Key: `${prefix}large`, Body: LARGE_BODY } }).done();

async function elapsedMs(run: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await run();
  return performance.now() - startMs;
}

async function compare(
  title: string,
  plain: () => Promise<unknown>,
  guarded: () => Promise<unknown>,
): Promise<void> {
  await plain();
  await guarded();
  const plainMs: number[] = [];
  const guardedMs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    if (round % 2 === 0) plainMs.push(await elapsedMs(plain));
    guardedMs.push(await elapsedMs(guarded));
    if (round % 2 === 1) plainMs.push(await elapsedMs(plain));
  }
  const ratios = plainMs.map((ms, round) => ms / guardedMs[round]!);
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  const times = `plain ${median(plainMs).toFixed(0)} ms, guarded ${median(guardedMs).toFixed(0)} ms`;
  process.stdout.write(`${title}: ${times}, ratio of the rates ${median(ratios).toFixed(2)} (${range})\n`);
}

const directory = await mkdtemp(join(tmpdir(), 'sexton-bench-'));
const cluster = await LocalCluster.create({
  clusterId: 'bench',
  directory,
  members: 1,
  basePort: 0,
  objectStore: `local:${await mkdtemp(join(directory, 'bucket-'))}`,
  serveArguments: [],
  program: join(import.meta.dirname, '../../dist/cli/main.js'),
  env: process.env,
});
const client = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: 60_000 });
const servers: ChildProcess[] = [];

async function startStore(delayMs: number): Promise<S3Client> {
  const main = join(import.meta.dirname, '../support/s3-endpoint/main.ts');
  const args = ['--import', 'tsx', main, '--bucket', Bucket, `--delay-ms=${delayMs}`];
  const server = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'], env: {} });
  servers.push(server);
  const [line] = (await once(server.stdout, 'data')) as [Buffer];
  return new S3Client({
    endpoint: line.toString().trim().replace('listening on ', ''),
    region: 'us-east-1',
    forcePathStyle: true,
    credentials: TEST_CREDENTIALS,
    requestHandler: { httpAgent: { maxSockets: BURST_OBJECTS } },
  });
}

try {
  cluster.start();
  const [near, distant] = [await startStore(0), await startStore(100)];
  const stream = await client.createStream({ name: 'web' });
  const session = await client.openIngestSession({ nodeId: 'bench' });
  const loads = [
    [`${SMALL_OBJECTS} objects of 1 KiB, ${SMALL_AT_ONCE} at once`, small, near],
    ['one object of 100 MB', large, near],
    [`${BURST_OBJECTS} objects of 1 KiB at once, 100 ms away`, burst, distant],
  ] as const;
  for (const [title, load, s3] of loads)
    await compare(
      title,
      () => load(() => s3, stream.prefix),
      () => load(() => guardS3(session, stream, s3), stream.prefix),
    );
  await session.close();
} finally {
  client.close();
  for (const server of servers) server.kill();
  await cluster.stop();
  await rm(directory, { recursive: true });
}
