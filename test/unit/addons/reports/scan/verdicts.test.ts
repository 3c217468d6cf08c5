/** Generated buckets with one planted loss and one failing request: every view must give the verdict that follows from them. */
import { expect, it } from 'vitest';
import { ANYONE } from '../../../../../src/service/access/roles.js';
import { acknowledge } from '../../../../../src/addons/reports/check/acknowledged.js';
import { CheckBudget } from '../../../../../src/addons/reports/check/budget.js';
import { check } from '../../../../../src/addons/reports/check/check.js';
import {
  IN_PROCESS_PARSER,
  type MetadataParser,
} from '../../../../../src/addons/reports/check/parse-file.js';
import { checkRow } from '../../../../../src/cli/check/render.js';
import { inspectionText } from '../../../../../src/cli/inspect/render.js';
import { streamUsageText, totalsText, usageTable } from '../../../../../src/cli/usage/render.js';
import { toCheckItem } from '../../../../../src/client/storage/check-items.js';
import { toUsagePage } from '../../../../../src/generated/to-plain.js';
import { inspect } from '../../../../../src/addons/reports/inspect/inspect.js';
import { MetricSet } from '../../../../../src/shared/metric-set.js';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { nodeCatalog } from '../../../../../src/service/server/audit/audit-catalog.js';
import { toCheckMessage } from '../../../../../src/addons/reports/api/check/messages.js';
import { listUsage } from '../../../../../src/addons/reports/api/usage/handlers.js';
import { ALL_USAGE, fromListUsage } from '../../../../../src/addons/reports/api/usage/messages.js';
import { scanMetrics } from '../../../../../src/addons/reports/api/usage/metrics.js';
import { UsageReader } from '../../../../../src/addons/page/usage.js';
import { dayAt, manifestJson, manifestKey, snapshotJson, snapshotKey } from '../../../../sim/live/files.js';
import { Prng } from '../../../../sim/prng.js';
import { caseSeeds } from '../../../../support/suite/random-cases.js';
import { dataKey, DEPLOYMENT, NODE_A, NODE_B, ulidAt } from '../../../service/audit/world.js';
import { alarmKinds, DAY_MS, HOUR_MS, type Leader, MINUTE_MS, ScanWorld } from './world.js';

/** The verdict of each loss, if no request fails. */
const LOSSES = {
  none: 'OK',
  'missing file': 'DAMAGE',
  'missing file in an overdue day': 'DAMAGE',
  'lost entry': 'DAMAGE',
  'hidden file': 'DAMAGE',
  'hidden day before the oldest entry': 'DAMAGE',
  'repeated upload of a stuck node': 'DAMAGE',
  'repeated upload of another node': 'DAMAGE',
  'young file': 'PARTIAL',
  'old file in flight': 'PARTIAL',
  'day that retention is deleting': 'PARTIAL',
} as const;
const FAULTS = ['none', 'none', 'listing', 'snapshot', 'manifest', 'starved parser'] as const;
type Loss = keyof typeof LOSSES;

