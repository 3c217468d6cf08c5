import { expect, it } from 'vitest';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { PurgeWorld } from '../purge-world.js';

it.each([
  ['before the first delete', 0],
  ['after the proof', 1],
])('blocks a purge with the remedy of a store that refuses its prefix %s', async (_when, accepted) => {
  const world = new PurgeWorld();
  world.store.onSend = () => undefined; // The oracle knows only the stores that it hands out itself.
  const stream = world.stream('app', 3);
  const refusal = new ObjectStoreError('UNSUPPORTED', 'MountPoint', 'a mount', { remedy: 'unmount it' });
  let calls = 0;
  const store = Object.assign(world.store.as('leader'), {
    assertPurgeable: () => (calls++ < accepted ? Promise.resolve() : Promise.reject(refusal)),
  });
  world.catalog.markDraining('app');
  world.lead({}, { store });
  await world.untilPhase(stream, 'BLOCKED', 60_000);
  expect(world.catalog.stream(stream.incarnation)?.purge.lastError).toMatch(/^unmount it; /);
  expect(world.store.leftBelow(stream.prefix).length > 0).toBe(accepted === 0);
});
