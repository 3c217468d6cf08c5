/**
 * The reported states of purges: each reason that blocks one and delays no other (P5), the reasons that stop all, and
 * the bounds on requests (P6).
 */
import { describe, expect, it } from 'vitest';
import type { BlockedReason } from '../../../../src/service/catalog/types.js';
import type { StoreErrorKind } from '../../../../src/service/objectstore/object-store.js';
import { storeError } from '../../../support/memory-object-store.js';
import { PurgeWorld } from './purge-world.js';

/** For each reason that concerns one stream: how to cause it for the stream `bad`. */
const POISONS: readonly (readonly [BlockedReason, (world: PurgeWorld) => () => void])[] = [
  ['ACCESS_DENIED', (world) => failing(world, 'ACCESS_DENIED')],
  ['BAD_CREDENTIALS', (world) => failing(world, 'BAD_CREDENTIALS')],
  ['BUCKET_MISSING', (world) => failing(world, 'NO_SUCH_BUCKET')],
  ['STORE_UNSUITABLE', (world) => failing(world, 'UNSUPPORTED')],
  [
    'OBJECT_LOCKED',
    (world) => {
      world.store.onKey = ({ key }) =>
        key.startsWith('bad/') ? { kind: 'failed', error: storeError('OBJECT_LOCKED') } : undefined;
      return () => (world.store.onKey = () => undefined);
    },
  ],
  [
    'NO_PROGRESS',
    (world) => {
      world.store.onKey = ({ key }) => (key.startsWith('bad/') ? { kind: 'lie' } : undefined);
      return () => (world.store.onKey = () => undefined);
    },
  ],
];

function failing(world: PurgeWorld, kind: StoreErrorKind): () => void {
  world.onRequest = (request) =>
    'prefix' in request && request.prefix.startsWith('bad/') ? { error: storeError(kind) } : undefined;
  return () => {
    world.onRequest = () => undefined;
  };
}

describe('P5: a blocked purge', () => {
  it.each(POISONS)(
    'for %s reports the reason, delays no other, and continues without help',
    async (reason, poison) => {
      const world = new PurgeWorld({ latencyMs: 10 });
      const bad = world.stream('bad', 30);
      world.catalog.markDraining('bad');
      const heal = poison(world);
      world.lead({ streamConcurrency: 1 });
      await world.untilPhase(bad, 'BLOCKED', 600_000);
      const { purge } = world.catalog.stream(bad.incarnation)!;
      expect(purge.blockedReason).toBe(reason);
      expect(purge.lastError).not.toBeUndefined();
      expect(purge.lastErrorTimeMs).toBeGreaterThan(0);
      expect(purge.nextAttemptTimeMs).toBeGreaterThan(world.clock.wallMs());

      // There is one slot, and the blocked stream returns to it repeatedly. The others are not affected.
      for (const name of ['good1', 'good2', 'good3']) {
        const good = world.stream(name, 50);
        world.catalog.markDeleted(name);
        await world.until(good, 'PURGED', 10_000);
      }
      expect(world.state(bad)).toBe('PURGING');
      heal();
      await world.until(bad, 'PURGED', 1_200_000);
      expect(world.catalog.stream(bad.incarnation)?.purge).toMatchObject({
        blockedReason: 'NONE',
        lastError: undefined,
        lastErrorTimeMs: undefined,
      });
      await world.assertClean();
    },
  );

  it('by untrusted listings deletes nothing, and the others continue once the listings are right', async () => {
    const world = new PurgeWorld();
    const bad = world.stream('bad', 30);
    world.catalog.markDraining('bad');
    world.store.strayKey = 'live/1';
    world.lead();
    await world.untilPhase(bad, 'BLOCKED');
    expect(world.catalog.stream(bad.incarnation)?.purge.blockedReason).toBe('LISTING_UNTRUSTED');
    expect(world.store.requestsOf('delete')).toEqual([]);
    world.store.strayKey = undefined;
    const good = world.stream('good', 5);
    world.catalog.markDeleted('good');
    await world.until(good, 'PURGED', 10_000);
    world.catalog.retry('bad');
    await world.until(bad, 'PURGED', 10_000);
    await world.assertClean();
  });
});

describe('the reason that stops every purge', () => {
  it('is reported: members that differ, a pause, the store', async () => {
    const world = new PurgeWorld();
    world.catalog.inDoubt = true;
    const stream = world.stream('app', 5);
    world.catalog.markDeleted('app');
    const { purger } = world.lead();
    const { leader } = world.terms[0]!;
    await world.clock.advance(60_000);
    expect(purger.status()).toMatchObject({ running: false, stopKind: 'stateInDoubt' });
    expect(purger.status().notReadyReason).toContain('members differ');
    expect(world.store.requestsOf('delete')).toEqual([]);

    // It takes precedence over a pause, because an operator must resolve it first.
    world.catalog.apply({
      kind: 'setPurgePaused',
      tenant: '',
      name: undefined,
      incarnation: undefined,
      paused: true,
    });
    expect(purger.status().stopKind).toBe('stateInDoubt');
    world.catalog.inDoubt = false;
    expect(purger.status()).toMatchObject({ stopKind: 'paused', notReadyReason: 'paused' });
    world.catalog.apply({
      kind: 'setPurgePaused',
      tenant: '',
      name: undefined,
      incarnation: undefined,
      paused: false,
    });
    await world.until(stream, 'PURGED', 10_000);
    expect(purger.status()).toMatchObject({ running: true, stopKind: undefined, notReadyReason: undefined });
    leader.depose();
    expect(purger.status().stopKind).toBe('starting');
    await world.assertClean();
  });
});

