/** A Sexton cluster and a bucket in this process, for purges of a chosen size. */
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import type { SextonClient } from '../../../src/client/index.js';
import { parseableObjects } from '../../../src/addons/demo/parseable-layout.js';
import type { Context } from '../suite/bench.js';
import { type SextonOptions, SextonSystem } from './sexton-system.js';
import { until } from './waiting.js';

const BUCKET = 'bench';
const REGION = 'us-east-1';
const FIRST_OBJECT_MS = Date.UTC(2026, 0, 1);
const PURGE_TIMEOUT_MS = 3_600_000;
/** The shortest grace period adds no wait to the figures. */
export const GRACE_PERIOD_MS = 1;

export class PurgeStage {
  readonly system: SextonSystem;
  readonly endpoint: S3Endpoint;
  #streams = 0;

  private constructor(system: SextonSystem, endpoint: S3Endpoint) {
    this.system = system;
    this.endpoint = endpoint;
  }

  /** `requestLatencyMs`: the time that the store adds to every request. */
  static async start(
    context: Context,
    requestLatencyMs = 0,
    options: Pick<SextonOptions, 'build' | 'members'> = {},
  ): Promise<PurgeStage> {
    const endpoint = await S3Endpoint.start(
      requestLatencyMs === 0 ? {} : { onRequest: () => ({ kind: 'delay', delayMs: requestLatencyMs }) },
    );
    context.cleanup.add(() => endpoint.stop());
    endpoint.createBucket(BUCKET);
    const system = await SextonSystem.start(context, {
      ...options,
      objectStore: `${endpoint.storeUrl(BUCKET)}&region=${REGION}&path-style=true`,
      env: { ...process.env, ...endpoint.environment },
    });
    return new PurgeStage(system, endpoint);
  }

  /** Creates a stream with so many objects, and returns its name. */
  async prepare(objects: number): Promise<string> {
    const name = `purged-${this.#streams++}`;
    await this.system.client.createStream({ name, prefix: `${name}/` });
    const bucket = this.endpoint.buckets.get(BUCKET);
    const data = Buffer.from('PAR1');
    for (const { key, body } of parseableObjects(name, objects, FIRST_OBJECT_MS)) {
      // The purge reads the metadata of a stream, which therefore needs its own etag.
      if (key.includes('/.stream/')) bucket?.put(key, Buffer.from(body));
      else bucket?.put(key, data, '"e"');
    }
    return name;
  }

  /** Resolves when the stream is PURGED. */
  async purge(name: string): Promise<void> {
    await purge(this.system.client, name);
    // The endpoint remembers every delete request.
    this.endpoint.deletes.length = 0;
  }
}

/** Deletes the stream, and resolves when it is PURGED. */
export async function purge(client: SextonClient, name: string): Promise<void> {
  await client.deleteStream({ name, gracePeriodMs: GRACE_PERIOD_MS });
  await until(
    `${name} is purged`,
    async () => ((await client.getStream({ name })).stream.state === 'PURGED' ? true : undefined),
    PURGE_TIMEOUT_MS,
  );
}
