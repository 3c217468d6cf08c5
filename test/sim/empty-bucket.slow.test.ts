/**
 * All nodes restart while the volume of the bucket is not mounted. Every listing of the empty bucket in its place would
 * prove a purge complete. Only the bucket id in the catalog prevents that (P9).
 */
import { describe, expect, it } from 'vitest';
import type { StreamRecord } from '../../src/service/catalog/types.js';
import type { SextonNode } from '../../src/service/node/node.js';
import { caseSeeds } from '../support/suite/random-cases.js';
import type { SimulatedBucket } from './object-store.js';
import { ALL, CALL, create, deleteWithoutGrace, Trio } from './trio.js';

const OBJECTS = 100;
/** Enough time to mark a bucket and to purge a stream. */
const SETTLE_MS = 30_000;

function restartAll(trio: Trio, bucket: SimulatedBucket): void {
  for (const machine of trio.machines) machine.crash('process');
  trio.bucket = bucket;
  for (const machine of trio.machines) machine.start();
}

async function settledStream(trio: Trio): Promise<StreamRecord> {
  await trio.loop.advance(SETTLE_MS);
  const [leader] = await trio.led();
  const { streams } = await trio.answer(
    (leader.node as SextonNode).streams.listStreams(
      { ...ALL, states: ['ACTIVE', 'DELETED', 'PURGING', 'PURGED'] },
      'linearizable',
      CALL,
    ),
  );
  expect(streams).toHaveLength(1);
  return streams[0] as StreamRecord;
}

describe.each(caseSeeds(3))('an empty bucket at the start (seed %i)', (seed) => {
  it('raises an alarm, and no stream is PURGED until the real bucket is back', async () => {
    await Trio.play(seed, async (trio) => {
      const { bucket, emptyBucket } = trio;
      const [first] = await trio.led();
      await trio.propose(first, create('web'));
      const { prefix } = await settledStream(trio);
      for (let at = 0; at < OBJECTS; at++) bucket.seed(`${prefix}${at}.parquet`, Uint8Array.of(at));

      restartAll(trio, emptyBucket);
      const [leader] = await trio.led();
      await trio.propose(leader, deleteWithoutGrace('web'));
      expect((await settledStream(trio)).state).toBe('DELETED');
      const view = await trio.answer((leader.node as SextonNode).cluster.leaderView());
      expect(view?.alarms.map(({ message }) => message)).toContainEqual(
        expect.stringContaining('--bucket-replaces'),
      );
      expect(emptyBucket.keys()).toEqual([]);
      expect(bucket.countUnder(prefix)).toBe(OBJECTS);

      restartAll(trio, bucket);
      expect((await settledStream(trio)).state).toBe('PURGED');
      expect(bucket.countUnder(prefix)).toBe(0);
    });
  });
});
