/** The audit reports streams that the catalog has and Parseable does not have. */
import { describe, expect, it } from 'vitest';
import type { AuditDeps } from '../../../../src/service/audit/audit.js';
import type { Finding } from '../../../../src/service/audit/findings.js';
import { prefixOfParseableStream } from '../../../../src/service/bucket-layout/parseable/prefix.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { Bucket, NOW_MS } from './bucket.js';
import { clock, DAY_MS, NODE_A, STREAM_JSON, World } from './world.js';

describe('streams of the catalog that Parseable does not have', () => {
  const LATER: Partial<AuditDeps> = { clock: { ...clock, wallMs: () => NOW_MS + 2 * DAY_MS } };
  const missing = async (
    world: World,
    fields: Parameters<World['audit']>[0] = {},
  ): Promise<readonly Finding[]> =>
    (await world.audit(fields, {}, LATER)).findings.filter(({ kind }) => kind === 'MISSING_METADATA');

  it('are reported with the rest of their objects, not as residue and not as adoptable', async () => {
    const world = new World();
    for (const [tenant, name] of [
      ['', 'payments'],
      ['', 'gone'],
      ['acme', 'Größe'],
    ] as const)
      world.create(name, prefixOfParseableStream(tenant, name), tenant);
    world.data('payments');
    const { findings, summary } = await world.audit({}, {}, LATER);
    const alike = { kind: 'MISSING_METADATA', adoptable: false, leftover: false };
    const byPrefix = findings.toSorted((a, b) => (a.prefix < b.prefix ? -1 : 1));
    expect(byPrefix).toMatchObject([
      { ...alike, prefix: 'acme/Gr%C3%B6%C3%9Fe/', tenant: 'acme', name: 'Größe', objects: 0 },
      { ...alike, prefix: 'gone/', name: 'gone', objects: 0 },
      {
        ...alike,
        prefix: 'payments/',
        name: 'payments',
        objects: 2,
        bytes: 110,
        stream: { state: 'ACTIVE' },
      },
    ]);
    expect(byPrefix[1]?.note).toMatch(/or never created there.*delete the stream there/);
    expect(byPrefix[2]?.note).toMatch(/data is left.*a delete would destroy/);
    expect(summary).toMatchObject({ complete: true, findingCount: 3, leftoverObjects: 0 });
    expect(await missing(world, { prefix: 'pay' })).toHaveLength(1);
  });

  it('are not reported too early, because they may not have been created in Parseable yet', async () => {
    const world = new World();
    world.create('web', 'web/');
    expect((await world.audit()).findings).toEqual([]);
    expect(await missing(world, { minimumAgeMs: 2 * DAY_MS })).toHaveLength(1);
    expect(await missing(world, { minimumAgeMs: 2 * DAY_MS + 1 })).toEqual([]);
  });

  it.each<[string, (world: World) => void]>([
    [
      'complete',
      (world) => {
        world.create('web', 'web/');
        world.live('web');
      },
    ],
    [
      'of the old layout',
      (world) => {
        world.create('web', 'web/');
        world.bucket.put('web/.stream.json');
      },
    ],
    [
      'known to an ingest node only',
      (world) => {
        world.create('web', 'web/');
        world.bucket.put(`web/.stream/.ingestor.${NODE_A}.stream.json`, STREAM_JSON);
      },
    ],
    ['deleted in the catalog', (world) => (world.create('web', 'web/'), world.remove('web'))],
    ['of another writer, by its default prefix', (world) => world.create('web')],
    ['of another writer, by its own prefix', (world) => world.create('web', 'logs/web/')],
  ])('do not include one that is %s', async (_, plant) => {
    const world = new World();
    plant(world);
    expect(await missing(world)).toEqual([]);
  });

  it('are not searched if no Parseable deployment uses the bucket', async () => {
    const world = new World(new Bucket(), { parseable: false });
    world.create('web', 'web/');
    expect(await missing(world)).toEqual([]);
  });

  it('do not include one that was deleted, or created in Parseable, during the audit', async () => {
    for (const meanwhile of [
      (world: World) => void world.remove('web'),
      (world: World) => world.bucket.put('web/.stream/.stream.json', STREAM_JSON, NOW_MS),
    ]) {
      const world = new World();
      world.create('web', 'web/');
      let looks = 0;
      world.bucket.onRequest = ({ prefix }) => {
        if (prefix === 'web/.stream.json' && looks++ === 0) meanwhile(world);
      };
      expect(await missing(world)).toEqual([]);
      expect(looks).toBeGreaterThan(0);
    }
  });

  it('make the audit incomplete when their listing fails', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.bucket.onRequest = ({ prefix }) => {
      if (prefix === 'web/.stream/') throw new ObjectStoreError('ACCESS_DENIED', 'AccessDenied', 'injected');
    };
    const { findings, summary } = await world.audit({}, {}, LATER);
    expect(findings).toEqual([]);
    expect(summary).toMatchObject({ complete: false });
  });

  it('are read from the catalog page by page', async () => {
    const world = new World();
    for (let nth = 0; nth < 1_001; nth++) world.create(`s${nth}`, `s${nth}/`);
    expect(await missing(world)).toHaveLength(1_001);
  });
});
