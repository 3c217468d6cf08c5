/** What a leader's scans find, when they run, and which alarms follow. */
import { describe, expect, it } from 'vitest';
import { CheckBudget } from '../../../../../src/addons/reports/check/budget.js';
import { IN_PROCESS_PARSER } from '../../../../../src/addons/reports/check/parse-file.js';
import { growthOf, pointsOf } from '../../../../../src/addons/reports/scan/history.js';
import { Scanner } from '../../../../../src/addons/reports/scan/scanner.js';
import { SCAN_PREFIX } from '../../../../../src/service/objectstore/reserved-keys.js';
import { AssertionError } from '../../../../../src/shared/assert.js';
import { storeError } from '../../../../support/memory-object-store.js';
import { alarmKinds, DAY_MS, HOUR_MS, MINUTE_MS, ScanWorld } from './world.js';

function refuse(world: ScanWorld, kind: string, text: string): void {
  world.bucket.onRequest = (request) =>
    request.kind === kind && JSON.stringify(request).includes(text)
      ? { error: storeError('ACCESS_DENIED') }
      : undefined;
}

describe('a scan', () => {
  it('counts live and deleted streams, their old versions, unknown streams and residue', async () => {
    const world = new ScanWorld('enabled');
    const web = world.create('web', 7);
    world.bucket.remove(world.bucket.keys(web.prefix)[0]!);
    world.delete(world.create('old', 3, 'acme'));
    world.grow({ prefix: 'orphan/' }, 2);
    world.bucket.put('stray/.stream/.stream.json', '{}');
    const leader = world.elect();
    const report = await world.scan(leader);
    expect(report.totals).toEqual({
      live: { objects: 8, bytes: 700, oldVersions: 2, oldVersionBytes: 100 },
      deleted: { objects: 3, bytes: 300, oldVersions: 0, oldVersionBytes: 0 },
      unknown: { objects: 1, bytes: 2 },
      residue: { objects: 2, bytes: 200 },
      streams: 2,
      damagedStreams: 0,
      residuePrefixes: 1,
    });
    expect(pointsOf(report.history)).toEqual([{ atMs: report.endMs, objects: 14, bytes: 1_202 }]);
    expect(leader.scanner.stream(web)?.findings.map(({ kind }) => kind)).toEqual(['OLD_VERSIONS']);
    expect(leader.scanner.stream({ ...web, name: 'other' })).toBeUndefined();
  });

  it('lists an ACTIVE stream once, at the stated rate', async () => {
    const world = new ScanWorld();
    world.settings = { ...world.settings, requestsPerSecondMax: 2 };
    const streams = Array.from({ length: 10 }, (_, nth) => world.create(`web-${nth}`, 4));
    await world.scan(world.elect());
    const listings = world.bucket.requestsOf('listObjects');
    const times = streams.flatMap(({ prefix }) =>
      listings
        .filter(({ request }) => JSON.stringify(request).includes(`"${prefix}`))
        .map(({ atMs }) => atMs),
    );
    expect(times).toHaveLength(10);
    expect(Math.max(...times) - Math.min(...times)).toBeGreaterThanOrEqual(9 * 500);
  });

  it('knows what a purge will free, also for a stream that was deleted after it', async () => {
    const world = new ScanWorld();
    const web = world.create('web', 5);
    const old = world.delete(world.create('old', 3));
    const leader = world.elect();
    const { scanner } = leader;
    await world.scan(leader);
    expect(scanner.willFree(old)).toEqual({ objects: 3, bytes: 300 });
    const { incarnation } = world.delete(web);
    expect(scanner.willFree(web)).toEqual({ objects: 5, bytes: 500 });
    const { drainRevision } = world.apply({ kind: 'beginDrain', incarnation });
    world.apply({ kind: 'beginPurge', incarnation, drainRevision: drainRevision! });
    const deleted = { objectsDeleted: 5, bytesDeleted: 500, uploadsAborted: 0 };
    world.apply({
      kind: 'markPurged',
      incarnation,
      ...deleted,
      reusableAfterMs: 0,
      nextSweepTimeMs: undefined,
    });
    expect(scanner.stateOf(scanner.stream(web)!)).toBe('PURGED');
    expect(scanner.willFree(web)).toEqual({ objects: 0, bytes: 0 });
  });

  it('keeps the history of a stream that has lost all its objects', async () => {
    const world = new ScanWorld();
    const web = world.create('web', 2);
    const leader = world.elect();
    await world.scan(leader);
    for (const key of world.bucket.keys(web.prefix)) world.bucket.remove(key);
    await world.scan(leader);
    expect(growthOf(leader.scanner.stream(web)!.history, 7)).toMatchObject({ objects: -2, bytes: -200 });
  });

  it('keeps entries for damaged and large streams, and counts the others in the totals', async () => {
    const world = new ScanWorld();
    world.limits = { ...world.limits, streamsMax: 3, findingsMax: 1, prefixFindingsMax: 2 };
    for (let size = 1; size <= 9; size++) {
      world.create(`web-${size}`, size);
      world.grow({ prefix: `orphan-${size}/` }, size);
    }
    for (const name of ['a', 'b']) world.createParseable(name, true);
    await world.clock.advance(2 * HOUR_MS);
    const { streams, prefixFindings, totals } = await world.scan(world.elect());
    expect(streams.map(({ name, isDamaged, findings }) => [name, isDamaged, findings.length])).toEqual([
      ['a', true, 1],
      ['b', true, 0],
      ['web-9', false, 0],
    ]);
    expect(prefixFindings.map(({ prefix }) => prefix)).toEqual(['orphan-9/', 'orphan-8/']);
    expect(totals).toMatchObject({
      streams: 11,
      live: { objects: 47 },
      residue: { objects: 45 },
      residuePrefixes: 9,
    });
  });
});

