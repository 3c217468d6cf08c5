/** How a purge handles stores that differ from S3. */
import { describe, expect, it } from 'vitest';
import { storeError, type KeyFault } from '../../../support/memory-object-store.js';
import { PurgeWorld } from './purge-world.js';

describe('a store that cannot delete a folder marker while something lies below it', () => {
  const refusals: readonly [string, KeyFault][] = [
    ['it reports the key as deleted nevertheless', { kind: 'lie' }],
    ['it does not mention the key', { kind: 'unaccounted', applied: false }],
    ['it refuses the key', { kind: 'failed', error: storeError('INVALID', 'XMinioObjectExistsAsDirectory') }],
    ['it denies access', { kind: 'failed', error: storeError('ACCESS_DENIED') }],
  ];
  const markers = ['app/', 'app/.stream', 'app/.stream/', 'app/date=2026-01-01/'];

  it.each(
    refusals.flatMap(([how, fault]) =>
      (['never', 'enabled'] as const).map((versioning) => [how, versioning, fault] as const),
    ),
  )(
    'is purged completely, with the folder marker of its prefix last: %s, versioning %s',
    async (_how, versioning, fault) => {
      const world = new PurgeWorld({ versioning, pageKeys: 4, deleteBatchMax: 3 });
      const stream = world.stream('app', 10, 'app/');
      for (const key of markers) world.store.put(key, 0);
      world.store.onKey = ({ key }) =>
        markers.includes(key) && world.store.leftBelow(key).some((left) => !left.startsWith(`${key}@`))
          ? fault
          : undefined;
      world.catalog.markDeleted('app');
      world.lead();
      await world.until(stream, 'PURGED', 60_000);
      expect(world.store.leftBelow('app/')).toEqual([]);
      await world.assertClean();
    },
  );
});

it('purges a store that refuses large batches', async () => {
  const world = new PurgeWorld();
  const stream = world.stream('app', 1_500);
  world.store.onRequest = (request) =>
    request.kind === 'delete' && request.targets.length > 50
      ? { error: storeError('INVALID', 'MalformedXML') }
      : undefined;
  world.catalog.markDeleted('app');
  world.lead();
  await world.until(stream, 'PURGED', 60_000);
  expect(world.store.leftBelow(stream.prefix)).toEqual([]);
  await world.assertClean();
});

describe('a store whose listing of versions omits objects', () => {
  function worldWith(versioningOfWrites: 'never' | 'enabled') {
    const world = new PurgeWorld({ versioning: versioningOfWrites });
    const stream = world.stream('app', 10);
    world.store.versioning = 'enabled';
    world.store.versionsCut = 0;
    world.catalog.markDeleted('app');
    world.lead();
    return { world, stream };
  }

  it('is purged if they are from before versioning, and keeps no delete marker', async () => {
    const { world, stream } = worldWith('never');
    await world.until(stream, 'PURGED', 60_000);
    expect(world.store.leftBelow(stream.prefix)).toEqual([]);
  });

  it('blocks the purge with the cause if they have versions, instead of hiding them', async () => {
    const { world, stream } = worldWith('enabled');
    await world.untilPhase(stream, 'BLOCKED');
    const { blockedReason, lastError } = world.catalog.stream(stream.incarnation)!.purge;
    expect(blockedReason).toBe('LISTING_UNTRUSTED');
    expect(lastError).toContain('listing of versions omits objects');
    expect(world.store.keys(stream.prefix)).toHaveLength(12);
  });
});

describe('a store whose listings end early and claim to be complete', () => {
  it.each([
    ['versions', 'data', 10, 300, 0],
    ['versions', 'data', 100, 3_000, 0],
    ['versions', 'metadata', 10, 0, 45],
    ['objects', 'data', 10, 300, 0],
    ['objects', 'data', 100, 3_000, 0],
    ['objects', 'metadata', 10, 0, 45],
  ])(
    'is purged in the end, and is never reported as making no progress: %s, %s, %i entries',
    async (listing, _part, cut, data, metadata) => {
      const world = new PurgeWorld({ versioning: listing === 'versions' ? 'enabled' : 'never' });
      const stream = world.stream('app', data);
      for (let at = 0; at < metadata; at++)
        world.store.put(`${stream.prefix}.stream/.ingestor.${at}.stream.json`);
      world.store.versionsCut = cut;
      world.store.objectsCut = cut;
      world.catalog.markDeleted('app');
      world.lead();
      const phases = new Set<string | undefined>();
      await world.clock.runUntil(() => {
        phases.add(world.phase(stream));
        return world.state(stream) === 'PURGED';
      }, 600_000);
      expect(phases).not.toContain('BLOCKED');
      expect(world.store.leftBelow(stream.prefix)).toEqual([]);
      expect(world.catalog.stream(stream.incarnation)?.purge.objectsDeleted).toBe(data + metadata + 2);
      await world.assertClean();
    },
  );

  it('is distinguished from a writer that never stops, which needs an operator', async () => {
    const world = new PurgeWorld({ versioning: 'enabled' });
    const stream = world.stream('app', 10);
    let serial = 0;
    world.onRequest = ({ kind }) => {
      for (let each = 0; kind === 'listVersions' && each < 3; each++)
        world.store.put(`${stream.prefix}date=2026-01-01/late-${serial++}`);
      return undefined;
    };
    world.catalog.markDeleted('app');
    world.lead();
    await world.untilPhase(stream, 'BLOCKED', 600_000);
    expect(world.catalog.stream(stream.incarnation)?.purge.blockedReason).toBe('NO_PROGRESS');
    world.onRequest = () => undefined;
    await world.until(stream, 'PURGED', 600_000);
    await world.assertClean();
  });
});

