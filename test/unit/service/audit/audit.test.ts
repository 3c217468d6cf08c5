/** The audit against a bucket and a real catalog: its findings, what it ignores, and when it reports nothing. */
import { describe, expect, it } from 'vitest';
import { audit } from '../../../../src/service/audit/audit.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { Bucket, NOW_MS, OLD_MS } from './bucket.js';
import {
  answerOf,
  dataKey,
  DAY_MS,
  HOUR_MS,
  NODE_A,
  NODE_B,
  request,
  STREAM_JSON,
  ulidAt,
  World,
} from './world.js';

describe('objects without an owner', () => {
  it('distinguishes data that Parseable cannot list from a complete stream', async () => {
    const world = new World();
    world.live('web');
    world.data('gone', OLD_MS, NODE_B);
    const { findings, said, summary } = await world.audit();
    expect(said).toEqual(['RESIDUE gone/', 'UNKNOWN_STREAM web/']);
    expect(findings.find(({ kind }) => kind === 'RESIDUE')).toMatchObject({
      name: 'gone',
      tenant: '',
      objects: 2,
      bytes: 110,
      oldestWriteMs: OLD_MS,
      newestWriteMs: OLD_MS,
      writerNodeIds: [NODE_B],
      tooYoung: false,
      adoptable: true,
      sampleKeys: [dataKey('gone', '2026-05-02', NODE_B), expect.stringContaining('manifest.json')],
    });
    expect(findings.find(({ kind }) => kind === 'UNKNOWN_STREAM')).toMatchObject({
      name: 'web',
      adoptable: true,
    });
    expect(summary).toMatchObject({
      complete: true,
      findingCount: 2,
      leftoverObjects: 2,
      leftoverBytes: 110,
    });
    expect(world.bucket.refused).toEqual([]);
  });

  it('ignores the objects of living streams, in both layouts', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.live('web');
    const app = world.create('app');
    world.data(app.prefix.slice(0, -1));
    expect((await world.audit()).said).toEqual([]);
  });

  it('finds purged incarnations, remembered or forgotten, and not the living one beside them', async () => {
    const world = new World();
    world.node.raiseFeatureLevel();
    const first = world.create('app');
    world.purge(world.remove('app'), { forget: true });
    const second = world.create('app');
    world.purge(world.remove('app'));
    const third = world.create('app');
    for (const { prefix } of [first, second, third]) world.bucket.put(`${prefix}any/name.bin`);
    const { said, findings } = await world.audit();
    expect(said).toEqual([`PURGED_PREFIX ${first.prefix}`, `PURGED_PREFIX ${second.prefix}`].sort());
    const byPrefix = new Map(findings.map((each) => [each.prefix, each]));
    expect(byPrefix.get(first.prefix)).toMatchObject({ stream: undefined, name: 'app' });
    expect(byPrefix.get(second.prefix)).toMatchObject({
      stream: { incarnation: second.incarnation },
      objects: 1,
    });
    expect(byPrefix.get(first.prefix)).toMatchObject({
      adoptable: false,
      note: expect.stringContaining('another name'),
    });
  });

  it('finds a forgotten incarnation of a forgotten name and tenant by its log data', async () => {
    const world = new World();
    const web = world.create('web', undefined, 'acme');
    world.purge(world.remove('web', 'acme'), { forget: true });
    world.data(web.prefix.slice(0, -1));
    const { findings, said } = await world.audit();
    expect(said).toEqual([`PURGED_PREFIX ${web.prefix}`]);
    expect(findings[0]).toMatchObject({ tenant: 'acme', name: 'web', adoptable: false });
  });

  it('leaves a numbered folder without a record or receipt to a person, and names the command', async () => {
    const world = new World();
    for (const name of ['a', 'b', 'c']) world.create(name, `${name}/`);
    world.data('acme/shop/2');
    world.bucket.putUpload(dataKey('parts/2'));
    const { findings } = await world.audit();
    expect(findings.map(({ adoptable, note }) => [adoptable, note?.replace(/.*run: /, '')]).sort()).toEqual([
      [false, "sexton adopt 'acme/shop' --prefix 'acme/shop/2/' --as deleted"],
      [false, "sexton adopt 'parts' --prefix 'parts/2/' --as deleted"],
    ]);
  });

  it('refuses to adopt an incarnation with a future incarnation, because the catalog may be too old', async () => {
    const world = new World();
    world.create('app');
    world.purge(world.remove('app'));
    world.data('app/9999');
    world.bucket.put('app/8888/anything');
    const { findings } = await world.audit();
    expect(findings.filter(({ kind }) => kind !== 'FOREIGN')).toMatchObject([
      {
        kind: 'RESIDUE',
        prefix: 'app/9999/',
        adoptable: false,
        note: expect.stringContaining('restored') as string,
      },
    ]);
  });

  it('reports a stream that was created again on a purged prefix as a stream', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.purge(world.remove('web'));
    world.live('web');
    expect((await world.audit()).said).toEqual(['UNKNOWN_STREAM web/']);
  });

  it('reports objects newer than the tombstone, but not those that wait for their purge', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.live('web', NOW_MS - HOUR_MS);
    const { deleteTimeMs } = world.remove('web');
    expect((await world.audit()).said).toEqual([]);
    const ulid = ulidAt(deleteTimeMs! + 50_000);
    world.bucket.put(dataKey('web', '2026-06-01', NODE_B, 0, ulid), 7, deleteTimeMs! + 60_000);
    const { said, findings } = await world.audit();
    expect(said).toEqual(['LATE_OBJECTS web/']);
    expect(findings[0]).toMatchObject({
      objects: 1,
      bytes: 7,
      writerNodeIds: [NODE_B],
      stream: { state: 'DELETED' },
      tooYoung: true,
      adoptable: false,
      leftover: false,
      note: expect.stringContaining(
        '; its purge removes late uploads, and stops if the stream is still in use; the catalog has it',
      ) as string,
    });
  });

  it('counts young data and uploads as leftovers only below a purged prefix', async () => {
    const world = new World();
    world.create('web', 'web/');
    for (const name of ['web', 'pstats']) {
      world.live(name);
      world.bucket.putUpload(dataKey(name), NOW_MS);
    }
    world.bucket.put('new/.stream/.schema', 1, NOW_MS);
    world.create('gone', 'gone/');
    world.purge(world.remove('gone'));
    world.bucket.put(dataKey('gone', undefined, NODE_A, 0, ulidAt(NOW_MS)), 100, NOW_MS);
    const { findings, said, summary } = await world.audit();
    expect(said).toEqual(expect.arrayContaining(['RESIDUE new/', 'UNFINISHED_UPLOAD web/']));
    expect(findings.filter(({ leftover }) => leftover)).toMatchObject([{ prefix: 'gone/', tooYoung: true }]);
    expect([...summary!.byKind.keys()]).toEqual(['PURGED_PREFIX']);
  });

  it.each(['PURGED', 'forgotten'])('counts old data beside young data if its stream is %s', async (state) => {
    const world = new World();
    world.create('gone', 'gone/');
    world.purge(world.remove('gone'), { forget: state === 'forgotten' });
    world.data('gone');
    world.bucket.put(dataKey('gone', '2026-05-03', NODE_A, 0, ulidAt(NOW_MS)), 7, NOW_MS);
    const { findings, summary } = await world.audit();
    const isPurged = state === 'PURGED';
    expect(findings).toMatchObject([
      { prefix: 'gone/', objects: 2, bytes: 110, tooYoung: false, leftover: true, adoptable: false },
      { prefix: 'gone/', objects: 1, bytes: 7, tooYoung: true, leftover: isPurged, adoptable: false },
    ]);
    expect(findings[0]?.note).toContain('Stop that node');
    expect([...summary!.byKind.values()]).toMatchObject([{ objects: isPurged ? 3 : 2 }]);
  });

  it('does not count late objects as leftovers, because the purge removes them', async () => {
    const world = new World();
    world.create('web', 'web/');
    const deleted = world.remove('web');
    world.bucket.put(dataKey('web'), 7, deleted.deleteTimeMs! + 60_000);
    expect((await world.audit()).summary).toMatchObject({
      findingCount: 1,
      leftoverObjects: 0,
      leftoverBytes: 0,
    });
    world.begin(deleted);
    const { findings, summary } = await world.audit();
    expect(findings).toMatchObject([{ kind: 'LATE_OBJECTS', leftover: false }]);
    expect(findings[0]?.note).not.toContain('waits');
    expect(summary).toMatchObject({ findingCount: 1, leftoverObjects: 0, leftoverBytes: 0 });
  });

  it('uses the time of the store to find late objects', async () => {
    const world = new World(new Bucket({ clockOffsetMs: 90_000, clockErrorMs: 500 }));
    world.create('web', 'web/');
    world.remove('web');
    world.bucket.put(dataKey('web'), 7, NOW_MS + 60_000);
    expect((await world.audit()).said).toEqual([]);
    world.bucket.put(dataKey('web', '2026-05-03'), 7, NOW_MS + 100_000);
    expect((await world.audit()).findings).toMatchObject([{ kind: 'LATE_OBJECTS', objects: 1 }]);
  });

  it('finds unfinished uploads of live, unknown and forgotten streams, and no others', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.create('dead', 'dead/');
    world.remove('dead');
    const past = world.create('app');
    world.purge(world.remove('app'));
    for (const prefix of ['web', 'dead', 'lone', past.prefix.slice(0, -1)])
      world.bucket.putUpload(dataKey(prefix));
    world.bucket.putUpload('backup/db.dump');
    world.bucket.putUpload('.parseable/x');
    world.bucket.putUpload('at-the-root');
    world.bucket.putUpload(dataKey('web', '2026-06-01'), NOW_MS - 1_000);
    const { said, findings } = await world.audit();
    expect(said).toEqual(
      [
        'UNFINISHED_UPLOAD lone/',
        `UNFINISHED_UPLOAD ${past.prefix}`,
        'UNFINISHED_UPLOAD web/',
        'UNFINISHED_UPLOAD web/',
      ].sort(),
    );
    const ofWeb = findings.filter(({ prefix }) => prefix === 'web/');
    expect(ofWeb.map(({ tooYoung, objects }) => [tooYoung, objects])).toEqual([
      [false, 1],
      [true, 1],
    ]);
    expect(findings.find(({ prefix }) => prefix === 'lone/')?.adoptable).toBe(true);
  });

  it('distinguishes uploads of a prefix without an owner from those of streams below it', async () => {
    const world = new World();
    world.create('zoo', 'app/zoo/');
    world.create('dead', 'app/dead/');
    world.remove('dead');
    for (const prefix of ['app', 'app/dead', 'app/zoo', 'app/zulu']) {
      world.bucket.putUpload(dataKey(prefix));
      world.bucket.putUpload(dataKey(prefix, '2026-05-03'));
    }
    const { findings } = await world.audit();
    expect(findings.map(({ kind, prefix, objects }) => [kind, prefix, objects]).sort()).toEqual([
      ['UNFINISHED_UPLOAD', 'app/', 2],
      ['UNFINISHED_UPLOAD', 'app/zoo/', 2],
      ['UNFINISHED_UPLOAD', 'app/zulu/', 2],
    ]);
    expect(findings.find(({ prefix }) => prefix === 'app/zoo/')?.stream?.name).toBe('zoo');
  });

  it('ignores a stream with a prefix that looks like a day of the stream above', async () => {
    const world = new World();
    world.create('day', 'lake/date=2026-05-02/');
    world.create('hour', 'lake/date=2026-05-04/hour=07/');
    world.data('lake');
    for (const day of ['2026-05-03', '2026-05-04']) world.bucket.put(dataKey('lake', day), 7);
    const { findings, said } = await world.audit();
    expect(said).toEqual(['RESIDUE lake/']);
    expect(findings).toMatchObject([{ objects: 1, bytes: 7, adoptable: false }]);
  });

  it('refuses to adopt a purged prefix with unknown living streams below it', async () => {
    const world = new World();
    for (const tenant of ['acme', 'corp']) {
      world.create(tenant, `${tenant}/`);
      world.purge(world.remove(tenant));
      world.data(tenant);
      world.live(`${tenant}/app`);
    }
    world.bucket.put('acme/.parseable.json', '{}');
    const { findings } = await world.audit();
    expect(findings.map(({ kind, prefix, adoptable }) => [kind, prefix, adoptable]).sort()).toEqual([
      ['FOREIGN', 'corp/', false],
      ['PURGED_PREFIX', 'acme/', false],
      ['PURGED_PREFIX', 'corp/', false],
      ['UNKNOWN_STREAM', 'acme/app/', true],
    ]);
  });

  it('reports the metadata of ingest nodes that are not registered, but not as residue', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.live('web', OLD_MS, NODE_A);
    world.bucket.put(`web/.stream/.ingestor.${NODE_B}.stream.json`, STREAM_JSON);
    const { findings, summary } = await world.audit();
    expect(findings).toMatchObject([
      { kind: 'GONE_NODE_METADATA', prefix: 'web/', writerNodeIds: [NODE_B], adoptable: false },
    ]);
    expect(summary?.leftoverObjects).toBe(0);
    world.register(NODE_B);
    expect((await world.audit()).said).toEqual([]);
  });

  it('looks into tenants', async () => {
    const world = new World();
    world.bucket.put('acme/.parseable.json', DEPLOYMENT_OF_TENANT);
    world.bucket.put('acme/.users/admin/filters/web/1.json');
    world.live('acme/web');
    world.live('acme/12');
    world.data('acme/gone');
    expect((await world.audit()).said).toEqual([
      'RESIDUE acme/gone/',
      'UNKNOWN_STREAM acme/12/',
      'UNKNOWN_STREAM acme/web/',
    ]);
  });

  it('counts the objects of living streams on request', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.live('web');
    world.live('other');
    const { findings, summary } = await world.audit({ includeUsage: true });
    expect(findings).toMatchObject([
      { kind: 'UNKNOWN_STREAM', prefix: 'other/', objects: 5 },
      { kind: 'USAGE', prefix: 'web/', objects: 5, tooYoung: false },
    ]);
    expect(summary).toMatchObject({ findingCount: 1, leftoverObjects: 0 });
  });
});

