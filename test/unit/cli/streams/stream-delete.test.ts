/** `sexton stream delete`: what it shows before it asks, and what it does with each answer. */
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { waitForPurge } from '../../../../src/cli/purges/wait-for-purge.js';
import { type Purge, SextonClient, type Stream } from '../../../../src/client/index.js';
import { SessionCalls } from '../../../../src/client/ingest/session-calls.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { type GrpcFixture, startGrpc } from '../../../support/grpc-fixture.js';
import { OLD_MS } from '../../service/audit/bucket.js';
import { clock, World } from '../../service/audit/world.js';
import { run, testIo, type CliRun } from '../run.js';

let world: World;
let server: GrpcFixture;
let stop: AbortController;

beforeEach(async () => {
  world = new World();
  stop = new AbortController();
  world.node.apply({
    kind: 'openSession',
    nodeId: 'ingest-1',
    ttlMs: 15_000,
    uploadDeadlineMs: 5_000,
    coversEarlier: false,
  });
  await world.node.sessions.serve(stop.signal);
  const metrics = { auditFinished: () => undefined };
  server = await startGrpc(world.node, {
    clock,
    audits: { store: world.bucket.store, random: systemRandom, metrics },
  });
  world.create('web', 'web/');
  world.live('web', OLD_MS);
});
afterEach(async () => {
  stop.abort();
  await server.close();
});

async function remove(
  answer: string | undefined,
  ...flags: string[]
): Promise<CliRun & { readonly state: string; readonly asked: readonly string[] }> {
  const asked: string[] = [];
  const ask = (question: string): Promise<string> => {
    asked.push(question);
    return Promise.resolve(answer ?? '');
  };
  const args = ['stream', 'delete', 'web', ...flags, `--endpoints=${server.address}`];
  const result = await run(args, { ask: answer === undefined ? undefined : ask });
  const shown = await run(['stream', 'get', 'web', '-o', 'json', `--endpoints=${server.address}`]);
  return { ...result, asked, state: (JSON.parse(shown.stdout) as Stream).state };
}

/** The preview gives its calls only 3 s, which a busy machine can use up. */
function liftPreviewTimeLimits(): void {
  const { auditStorage } = SextonClient.prototype;
  const { listPage } = SessionCalls.prototype;
  vi.spyOn(SextonClient.prototype, 'auditStorage').mockImplementation(function (this: SextonClient, input) {
    return auditStorage.call(this, input);
  });
  vi.spyOn(SessionCalls.prototype, 'listPage').mockImplementation(function (this: SessionCalls, input) {
    return listPage.call(this, input);
  });
  onTestFinished(() => void vi.restoreAllMocks());
}

it('shows the prefix, its contents, what the purge waits for and the grace period, and deletes only after a yes', async () => {
  liftPreviewTimeLimits();
  const no = await remove('', '--grace-period=1d');
  expect([no.status, no.state, no.stdout, no.asked]).toEqual([5, 'ACTIVE', '', ['Delete web? [y/N] ']]);
  expect(`\n${no.stderr}`).toMatchInlineSnapshot(`
    "
    delete        web, incarnation 2
    prefix        web/
    objects       5, 200 B
    last write    2026-05-02T12:00:00Z
    waits for     the uploads of 1 session: ingest-1
    grace period  1d: until 2026-06-02T12:00:00Z the stream can be undeleted
    nothing was deleted
    "
  `);
  const yes = await remove('y', '--grace-period=0s', '-o', 'json');
  expect([yes.status, yes.state]).toEqual([0, 'DELETED']);
  expect(yes.stderr).toContain('cannot be undone');
  expect(JSON.parse(yes.stdout)).toMatchObject({ state: 'DELETED' });
  // It is already deleted: there is nothing to decide.
  expect(await remove('', '--grace-period=0s')).toMatchObject({ status: 0, asked: [] });
});

