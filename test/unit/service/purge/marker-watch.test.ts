/** The leader's look for markers of Parseable's own deletes that threaten a stream which should be kept. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { SCAN_LIMITS } from '../../../../src/addons/reports/scan/options.js';
import type { StoreRequest } from '../../../support/memory-bucket.js';
import { MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld } from './purge-world.js';

const MARKER = '.tombstones/web/.tombstone';
const ROUND_MS = 80_000;

let world: PurgeWorld;
let web: StreamRecord;
const requestScan = vi.fn(() => Promise.resolve());

const scans = () => requestScan.mock.calls.length;
const status = () => world.terms.at(-1)?.purger.status();
const marked = () => status()?.markedStreams.map(({ name, key }) => `${name} ${key}`);
const isLook = (request: StoreRequest) => request.kind === 'listObjects' && request.prefix === '.tombstones/';
const looks = () => world.store.requests.filter(({ request }) => isLook(request)).length;

async function beginPurge(): Promise<void> {
  world.catalog.sessionsDrained = () => false;
  world.catalog.markDeleted('web');
  await world.until(web, 'PURGING');
}

beforeEach(() => {
  world = new PurgeWorld({ versioning: 'enabled' });
  world.catalog.servesParseable = true;
  web = world.stream('web', 3, 'web/');
  requestScan.mockClear();
  world.lead({}, { requestScan });
});
afterEach(() => world.assertClean());

it.each<[string, () => unknown]>([
  ['ACTIVE', () => undefined],
  ['DELETED', () => world.catalog.markDeleted('web', 60 * MINUTE_MS)],
  ['held during its purge', () => beginPurge().then(() => world.catalog.hold('web'))],
])('reports a stream that is %s until its marker is gone', async (_state, prepare) => {
  await prepare();
  world.store.put(MARKER);
  await world.clock.advance(ROUND_MS);
  expect(marked()).toEqual([`web ${MARKER}`]);
  world.store.remove(MARKER);
  await world.clock.advance(ROUND_MS);
  expect(marked()).toEqual([]);
});

it('asks for a scan when a marker appears, and again when files that its end hides would count', async () => {
  world.store.put(MARKER);
  await world.clock.advance(30 * MINUTE_MS);
  expect(scans()).toBe(1);
  world.store.remove(MARKER);
  await world.clock.advance(SCAN_LIMITS.settleMs + 2 * MINUTE_MS);
  expect(scans()).toBe(1);
  await world.clock.advance(5 * MINUTE_MS);
  expect(scans()).toBe(2);
  await world.clock.advance(70 * MINUTE_MS);
  expect(scans()).toBe(2);
});

it('reports a name that is not adopted, or whose last stream is purged', async () => {
  world.catalog.markDeleted('web');
  await world.until(web, 'PURGED');
  world.store.put(MARKER);
  world.store.put('.tombstones/acme/app/.tombstone');
  await world.clock.advance(ROUND_MS);
  expect(status()?.markedStreams).toEqual([
    { tenant: 'acme', name: 'app', key: '.tombstones/acme/app/.tombstone', stream: undefined },
    { tenant: '', name: 'web', key: MARKER, stream: undefined },
  ]);
});

it('reports a listing that keeps failing, until one succeeds', async () => {
  const error = new ObjectStoreError('ACCESS_DENIED', undefined, 'not this folder');
  world.onRequest = (request) => (isLook(request) ? { error } : undefined);
  await world.clock.advance(ROUND_MS);
  expect(status()?.markersProblem).toBeUndefined();
  await world.clock.advance(MINUTE_MS);
  expect(status()?.markersProblem).toMatch(/cannot list \.tombstones\/: .*not this folder/);
  world.onRequest = () => undefined;
  await world.clock.advance(MINUTE_MS);
  expect([status()?.markersProblem, scans()]).toEqual([undefined, 0]);
});

it('finds the marker of a name that the prefix encodes', async () => {
  world.stream('größe', 1, 'gr%C3%B6%C3%9Fe/');
  world.store.put('.tombstones/größe/.tombstone');
  await world.clock.advance(ROUND_MS);
  expect(marked()).toEqual(['größe .tombstones/größe/.tombstone']);
});

it('keeps reporting through failed listings, a release of all nodes, and a new leader', async () => {
  world.store.put(MARKER);
  await world.clock.advance(ROUND_MS);
  world.terms[0]?.leader.depose();
  world.lead();
  await world.clock.advance(5_000);
  expect(marked()).toHaveLength(1);
  world.catalog.servesParseable = false;
  const error = new ObjectStoreError('TRANSIENT', undefined, 'down');
  world.onRequest = (request) => (isLook(request) ? { error } : undefined);
  world.store.remove(MARKER);
  await world.clock.advance(3 * MINUTE_MS);
  expect(marked()).toHaveLength(1);
  world.onRequest = () => undefined;
  await world.clock.advance(ROUND_MS);
  expect(marked()).toEqual([]);
});

it('is quiet about a delete that has only just begun', async () => {
  await world.clock.advance(55_000);
  world.store.put(MARKER);
  await world.clock.advance(15_000);
  expect([looks(), marked()]).toEqual([2, []]);
});

it('is quiet about the marker of a purge, even if the name is in use again before the catalog is read', async () => {
  await beginPurge();
  world.store.put(MARKER);
  await world.clock.advance(ROUND_MS);
  expect(marked()).toEqual([]);
  // A slow answer: by its arrival, the next stream owns the prefix.
  const { leader } = world.terms[0]!;
  leader.ownerOf = () => ({ ...web, incarnation: web.incarnation + 100, createTimeMs: world.clock.wallMs() });
  await world.clock.advance(ROUND_MS);
  expect(marked()).toEqual([]);
  leader.ownerOf = () => ({ ...web, state: 'PURGED', purgeTimeMs: world.clock.wallMs() });
  await world.clock.advance(ROUND_MS);
  expect([marked(), scans()]).toEqual([[], 0]);
});

it('is quiet about other keys and the advised delete of pstats, and lists once a minute', async () => {
  for (const key of ['', 'web/', 'web/.tombstone.bak', 'pstats/.tombstone', 'x'])
    world.store.put(`.tombstones/${key}`);
  await world.clock.advance(5 * MINUTE_MS);
  expect([looks(), marked()]).toEqual([5, []]);
});

it('lists nothing in a cluster without Parseable', async () => {
  world.catalog.servesParseable = false;
  await world.clock.advance(5 * MINUTE_MS);
  expect(looks()).toBe(0);
});