const DEPLOYMENT_OF_TENANT = '{"version":"v8"}';

describe('objects of other programs', () => {
  it('never reports dot folders, and reports other unknown data as foreign', async () => {
    const world = new World();
    for (const key of ['.alerts/1.json', '.users/a/b.json', '.tombstones/t/s/.tombstone', '.sexton/probe/x'])
      world.bucket.put(key);
    world.bucket.put('README.txt');
    world.bucket.put('photos/2024/12/cat.jpg');
    world.bucket.put('lake/date=2026-01-01/part-0.parquet');
    world.bucket.put('my.data/date=2026-01-01/manifest.json');
    const { said, findings } = await world.audit();
    expect(said).toEqual(['FOREIGN lake/', 'FOREIGN my.data/', 'FOREIGN photos/']);
    for (const each of findings) expect(each).toMatchObject({ objects: 0, adoptable: false });
  });

  it('reports residue that shares its prefix with foreign objects, but refuses to adopt it', async () => {
    const world = new World();
    world.data('gone');
    world.bucket.put('gone/notes.txt');
    world.data('gone2');
    world.bucket.put('gone2/stuff/notes.txt');
    world.data('gone3');
    world.bucket.put('gone3/.git/HEAD');
    const residue = (await world.audit()).findings.filter(({ kind }) => kind === 'RESIDUE');
    expect(residue.map(({ prefix, objects, adoptable }) => [prefix, objects, adoptable])).toEqual([
      ['gone/', 2, false],
      ['gone2/', 2, false],
      ['gone3/', 2, false],
    ]);
  });

  it('requires names with a ULID if no Parseable deployment uses the bucket', async () => {
    const world = new World(new Bucket(), { parseable: false });
    world.data('gone');
    world.bucket.put('lake/date=2026-01-01/manifest.json');
    const { said, items } = await world.audit();
    expect(said).toEqual(['FOREIGN lake/', 'UNKNOWN_STREAM gone/']);
    expect(items[0]).toMatchObject({
      kind: 'header',
      parseableDeploymentId: undefined,
      note: expect.stringContaining('no Parseable'),
    });
  });

  it('never reads an entry of the node registry, and does not keep the deployment file', async () => {
    const world = new World();
    world.live('web');
    const { items } = await world.audit();
    const read = world.bucket.requests.filter(({ kind }) => kind === 'getObject').map(({ prefix }) => prefix);
    expect(read).toEqual(['.sexton/owner.json', '.parseable/.parseable.json', 'web/.stream/.stream.json']);
    expect(JSON.stringify(items)).not.toMatch(/SECRET|U0VDUkVU/);
  });

  it('reports an invalid stream.json, and still considers the stream complete', async () => {
    const world = new World();
    world.live('web');
    world.bucket.put('web/.stream/.stream.json', '{"version":');
    expect((await world.audit()).findings).toMatchObject([
      { kind: 'UNKNOWN_STREAM', adoptable: true, note: 'web/.stream/.stream.json does not parse as JSON' },
    ]);
  });
});

