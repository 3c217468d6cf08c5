/** A complete stream below a purged prefix is never residue, and neither is a stream whose metadata may be in a database. */
import { describe, expect, it } from 'vitest';
import { inspectForAdoption } from '../../../../src/service/audit/adoption.js';
import { NOW_MS, OLD_MS } from './bucket.js';
import { DAY_MS, World } from './world.js';

const CREATED = (timeMs: number): string =>
  JSON.stringify({ version: 'v7', 'created-at': new Date(timeMs).toISOString() });

/** `web/` was purged; whatever the test puts there came later. */
function purgedWorld(): World {
  const world = new World();
  world.create('web', 'web/');
  world.purge(world.remove('web'));
  return world;
}

function adoptAsDeleted(world: World, force: boolean, prefix = 'web/') {
  const request = { prefix, as: 'DELETED', minimumAgeMs: DAY_MS, force } as const;
  return inspectForAdoption(world.deps, request, new AbortController().signal);
}

const REFUSED = { reason: 'PREFIX_NOT_RESIDUE' };

describe('metadata below a purged prefix', () => {
  it('is a new stream if it is newer than the tombstone, whatever older metadata lies beside it', async () => {
    const world = purgedWorld();
    world.data('web');
    world.bucket.put('web/.stream/.ingestor.0a1b2c3d4e5f6a7.stream.json', CREATED(OLD_MS));
    world.bucket.put('web/.stream/.stream.json', CREATED(NOW_MS + DAY_MS));
    const { findings } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'UNKNOWN_STREAM', prefix: 'web/', adoptable: true }]);
    expect(findings[0]?.note).toContain('created again without the catalog');
    await expect(adoptAsDeleted(world, false)).rejects.toMatchObject(REFUSED);
  });

  it.each([
    ['is older than the tombstone', CREATED(OLD_MS)],
    ['has no time', '{"version":"v7"}'],
    ['is not JSON', 'PAR1'],
  ])('is left to a person if it %s', async (_, body) => {
    const world = purgedWorld();
    world.data('web');
    world.bucket.put('web/.stream/.stream.json', body);
    const { findings } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'UNKNOWN_STREAM', adoptable: false, leftover: false }]);
    expect(findings[0]?.note).toContain("sexton adopt 'web' --prefix 'web/'");
    await expect(adoptAsDeleted(world, false)).rejects.toMatchObject(REFUSED);
    await expect(adoptAsDeleted(world, true)).resolves.toMatchObject({ objects: 3 });
  });

  it('is no residue below a default prefix either', async () => {
    const world = new World();
    const { prefix } = world.create('web');
    world.purge(world.remove('web'));
    world.bucket.put(`${prefix}.stream/.stream.json`, CREATED(OLD_MS));
    expect((await world.audit()).said).toEqual([`UNKNOWN_STREAM ${prefix}`]);
    await expect(adoptAsDeleted(world, false, prefix)).rejects.toMatchObject(REFUSED);
  });
});

describe("Parseable's files without a stream.json", () => {
  it.each([
    ['has no deployment file', (world: World) => world.bucket.remove('.parseable/.parseable.json')],
    [
      'is paired with a database',
      (world: World) => world.bucket.put('.parseable/postgres-metastore-id', '1'),
    ],
  ])('are a stream if the bucket %s', async (_, moveMetadata) => {
    const world = purgedWorld();
    for (const name of ['api', 'web']) world.data(name);
    expect((await world.audit()).said).toEqual(['PURGED_PREFIX web/', 'RESIDUE api/']);
    moveMetadata(world);
    const stream = { kind: 'UNKNOWN_STREAM', adoptable: true, leftover: false };
    expect((await world.audit()).findings).toMatchObject([stream, stream]);
    for (const prefix of ['api/', 'web/']) {
      await expect(adoptAsDeleted(world, false, prefix)).rejects.toMatchObject(REFUSED);
      await expect(adoptAsDeleted(world, true, prefix)).resolves.toMatchObject({ objects: 2 });
    }
  });
});
