import { expect, it, onTestFinished, vi } from 'vitest';
import { LoopTurns } from '../../../../../src/service/objectstore/pacing/loop-turns.js';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import { s3Config } from '../s3-subject.js';

it.each([
  { keys: 10, turns: 0 },
  { keys: 1_000, turns: 3 },
])('waits for $turns turns of the event loop to list and delete $keys keys', async ({ keys, turns }) => {
  const endpoint = await S3Endpoint.start();
  const bucket = endpoint.createBucket('logs');
  for (let nth = 0; nth < keys; nth++) bucket.put(`web/${nth}`, Buffer.from('x'));
  const areWritesWaiting = vi.fn(() => false);
  const config = s3Config(endpoint.storeUrl('logs'), endpoint.environment);
  const store = new S3Store(config, { clock: systemClock, logger: silentLogger, areWritesWaiting });
  const take = vi.spyOn(LoopTurns.prototype, 'take');
  onTestFinished(async () => {
    take.mockRestore();
    await store.close();
    await endpoint.stop();
  });

  const call = { signal: new AbortController().signal };
  const { items } = await store.listObjects({ prefix: 'web/' }, call);
  const prepared = await store.prepareDelete(
    items.map(({ key }) => ({ key })),
    call,
  );
  await prepared.send(call);

  expect(bucket.keys()).toEqual([]);
  expect(take).toHaveBeenCalledTimes(turns);
  expect(areWritesWaiting.mock.calls.length > 0).toBe(turns > 0);
});
