/**
 * Deletions that Parseable itself has in progress: the audit reports them, and such a stream cannot be adopted as
 * ACTIVE.
 */
import { describe, expect, it } from 'vitest';
import { inspectForAdoption } from '../../../../src/service/audit/adoption.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { DAY_MS, World } from './world.js';

const GROESSE = 'Gr%C3%B6%C3%9Fe';

/** The prefix of the stream, and the marker of its deletion. */
const MARKED: readonly (readonly [string, string])[] = [
  ['web', '.tombstones/web/.tombstone'],
  ['acme/web', '.tombstones/acme/web/.tombstone'],
  [GROESSE, `.tombstones/${GROESSE}/.tombstone`],
  [GROESSE, '.tombstones/Größe/.tombstone'],
  ['Größe', '.tombstones/Größe/.tombstone'],
];
const OTHERS = [
  '.tombstones/web/',
  '.tombstones/web/.tombstone.bak',
  '.tombstones/web2/.tombstone',
  '.tombstones/other/web/.tombstone',
  '.tombstones/a/b/web/.tombstone',
];

function markedWorld(stream: string, marker: string): World {
  const world = new World();
  if (stream.startsWith('acme/')) world.bucket.put('acme/.parseable.json', '{"version":"v8"}');
  world.live(stream);
  world.bucket.put(marker);
  return world;
}

const inspect = (world: World, prefix: string, as: 'ACTIVE' | 'DELETED') => {
  const request = { prefix, as, minimumAgeMs: DAY_MS, force: false };
  return inspectForAdoption(world.deps, request, new AbortController().signal);
};

describe("Parseable's own deletion in progress", () => {
  it.each(MARKED)('of %s is recognised by %s', async (stream, marker) => {
    const world = markedWorld(stream, marker);
    const prefix = `${stream}/`;
    const { findings } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'UNKNOWN_STREAM', prefix, adoptable: false, leftover: false }]);
    expect(findings[0]?.note).toContain(JSON.stringify(marker));
    await expect(inspect(world, prefix, 'ACTIVE')).rejects.toSatisfy(
      (error) =>
        error instanceof SextonError &&
        error.reason === 'PREFIX_NOT_RESIDUE' &&
        error.message.includes(marker),
    );
    // Once it has ended, the next incarnation is like any other.
    world.bucket.remove(marker);
    expect((await world.audit()).findings).toMatchObject([{ prefix, adoptable: true, note: undefined }]);
    await expect(inspect(world, prefix, 'ACTIVE')).resolves.toMatchObject({ objects: 5 });
  });

  it.each(OTHERS)('is not shown by any other key: %s', async (marker) => {
    const world = markedWorld('web', marker);
    expect((await world.audit()).findings).toMatchObject([
      { prefix: 'web/', adoptable: true, note: undefined },
    ]);
    await expect(inspect(world, 'web/', 'ACTIVE')).resolves.toMatchObject({ objects: 5 });
  });

  it('is noted for the rest of the stream, which can still be adopted as DELETED', async () => {
    const world = new World();
    world.data('web');
    world.bucket.put('.tombstones/web/.tombstone');
    const { findings } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'RESIDUE', prefix: 'web/', adoptable: true }]);
    expect(findings[0]?.note).toContain('.tombstones/web/.tombstone');
    await expect(inspect(world, 'web/', 'DELETED')).resolves.toMatchObject({ objects: 2 });
  });

  it('is noted for a stream that only the catalog still has', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.data('web');
    world.bucket.put('.tombstones/web/.tombstone');
    const { findings } = await world.audit({ minimumAgeMs: 0 });
    expect(findings).toMatchObject([{ kind: 'MISSING_METADATA', prefix: 'web/' }]);
    expect(findings[0]?.note).toContain('.tombstones/web/.tombstone');
  });

  it('is read first, and without that listing there is no audit', async () => {
    const world = markedWorld('web', '.tombstones/web/.tombstone');
    world.bucket.onRequest = ({ prefix }) => {
      if (prefix === '.tombstones/') throw new ObjectStoreError('ACCESS_DENIED', 'AccessDenied', 'injected');
    };
    await expect(world.audit()).rejects.toMatchObject({ reason: 'STORAGE_NOT_READY' });
    await expect(inspect(world, 'web/', 'ACTIVE')).rejects.toMatchObject({ reason: 'STORAGE_NOT_READY' });
  });
});
