/**
 * P12: metadata below a purged prefix that a writer reuses. The audit must agree with the sweeps: metadata of the dead
 * incarnation is residue, metadata of a new incarnation is a stream, and unclear metadata is a stream.
 */
import { describe, expect, it } from 'vitest';
import { inspectForAdoption } from '../../../src/audit/adoption.js';
import { SextonError } from '../../../src/shared/errors.js';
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

describe('metadata below a purged prefix', () => {
  it('is residue if it is older than the tombstone, with the data beside it', async () => {
    const world = purgedWorld();
    world.data('web');
    world.bucket.put('web/.stream/.ingestor.0a1b2c3d4e5f6a7.stream.json', CREATED(OLD_MS));
    const { findings } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'PURGED_PREFIX', prefix: 'web/', objects: 3 }]);
  });

  it('is a stream if it is newer, whatever older metadata lies beside it', async () => {
    const world = purgedWorld();
    world.data('web');
    world.bucket.put('web/.stream/.ingestor.0a1b2c3d4e5f6a7.stream.json', CREATED(OLD_MS));
    world.bucket.put('web/.stream/.stream.json', CREATED(NOW_MS + DAY_MS));
    const { findings } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'UNKNOWN_STREAM', prefix: 'web/' }]);
    expect(findings[0]?.note).toContain('created again without the catalog');
  });

  it.each([
    ['without a time', '{"version":"v7"}'],
    ['that is not JSON', 'PAR1'],
  ])('%s counts as a stream, with a note that it is unclear', async (_, body) => {
    const world = purgedWorld();
    world.bucket.put('web/.stream/.stream.json', body);
    const { findings } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'UNKNOWN_STREAM', prefix: 'web/' }]);
    expect(findings[0]?.note).toContain('it is unclear whether this is a new incarnation');
  });
});

describe('adoption as deleted', () => {
  it('accepts the dead incarnation and refuses the new one', async () => {
    const world = purgedWorld();
    world.data('web');
    world.bucket.put('web/.stream/.stream.json', CREATED(OLD_MS));
    const request = { prefix: 'web/', as: 'DELETED', minimumAgeMs: DAY_MS, force: false } as const;
    const inspect = () => inspectForAdoption(world.deps, request, new AbortController().signal);
    await expect(inspect()).resolves.toMatchObject({ objects: 3 });
    world.bucket.put('web/.stream/.stream.json', CREATED(NOW_MS + DAY_MS));
    await expect(inspect()).rejects.toSatisfy(
      (error) => error instanceof SextonError && error.reason === 'PREFIX_NOT_RESIDUE',
    );
  });
});
