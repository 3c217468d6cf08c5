/** The status page has the guards and receipts, and a viewer with limits gets nothing about other streams. */
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import type { StatusDocument, StreamDetails } from '../../../../src/addons/page/status-document.js';
import { PageCluster } from '../../../support/page-cluster.js';
import { guarded, scanned } from '../../../system/page/states.js';
import { create, hold, markDeleted, openSession } from '../../service/catalog/support/memory-catalog.js';
import { securedCluster } from '../../service/server/secured-cluster.js';

it('shows a viewer the guards and streams within its present limits', async () => {
  const { security, bearer, change } = await securedCluster({ eve: { role: 'reader' } });
  const cluster = await PageCluster.start(security.authenticator);
  onTestFinished(() => cluster.close());
  guarded(cluster);
  cluster.apply({
    kind: 'openSession',
    nodeId: 'ingest-9',
    ttlMs: 30_000,
    uploadDeadlineMs: 1_000,
    coversEarlier: false,
  });
  cluster.apply({
    kind: 'setPurgePaused',
    tenant: '',
    name: 'checkout',
    incarnation: undefined,
    paused: true,
  });
  cluster.leader.cluster.alarms = [
    { kind: 'STREAM_REBORN', memberId: undefined, message: 'payments', raisedMs: undefined },
  ];
  const query = { tenant: '', namePrefix: 'staging', states: [], pageSize: 1, after: undefined };
  const call = { signal: new AbortController().signal, deadlineMs: 10_000 };
  const [stream] = (await cluster.leader.streams.listStreams(query, 'local', call)).streams;
  cluster.leader.cluster.nextPurge = { stream, streamCount: 1 };
  const headers = { authorization: String(bearer('eve').get('authorization')[0]) };
  const { body } = await fetch(`${cluster.url}status/events`, { headers });
  const lines = createInterface({ input: Readable.fromWeb(body!) })[Symbol.asyncIterator]();
  const next = async (isLimited: boolean): Promise<StatusDocument> => {
    for (;;) {
      const line = String((await lines.next()).value);
      const status = line === '' ? undefined : (JSON.parse(line.slice('data: '.length)) as StatusDocument);
      if (status?.leader && status.guards && status.isLimited === isLimited) return status;
    }
  };
  const others = ['audit', 'checkout', 'search', 'staging', 'payments', 'ingest-9'];
  const named = (value: unknown) => others.filter((name) => JSON.stringify(value).includes(`"${name}"`));

  const whole = await next(false);
  expect(whole.guards).toMatchObject({
    heldStreams: 1,
    held: [{ name: 'audit', hold: { heldBy: 'alice' } }],
    paused: [{ name: 'checkout' }],
    awaitingApproval: 2,
  });
  expect(whole.guards!.receipts[0]).toMatchObject({
    name: 'search',
    approval: { approvedBy: 'alice' },
    countsExact: true,
  });
  expect(whole.leader!.nextPurge?.stream).toMatchObject({ name: 'staging' });
  expect(named(whole)).toEqual(others);

  await change({ eve: { role: 'reader', tenants: ['acme'] } });
  const limited = await next(true);
  expect(limited.guards!.unapproved).toMatchObject([{ name: 'api-gateway' }]);
  expect(named(limited)).toEqual([]);
  const list = await (await fetch(`${cluster.url}status/streams`, { headers })).json();
  expect(list).toMatchObject({
    streams: [{ name: 'api-gateway', purge: { awaitsApproval: true } }],
    next: '',
  });
});

