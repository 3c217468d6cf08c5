/** How a purge lists a stream of many pages: in several ranges at once, and completely whatever the store makes of it. */
import { describe, expect, it } from 'vitest';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import type { ObjectStore } from '../../../../../src/service/objectstore/object-store.js';
import type { StoreRequest } from '../../../../support/memory-bucket.js';
import { storeError } from '../../../../support/memory-object-store.js';
import { PurgeWorld, type WorldOptions } from '../purge-world.js';

/** Names that a careless division would lose: unusual characters, empty segments, keys beside folders of the same name. */
const NAMES = [
  'a',
  '%',
  '%2F',
  '+',
  ' ',
  '~',
  'é',
  '\uffff',
  '\u{10000}',
  '.stream0',
  'date=2026-01-15',
  '=',
];

/** 20 folders with 30 objects each, and odd keys at every level. */
const KEYS = [
  ...new Set(
    Array.from({ length: 20 }, (_, date) =>
      Array.from({ length: 30 }, (_, hour) => `date=2026-01-${date + 10}/hour=${hour + 10}/x.parquet`),
    ).flat(),
  ),
  ...new Set(
    NAMES.flatMap((name) =>
      ['', 'date=2026-01-15/', 'date=2026-01-15/hour=17/', `${name}/`, `${name}//`].map(
        (folder) => folder + name,
      ),
    ),
  ),
];
const OBJECTS = 2 + KEYS.length;

function fill(world: PurgeWorld, prefix?: string): StreamRecord {
  const stream = world.stream('app', 0, prefix);
  for (const key of KEYS) world.store.put(stream.prefix + key);
  world.catalog.markDraining('app');
  return stream;
}

const isOfRange = (request: StoreRequest): boolean =>
  'startAfter' in request && request.startAfter !== undefined && request.delimiter === undefined;
const isOfFolders = (request: StoreRequest): boolean =>
  'delimiter' in request && request.delimiter !== undefined;

function rangesOf(world: PurgeWorld): number {
  return world.store.requests.filter(({ request }) => isOfRange(request)).length;
}

async function expectPurged(world: PurgeWorld, stream: StreamRecord, objects = OBJECTS): Promise<void> {
  await world.until(stream, 'PURGED', 600_000);
  expect(world.store.leftBelow(stream.prefix)).toEqual([]);
  expect(world.catalog.stream(stream.incarnation)?.purge).toMatchObject({
    objectsDeleted: objects,
    attempts: 0,
  });
  await world.assertClean();
}

