/** P10: after a restore from a backup, purges wait for an operator. */
import { describe, expect, it } from 'vitest';
import { isLostPrefix } from '../../../../src/service/audit/judgement.js';
import { markOutdated } from '../../../../src/service/catalog/cluster/recovery.js';
import { readPrefix } from '../../../../src/service/catalog/streams/ownership.js';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld } from './purge-world.js';

describe('a cluster restored from a backup (P10)', () => {
  it('purges nothing until an operator resumes purges, whatever is due and whichever node leads', async () => {
    const world = new PurgeWorld();
    const undeletedSince = world.stream('app', 10);
    world.catalog.markDeleted('app');
    world.catalog.restored();
    for (let term = 0; term < 3; term++) {
      const { leader, purger } = world.lead();
      await world.clock.advance(600_000);
      expect(purger.status()).toMatchObject({ running: false, stopKind: 'restored' });
      expect(purger.status().notReadyReason).toMatch(/restored from a backup.*backup\.md/);
      leader.depose();
    }
    expect(world.state(undeletedSince)).toBe('DELETED');
    expect(world.store.requestsOf('delete')).toEqual([]);
    // The operator sees the reason and undeletes the stream before anything is purged.
    world.catalog.must({
      kind: 'undelete',
      tenant: '',
      name: 'app',
      incarnation: undefined,
      ifRevision: undefined,
    });
    const dead = world.stream('dead', 10);
    const { purger } = world.lead();
    world.catalog.recover();
    world.catalog.markDeleted('dead');
    await world.until(dead, 'PURGED');
    expect(purger.status()).toMatchObject({ running: true, stopKind: undefined });
    expect(world.store.keys(undeletedSince.prefix)).toHaveLength(12);
    await world.assertClean();
  });

  it('continues no purge that had begun, and starts no sweep', async () => {
    const world = new PurgeWorld({ pageKeys: 10, latencyMs: 50 });
    const purged = world.stream('purged', 1);
    world.catalog.markDeleted('purged');
    const { leader } = world.lead();
    await world.until(purged, 'PURGED');
    const begun = world.stream('begun', 500);
    world.catalog.markDeleted('begun');
    await world.until(begun, 'PURGING');
    leader.depose();
    world.store.put(`${purged.prefix}late`);
    world.catalog.restored();
    const sent = world.store.requestsOf('delete').length;
    world.lead();
    await world.clock.advance(7_200_000);
    expect(world.store.requestsOf('delete')).toHaveLength(sent);
    world.catalog.recover();
    await world.until(begun, 'PURGED');
    await world.clock.runUntil(() => world.store.keys('purged/').length === 0, 60_000);
    await world.assertClean();
  });

  it('marks the restore only once, and clears the mark when an operator pauses purges', () => {
    const world = new PurgeWorld();
    world.catalog.restored();
    world.catalog.restored();
    expect(world.catalog.summary()).toMatchObject({ purgesPaused: true, pausedByRestore: true });
    world.catalog.pause(undefined, false);
    expect(world.catalog.summary()).toMatchObject({ purgesPaused: false, pausedByRestore: false });
    world.catalog.pause(undefined, true);
    expect(world.catalog.summary()).toMatchObject({ purgesPaused: true, pausedByRestore: false });
  });
});

describe("an outdated catalog and a person's pause", () => {
  it.each([
    ['pause', 'restore'],
    ['restore', 'pause'],
    ['pause', 'evidence'],
    ['evidence', 'pause'],
  ] as const)('%s, then %s: the first resume leaves the pause', (first, second) => {
    const { catalog } = new PurgeWorld();
    const steps = {
      pause: () => catalog.apply({ ...markOutdated('case 88'), isOutdated: undefined }),
      restore: () => catalog.restored(),
      evidence: () => catalog.apply(markOutdated('a newer backup')),
    };
    steps[first]();
    steps[second]();
    expect(catalog.summary().pausedByRestore).toBe(true);
    catalog.pause(undefined, false);
    expect(catalog.summary()).toMatchObject({
      purgesPaused: true,
      pause: { reason: 'case 88' },
      pausedByRestore: false,
    });
    catalog.pause(undefined, false);
    expect(catalog.summary().purgesPaused).toBe(false);
  });

  it('let an audit take any numbered folder for a lost stream, until the recovery is finished', () => {
    const { catalog } = new PurgeWorld();
    const isLost = () =>
      isLostPrefix('new/8/', { ...readPrefix(catalog.reader, 'new/8/'), revision: 2, anyBelow: false });
    catalog.apply(markOutdated('a newer backup'));
    expect(isLost()).toBe(true);
    catalog.recover();
    expect(isLost()).toBe(false);
  });
});

