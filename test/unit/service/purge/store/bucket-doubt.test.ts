import { expect, it } from 'vitest';
import { bucketTokens } from '../../../../../src/service/purge/store/bucket-tokens.js';
import { StoreWatch } from '../../../../../src/service/purge/store/store-watch.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { MemoryObjectStore, storeError } from '../../../../support/memory-object-store.js';
import { PurgeWorld } from '../purge-world.js';

const { signal } = new AbortController();
const NEW_CLUSTER = new StoreWatch({
  clock: systemClock,
  store: { getObject: () => Promise.resolve(undefined) },
  clusterId: 'ours',
  isJoining: false,
  boundId: () => undefined,
});

it.each([
  ['listObjects', 'DELETED'],
  ['delete', 'PURGING'],
])('a doubt about the bucket at the first %s keeps the stream %s until it ends', async (at, state) => {
  const world = new PurgeWorld({ pageKeys: 5 });
  world.stream('web', 20);
  const web = world.catalog.markDeleted('web', 1_000);
  world.onRequest = ({ kind }) => {
    if (kind === at) world.catalog.bucketDoubt = { isShown: true, message: 'another bucket' };
    return undefined;
  };
  world.lead();
  await world.clock.advance(20_000);
  expect(world.state(web)).toBe(state);
  expect(world.terms[0]?.purger.status()).toMatchObject({
    stopKind: 'storage',
    notReadyReason: 'storage: another bucket',
  });
  world.onRequest = () => undefined;
  world.catalog.bucketDoubt = undefined;
  await world.until(web, 'PURGED', 5_000);
  await world.assertClean();
});

it('a token tells a full store from one that does not answer', async () => {
  const store = new MemoryObjectStore({ clock: systemClock, latencyMs: 0 });
  const tokens = bucketTokens(store.as('member'), NEW_CLUSTER, signal);
  expect(await tokens.write('a-10')).toEqual({ isRetained: false });
  // This fake keeps small objects out of its listings.
  for (const key of store.small.keys()) store.put(key);
  expect([await tokens.has('a-10'), await tokens.has('a-1')]).toEqual([true, false]);
  const fault = { error: storeError('TRANSIENT') };
  store.onRequest = ({ kind }) => (kind === 'listObjects' ? undefined : fault);
  expect(await tokens.write('b')).toMatchObject({ refusal: fault.error.message });
  store.onRequest = () => fault;
  await expect(tokens.write('c')).rejects.toBe(fault.error);
});

it.each([
  ['takes no part', 'b1', false, 0],
  ['takes no part while it joins', undefined, true, 0],
  ['is compared until a new cluster has bound a bucket', undefined, false, 1],
])('a member without the marker %s', async (_, boundId, isJoining, written) => {
  const bucket = new MemoryObjectStore({ clock: systemClock, latencyMs: 0 });
  const store = bucket.as('member');
  const watch = new StoreWatch({
    clock: systemClock,
    store,
    clusterId: 'ours',
    isJoining,
    boundId: () => boundId,
  });
  const tokens = bucketTokens(store, watch, signal);
  const results = await Promise.allSettled([tokens.write('a-1'), tokens.has('b-1')]);
  expect(results.map(({ status }) => status)).toEqual(
    Array(2).fill(written === 0 ? 'rejected' : 'fulfilled'),
  );
  expect(bucket.small.size).toBe(written);
});

it('a denied token leads to one probe, which may find the encryption that the bucket demands', async () => {
  const store = new MemoryObjectStore({ clock: systemClock, latencyMs: 0 });
  const tokens = bucketTokens(store.as('member'), NEW_CLUSTER, signal);
  let [probes, probesNeeded] = [0, 0];
  store.onRequest = ({ kind }) => {
    if (kind === 'probe') probes++;
    const isDenied = kind !== 'probe' && kind !== 'listObjects' && probes < probesNeeded;
    return isDenied ? { error: storeError('ACCESS_DENIED') } : undefined;
  };
  const write = async () => [(await tokens.write('a')).refusal === undefined, probes];
  expect(await write()).toEqual([true, 0]);
  probesNeeded = 1;
  expect(await write()).toEqual([true, 1]);
  probesNeeded = Infinity;
  expect([await write(), await write()]).toEqual([
    [false, 2],
    [false, 2],
  ]);
});