/** Writes the streams `api` and `web`, with the loss in the oldest day of `web`. `upload` writes the file that must be fresh. */
async function plant(world: ScanWorld, prng: Prng, loss: Loss) {
  const { bucket, clock } = world;
  const nowMs = clock.wallMs();
  const agesInDays = [prng.between(93, 120), ...[6, 3].slice(prng.between(0, 1))];
  const days = agesInDays.map((age) => dayAt(nowMs - age * DAY_MS));
  const [day = ''] = days;
  const fileOf = (name: string, of: string, nth: number, node = NODE_A): string =>
    dataKey(name, of, node, nth, ulidAt(Date.parse(of)));
  bucket.put('.parseable/.parseable.json', DEPLOYMENT);
  const [, web] = ['api', 'web'].map((name) => {
    const stream = world.createParseable(name, false);
    const entries = days.map((each) => {
      const keys = Array.from({ length: prng.between(2, 6) }, (_, nth) => fileOf(name, each, nth));
      const manifest = manifestKey(stream.prefix, each, 'pod', NODE_A);
      for (const key of keys) bucket.put(key, 100);
      bucket.put(manifest, manifestJson(keys.map((key) => ({ key, rows: 5, sizeBytes: 100 }))).toString());
      return { manifest, events: 1 };
    });
    const hasLostEntry = name === 'web' && /lost entry|retention|oldest entry/.test(loss);
    bucket.put(
      snapshotKey(stream.prefix, NODE_A),
      snapshotJson(entries.slice(Number(hasLostEntry))).toString(),
    );
    return stream;
  });
  const manifest = manifestKey('web/', day, 'pod', NODE_A);
  if (/missing file|retention/.test(loss)) bucket.remove(fileOf('web', day, 1));
  if (loss === 'hidden file') bucket.put(fileOf('web', day, 9), 100);
  if (loss === 'hidden day before the oldest entry') bucket.remove(manifest);
  await clock.advance(2 * HOUR_MS);
  // A standalone node rewrites this file with each upload, so the policy always looks new.
  if (/overdue|retention/.test(loss)) bucket.put(snapshotKey('web/'), snapshotJson([], 30).toString());
  const upload = async (): Promise<void> => {
    if (loss === 'young file') bucket.put(dataKey('web', day, NODE_B, 9, ulidAt(clock.wallMs())), 100);
    if (/repeated|in flight/.test(loss))
      bucket.put(fileOf('web', day, 9, loss.includes('stuck') ? NODE_B : NODE_A), 100);
    if (loss === 'repeated upload of another node') await clock.advance(4 * MINUTE_MS);
  };
  // A fault must hide the loss, so it hits the manifest of that day, or else the snapshot.
  return { web: web!, upload, manifest: bucket.keys(manifest)[0] ?? snapshotKey('web/', NODE_A) };
}

/** Returns a counter of the requests that have failed. */
function fail(world: ScanWorld, fault: (typeof FAULTS)[number], manifest: string) {
  const failed = { count: 0 };
  const error = new ObjectStoreError('ACCESS_DENIED', 'AccessDenied', 'no access');
  const key = { manifest, snapshot: snapshotKey('web/', NODE_A) }[fault as string];
  world.bucket.onRequest = (request) => {
    const isListing = fault === 'listing' && 'prefix' in request && request.prefix.startsWith('web/');
    if (!isListing && !('key' in request && request.key === key)) return undefined;
    failed.count++;
    return { error };
  };
  return failed;
}

/** What `usage`, the alarm, the metrics and the page say about the last scan. */
async function scanViews(world: ScanWorld, leader: Leader, incarnation: number) {
  const deps = { cluster: world.node.cluster, scans: () => leader.scanner };
  const ask = async (request: typeof ALL_USAGE) => (await listUsage(deps, fromListUsage(request), ANYONE))!;
  const { scans, totals, streams } = toUsagePage(await ask({ ...ALL_USAGE, includeDetails: true }));
  const web = streams.find(({ name }) => name === 'web');
  const metrics = new MetricSet();
  scanMetrics(metrics, () => leader.scanner);
  const page = new UsageReader(ask);
  return {
    web,
    details: web && streamUsageText(web, scans, 0, {}),
    summary: totalsText(scans, totals!, [], 0),
    metrics: await metrics.render(),
    page: await page.details(incarnation),
    hasAlarm: alarmKinds(leader).includes('STREAMS_DAMAGED'),
  };
}

