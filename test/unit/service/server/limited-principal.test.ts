/** What a principal with limits sees, which sessions it uses, and what happens to its open calls when its access changes. */
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { ANYONE } from '../../../../src/service/access/roles.js';
import { listingKey } from '../../../../src/service/catalog/keys.js';
import type { WatchStreamsResponse__Output } from '../../../../src/generated/sexton/v1/WatchStreamsResponse.js';
import type { PurgeListPage } from '../../../../src/service/node/api/purges-api.js';
import type { StreamPage } from '../../../../src/service/node/api/streams-api.js';
import { withVisibleAlarms } from '../../../../src/service/server/cluster/visible-status.js';
import { listVisiblePurges } from '../../../../src/service/server/purges/handlers.js';
import { listVisibleStreams } from '../../../../src/service/server/streams/visible-streams.js';
import { WatchQuota } from '../../../../src/service/server/streams/watch-quota.js';
import { reasonOf, securedCluster } from './secured-cluster.js';
import { KeepAlives } from './sessions/keep-alives.js';

const PRINCIPALS = {
  root: { role: 'admin' },
  acme: { role: 'operator', tenants: ['acme'] },
  two: { role: 'reader', tenants: ['initech', 'acme'], namePrefixes: ['web-', 'db-2'] },
  web: { role: 'ingest', namePrefixes: ['web-'] },
};

async function filled() {
  const cluster = await securedCluster(PRINCIPALS);
  for (const tenant of ['', 'acme', 'globex', 'initech'])
    for (const name of ['db-1', 'web-1']) cluster.create(tenant, name);
  return cluster;
}

const nameOf = ({ tenant, name }: { tenant: string; name: string }) => `${tenant}/${name}`;