describe('a stream that is DELETED in the backup', () => {
  type Write = (world: PurgeWorld, prefix: string) => void;
  const object: Write = ({ store }, prefix) => store.put(`${prefix}z.log`);
  const upload: Write = ({ store }, prefix) => store.putUpload(`${prefix}z.log`);

  /** `write` happens in the old cluster, an hour into a grace period of a day. */
  async function restored(prefix: string | undefined, write: Write) {
    const world = new PurgeWorld({ pageKeys: 2 });
    const stream = world.stream('web', 6, prefix);
    world.catalog.markDeleted('web', DAY_MS);
    await world.clock.advance(HOUR_MS);
    write(world, stream.prefix);
    world.catalog.restored();
    world.catalog.recover();
    await world.clock.advance(DAY_MS - HOUR_MS - MINUTE_MS);
    return { world, stream };
  }

  const checkOf = ({ terms }: PurgeWorld, { incarnation }: StreamRecord) =>
    terms.at(-1)?.purger.status().heldBack.get(incarnation);
  const undelete = {
    kind: 'undelete',
    tenant: '',
    name: 'web',
    incarnation: undefined,
    ifRevision: undefined,
  } as const;

  it.each([
    ['an object below a default prefix', undefined, object],
    ["an object below Parseable's prefix", 'web/', object],
    ['an unfinished upload', undefined, upload],
  ])(
    'can still be undeleted under every leader, if %s is from after the delete',
    async (_, prefix, write) => {
      const { world, stream } = await restored(prefix, write);
      for (let term = 0; term < 2; term++) {
        world.terms.at(-1)?.leader.depose();
        world.lead();
        await world.clock.advance(15 * MINUTE_MS);
        expect(checkOf(world, stream)).toMatchObject({
          blockedReason: 'STREAM_REBORN',
          lastError: expect.stringContaining(
            `sexton stream undelete 'web' --incarnation ${stream.incarnation}`,
          ),
        });
      }
      expect(world.catalog.count('beginDrain')).toBe(0);
      world.catalog.must(undelete);
      expect(checkOf(world, stream)).toBeUndefined();
      await world.assertClean();
    },
  );

  it('is purged once new writes are discarded', async () => {
    const { world, stream } = await restored('web/', object);
    world.lead();
    await world.clock.runUntil(() => checkOf(world, stream) !== undefined);
    expect(world.catalog.retry('web', true).ok).toBe(true);
    await world.until(stream, 'PURGED', MINUTE_MS);
    expect(world.store.keys('web/')).toEqual([]);
    await world.assertClean();
  });

  it('is purged after an undelete and a new delete', async () => {
    const { world, stream } = await restored(undefined, object);
    world.lead();
    await world.clock.runUntil(() => checkOf(world, stream) !== undefined);
    world.catalog.must(undelete);
    world.catalog.markDeleted('web');
    await world.until(stream, 'PURGED', MINUTE_MS);
    await world.assertClean();
  });

  it('waits while its prefix cannot be listed, and needs no operator without newer objects', async () => {
    const { world, stream } = await restored(undefined, () => undefined);
    const error = new ObjectStoreError('TRANSIENT', undefined, 'timed out');
    world.onRequest = (request) =>
      request.kind === 'listObjects' && request.prefix === stream.prefix ? { error } : undefined;
    world.lead();
    await world.clock.advance(5 * MINUTE_MS);
    expect([world.state(stream), checkOf(world, stream)?.blockedReason]).toEqual(['DELETED', 'NONE']);
    world.onRequest = () => undefined;
    await world.until(stream, 'PURGED', 2 * MINUTE_MS);
    expect(checkOf(world, stream)).toBeUndefined();
    await world.assertClean();
  });
});
