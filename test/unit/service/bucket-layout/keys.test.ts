/**
 * The rules of the layout, key by key, and random buckets: the audit finds all planted residue and reports nothing
 * else.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { madeMs } from '../../../../src/service/audit/contents.js';
import { RESIDUE_KINDS } from '../../../../src/service/audit/findings.js';
import { nameOfPrefix, ownerByLooks, WRITER_LAYOUT } from '../../../../src/service/bucket-layout/layouts.js';
import { cases } from '../../../support/suite/random-cases.js';
import { Bucket, NOW_MS, OLD_MS } from '../audit/bucket.js';
import { dataKey, DAY_MS, NODE_A, NODE_B, ulidAt, World } from '../audit/world.js';

const { keys, deployment } = WRITER_LAYOUT;

describe('the kind of a key', () => {
  const ULID = '01J0ABCDEFGHJKMNPQRSTVWXYZ';
  it.each([
    ['.stream/.stream.json', 'streamJson', undefined],
    ['.stream/.ingestor.0a1b2c3d4e5f6a7.stream.json', 'streamJson', NODE_A],
    ['.stream/.ingestor.0a1b2c3d4e5f6a7.schema', 'metadata', NODE_A],
    ['.stream/.schema', 'metadata', undefined],
    ['.stream.json', 'streamJson', undefined],
    ['.schema', 'metadata', undefined],
    ['overview', 'metadata', undefined],
    ['date=2026-08-08/manifest.json', 'data', undefined],
    ['date=2026-08-08/host.example.manifest.json', 'data', undefined],
    ['date=2026-08-08/ingestor.0a1b2c3d4e5f6a7.manifest.json', 'data', NODE_A],
    ['date=2026-08-08/ingestor.ing.eu-0.0a1b2c3d4e5f6a7.manifest.json', 'data', NODE_A],
    [`date=2026-08-08/hour=07/minute=05/ing-00a1b2c3d4e5f6a7.data.${ULID}.parquet`, 'data', NODE_A],
    [`date=2026-08-08/hour=07/minute=05/ing-00a1b2c3d4e5f6a7.data.${ULID}-12.parquet`, 'data', NODE_A],
    [
      `date=2026-08-08/hour=07/minute=05/level=warn/os=linux/h0a1b2c3d4e5f6a7.data.${ULID}.parquet`,
      'data',
      NODE_A,
    ],
    ['date=2026-08-08/hour=07/minute=00-04/host.data.parquet', 'data', undefined],
    ['date=2026-08-08/part-0.parquet', 'other', undefined],
    ['date=2026-08-08/hour=07/part-0.parquet', 'other', undefined],
    ['date=2026-08-08/hour=07/minute=05/part-0.parquet', 'other', undefined],
    ['date=2026-08-08/hour=07/minute=05/host.data.Ab3dEf7hIj1lM10.parquet', 'data', undefined],
    ['date=2026-08-08/hour=07/minute=05/export/data.parquet', 'other', undefined],
    ['date=2026-08-08/hour=07/minute=05/export/data.snappy.parquet', 'other', undefined],
    [`date=2026-08-08/hour=07/minute=05/copy/host.data.${ULID}.parquet`, 'other', undefined],
    ['date=2026-8-8/manifest.json', 'other', undefined],
    ['.stream/deep/er.stream.json', 'other', undefined],
    ['notes.txt', 'other', undefined],
    ['.git/HEAD', 'hidden', undefined],
    ['sub/.stream/.stream.json', 'hidden', undefined],
  ])('%s', (key, kind, nodeId) => {
    const part = keys.partOf(key);
    expect([part.kind, 'nodeId' in part ? part.nodeId : undefined]).toEqual([kind, nodeId]);
  });

  it.each([0, 1, 2, 3].flatMap((staged) => [0, 1, 2, 3].map((now) => [staged, now] as const)))(
    'knows a file that was staged with %i custom partitions and uploaded with %i',
    (staged, now) => {
      let key = `date=2026-08-08.hour=07.minute=05.${'k=a=b.'.repeat(staged)}h${NODE_A}.data.${ulidAt(OLD_MS)}-1.parquet`;
      for (let dots = 0; dots < 3 + now; dots++) key = key.replace('.', '/');
      expect(keys.partOf(key)).toEqual({ kind: 'data', nodeId: NODE_A, certain: true, namedMs: OLD_MS });
      expect(keys.eventTimeMs(key)).toBe(Date.UTC(2026, 7, 8, 7, 5));
      expect(keys.isInWritersPlace(key)).toBe(true);
      expect(WRITER_LAYOUT.liveFormat.classify(key).kind).toBe('data');
      expect(ownerByLooks(`web/${key}`)?.name).toBe('web');
    },
  );

  it.each([
    ['hour=07/minute=05/host.example.com.data.parquet', true],
    ['hour=07/minute=00-04/host.data.Ab3dEf7hIj1lM10.parquet', true],
    [`hour=07/minute=05/ip=10/0/0.1.k=v.host.data.${ULID}.parquet`, true],
    ['ingestor.host.node.manifest.json', true],
    ['data_0.parquet', false],
    ['host.data.parquet', false],
    ['hour=07/part-0.parquet', false],
    ['hour=07/minute=05/part-0.snappy.parquet', false],
    ['hour=07/minute=05/data.parquet', false],
  ])('some version of Parseable can have written %s in a day: %s', (file, expected) => {
    expect(keys.isInWritersPlace(`date=2026-08-08/${file}`)).toBe(expected);
  });

  it('is certain only for names with a ULID', () => {
    expect(keys.partOf(dataKey('x').slice(2))).toMatchObject({ certain: true });
    expect(keys.partOf('date=2026-08-08/manifest.json')).toMatchObject({ certain: false });
  });

  it.each([
    ['a ULID of before its upload', ulidAt(OLD_MS), OLD_MS],
    ['one of the same moment', ulidAt(NOW_MS), NOW_MS],
    ['one of after its upload', ulidAt(NOW_MS + 1), NOW_MS],
    ['one of a clock that was never set', ulidAt(1_000), NOW_MS],
    ['the least that is believed', ulidAt(Date.UTC(2020, 0, 1)), Date.UTC(2020, 0, 1)],
    ['the last one there is', '7ZZZZZZZZZ0000000000000000', NOW_MS],
    ['more than 48 bits', 'ZZZZZZZZZZ0000000000000000', NOW_MS],
    ['none', undefined, NOW_MS],
  ])('uses the time in the name of a data file: %s', (_, ulid, expectedMs) => {
    const middle = ulid === undefined ? '' : `.${ulid}-3`;
    const part = keys.partOf(`date=2026-05-02/hour=07/minute=05/h.data${middle}.parquet`);
    expect(part.kind).toBe('data');
    expect(madeMs(part, NOW_MS)).toBe(expectedMs);
  });

  it('uses the time of the store for everything else', () => {
    for (const key of ['.stream/.stream.json', 'date=2026-05-02/manifest.json', `${ulidAt(OLD_MS)}.txt`])
      expect(madeMs(keys.partOf(key), NOW_MS)).toBe(NOW_MS);
  });

  it('reads the node ids of the registry only from names', () => {
    expect(deployment.registeredNode('.parseable/ingestor.abc.json')).toEqual({
      ingests: true,
      nodeId: 'abc',
    });
    for (const key of [
      '.parseable/.parseable.json',
      '.parseable/other.abc.json',
      'x/.parseable/ingestor.a.json',
    ])
      expect(deployment.registeredNode(key)).toBeUndefined();
  });

  it('derives the names of streams in both layouts', () => {
    expect(nameOfPrefix('web/')).toMatchObject({ tenant: '', name: 'web' });
    expect(nameOfPrefix('web/12/')).toMatchObject({ tenant: '', name: 'web' });
    expect(nameOfPrefix('acme/web/')).toMatchObject({ tenant: 'acme', name: 'web' });
    expect(nameOfPrefix('acme/web/12/')).toMatchObject({ tenant: 'acme', name: 'web' });
    for (const prefix of ['a.b/', 'a/b/c/', 'a/b/c/12/', '/', 'ü/web/'])
      expect(nameOfPrefix(prefix)).toBeUndefined();
    expect(nameOfPrefix('Gr%C3%B6%C3%9Fe/')).toMatchObject({ tenant: '', name: 'Größe' });
    expect(nameOfPrefix('acme/%E6%97%A5%E5%BF%97/')).toMatchObject({ tenant: 'acme', name: '日志' });
    // A Parseable on a local directory, and lives in Sexton's own layout, have the name as it is.
    expect(nameOfPrefix('Größe/')).toMatchObject({ name: 'Größe' });
    expect(nameOfPrefix('Größe/12/')).toMatchObject({ name: 'Größe' });
    // Nobody writes these: incarnations are not encoded, letters outside ASCII are, in capitals, and only those.
    for (const prefix of ['Gr%C3%B6%C3%9Fe/12/', 'Gr%c3%b6/', 'a%2Fb/', '%41/', '%F0%9F%9A%80/', '%C3/'])
      expect(nameOfPrefix(prefix)).toBeUndefined();
    expect(ownerByLooks(dataKey('Gr%C3%B6%C3%9Fe'))).toMatchObject({ name: 'Größe' });
    expect(ownerByLooks(dataKey('acme/web'))).toEqual({ prefix: 'acme/web/', tenant: 'acme', name: 'web' });
    expect(ownerByLooks('photos/cat.jpg')).toBeUndefined();
    expect(ownerByLooks('.users/date=2026-01-01/manifest.json')).toBeUndefined();
  });
});

type Plant = (world: World, name: string) => readonly string[];

/** What may stand under one name of the bucket, and which residue an audit must find of it. */
const PLANTS: Readonly<Record<string, Plant>> = {
  unknownStream: (world, name) => (world.live(name), []),
  adoptedStream: (world, name) => {
    world.create(name, `${name}/`);
    world.live(name);
    return [];
  },
  ownStream: (world, name) => (world.data(world.create(name).prefix.slice(0, -1)), []),
  emptyStream: (world, name) => (world.create(name), []),
  foreign: (world, name) => (world.bucket.put(`${name}/2024/cat.jpg`), []),
  lake: (world, name) => (world.bucket.put(`${name}/date=2026-01-01/part-0.parquet`), []),
  residue: (world, name) => (world.data(name, OLD_MS, NODE_B), [`RESIDUE ${name}/`]),
  metadataOnly: (world, name) => (
    world.bucket.put(`${name}/.stream/.ingestor.${NODE_B}.schema`),
    [`RESIDUE ${name}/`]
  ),
  mixed: (world, name) => {
    world.data(name);
    world.bucket.put(`${name}/notes.txt`);
    return [`RESIDUE ${name}/`];
  },
  waiting: (world, name) => (world.live(name), world.create(name, `${name}/`), world.remove(name), []),
  late: (world, name) => {
    world.create(name, `${name}/`);
    const { deleteTimeMs } = world.remove(name);
    world.bucket.put(dataKey(name), 10, deleteTimeMs! + DAY_MS);
    return [`LATE_OBJECTS ${name}/`];
  },
  purged: (world, name) => {
    const { prefix } = world.create(name);
    world.purge(world.remove(name));
    world.bucket.put(`${prefix}anything`);
    return [`PURGED_PREFIX ${prefix}`];
  },
  forgotten: (world, name) => {
    const { prefix } = world.create(name);
    world.purge(world.remove(name), { forget: true });
    world.data(prefix.slice(0, -1));
    return [`PURGED_PREFIX ${prefix}`];
  },
  formerIncarnation: (world, name) => {
    const { prefix } = world.create(name);
    world.purge(world.remove(name), { forget: true });
    world.data(world.create(name).prefix.slice(0, -1));
    world.bucket.put(`${prefix}anything`);
    return [`PURGED_PREFIX ${prefix}`];
  },
  sharedPrefixPurged: (world, name) => {
    world.create(name, `${name}/`);
    world.purge(world.remove(name));
    world.data(name);
    return [`PURGED_PREFIX ${name}/`];
  },
  recreated: (world, name) => {
    world.create(name, `${name}/`);
    world.purge(world.remove(name));
    world.live(name);
    return [];
  },
  upload: (world, name) => (world.bucket.putUpload(dataKey(name)), [`UNFINISHED_UPLOAD ${name}/`]),
  liveUpload: (world, name) => {
    world.create(name, `${name}/`);
    world.live(name);
    world.bucket.putUpload(dataKey(name, '2026-05-03'));
    return [`UNFINISHED_UPLOAD ${name}/`];
  },
  foreignUpload: (world, name) => (world.bucket.putUpload(`${name}/big.iso`), []),
  goneNode: (world, name) => (world.live(name, OLD_MS, NODE_B), []),
  nothing: () => [],
};