describe('a principal with limits', () => {
  it.each([1, 100])('lists only its own streams, in pages of %i', async (pageSize) => {
    const { call } = await filled();
    const listed = async (name: string, fields = {}) => {
      const names: string[] = [];
      let pageToken = '';
      do {
        const page = await call(name, 'StreamService/ListStreams', {
          allTenants: true,
          pageSize,
          pageToken,
          ...fields,
        });
        names.push(...page.streams.map(nameOf));
        pageToken = page.nextPageToken;
      } while (pageToken !== '');
      return names;
    };
    expect(await listed('acme')).toEqual(['acme/db-1', 'acme/web-1']);
    expect(await listed('two')).toEqual(['acme/web-1', 'initech/web-1']);
    expect(await listed('web')).toEqual(['/web-1', 'acme/web-1', 'globex/web-1', 'initech/web-1']);
    expect(await listed('web', { namePrefix: 'db' })).toEqual([]);
  });

  it('gets no page token with the key of another stream, at which a long scan stopped', async () => {
    const own = (await securedCluster(PRINCIPALS)).create('acme', 'web-1');
    const principal = { name: 'web', role: 'reader', streams: { namePrefixes: ['web-'] } } as const;
    const caller = { principal, signal: new AbortController().signal, deadlineMs: Infinity };
    const foreign = listingKey('globex', 'secret', 9);
    const pages: StreamPage[] = [[], [own]].map((streams, at) => ({
      streams,
      next: foreign,
      revision: 5 + at,
    }));
    const query = { tenant: undefined, namePrefix: '', states: [], pageSize: 9, after: undefined };
    expect(
      await listVisibleStreams({ listStreams: async () => pages.shift()! }, query, 'local', caller),
    ).toEqual({
      streams: [own],
      next: listingKey('acme', 'web-1', own.incarnation),
      revision: 5,
    });
    const purged = [
      { streams: [own], next: { list: 'purged', after: foreign } },
      { streams: [], next: undefined },
    ];
    const listPurges = async () => purged.shift() as unknown as PurgeListPage;
    const from = { list: 'queue', after: undefined } as const;
    expect(
      await listVisiblePurges(
        { listPurges },
        { tenant: undefined, pageSize: 9, from, withPurged: true, select: () => () => true },
        caller,
      ),
    ).toEqual({ streams: [own], next: undefined });
  });

  it('sees only its own purges, also through a follower, and its own receipts and events', async () => {
    const { call, purge, leader, follower, bearer } = await filled();
    const watch = leader.streams
      .WatchStreams({ allTenants: true }, bearer('acme'))
      .on('error', () => undefined);
    await once(watch, 'data');
    const next = once(watch, 'data');
    for (const tenant of ['globex', 'acme']) purge(tenant, 'db-1', 'root');
    for (const tenant of ['globex', 'acme'])
      await call('root', 'StreamService/DeleteStream', { tenant, name: 'web-1' });
    const [{ events }] = (await next) as [WatchStreamsResponse__Output];
    expect(events!.events[0]!.stream).toMatchObject({ tenant: 'acme' });
    watch.cancel();
    const phases = ['PURGE_PHASE_WAITING', 'PURGE_PHASE_DONE'];
    for (const at of [leader, follower]) {
      const { purges } = await call('acme', 'StorageService/ListPurges', { allTenants: true, phases }, at);
      expect(purges.map(({ stream }) => nameOf(stream!))).toEqual(['acme/web-1', 'acme/db-1']);
    }
    const { receipts } = await call('acme', 'StorageService/ListReceipts', { allTenants: true });
    expect(receipts.map(nameOf)).toEqual(['acme/db-1']);
  });

  it('sees the text of an alarm only if it cannot name a stream', () => {
    const alarms = ['ALARM_KIND_DISK_NEARLY_FULL', 'ALARM_KIND_STREAM_REBORN', 99].map((kind) => ({
      kind,
      message: 'text',
    }));
    const shown = (limits: object | undefined) =>
      withVisibleAlarms(limits, { alarms }).alarms.map(({ message }) => message === 'text');
    expect(shown({ tenants: ['acme'] })).toEqual([true, false, false]);
    expect(shown(undefined)).toEqual([true, true, true]);
  });

  it('learns the next purge only if the stream is its own', async () => {
    const { call, create, node, follower } = await securedCluster(PRINCIPALS);
    node.cluster.nextPurge = { stream: create('acme', 'db-1'), streamCount: 1 };
    const shown = async (name: string) =>
      JSON.stringify(await call(name, 'ClusterService/GetLeaderStatus', {}, follower));
    expect(await shown('acme')).toContain('db-1');
    expect(await shown('web')).not.toContain('db-1');
  });

  it('does not learn why all purges are paused', async () => {
    const { call, node, follower } = await securedCluster(PRINCIPALS);
    node.raiseFeatureLevel();
    node.apply({
      kind: 'setPurgePaused',
      tenant: '',
      name: undefined,
      incarnation: undefined,
      paused: true,
      reason: 'db-1',
    });
    for (const method of ['ClusterService/GetLeaderStatus', 'StorageService/ListPurges'] as const) {
      expect(JSON.stringify(await call('root', method, {}, follower))).toContain('db-1');
      expect(JSON.stringify(await call('web', method, {}, follower))).not.toContain('db-1');
    }
  });

  it('opens sessions for its own streams, and neither sees nor uses those of others', async () => {
    const { call, outcome, node, follower, bearer, change } = await securedCluster(PRINCIPALS);
    const open = async (name: string) =>
      (await call(name, 'IngestService/OpenSession', { nodeId: name }, follower)).session!.sessionId;
    const [own, foreign] = [await open('acme'), await open('web')];
    expect(node.sessions.asLeader()!.list()[0]!.record).toMatchObject({
      by: 'acme',
      scope: { tenants: ['acme'] },
    });
    expect((await call('acme', 'IngestService/ListSessions', {}, follower)).sessions).toMatchObject([
      { nodeId: 'acme' },
    ]);
    expect(await outcome('acme', 'IngestService/CloseSession', { sessionId: foreign })).toBe(
      'PERMISSION_DENIED',
    );
    const renew = (sessionId: string) => {
      const frames = new KeepAlives(follower, bearer('acme'));
      frames.send(sessionId, 1, 0, { renewOnly: true });
      return frames.answer().then(() => frames.halfClose().then(() => 'OK'), reasonOf);
    };
    expect([await renew(own), await renew(foreign)]).toEqual(['OK', 'PERMISSION_DENIED']);
    await change({ acme: { role: 'operator', tenants: ['acme', 'globex'] } });
    expect(await renew(own)).toBe('SESSION_EXPIRED');
  });
});

