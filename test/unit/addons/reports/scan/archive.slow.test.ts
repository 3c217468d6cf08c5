/** The results of scans in the bucket: what a successor finds, and what happens when the bucket cannot keep them. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { encodeDays } from '../../../../../src/addons/reports/check/day-set.js';
import { OWNERSHIP_MARKER_KEY } from '../../../../../src/service/objectstore/reserved-keys.js';
import { ScanArchive } from '../../../../../src/addons/reports/scan/archive.js';
import { decodePart, encodePart } from '../../../../../src/addons/reports/scan/format.js';
import { pointsOf } from '../../../../../src/addons/reports/scan/history.js';
import type { ScannedStream } from '../../../../../src/addons/reports/scan/report.js';
import { toStoredEntry } from '../../../../../src/addons/reports/scan/stored-entry.js';
import { SCAN_PREFIX } from '../../../../../src/service/objectstore/reserved-keys.js';
import { storeError } from '../../../../support/memory-object-store.js';
import { DAY_MS, HOUR_MS, MINUTE_MS, ScanWorld } from './world.js';

async function scanned(world = new ScanWorld()) {
  world.create('web', 3);
  const leader = world.elect();
  return { world, leader, report: await world.scan(leader) };
}

/** Forty streams at one request a second: the scan takes several minutes. */
async function interrupted() {
  const world = new ScanWorld();
  world.settings = { ...world.settings, requestsPerSecondMax: 1 };
  for (let nth = 10; nth < 50; nth++) world.create(`web-${nth}`, 20);
  const first = world.elect();
  await world.clock.runUntil(() => first.scanner.status().running?.streamsDone === 30);
  return { world, first };
}

const file = (content: object): Uint8Array => gzipSync(JSON.stringify(content));

