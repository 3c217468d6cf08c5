import { expect, it } from 'vitest';
import { paced } from '../../../../src/service/backup/paced.js';
import { CHUNK_TARGET_BYTES } from '../../../../src/service/storage/snapshot/chunk.js';
import { VirtualClock } from '../../../support/clocks.js';

/** Resolves to the times at which pieces of these sizes were produced. */
async function timesOf(sizes: number[]): Promise<number[]> {
  const clock = new VirtualClock();
  const times: number[] = [];
  async function* content() {
    for (const size of sizes) {
      times.push(clock.monotonicMs());
      yield await Promise.resolve(new Uint8Array(size));
    }
  }
  const passed: number[] = [];
  const read = async () => {
    for await (const { length } of paced(content(), clock, new AbortController().signal)) passed.push(length);
  };
  await clock.run(read());
  expect(passed).toEqual(sizes);
  return times;
}

it('leaves time for writes after each full chunk', async () => {
  const times = await timesOf(Array.from({ length: 4 }, () => CHUNK_TARGET_BYTES - 100));
  expect(new Set(times).size).toBe(4);
});

it('does not delay the backup of a small catalog', async () => {
  expect(new Set(await timesOf([16, 200, 30_000, 20, 50])).size).toBe(1);
});
