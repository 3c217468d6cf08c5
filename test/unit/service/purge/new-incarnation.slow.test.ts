/**
 * P12: a writer creates a stream again below a prefix that is being purged or was purged, without asking the catalog.
 * Nothing of the new incarnation is deleted. `PurgeWorld` checks every request for this.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EXPOSED_EXPIRY_MS } from '../../../../src/service/purge/pass/incarnation-verifier.js';
import { unlessEmpty } from '../../../../src/shared/absent.js';
import type { StoreRequest } from '../../../support/memory-bucket.js';
import { storeError } from '../../../support/memory-object-store.js';
import { cases } from '../../../support/suite/random-cases.js';
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  once,
  recreatedOf,
  recordOf,
  type Scene,
} from './new-incarnation-scene.js';
import { PurgeWorld, streamJson, type WorldOptions } from './purge-world.js';

/** `app/`, a caller-chosen prefix, deleted a minute ago and past its last look. There is no leader yet. */
async function deleted(options: WorldOptions = {}, objects = 5): Promise<Scene> {
  const world = new PurgeWorld(options);
  const dead = world.stream('app', objects, 'app/');
  world.catalog.markDeleted('app');
  await world.clock.advance(MINUTE_MS);
  world.catalog.must({ kind: 'beginDrain', incarnation: dead.incarnation });
  return { world, dead };
}

function names(request: StoreRequest, key: string): boolean {
  return request.kind === 'delete' && request.targets.some((target) => target.key === key);
}

/** A purge that has removed the deleted incarnation completely when a node begins the next incarnation. */
async function recreatedInTheEnd(
  more: Parameters<PurgeWorld['lead']>[1] = {},
  options: WorldOptions = {},
): Promise<Scene & { readonly keys: readonly string[] }> {
  const { world, dead } = await deleted(options);
  let keys: readonly string[] = [];
  once(
    world,
    (request) => request.kind === 'listUploads',
    () => {
      keys = world.recreate('app/');
    },
  );
  world.lead({}, more);
  await world.until(dead, 'PURGED');
  expect(world.store.keys('app/')).toEqual([...keys].sort());
  return { world, dead, keys };
}

