/** The marker of Parseable's own delete, which outlasts its restart. */
import { expect, it } from 'vitest';
import type { CheckRequest } from '../../../../../src/addons/reports/check/check.js';
import { alarmKinds, ScanWorld } from '../scan/world.js';
import { Streams } from './streams.js';

const DAYS = ['2026-05-31'];
const MARKER = '.tombstones/web/.tombstone';

async function kindsIn(streams: Streams, request: Partial<CheckRequest> = {}): Promise<string[]> {
  const items = await streams.check(request);
  return items.flatMap((item) =>
    item.kind === 'stream' ? item.result.findings.map(({ kind }) => kind) : [],
  );
}

it.each([
  ['', MARKER],
  ['acme', '.tombstones/acme/web/.tombstone'],
])('in tenant "%s", %s is damage that cannot be acknowledged', async (tenant, key) => {
  const streams = new Streams();
  const web = streams.create('web', DAYS, undefined, tenant);
  streams.put(key, 4);
  expect(await streams.checkOne(web)).toMatchObject({
    findings: [{ kind: 'DELETE_PENDING', severity: 'DAMAGE', files: [{ key }] }],
    damageIds: [],
  });
});

it('neither a removed marker, nor its folder, nor that of another stream is damage', async () => {
  const streams = new Streams('enabled');
  streams.create('web', DAYS);
  for (const key of [MARKER, '.tombstones/web/', '.tombstones/acme/web/.tombstone']) streams.put(key, 0);
  streams.bucket.remove(MARKER);
  expect(await kindsIn(streams)).toEqual([]);
});

it('a marker is damage until the purge begins, and again when a hold stops that purge', async () => {
  const streams = new Streams();
  const { world } = streams;
  world.node.raiseFeatureLevel();
  const { incarnation } = streams.create('web', DAYS);
  streams.put(MARKER, 4);
  world.remove('web');
  expect(await kindsIn(streams)).toEqual(['DELETE_PENDING']);
  world.node.apply({ kind: 'beginDrain', incarnation });
  expect(await kindsIn(streams)).toEqual([]);
  world.node.apply({ kind: 'holdStream', tenant: '', name: 'web', incarnation, reason: 'case' });
  expect(await kindsIn(streams)).toEqual(['DELETE_PENDING']);
  expect(await kindsIn(streams, { retentionOnly: true })).toEqual(['DELETE_PENDING']);
});

it('the scan raises its alarm until the marker is gone', async () => {
  const world = new ScanWorld();
  world.createParseable('web', false);
  world.bucket.put(MARKER);
  const leader = world.elect();
  await world.scan(leader);
  expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED']);
  world.bucket.remove(MARKER);
  await world.scan(leader);
  expect(alarmKinds(leader)).toEqual([]);
  leader.stop();
});
