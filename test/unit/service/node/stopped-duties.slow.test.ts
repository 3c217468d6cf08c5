/** Stops each duty in turn, and reads the leader's status. The members are real, and their duties run in virtual time. */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { backupName, witnessName } from '../../../../src/service/backup/backup-names.js';
import type { BackupPlace } from '../../../../src/service/backup/backup-place.js';
import {
  type BackupMember,
  openScheduledBackups,
  type ScheduledBackups,
  scheduledBackups,
} from '../../../../src/service/backup/leader-backups.js';
import { folderOfMinute } from '../../../../src/service/bucket-layout/parseable/keys.js';
import { readOwnerMarker } from '../../../../src/service/objectstore/owner-marker.js';
import { StoreWatch } from '../../../../src/service/purge/store/store-watch.js';
import { IDLE_PURGES } from '../../../../src/service/purge/purge-status.js';
import { abortable } from '../../../../src/shared/abort.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import type { StoreRequest } from '../../../support/memory-bucket.js';
import { MemoryObjectStore, storeError } from '../../../support/memory-object-store.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import { PurgeWorld } from '../purge/purge-world.js';
import { TestCatalog } from '../catalog/support/memory-catalog.js';

let nodes: NodeCluster;
let world = new PurgeWorld();
let backups: ScheduledBackups | undefined;
let storeWatch: StoreWatch | undefined;
let ending: AbortController;

beforeAll(async () => {
  // With the test's clock, a stall of a busy machine looks like an offset between the members.
  nodes = await NodeCluster.start(3, { clockOffsetAlarmMs: HOUR_MS }, (id) => ({
    purgeStatus: () => world.terms.at(-1)?.purger.status() ?? IDLE_PURGES,
    serviceAlarms: () => backups?.alarms() ?? [],
    storeProblem: () => (id === 2 ? storeWatch?.problem : undefined),
  }));
  await nodes.until(() => nodes.node(1).sessions.asLeader());
});
afterAll(() => nodes.stop());
beforeEach(() => {
  world = new PurgeWorld({ pageKeys: 5 });
  ending = new AbortController();
});
afterEach(async () => {
  ending.abort(new Error('the test is over'));
  await world.assertClean();
});

async function alarmsAfter(minutes: number): Promise<string> {
  await world.clock.advance(minutes * MINUTE_MS);
  return (await nodes.node(1).alarms()).map(({ kind, message }) => `${kind}: ${message}`).join('\n');
}

/** For alarms that need a real disk or a report of another member. */
const until = (expected: RegExp) =>
  nodes.until(async () => expected.test(await alarmsAfter(0.1)) || undefined);

function fail(kind: StoreRequest['kind'], mentioning = 'web/'): void {
  world.onRequest = (request) =>
    request.kind === kind && JSON.stringify(request).includes(mentioning)
      ? { error: storeError('TRANSIENT') }
      : undefined;
}

function deleted(name: string, objects = 20, graceMs = 1_000) {
  world.stream(name, objects);
  return world.catalog.markDeleted(name, graceMs);
}