describe('a purge that finds a new incarnation', () => {
  it('looks before the prepare and after the round trip, and then sends at once', async () => {
    const { world, dead } = await deleted({}, 3);
    const order: string[] = [];
    world.onRequest = (request) => {
      if (request.kind === 'listObjects')
        order.push(request.prefix === 'app/.stream' ? 'look' : `list ${request.prefix}`);
      if (request.kind === 'get' && request.key.startsWith('app/') && order.at(-1) !== 'read')
        order.push('read');
      if (request.kind === 'delete') order.push('send');
      return undefined;
    };
    const store = world.store.as('leader-1');
    const { leader } = world.lead(
      {},
      {
        store: {
          ...store,
          prepareDelete: (targets, call) => {
            order.push('prepare');
            return store.prepareDelete(targets, call);
          },
        },
      },
    );
    const confirm = leader.confirmLeadership.bind(leader);
    leader.confirmLeadership = () => {
      order.push('round trip');
      return confirm();
    };
    await world.until(dead, 'PURGED');
    expect(order.slice(0, 7)).toEqual([
      'list .tombstones/app/.tombstone',
      'list app/',
      'read',
      'prepare',
      'round trip',
      'look',
      'send',
    ]);
    await world.assertClean();
  });

  it('at the first look prepares nothing, and needs an operator if older objects remain', async () => {
    const scene = await deleted();
    const { world, dead } = scene;
    world.recreate('app/');
    const before = world.store.keys('app/');
    world.lead();
    await world.untilPhase(dead, 'BLOCKED');
    await world.clock.advance(HOUR_MS);
    expect(world.store.requestsOf('delete')).toEqual([]);
    expect(world.store.keys('app/')).toEqual(before);
    const { purge } = recordOf(scene);
    expect(purge).toMatchObject({ phase: 'BLOCKED', blockedReason: 'STREAM_REBORN' });
    expect(purge.lastError).toMatch(
      /a new incarnation of the stream began at .*node\.stream\.json.* is older/,
    );
    expect(purge.lastError).toContain(
      `sexton purge retry 'app' --incarnation ${dead.incarnation} --discard-new-writes`,
    );
    await world.assertClean();
  });

  it('names the version if only old versions are older', async () => {
    const scene = await deleted({ versioning: 'enabled' });
    const { world, dead } = scene;
    for (const key of world.store.keys('app/')) world.store.remove(key);
    world.recreate('app/');
    world.lead();
    await world.untilPhase(dead, 'BLOCKED');
    expect(recordOf(scene).purge.lastError).toMatch(
      /the old version \S+ of "app\/.*", not its current one, is older/,
    );
  });

  it('continues when an operator discards the new writes, and deletes them too', async () => {
    const { world, dead } = await deleted();
    world.recreate('app/');
    world.lead();
    await world.untilPhase(dead, 'BLOCKED');
    world.catalog.retry('app');
    await world.clock.advance(MINUTE_MS);
    expect(world.phase(dead)).toBe('BLOCKED');
    world.newIncarnation.clear();
    expect(world.catalog.retry('app', true)).toMatchObject({ ok: true });
    await world.until(dead, 'PURGED', MINUTE_MS);
    expect(world.store.leftBelow('app/')).toEqual([]);
    await world.assertClean();
  });

  it('after the first look does not send the prepared request', async () => {
    const { world, dead } = await deleted();
    const { leader } = world.lead();
    const confirm = leader.confirmLeadership.bind(leader);
    leader.confirmLeadership = () => {
      if (world.newIncarnation.size === 0) world.recreate('app/');
      return confirm();
    };
    await world.untilPhase(dead, 'BLOCKED');
    expect(world.store.requestsOf('delete')).toEqual([]);
    expect(world.store.keys('app/')).toHaveLength(5 + 2 + 3);
    await world.assertClean();
  });

  it('between two batches deletes nothing more', async () => {
    const { world, dead } = await deleted({ pageKeys: 10 }, 100);
    let sent = 0;
    world.onRequest = (request) => {
      if (request.kind === 'delete' && ++sent === 3) world.recreate('app/');
      return undefined;
    };
    world.lead({ deleteBatchMax: 10, requestConcurrencyMax: 1 });
    await world.untilPhase(dead, 'BLOCKED');
    expect(sent).toBe(3);
    const targets = world.store.requests.flatMap(({ request }) =>
      request.kind === 'delete' ? request.targets : [],
    );
    expect(world.store.keys('app/')).toHaveLength(102 - targets.length + 3);
    await world.assertClean();
  });

  it('in the metadata pass keeps the remaining metadata', async () => {
    const scene = await deleted();
    const { world, dead } = scene;
    once(
      world,
      (request) => names(request, 'app/.stream/.schema'),
      () => world.recreate('app/'),
    );
    world.lead({ deleteBatchMax: 1, requestConcurrencyMax: 1 });
    await world.untilPhase(dead, 'BLOCKED');
    expect(recordOf(scene).purge.blockedReason).toBe('STREAM_REBORN');
    expect(world.store.keys('app/')).toContain('app/.stream/.stream.json');
    await world.assertClean();
  });

  it('is PURGED when everything left is younger, and the new incarnation is adopted when the prefix is free', async () => {
    const scene = await recreatedInTheEnd();
    const { world, dead, keys } = scene;
    const { reusableAfterMs, sweep } = recordOf(scene);
    expect(sweep.nextTimeMs).toBe(reusableAfterMs);
    await world.clock.runUntil(() => (recreatedOf(scene)?.length ?? 0) > 0, 10 * MINUTE_MS);
    expect(world.clock.wallMs()).toBeGreaterThanOrEqual(reusableAfterMs!);
    const [recreated] = recreatedOf(scene) ?? [];
    const adopted = world.catalog.stream(recreated?.adoptedAs ?? 0);
    expect(adopted).toMatchObject({ name: 'app', state: 'ACTIVE', prefix: 'app/', prefixReusable: true });
    expect(recreated).toMatchObject({ incarnation: dead.incarnation, prefix: 'app/', obstacle: undefined });
    // The sweeps of the deleted incarnation do not touch the new one, and they end.
    await world.clock.advance(3 * DAY_MS);
    expect(world.store.keys('app/')).toEqual([...keys].sort());
    expect(world.catalog.stream(dead.incarnation)).toBeUndefined();
    expect(world.catalog.count('adoptStream')).toBe(1);
    expect(world.catalog.events.some(({ kind }) => kind === 'RESIDUE_SWEPT')).toBe(false);
    // Shown for an hour.
    expect(recreatedOf(scene)).toEqual([]);
    await world.assertClean();
  });

  it('is swept and adopted although no sweeps are configured', async () => {
    const scene = await recreatedInTheEnd({ sweepAfterMs: [] });
    const { world, dead } = scene;
    await world.clock.runUntil(() => world.catalog.stream(dead.incarnation) === undefined, HOUR_MS);
    expect(recreatedOf(scene)).toMatchObject([{ obstacle: undefined }]);
    expect(world.catalog.summary().streams.ACTIVE).toBe(1);
    await world.assertClean();
  });

  it('does not abort unfinished uploads of the new incarnation', async () => {
    const { world, dead } = await deleted();
    once(
      world,
      (request) => request.kind === 'listUploads',
      () => {
        world.recreate('app/', 0);
        world.newIncarnation.add(world.store.putUpload('app/date=2026-02-01/new.parquet').key);
      },
    );
    world.lead();
    await world.until(dead, 'PURGED');
    await world.clock.advance(3 * DAY_MS);
    expect(world.store.requestsOf('abort')).toEqual([]);
    expect(world.store.uploadCount('app/')).toBe(1);
    await world.assertClean();
  });

  it('deletes new objects below a default prefix, because it is never reused', async () => {
    const world = new PurgeWorld();
    const dead = world.stream('app', 5);
    world.catalog.markDeleted('app');
    await world.clock.advance(MINUTE_MS);
    world.store.put(`${dead.prefix}.stream/.stream.json`, streamJson(world.clock.wallMs()));
    world.lead();
    await world.until(dead, 'PURGED');
    expect(world.store.leftBelow(dead.prefix)).toEqual([]);
    await world.assertClean();
  });

  it.each([
    ['cannot be read', () => 'garbage'],
    ['is as old as the tombstone', (deletedMs: number) => streamJson(deletedMs + 1)],
  ])('is blocked by metadata that %s, and continues when the metadata is gone', async (_what, content) => {
    const scene = await deleted();
    const { world, dead } = scene;
    world.store.put('app/.stream/.stream.json', content(recordOf(scene).deleteTimeMs!));
    world.lead();
    await world.untilPhase(dead, 'BLOCKED');
    expect(recordOf(scene).purge.blockedReason).toBe('METADATA_UNCLEAR');
    expect(world.store.requestsOf('delete')).toEqual([]);
    world.store.put('app/.stream/.stream.json', streamJson(0));
    await world.until(dead, 'PURGED', HOUR_MS);
    await world.assertClean();
  });
});

