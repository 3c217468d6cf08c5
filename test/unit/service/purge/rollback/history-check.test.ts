/** What a leader knows about lost history, and how long callers wait for it (P10). */
import { afterEach, expect, it } from 'vitest';
import { markOutdated } from '../../../../../src/service/catalog/cluster/recovery.js';
import { readSummary } from '../../../../../src/service/catalog/queries.js';
import type { Command } from '../../../../../src/service/catalog/types.js';
import type { BucketDoubt, PurgeCluster } from '../../../../../src/service/purge/purge-cluster.js';
import { HistoryCheck } from '../../../../../src/service/purge/rollback/history-check.js';
import { delay } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { pause, TestCatalog } from '../../catalog/support/memory-catalog.js';

let leading: AbortController;
afterEach(() => leading.abort(new Error('the test is over')));

const OUR_MARKER = { cluster_id: 'logs', cluster_uid: 'ours', bucket_id: 'b' };

function member({ isBound = true, hasBackups = true } = {}) {
  leading = new AbortController();
  const clock = new VirtualClock();
  const catalog = TestCatalog.guarded();
  if (isBound) catalog.apply({ kind: 'bindBucket', bucketId: 'b', replaces: undefined });
  const world = {
    isLeader: true,
    uid: 'ours',
    marker: OUR_MARKER as object,
    listings: 0,
    listingMs: 0,
    down: '',
    doubt: undefined as BucketDoubt | undefined,
    answered: Promise.resolve(),
  };
  const reach = (part: string) =>
    world.down === part ? Promise.reject(new Error(`the ${part} is down`)) : world.answered;
  const summary = () => readSummary(catalog.store);
  const check = new HistoryCheck({
    clock,
    logger: silentLogger,
    summary,
    hasBackups,
    clusterUid: () => world.uid,
    isLeader: () => world.isLeader,
    store: {
      getObject: () => reach('bucket').then(() => Buffer.from(JSON.stringify(world.marker))),
      putObject: (_, bytes) =>
        Promise.resolve(void (world.marker = JSON.parse(Buffer.from(bytes).toString()) as object)),
    },
  });
  const cluster = {
    clusterId: 'logs',
    summary,
    propose: (command: Command) => Promise.resolve(catalog.apply(command)),
    onStreamChanged: () => () => undefined,
    bucketDoubt: () => world.doubt,
  } as unknown as PurgeCluster;
  const list = () => (world.listings++, delay(clock, world.listingMs).then(() => reach('place')));
  return {
    ...{ clock, catalog, world, check, summary },
    lead: () => check.lead(cluster, list, leading.signal),
    refresh: (maxMs = 1_000) => clock.run(check.refresh(maxMs, leading.signal)),
  };
}

it('an empty catalog waits for its bucket without a limit, and takes no stream while that is down', async () => {
  const { clock, world, check, lead } = member({ isBound: false, hasBackups: false });
  const { identity } = lead();
  world.down = 'bucket';
  await clock.advance(100_000);
  expect(check.knowledge).toBe('awaited');
  await expect(check.assertMarkerReadable(1_000, leading.signal)).rejects.toMatchObject({
    reason: 'STORAGE_NOT_READY',
    message: expect.stringContaining('the bucket is down'),
    retryAfterMs: undefined,
  });
  identity.ownsBucket();
  expect([check.isBlank, check.knowledge]).toEqual([false, 'earlier']);
});

it('confirms a bucket only by its marker in this term, and while the other voters agree', () => {
  const { world, check, lead } = member();
  expect(check.isBucketConfirmed).toBe(false);
  const { identity } = lead();
  expect(check.isBucketConfirmed).toBe(false);
  identity.ownsBucket();
  expect(check.isBucketConfirmed).toBe(true);
  for (const isShown of [false, true]) {
    world.doubt = { isShown, message: 'it may be a copy' };
    expect(check.isBucketConfirmed).toBe(false);
  }
  world.doubt = undefined;
  leading.abort(new Error('deposed'));
  expect(check.isBucketConfirmed).toBe(false);
});