describe('a purge', () => {
  it.each<[string, () => unknown, string]>([
    ['its last look fails', () => fail('listObjects'), 'listing objects'],
    ['its last look fails on a later page', () => fail('listObjects', '.parquet'), 'listing objects'],
    ['its deletes fail', () => fail('delete'), 'deleting objects'],
    ['its uploads cannot be listed', () => fail('listUploads'), 'listing unfinished uploads'],
    ['a request hangs', () => (world.store.hangsOn = 'web/'), 'the object store may not be answering'],
  ])('is overdue while %s', async (_, stop, cause) => {
    const [web, api] = [deleted('web'), deleted('api', 0)];
    stop();
    world.lead();
    expect(await alarmsAfter(5)).toBe('');
    expect(await alarmsAfter(2)).toMatch(
      new RegExp(`^PURGE_OVERDUE: the purge of web has made no progress for . min: ${cause}.*$`),
    );
    expect(world.state(api)).toBe('PURGED');
    world.onRequest = () => undefined;
    world.store.hangsOn = undefined;
    await world.until(web, 'PURGED', 2 * HOUR_MS);
    expect(await alarmsAfter(1)).toBe('');
  });

  it('makes no progress by listing again what it listed before it was first watched', async () => {
    deleted('web', 3);
    fail('delete');
    world.lead();
    expect(await alarmsAfter(6.5)).toMatch(/^PURGE_OVERDUE: the purge of web/);
  });

  it('is overdue if it is never started', async () => {
    world.lead();
    await world.clock.advance(1_000);
    world.store.hangsOn = 'owner.json';
    deleted('web', 1, 2 * MINUTE_MS);
    expect(await alarmsAfter(9)).toMatch(/^PURGE_OVERDUE: the purge of web/);
  });

  it.each<[string, () => unknown, RegExp]>([
    ['held', () => world.catalog.hold('web'), /^$/],
    ['paused', () => world.catalog.pause('web', true), /^$/],
    ['paused with all others', () => world.catalog.pause(undefined, true), /^PURGES_STOPPED.*$/],
    [
      'blocked',
      () =>
        (world.onRequest = ({ kind }) =>
          kind === 'listObjects' ? { error: storeError('ACCESS_DENIED') } : undefined),
      /^PURGE_BLOCKED.*$/,
    ],
  ])('is not overdue once it is %s', async (_, change, expected) => {
    deleted('web');
    fail('listObjects');
    world.lead();
    expect(await alarmsAfter(7)).toMatch(/^PURGE_OVERDUE/);
    change();
    expect(await alarmsAfter(10)).toMatch(expected);
  });

  it('is not overdue in its grace period, during a long look, or behind a slow purge', async () => {
    const web = deleted('web', 300, 10 * MINUTE_MS);
    const api = deleted('api', 1, 11 * MINUTE_MS);
    world.lead({ streamConcurrency: 1, requestConcurrencyMax: 1 });
    await world.clock.advance(1_000);
    world.store.latencyMs = 10_000;
    expect([await alarmsAfter(18), world.state(web)]).toEqual(['', 'DELETED']);
    while (world.state(api) !== 'PURGED') expect(await alarmsAfter(1)).toBe('');
  });

  it('is overdue after an hour of waiting for nodes, not counting the time of another alarm', async () => {
    world.catalog.hasSessionAlarm = true;
    deleted('web');
    world.catalog.sessionsDrained = () => false;
    world.lead();
    expect(await alarmsAfter(90)).toBe('');
    world.catalog.hasSessionAlarm = false;
    expect(await alarmsAfter(59)).toBe('');
    expect(await alarmsAfter(2)).toMatch(/^PURGE_OVERDUE: .* it waits for nodes/);
    world.catalog.sessionsDrained = () => true;
    expect(await alarmsAfter(1)).toBe('');
  });
});

it('a sweep is overdue while it fails', async () => {
  world.lead();
  await world.until(deleted('web'), 'PURGED');
  fail('listObjects');
  expect(await alarmsAfter(64)).toBe('');
  expect(await alarmsAfter(3)).toMatch(/^PURGE_OVERDUE: the sweep of web .* listing objects/);
  world.onRequest = () => undefined;
  expect(await alarmsAfter(11)).toBe('');
});

it('a running sweep gains no time from the progress of the one before it', async () => {
  world.lead();
  for (const name of ['api', 'web']) await world.until(deleted(name), 'PURGED');
  await world.clock.advance(59 * MINUTE_MS);
  world.store.latencyMs = 35_000;
  world.store.hangsOn = 'web/';
  const earlier = world.store.requests.length;
  while (!JSON.stringify(world.store.requests.slice(earlier)).includes('web/'))
    await world.clock.advance(1_000);
  expect(await alarmsAfter(5)).toMatch(/^PURGE_OVERDUE: the sweep of web/);
});

