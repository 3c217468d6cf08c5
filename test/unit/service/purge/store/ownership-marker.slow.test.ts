/** P9: the owner of the bucket, and what happens to a cluster that finds another name there. */
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { prefixViolations } from '../../../../../src/service/catalog/names.js';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { LocalStore } from '../../../../../src/service/objectstore/local/store.js';
import type { ObjectStore } from '../../../../../src/service/objectstore/object-store.js';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { OWNERSHIP_MARKER_KEY } from '../../../../../src/service/objectstore/reserved-keys.js';
import { BucketOwnership } from '../../../../../src/service/purge/store/ownership-marker.js';
import { delay, systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { systemRandom } from '../../../../../src/shared/random.js';
import { s3Config } from '../../objectstore/s3-subject.js';
import { storeError } from '../../../../support/memory-object-store.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import { PurgeWorld } from '../purge-world.js';

const call = { signal: new AbortController().signal };

/** For a cluster whose catalog remembers the bound id, and whose operator has set no flag. */
function unbound() {
  let bound: string | undefined;
  return {
    takeOverFrom: undefined,
    bucketReplaces: undefined,
    random: systemRandom,
    boundId: () => bound,
    bind: (bucketId: string) => {
      bound = bucketId;
      return Promise.resolve();
    },
  };
}

function mark(world: PurgeWorld, text: string): void {
  world.store.small.set(OWNERSHIP_MARKER_KEY, Buffer.from(text));
}

function markOf(clusterId: string): string {
  return JSON.stringify({ cluster_id: clusterId, claimed_time: '2026-01-01T00:00:00.000Z' });
}

function markerText(world: PurgeWorld): string {
  return Buffer.from(world.store.small.get(OWNERSHIP_MARKER_KEY) ?? '').toString();
}

function markerOf(world: PurgeWorld): unknown {
  return JSON.parse(markerText(world));
}

describe('the ownership marker (P9)', () => {
  it('is set by the first leader, found by the next, and outlives every purge', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app');
    const { leader } = world.lead();
    await world.until(stream, 'PURGED');
    leader.depose();
    const written = world.store.small.get(OWNERSHIP_MARKER_KEY);
    expect(markerOf(world)).toMatchObject({ cluster_id: 'test-cluster' });
    const second = world.stream('second', 10);
    world.catalog.markDeleted('second');
    world.lead();
    await world.until(second, 'PURGED');
    expect(world.store.small.get(OWNERSHIP_MARKER_KEY)).toBe(written);
    await world.assertClean();
  });

  it('has a key that no stream can own (C6)', () => {
    for (const prefix of ['.sexton/', '.sexton/owner.json/', ''])
      expect(prefixViolations(prefix)).not.toEqual([]);
  });

  it('of another cluster stops every purge before it begins, and names the owner and the way out', async () => {
    const world = new PurgeWorld();
    mark(world, markOf('other'));
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app');
    const { purger } = world.lead();
    await world.clock.advance(600_000);
    expect(world.state(stream)).toBe('DELETED');
    expect(purger.status()).toMatchObject({ running: false, active: [] });
    expect(purger.status().notReadyReason).toMatch(
      /belongs to the Sexton cluster "other" since 2026-01-01T00:00:00.000Z, and this is "test-cluster".*--take-over-bucket-from other/,
    );
    expect(world.store.requestsOf('put')).toEqual([]);
    // The operator makes sure that the other cluster is gone, and removes the marker.
    world.store.small.delete(OWNERSHIP_MARKER_KEY);
    await world.until(stream, 'PURGED', 120_000);
    expect(markerOf(world)).toMatchObject({ cluster_id: 'test-cluster' });
    await world.assertClean();
  });

  it('that vanishes between two checks keeps a purge from ending, until it is back', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 10);
    const { purger } = world.lead();
    await world.clock.advance(1_000);
    const ours = markerText(world);
    world.store.small.delete(OWNERSHIP_MARKER_KEY);
    world.catalog.markDeleted('app');
    await world.clock.advance(10_000);
    expect([world.state(stream), purger.status().stopKind]).toEqual(['PURGING', 'foreignMarker']);
    mark(world, ours);
    await world.until(stream, 'PURGED', 120_000);
  });

  it('that changes its owner blocks running purges within a minute', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 1_000 });
    const stream = world.stream('app', 3_000);
    world.catalog.markDeleted('app');
    world.lead({ deleteBatchMax: 10 });
    await world.clock.runUntil(() => world.store.requestsOf('delete').length > 20);
    const ours = markerText(world);
    mark(world, markOf('other'));
    await world.untilPhase(stream, 'BLOCKED', 65_000);
    const { purge } = world.catalog.stream(stream.incarnation) ?? stream;
    expect(purge.lastError).toContain('belongs to the Sexton cluster "other"');
    expect(purge.blockedReason).toBe('FOREIGN_MARKER');
    const sent = world.store.requestsOf('delete').length;
    await world.clock.advance(600_000);
    expect(world.store.requestsOf('delete')).toHaveLength(sent);
    mark(world, ours);
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it('is taken over only from the owner that the operator names', async () => {
    const world = new PurgeWorld();
    mark(world, markOf('other'));
    const stream = world.stream('app', 10);
    world.catalog.markDeleted('app');
    const { leader } = world.lead({}, { takeOverBucketFrom: 'elsewhere' });
    await world.clock.advance(600_000);
    expect(markerOf(world)).toMatchObject({ cluster_id: 'other' });
    leader.depose();
    world.lead({}, { takeOverBucketFrom: 'other' });
    await world.until(stream, 'PURGED');
    expect(markerOf(world)).toMatchObject({ cluster_id: 'test-cluster' });
    expect(world.logged.filter(({ message }) => message.includes('took the bucket over'))).toHaveLength(1);
    await world.assertClean();
  });

  it.each(['', '{', '[]', 'null', '{"cluster_id":7}', '{"cluster_id":""}'])(
    'that cannot be parsed stops every purge and is not changed: %j',
    async (text) => {
      const world = new PurgeWorld();
      mark(world, text);
      const stream = world.stream('app', 1);
      world.catalog.markDeleted('app');
      const { purger } = world.lead({}, { takeOverBucketFrom: 'other' });
      await world.clock.advance(600_000);
      expect(world.state(stream)).toBe('DELETED');
      expect(purger.status().notReadyReason).toContain(
        'is not an ownership marker that this version can read',
      );
      expect(Buffer.from(world.store.small.get(OWNERSHIP_MARKER_KEY) ?? 'gone').toString()).toBe(text);
      await world.assertClean();
    },
  );

  it('that the store does not return stops purges, and status shows the reason', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 1);
    world.catalog.markDeleted('app');
    let denied = true;
    world.onRequest = ({ kind }) =>
      kind === 'get' && denied
        ? { error: storeError('ACCESS_DENIED', 'AccessDenied', 's3:GetObject') }
        : undefined;
    const { purger } = world.lead();
    await world.clock.advance(60_000);
    expect(purger.status().notReadyReason).toContain('s3:GetObject');
    expect(world.state(stream)).toBe('DELETED');
    denied = false;
    await world.until(stream, 'PURGED', 60_000);
    await world.assertClean();
  });

  it.each([true, false])(
    'lets one of two clusters win that find an unmarked bucket at the same time; If-None-Match honoured: %j',
    async (conditionalCreate) => {
      const world = new PurgeWorld({ conditionalCreate, latencyMs: 100 });
      const store = world.store.as('one');
      const capabilities = await world.clock.run(store.probe(call));
      // The second cluster has looked, and its write is in flight for a second.
      const slow: ObjectStore = {
        ...store,
        putObject: async (...write) => {
          await delay(world.clock, 1_000);
          return store.putObject(...write);
        },
      };
      const claims = [store, slow].map(
        (port, at) =>
          new BucketOwnership({
            store: port,
            clock: world.clock,
            logger: silentLogger,
            ...unbound(),
            clusterId: `cluster-${at}`,
          }),
      );
      await world.clock.run(Promise.all(claims.map((claim) => claim.verify(capabilities, call.signal))));
      expect(claims.filter(({ obstacle }) => obstacle === undefined)).toHaveLength(1);
      expect(claims.map(({ obstacle }) => obstacle).join()).toMatch(/belongs to the Sexton cluster/);
    },
  );
});