describe('a stream of many folders', () => {
  it.each(['never', 'enabled'] as const)(
    'is listed in ranges: every key is found, and counted once (versioning %s)',
    async (versioning) => {
      const world = new PurgeWorld({ pageKeys: 10, versioning });
      const stream = fill(world);
      world.lead();
      await expectPurged(world, stream);
      expect(rangesOf(world)).toBeGreaterThan(20);
      // The first pass finds everything. One listing of each kind then shows that nothing is left.
      const wholes = world.store.requests.filter(
        ({ request }) =>
          request.kind.startsWith('list') &&
          'page' in request &&
          request.prefix === stream.prefix &&
          request.page === undefined &&
          !isOfRange(request) &&
          !isOfFolders(request),
      );
      expect(wholes).toHaveLength(5);
    },
  );

  it('is purged in a fraction of the time that its pages would take one after the other', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 100 });
    const stream = fill(world);
    world.lead();
    await world.clock.advance(1_000);
    const startedMs = world.clock.monotonicMs();
    await world.until(stream, 'PURGED');
    expect(world.clock.monotonicMs() - startedMs).toBeLessThan(((OBJECTS / 10) * 100) / 3);
    await world.assertClean();
  });

  it('is listed by at most half as many requests as the purge may have, and listings never outrun deletes', async () => {
    const world = new PurgeWorld({ pageKeys: 10 });
    const stream = fill(world);
    // 20 s for each delete request.
    world.store.deleteSlowness = 4_000;
    const limit = 8;
    let listings = 0;
    let most = 0;
    const store = world.store.as('leader-1');
    const listObjects: ObjectStore['listObjects'] = async (options, call) => {
      most = Math.max(most, ++listings);
      try {
        return await store.listObjects(options, call);
      } finally {
        listings--;
      }
    };
    world.lead({ requestConcurrencyMax: limit }, { store: { ...store, listObjects } });
    await world.clock.advance(10_000);
    // The pages that are being deleted, the ones that are ready, and a few requests that named folders.
    expect(world.store.requestsOf('listObjects').length).toBeLessThanOrEqual(2 * limit + 4);
    await expectPurged(world, stream);
    expect(most).toBe(Math.ceil((limit + 1) / 2));
  });

  it('is listed page after page if only one request is allowed', async () => {
    const world = new PurgeWorld({ pageKeys: 10 });
    const stream = fill(world);
    world.lead({ requestConcurrencyMax: 1 });
    await expectPurged(world, stream);
    expect(rangesOf(world)).toBe(0);
  });

  it('is purged completely although folders appear while it is listed', async () => {
    const world = new PurgeWorld({ pageKeys: 10 });
    const stream = fill(world);
    const late = ['date=2026-01-09/', 'date=2026-01-20x/', 'date=2026-02-01/', ''];
    let writes = 0;
    world.onRequest = (request) => {
      if (!isOfFolders(request) && !isOfRange(request)) return undefined;
      const folder = late[writes++];
      if (folder !== undefined) world.store.put(`${stream.prefix}${folder}late`);
      return undefined;
    };
    world.lead();
    await expectPurged(world, stream, OBJECTS + late.length);
  });

  it('P6: is listed more slowly under SlowDown, and the attempt does not fail', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 20 });
    const stream = fill(world);
    world.onRequest = ({ kind }) =>
      kind === 'listObjects' && world.store.inFlight > 4
        ? { error: storeError('THROTTLED', 'SlowDown') }
        : undefined;
    const { purger } = world.lead();
    await expectPurged(world, stream);
    expect(purger.status().throttledTotal).toBeGreaterThan(0);
  });

  it('is left alone at once by a deposed leader, and its successor purges the rest', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 50 });
    const stream = fill(world);
    const { leader, purger } = world.lead();
    await world.clock.runUntil(() => rangesOf(world) > 10);
    const sent = world.store.requests.length;
    leader.depose();
    await world.clock.run(purger.done);
    await world.clock.advance(60_000);
    expect(world.store.requests).toHaveLength(sent);
    expect(world.store.inFlight).toBe(0);
    world.lead();
    await world.until(stream, 'PURGED', 60_000);
    expect(world.store.leftBelow(stream.prefix)).toEqual([]);
    await world.assertClean();
  });

  it('that fails in one range ends the attempt, and the next attempt purges it', async () => {
    const world = new PurgeWorld({ pageKeys: 10 });
    const stream = fill(world);
    let isDown = true;
    world.onRequest = (request) =>
      isDown && isOfRange(request) ? { error: storeError('TRANSIENT') } : undefined;
    world.lead();
    await world.untilPhase(stream, 'RETRYING');
    isDown = false;
    await world.until(stream, 'PURGED', 60_000);
    expect(world.store.leftBelow(stream.prefix)).toEqual([]);
    await world.assertClean();
  });
});

describe('a store that cannot list ranges is purged completely, and each object is counted once', () => {
  const oddities: readonly [string, (world: PurgeWorld) => void][] = [
    ['it lists in an order of its own', ({ store }) => (store.unsorted = true)],
    ['it ignores the delimiter', ({ store }) => (store.ignoresDelimiter = true)],
    ['it ignores where a listing is to begin', ({ store }) => (store.ignoresStartAfter = true)],
    ['it names only some folders', ({ store }) => (store.foldersCut = 3)],
    ['it begins listings with an empty page', ({ store }) => (store.emptyPages = true)],
    [
      'it refuses to name folders',
      (world) => {
        world.onRequest = (request) =>
          isOfFolders(request) ? { error: storeError('UNSUPPORTED') } : undefined;
      },
    ],
  ];
  const stores: readonly WorldOptions[] = [
    { pageKeys: 10 },
    { pageKeys: 3 },
    { pageKeys: 10, versioning: 'enabled' },
  ];

  it.each(oddities.flatMap(([what, make]) => stores.map((options) => [what, options, make] as const)))(
    '%s: %j',
    async (_what, options, make) => {
      const world = new PurgeWorld(options);
      const stream = fill(world, 'app/');
      make(world);
      world.lead();
      await expectPurged(world, stream);
    },
  );
});
