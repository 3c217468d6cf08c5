/**
 * The regular scan of a real node beside its audits, over an S3 endpoint in another process. It runs at a tenth of the objects
 * first, so that memory that grows with the bucket shows. Ends with 1 if a scan miscounts or finds damage.
 *
 *   npm run bench -- scan                                            100,000 objects in 100 streams
 *   BENCH_OBJECTS=1000000 BENCH_STREAMS=1000 npm run bench -- scan
 *
 * The timed scans have no limit of requests, like the audits. The writes are measured beside a scan at the default rate.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SextonClient } from '../../../src/client/index.js';
import { LocalCluster } from '../../../src/addons/demo/local-cluster.js';
import { peakMiBDuring } from '../suite/processes.js';
import { say } from '../suite/say.js';
import { quantile } from '../suite/statistics.js';
import { IMAGE_FLAGS } from '../systems/image-flags.js';
import type { BucketAddress } from './bucket/main.js';

const OBJECTS = Number(process.env['BENCH_OBJECTS'] ?? 100_000);
const STREAMS = Number(process.env['BENCH_STREAMS'] ?? 100);
const WRITE_MS = 1_000 * Number(process.env['BENCH_WRITE_SECONDS'] ?? 10);
const WRITES_IN_FLIGHT = 8;
const SCAN_MS_MAX = 600_000;

interface LogLine {
  readonly event?: string;
  readonly time: string | number;
  readonly [field: string]: unknown;
}

class Bench {
  readonly #bucket: BucketAddress;
  readonly #cluster: LocalCluster;
  readonly #env: NodeJS.ProcessEnv;
  readonly #client: SextonClient;
  #writes = 0;

  constructor(bucket: BucketAddress, cluster: LocalCluster, env: NodeJS.ProcessEnv) {
    this.#bucket = bucket;
    this.#cluster = cluster;
    this.#env = env;
    this.#client = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: 120_000 });
  }

  async measureScans(): Promise<void> {
    const { names, objects, manifests } = this.#bucket;
    say(`${objects} objects in ${names.length} streams, with ${manifests} manifests`);
    await this.#restart('off', 0);
    const creates = names.map((name) => ({ kind: 'create' as const, name, prefix: `${name}/` }));
    for await (const result of this.#client.mutateStreams(creates)) if (!result.ok) throw result.error;
    const plainMs = await this.#audit(false);
    const countingMs = await this.#audit(true);
    await this.#restart('5s', 0);
    const times: number[] = [];
    for (const number of [1, 2]) {
      const finished = this.#logged('scan.finished', number);
      const peakMiB = await peakMiBDuring([this.#cluster.member(1).pid!], async () => {
        await finished;
      });
      const line = await finished;
      const { time, objectsListed, damagedStreams, requestsMade, manifestsRead } = line;
      const tookMs =
        new Date(time).getTime() - new Date((await this.#logged('scan.begun', number)).time).getTime();
      times.push(tookMs);
      say(
        `scan ${number}: ${seconds(tookMs)}, ${String(requestsMade)} requests, ${String(manifestsRead)} manifests read, ` +
          `peak RSS ${peakMiB?.toFixed(0) ?? '?'} MiB; ${(tookMs / countingMs).toFixed(2)} times the counting audit, ` +
          `${(tookMs / plainMs).toFixed(1)} times the plain one`,
      );
      if (objectsListed !== objects || damagedStreams !== 0)
        throw new Error(`a wrong scan: ${JSON.stringify(line)}`);
    }
    say(`manifests, as the first scan less the second: ${seconds((times[0] ?? 0) - (times[1] ?? 0))}`);
  }

  async measureWrites(): Promise<void> {
    await this.#restart('off', 50);
    await this.#p99OfWrites(WRITE_MS / 2);
    const quietMs = await this.#p99OfWrites(WRITE_MS);
    const begun = (await this.#lines('scan.begun')).length;
    await this.#restart('1s', 50);
    await this.#p99OfWrites(WRITE_MS / 2);
    if ((await this.#lines('scan.begun')).length === begun) throw new Error('no scan runs beside the writes');
    const busyMs = await this.#p99OfWrites(WRITE_MS);
    say(
      `p99 of writes, ${WRITES_IN_FLIGHT} in flight: ${quietMs.toFixed(1)} ms without a scan, ` +
        `${busyMs.toFixed(1)} ms during one: ${(busyMs / quietMs).toFixed(2)} times`,
    );
  }

  close(): void {
    this.#client.close();
  }

  async #restart(every: string, requestsPerSecond: number): Promise<void> {
    this.#env['SEXTON_SCAN_EVERY'] = every;
    this.#env['SEXTON_SCAN_REQUESTS_PER_SECOND'] = String(requestsPerSecond);
    await this.#cluster.stop();
    this.#cluster.start();
    await this.#client.leaderStatus();
  }

  async #audit(includeUsage: boolean): Promise<number> {
    const startMs = performance.now();
    for await (const item of this.#client.auditStorage({ includeUsage }))
      if (item.kind === 'summary' && !item.complete) throw new Error('an audit is incomplete');
    const tookMs = performance.now() - startMs;
    say(
      `${includeUsage ? 'audit that counts every object' : 'plain audit, which lists no data'}: ${seconds(tookMs)}`,
    );
    return tookMs;
  }

  async #p99OfWrites(forMs: number): Promise<number> {
    const endMs = performance.now() + forMs;
    const times: number[] = [];
    const write = async (): Promise<void> => {
      while (performance.now() < endMs) {
        const startMs = performance.now();
        await this.#client.createStream({ name: `write-${this.#writes++}` });
        times.push(performance.now() - startMs);
      }
    };
    await Promise.all(Array.from({ length: WRITES_IN_FLIGHT }, write));
    return quantile(times, 0.99);
  }

  async #lines(event: string): Promise<LogLine[]> {
    const lines = (await readFile(this.#cluster.member(1).options.logFile, 'utf8')).split('\n').slice(0, -1);
    return lines.filter((line) => line.includes(`"${event}"`)).map((line) => JSON.parse(line) as LogLine);
  }

  async #logged(event: string, number: number): Promise<LogLine> {
    for (const endMs = performance.now() + SCAN_MS_MAX; performance.now() < endMs;) {
      const [failure] = await this.#lines('scan.failed');
      if (failure !== undefined) throw new Error(`a scan failed: ${JSON.stringify(failure)}`);
      const line = (await this.#lines(event)).find((each) => each['number'] === number);
      if (line !== undefined) return line;
      await sleep(200);
    }
    throw new Error(`scan ${number} did not log ${event} in time`);
  }
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

async function withBench(objects: number, measure: (bench: Bench) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'sexton-bench-'));
  const server = fork(join(import.meta.dirname, 'bucket/main.ts'), [STREAMS, objects / STREAMS].map(String));
  let cluster: LocalCluster | undefined;
  let bench: Bench | undefined;
  try {
    const [bucket] = (await once(server, 'message')) as [BucketAddress];
    const env = { ...process.env, ...bucket.environment };
    cluster = await LocalCluster.create({
      clusterId: 'bench',
      directory,
      members: 1,
      basePort: 0,
      objectStore: bucket.url,
      serveArguments: [],
      program: join(import.meta.dirname, '../../../dist/cli/main.js'),
      nodeArguments: IMAGE_FLAGS,
      env,
    });
    bench = new Bench(bucket, cluster, env);
    await measure(bench);
  } finally {
    bench?.close();
    await cluster?.kill();
    server.kill();
    await rm(directory, { recursive: true, force: true });
  }
}

await withBench(OBJECTS / 10, (bench) => bench.measureScans());
await withBench(OBJECTS, async (bench) => {
  await bench.measureScans();
  await bench.measureWrites();
});
