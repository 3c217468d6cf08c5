/** Holds, the policy, approvals and receipts over gRPC, and what the access log says about them. */
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import type { DeleteStreamResponse__Output } from '../../../../../src/generated/sexton/v1/DeleteStreamResponse.js';
import type { AccessLog } from '../../../../../src/service/server/security/access-log.js';
import { failure } from '../../../../support/grpc-fixture.js';
import { securedCluster } from '../secured-cluster.js';

const PRINCIPALS = { root: { role: 'admin' }, second: { role: 'admin' }, bob: { role: 'operator' } };
const HOUR = { seconds: 3_600, nanos: 0 };
const DAY = { seconds: 86_400, nanos: 0 };
const POLICY = {
  defaultGracePeriod: { seconds: 2 * 86_400, nanos: 0 },
  minGracePeriod: HOUR,
  purgesPerHourMax: 1,
};

const graceSeconds = ({ stream }: DeleteStreamResponse__Output) =>
  stream!.purgeAfter!.seconds - stream!.deleteTime!.seconds;

describe('a hold', () => {
  it('is placed by an operator, refuses a delete, is listed, and is released by an admin', async () => {
    const { call, outcome, create } = await securedCluster(PRINCIPALS);
    for (const name of ['other', 'web']) create('', name);
    expect((await failure(call('bob', 'StreamService/HoldStream', { name: 'web' }))).fields).toEqual([
      'reason',
    ]);
    const { stream } = await call('bob', 'StreamService/HoldStream', { name: 'web', reason: 'case 7' });
    expect(stream!.hold).toMatchObject({
      reason: 'case 7',
      heldBy: 'bob',
      holdTime: { seconds: expect.any(Number) },
    });
    expect(await outcome('root', 'StreamService/DeleteStream', { name: 'web' })).toBe('STREAM_HELD');
    expect((await call('bob', 'StreamService/ListStreams', { held: true })).streams).toEqual([stream]);
    expect((await call('root', 'StreamService/ReleaseHold', { name: 'web' })).stream!.hold).toBeNull();
    await call('bob', 'StreamService/DeleteStream', { name: 'web' });
    const deleted = await call('bob', 'StreamService/HoldStream', { name: 'web', reason: 'again' });
    expect(deleted.stream!.purge!.phase).toBe('PURGE_PHASE_PAUSED');
  });
});

describe('the end of a grace period', () => {
  it('needs another admin, and the etag of a preview', async () => {
    const { call, outcome, create } = await securedCluster(PRINCIPALS);
    create('', 'web');
    await call('root', 'StreamService/DeleteStream', { name: 'web', gracePeriod: HOUR });
    const method = 'StorageService/EndGracePeriod';
    const { etag } = (await call('second', method, { name: 'web', validateOnly: true })).stream!;
    expect((await failure(call('second', method, { name: 'web' }))).fields).toEqual(['etag']);
    for (const name of ['bob', 'root'])
      expect(await outcome(name, method, { name: 'web', etag })).toBe('PERMISSION_DENIED');
    const { stream } = await call('second', method, { name: 'web', etag });
    expect(stream!.purge!.graceEnd).toEqual({ endedBy: 'second', endTime: stream!.purgeAfter });
  });
});

describe('the policy', () => {
  it('is set, read and removed, but not by a request that lacks it or has an old etag', async () => {
    const { call, outcome } = await securedCluster(PRINCIPALS);
    const set = (request: object) => call('root', 'StorageService/SetPolicy', request);
    const { policy } = await set({ policy: POLICY });
    expect(policy).toMatchObject({
      ...POLICY,
      updatedBy: 'root',
      receiptRetention: { seconds: 400 * 86_400 },
    });
    expect((await failure(set({}))).fields).toEqual(['policy']);
    expect((await failure(set({ policy: { receiptRetention: HOUR } }))).fields).toEqual([
      'receipt_retention',
    ]);
    expect((await call('bob', 'StorageService/GetPolicy', {})).policy).toEqual(policy);
    expect((await set({ policy: {}, etag: policy!.etag })).policy!.purgesPerHourMax).toBeUndefined();
    expect(await outcome('root', 'StorageService/SetPolicy', { remove: true, etag: policy!.etag })).toBe(
      'ETAG_MISMATCH',
    );
    expect((await set({ remove: true })).policy).toBeNull();
  });

  it('decides the grace period, and makes purges beyond the budget wait for another admin', async () => {
    const { call, outcome, create } = await securedCluster(PRINCIPALS);
    for (const name of ['a', 'b', 'c']) create('', name);
    await call('root', 'StorageService/SetPolicy', { policy: POLICY });
    expect(graceSeconds(await call('bob', 'StreamService/DeleteStream', { name: 'a' }))).toBe(2 * 86_400);
    const second = await call('root', 'StreamService/DeleteStream', { name: 'b', gracePeriod: {} });
    expect(graceSeconds(second)).toBe(3_600);
    expect(second.stream!.purge).toMatchObject({ awaitsApproval: true, gracePeriodRaised: true });
    expect(await call('bob', 'StorageService/GetPolicy', {})).toMatchObject({ awaitingApproval: 1 });
    const listed = async (filter: object) =>
      (await call('bob', 'StreamService/ListStreams', filter)).streams.map(({ name }) => name);
    const deleteTime = second.stream!.deleteTime!;
    expect(await listed({ awaitsApproval: true })).toEqual(['b']);
    expect(await listed({ deletedBy: 'bob' })).toEqual(['a']);
    expect(await listed({ deletedSince: {} })).toEqual(['a', 'b']);
    expect(await listed({ deletedBy: 'root', deletedSince: deleteTime })).toEqual(['b']);
    expect(await listed({ deletedSince: { ...deleteTime, nanos: deleteTime.nanos + 1 } })).toEqual([]);
    expect(await outcome('root', 'StorageService/ApprovePurge', { name: 'b' })).toBe('PERMISSION_DENIED');
    const { stream } = await call('second', 'StorageService/ApprovePurge', {
      name: 'b',
      etag: second.stream!.etag,
    });
    expect(stream!.purge).toMatchObject({ awaitsApproval: false, approval: { approvedBy: 'second' } });
  });

  it('reserves discarding new writes, and resuming after a restore, for admins', async () => {
    const { call, outcome, node } = await securedCluster(PRINCIPALS);
    node.restore();
    const outcomes = async (name: string) => [
      await outcome(name, 'StorageService/RetryPurge', {
        name: 'web',
        incarnation: 7,
        discardNewWrites: true,
      }),
      await outcome(name, 'StorageService/ResumePurges', {}),
    ];
    expect(await outcomes('bob')).toEqual(['STREAM_NOT_FOUND', 'OK']);
    await call('root', 'StorageService/SetPolicy', { policy: POLICY });
    node.restore();
    expect(await outcomes('bob')).toEqual(['PERMISSION_DENIED', 'PERMISSION_DENIED']);
    expect(await outcomes('root')).toEqual(['STREAM_NOT_FOUND', 'OK']);
  });
});