describe('a bug', () => {
  it('in the check of one stream leaves the others checked', async () => {
    const world = new ScanWorld();
    world.budget = new CheckBudget({
      parse: (request, ...rest) =>
        request.stream.name === 'a'
          ? Promise.reject(new AssertionError('a bug'))
          : IN_PROCESS_PARSER.parse(request, ...rest),
    });
    for (const name of ['a', 'b']) world.createParseable(name, true);
    await world.clock.advance(2 * HOUR_MS);
    expect(await world.scan(world.elect())).toMatchObject({
      incompleteReason: 'a/: the check failed: a bug',
      streams: [{ name: 'b', isDamaged: true }],
    });
  });

  it('elsewhere fails the scan, and the next one runs', async () => {
    const world = new ScanWorld();
    world.grow({ prefix: 'orphan/' }, 1);
    world.bucket.onRequest = (request) => {
      if (JSON.stringify(request).includes('orphan/')) throw new AssertionError('a bug');
      return undefined;
    };
    const leader = world.elect();
    await world.clock.advance(6 * MINUTE_MS);
    expect(leader.scanner.status()).toMatchObject({ failures: 1, lastFailure: 'a bug' });
    world.bucket.onRequest = () => undefined;
    expect(await world.scan(leader)).toMatchObject({ incompleteReason: undefined });
  });
});