describe('versions', () => {
  it('does not take a delete marker for a late object', async () => {
    const world = new World(new Bucket({ versioning: 'enabled' }));
    world.create('web', 'web/');
    world.bucket.put(dataKey('web'), 50);
    const { deleteTimeMs } = world.remove('web');
    world.bucket.contents.delete({ key: dataKey('web') }, deleteTimeMs! + 60_000);
    expect((await world.audit()).said).toEqual([]);
  });

  it('does not take metadata that a restart has rewritten for a late object', async () => {
    const world = new World(new Bucket({ versioning: 'enabled' }));
    world.create('web', 'web/');
    const lateMs = world.remove('web').deleteTimeMs! + 60_000;
    world.bucket.put('web/.stream/.schema', 50, lateMs);
    expect((await world.audit()).said).toEqual([]);
    world.bucket.put(dataKey('web'), 50, lateMs);
    expect((await world.audit()).findings).toMatchObject([{ kind: 'LATE_OBJECTS', objects: 1 }]);
  });

  it('counts every version and marker, and ignores an old version of stream.json', async () => {
    const world = new World(new Bucket({ versioning: 'enabled' }));
    for (const key of ['gone/.stream/.stream.json', dataKey('gone')]) {
      world.bucket.put(key, 50);
      world.bucket.remove(key);
    }
    world.live('web');
    const { said, findings } = await world.audit();
    expect(said).toEqual(['RESIDUE gone/', 'UNKNOWN_STREAM web/']);
    expect(findings[0]).toMatchObject({ objects: 4, bytes: 100 });
  });
});