it('an empty catalog lets a create try again if its bucket is only slow', async () => {
  const { clock, world, check } = member({ isBound: false, hasBackups: false });
  world.answered = new Promise(() => undefined);
  await expect(clock.run(check.assertMarkerReadable(1_500, leading.signal))).rejects.toMatchObject({
    reason: 'STORAGE_NOT_READY',
    retryAfterMs: expect.any(Number),
  });
});

it('uploads wait five seconds for a new leader with backups, and never for a follower', async () => {
  const { clock, world, check, lead } = member();
  world.down = 'place';
  lead();
  await clock.advance(4_999);
  expect(check.knowledge).toBe('awaited');
  await clock.advance(1);
  expect(check.knowledge).toBe('none');
  expect(check.obstacle).toContain('the place is down');
  expect(member({ hasBackups: false }).check.knowledge).toBe('none');
});

it("a question before the leader's services start waits for the first look", async () => {
  const { clock, lead, refresh } = member();
  clock.setTimer(100, lead);
  expect(await refresh()).toBe('recent');
});

it('looks once a second under load, and once a minute when idle', async () => {
  const { clock, world, lead, refresh } = member();
  world.listingMs = 10;
  lead();
  while (clock.monotonicMs() < 10_000) {
    expect(await Promise.all([refresh(), refresh()])).toEqual(['recent', 'recent']);
    await clock.advance(100);
  }
  expect(world.listings).toBe(10);
  await clock.advance(185_000);
  expect(world.listings).toBe(13);
});

it('a short outage only delays the purger, and a long one pauses it until the place returns', async () => {
  const { clock, world, check, lead } = member();
  const { cluster } = lead();
  await clock.advance(2_000);
  const told: string[] = [];
  cluster.onStreamChanged(() => told.push(cluster.knowledge()));
  world.down = 'place';
  clock.setTimer(3_000, () => (world.down = ''));
  await clock.run(cluster.confirmHistory());
  expect([check.knowledge, told]).toEqual(['recent', []]);
  world.down = 'place';
  await clock.advance(2_000);
  await clock.run(cluster.confirmHistory());
  expect([check.knowledge, told]).toEqual(['lapsed', ['lapsed']]);
  world.down = '';
  await clock.advance(5_000);
  expect(told).toEqual(['lapsed', 'recent']);
});

it('a jump of the clock voids every look that began before it', async () => {
  const { clock, world, check, lead, refresh } = member();
  world.listingMs = 100;
  lead();
  await clock.advance(50);
  clock.wallOffsetMs = 60_000;
  await clock.advance(100);
  expect(check.knowledge).toBe('none');
  expect(await refresh()).toBe('recent');
  clock.wallOffsetMs = 0;
  expect(check.knowledge).toBe('none');
});

it.each([
  ['a successor', { cluster_id: 'next' }, true],
  ['a successor with our name', { cluster_uid: 'next', earlier_owners: [OUR_MARKER] }, true],
  ['a predecessor with our name', { cluster_uid: 'earlier' }, false],
  ['the owner of another bucket', { cluster_id: 'next', bucket_id: 'c' }, false],
])('judges the marker of %s', async (_, fields, isOutdated) => {
  const { world, summary, lead, refresh } = member();
  world.marker = { ...OUR_MARKER, ...fields };
  lead();
  await refresh();
  expect(summary().pausedByRestore).toBe(isOutdated);
});

it('a successor with the same name puts its uid into the marker only after its resume', async () => {
  const { clock, catalog, world, lead } = member();
  world.uid = 'next';
  catalog.apply(markOutdated('a reinstall'));
  lead();
  await clock.advance(61_000);
  expect(world.marker).toEqual(OUR_MARKER);
  catalog.apply(pause(undefined, false));
  await clock.advance(61_000);
  expect(world.marker).toMatchObject({
    bucket_id: 'b',
    cluster_uid: 'next',
    earlier_owners: [{ cluster_uid: 'ours' }],
  });
});