it('a stream that cannot be listed does not hide the new events of the next one', async () => {
  for (const name of ['web', 'api']) {
    world.stream(name, 0, `${name}/`);
    world.catalog.markDeleted(name, HOUR_MS);
  }
  fail('listObjects');
  world.lead();
  expect(await alarmsAfter(3)).toBe('');
  world.store.put(`api/${folderOfMinute(world.clock.wallMs())}/host.data.parquet`);
  expect(await alarmsAfter(3)).toMatch(/^PURGE_BLOCKED: stream api/);
});

/** Begins a term of the backups. By default, their rollback check sees an empty catalog. */
function leadWith(scheduled: ScheduledBackups, { logger = silentLogger, catalog = new TestCatalog() } = {}) {
  const backupMetrics = { saved: () => undefined, failed: () => undefined };
  const leader = Object.assign(world.lead().leader, {
    reader: () => catalog.store,
    store: world.store.as('leader'),
  });
  const node = { cluster: nodes.node(1).cluster, clock: world.clock, logger, backupMetrics };
  return scheduled.whileLeading(node, leader, ending.signal);
}

it('backups are overdue while their place cannot be written', async () => {
  const location = join(nodes.directory, 'backups');
  backups = await openScheduledBackups({ location, everyMs: HOUR_MS, keepCount: 2 }, {
    dataDirectory: nodes.directory,
    env: {},
  } as BackupMember);
  await writeFile(location, 'not a directory');
  const { done } = leadWith(backups);
  // The listing is repeated once after a second, and then the first failure raises the alarm.
  await expect.poll(() => world.clock.advance(100).then(() => backups?.alarms())).toHaveLength(1);
  await until(/^BACKUP_OVERDUE: .*(ENOTDIR|EEXIST).*$/);
  await rm(location);
  await until(/^$/);
  ending.abort(new Error('leadership is over'));
  await done;
});

it("backups in the logs' bucket wait for its marker, and raise no alarm for a short outage", async () => {
  const { cluster } = nodes.node(1);
  await nodes.until(() => cluster.clusterUid());
  let listings = 0;
  const down = () => Promise.reject(new Error(`listing ${++listings} failed`));
  const place = { description: 'the bucket', list: down } as unknown as BackupPlace;
  const owned = Promise.withResolvers<void>();
  backups = scheduledBackups(place, { everyMs: HOUR_MS, keepCount: 2 }, systemRandom, () => owned.promise);
  const { done } = leadWith(backups);
  await world.clock.advance(10 * MINUTE_MS);
  expect([listings, backups.alarms()]).toEqual([0, []]);
  owned.resolve();
  await world.clock.advance(4 * MINUTE_MS);
  expect([listings > 0, backups.alarms()]).toEqual([true, []]);
  await world.clock.advance(2 * MINUTE_MS);
  expect(backups.alarms()).toMatchObject([{ kind: 'BACKUP_OVERDUE' }]);
  ending.abort(new Error('leadership is over'));
  await done;
});

it.each(['list', 'read'])('a term ends although a %s of the backups hangs', async (hanging) => {
  const { cluster } = nodes.node(1);
  await nodes.until(() => cluster.clusterUid());
  const catalog = new TestCatalog();
  catalog.apply({ kind: 'assignClusterUid', clusterUid: 'a'.repeat(32) });
  const foreign = witnessName(
    { clusterId: cluster.clusterId, uid: 'b'.repeat(32), generation: 1, hasProtections: false },
    0,
  );
  let hangs = 0;
  const hang = () =>
    new Promise<never>(() => {
      hangs++;
    });
  const place: BackupPlace = {
    description: 'a store that hangs',
    list:
      hanging === 'list'
        ? hang
        : () => Promise.resolve([backupName(cluster.clusterId, world.clock.wallMs()), foreign]),
    async *read() {
      yield await hang();
    },
    save: (_name, _content, signal) => abortable(new Promise<void>(() => undefined), signal!),
    remove: hang,
    close: () => undefined,
  };
  const backupMetrics = { saved: () => undefined, failed: () => undefined };
  const leader = Object.assign(world.lead().leader, {
    reader: () => catalog.store,
    store: world.store.as('leader'),
  });
  const { done } = scheduledBackups(place, { everyMs: HOUR_MS, keepCount: 2 }, systemRandom).whileLeading(
    { cluster, clock: world.clock, logger: silentLogger, backupMetrics },
    leader,
    ending.signal,
  );
  await world.clock.advance(MINUTE_MS);
  ending.abort(new Error('leadership is over'));
  await done;
  expect(hangs).toBe(1);
});