describe('resuming', () => {
  it('continues after the last token and omits nothing', async () => {
    const world = new World();
    for (let nth = 0; nth < 40; nth++) world.data(`gone-${String(nth).padStart(2, '0')}`);
    const whole = (await world.audit()).said;
    const first: string[] = [];
    let token: string | undefined;
    for await (const item of audit(world.deps, request(), new AbortController().signal)) {
      if (item.kind === 'finding') first.push(`${item.finding.kind} ${item.finding.prefix}`);
      if (item.kind === 'progress') token = item.resumeToken;
      if (first.length === 17 && token !== undefined) break;
    }
    const rest = (await world.audit({ resumeToken: token })).said;
    expect([...new Set([...first, ...rest])].sort()).toEqual(whole);
    expect(rest.length).toBeLessThan(30);
  });

  it('does not skip a prefix with a failed listing', async () => {
    const world = new World();
    for (let nth = 0; nth < 9; nth++) world.data(`gone${nth}`);
    world.bucket.onRequest = ({ prefix }) => {
      if (prefix === 'gone4/date=2026-05-02/')
        throw new ObjectStoreError('ACCESS_DENIED', undefined, 'injected');
    };
    const { items, summary } = await world.audit();
    expect(summary?.complete).toBe(false);
    world.bucket.onRequest = () => undefined;
    const token = items.findLast((item) => item.kind === 'progress')?.resumeToken;
    expect((await world.audit({ resumeToken: token })).said).toEqual(
      [4, 5, 6, 7, 8].map((nth) => `RESIDUE gone${nth}/`),
    );
  });

  it('refuses invalid tokens and those of another audit', async () => {
    const world = new World();
    world.data('gone');
    const token = (await world.audit()).items.find((item) => item.kind === 'progress')?.resumeToken;
    await expect(world.audit({ resumeToken: token, prefix: 'web/' })).rejects.toMatchObject({
      reason: 'INVALID_ARGUMENT',
    });
    await expect(world.audit({ resumeToken: 'nonsense' })).rejects.toMatchObject({
      reason: 'INVALID_ARGUMENT',
    });
    await expect(world.audit({ prefix: '.parseable/' })).rejects.toMatchObject({
      reason: 'INVALID_ARGUMENT',
    });
  });

  it('reports progress while the store is slow', async () => {
    const world = new World();
    world.data('gone');
    let release: () => void = () => undefined;
    const held = new Promise<void>((resolve) => (release = resolve));
    world.bucket.onRequest = ({ prefix }) => (prefix === 'gone/' ? held : undefined);
    const kinds: string[] = [];
    for await (const item of audit(
      { ...world.deps, limits: { progressIntervalMs: 5 } },
      request(),
      new AbortController().signal,
    )) {
      kinds.push(item.kind);
      if (item.kind === 'progress') release();
    }
    expect(kinds.slice(0, 2)).toEqual(['header', 'progress']);
    expect(kinds.at(-1)).toBe('summary');
  });
});