describe('the schedule', () => {
  it('backs off after scans that have ended their leaders', async () => {
    const world = new ScanWorld();
    world.create('web', 30);
    let leader = world.elect();
    const startsMs: number[] = [];
    for (let deaths = 0; deaths < 4; deaths++) {
      const { scanner } = leader;
      const asked = (): number =>
        world.bucket.requests.filter((each) => JSON.stringify(each).includes('web/')).length;
      const before = asked();
      await world.clock.runUntil(() => asked() > before, DAY_MS);
      startsMs.push(scanner.status().running!.startMs);
      leader = await world.failOver(leader);
      expect(leader.scanner.status().failures).toBe([0, 2, 3, 4][deaths]);
    }
    const waits = startsMs.slice(1).map((ms, at) => Math.round((ms - startsMs[at]!) / MINUTE_MS));
    expect(waits).toEqual([10, 40, 160]);
    expect(leader.scanner.alarms()).toMatchObject([{ kind: 'SCAN_FAILING' }]);
    await world.scan(leader);
    expect(alarmKinds(await world.failOver(leader))).toEqual([]);
  });

  it.each(['before', 'after'])(
    'answers a request with a new scan if the stored one can be read only %s it',
    async (when) => {
      const world = new ScanWorld();
      const web = world.create('web', 1);
      let leader = world.elect();
      for (let scans = 0; scans < 3; scans++) await world.scan(leader);
      world.grow(web, 1);
      refuse(world, 'get', SCAN_PREFIX);
      leader = await world.failOver(leader);
      const { scanner } = leader;
      if (when === 'before') world.bucket.onRequest = () => undefined;
      const number = await world.clock.run(scanner.scanNow());
      await world.clock.runUntil(() => (scanner.report()?.number ?? 0) >= number);
      world.bucket.onRequest = () => undefined;
      await world.clock.advance(MINUTE_MS / 2);
      expect(scanner.report()?.totals.live.objects).toBe(2);
      await world.clock.advance(MINUTE_MS);
      expect(scanner.report()).toMatchObject({ number: 4, totals: { live: { objects: 2 } } });
    },
  );

  it('waits five minutes in a new term, and keeps its rhythm through failovers', async () => {
    const world = new ScanWorld();
    let leader = world.elect();
    await world.clock.advance(5 * MINUTE_MS - 1);
    expect(world.eventsOf('scan.begun')).toEqual([]);
    await world.clock.advance(HOUR_MS);
    const first = leader.scanner.report()!;
    leader = await world.failOver(leader);
    expect(leader.scanner.status().nextMs).toBeCloseTo(first.startMs + DAY_MS, -1);
    await world.clock.advance(3 * DAY_MS);
    expect(leader.scanner.report()?.number).toBe(4);
  });

  it('scans only on request when it is off', async () => {
    const world = new ScanWorld();
    world.settings = { ...world.settings, everyMs: undefined };
    const leader = world.elect();
    await world.clock.advance(10 * DAY_MS);
    expect(leader.scanner.status()).toMatchObject({ nextMs: undefined, running: undefined });
    expect([leader.scanner.report(), alarmKinds(leader), world.written]).toEqual([undefined, [], []]);
    await world.scan(leader);
    await world.clock.advance(10 * DAY_MS);
    expect(leader.scanner.report()?.number).toBe(1);
  });

  it('answers a request during a scan with the next scan', async () => {
    const world = new ScanWorld();
    const web = world.create('web', 1);
    world.create('zeta', 30);
    const leader = world.elect();
    await world.clock.runUntil(() => leader.scanner.status().running?.streamsDone === 1);
    world.grow(web, 1);
    expect(await world.scan(leader)).toMatchObject({ number: 2, totals: { live: { objects: 32 } } });
  });

  it('is not held back by a result from the future', async () => {
    const world = new ScanWorld();
    world.clock.wallOffsetMs = 400 * DAY_MS;
    let leader = world.elect();
    await world.scan(leader);
    world.clock.wallOffsetMs = 0;
    leader = await world.failOver(leader);
    await world.clock.advance(DAY_MS + HOUR_MS);
    expect(leader.scanner.report()?.number).toBe(2);
  });
});