it('spares a new incarnation at whatever moment it begins, however many requests are in flight', async () => {
  const beginning = fc.record({
    // Later requests belong to the first sweep, an hour later.
    at: fc.integer({ min: 0, max: 60 }),
    objects: fc.integer({ min: 0, max: 60 }),
    pageKeys: fc.integer({ min: 1, max: 20 }),
    deleteBatchMax: fc.constantFrom(1, 5, 1_000),
    requestConcurrencyMax: fc.constantFrom(1, 4, 16),
    versioning: fc.constantFrom('never' as const, 'enabled' as const),
    conditionalDelete: fc.boolean(),
  });
  await fc.assert(
    fc.property(beginning, async ({ at, objects, deleteBatchMax, requestConcurrencyMax, ...store }) => {
      const scene = await deleted({ ...store, seed: at }, objects);
      const { world, dead } = scene;
      let keys: readonly string[] = [];
      let requests = 0;
      world.onRequest = () => {
        if (requests++ === at) keys = world.recreate('app/');
        return undefined;
      };
      world.lead({ deleteBatchMax, requestConcurrencyMax });
      const isOver = (): boolean => world.state(dead) === 'PURGED' || world.phase(dead) === 'BLOCKED';
      await world.clock.runUntil(isOver, HOUR_MS);
      await world.clock.advance(2 * HOUR_MS);
      expect(world.store.keys('app/')).toEqual(expect.arrayContaining([...keys]));
      // If older objects remain, an operator must decide. Otherwise the new incarnation is adopted, and nothing older is left.
      if (recordOf(scene).state === 'PURGED') {
        expect(world.store.keys('app/')).toEqual([...keys].sort());
        expect(world.catalog.summary().streams.ACTIVE).toBe(keys.length === 0 ? 0 : 1);
      } else expect(recordOf(scene).purge.blockedReason).toBe('STREAM_REBORN');
      await world.assertClean();
    }),
    { numRuns: cases(60) },
  );
});