describe('the bucket that a cluster has marked (P9)', () => {
  /** One purge has run, so the bucket is bound. A second stream is deleted, and there is no leader. */
  async function bound(): Promise<{ world: PurgeWorld; id: string; stream: StreamRecord }> {
    const world = new PurgeWorld();
    const first = world.stream('first', 1);
    world.catalog.markDeleted('first');
    const { leader } = world.lead();
    await world.until(first, 'PURGED');
    leader.depose();
    const { bucketId } = world.catalog.summary();
    expect(markerOf(world)).toMatchObject({ bucket_id: bucketId });
    expect(bucketId).toMatch(/^[0-9a-f]{32}$/);
    const stream = world.stream('app', 3);
    world.catalog.markDeleted('app');
    return { world, id: bucketId!, stream };
  }

  it('is bound once, by the first leader that finds the marker unbound', async () => {
    const world = new PurgeWorld();
    // A leader has marked the bucket and died before its entry was committed, or an older version set the marker.
    mark(world, markOf('test-cluster'));
    const stream = world.stream('app', 1);
    world.catalog.markDeleted('app');
    const { leader } = world.lead();
    await world.until(stream, 'PURGED');
    expect(world.catalog.summary().bucketId).toBe('2026-01-01T00:00:00.000Z');
    leader.depose();
    world.lead();
    await world.clock.advance(600_000);
    expect(world.catalog.count('bindBucket')).toBe(1);
    await world.assertClean();
  });

  it.each([
    ['an empty bucket in its place', undefined, /has no marker with an id/],
    [
      'another one with our name',
      markOf('test-cluster'),
      /has a marker with the id "2026-01-01T00:00:00.000Z"/,
    ],
  ])('is the only one that is purged: not %s', async (_what, text, found) => {
    const { world, id, stream } = await bound();
    const original = markerText(world);
    if (text === undefined) world.store.small.delete(OWNERSHIP_MARKER_KEY);
    else mark(world, text);
    const { purger } = world.lead();
    await world.clock.advance(600_000);
    expect(world.state(stream)).toBe('DELETED');
    expect(purger.status().notReadyReason).toMatch(found);
    expect(purger.status().notReadyReason).toContain(`--bucket-replaces ${id}`);
    expect(world.store.requestsOf('put')).toHaveLength(1); // The marker of the first bucket.
    // The volume is mounted.
    mark(world, original);
    await world.until(stream, 'PURGED', 120_000);
    await world.assertClean();
  });

  it('blocks a running purge when it is gone', async () => {
    const { world, stream } = await bound();
    const original = markerText(world);
    const slow = world.stream('slow', 4_000);
    world.catalog.markDeleted('slow');
    world.lead({ deleteBatchMax: 10, requestsPerSecondMax: 5 });
    await world.clock.runUntil(() => world.store.requestsOf('delete').length > 20);
    world.store.small.delete(OWNERSHIP_MARKER_KEY);
    await world.untilPhase(slow, 'BLOCKED', 65_000);
    expect(world.catalog.stream(slow.incarnation)?.purge.blockedReason).toBe('FOREIGN_MARKER');
    mark(world, original);
    await world.until(slow, 'PURGED', 4_000_000);
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it.each([
    ['no marker', undefined],
    ['a marker of ours', markOf('test-cluster')],
  ])(
    'is replaced by a bucket with %s when the operator gives up its id, and by no other bucket later',
    async (_what, text) => {
      const { world, id, stream } = await bound();
      const give = (): void => {
        if (text === undefined) world.store.small.delete(OWNERSHIP_MARKER_KEY);
        else mark(world, text);
      };
      give();
      const { leader } = world.lead({}, { bucketReplaces: 'another' });
      await world.clock.advance(600_000);
      expect(world.state(stream)).toBe('DELETED');
      leader.depose();
      const second = world.lead({}, { bucketReplaces: id });
      await world.until(stream, 'PURGED');
      const { bucketId } = world.catalog.summary();
      expect(bucketId).not.toBe(id);
      second.leader.depose();
      // The flag is still set, but the bucket is gone.
      world.store.small.delete(OWNERSHIP_MARKER_KEY);
      const last = world.stream('last', 1);
      world.catalog.markDeleted('last');
      world.lead({}, { bucketReplaces: id });
      await world.clock.advance(600_000);
      expect(world.state(last)).toBe('DELETED');
      expect(world.catalog.summary().bucketId).toBe(bucketId);
      await world.assertClean();
    },
  );

  const NO_OTHER_REPORTS = {
    foundSuccessor: () => Promise.reject(new Error('not bound')),
    ownsBucket: () => undefined,
  };

  it.each([
    ['the same catalog, whose leader died before the binding', ['a', 'a'], false, 0],
    ['a new catalog', ['a', 'b'], true, 1],
    ['a new catalog, after one without a uid', [undefined, 'b'], false, 1],
    ['the upgraded catalog of the first release', [undefined, 'b'], true, 0],
  ])('is found again by %s', async (_who, uids, hadStreams, reports) => {
    const world = new PurgeWorld();
    const store = world.store.as('one');
    const capabilities = await world.clock.run(store.probe(call));
    let found = 0;
    for (const own of uids) {
      const identity = {
        uid: () => Promise.resolve(own),
        hadStreams,
        foundEarlierCatalog: () => Promise.resolve(found++),
        ...NO_OTHER_REPORTS,
      };
      const ownership = new BucketOwnership({
        store,
        clock: world.clock,
        logger: silentLogger,
        clusterId: 'ours',
        identity,
        ...unbound(),
      });
      for (let look = 0; look < 2; look++) await world.clock.run(ownership.verify(capabilities, call.signal));
    }
    expect(found).toBe(reports);
  });

  it.each([
    ['a new catalog', undefined, false, ['other']],
    ['a new catalog that takes the bucket over', 'other', false, ['other']],
    ['a catalog that is already in use', undefined, true, []],
  ])('of another cluster is found by %s', async (_who, takeOverFrom, hadStreams, ownersAtReport) => {
    const world = new PurgeWorld();
    mark(world, '{"format":1,"cluster_id":"other","bucket_id":"b"}');
    const store = world.store.as('one');
    const capabilities = await world.clock.run(store.probe(call));
    const owners: unknown[] = [];
    const ownership = new BucketOwnership({
      store,
      clock: world.clock,
      logger: silentLogger,
      clusterId: 'ours',
      identity: {
        uid: () => Promise.resolve('a'),
        hadStreams,
        foundEarlierCatalog: () => Promise.resolve(owners.push(markerOf(world))),
        ...NO_OTHER_REPORTS,
      },
      ...unbound(),
      takeOverFrom,
    });
    for (let look = 0; look < 2; look++) await world.clock.run(ownership.verify(capabilities, call.signal));
    expect(owners).toMatchObject(ownersAtReport.map((id) => ({ cluster_id: id })));
  });

  it('keeps its id when it is taken over', async () => {
    const { world, id, stream } = await bound();
    mark(world, markerText(world).replace('test-cluster', 'former'));
    world.lead({}, { takeOverBucketFrom: 'former' });
    await world.until(stream, 'PURGED');
    expect(markerOf(world)).toMatchObject({
      cluster_id: 'test-cluster',
      bucket_id: id,
      earlier_owners: [{ cluster_id: 'former' }],
    });
    await world.assertClean();
  });
});

describe('the ownership marker on real stores', () => {
  let endpoint: S3Endpoint;
  let directory: string;
  const stores: ObjectStore[] = [];

  beforeEach(async () => {
    endpoint = await S3Endpoint.start();
    directory = await mkdtemp(join(tmpdir(), 'sexton-marker-'));
  });
  afterEach(async () => {
    await Promise.all(stores.splice(0).map((store) => store.close()));
    await endpoint.stop();
    await rm(directory, { recursive: true, force: true });
  });

  const open = (kind: string): ObjectStore => {
    if (kind === 'local') return new LocalStore({ directory, clock: systemClock, durable: false });
    endpoint.createBucket('marked', kind === 's3, versioned' ? 'Enabled' : '');
    return new S3Store(s3Config(endpoint.storeUrl('marked'), endpoint.environment), {
      clock: systemClock,
      logger: silentLogger,
      sameKeyWaitMs: 0,
    });
  };

  it.each(['local', 's3'])(
    '%s: nodes that restart on an empty bucket instead of theirs purge nothing there',
    async (kind) => {
      const deps = { clock: systemClock, logger: silentLogger, clusterId: 'ours', ...unbound() };
      const claim = async (store: ObjectStore, bucketReplaces?: string): Promise<string | undefined> => {
        stores.push(store);
        const ownership = new BucketOwnership({ ...deps, store, bucketReplaces });
        await ownership.verify(await store.probe(call), call.signal);
        return ownership.obstacle;
      };
      expect(await claim(open(kind))).toBeUndefined();
      const id = deps.boundId();
      // The volume is not mounted, so its mount point is an empty directory. Or the name of the bucket is mistyped.
      await rename(directory, `${directory}-unmounted`);
      await mkdir(directory);
      endpoint.buckets.clear();
      for (let start = 0; start < 2; start++)
        expect(await claim(open(kind))).toContain(`--bucket-replaces ${id}`);
      expect(await claim(open(kind), id)).toBeUndefined();
      await rm(`${directory}-unmounted`, { recursive: true });
    },
  );

  it.each(['local', 's3', 's3, versioned'])(
    '%s: one of several clusters gets it and keeps it',
    async (kind) => {
      const store = open(kind);
      stores.push(store);
      const capabilities = await store.probe(call);
      expect(capabilities.conditionalCreate).toBe(true);
      const claims = Array.from(
        { length: 8 },
        (_, at) =>
          new BucketOwnership({
            store,
            clock: systemClock,
            logger: silentLogger,
            ...unbound(),
            clusterId: `cluster-${at}`,
          }),
      );
      await Promise.all(claims.map((claim) => claim.verify(capabilities, call.signal)));
      const owners = claims.filter(({ obstacle }) => obstacle === undefined);
      expect(owners).toHaveLength(1);
      for (const claim of claims) await claim.verify(capabilities, call.signal);
      expect(claims.filter(({ obstacle }) => obstacle === undefined)).toEqual(owners);
      await store.probe(call);
      expect(await store.getObject(OWNERSHIP_MARKER_KEY, call)).toBeDefined();
    },
  );
});
