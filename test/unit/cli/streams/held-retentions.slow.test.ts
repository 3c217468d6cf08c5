/** Holds beside Parseable, from the command line and the client to a gRPC server with a directory as its store. */
import { chmod, mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type NodeProblems, SextonClient } from '../../../../src/client/index.js';
import { LocalStore } from '../../../../src/service/objectstore/local/store.js';
import { suspensionObjections } from '../../../../src/service/server/recovery/suspensions.js';
import { nodeCatalog } from '../../../../src/service/server/audit/audit-catalog.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { suspensionOf } from '../../../../src/service/bucket-layout/suspended-retention.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { startGrpc } from '../../../support/grpc-fixture.js';
import { run } from '../run.js';

const WEEK = [{ description: 'a week', action: 'delete', duration: '7d' }];
/** With a counter that a double would round. */
const fileWith = (retention: readonly object[]): string =>
  `{"stats":{"events":18446744073709551615},"retention":${JSON.stringify(retention)},"version":"v7"}`;

async function served() {
  const directory = await mkdtemp(join(tmpdir(), 'sexton-holds-'));
  const node = new FakeNode({ memberId: 1 });
  node.raiseFeatureLevel();
  const store = new LocalStore({ directory, clock: systemClock, durable: false });
  const audits = { store, random: systemRandom, metrics: { auditFinished: () => undefined } };
  const grpc = await startGrpc(node, { audits });
  const leading = new AbortController();
  await node.sessions.serve(leading.signal);
  const client = new SextonClient({ endpoints: [grpc.address] });
  onTestFinished(async () => {
    leading.abort(new Error('the test has ended'));
    client.close();
    await grpc.close();
    await rm(directory, { recursive: true });
  });
  const pathOf = (name: string) => join(directory, name, '.stream/.stream.json');
  const plant = async (name: string, retention: readonly object[]) => {
    await mkdir(join(directory, name, '.stream'), { recursive: true });
    await writeFile(pathOf(name), fileWith(retention));
  };
  const create = async (name: string, retention: readonly object[]) => {
    await plant(name, retention);
    return node.apply({ kind: 'createStream', tenant: '', name, prefix: `${name}/`, labels: [] }).stream!;
  };
  const sexton = (args: string) => run([...args.split(' '), `--endpoints=${grpc.address}`]);
  const read = (name: string) => readFile(pathOf(name), 'utf8');
  return { node, store, client, sexton, plant, create, pathOf, read };
}

describe('SuspendRetention', () => {
  it('changes only the retention of a held stream, once, and keeps the mode of the file', async () => {
    const { client, create, pathOf, read } = await served();
    await create('web', WEEK);
    await chmod(pathOf('web'), 0o664);
    await client.storage.suspendRetention({ name: 'web' });
    expect(await read('web')).toBe(fileWith(WEEK));
    await client.guards.hold({ name: 'web', reason: 'case' });
    await client.storage.suspendRetention({ name: 'web' });
    await client.storage.suspendRetention({ name: 'web' });
    expect(await read('web')).toBe(fileWith(suspensionOf(WEEK)));
    expect((await stat(pathOf('web'))).mode & 0o777).toBe(0o664);
  });

  it('loses nothing that a running node writes meanwhile', async () => {
    const { client, store, create, pathOf, read } = await served();
    await create('web', WEEK);
    await client.guards.hold({ name: 'web', reason: 'case' });
    const replace = store.replaceObject.bind(store);
    vi.spyOn(store, 'replaceObject').mockImplementation(async (...args) => {
      await writeFile(pathOf('web'), 'newer');
      return replace(...args);
    });
    await expect(client.storage.suspendRetention({ name: 'web' })).rejects.toThrow(/has changed/);
    expect(await read('web')).toBe('newer');
  });
});

