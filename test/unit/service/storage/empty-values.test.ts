import { Level } from 'level';
import { expect, it, onTestFinished } from 'vitest';
import { listingKey, purgeQueueKey, sweepQueueKey } from '../../../../src/service/catalog/keys.js';
import { NO_VALUE } from '../../../../src/service/catalog/record-codec.js';
import { catalogKey, generationRange } from '../../../../src/service/storage/keys.js';
import { openLevelStore } from '../../../../src/service/storage/level-store.js';
import { temporaryDirectory } from './temporary-directory.js';

it('gives LevelDB no empty value for the keys of indexes, and every read returns an empty one', async () => {
  const directory = await temporaryDirectory();
  onTestFinished(() => directory.remove());
  const keys = [listingKey('', 'web', 1), purgeQueueKey(1, 1), sweepQueueKey(1, 1)].map((key) =>
    catalogKey(1, key),
  );
  const store = await openLevelStore({ directory: directory.path, create: true });
  await store.batch(
    keys.map((key) => ({ kind: 'put', key, value: NO_VALUE })),
    { sync: false },
  );
  const read = [...keys.map((key) => store.getSync(key)), ...(await store.getMany(keys))];
  for await (const [, value] of store.iterate(generationRange(1))) read.push(value);
  await store.close();
  expect(read.map((value) => value?.length)).toEqual(new Array(9).fill(0));

  const database = new Level(directory.path);
  const stored = await database.values().all();
  await database.close();
  expect(stored).toEqual(['none', 'none', 'none']);
});