describe('the alarms', () => {
  async function troubled() {
    const world = new ScanWorld();
    const web = world.createParseable('web', true);
    world.grow({ prefix: 'orphan/' }, 2);
    await world.clock.advance(2 * HOUR_MS);
    const leader = world.elect();
    await world.scan(leader);
    return { world, web, leader };
  }

  it('name damage and residue, survive a failover, and end with a clean scan', async () => {
    const { world, web, leader: first } = await troubled();
    await world.clock.advance(2 * HOUR_MS);
    const leader = await world.failOver(first);
    expect(leader.scanner.alarms()).toEqual([
      {
        kind: 'STREAMS_DAMAGED',
        message: expect.stringContaining('in 1 stream (web: CORRUPT_METADATA)') as string,
        subjects: ['web/'],
      },
      {
        kind: 'RESIDUE_FOUND',
        message: expect.stringContaining('2 objects that no stream needs ("orphan/"') as string,
      },
    ]);
    world.setDamaged(web, false);
    for (const key of world.bucket.keys('orphan/')) world.bucket.remove(key);
    await world.scan(leader);
    expect(alarmKinds(leader)).toEqual([]);
    expect(alarmKinds(await world.failOver(leader))).toEqual([]);
  });

  it('count the old objects of a folder that is still being written', async () => {
    const { world, leader } = await troubled();
    world.bucket.put('orphan/date=2025-01-02/manifest.json', '{}');
    expect((await world.scan(leader)).totals).toMatchObject({ residue: { objects: 2 }, residuePrefixes: 1 });
    expect(alarmKinds(leader)).toContain('RESIDUE_FOUND');
  });

  it('do not count a limit as a failure, and keep the damage that it hides', async () => {
    const { world, web, leader } = await troubled();
    world.bucket.put(`${web.prefix}.stream/.stream.json`, 65 * 2 ** 20);
    for (let scans = 0; scans < 3; scans++) await world.scan(leader);
    expect(leader.scanner.stream(web)?.findings).toMatchObject([
      { kind: 'CORRUPT_METADATA' },
      { kind: 'OVERSIZED_METADATA' },
    ]);
    expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED', 'RESIDUE_FOUND']);
  });

  it('name a stream whose folder is gone, until it is deleted', async () => {
    const world = new ScanWorld();
    const web = world.createParseable('web', false);
    world.grow(web, 2);
    await world.clock.advance(2 * HOUR_MS);
    const leader = world.elect();
    await world.scan(leader);
    for (const key of world.bucket.keys(web.prefix)) world.bucket.remove(key);
    for (let scans = 0; scans < 2; scans++) {
      expect((await world.scan(leader)).totals).toMatchObject({ streams: 0, damagedStreams: 1 });
      expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED']);
    }
    world.delete(web);
    expect(alarmKinds(leader)).toEqual([]);
  });

  it('outlast the delete of a stream that can keep Parseable from starting', async () => {
    const { world, web, leader } = await troubled();
    world.delete(web);
    expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED', 'RESIDUE_FOUND']);
  });

  it.each([
    ['listObjects', '"prefix":""'],
    ['listObjects', 'web/'],
    ['listObjects', 'orphan/'],
    ['get', 'web/'],
  ])('stay when %s of %s fails, and the third failure is an alarm', async (kind, text) => {
    const { world, leader } = await troubled();
    const { totals } = leader.scanner.report()!;
    refuse(world, kind, text);
    const report = await world.scan(leader);
    expect(report.incompleteReason).toContain('ACCESS_DENIED');
    expect(report.totals).toEqual(totals);
    expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED', 'RESIDUE_FOUND']);
    await world.clock.advance(HOUR_MS);
    expect(alarmKinds(await world.failOver(leader))).toEqual([
      'STREAMS_DAMAGED',
      'RESIDUE_FOUND',
      'SCAN_FAILING',
    ]);
  });

  it('stay when the bucket is replaced by an empty one', async () => {
    const { world, leader } = await troubled();
    for (const key of world.bucket.keys()) world.bucket.remove(key);
    await world.clock.advance(DAY_MS + HOUR_MS);
    expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED', 'RESIDUE_FOUND', 'SCAN_FAILING']);
    expect(leader.scanner.status().lastFailure).toContain('does not have the marker of this cluster');
    expect(world.bucket.keys()).toEqual([]);
  });

  it('report a scan that never ends', async () => {
    const world = new ScanWorld();
    world.settings = { everyMs: 10 * MINUTE_MS, requestsPerSecondMax: 0 };
    const leader = world.elect();
    await world.scan(leader);
    world.bucket.latencyMs = DAY_MS;
    await world.clock.advance(6 * HOUR_MS);
    expect(alarmKinds(leader)).toEqual([]);
    await world.clock.advance(HOUR_MS);
    expect(leader.scanner.alarms()[0]?.message).toContain(
      'no scan of the bucket was complete since 2026-01-01T00:00',
    );
  });
});

