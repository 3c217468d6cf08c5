/** A client that creates five streams a second, and remembers what became of each. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SextonClient, SextonError } from '../../../src/client/index.js';

const PAUSE_MS = 200;

export class Writer implements AsyncDisposable {
  readonly acknowledged: string[] = [];
  /** Only since the first acknowledged write, because a new cluster does not exist before. */
  readonly failures: string[] = [];
  slowestMs = 0;
  readonly #connect: () => SextonClient;
  readonly #ended: Promise<void>;
  #isStopped = false;

  constructor(clusterDirectory: string, hosts: readonly string[]) {
    this.#connect = () =>
      new SextonClient({
        endpoints: hosts.map((host) => `${host}:7401`),
        tls: { caFile: join(clusterDirectory, 'ca.crt') },
        tokenFile: join(clusterDirectory, 'ingest.token'),
      });
    this.#ended = this.#write();
  }

  /** The acknowledged streams that the cluster does not have. */
  async lost(): Promise<readonly string[]> {
    const expected = new Set(this.acknowledged);
    const client = this.#connect();
    try {
      for await (const { name } of client.listStreams()) expected.delete(name);
      return [...expected];
    } finally {
      client.close();
    }
  }

  async #write(): Promise<void> {
    let client = this.#connect();
    for (let number = 1; !this.#isStopped; number++) {
      const name = `stream-${number}`;
      const startMs = performance.now();
      const hasBegun = this.acknowledged.length > 0;
      try {
        await client.createStream({ name });
        this.acknowledged.push(name);
        if (hasBegun) this.slowestMs = Math.max(this.slowestMs, performance.now() - startMs);
      } catch (error) {
        if (!(error instanceof SextonError)) throw error;
        if (hasBegun) this.failures.push(`${new Date().toISOString()} ${name}: ${error.message}`);
        // The manual says to restart such a client.
        if (error.reason === 'CLUSTER_REPLACED') {
          client.close();
          client = this.#connect();
        }
      }
      await sleep(PAUSE_MS);
    }
    client.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#ended;
  }
}
