import { describe, expect, it } from 'vitest';
import { isCheckFinding, isCheckMemo } from '../../../../../src/addons/reports/check/stored.js';
import { dataKey, manifestJson, manifestKey, snapshotJson, snapshotKey } from '../../../../sim/live/files.js';
import { Streams } from './streams.js';

const DAYS = ['2026-05-30', '2026-05-31'] as const;
const [DAY] = DAYS;
const MANIFEST = manifestKey('web/', DAY, 'pod', 'a');

describe('checkStream', () => {
  it('lists a sound stream once, and next time reads only the manifests of days that changed', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS, 30);
    const first = await streams.checkOne(web);
    expect(first).toMatchObject({ scope: 'COMPARED', findings: [], complete: true, manifestsRead: 2 });
    streams.bucket.put(dataKey('web/', DAY, 'young'), 5);

    const second = await streams.checkOne(web, {}, JSON.parse(JSON.stringify(first.memo)) as never);
    expect(second).toMatchObject({ findings: [], leftOut: { youngFiles: 1, days: 0 } });
    expect(streams.requests.filter((request) => /^list|manifest/.test(request))).toEqual([
      'list web/',
      `get ${MANIFEST}`,
      'list .tombstones/web/.tombstone',
    ]);
  });

  it('ignores the memo of another incarnation', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    const memo = { incarnation: web.incarnation, retention: { days: 3 }, days: {} };
    expect((await streams.checkOne(web, {}, memo)).findings).toMatchObject([{ kind: 'RETENTION_LOST' }]);
    expect((await streams.checkOne(web, {}, { ...memo, incarnation: 999 })).findings).toEqual([]);
  });

  it('says how many files are hidden and how many rows repeat after a change of hostname', async () => {
    const streams = new Streams();
    const web = streams.create('web', [DAY]);
    for (const name of ['x', 'y', 'z']) streams.put(dataKey('web/', DAY, name), 7);
    streams.put(
      snapshotKey('web/', 'a'),
      snapshotJson([1, 2, 3].map((events) => ({ manifest: MANIFEST, events }))),
    );

    const { findings, memo } = await streams.checkOne(web, { limits: { sampleMax: 2 } });
    expect(findings).toMatchObject([
      {
        kind: 'FILE_IN_NO_MANIFEST',
        severity: 'DAMAGE',
        days: [DAY],
        objects: 3,
        bytes: 21,
        rows: undefined,
        files: [{}, {}],
      },
      { kind: 'DUPLICATE_ENTRY', rows: 10, files: [{ key: MANIFEST, note: 'entered 3 times' }] },
    ]);
    expect(findings[1]?.effect).toContain('10 rows more than once: 20 rows too many');
    const stored = JSON.parse(JSON.stringify([memo, ...findings])) as unknown[];
    expect([stored.map(isCheckMemo), stored.map(isCheckFinding)]).toEqual([
      [true, false, false],
      [false, true, true],
    ]);
    expect(isCheckFinding({ ...findings[0], files: [{ key: 1 }] })).toBe(false);
    expect(isCheckMemo({ ...memo, retention: { days: '3' } })).toBe(false);
  });

  it('matches the absolute paths of a local disk, and values of partitions in any encoding', async () => {
    const streams = new Streams();
    const web = streams.create('web', []);
    const folder = `date=${DAY}/hour=07/minute=05`;
    streams.put(`web/${folder}/city=K%C3%B6ln %2541/a.parquet`, 5);
    streams.put(
      MANIFEST,
      manifestJson([{ key: `srv/data/web/${folder}/city=Köln %41/a.parquet`, rows: 1, sizeBytes: 5 }]),
    );
    streams.put(snapshotKey('web/', 'a'), snapshotJson([{ manifest: `srv/data/${MANIFEST}`, events: 1 }]));
    expect(await streams.checkOne(web)).toMatchObject({ findings: [], complete: true, manifestsRead: 1 });
  });

  it("gives a stream in Sexton's own layout only its usage, old versions and unfinished uploads", async () => {
    const streams = new Streams('enabled');
    const stream = streams.world.create('own');
    const key = dataKey(stream.prefix, DAY, 'a');
    for (const sizeBytes of [10, 200]) streams.put(key, sizeBytes);
    streams.bucket.contents.beginUpload(key, 0);
    expect(await streams.checkOne(stream)).toMatchObject({
      scope: 'USAGE_ONLY',
      usage: { objects: 2, bytes: 210, oldVersions: 1, oldVersionBytes: 10, unfinishedUploads: 1 },
      findings: [
        { kind: 'OLD_VERSIONS', severity: 'NOTICE', bytes: 10 },
        { kind: 'UNFINISHED_UPLOADS', severity: 'NOTICE', objects: 1 },
      ],
    });
  });

  it.each([
    [{ dayFilesMax: 1 }, 'more than 1 files'],
    [{ snapshotsMax: 1 }, 'more than 1 snapshots'],
    [{ entriesMax: 1 }, 'more than 1 entries'],
    [{ storedBytesMax: 300 }, 'more than 300 bytes'],
    [{ decodedBytesMax: 300 }, 'more than 300 bytes of content'],
  ])('is incomplete beyond the limit %o, and still counts the usage', async (limits, reason) => {
    const streams = new Streams();
    const result = await streams.checkOne(streams.create('web', DAYS), { limits });
    expect(result).toMatchObject({ complete: false, failure: undefined, usage: { objects: 6 } });
    expect(result.incompleteReasons[0]).toContain(reason);
    expect(result.findings.map(({ kind }) => kind)).toEqual(['OVERSIZED_METADATA']);
  });

  it('reports a corrupt snapshot, and does not call its files hidden', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    streams.put(snapshotKey('web/', 'a'), Buffer.from('{"snapshot":'));
    const note = 'is not valid JSON, which can keep Parseable from starting';
    const findings = [{ kind: 'CORRUPT_METADATA', files: [{ note }] }];
    expect(await streams.checkOne(web)).toMatchObject({ findings, complete: false });
  });

  it('is incomplete, and finds nothing, if the store lists keys out of order', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    const { store } = streams.bucket;
    const list = store.listObjects.bind(store);
    store.listObjects = async (...request) => {
      const page = await list(...request);
      return { ...page, items: [...page.items].reverse() };
    };
    const incompleteReasons = ['the store does not list keys in order'];
    expect(await streams.checkOne(web)).toMatchObject({ findings: [], incompleteReasons });
  });
});
