/** What the scans of changing leaders do for held streams. */
import { describe, expect, it } from 'vitest';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { Scanner } from '../../../../../src/addons/reports/scan/scanner.js';
import { describeAlarm } from '../../../../../src/shared/vocabulary/alarm-table.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { alarmKinds, DAY_MS, HOUR_MS, MINUTE_MS, ScanWorld, type Leader } from './world.js';

const BOTH = ['HELD_STREAMS_DAMAGED', 'STREAMS_DAMAGED'];

/** A leader whose first scan has ended. */
async function started(prepare: (world: ScanWorld) => unknown = () => undefined) {
  const world = new ScanWorld();
  world.node.raiseFeatureLevel();
  prepare(world);
  await world.clock.advance(2 * HOUR_MS);
  const leader = world.elect();
  await world.scan(leader);
  return { world, leader };
}

function scansOf({ scanner }: Leader): number | undefined {
  return scanner.report()?.number;
}

describe('damage', () => {
  it('is critical and says "held" exactly while its stream is held', async () => {
    let web!: StreamRecord;
    const { world, leader } = await started((one) => {
      web = one.createParseable('web', true);
      one.createParseable('api', true);
      one.hold(one.createParseable('sound', false));
    });
    expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED']);
    world.hold(web);
    expect(leader.scanner.alarms()).toMatchObject([
      {
        kind: 'HELD_STREAMS_DAMAGED',
        message: expect.stringContaining('in 1 held stream (web: CORRUPT_METADATA)') as string,
        subjects: ['web/'],
      },
      { kind: 'STREAMS_DAMAGED', subjects: expect.arrayContaining(['api/', 'web/']) as string[] },
    ]);
    expect(describeAlarm('HELD_STREAMS_DAMAGED').severity).toBe('critical');
    world.apply({ kind: 'releaseHold', tenant: '', name: 'web', incarnation: undefined });
    expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED']);
  });
});

describe('a new stream that is held, erased and created again', () => {
  it('is reported by the next leader, and by the one after it', async () => {
    const { world, leader: first } = await started();
    const web = world.hold(world.createParseable('web', false));
    await world.clock.advance(MINUTE_MS);
    world.grow(web, 2);
    world.recreate(web);
    const second = await world.failOver(first);
    await world.scan(second);
    expect(alarmKinds(second)).toEqual(BOTH);
    const third = await world.failOver(second);
    expect(alarmKinds(third)).toEqual(BOTH);
    await world.scan(third);
    expect(alarmKinds(third)).toEqual(BOTH);
  });

  it('is reported although larger streams fill the list', async () => {
    const { world, leader } = await started((one) => {
      one.limits = { ...one.limits, streamsMax: 1 };
      for (const name of ['a', 'b', 'y', 'z']) one.create(name, 9);
    });
    const web = world.hold(world.createParseable('web', false));
    await world.clock.advance(MINUTE_MS);
    world.recreate(web);
    await world.scan(leader);
    expect(alarmKinds(leader)).toEqual(BOTH);
  });
});

it.each([
  { isErased: false, expected: [] },
  { isErased: true, expected: BOTH },
])('an undeleted stream is damaged only if it was erased: $isErased', async ({ isErased, expected }) => {
  let web!: StreamRecord;
  const { world, leader } = await started((one) => (web = one.createParseable('web', false)));
  world.delete(web, DAY_MS);
  if (isErased) world.recreate(web);
  await world.scan(leader);
  expect(alarmKinds(leader)).toEqual([]);
  world.apply({ kind: 'undelete', tenant: '', name: 'web', incarnation: undefined, ifRevision: undefined });
  world.hold(web);
  await world.scan(leader);
  expect(alarmKinds(leader)).toEqual(expected);
});

describe('the hold of a stream whose metadata no scan has seen starts one scan', () => {
  it('if the leader changes at once', async () => {
    const { world, leader: first } = await started();
    const web = world.hold(world.createParseable('web', false));
    const leader = await world.failOver(first);
    await world.clock.advance(MINUTE_MS);
    expect(leader.scanner.stream(web)?.memo?.identity).toBeDefined();
    await world.clock.advance(HOUR_MS);
    expect(scansOf(leader)).toBe(2);
  });

  it('if a scan is running', async () => {
    const { world, leader } = await started((one) => one.create('zebra'));
    let web: StreamRecord | undefined;
    world.bucket.onRequest = (request) => {
      if ('prefix' in request && request.prefix.startsWith('zebra/'))
        web ??= world.hold(world.createParseable('web', false));
      return undefined;
    };
    await world.scan(leader);
    await world.clock.advance(HOUR_MS);
    expect([scansOf(leader), leader.scanner.stream(web!)?.memo?.identity]).toEqual([3, expect.anything()]);
  });

  it('if the last scan met the stream without metadata, and no further one while it has none', async () => {
    let web!: StreamRecord;
    const { world, leader } = await started((one) => {
      web = one.createParseable('web', false);
      one.bucket.remove('web/.stream/.stream.json');
    });
    world.hold(web);
    await world.clock.advance(HOUR_MS);
    const next = await world.failOver(leader);
    await world.clock.advance(HOUR_MS);
    expect(scansOf(next)).toBe(2);
  });

  it("but not if the hold's time is ahead of the clock, or each scan would start the next", async () => {
    const { world, leader: first } = await started();
    world.hold(world.createParseable('web', false));
    world.bucket.remove('web/.stream/.stream.json');
    first.stop();
    const { deps, stop } = world.nextTerm();
    const { clock } = world;
    const behind = {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs() - 2 * HOUR_MS,
      setTimer: clock.setTimer.bind(clock),
    };
    const leader = { scanner: new Scanner({ ...deps, clock: behind }), stop };
    await clock.advance(HOUR_MS);
    expect(scansOf(leader)).toBe(1);
  });
});

it('a catalog that cannot list the holds is logged, and stops neither the member nor the scans', async () => {
  const { world, leader: first } = await started();
  first.stop();
  const { deps, stop } = world.nextTerm();
  let isAway = true;
  const activeStreams: typeof deps.catalog.activeStreams = (...request) => {
    if (isAway) throw new SextonError('NO_LEADER', 'no majority');
    return deps.catalog.activeStreams(...request);
  };
  const leader = { scanner: new Scanner({ ...deps, catalog: { ...deps.catalog, activeStreams } }), stop };
  await world.clock.advance(MINUTE_MS);
  expect(world.events).toContainEqual({ cause: expect.stringContaining('no majority') as string });
  isAway = false;
  expect((await world.scan(leader)).number).toBe(2);
});