async function expectSameVerdicts(seed: number): Promise<void> {
  const prng = new Prng(seed);
  const losses = Object.keys(LOSSES) as Loss[];
  const loss = losses[seed % losses.length]!;
  const fault = prng.pick(FAULTS);
  const [hasEarlierScan, isDeleted] = [prng.chance(0.5), prng.chance(0.2)];
  const about = `seed ${seed}: ${JSON.stringify({ loss, fault, hasEarlierScan, isDeleted })}`;
  const world = new ScanWorld();
  const { clock, node, bucket } = world;
  let isStarved = false;
  const parser: MetadataParser = {
    parse: (request, ...rest) =>
      isStarved && request.stream.name === 'web'
        ? Promise.resolve({
            kind: 'unreadable',
            fault: 'oversized',
            message: 'takes more than 120 s to read',
          })
        : IN_PROCESS_PARSER.parse(request, ...rest),
  };
  world.budget = new CheckBudget(parser);
  world.settings = { everyMs: undefined, requestsPerSecondMax: 0 };
  const { web, upload, manifest } = await plant(world, prng, loss);
  const leader = world.elect();
  await upload();
  if (hasEarlierScan) await world.scan(leader);
  if (isDeleted) world.delete(web);
  const failed = fail(world, fault, manifest);
  isStarved = fault === 'starved parser';
  const verdict = fault === 'none' ? LOSSES[loss] : 'INCOMPLETE';
  // A scan does not read the manifest of a sound day again until that day changes.
  const scanSkipsFault = hasEarlierScan && loss === 'none' && fault === 'manifest';
  const keepsVerdict = scanSkipsFault || (hasEarlierScan && LOSSES[loss] === 'DAMAGE');
  const scanVerdict = keepsVerdict ? LOSSES[loss] : verdict;
  const hasLeftOut = fault !== 'none' || verdict === 'PARTIAL';

  await upload();
  const { signal } = new AbortController();
  const deps = { store: bucket.as('reader'), clock, random: prng };
  const inspection = await clock.run(
    inspect(
      { ...deps, parser },
      { minimumAgeMs: DAY_MS, settleMs: HOUR_MS, onProgress: () => undefined, signal },
    ),
  );
  const row = inspection.prefixes.find(({ name }) => name === 'web');
  expect([inspection.verdict, row?.verdict, row?.leftOut !== ''], about).toEqual([
    verdict,
    verdict,
    hasLeftOut,
  ]);
  expect(inspectionText(inspection, [], {}), about).toContain(row?.leftOut);

  const rows = new Map<string | undefined, string[]>();
  const checkDeps = {
    ...deps,
    catalog: nodeCatalog(node, clock),
    clusterId: node.cluster.clusterId,
    budget: world.budget,
  };
  const checkAll = async () => {
    for await (const item of check(
      checkDeps,
      { streams: [], mayRead: () => true, listFiles: false, settleMs: HOUR_MS },
      signal,
    )) {
      const plain = toCheckItem(toCheckMessage(item, ''));
      if (plain?.kind === 'stream') rows.set(plain.name, checkRow(plain));
      if (plain?.kind === 'summary') return plain;
    }
    return undefined;
  };
  expect(await clock.run(checkAll()), about).toMatchObject({
    damagedStreams: Number(verdict === 'DAMAGE' && !isDeleted),
    complete: verdict !== 'INCOMPLETE' || (isDeleted && (fault === 'none' || fault === 'starved parser')),
  });
  const [, result, , , remarks] = rows.get('web') ?? [];
  expect([rows.get('api')?.[1], result], about).toEqual(['OK', verdict]);
  if (hasLeftOut) expect(remarks, about).toMatch(/not compared yet|no access|120 s/);

  failed.count = 0;
  await world.scan(leader);
  if (scanSkipsFault) expect(failed.count, about).toBe(0);
  const views = await scanViews(world, leader, web.incarnation);
  leader.stop();
  expect(views.hasAlarm, about).toBe(scanVerdict === 'DAMAGE' && !isDeleted);
  if (fault === 'listing' && !hasEarlierScan) {
    // No scan has a size for the stream, so only the scan as a whole can say what is missing.
    expect(views.web, about).toBeUndefined();
    expect([views.summary, views.page.problem], about).toEqual([
      expect.stringMatching(/^NOT COMPLETE .*web\//m),
      expect.stringContaining('web/'),
    ]);
    return;
  }
  expect([views.web?.verdict, views.web?.leftOut !== ''], about).toEqual([
    scanVerdict,
    hasLeftOut && !scanSkipsFault,
  ]);
  if (scanVerdict !== 'OK')
    expect(usageTable([views.web!], new Set([web.incarnation]), {}), about).toContain(
      `${isDeleted ? 'DELETED, ' : ''}${scanVerdict} (held)`,
    );
  expect(views.details, about).toContain(views.web?.leftOut);
  expect(views.page.streams[0]?.leftOut, about).toBe(views.web?.leftOut);
  const counts = (wanted: string): number => Number(scanVerdict === wanted && !isDeleted);
  expect(views.page.totals, about).toMatchObject({
    damagedStreams: counts('DAMAGE'),
    uncheckedStreams: counts('INCOMPLETE'),
    partlyCheckedStreams: counts('PARTIAL'),
  });
  if (counts('INCOMPLETE') > 0) expect(views.summary, about).toMatch(/^NOT CHECKED +1 stream/m);
  if (counts('PARTIAL') > 0) expect(views.summary, about).toMatch(/^not fully compared +1 stream/m);
  for (const each of ['DAMAGE', 'INCOMPLETE', 'PARTIAL', 'OK'])
    expect(views.metrics, about).toContain(
      `sexton_scan_streams{verdict="${each.toLowerCase()}"} ${counts(each) + Number(each === 'OK')}\n`,
    );
}

it('gives a stream the same verdict in every view, and OK only if nothing was left out', async () => {
  for (const seed of caseSeeds(33, { atLeast: Object.keys(LOSSES).length })) await expectSameVerdicts(seed);
});

it('keeps the verdict of a sound day that has not changed, without reading its manifest', () =>
  expectSameVerdicts(1_856_348_054));

it('ends earlier damage when its day is sound again, also while a limit hides another day', async () => {
  const world = new ScanWorld();
  const { web } = await plant(world, new Prng(1), 'hidden file');
  const leader = world.elect();
  await world.scan(leader);
  world.bucket.put(manifestKey('web/', dayAt(world.clock.wallMs()), 'pod', NODE_A), 65 * 2 ** 20);
  for (const key of world.bucket.keys('web/')) if (key.endsWith('-9.parquet')) world.bucket.remove(key);
  expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED']);
  await world.scan(leader);
  expect([alarmKinds(leader), leader.scanner.keptStreams('INCOMPLETE')]).toMatchObject([
    ['STREAMS_UNCHECKED'],
    [{ name: web.name }],
  ]);
  world.delete(web);
  expect(alarmKinds(leader)).toEqual([]);
});

it('ends acknowledged damage, also while another day cannot be read', async () => {
  const world = new ScanWorld();
  const { web } = await plant(world, new Prng(1), 'hidden file');
  const { bucket, clock, node } = world;
  const leader = world.elect();
  await world.scan(leader);
  const { signal } = new AbortController();
  const deps = {
    store: bucket.as('operator'),
    clock,
    random: new Prng(1),
    catalog: nodeCatalog(node, clock),
    clusterId: node.cluster.clusterId,
    budget: world.budget,
  };
  const request = { streams: [web], mayRead: () => true, listFiles: false, settleMs: HOUR_MS };
  const acknowledgeAll = async () => {
    for await (const item of check(deps, request, signal))
      if (item.kind === 'stream') await acknowledge(deps, { ...item.result, by: undefined }, signal);
  };
  await clock.run(acknowledgeAll());
  // A fresh manifest that cannot be parsed makes the check fail.
  bucket.put(manifestKey('web/', dayAt(clock.wallMs()), 'pod', NODE_A), '{');
  await world.scan(leader);
  expect([alarmKinds(leader), leader.scanner.keptStreams('INCOMPLETE')]).toMatchObject([
    [],
    [{ name: 'web' }],
  ]);
});

it('keeps earlier damage, and its id, while the hidden file is being uploaded again', async () => {
  const world = new ScanWorld();
  await plant(world, new Prng(1), 'hidden file');
  const leader = world.elect();
  const scanWeb = async () => (await world.scan(leader)).streams.find(({ name }) => name === 'web')!;
  const hidden = world.bucket.keys('web/').find((key) => key.endsWith('-9.parquet'))!;
  const first = await scanWeb();
  world.bucket.put(hidden, 100);
  expect(await scanWeb()).toMatchObject({
    isDamaged: true,
    coverage: { leftOut: { youngFiles: 1 } },
    memo: { damagedAfterMs: { FILE_IN_NO_MANIFEST: first.memo!.damagedAfterMs!.FILE_IN_NO_MANIFEST } },
  });
  world.bucket.remove(hidden);
  expect(await scanWeb()).toMatchObject({ isDamaged: false });
});

it('calls the files of an ingest node damage if their ACTIVE stream has no snapshot at all', async () => {
  const world = new ScanWorld();
  world.apply({ kind: 'createStream', tenant: '', name: 'web', prefix: 'web/', labels: [] });
  const madeMs = world.clock.wallMs() - DAY_MS;
  world.bucket.put(dataKey('web', dayAt(madeMs), NODE_A, 0, ulidAt(madeMs)), 100);
  expect((await world.scan(world.elect())).streams).toMatchObject([
    { findings: [{ kind: 'MISSING_SNAPSHOT' }] },
  ]);
});
