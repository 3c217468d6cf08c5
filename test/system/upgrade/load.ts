/** Clients that never stop during an upgrade, with the library's own retries. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SextonClient } from '../../../src/client/index.js';

const WRITERS = 2;
/** Between two calls of one writer or reader: the test is about upgrades, not about throughput. */
const PAUSE_MS = 50;

export class Load {
  readonly acknowledged: string[] = [];
  readonly failures: unknown[] = [];
  readonly #client: SextonClient;
  readonly #loops: readonly Promise<void>[];
  #isOver = false;

  constructor(client: SextonClient) {
    this.#client = client;
    const writers = Array.from({ length: WRITERS }, (_, writer) =>
      this.#repeat(async (at) => {
        const { name } = await client.createStream({ name: `w${writer}-${at}` });
        this.acknowledged.push(name);
      }),
    );
    const reader = this.#repeat(async () => {
      const name = this.acknowledged.at(-1);
      if (name !== undefined) await client.getStream({ name });
    });
    // Both versions then apply the commands of a whole lifecycle, and compare their digests.
    const deleter = this.#repeat(async (at) => {
      const { name } = await client.createStream({ name: `deleted-${at}` });
      await client.deleteStream({ name, gracePeriodMs: 60_000 });
      await client.undeleteStream({ name });
      await client.deleteStream({ name, gracePeriodMs: 0 });
    });
    this.#loops = [...writers, reader, deleter];
  }

  async #repeat(call: (at: number) => Promise<void>): Promise<void> {
    for (let at = 0; !this.#isOver; at++) {
      await call(at).catch((error: unknown) => this.failures.push(error));
      await sleep(PAUSE_MS);
    }
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
    this.#client.close();
  }
}