it('a follower is named while it cannot read the bucket, unless the leader cannot either', async () => {
  const { clock } = world;
  const refused = { error: storeError('BAD_CREDENTIALS') };
  let store = world.store;
  world.lead();
  await clock.advance(1_000);
  const [marker] = await Promise.all([
    readOwnerMarker(store.as('leader'), ending.signal),
    clock.advance(1_000),
  ]);
  storeWatch = new StoreWatch({
    clock,
    store: { getObject: (...args) => store.as('follower').getObject(...args) },
    clusterId: marker!.clusterId,
    isJoining: false,
    boundId: () => marker!.bucketId,
  });
  const done = storeWatch.run(silentLogger, ending.signal);
  await clock.advance(1_000);
  world.onRequest = (_, caller) => (caller === 'follower' ? refused : undefined);
  expect([await alarmsAfter(2), storeWatch.problem]).toEqual(['', undefined]);
  await until(/^MEMBER_WITHOUT_STORE: member 2 .*BAD_CREDENTIALS.*$/);
  world.onRequest = () => refused;
  expect(await alarmsAfter(2)).toMatch(/^STORAGE_NOT_READY.*run 'sexton leader transfer'$/);
  world.onRequest = () => undefined;
  store = new MemoryObjectStore({ clock });
  await until(/^MEMBER_WITHOUT_STORE: member 2 .* is missing.*$/);
  store = world.store;
  await until(/^$/);
  store = new MemoryObjectStore({ clock });
  await clock.advance(MINUTE_MS + 1_000);
  expect(storeWatch.problem).toContain('is missing');
  store = world.store;
  await until(/^$/);
  ending.abort(new Error('the node stops'));
  await done;
});

it.each([
  ['a key that is refused', undefined, /BAD_CREDENTIALS/],
  ["another cluster's bucket", { cluster_id: 'other', bucket_id: 'b1' }, /names the cluster "other"/],
  ['another bucket of the same name', { cluster_id: 'ours', bucket_id: 'b2' }, /id of another bucket/],
])('a member that starts with %s says so at once', async (_, marker, expected) => {
  const watch = new StoreWatch({
    clock: world.clock,
    store: { getObject: () => getObject() },
    isJoining: false,
    clusterId: 'ours',
    takeOverFrom: 'former',
    boundId: () => 'b1',
  });
  const getObject = () =>
    marker === undefined
      ? Promise.reject(storeError('BAD_CREDENTIALS'))
      : Promise.resolve(Buffer.from(JSON.stringify(marker)));
  const done = watch.run(silentLogger, ending.signal);
  await world.clock.advance(0);
  expect(watch.problem).toMatch(expected);
  marker = { cluster_id: 'ours', bucket_id: 'b1' };
  await world.clock.advance(2_000);
  expect(watch.problem).toBeUndefined();
  ending.abort(new Error('the node stops'));
  await done;
});

it('a member accepts the marker that the leader has not taken over yet', async () => {
  const deps = { clock: world.clock, clusterId: 'ours', takeOverFrom: 'former', boundId: () => 'b1' };
  const marker = Buffer.from(JSON.stringify({ cluster_id: 'former', bucket_id: 'b1' }));
  const store = { getObject: () => Promise.resolve(marker) };
  const watch = new StoreWatch({ ...deps, store, isJoining: false });
  const done = watch.run(silentLogger, ending.signal);
  await world.clock.advance(2_000);
  expect(watch.problem).toBeUndefined();
  ending.abort(new Error('the node stops'));
  await done;
});
