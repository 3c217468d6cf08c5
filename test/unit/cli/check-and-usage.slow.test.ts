/** `sexton check` and `sexton usage` against a gRPC server with a real check, made-up scans, and limited principals. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { hasPermission, type Permission, ROLES } from '../../../src/service/access/roles.js';
import { SextonClient } from '../../../src/client/index.js';
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { systemClock } from '../../../src/shared/clock.js';
import { systemRandom } from '../../../src/shared/random.js';
import { notCompared } from '../../../src/shared/vocabulary/verdict.js';
import { FakeNode } from '../../support/fake-node/node.js';
import { FakeScans, hiddenFiles } from '../../support/fake-scans.js';
import { startGrpc } from '../../support/grpc-fixture.js';
import { MemoryObjectStore } from '../../support/memory-object-store.js';
import { securedCluster } from '../service/server/secured-cluster.js';
import { run } from './run.js';

async function served() {
  const node = new FakeNode({ memberId: 1 });
  const scans = new FakeScans();
  const bucket = new MemoryObjectStore({ clock: systemClock });
  const audits = {
    store: bucket.as('node'),
    random: systemRandom,
    metrics: { auditFinished: () => undefined },
  };
  const grpc = await startGrpc(node, { audits, scans: () => scans });
  onTestFinished(() => grpc.close());
  const create = (name: string, tenant = '') =>
    node.apply({ kind: 'createStream', tenant, name, prefix: `${name}/`, labels: [] }).stream!;
  const sexton = (args: string, io = {}) => run([...args.split(' '), `--endpoints=${grpc.address}`], io);
  return { node, scans, bucket, grpc, create, sexton };
}

describe('sexton check', () => {
  /** Retention has deleted a day, and a snapshot still has an entry for it. */
  async function withDanglingEntry() {
    const world = await served();
    world.create('web');
    const entry = {
      manifest_path: 'web/date=2020-01-01/h.manifest.json',
      events_ingested: 10,
      storage_size: 99,
    };
    const snapshot = {
      snapshot: { manifest_list: [entry] },
      retention: [{ action: 'delete', duration: '2d' }],
    };
    world.bucket.put('web/.stream/.stream.json', JSON.stringify(snapshot));
    return world;
  }

  it('ends with 0 if nothing is wrong, and says what it cannot find without a scan', async () => {
    const { create, sexton, scans } = await served();
    expect(await sexton('check')).toMatchObject({ status: 0, stderr: '' });
    create('web');
    const first = await sexton('check');
    expect(first).toMatchObject({ status: 0, stderr: '' });
    expect(first.stdout).toMatch(/^web +COUNTED.*no earlier scan/ms);
    await scans.scanNow();
    expect((await sexton('check')).stdout).not.toContain('no earlier scan');
    expect((await sexton('check wbe')).status).toBe(4);
  });

  it('ends with 6 for damage, and repairs only after a yes', async () => {
    const { sexton, bucket } = await withDanglingEntry();
    const written = () => [...bucket.small.keys()].filter((key) => key.startsWith('web/'));
    const preview = await sexton('check --repair');
    expect(preview).toMatchObject({
      status: 6,
      stderr: expect.stringContaining('Use --yes to write 1 object'),
    });
    expect((await sexton('check --repair', { ask: () => Promise.resolve('n') })).status).toBe(5);
    expect((await sexton('check --repair')).stdout).toContain('would write web/date=2020-01-01/');
    expect(written()).toEqual([]);
    const repaired = await sexton('check --repair', { ask: () => Promise.resolve('y') });
    expect(repaired.stdout).toContain('wrote web/date=2020-01-01/');
    expect(written()).toEqual(['web/date=2020-01-01/sexton-repair.txt']);
  });

  it('shows acknowledged damage as a notice, until there is more', async () => {
    const { sexton, bucket, node } = await withDanglingEntry();
    expect((await sexton('check --acknowledge --yes')).status).toBe(3);
    expect((await sexton('check web --acknowledge')).status).toBe(6);
    expect((await sexton('check web --acknowledge', { ask: () => Promise.resolve('n') })).status).toBe(5);
    expect((await sexton('check web --acknowledge --yes')).status).toBe(0);
    expect(await sexton('check')).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^web +NOTICE.*DANGLING_ENTRY \(acknowledged\).*^damage +nothing new/ms),
    });

    const entries = ['01', '02'].map((day) => ({ manifest_path: `web/date=2020-01-${day}/h.manifest.json` }));
    const retention = [{ action: 'delete', duration: '2d' }];
    bucket.put(
      'web/.stream/.stream.json',
      JSON.stringify({ snapshot: { manifest_list: entries }, retention }),
    );
    expect(await sexton('check')).toMatchObject({
      status: 6,
      stdout: expect.stringContaining('Not acknowledged yet: 2020-01-02.'),
    });

    node.raiseFeatureLevel();
    await sexton('stream hold web --reason case');
    expect(await sexton('check web --acknowledge --yes')).toMatchObject({
      status: 6,
      stderr: expect.stringContaining('RETENTION_ON_HOLD cannot be acknowledged'),
    });
    expect((await sexton('check')).stdout).toMatch(/^web +DAMAGE.*\(acknowledged\), RETENTION_ON_HOLD$/m);
  });

  it('is asked by a hold, which warns of the retention of a deleted stream', async () => {
    const { node, create, sexton } = await withDanglingEntry();
    node.raiseFeatureLevel();
    create('app');
    await sexton('stream delete web --grace-period 1h --yes');
    expect(await sexton('stream hold web --reason case')).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/warning: web: Parseable deletes events after 2 days.*web\/retention/),
    });
    expect(await sexton('stream hold app --reason case')).toMatchObject({ status: 0, stderr: '' });
  });

  it('is asked by a hold, which says that a stream with the marker of a delete is not safe', async () => {
    const { node, bucket, sexton } = await withDanglingEntry();
    node.raiseFeatureLevel();
    bucket.put('.tombstones/web/.tombstone');
    const { stderr } = await sexton('stream hold web --reason case');
    expect(stderr).toMatch(
      /web is NOT SAFE, because \.tombstones\/web\/\.tombstone exists.*remove the marker/,
    );
    expect((await sexton('check web')).stdout).toMatch(/^web +DAMAGE.* DELETE_PENDING/m);
  });

  it.each(['web', '--deleted-by='])(
    'is asked by an undelete of %s, which warns only of a marker',
    async (target) => {
      const { node, bucket, sexton } = await withDanglingEntry();
      node.raiseFeatureLevel();
      const undelete = async () => {
        await sexton('stream delete web --grace-period 1h --yes');
        return sexton(`stream undelete ${target}`);
      };
      expect(await undelete()).toMatchObject({ status: 0, stderr: expect.not.stringContaining('warning') });
      bucket.put('.tombstones/web/.tombstone');
      expect(await undelete()).toMatchObject({
        status: 0,
        stderr: expect.stringContaining('web is NOT SAFE, because .tombstones/web/.tombstone exists'),
      });
    },
  );

  it("is not asked by the undelete of a stream that is not Parseable's", async () => {
    const { bucket, sexton } = await served();
    await sexton('stream create app --prefix own/logs/app/');
    await sexton('stream delete app --grace-period 1h --yes');
    const before = bucket.requests.length;
    expect(await sexton('stream undelete app')).toMatchObject({
      status: 0,
      stderr: expect.not.stringContaining('warning'),
    });
    expect(bucket.requests).toHaveLength(before);
  });

  it('counts the damage of a deleted stream only if the stream is held or named', async () => {
    const { node, sexton } = await withDanglingEntry();
    node.raiseFeatureLevel();
    await sexton('stream delete web --grace-period 1h --yes');
    expect(await sexton('check')).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(
        /^web .* DAMAGE .*^left out +the damage in 1 deleted stream; any stream that is not in the catalog/ms,
      ),
    });
    expect((await sexton('check web')).status).toBe(6);
    await sexton('stream hold web --reason case');
    expect((await sexton('check')).status).toBe(6);
  });

  it('does not call a stream OK while a file is left out', async () => {
    const { create, sexton, bucket } = await served();
    create('web');
    bucket.put('web/.stream/.stream.json', '{}');
    bucket.put('web/date=2020-01-01/hour=00/minute=00/a.parquet', 'x');
    expect((await sexton('check')).stdout).toMatch(/^web +PARTIAL.*not compared yet: 1 young file$/m);
  });

  it("checks Parseable's internal streams, which cannot come into the catalog", async () => {
    const { sexton, bucket } = await served();
    bucket.put('.parseable/.parseable.json', '{"deployment_id":"D","server_mode":"All"}');
    bucket.put('pstats/.stream/.stream.json', '{}');
    for (const args of ['adopt pstats --yes', 'stream create pstats', 'stream create other --prefix pstats/'])
      expect((await sexton(args)).stderr, args).toContain('internal stream of Parseable');
    expect((await sexton('check pstats')).stdout).toMatch(/^pstats +OK/m);
  });

  it('refuses to delete an internal stream that an earlier release has adopted', async () => {
    const { sexton, bucket, create } = await served();
    bucket.put('.parseable/.parseable.json', '{"deployment_id":"D","server_mode":"All"}');
    create('pstats');
    expect((await sexton('stream delete pstats')).stderr).toContain('internal stream of Parseable');
    expect((await sexton('stream create pmeta --prefix meta/')).status).toBe(0);
    expect((await sexton('stream delete pmeta')).status).toBe(0);
  });

  it('does not blame the store for a corrupt file', async () => {
    const { create, sexton, bucket } = await served();
    create('web');
    bucket.put('web/.stream/.stream.json', '{');
    const { status, stderr } = await sexton('check --settle-time 0s');
    expect([status, stderr]).toEqual([6, expect.stringContaining('is not valid JSON')]);
    expect(stderr).not.toContain('sexton doctor');
  });

  it('ends with 1 if it is not complete', async () => {
    const { sexton, bucket } = await withDanglingEntry();
    const error = new ObjectStoreError('ACCESS_DENIED', 'AccessDenied', 'no access');
    bucket.onRequest = (request) =>
      JSON.stringify(request).includes('.stream.json') ? { error } : undefined;
    expect(await sexton('check')).toMatchObject({ status: 1, stderr: expect.stringContaining('no access') });
    expect((await sexton('stream delete web --grace-period 1d --yes')).status).toBe(0);
    expect((await sexton('check')).status).toBe(1);
  });
});

