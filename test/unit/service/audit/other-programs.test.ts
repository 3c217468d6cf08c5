/** Residue needs a proof. Folders of other programs look like incarnations or like log data, and are never residue. */
import { describe, expect, it } from 'vitest';
import { inspectForAdoption } from '../../../../src/service/audit/adoption.js';
import type { AuditCatalog } from '../../../../src/service/audit/catalog-port.js';
import { DAY_MS, World } from './world.js';

/** The folder that somebody might adopt, and its keys. */
const FOLDERS = [
  ['web/2025/', ['01/17/access.log.gz', 'invoice.pdf']],
  ['events/7/', ['00000000000000000042.log', 'overview', '.schema']],
  ['acme/events/12/', ['segment-1.bin']],
  ['sales/', ['date=2025-01-17/part-00000.snappy.parquet', 'date=2025-01-17/manifest.json']],
  ['clicks/2025/', ['date=2025-01-17/export.manifest.json']],
  ['AWSLogs/123456789012/', ['CloudTrail/eu-west-1/2025/01/17/123456789012_CloudTrail.json.gz']],
] as const;

const LOST_UP_TO = 10 ** 12;
const CATALOGS = {
  'a catalog that has passed their numbers': { revision: LOST_UP_TO, lostRevisions: [] },
  'a restored catalog': {
    revision: LOST_UP_TO + 9,
    areWritersWaiting: true,
    lostRevisions: [{ after: 3, upTo: LOST_UP_TO }],
  },
};

describe.each(Object.entries(CATALOGS))('with %s', (_, state) => {
  it.each([true, false])(
    'folders of other programs are not offered, and not adopted as deleted (Parseable: %s)',
    async (parseable) => {
      const world = new World(undefined, { parseable });
      world.node.raiseFeatureLevel();
      // Each name is known, and has receipts for other incarnations.
      for (const [tenant, name] of [
        ['', 'web'],
        ['', 'clicks'],
        ['', 'AWSLogs'],
        ['acme', 'events'],
        ['', 'events'],
      ] as const) {
        world.create(name, undefined, tenant);
        world.purge(world.remove(name, tenant), { forget: true });
        world.create(name, undefined, tenant);
      }
      for (const [prefix, keys] of FOLDERS) for (const key of keys) world.bucket.put(prefix + key);
      world.bucket.putUpload('sales/date=2025-01-18/manifest.json');
      const real = world.deps.catalog;
      const catalog: AuditCatalog = {
        ...real,
        lookUp: async (prefix, signal) => ({ ...(await real.lookUp(prefix, signal)), ...state }),
      };

      const { findings, summary } = await world.audit({}, {}, { catalog });
      expect(summary).toMatchObject({ complete: true, leftoverObjects: 0 });
      expect(findings.length).toBeGreaterThan(0);
      expect(findings.filter(({ leftover, adoptable }) => leftover || adoptable)).toEqual([]);
      for (const [prefix] of FOLDERS) {
        const request = { prefix, as: 'DELETED', minimumAgeMs: DAY_MS, force: false } as const;
        const adoption = inspectForAdoption(
          { ...world.deps, catalog },
          request,
          new AbortController().signal,
        );
        await expect(adoption, prefix).rejects.toMatchObject({ reason: 'PREFIX_NOT_RESIDUE' });
      }
    },
  );
});

it("Parseable's files in a numbered folder prove nothing about the other objects there", async () => {
  const world = new World();
  world.create('web', undefined);
  world.create('other');
  world.create('third');
  world.data('web/2');
  world.bucket.put('web/2/invoice.pdf');
  const { findings } = await world.audit();
  expect(findings.filter(({ leftover }) => leftover)).toMatchObject([
    { prefix: 'web/2/', objects: 2, adoptable: false },
  ]);
  const request = { prefix: 'web/2/', as: 'DELETED', minimumAgeMs: DAY_MS, force: false } as const;
  await expect(inspectForAdoption(world.deps, request, new AbortController().signal)).rejects.toThrow(
    'invoice.pdf',
  );
});

it('offers only the newest of the folders that a name got after the backup', async () => {
  const world = new World();
  world.create('known', undefined);
  for (const folder of ['fresh/9', 'fresh/10', 'known/12']) world.data(folder);
  const real = world.deps.catalog;
  const catalog: AuditCatalog = {
    ...real,
    lookUp: async (prefix, signal) => ({
      ...(await real.lookUp(prefix, signal)),
      ...CATALOGS['a restored catalog'],
    }),
  };
  const { findings } = await world.audit({}, {}, { catalog });
  expect(Object.fromEntries(findings.map((each) => [each.prefix, each]))).toMatchObject({
    'fresh/9/': { adoptable: false, note: expect.stringContaining('fresh/10/ has a higher number') },
    'fresh/10/': { adoptable: true },
    'known/12/': { adoptable: false, note: expect.stringContaining('delete it again') },
  });
});