it('shows a viewer with limits only the sizes and details of its own streams', async () => {
  const { security, bearer } = await securedCluster({ eve: { role: 'reader', tenants: ['acme'] } });
  const cluster = await PageCluster.start(security.authenticator);
  onTestFinished(() => cluster.close());
  await scanned(cluster);
  const headers = { authorization: String(bearer('eve').get('authorization')[0]) };
  const get = (path: string) => fetch(`${cluster.url}status/${path}`, { headers });

  expect(await (await get('usage')).json()).toMatchObject({
    totals: {
      live: { objectCount: 9_000 },
      willFree: { objectCount: 0 },
      residue: { objectCount: 0 },
      damagedStreams: 0,
    },
    streams: [],
  });
  expect(await (await get('streams?sort=size')).json()).toMatchObject({
    streams: [{ name: 'api-gateway', usage: { stored: { objectCount: 9_000 } } }],
    examined: 1,
  });
  expect((await get('stream?name=web')).status).toBe(403);
  expect((await get('stream?tenant=acme&name=a%20b')).status).toBe(400);
  const web = cluster.scans.report()!.streams.find(({ name }) => name === 'web')!;
  const byIncarnation = await get(`stream?tenant=acme&name=api-gateway&incarnation=${web.incarnation}`);
  const { stream, usage } = (await byIncarnation.json()) as StreamDetails;
  expect([stream, usage.streams]).toEqual([undefined, []]);
});

it('sends a viewer with limits no text of another stream, a session or a pause of all purges', async () => {
  const { security, bearer } = await securedCluster({
    eve: { role: 'reader', namePrefixes: ['own'] },
    alice: { role: 'reader' },
  });
  const cluster = await PageCluster.start(security.authenticator);
  onTestFinished(() => cluster.close());
  for (const node of cluster.nodes) node.raiseFeatureLevel();
  const pause = { kind: 'setPurgePaused', tenant: '', incarnation: undefined, paused: true } as const;
  for (const name of ['own', 'secret-name']) {
    cluster.purged(`${name}-purged`, 1, 0);
    const created = cluster.apply(
      create(name, { labels: [['team', `${name}-label`]], by: `${name}-creator` }),
    );
    cluster.scans.add(created.stream!, 10, 0);
    const deletion = { gracePeriodMs: 3_600_000, by: `${name}-deleter`, note: `${name}-note` };
    const { stream } = cluster.apply(markDeleted(name, deletion));
    cluster.leader.cluster.nextPurge = { stream, streamCount: 2 };
    cluster.apply({ ...pause, name, reason: `${name}-pause` });
    cluster.apply(hold(name, { reason: `${name}-hold` }));
  }
  cluster.create('own-waiting');
  cluster.delete('own-waiting', 3_600_000);
  cluster.apply({ ...pause, name: undefined, reason: 'secret-reason', by: 'secret-pauser' });
  cluster.apply(openSession('secret-node'));
  cluster.leader.cluster.alarms = [
    { kind: 'STREAM_REBORN', memberId: undefined, message: 'secret-alarm', raisedMs: undefined },
  ];
  await cluster.scans.scanNow();

  const textsFor = async (viewer: string): Promise<Set<string>> => {
    const headers = { authorization: String(bearer(viewer).get('authorization')[0]) };
    const get = (path: string) => fetch(`${cluster.url}status/${path}`, { headers });
    const paths = ['usage', 'streams', 'streams?sort=size', 'stream?name=own', 'stream?name=own-waiting'];
    const answers = await Promise.all(paths.map(async (path) => (await get(path)).text()));
    for await (const line of createInterface({ input: Readable.fromWeb((await get('events')).body!) })) {
      answers.push(line);
      const status = line === '' ? undefined : (JSON.parse(line.slice('data: '.length)) as StatusDocument);
      if (status?.leader && status.guards) break;
    }
    return new Set(answers.join().match(/\b(own|secret)[a-z-]*/g));
  };
  const ofStream = (name: string) => [
    name,
    `${name}-purged`,
    `${name}-deleter`,
    `${name}-pause`,
    `${name}-hold`,
  ];
  const ofCluster = ['secret-reason', 'secret-pauser', 'secret-node', 'secret-alarm'];

  expect([...(await textsFor('alice'))]).toEqual(
    expect.arrayContaining([...ofStream('secret-name'), ...ofCluster]),
  );
  const limited = [...(await textsFor('eve'))];
  expect(limited).toEqual(expect.arrayContaining([...ofStream('own'), 'own-label', 'own-note']));
  expect(limited.filter((text) => text.startsWith('secret'))).toEqual([]);
});
