/** Questions that take one command, and the flags that people type by habit. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { createProgram } from '../../../src/cli/run-cli.js';
import { fromPrintable } from '../../../src/shared/text.js';
import { FakeNode } from '../../support/fake-node/node.js';
import { FakeScans } from '../../support/fake-scans.js';
import { type GrpcFixture, startGrpc } from '../../support/grpc-fixture.js';
import { wireStream } from '../../support/scripted-node.js';
import {
  beginDrain,
  beginPurge,
  create,
  markDeleted,
  markPurged,
} from '../service/catalog/support/memory-catalog.js';
import { run, testIo } from './run.js';
import { ask, cluster, seconds, stopNodes, T0 } from './scripted-cluster.js';

let node: FakeNode;
let server: GrpcFixture;

beforeEach(async () => {
  node = new FakeNode();
  node.raiseFeatureLevel();
  for (const command of [create('web'), create('kept'), create('old'), markDeleted('old')])
    node.apply(command);
  server = await startGrpc(node, { scans: () => new FakeScans() });
  await sexton('stream hold kept --reason case-7');
});
afterEach(async () => {
  stopNodes();
  await server.close();
});

const sexton = (line: string, env: NodeJS.ProcessEnv = {}) =>
  run([...line.split(' '), `--endpoints=${server.address}`], { env });

describe('a dry run', () => {
  const state = async (): Promise<string> =>
    (await sexton('stream list --all -o json')).stdout +
    (await sexton('purge list')).stdout +
    (await sexton('policy get')).stdout;

  it.each([
    'stream delete web -y',
    'stream hold web --reason x',
    'stream release kept',
    'purge pause old',
    'purge pause --all',
    'policy set --min-grace-period 1y',
  ])('of %s changes nothing', async (line) => {
    const before = await state();
    const env = { SEXTON_DRY_RUN: '1', SEXTON_VALIDATE_ONLY: '0' };
    for (const { status, stdout, stderr } of [await sexton(`${line} --dry-run`), await sexton(line, env)])
      expect([status, stdout + stderr]).toEqual([0, expect.stringMatching(/nothing was changed/i)]);
    expect(await state()).toBe(before);
    await sexton(line);
    expect(await state()).not.toBe(before);
  });

  it.each([
    ['purge resume --all -y', 'ResumePurges'],
    ['purge retry old --discard-new-writes', 'RetryPurge'],
    ['policy remove', 'SetPolicy'],
    ['member remove 1', 'RemoveMember'],
  ])('of %s sends no %s', async (line, method) => {
    const sent = (): string => JSON.stringify(server.requests);
    expect(await sexton(`${line} --dry-run`)).toMatchObject({ status: 0 });
    expect(sent()).not.toContain(method);
    await sexton(line);
    expect(sent()).toContain(method);
  });

  it('is not taken for the value of another flag', async () => {
    expect(await sexton('stream hold web --reason --dry-run')).toMatchObject({ status: 3 });
  });

  it('does not concern a command that only reads', async () => {
    const env = { SEXTON_VALIDATE_ONLY: '1', SEXTON_DRY_RUN: '1' };
    expect(await sexton('health', env)).toMatchObject({ status: 0, stderr: '' });
    expect(await run(['permissions', '--object-store=s3://logs', '--repair'], { env })).toMatchObject({
      status: 0,
    });
  });

  it('and -y are flags of every command that has --yes', () => {
    const groups = createProgram(testIo(), () => undefined).commands;
    const flags = [...groups, ...groups.flatMap(({ commands }) => commands)]
      .filter(({ options }) => options.some(({ long }) => long === '--yes'))
      .map(({ options }) => options.map(({ short }) => short));
    expect(flags.length).toBeGreaterThan(4);
    for (const names of flags) expect(names).toEqual(expect.arrayContaining(['-y', '--dry-run']));
  });
});

it('tables show holds, pauses and deletes', async () => {
  expect((await sexton('purge pause old --reason ticket-1')).stderr).toBe('');
  expect((await sexton('stream list')).stdout).toMatch(/^kept +\d+ +ACTIVE \(held\)/m);
  expect((await sexton('stream list --all')).stdout).toMatch(/^old +\d+ +DELETED \(paused\)/m);
  expect((await sexton('stream list --held')).stdout).toMatch(/HELD BY +REASON\nkept .*Z +- +case-7\n$/);
  expect((await sexton('stream list --paused')).stdout).toMatch(/PAUSED BY.*REASON\nold .*Z +ticket-1\n$/);
  expect((await sexton('stream list --state deleted')).stdout).toMatch(/DELETED BY.*\nold .*\n$/);
});

it('purge list NAME says everything that the purge waits for', async () => {
  for (const line of ['stream delete web', 'purge pause old', 'stream hold old --reason case-8'])
    await sexton(line);
  const { stdout } = await sexton('purge list old');
  expect(stdout).toMatch(/PAUSED \(held\)\nwhy +held since .*: case-8\nwhy +paused since /);
  expect(stdout).not.toContain('web');
  expect(stdout).toMatch(/objects +none deleted yet, and no scan has counted them/);
  expect((await sexton('purge list kept')).stderr).toContain('no unfinished purge');
  expect(await sexton('purge list wbe')).toMatchObject({ status: 4 });
});

it('a hold for a second case stays after the release of the first', async () => {
  expect((await sexton('stream hold kept --reason case-8')).stdout).toMatch(/held .*case-7\nheld .*case-8/);
  expect((await sexton('stream list --held')).stdout).toContain('case-7; case-8');
  expect(await sexton('stream release kept')).toMatchObject({
    status: 4,
    stderr: expect.stringMatching(/--reason.*case-7.*case-8/),
  });
  expect((await sexton('stream release kept --reason case-7')).stderr).toContain('stays held');
  expect((await sexton('stream delete kept')).stderr).toContain('case-8');
});

it('a hold is released by its printed reason, also if that only looks like an escape', async () => {
  const printed = String.raw`case\u200b8`;
  for (const reason of ['case\u200b8', printed]) {
    await sexton(`stream hold web --reason ${reason}`);
    expect((await sexton('stream get web')).stdout).toContain(printed);
    // As the program reads its arguments.
    expect(await sexton(`stream release web --reason ${fromPrintable(printed)}`)).toMatchObject({
      status: 0,
    });
  }
});

it.each(['old', '--all'])('purge resume %s shows the pause that it ends', async (target) => {
  await sexton(`purge pause ${target} --reason ticket-88`);
  expect((await sexton(`purge resume ${target}`)).stderr).toMatch(/the pause of .*: ticket-88/);
  expect((await sexton(`purge resume ${target}`)).stderr).toBe('');
});

it.each(['old', '--all'])(
  'the first reason of purge pause %s stays, and the second caller gets a warning',
  async (target) => {
    await sexton(`purge pause ${target} --reason first`);
    expect((await sexton(`purge pause ${target} --reason second`)).stderr).toMatch(
      /reason was not kept.*: first$/m,
    );
    expect((await sexton('purge list old')).stdout).toMatch(/why .*paused since \S+Z: first; to end that: /);
  },
);

it('stream get shows that the leader blocks a purge that is committed as WAITING', async () => {
  const [node] = await cluster(1);
  const inPhase = (phase: 'WAITING' | 'BLOCKED') =>
    wireStream({
      state: 'STREAM_STATE_DELETED',
      purgeAfter: seconds(T0),
      purge: { phase: `PURGE_PHASE_${phase}` },
    });
  node!.on('GetStream', () => ({ stream: inPhase('WAITING') }));
  node!.on('ListStreams', () => ({ streams: [] }));
  node!.on('ListPurges', () => ({ purges: [{ stream: inPhase('BLOCKED') }], summary: {}, storeLoad: {} }));
  expect((await ask([node!], ['stream', 'get', 'web'])).stdout).toMatch(/^purge +BLOCKED/m);
});

it('an advised command runs for a name that looks like a flag', async () => {
  await sexton('stream create /-x');
  const { stderr } = await sexton('stream create /-x');
  const advised = /^Next: sexton (.*)/m.exec(stderr)?.[1] ?? '';
  expect(await run(advised.split(' '))).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^stream +-x$/m),
  });
});

it('a hold or a delete of an unknown name says how to adopt the stream', async () => {
  expect((await sexton('stream delete fresh')).stderr).toMatch(
    /'sexton adopt fresh --yes', and repeat the delete/,
  );
  expect((await sexton('stream hold fresh --reason x')).stderr).toMatch(
    /'sexton adopt fresh --yes', and repeat the hold/,
  );
});

it.each(['stream delete again --wait', 'purge now again --yes --wait', 'stream hold again --reason x'])(
  '%s says that a writer may have created the purged name again',
  async (line) => {
    const incarnation = node.apply(create('again', { prefix: 'again/' })).index;
    node.apply(markDeleted('again', { gracePeriodMs: 0 }));
    node.apply(beginPurge(incarnation, node.apply(beginDrain(incarnation)).index));
    node.apply(markPurged(incarnation));
    expect((await sexton(line)).stderr).toMatch(/'sexton adopt again --yes', and repeat the/);
  },
);

it('a release asks a person before a deleted stream can be purged', async () => {
  node.apply(markDeleted('web', { gracePeriodMs: 0 }));
  await sexton('stream hold web --reason case-1');
  const line = ['stream', 'release', 'web', `--endpoints=${server.address}`];
  expect(await run(line, { ask: () => Promise.resolve('n') })).toMatchObject({
    status: 5,
    stderr: expect.stringMatching(/is DELETED: .* can begin at once.*'sexton stream undelete web /),
  });
  expect((await sexton('stream list --all --held')).stdout).toContain('web');
});

it('a release asks a person only if a purge would continue', async () => {
  node.apply(create('gone'));
  const { incarnation } = JSON.parse((await sexton('stream get gone -o json')).stdout) as {
    incarnation: number;
  };
  node.apply(markDeleted('gone', { gracePeriodMs: 0 }));
  node.apply(beginPurge(incarnation, node.apply(beginDrain(incarnation)).index));
  for (const reason of ['a', 'b']) await sexton(`stream hold gone --reason ${reason}`);
  const release = (line: string, answer: string) =>
    run(['stream', 'release', ...line.split(' '), `--endpoints=${server.address}`], {
      ask: () => Promise.resolve(answer),
    });
  expect((await release('kept', 'n')).status).toBe(0);
  expect((await release('gone --reason a', 'n')).status).toBe(0);
  expect(await release('gone', 'n')).toMatchObject({
    status: 5,
    stderr: expect.stringContaining('is PURGING'),
  });
  expect((await sexton('stream list --all --held')).stdout).toContain('gone');
  expect((await release('gone', 'y')).status).toBe(0);
});

it('usage does not tell a caller who may be a reader to scan', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'sexton-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, 'token'), 'abc');
  const { stderr } = await sexton(`usage --token-file ${join(directory, 'token')}`);
  expect(stderr).toMatch(
    /An operator can start one with 'sexton usage --scan'\nAdd to each .* credentials: --endpoints \S+\n$/,
  );
});

it('backup save says when it has replaced a file', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'sexton-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const save = `backup save ${join(directory, 'a.backup')}`;
  expect(await sexton(save)).toMatchObject({ status: 0, stderr: '' });
  expect((await sexton(save)).stderr).toMatch(/^note: replaced the existing .*a\.backup/);
});

it('an unreadable certificate is an error in JSON with -o json', async () => {
  const { stderr } = await sexton('stream list -o json --tls-ca-file no-such.pem');
  expect(JSON.parse(stderr)).toMatchObject({ error: { reason: 'INVALID_ARGUMENT' } });
});

it('a variable for a list of values has whole values', async () => {
  const keys = ['a', 'b'].map((id) => `arn:aws:kms:eu-west-1:123456789012:key/${id}`);
  const env = { SEXTON_KMS_KEY: keys.join(', ') };
  const { stdout } = await run(['permissions', '--object-store=s3://logs'], { env });
  for (const key of keys) expect(stdout).toContain(`"${key}"`);
});

it.each([
  ['1,b=2', true],
  ['cn=a,ou=b', true],
  ['ann,bob', false],
])('--label a=%s is one label, as in earlier releases; warns: %s', async (value, warns) => {
  const { stdout, stderr } = await sexton(`stream create new --label a=${value} -o json`);
  expect(JSON.parse(stdout)).toHaveProperty('labels', { a: value });
  expect(stderr.includes('give each its own --label')).toBe(warns);
});