describe('sexton usage', () => {
  it('adds up by tenant and by label, with a total that includes what the scan does not list', async () => {
    const { node, create, sexton, scans } = await served();
    for (const [name, objects] of [
      ['a', 1],
      ['b', 2],
    ] as const) {
      const labels = [['team', '=1+1']] as const;
      scans.add(
        node.apply({ kind: 'createStream', tenant: 'acme', name, prefix: `${name}/`, labels }).stream!,
        objects,
        0,
      );
    }
    scans.add(create('web'), 4, 0);
    scans.add({ ...create('gone'), state: 'PURGED' }, 8, 0);
    expect((await sexton('usage --scan --by tenant')).stdout).toMatch(
      /^\(none\) +1 +4 .*\nacme +2 +3 +3.0 MiB.*\n\(total\) +3 +7 +7.0 MiB/m,
    );
    // A scan of very many streams keeps no entry for some of them.
    const report = scans.report()!;
    scans.report = () => ({ ...report, streams: report.streams.filter(({ name }) => name !== 'gone') });
    expect((await csvOf(sexton, 'usage --by label:team')).slice(1)).toEqual([
      'none,,1,4,4194304,0,0',
      "group,'=1+1,2,3,3145728,0,0",
      'unlisted,,1,8,8388608,0,0',
      'total,,4,15,15728640,0,0',
    ]);
  });

  it('has every stream in CSV, unless --limit is given', async () => {
    const { create, sexton, scans } = await served();
    for (let at = 0; at < 21; at++) scans.add(create(`s${at}`), 1, 0);
    expect(await csvOf(sexton, 'usage --scan')).toHaveLength(1 + 21);
    expect(await csvOf(sexton, 'usage --limit 2')).toHaveLength(1 + 2);
  });

  async function csvOf(
    sexton: (args: string, io: object) => Promise<unknown>,
    args: string,
  ): Promise<string[]> {
    const stdoutBytes = vi.fn<(bytes: Buffer) => void>();
    await sexton(`${args} -o csv`, { stdoutBytes });
    return stdoutBytes.mock.calls.join('').trim().split('\r\n');
  }

  it('ends with 1 after an incomplete scan, except for a named stream that was read', async () => {
    const { create, sexton, scans } = await served();
    scans.add(create('web'), 1, 0);
    scans.add(create('unread'), 1, 0, [], notCompared('no access'));
    create('unlisted');
    scans.incompleteReason = 'no access';
    for (const args of ['--scan', '--by tenant', '-o json', 'unread', 'unlisted'])
      expect(await sexton(`usage ${args}`), args).toMatchObject({
        status: 1,
        stderr: expect.stringMatching(/^(Add to each .*\n)?$/),
      });
    expect((await sexton('usage web')).status).toBe(0);
  });

  it('says that a limit has kept the scan from looking', async () => {
    const { create, sexton, scans } = await served();
    scans.add(
      create('web'),
      1,
      0,
      [{ ...hiddenFiles('m'), kind: 'OVERSIZED_METADATA', severity: 'NOTICE' }],
      notCompared('too large'),
    );
    expect((await sexton('usage --scan')).stdout).toMatch(/^NOT CHECKED +1 stream;.*^web .* INCOMPLETE$/ms);
    expect((await sexton('usage web')).stdout).toMatch(/^NOT CHECKED +too large$/m);
  });

  it('advises no scan at once if the store is not ready', async () => {
    const { sexton, node } = await served();
    node.cluster.purges = { ...node.cluster.purges, stopKind: 'storage', notReadyReason: 'no access' };
    expect((await sexton('usage')).stderr).toMatch(/not ready: no access\..*\nNext: sexton doctor/);
  });

  it('advises no scan at once if the last one has failed', async () => {
    const { sexton, scans } = await served();
    scans.state = { ...scans.state, failures: 1, lastFailure: 'access denied' };
    expect((await sexton('usage')).stderr).toMatch(/access denied\. When the cause.*\nNext: sexton doctor/);
  });

  it('explains that there is no scan, and scans on request', async () => {
    const { create, sexton, scans } = await served();
    scans.state = { ...scans.state, everyMs: undefined };
    scans.add(create('web'), 2_048, 1);
    scans.add(create('api', 'acme'), 1_024, 10, [hiddenFiles('api/\u001b[2J')]);
    expect(await sexton('usage')).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/switched off\nNext: sexton usage --scan/),
    });
    const { stdout } = await sexton('usage --scan');
    expect(stdout).toMatch(/^fastest growing +acme\/api \+70.0 MiB in 7d, web/m);
    expect(stdout).toMatch(/^web +2,048 +2.0 GiB +- +\+7.0 MiB +\+30.0 MiB\nacme\/api .* DAMAGE$/m);
    expect((await sexton('usage acme/api')).stdout).toContain(String.raw`api/\x1b[2J  (11 rows)`);
  });

  it('counts damaged streams like the alarm: not after their delete', async () => {
    const { sexton, scans, create } = await served();
    const web = create('web');
    for (const stream of [web, create('api')]) scans.add(stream, 1, 0, [hiddenFiles('a')]);
    expect((await sexton('usage --scan')).stdout).toMatch(/^damage +in 2 streams/m);
    scans.states.set(web.incarnation, 'DELETED');
    expect((await sexton('usage')).stdout).toMatch(/^damage +in 1 stream;/m);
  });

  it('asks again if the promised number belongs to a scan from before the command', async () => {
    const { node, sexton, scans } = await served();
    await scans.scanNow();
    const old = scans.report()!;
    vi.spyOn(node.cluster, 'clusterTimeMs').mockReturnValue(old.endMs);
    const scanNow = vi.spyOn(scans, 'scanNow').mockResolvedValueOnce(1);
    scanNow.mockImplementation(() => {
      scans.report = () => ({ ...old, number: 2, startMs: old.endMs });
      return Promise.resolve(2);
    });
    expect(await sexton('usage --scan')).toMatchObject({ status: 0 });
    expect(scanNow).toHaveBeenCalledTimes(2);
  });

  it('pages without purged streams, and refuses a token of an earlier scan', async () => {
    const { create, scans, grpc } = await served();
    const streams = ['a', 'b', 'c', 'd'].map((name) => create(name));
    for (const [at, stream] of streams.entries()) scans.add(stream, at + 1, 0);
    await scans.scanNow();
    const client = new SextonClient({ endpoints: grpc.address });
    onTestFinished(() => client.close());
    const { nextPageToken: pageToken } = await client.storage.listUsagePage({ pageSize: 1 });
    scans.states.set(streams[3]!.incarnation, 'PURGED').set(streams[1]!.incarnation, 'PURGED');
    const names = [];
    for await (const { name } of client.storage.listUsage({ pageSize: 1, pageToken })) names.push(name);
    expect(names).toEqual(['c', 'a']);
    await scans.scanNow();
    await expect(client.storage.listUsagePage({ pageToken })).rejects.toThrow('earlier scan');
  });

  it('gives purge list the size of a waiting purge', async () => {
    const { node, create, sexton, scans } = await served();
    create('web');
    const target = {
      tenant: '',
      name: 'web',
      incarnation: undefined,
      ifRevision: undefined,
      allowMissing: false,
    };
    scans.add(node.apply({ kind: 'markDeleted', ...target, gracePeriodMs: 60_000 }).stream!, 2_048, 0);
    await scans.scanNow();
    expect((await sexton('purge list')).stdout).toMatch(/WAITING +~2,048 +~2.0 GiB/);
  });
});