it('warns before the question if the stream was written just now, and names both remedies', async () => {
  liftPreviewTimeLimits();
  vi.spyOn(Date, 'now').mockReturnValue(OLD_MS + 60_000);
  expect((await remove('')).stderr).toMatch(
    /in use +probably.*stream undelete web .*purge now web .*--discard-new-writes/s,
  );
});

it('with --validate-only, says that nothing was changed', async () => {
  const { stdout } = await remove(undefined, '--validate-only');
  expect(stdout).toMatch(/nothing was changed: web would be DELETED, and web\/ purged after \d/);
});

it('without a terminal, deletes without a question', async () => {
  expect(await remove(undefined, '--validate-only')).toMatchObject({ status: 0, state: 'ACTIVE' });
  expect(await remove(undefined)).toMatchObject({ status: 0, state: 'DELETED' });
  expect(await remove(undefined, '--yes')).toMatchObject({ status: 0, state: 'DELETED' });
});

it('--wait shows the progress of the purge, and ends with it, with an undelete or at its limit', async () => {
  const stream = {
    tenant: '',
    name: 'web',
    incarnation: 7,
    prefix: 'web/',
    state: 'PURGING',
    reusableAfterMs: 75_001,
  } as Stream;
  const estimate = { basis: 'FOLDERS', objectsLeft: 6_520, timeLeftMs: 65_200 };
  const purge = {
    stream: {
      ...stream,
      purge: { phase: 'RUNNING', objectsDeleted: 1_200, waitsFor: [{ kind: 'REMOVAL' }] },
    },
    estimate,
  };
  const wait = async (states: Stream['state'][], limitMs = 60_000): Promise<string> => {
    let stderr = '';
    const client = {
      getStream: () =>
        Promise.resolve({
          stream: { ...stream, state: states.shift() ?? 'PURGING' },
          revision: 1,
          clusterTimeMs: 1,
        }),
      listPurgesPage: () => Promise.resolve({ purges: [purge as unknown as Purge] } as never),
    };
    const io = testIo({ stderr: (text) => (stderr += text), isErrorTerminal: true, columns: 200 });
    // The line of progress appears after a second of this clock.
    let nowMs = 0;
    const end = await waitForPurge(io, client, stream, {
      limitMs,
      intervalMs: 1,
      nowMs: () => (nowMs += 600),
    });
    expect(end.state).toBe('PURGED');
    return stderr;
  };
  expect(await wait(['PURGING', 'PURGING', 'PURGED'])).toContain(
    'RUNNING: 1,200 objects deleted, ~6,520 in 1m 6s left',
  );
  expect(await wait(['PURGED'])).toContain(
    'can be created again only at 1970-01-01T00:01:15.001Z, in 1m 15s',
  );
  await expect(wait(['ACTIVE'])).rejects.toMatchObject({ reason: 'STREAM_NOT_DELETED' });
  await expect(wait([], 5_000)).rejects.toMatchObject({ reason: 'DEADLINE_EXCEEDED' });
});

it.each([
  ['1d', 'to undelete them, and any that match and are deleted later'],
  ['0s', undefined],
])('after a delete of many with a grace period of %s, the advice is: %s', async (grace, advice) => {
  const flags = ['--name-prefix=w', '--yes', `--grace-period=${grace}`, `--endpoints=${server.address}`];
  const { status, stderr } = await run(['stream', 'delete', ...flags]);
  expect([status, /^(.*): sexton stream undelete/m.exec(stderr)?.[1]]).toEqual([0, advice]);
});

it('advises a purge only of the cluster that the caller has named', async () => {
  await remove(undefined);
  const { stderr } = await remove(undefined, '--grace-period=1h');
  const named = expect.stringContaining(`--endpoints ${server.address}`);
  expect(new Set(stderr.match(/sexton purge now.*/g))).toContainEqual(named);
  expect(stderr).not.toMatch(/sexton purge now(?!.*--endpoints)/);
});
