/** A versitygw on loopback with one bucket, whose objects are files in memory. */
import { existsSync, mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import type { LayoutObject } from '../../../src/addons/demo/parseable-layout.js';
import { OWNERSHIP_MARKER_KEY } from '../../../src/service/objectstore/reserved-keys.js';
import { startProcess } from '../../support/run-process.js';
import type { Context } from '../suite/bench.js';
import { DelayingProxy, type TimedRequest } from './delaying-proxy.js';
import { until } from './waiting.js';

export const BUCKET = 'bench';
export const REGION = 'us-east-1';
export const CREDENTIALS = { AWS_ACCESS_KEY_ID: 'benchkey', AWS_SECRET_ACCESS_KEY: 'benchsecret' };
const MEMORY_DIRECTORY = '/dev/shm';

export class PurgeStore {
  /** With the delay, if there is one. */
  readonly endpoint: string;
  readonly pid: number;
  /** See {@link DelayingProxy.requests}. Empty without a delay. */
  readonly delayed: TimedRequest[];
  readonly #bucket: string;
  readonly #accessLog: string;

  private constructor(
    endpoint: string,
    pid: number,
    bucket: string,
    accessLog: string,
    delayed: TimedRequest[],
  ) {
    this.delayed = delayed;
    this.endpoint = endpoint;
    this.pid = pid;
    this.#bucket = bucket;
    this.#accessLog = accessLog;
  }

  /** `delayMs` is added to every request. Ends with the benchmark. */
  static async start(context: Context, delayMs: number): Promise<PurgeStore> {
    const parent = existsSync(MEMORY_DIRECTORY) ? MEMORY_DIRECTORY : context.directory;
    const directory = await mkdtemp(join(parent, 'sexton-bench-'));
    context.cleanup.add(() => rm(directory, { recursive: true, force: true }));
    const bucket = join(directory, 'objects', BUCKET);
    const accessLog = join(directory, 'access.log');
    mkdirSync(bucket, { recursive: true });
    const [port = 0] = await freePorts('127.0.0.1', 1);
    const { child, ran } = startProcess(
      'versitygw',
      [
        ...[`--port=127.0.0.1:${port}`, '--keep-alive', '--quiet', `--access-log=${accessLog}`],
        // The files are written directly. Without an etag, Sexton would send no conditional deletes.
        ...['posix', '--default-etag="e"', dirname(bucket)],
      ],
      undefined,
      {
        ...process.env,
        ROOT_ACCESS_KEY: CREDENTIALS.AWS_ACCESS_KEY_ID,
        ROOT_SECRET_KEY: CREDENTIALS.AWS_SECRET_ACCESS_KEY,
      },
    );
    context.cleanup.add(() => {
      child.kill('SIGKILL');
      return ran;
    });
    const url = `http://127.0.0.1:${port}`;
    await until('versitygw answers', async () => (await fetch(url)).text(), 30_000);
    const proxy = delayMs === 0 ? undefined : await DelayingProxy.start(url, delayMs);
    context.cleanup.add(() => proxy?.stop());
    return new PurgeStore(proxy?.url ?? url, child.pid ?? 0, bucket, accessLog, proxy?.requests ?? []);
  }

  /** The value of `--object-store`. */
  get url(): string {
    return `s3://${BUCKET}?endpoint=${encodeURIComponent(this.endpoint)}&region=${REGION}&path-style=true`;
  }

  /** Returns the keys. */
  fill(objects: Iterable<LayoutObject>): string[] {
    return Array.from(objects, ({ key, body }) => {
      const file = join(this.#bucket, key);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, body);
      return key;
    });
  }

  has(key: string): boolean {
    return existsSync(join(this.#bucket, key));
  }

  /** Removes everything but Sexton's own folder. */
  async clear(): Promise<void> {
    for (const name of readdirSync(this.#bucket))
      if (!name.startsWith('.')) await rm(join(this.#bucket, name), { recursive: true });
  }

  /** For a new cluster. */
  async removeOwnerMarker(): Promise<void> {
    await rm(join(this.#bucket, OWNERSHIP_MARKER_KEY), { force: true });
  }

  /** The number of requests that the server has answered since the last call. */
  takeRequestCount(): number {
    const log = readFileSync(this.#accessLog);
    truncateSync(this.#accessLog);
    let lines = 0;
    for (let at = log.indexOf('\n'); at >= 0; at = log.indexOf('\n', at + 1)) lines++;
    return lines;
  }
}
