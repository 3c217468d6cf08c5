/** P15: a purge and the marker of Parseable's own delete. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { amend } from '../catalog/support/memory-catalog.js';
import { MINUTE_MS, once } from './new-incarnation-scene.js';
import { PurgeWorld } from './purge-world.js';

const MARKER = '.tombstones/web/.tombstone';

let world: PurgeWorld;
let web: StreamRecord;

const purgeOf = () => world.catalog.stream(web.incarnation)?.purge;
const warnings = () => world.logged.filter(({ level }) => level === 'warn' || level === 'error');

/** The query node gets its delete once the prefix is emptied, and confirms at once. */
async function confirmWithMarker(): Promise<void> {
  world.catalog.nodesVerdict = () => 'awaited';
  world.catalog.markDeleted('web');
  await world.clock.runUntil(() => purgeOf()?.emptied !== undefined);
  world.store.put(MARKER);
  world.catalog.nodesVerdict = () => 'forgotten';
}

beforeEach(() => {
  world = new PurgeWorld({ versioning: 'enabled' });
  web = world.stream('web', 3, 'web/');
  world.lead();
});
afterEach(() => world.assertClean());

it('ends without a warning soon after a healthy delete of a query node', async () => {
  await confirmWithMarker();
  await world.clock.advance(15_000);
  expect(world.state(web)).toBe('PURGING');
  world.store.remove(MARKER);
  await world.until(web, 'PURGED', 2_000);
  expect(warnings()).toEqual([]);
  expect(world.catalog.log.at(-1)).toMatchObject({ kind: 'markPurged', countsExact: true });
});

it('waits for a marker that stays, names the cure, and delays no other purge', async () => {
  await confirmWithMarker();
  await world.clock.advance(10 * MINUTE_MS);
  expect(purgeOf()?.phase).toBe('RETRYING');
  expect(purgeOf()?.lastError).toMatch(/"\.tombstones\/web\/\.tombstone" still exists.*restart it.*chown/);
  const other = world.stream('web2', 1, 'web2/');
  world.catalog.markDeleted('web2');
  await world.until(other, 'PURGED', 10_000);
  expect(world.store.keys('.tombstones/')).toEqual([MARKER]);
  world.store.remove(MARKER);
  await world.until(web, 'PURGED', MINUTE_MS);
});

it('does not take what a standalone node still deletes for a stream that was put back', async () => {
  world.catalog.sessionsDrained = () => false;
  world.catalog.markDeleted('web');
  await world.clock.advance(MINUTE_MS);
  const keys = world.store.keys('web/');
  world.store.put(MARKER);
  const deletedByNode = { objects: keys.length, bytes: 3 };
  world.catalog.must(amend('web', web.incarnation, { deletedByNode, nodeFinished: true }));
  world.catalog.sessionsDrained = () => true;
  await world.clock.advance(10 * MINUTE_MS);
  expect([purgeOf()?.phase, world.store.keys('web/')]).toEqual(['RETRYING', keys]);
  for (const key of [...keys, MARKER]) world.store.remove(key);
  await world.until(web, 'PURGED', MINUTE_MS);
});

it('sees a marker that appears during the attempt', async () => {
  once(
    world,
    ({ kind }) => kind === 'listUploads',
    () => world.store.put(MARKER),
  );
  world.catalog.markDeleted('web');
  await world.clock.advance(MINUTE_MS);
  expect(purgeOf()?.lastError).toContain(MARKER);
});

it.each(['.tombstones/web/', `${MARKER}.bak`, '.tombstones/acme/web/.tombstone'])(
  'does not wait for %s',
  async (key) => {
    world.store.put(key);
    world.catalog.markDeleted('web');
    await world.until(web, 'PURGED', 10_000);
    expect(warnings()).toEqual([]);
  },
);