describe('a part of the bucket', () => {
  it('contains the keys that start with the prefix, down to one day', async () => {
    const world = new World();
    for (const name of ['gone', 'gone2', 'other']) world.data(name);
    world.bucket.put(dataKey('gone', '2026-05-03'), 1);
    expect((await world.audit({ prefix: 'gone' })).said).toEqual(['RESIDUE gone/', 'RESIDUE gone2/']);
    expect((await world.audit({ prefix: 'gone/' })).findings).toMatchObject([
      { prefix: 'gone/', objects: 3 },
    ]);
    expect((await world.audit({ prefix: 'gone/date=2026-05-03/hour' })).findings).toMatchObject([
      { kind: 'RESIDUE', prefix: 'gone/', objects: 1 },
    ]);
  });

  it('includes the metadata of the old layout beside the days', async () => {
    const world = new World();
    world.data('web');
    world.bucket.put('web/.stream.json', STREAM_JSON);
    expect((await world.audit()).said).toEqual(['UNKNOWN_STREAM web/']);
    expect((await world.audit({ prefix: 'web/date=2026-05-02/' })).said).toEqual(['UNKNOWN_STREAM web/']);
  });

  it('reports recent data as young', async () => {
    const world = new World();
    const writtenMs = NOW_MS - 2 * HOUR_MS;
    world.bucket.put(dataKey('gone', undefined, NODE_A, 0, ulidAt(writtenMs)), 100, writtenMs);
    expect((await world.audit()).findings).toMatchObject([{ tooYoung: true, adoptable: false }]);
    expect((await world.audit({ minimumAgeMs: HOUR_MS })).findings).toMatchObject([
      { tooYoung: false, adoptable: true },
    ]);
    expect(answerOf([]).findings).toEqual([]);
    expect(DAY_MS).toBe(24 * HOUR_MS);
  });
});