it('lets every role that may undelete run the check that follows', () => {
  const roles = (permission: Permission) =>
    ROLES.filter((role) => hasPermission({ name: 'app', role }, permission));
  expect(roles('operate')).toEqual(roles('delete'));
});

it('tells a principal with limits nothing about other tenants, also through a follower', async () => {
  const scans = new FakeScans();
  const acme = { role: 'operator', tenants: ['acme'] };
  const { create, call, follower } = await securedCluster({ acme }, { scans: () => scans });
  scans.add(create('acme', 'web'), 100, 1);
  scans.add(create('globex', 'db'), 7_777, 1, [hiddenFiles('globex/db/x')]);
  scans.state = { ...scans.state, failures: 1, lastFailure: 'globex/db/: access denied' };
  await scans.scanNow();
  const page = await call(
    'acme',
    'StorageService/ListUsage',
    { allTenants: true, includeDetails: true },
    follower,
  );
  expect(page.totals).toMatchObject({
    live: { objectCount: 100 },
    streamCount: 1,
    damagedStreams: 0,
    freed: null,
  });
  expect(page.totals!.history.at(-1)).toMatchObject({ objectCount: 100 });
  expect(JSON.stringify(page)).not.toMatch(/globex|:7[78]77\b/);
  expect((await call('acme', 'StorageService/CheckStreams', {})).header).toMatchObject({ streamCount: 1 });
});