describe('a changed entry in the access file', () => {
  it.each([
    ['role', { role: 'ingest', tenants: ['acme'] }],
    ['limits', { role: 'operator', tenants: ['globex'] }],
  ])('ends an open pipeline, whose %s it changes', async (_what, entry) => {
    const { leader, bearer, change, call } = await filled();
    const pipeline = leader.streams.MutateStreams(bearer('acme'));
    pipeline.write({ mutations: [{ sequence: 1, createStream: { tenant: 'acme', name: 'new' } }] });
    await once(pipeline, 'data');
    const ended = once(pipeline, 'error');
    await change({ acme: entry });
    const stream = { tenant: 'acme', name: 'web-1' };
    pipeline.end({ mutations: [{ sequence: 2, deleteStream: stream }] });
    expect(reasonOf((await ended)[0])).toBe('CREDENTIALS_EXPIRED');
    expect((await call('root', 'StreamService/GetStream', stream)).stream!.state).toBe('STREAM_STATE_ACTIVE');
  });

  it('makes a watch list again if its limits change, and leaves other watches alone', async () => {
    const { leader, bearer, change, create } = await securedCluster(PRINCIPALS);
    const [changed, same] = ['acme', 'web'].map((name) =>
      leader.streams.WatchStreams({ allTenants: true }, bearer(name)),
    );
    await Promise.all([once(changed!, 'data'), once(same!, 'data')]);
    const ended = once(changed!, 'error');
    await change({ acme: { role: 'operator' } });
    expect(reasonOf((await ended)[0])).toBe('REVISION_COMPACTED');
    create('', 'web-1');
    expect(await once(same!, 'data')).toMatchObject([
      { events: { events: [{ stream: { name: 'web-1' } }] } },
    ]);
    same!.on('error', () => undefined).cancel();
  });
});

describe('the watches of a node', () => {
  it('are shared: each principal takes half of what is left, and at least one', async () => {
    const quota = new WatchQuota(8);
    const ends: (() => void)[] = [];
    const take = async (name: string | undefined, of = quota) => {
      const before = ends.length;
      const principal = name === undefined ? ANYONE : { name, role: 'reader' as const };
      for (let count = 0; count < 20; count++)
        of.run(principal, () => new Promise((resolve) => void ends.push(resolve))).catch(() => undefined);
      return ends.length - before;
    };
    expect([await take('a'), await take('b'), await take('c'), await take('d'), await take('e')]).toEqual([
      4, 2, 1, 1, 1,
    ]);
    for (const end of ends) end();
    await new Promise((resolve) => setImmediate(resolve));
    expect([await take('e'), await take(undefined, new WatchQuota(8))]).toEqual([4, 8]);
  });

  it('are refused to a principal above its share, and not to the next one', async () => {
    const { leader, bearer, outcome } = await securedCluster(PRINCIPALS, { limits: { watchesMax: 2 } });
    const first = leader.streams
      .WatchStreams({ allTenants: true }, bearer('two'))
      .on('error', () => undefined);
    await once(first, 'data');
    expect(await outcome('two', 'StreamService/WatchStreams', { allTenants: true })).toBe(
      'TOO_MANY_REQUESTS',
    );
    expect(await outcome('web', 'StreamService/WatchStreams', { allTenants: true })).toBe('OK');
    first.cancel();
  });
});