describe("another cluster's marker in the bucket (P9)", () => {
  it('is reported as such, and not as a failing store', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 5);
    world.catalog.markDeleted('app');
    const marker = { format: 1, cluster_id: 'elsewhere', claimed_time: '2026-01-01T00:00:00Z' };
    world.store.small.set('.sexton/owner.json', Buffer.from(JSON.stringify(marker)));
    const { purger } = world.lead();
    await world.clock.advance(10_000);
    expect(purger.status()).toMatchObject({ running: false, stopKind: 'foreignMarker' });
    expect(purger.status().notReadyReason).toContain('elsewhere');
    expect(world.state(stream)).toBe('DELETED');
    await world.assertClean();
  });
});

describe('progress', () => {
  it('survives a failover, and the estimate starts again', async () => {
    const world = new PurgeWorld({ pageKeys: 100, latencyMs: 50 });
    const stream = world.stream('app', 5_000);
    world.store.putUpload(`${stream.prefix}part`);
    world.catalog.markDeleted('app');
    const first = world.lead({ progressIntervalMs: 100 });
    await world.clock.runUntil(() => (first.purger.status().active[0]?.objectsDeleted ?? 0) > 2_000);
    const seen = first.purger.status().active[0]!;
    first.leader.depose();
    await world.clock.run(first.purger.done);
    const committed = world.catalog.stream(stream.incarnation)!.purge;
    expect(committed.objectsDeleted).toBeGreaterThan(seen.objectsDeleted - 1_000);
    expect(committed.beginTimeMs).toBeGreaterThan(0);
    const second = world.lead();
    await world.clock.runUntil(() => second.purger.status().active[0]?.estimate !== undefined);
    expect(second.purger.status().active[0]!.objectsDeleted).toBeGreaterThanOrEqual(committed.objectsDeleted);
    await world.until(stream, 'PURGED');
    const { objectsDeleted, uploadsAborted, beginTimeMs } = world.catalog.stream(stream.incarnation)!.purge;
    expect(uploadsAborted).toBe(1);
    expect(objectsDeleted).toBeGreaterThanOrEqual(5_002 - 100 * 16);
    expect(beginTimeMs).toBe(committed.beginTimeMs);
    await world.assertClean();
  });
});

describe('P6: the bounds on requests', () => {
  it('apply to all streams together, whatever the store could handle, and status shows them', async () => {
    const world = new PurgeWorld({ pageKeys: 20, latencyMs: 200 });
    for (let at = 0; at < 8; at++) {
      world.stream(`s${at}`, 200);
      world.catalog.markDeleted(`s${at}`);
    }
    const bounds = { requestConcurrencyMax: 6, requestsPerSecondMax: 20, streamConcurrency: 8 };
    const { purger } = world.lead(bounds);
    const begunMs = world.clock.monotonicMs();
    let inFlightMax = 0;
    let waitingMax = 0;
    for (let step = 0; step < 200; step++) {
      await world.clock.advance(50);
      const status = purger.status();
      inFlightMax = Math.max(inFlightMax, status.requestsInFlight);
      waitingMax = Math.max(waitingMax, status.requestsWaiting);
      expect(status).toMatchObject({ concurrencyMax: 6, requestsPerSecondMax: 20 });
      expect(status.requestsPerSecond).toBeLessThanOrEqual(21);
    }
    expect(inFlightMax).toBeGreaterThan(3);
    expect(inFlightMax).toBeLessThanOrEqual(6);
    expect(waitingMax).toBeGreaterThan(0);
    const seconds = (world.clock.monotonicMs() - begunMs) / 1_000;
    const gated = world.store.requests.filter(
      ({ request }) => !['probe', 'get', 'put'].includes(request.kind),
    );
    expect(gated.length).toBeLessThanOrEqual(seconds * 20 + 1);
    expect(gated.length).toBeGreaterThan(seconds * 15);
    await world.assertClean();
  });

  it('let no request be sent while the store wants a pause, and status shows for how long', async () => {
    const world = new PurgeWorld({ latencyMs: 10 });
    const stream = world.stream('app', 50);
    world.catalog.markDeleted('app');
    let slow = true;
    world.onRequest = (request) =>
      slow && request.kind === 'delete' ? { error: storeError('THROTTLED', 'SlowDown') } : undefined;
    const { purger } = world.lead({ quietInitialMs: 5_000, quietMaxMs: 5_000 });
    await world.clock.runUntil(() => purger.status().throttledTotal > 0);
    const { quietMs } = purger.status();
    expect(quietMs).toBeGreaterThan(2_000);
    expect(quietMs).toBeLessThanOrEqual(5_000);
    const sent = world.store.requests.length;
    await world.clock.advance(quietMs - 1);
    expect(world.store.requests.length).toBe(sent);
    slow = false;
    await world.until(stream, 'PURGED', 60_000);
    expect(purger.status().quietMs).toBe(0);
    await world.assertClean();
  });
});