it('lets the helper read only the streams whose holds have ended', async () => {
  const { client, create } = await served();
  for (const name of ['never', 'held', 'released']) await create(name, WEEK);
  for (const name of ['held', 'released']) await client.guards.hold({ name, reason: 'case' });
  await client.guards.release({ name: 'released' });
  const items = await Array.fromAsync(client.storage.check({ retentionOnly: true, releasedOnly: true }));
  expect(items.filter(({ kind }) => kind === 'stream')).toMatchObject([{ name: 'released' }]);
});

describe('a suspension without a hold', () => {
  it('is adopted as a hold, unlike the same duration that a user has set', async () => {
    const { client, sexton, plant } = await served();
    await plant('web', suspensionOf(WEEK));
    await plant('archive', [{ ...WEEK[0], duration: '36500d' }]);
    for (const name of ['web', 'archive']) expect((await sexton(`adopt ${name} --yes`)).status).toBe(0);
    expect(await Array.fromAsync(client.listStreams({ held: true }))).toMatchObject([
      { name: 'web', hold: { reason: expect.stringContaining('earlier catalog') } },
    ]);
  });

  it('blocks a recovery until the command that it names has run', async () => {
    const { node, store, sexton, create } = await served();
    await create('web', suspensionOf(WEEK));
    await create('api', WEEK);
    const objections = () =>
      suspensionObjections({ store, catalog: nodeCatalog(node, systemClock) }, new AbortController().signal);
    const found = await objections();
    expect(found).toMatchObject([{ name: 'retention:web/' }]);
    expect((await sexton(found[0]!.command!.replace('sexton ', ''))).status).toBe(0);
    expect(await objections()).toEqual([]);
  });
});

describe('a hold and a release', () => {
  it('wait for nothing without Parseable', async () => {
    const { sexton, create } = await served();
    await create('web', []);
    for (const command of ['hold web --reason case --wait', 'release web --wait', 'get web'])
      expect(await sexton(`stream ${command}`)).toMatchObject({ status: 0, stderr: '' });
  });

  it('do not end while the stored retention deletes, although no node has a session', async () => {
    const { client, sexton, create } = await served();
    await create('web', WEEK);
    const { status, stderr } = await sexton('stream hold web --reason case --wait=1s');
    expect(status).toBe(2);
    expect(stderr).toContain('the stored retention of web still deletes');
    // A warning before the wait would also stand above a success.
    expect(stderr).not.toContain('warning');
    await client.storage.suspendRetention({ name: 'web' });
    expect((await sexton('stream hold web --reason case --wait')).status).toBe(0);
  });

  it('are pending until the helper confirms them', async () => {
    const { node, sexton, create } = await served();
    const { incarnation } = await create('web', []);
    const opening = { nodeId: 'http://node:8000', ttlMs: 600_000, uploadDeadlineMs: 60_000 };
    const { session } = node.apply({
      kind: 'openSession',
      ...opening,
      coversEarlier: true,
      nodeKind: 'QUERY',
    });
    const report = (fields: Pick<NodeProblems, 'safeHolds'>) =>
      node.sessions.asLeader()!.keepAlive({
        sessionId: session!.id,
        drainedRevision: 0,
        takenUp: [],
        renewOnly: true,
        holdsRevision: Number.MAX_SAFE_INTEGER,
        ...fields,
      });
    await report({});
    for (const [command, state, safeHolds] of [
      ['hold web --reason case', 'suspended', [incarnation]],
      ['release web', 'restored', []],
    ] as const) {
      const late = await sexton(`stream ${command} --wait=1s`);
      expect([late.status, late.stderr]).toEqual([2, expect.stringContaining(`of web is ${state}`)]);
      expect((await sexton('status')).stdout).toMatch(new RegExp(`^PENDING .* ${state} for 1 `));
      expect((await sexton('stream get web')).stderr).toMatch(new RegExp(`^pending: .* ${state}`));
      await report({ safeHolds });
      expect((await sexton(`stream ${command} --wait`)).status).toBe(0);
      expect((await sexton('stream get web')).stderr).toBe('');
    }
  });
});