describe('the stored state', () => {
  it('gives a successor the same report, also after a restore has lowered the term', async () => {
    const world = new ScanWorld();
    world.term = 70;
    const { leader: first, report } = await scanned(world);
    world.term = 0;
    const second = await world.failOver(first);
    expect(second.scanner.report()).toEqual(report);
    await world.scan(second);
    expect((await world.failOver(second)).scanner.report()?.number).toBe(2);
  });

  it('lets a successor continue a scan, and costs two writes a minute', async () => {
    const { world, first } = await interrupted();
    const { startMs } = first.scanner.status().running!;
    expect(world.written.length).toBeLessThanOrEqual((2 * (world.clock.wallMs() - startMs)) / MINUTE_MS);
    const { scanner } = await world.failOver(first);
    await world.clock.runUntil(() => scanner.report() !== undefined, 5 * MINUTE_MS);
    expect(scanner.report()).toMatchObject({ startMs, totals: { streams: 40, live: { objects: 800 } } });
    const listed = JSON.stringify(world.bucket.requests.filter(({ caller }) => caller === 'term 2'));
    expect([listed.includes('web-10/'), listed.includes('web-49/')]).toEqual([false, true]);
  });

  it('does not continue the scan of another catalog', async () => {
    const { world, first } = await interrupted();
    world.clusterUid = 'uid-2';
    await world.failOver(first);
    await world.clock.advance(6 * MINUTE_MS);
    expect(world.eventsOf('scan.begun').map(({ isResumed }) => isResumed)).toEqual([false, false]);
  });

  it.each(['never', 'enabled'] as const)(
    'leaves no old copies in a bucket with versioning %s',
    async (versioning) => {
      const { world } = await scanned(new ScanWorld(versioning));
      world.bucket.put(`${SCAN_PREFIX}notes.txt`);
      await world.clock.advance(5 * DAY_MS);
      expect(world.bucket.leftBelow(SCAN_PREFIX).map((key) => /(\w+)\.(json|txt)/.exec(key)?.[1])).toEqual([
        'part',
        'head',
        'notes',
      ]);
    },
  );

  it('says so when a lock keeps the old copies', async () => {
    const { world, leader } = await scanned(new ScanWorld('enabled'));
    world.bucket.onKey = () => ({ kind: 'failed', error: storeError('OBJECT_LOCKED') });
    await world.scan(leader);
    expect(leader.scanner.status().storeProblem).toMatch(/^old results cannot be removed .*OBJECT_LOCKED/);
    expect((await world.failOver(leader)).scanner.report()?.number).toBe(2);
  });

  it('is split into files that fit into one request', async () => {
    const { world, report } = await scanned();
    const streams = Array.from({ length: 1_000 }, (_, incarnation) => {
      return { ...report.streams[0]!, incarnation, prefix: 'x'.repeat(1_000) };
    });
    const archive = new ScanArchive(world.nextTerm().deps);
    const state = { ...(await world.clock.run(archive.load())), report: { ...report, streams } };
    await world.clock.run(archive.save(state));
    expect(world.written.slice(3).filter((key) => key.includes('.part.'))).toHaveLength(3);
    const loaded = await world.clock.run(new ScanArchive(world.nextTerm().deps).load());
    expect(loaded.report?.streams).toEqual(streams);
  });

  it.each([
    ['head', 'is damaged: incorrect header check', Buffer.from('not gzip')],
    ['head', 'has format 2, and this version reads format 1', file({ version: 2 })],
    ['head', 'its content is not valid', file({ version: 1, content: { completeMs: 1e20 } })],
    ['part', 'its content is not valid', file({ version: 1, content: [{ name: 'web' }] })],
    ['part', 'is damaged', gzipSync(Buffer.alloc(17 * 2 ** 20, ' '))],
    ['part', 'is missing', undefined],
  ])('loses only the history if a %s %s', async (kind, cause, bytes) => {
    const { world, leader: first } = await scanned();
    const key = world.written.findLast((each) => each.includes(kind))!;
    if (bytes === undefined) world.bucket.remove(key);
    else world.putFile(key, bytes);
    const second = await world.failOver(first);
    expect(world.eventsOf('scan.history_lost')).toMatchObject([
      { cause: expect.stringContaining(cause) as string },
    ]);
    const report = await world.scan(second);
    expect(pointsOf(report.history)).toHaveLength(1);
    expect((await world.failOver(second)).scanner.report()).toEqual(report);
  });

  it('reads an entry in format 1', () => {
    const entry =
      '{"tenant":"","name":"web","incarnation":5,"prefix":"web/","scannedMs":1767225600000,' +
      '"usage":{"objects":3,"bytes":300,"oldVersions":0,"oldVersionBytes":0},"isDamaged":true,' +
      '"findings":[{"kind":"MISSING_FILE","severity":"DAMAGE","effect":"e","cause":"c","remedy":"r","days":["2026-01-01"],' +
      '"dayCount":1,"objects":1,"bytes":9,"rows":2,"files":[{"key":"k","sizeBytes":9}]}],' +
      '"memo":{"incarnation":5,"retention":{"days":7,"sinceMs":1},"days":{"2026-01-01":"f"}},"history":[1767225600000,3,300]}';
    const stored = JSON.parse(entry) as ScannedStream;
    const memo = { ...stored.memo, seen: { days: encodeDays(['2026-01-01']) } };
    expect(decodePart(encodePart([entry]))).toEqual([{ ...stored, memo }]);
  });

  it('hides from the first reader of format 1 the findings that it would refuse', async () => {
    const world = new ScanWorld();
    const { leader } = await scanned(world);
    for (const key of world.bucket.keys('web/')) world.bucket.remove(key);
    const report = await world.scan(leader);
    const entry = report.streams[0]!;
    expect(entry.findings).toMatchObject([{ kind: 'MISSING_DATA' }]);
    const part = world.written.findLast((key) => key.includes('.part.'))!;
    const { store, signal } = world.nextTerm().deps;
    const bytes = await world.clock.run(store.getObject(part, { signal }));
    expect(JSON.parse(gunzipSync(bytes!).toString())).toMatchObject({
      content: [{ isDamaged: true, findings: [] }],
    });
    expect((await world.failOver(leader)).scanner.report()).toEqual(report);

    const old = { ...entry.findings[0]!, kind: 'MISSING_FILE' } as const;
    const findings = [{ ...old, severity: 'NOTICE', isAcknowledged: true }, old] as const;
    const stored = toStoredEntry({ ...entry, findings });
    expect(stored.findings).toEqual([old]);
    const later = { ...stored, allFindings: [{ ...old, kind: 'OF_A_LATER_RELEASE' }, ...findings] };
    expect(decodePart(encodePart([JSON.stringify(later)]))[0]?.findings).toEqual(findings);
  });

  it('shows the loss of a stream that only an earlier release has seen', async () => {
    const { world, leader, report } = await scanned();
    const entry = { ...report.streams[0]!, memo: { incarnation: report.streams[0]!.incarnation, days: {} } };
    const part = world.written.findLast((key) => key.includes('.part.'))!;
    world.putFile(part, encodePart([JSON.stringify(entry)]));
    for (const key of world.bucket.keys('web/')) world.bucket.remove(key);
    const { streams } = await world.scan(await world.failOver(leader));
    expect(streams[0]?.findings).toMatchObject([{ kind: 'MISSING_DATA' }]);
  });

  it('shows the loss of a stream although another folder cannot be listed', async () => {
    const { world, leader } = await scanned();
    world.create('locked');
    world.bucket.onRequest = (request) =>
      JSON.stringify(request).includes('locked/') ? { error: storeError('ACCESS_DENIED') } : undefined;
    for (const key of world.bucket.keys('web/')) world.bucket.remove(key);
    const { streams, incompleteReason } = await world.scan(leader);
    expect(incompleteReason).toContain('locked/');
    expect(streams).toMatchObject([{ name: 'web', findings: [{ kind: 'MISSING_DATA' }] }]);
  });

  it('is not replaced while it cannot be read', async () => {
    const { world, leader: first } = await scanned();
    world.bucket.onRequest = (request) =>
      request.kind === 'get' && request.key.startsWith(SCAN_PREFIX)
        ? { error: storeError('TRANSIENT') }
        : undefined;
    const second = await world.failOver(first);
    await world.scan(second);
    expect(second.scanner.status().storeProblem).toContain('earlier results cannot be read');
    world.bucket.onRequest = () => undefined;
    await world.clock.advance(HOUR_MS);
    expect(second.scanner.status().storeProblem).toBeUndefined();
    expect(pointsOf((await world.scan(second)).history)).toHaveLength(2);
  });
});

describe('a bucket that cannot keep the state', () => {
  it('is scanned from memory if it refuses writes', async () => {
    const world = new ScanWorld();
    world.bucket.onRequest = ({ kind }) =>
      kind === 'put' ? { error: storeError('ACCESS_DENIED') } : undefined;
    const { leader } = await scanned(world);
    expect(pointsOf((await world.scan(leader)).history)).toHaveLength(2);
    expect(leader.scanner.status().storeProblem).toMatch(/^results are only in the memory .*ACCESS_DENIED/);
    expect(world.eventsOf('scan.store_failed')).toHaveLength(1);
  });

  it('is scanned from memory before it has a marker', async () => {
    const world = new ScanWorld();
    world.bucketId = undefined;
    world.bucket.remove(OWNERSHIP_MARKER_KEY);
    const { report } = await scanned(world);
    expect([report.totals.streams, world.written]).toEqual([1, []]);
  });

  it('is neither read nor written if it belongs to another cluster', async () => {
    const { world, leader: first } = await scanned();
    const written = [...world.written];
    world.mark('other');
    const { scanner } = await world.failOver(first);
    await world.clock.advance(2 * DAY_MS);
    expect([scanner.report(), world.written]).toEqual([undefined, written]);
  });
});
