/** What the commands do with throwaway streams, against real handlers and a bucket in memory. */
import { expect, it, onTestFinished } from 'vitest';
import { SextonClient } from '../../../../src/client/index.js';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { served } from './served.js';

const POLICY = {
  defaultGracePeriodMs: undefined,
  minGracePeriodMs: 0,
  purgesPerHourMax: undefined,
  receiptRetentionMs: 86_400_000,
};

async function deployment(settings?: Parameters<typeof served>[0]) {
  const world = await served(settings);
  const { node, bucket } = world;
  node.apply({ kind: 'raiseFeatureLevel', level: NEWEST_LEVEL, programVersion: 'test' });
  bucket.put('.parseable/.parseable.json', '{"deployment_id":"D","server_mode":"All"}');
  const create = (name: string) => bucket.put(`${name}/.stream/.stream.json`, '{}');
  const createNow = (name: string) => {
    // It is younger than all that has happened so far.
    const createdMs = Date.now() + 1;
    while (Date.now() < createdMs);
    bucket.put(`${name}/.stream/.stream.json`, JSON.stringify({ 'created-at': new Date(createdMs) }));
  };
  return { ...world, create, createNow };
}

it('policy set protects the streams that exist, and the other commands know the later ones', async () => {
  const { sexton, create } = await deployment();
  create('test-old');
  expect((await sexton('policy set --throwaway-prefix test-')).stderr).toMatch(
    /no undo.*\n1 existing stream stays protected.*test-old\n/,
  );
  create('test-new');
  await sexton('adopt --all --yes');
  expect((await sexton('stream list')).stdout).not.toContain('test-new');
  expect((await sexton('audit')).stdout).not.toContain('test-new');
  expect((await sexton('check test-new')).stderr).toContain('is a throwaway name');
  expect((await sexton('doctor')).stdout).toMatch(/^OK .*throwaway.*test-$/m);
  expect((await sexton('policy set --min-grace-period 1h')).stdout).toMatch(/^throwaway prefixes +test-$/m);
  expect((await sexton('policy set --throwaway-prefix test-n-')).stderr).toContain('drops test-;');
  expect((await sexton('policy set --throwaway-prefix off')).stdout).toMatch(/^throwaway prefixes +none$/m);
});

it('policy set refuses a prefix that matches a foreign folder', async () => {
  const { sexton, bucket } = await deployment();
  bucket.put('test-photos/cat.jpg', 'x');
  expect((await sexton('policy set --throwaway-prefix test-')).stderr).toContain(
    "matches the folder 'test-photos/'",
  );
  expect((await sexton('policy get')).stdout).toContain("none; 'sexton policy set' sets one");
});

it('the library protects existing streams too, but not those of an earlier prefix', async () => {
  const { address, create } = await deployment();
  const client = new SextonClient({ endpoints: address });
  onTestFinished(() => client.close());
  for (const name of ['test-old', 'web']) create(name);
  await client.guards.setPolicy({ throwawayPrefixes: ['test-'] });
  create('test-a-new');
  await client.guards.setPolicy({ throwawayPrefixes: ['test-', 'test-a-'] });
  expect((await Array.fromAsync(client.listStreams())).map(({ name }) => name)).toEqual(['test-old']);
});

it('no prefix makes the location of the backups throwaway, even while it is empty', async () => {
  const { sexton, node, address, create } = await deployment({ backupPrefix: 'test-safe/backups/' });
  expect((await sexton('policy set --throwaway-prefix test-')).stderr).toMatch(/'test-safe\/'.*backups/);
  expect(await sexton('policy set --throwaway-prefix tmp-')).toMatchObject({ status: 0 });
  node.apply({ kind: 'setPolicy', policy: POLICY, ifRevision: undefined, throwawayPrefixes: ['test-'] });
  const client = new SextonClient({ endpoints: address });
  onTestFinished(() => client.close());
  for (const name of ['test-safe', 'test-a']) {
    create(name);
    const { throwaway } = await client.adoptStream({
      name,
      prefix: `${name}/`,
      as: 'ACTIVE',
      unlessThrowaway: true,
    });
    expect(throwaway).toBe(name === 'test-a');
  }
});

it('a hold reports once that a delete came first, and then succeeds for the new stream', async () => {
  const { sexton, bucket, create } = await deployment();
  create('test-a');
  await sexton('policy set --throwaway-prefix test-');
  bucket.put('test-a/.stream/.stream.json', '{"created-at":"2999-01-01T00:00:00Z"}');
  const hold = (id: string) => sexton(`stream hold test-a --reason=case --request-id=${id}`);
  const first = crypto.randomUUID();
  for (const answer of [await hold(first), await hold(first)])
    expect(answer.stderr).toMatch(/^error: .PURGE_STARTED.*earlier events are lost/);
  expect(await hold(crypto.randomUUID())).toMatchObject({
    status: 0,
    stderr: expect.stringContaining('earlier events are lost'),
  });
});

it('a hold reports a stream that was created again between its arrival and its adoption', async () => {
  const { sexton, bucket, create, createNow } = await deployment();
  await sexton('policy set --throwaway-prefix test-');
  create('test-a');
  bucket.onRequest = () => {
    bucket.onRequest = () => undefined;
    createNow('test-a');
  };
  expect((await sexton('stream hold test-a --reason=case')).stderr).toContain('earlier events are lost');
});

it('a hold reports a stream that was created again between two of its tries', async () => {
  const { sexton, bucket, createNow } = await deployment();
  await sexton('policy set --throwaway-prefix test-');
  const hold = `stream hold test-a --reason=case --request-id=${crypto.randomUUID()}`;
  createNow('test-a');
  bucket.onRequest = () => ({ error: new ObjectStoreError('ACCESS_DENIED', undefined, 'not now') });
  expect((await sexton(hold)).stderr).toContain('STORAGE_NOT_READY');
  bucket.onRequest = () => undefined;
  createNow('test-a');
  expect((await sexton(hold)).stderr).toContain('earlier events are lost');
  createNow('test-b');
  expect(await sexton('stream hold test-b --reason=case')).toMatchObject({ status: 0 });
});

it('a hold keeps its warning beside that of the backup location', async () => {
  const backups = { recorded: () => Promise.resolve('it is away'), isRecordFullFor: () => false } as never;
  const { sexton, create } = await deployment({ backups });
  await sexton('policy set --throwaway-prefix test-');
  create('test-a');
  expect((await sexton('stream hold test-a --reason=case')).stderr).toMatch(/throwaway.*not recorded yet/);
});

it('stream hold adopts a throwaway stream, but no other', async () => {
  const { sexton, create } = await deployment();
  await sexton('policy set --throwaway-prefix test-');
  for (const name of ['test-a', 'web']) create(name);
  expect(await sexton('stream hold test-a --reason=case --validate-only')).toMatchObject({ status: 0 });
  expect((await sexton('stream list')).stdout).not.toContain('test-a');
  // The answer to the first attempt may be lost.
  for (let attempt = 1; attempt <= 2; attempt++)
    expect(await sexton('stream hold test-a --reason=case')).toMatchObject({
      status: 0,
      stderr: expect.stringContaining('brings back none that an earlier delete has erased'),
    });
  expect((await sexton('stream delete test-a')).stderr).toContain('STREAM_HELD');
  for (const name of ['web', 'test-missing'])
    expect((await sexton(`stream hold ${name} --reason=case`)).stderr).toContain('STREAM_NOT_FOUND');
  const { stderr } = await sexton('stream hold test-missing --reason=case');
  expect(stderr).toContain('throwaway name');
  expect(stderr).not.toContain('adopt');
});