describe('keys that remain although the store reports them as deleted', () => {
  it.each([
    [1, false],
    [2, false],
    [5, false],
    [5, true],
  ])('are counted once and named: %i keys, versions %s', async (stubborn, versioned) => {
    const world = new PurgeWorld({ versioning: versioned ? 'enabled' : 'never', pageKeys: 4 });
    const stream = world.stream('app', 20);
    world.store.onKey = ({ key }) =>
      Number(/(\d+)\.parquet$/.exec(key)?.[1] ?? 99) < stubborn ? { kind: 'lie' } : undefined;
    world.catalog.markDeleted('app');
    world.lead();
    await world.untilPhase(stream, 'BLOCKED', 600_000);
    const { blockedReason, lastError, objectsDeleted } = world.catalog.stream(stream.incarnation)!.purge;
    expect(blockedReason).toBe('NO_PROGRESS');
    expect(objectsDeleted).toBe(20);
    expect(lastError).toContain(
      stubborn === 1 ? '1 key is still listed' : `${stubborn} keys are still listed`,
    );
    for (let key = 0; key < Math.min(stubborn, 3); key++) expect(lastError).toContain(`000000${key}.parquet`);
    if (stubborn > 3) expect(lastError).toContain(`and ${stubborn - 3} more`);
    world.store.onKey = () => undefined;
    await world.until(stream, 'PURGED', 600_000);
    expect(world.catalog.stream(stream.incarnation)?.purge.objectsDeleted).toBe(22);
    await world.assertClean();
  });

  it('are counted again when a writer has written them again', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 5);
    const key = `${stream.prefix}date=2026-01-01/late`;
    world.store.put(key);
    let writes = 2;
    world.onRequest = ({ kind }) => {
      if (kind === 'listUploads' && writes-- > 0) world.store.put(key);
      return undefined;
    };
    world.catalog.markDeleted('app');
    world.lead();
    await world.until(stream, 'PURGED', 600_000);
    expect(world.catalog.stream(stream.incarnation)?.purge.objectsDeleted).toBe(5 + 2 + 3);
    await world.assertClean();
  });

  it('names a key of any length without losing how many there are', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 0);
    for (let at = 0; at < 7; at++) world.store.put(`${stream.prefix}${'k'.repeat(900)}${at}`);
    world.store.onKey = ({ key }) => (key.includes('kkk') ? { kind: 'lie' } : undefined);
    world.catalog.markDeleted('app');
    world.lead();
    await world.untilPhase(stream, 'RETRYING');
    const lastError = world.catalog.stream(stream.incarnation)?.purge.lastError;
    expect(lastError).toMatch(
      /^7 keys are still listed .*reported 7 of them as deleted .*kkk….* and 4 more$/,
    );
    world.store.onKey = () => undefined;
    await world.until(stream, 'PURGED', 600_000);
    await world.assertClean();
  });
});

describe('unfinished uploads of a stream with keys that remain', () => {
  it.each<[string, string, KeyFault]>([
    ['BLOCKED', 'OBJECT_LOCKED', { kind: 'failed', error: storeError('OBJECT_LOCKED') }],
    ['BLOCKED', 'NO_PROGRESS', { kind: 'lie' }],
    ['RETRYING', 'NONE', { kind: 'failed', error: storeError('TRANSIENT') }],
  ])('are aborted nevertheless: %s, %s', async (phase, blockedReason, fault) => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 5);
    for (let at = 0; at < 3; at++) world.store.putUpload(`${stream.prefix}date=2026-01-01/part-${at}`);
    world.store.onKey = ({ key }) => (key.endsWith('3.parquet') ? fault : undefined);
    world.catalog.markDeleted('app');
    world.lead();
    await world.untilPhase(stream, phase, 600_000);
    const { purge } = world.catalog.stream(stream.incarnation)!;
    expect(purge).toMatchObject({ blockedReason, uploadsAborted: 3 });
    expect(world.store.uploadCount()).toBe(0);
    // P7: the metadata stays until the data is deleted.
    expect(world.store.keys(`${stream.prefix}.stream/`)).toHaveLength(2);
    world.store.onKey = () => undefined;
    await world.until(stream, 'PURGED', 600_000);
    await world.assertClean();
  });

  it('that cannot be aborted do not hide the reason why the keys remain', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 5);
    world.store.putUpload(`${stream.prefix}date=2026-01-01/part`);
    world.store.onKey = ({ key }) =>
      key.endsWith('3.parquet') ? { kind: 'failed', error: storeError('OBJECT_LOCKED') } : undefined;
    world.onRequest = ({ kind }) => (kind === 'abort' ? { error: storeError('ACCESS_DENIED') } : undefined);
    world.catalog.markDeleted('app');
    world.lead();
    await world.untilPhase(stream, 'BLOCKED');
    expect(world.catalog.stream(stream.incarnation)?.purge.blockedReason).toBe('OBJECT_LOCKED');
    expect(world.logged.some(({ message }) => message.includes('could not be aborted either'))).toBe(true);
    await world.assertClean();
  });

  it('are counted once where aborts do not last', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 5);
    const upload = world.store.putUpload(`${stream.prefix}date=2026-01-01/part`);
    let stays = 3;
    world.onRequest = ({ kind }) => {
      if (kind === 'listUploads' && stays-- > 0)
        world.store.contents.beginUpload(upload.key, world.clock.wallMs(), upload.sequence);
      return undefined;
    };
    world.catalog.markDeleted('app');
    world.lead();
    await world.until(stream, 'PURGED', 600_000);
    expect(world.catalog.stream(stream.incarnation)?.purge.uploadsAborted).toBe(1);
    await world.assertClean();
  });
});