describe('keys that recur in every incarnation', () => {
  interface Sent {
    readonly keys: readonly string[];
    readonly lifetimeMs: number;
    readonly conditions: number;
  }

  async function sentOf(
    options: WorldOptions,
    prefix = 'app/',
  ): Promise<{ world: PurgeWorld; sent: Sent[] }> {
    const world = new PurgeWorld({ ...options, latencyMs: 0 });
    const dead = world.stream('app', 3, unlessEmpty(prefix));
    world.store.put(`${dead.prefix}date=2026-01-01/node.manifest.json`);
    const sent: Sent[] = [];
    const { onSend } = world.store;
    world.store.onSend = (one) => {
      onSend(one);
      const lifetimeMs = one.expiresAtMs - world.clock.wallMs();
      const conditions = one.targets.filter(({ ifMatch }) => ifMatch !== undefined).length;
      sent.push({
        keys: one.targets.map(({ key }) => key.slice(dead.prefix.length)),
        lifetimeMs,
        conditions,
      });
    };
    world.catalog.markDeleted('app');
    world.lead({ deleteBatchMax: 1 });
    await world.until(dead, 'PURGED');
    await world.assertClean();
    return { world, sent };
  }

  const isData = ({ keys }: Sent): boolean => keys[0]?.endsWith('.parquet') === true;

  it('are deleted by short-lived requests if the store honours no condition; so is data, because a node may upload it again', async () => {
    const { sent } = await sentOf({});
    expect(sent.filter(isData)).toHaveLength(3);
    for (const one of sent) {
      expect(one).toMatchObject({ conditions: 0 });
      expect(one.lifetimeMs).toBeLessThanOrEqual(EXPOSED_EXPIRY_MS);
      expect(one.lifetimeMs).toBeGreaterThan(EXPOSED_EXPIRY_MS - 1_000);
    }
  });

  it('are deleted with If-Match if the store honours it, with the normal expiry', async () => {
    const { sent } = await sentOf({ conditionalDelete: true });
    for (const one of sent) expect(one.conditions).toBe(1);
    expect(Math.min(...sent.map(({ lifetimeMs }) => lifetimeMs))).toBeGreaterThan(EXPOSED_EXPIRY_MS);
  });

  it('are deleted by version if there are versions, and without a condition below a default prefix', async () => {
    for (const { sent } of [await sentOf({ versioning: 'enabled' }), await sentOf({}, '')])
      expect(Math.min(...sent.map(({ lifetimeMs }) => lifetimeMs))).toBeGreaterThan(EXPOSED_EXPIRY_MS);
  });

  it('are deleted by short-lived requests while versioning is suspended: the version is null in every incarnation', async () => {
    const { sent } = await sentOf({ versioning: 'suspended' });
    expect(Math.max(...sent.map(({ lifetimeMs }) => lifetimeMs))).toBeLessThanOrEqual(EXPOSED_EXPIRY_MS);
  });

  it('are spared by the condition if a new incarnation writes them while their delete is in flight', async () => {
    const { world, dead } = await deleted({ conditionalDelete: true });
    const { onSend } = world.store;
    world.store.onSend = (sent) => {
      onSend(sent);
      const isLast = sent.targets.some(({ key }) => key === 'app/.stream/.stream.json');
      if (!isLast || world.newIncarnation.size > 0) return;
      world.store.put('app/.stream/.stream.json', streamJson(world.clock.wallMs()));
      world.newIncarnation.add('app/.stream/.stream.json');
    };
    world.lead();
    await world.until(dead, 'PURGED');
    expect(world.store.keys('app/')).toEqual(['app/.stream/.stream.json']);
    await world.assertClean();
  });
});

describe('looks and the throttle', () => {
  it('do not wait for each other when only one request is allowed', async () => {
    const { world, dead } = await deleted({ pageKeys: 10 }, 100);
    world.lead({ requestConcurrencyMax: 1, deleteBatchMax: 10 });
    await world.until(dead, 'PURGED', MINUTE_MS);
    await world.assertClean();
  });

  it('P6: a throttled look slows the purge down but does not fail it', async () => {
    const { world, dead } = await deleted({ pageKeys: 10 }, 100);
    let throttled = 0;
    world.onRequest = (request) =>
      request.kind === 'listObjects' && request.prefix === 'app/.stream' && ++throttled <= 6
        ? { error: storeError('THROTTLED', 'SlowDown') }
        : undefined;
    const { purger } = world.lead({ deleteBatchMax: 10 });
    await world.until(dead, 'PURGED', 10 * MINUTE_MS);
    expect(world.catalog.stream(dead.incarnation)?.purge.attempts).toBe(0);
    expect(purger.status().throttledTotal).toBeGreaterThanOrEqual(6);
    await world.assertClean();
  });

  it('are retried like any request, and end the attempt when they keep failing', async () => {
    const scene = await deleted();
    const { world, dead } = scene;
    world.onRequest = (request) =>
      request.kind === 'get' && request.key.startsWith('app/')
        ? { error: storeError('TRANSIENT') }
        : undefined;
    world.lead();
    await world.untilPhase(dead, 'RETRYING');
    expect(recordOf(scene).purge.lastError).toMatch(/TRANSIENT/);
    world.onRequest = () => undefined;
    await world.until(dead, 'PURGED', HOUR_MS);
    await world.assertClean();
  });

  it('that are refused name the missing permission', async () => {
    const scene = await deleted();
    const { world, dead } = scene;
    world.onRequest = (request) =>
      request.kind === 'get' && request.key.startsWith('app/')
        ? { error: storeError('ACCESS_DENIED', 'AccessDenied') }
        : undefined;
    world.lead();
    await world.untilPhase(dead, 'BLOCKED');
    const { purge } = recordOf(scene);
    expect(purge.blockedReason).toBe('ACCESS_DENIED');
    expect(purge.lastError).toMatch(/^access denied: allow .*reading the metadata/);
    await world.assertClean();
  });
});