describe('random buckets', () => {
  const plan = fc.array(
    fc.record({
      // Neighbours in the order of keys: `a`, `a-b`, `ab`, `a/…`.
      name: fc.stringMatching(/^[a-c]{1,2}(?:[-_][a-c0-9]{0,2})?$/),
      plant: fc.constantFrom(...Object.keys(PLANTS)),
    }),
    { maxLength: 24 },
  );

  it.each([true, false])(
    'finds all that was planted and accuses nobody else (versions: %s)',
    async (versioned) => {
      await fc.assert(
        fc.property(plan, fc.integer({ min: 1, max: 7 }), async (entries, pageKeys) => {
          const bucket = new Bucket(versioned ? { versioning: 'enabled' } : {});
          bucket.pageKeys = pageKeys;
          const world = new World(bucket);
          world.node.raiseFeatureLevel();
          bucket.put('.users/admin/date=2026-01-01/manifest.json');
          const expected: string[] = [];
          const names = new Set<string>();
          for (const { name, plant } of entries) {
            if (names.has(name)) continue;
            names.add(name);
            expected.push(...(PLANTS[plant]?.(world, name) ?? []));
          }
          const { findings, summary } = await world.audit();
          expect(summary).toMatchObject({ complete: true, incompleteReason: '' });
          const residue = findings.filter(({ kind }) => RESIDUE_KINDS.has(kind) || kind === 'LATE_OBJECTS');
          expect(residue.map(({ kind, prefix }) => `${kind} ${prefix}`).sort()).toEqual(expected.sort());
          expect(bucket.refused).toEqual([]);
        }),
        { numRuns: cases(60) },
      );
    },
  );
});