describe('after an adoption', () => {
  async function withResidue() {
    const world = new ScanWorld();
    for (const prefix of ['gone/', 'lost/']) world.grow({ prefix }, 2);
    const leader = world.elect();
    await world.scan(leader);
    expect(alarmKinds(leader)).toEqual(['RESIDUE_FOUND']);
    const adopt = (name: string) =>
      world.apply({
        kind: 'adoptStream',
        tenant: '',
        name,
        prefix: `${name}/`,
        labels: [],
        state: 'DELETED',
        gracePeriodMs: DAY_MS,
      });
    return { world, leader, adopt };
  }

  it.each([false, true])('one scan corrects the findings (new leader: %s)', async (failsOver) => {
    const { world, leader, adopt } = await withResidue();
    adopt('gone');
    await world.clock.advance(1_000);
    adopt('lost');
    const now = failsOver ? await world.failOver(leader) : leader;
    await world.clock.advance(MINUTE_MS);
    expect(alarmKinds(now)).toEqual([]);
    await world.clock.advance(HOUR_MS);
    expect(now.scanner.report()).toMatchObject({
      number: 2,
      totals: { deleted: { objects: 4 }, residuePrefixes: 0 },
    });
  });

  it.each([
    { kind: 'adoptStream', failsOver: false, scans: 2 },
    { kind: 'adoptStream', failsOver: true, scans: 2 },
    { kind: 'createStream', failsOver: false, scans: 1 },
    { kind: 'createStream', failsOver: true, scans: 1 },
  ] as const)(
    'inside a reported folder, but not after a create there, a scan begins: %j',
    async ({ kind, failsOver, scans }) => {
      const world = new ScanWorld();
      world.node.raiseFeatureLevel();
      world.bucket.put('app/77/0.log', 100);
      const leader = world.elect();
      await world.scan(leader);
      expect(leader.scanner.report()?.prefixFindings).toMatchObject([{ kind: 'FOREIGN', prefix: 'app/' }]);
      const stream = { tenant: '', name: 'app', labels: [] };
      world.apply(
        kind === 'adoptStream'
          ? { kind, ...stream, prefix: 'app/77/', state: 'ACTIVE', gracePeriodMs: 0 }
          : { kind, ...stream, prefix: 'app/78/' },
      );
      const now = failsOver ? await world.failOver(leader) : leader;
      await world.clock.advance(HOUR_MS);
      expect(now.scanner.report()?.number).toBe(scans);
    },
  );

  it('of a folder without a finding, no scan begins', async () => {
    const { world, leader, adopt } = await withResidue();
    adopt('new');
    await world.clock.advance(HOUR_MS);
    expect(leader.scanner.report()?.number).toBe(1);
  });
});

it.each([
  { isSeen: false, scans: 2 },
  { isSeen: true, scans: 1 },
])('a hold starts a scan only of a stream that no scan has seen: $isSeen', async ({ isSeen, scans }) => {
  const world = new ScanWorld();
  world.node.raiseFeatureLevel();
  if (isSeen) world.createParseable('web', false);
  const leader = world.elect();
  await world.clock.advance(1_000);
  await world.scan(leader);
  if (!isSeen) world.createParseable('web', false);
  world.apply({ kind: 'holdStream', tenant: '', name: 'web', incarnation: undefined, reason: 'case' });
  await world.clock.advance(HOUR_MS);
  expect(leader.scanner.report()?.number).toBe(scans);
});

it.each([
  { kind: 'adoptStream', alarms: ['STREAMS_DAMAGED'] },
  { kind: 'createStream', alarms: [] },
] as const)(
  'a stream that is empty at its first scan is damaged only after $kind',
  async ({ kind, alarms }) => {
    const world = new ScanWorld();
    world.node.raiseFeatureLevel();
    const stream = { tenant: '', name: 'web', prefix: 'web/', labels: [] };
    world.apply(
      kind === 'createStream' ? { kind, ...stream } : { kind, ...stream, state: 'ACTIVE', gracePeriodMs: 0 },
    );
    await world.clock.advance(2 * DAY_MS);
    const leader = world.elect();
    for (let scans = 0; scans < 2; scans++) {
      await world.scan(leader);
      expect(alarmKinds(leader)).toEqual(alarms);
    }
  },
);

describe('the retention of a held stream', () => {
  it.each([
    { isWatched: true, expected: [] },
    { isWatched: false, expected: ['HELD_STREAMS_DAMAGED', 'STREAMS_DAMAGED'] },
  ])(
    'is damage only until the leader watches its suspension: $isWatched',
    async ({ isWatched, expected }) => {
      const world = new ScanWorld();
      world.node.raiseFeatureLevel();
      const web = world.createParseable('web', false);
      const retention = [{ action: 'delete', duration: '7d' }];
      world.bucket.put('web/.stream/.stream.json', JSON.stringify({ retention }));
      world.apply({ kind: 'holdStream', tenant: '', name: 'web', incarnation: undefined, reason: 'case' });
      let watches = isWatched;
      const { deps, stop } = world.nextTerm();
      const leader = { scanner: new Scanner({ ...deps, watchesRetentions: () => watches }), stop };
      await world.scan(leader);
      expect([alarmKinds(leader), leader.scanner.stream(web)?.isDamaged]).toEqual([expected, !isWatched]);
      watches = true;
      expect(alarmKinds(leader)).toEqual([]);
    },
  );
});
