/** P13 for audits and adoptions: the data of others, and the streams that a restored catalog has lost. */
import { describe, expect, it } from 'vitest';
import { inspectForAdoption } from '../../../../src/service/audit/adoption.js';
import type { AuditCatalog } from '../../../../src/service/audit/catalog-port.js';
import { DAY_MS, World } from './world.js';

function adopt(
  world: World,
  prefix: string,
  as: 'ACTIVE' | 'DELETED',
  force = false,
  catalog = world.deps.catalog,
) {
  const request = { prefix, as, minimumAgeMs: DAY_MS, force };
  return inspectForAdoption({ ...world.deps, catalog }, request, new AbortController().signal);
}

const REFUSED = { reason: 'PREFIX_NOT_RESIDUE' };

describe('adoption', () => {
  it.each([
    'acme/.parseable.json',
    'acme/web/.stream/.stream.json',
    'acme/logs-20261221T041500Z.backup',
    'acme/.users/alice.json',
  ])('refuses a folder with %s, in any state and by force', async (key) => {
    const world = new World();
    world.data('acme');
    world.bucket.put(key, '{}');
    await expect(adopt(world, 'acme/', 'ACTIVE')).rejects.toMatchObject(REFUSED);
    await expect(adopt(world, 'acme/', 'DELETED', true)).rejects.toMatchObject(REFUSED);
  });

  it('accepts a complete stream with a stray dot folder as ACTIVE', async () => {
    const world = new World();
    world.live('web');
    world.bucket.put('web/.tmp/a', '{}');
    await expect(adopt(world, 'web/', 'ACTIVE')).resolves.toMatchObject({ objects: 6 });
  });
});

describe('after a restore', () => {
  const restored = ({ deps: { catalog } }: World): AuditCatalog => ({
    ...catalog,
    lookUp: async (prefix, signal) => ({
      ...(await catalog.lookUp(prefix, signal)),
      revision: 2_000,
      lostRevisions: [{ after: 100, upTo: 1_000 }],
    }),
  });

  it('takes objects from after a delete for a sign of a lost undelete', async () => {
    const world = new World(undefined, { parseable: false });
    world.create('web', 'web/');
    const { deleteTimeMs } = world.remove('web');
    world.bucket.put('web/new.log', 5, deleteTimeMs! + 60_000);
    const { findings } = await world.audit({}, {}, { catalog: restored(world) });
    expect(findings).toMatchObject([
      { kind: 'LATE_OBJECTS', note: expect.stringContaining('may have lost an undelete') as string },
    ]);
  });

  it.each([
    ['late/123/', '', 'late', false],
    ['acme/late/123/', 'acme', 'late', false],
    ['web/', '', 'web', true],
  ])(
    '%s is reported as a stream and is no residue, but only a record lets `adopt --all` take it',
    async (prefix, tenant, name, adoptable) => {
      const world = new World(undefined, { parseable: false });
      world.create('web', 'web/');
      world.purge(world.remove('web'));
      world.bucket.put(`${prefix}logs/minute-01.log`, 5);
      const catalog = restored(world);
      const { findings } = await world.audit({}, {}, { catalog });
      expect(findings).toMatchObject([
        { kind: 'UNKNOWN_STREAM', prefix, tenant, name, adoptable, objects: 1 },
      ]);
      expect(findings[0]?.note).toContain('lost some of its history');
      await expect(adopt(world, prefix, 'DELETED', false, catalog)).rejects.toMatchObject(REFUSED);
      await expect(adopt(world, prefix, 'DELETED', true, catalog)).resolves.toMatchObject({ objects: 1 });
      await expect(adopt(world, prefix, 'ACTIVE', false, catalog)).resolves.toMatchObject({ objects: 1 });
    },
  );
});