it('receipts are listed newest first, in pages and by filters', async () => {
  const { call, create, purge } = await securedCluster(PRINCIPALS);
  for (const [tenant, name, by] of [
    ['', 'web', 'bob'],
    ['acme', 'web-2', 'root'],
    ['', 'db', 'bob'],
  ] as const) {
    create(tenant, name);
    purge(tenant, name, by);
  }
  const list = (fields: object) =>
    call('bob', 'StorageService/ListReceipts', { allTenants: true, ...fields });
  const names = async (fields: object) => (await list(fields)).receipts.map(({ name }) => name);
  const { receipts, nextPageToken: pageToken } = await list({ pageSize: 1 });
  expect(receipts).toMatchObject([
    {
      name: 'db',
      deletedBy: 'bob',
      objectsDeleted: 7,
      versionsDeleted: 2,
      bytesDeleted: 700,
      countsExact: false,
      mayRemain: ['REMAINDER_REPLICAS'],
    },
  ]);
  expect(await names({ pageToken })).toEqual(['web-2', 'web']);
  expect((await failure(list({ pageToken, name: 'web' }))).fields).toEqual(['page_token']);
  expect(await names({ name: 'web' })).toEqual(['web']);
  expect(await names({ namePrefix: 'web' })).toEqual(['web-2', 'web']);
  expect(await names({ principal: 'root' })).toEqual(['web-2']);
  expect(await names({ allTenants: false })).toEqual(['db', 'web']);
  const later = { seconds: receipts[0]!.purgeTime!.seconds + 1 };
  expect([await names({ since: later }), await names({ until: later })]).toEqual([
    [],
    ['db', 'web-2', 'web'],
  ]);
  expect((await failure(list({ since: { seconds: -1 } }))).fields).toEqual(['since']);
});

it('the access log has the incarnation, the prefix and the grace period of a delete, alone and in a pipeline', async () => {
  const lines: unknown[] = [];
  const accessLog = { record: (...fields: unknown[]) => lines.push(fields[3]) } as unknown as AccessLog;
  const { call, outcome, create, leader, bearer } = await securedCluster(PRINCIPALS, { accessLog });
  const [web, db] = [create('', 'web'), create('', 'db')];
  await call('bob', 'StreamService/DeleteStream', { name: 'web', allowMissing: true });
  const pipeline = leader.streams.MutateStreams(bearer('bob'));
  pipeline.end({ mutations: [{ sequence: 1, deleteStream: { name: 'db', gracePeriod: {} } }] });
  await once(pipeline.resume(), 'end');
  await outcome('bob', 'StorageService/AdoptStream', {
    name: 'x',
    adoptAs: 'ADOPT_AS_DELETED',
    force: true,
    gracePeriod: DAY,
  });
  await call('bob', 'StorageService/PausePurges', { target: { name: 'web' } });
  expect(lines).toEqual([
    {
      name: 'web',
      incarnation: web.incarnation,
      prefix: web.prefix,
      gracePeriodMs: 86_400_000,
      allowMissing: true,
    },
    {
      name: 'db',
      incarnation: db.incarnation,
      prefix: db.prefix,
      gracePeriodMs: 0,
      requestedGracePeriodMs: 0,
    },
    {},
    { name: 'x', adoptAs: 'ADOPT_AS_DELETED', force: true, requestedGracePeriodMs: 86_400_000 },
    expect.objectContaining({ name: 'web', incarnation: web.incarnation }),
  ]);
});
