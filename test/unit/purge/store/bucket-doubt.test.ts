import { expect, it } from 'vitest';
import { bucketTokens } from '../../../../src/purge/store/bucket-tokens.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { MemoryObjectStore, storeError } from '../../../support/memory-object-store.js';
import { PurgeWorld } from '../purge-world.js';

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
  const tokens = bucketTokens(store.as('member'), new AbortController().signal);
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
