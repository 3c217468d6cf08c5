/**
 * A real node scans streams with a manifest of 58 MiB each, while a check on request reads some of them too. Ends with 1 if
 * the node and its parser together reach 768 MiB. It also reports the longest pause of the node's event loop. Needs Linux.
 *
 *   npm run bench -- scan-memory                      24 streams in three tenants
 *   BENCH_STREAMS=240 npm run bench -- scan-memory
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SextonClient } from '../../../src/client/index.js';
import { LocalCluster } from '../../../src/addons/demo/local-cluster.js';
import { say } from '../suite/say.js';
import { IMAGE_FLAGS } from '../systems/image-flags.js';
import type { WideBucket } from './bucket/main.js';

const STREAMS = Number(process.env['BENCH_STREAMS'] ?? 24);
const CHECKED_STREAMS = 4;
const MEMORY_MIB_MAX = 768;

/** Empty if the process has ended. */
function procFile(pid: number | string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}

/** The kernel's high-water mark, which no sampling can miss. */
function peakMiB(pid: number | string): number {
  return Number(/^VmHWM:\s+(\d+)/m.exec(procFile(pid, 'status'))?.[1] ?? 0) / 1024;
}

async function checkSome(client: SextonClient, { streams }: WideBucket): Promise<void> {
  const named = streams.slice(-CHECKED_STREAMS).map(({ tenant, name }) => ({ tenant, name }));
  for await (const item of client.storage.check({ streams: named }))
    if (item.kind === 'summary' && !item.complete) throw new Error('the check is incomplete');
}

async function measure(
  client: SextonClient,
  bucket: WideBucket,
  pid: number,
  pausesFile: string,
): Promise<boolean> {
  for (const stream of bucket.streams) await client.createStream(stream);
  const beforeMiB = peakMiB(pid);
  const startMs = Date.now();
  let parserMiB = 0;
  const scan = async () => {
    const number = await client.storage.startScan();
    for (;;) {
      await sleep(200);
      const children = procFile(pid, `task/${pid}/children`)
        .split(' ')
        .filter((child) => child !== '');
      parserMiB = Math.max(
        parserMiB,
        children.reduce((sum, child) => sum + peakMiB(child), 0),
      );
      const { scans, totals } = await client.storage.listUsagePage({ pageSize: 1 });
      if (scans.failureCount > 0) throw new Error(`the scan failed: ${scans.lastFailure}`);
      if ((scans.last?.number ?? 0) >= number) return totals;
    }
  };
  const [totals] = await Promise.all([scan(), checkSome(client, bucket)]);
  if (totals?.streamCount !== STREAMS || totals.damagedStreams !== 0 || parserMiB === 0)
    throw new Error(`a wrong scan, or no parser was seen: ${JSON.stringify(totals)}`);
  const nodeMiB = peakMiB(pid);
  const pauses = readFileSync(pausesFile, 'utf8')
    .split('\n')
    .map((line) => line.split(' ').map(Number))
    .filter(([endMs = 0]) => endMs >= startMs);
  const pauseMs = pauses.reduce((longest, [, ms = 0]) => Math.max(longest, ms), 0);
  const busyMs = pauses.reduce((longest, [, ms = 0, cpuMs = 0]) => Math.max(longest, Math.min(ms, cpuMs)), 0);
  say(
    `${STREAMS} streams with a manifest of ${(bucket.manifestBytes / 2 ** 20).toFixed(0)} MiB: ${((Date.now() - startMs) / 1_000).toFixed(0)} s`,
  );
  say(
    `highest memory: node ${nodeMiB.toFixed(0)} MiB (${beforeMiB.toFixed(0)} before), parser ${parserMiB.toFixed(0)} MiB, ` +
      `together ${(nodeMiB + parserMiB).toFixed(0)} MiB; the limit is ${MEMORY_MIB_MAX}`,
  );
  say(
    `longest pause of the event loop: ${pauseMs.toFixed(0)} ms (at most ${busyMs.toFixed(0)} ms of work, in all threads)`,
  );
  return nodeMiB + parserMiB < MEMORY_MIB_MAX;
}

const directory = await mkdtemp(join(tmpdir(), 'sexton-bench-'));
const server = fork(join(import.meta.dirname, 'bucket/main.ts'), [String(STREAMS)]);
let cluster: LocalCluster | undefined;
let client: SextonClient | undefined;
try {
  const [bucket] = (await once(server, 'message')) as [WideBucket];
  const pausesFile = join(directory, 'pauses.txt');
  await writeFile(pausesFile, '');
  cluster = await LocalCluster.create({
    clusterId: 'bench',
    directory,
    members: 1,
    basePort: 0,
    objectStore: bucket.url,
    serveArguments: [],
    program: join(import.meta.dirname, '../../../dist/cli/main.js'),
    nodeArguments: IMAGE_FLAGS,
    env: {
      ...process.env,
      ...bucket.environment,
      BENCH_PAUSES_FILE: pausesFile,
      NODE_OPTIONS: `--import=${new URL('pauses.js', import.meta.url).href}`,
    },
  });
  cluster.start();
  client = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: 120_000 });
  await client.leaderStatus();
  if (!(await measure(client, bucket, cluster.member(1).pid ?? 0, pausesFile))) process.exitCode = 1;
} finally {
  client?.close();
  await cluster?.kill();
  server.kill();
  await rm(directory, { recursive: true, force: true });
}
