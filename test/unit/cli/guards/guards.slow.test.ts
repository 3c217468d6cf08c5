/** Holds, the policy, approvals, receipts, and the commands for many streams. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readGuards } from '../../../../src/service/catalog/guards/state.js';
import { readCurrent } from '../../../../src/service/catalog/queries.js';
import { parseTime } from '../../../../src/cli/flags/parsers.js';
import type { CliIo } from '../../../../src/cli/io.js';
import { csvLine } from '../../../../src/cli/terminal/csv.js';
import { type PolicyAnswer, type Stream } from '../../../../src/client/index.js';
import { guardAlarms } from '../../../../src/service/node/status/alarms.js';
import { type GrpcFixture, startGrpc } from '../../../support/grpc-fixture.js';
import { clock, World } from '../../service/audit/world.js';
import { run } from '../run.js';

let world: World;
let server: GrpcFixture;

beforeEach(async () => {
  world = new World();
  world.node.raiseFeatureLevel();
  server = await startGrpc(world.node, { clock });
  for (const name of ['test-a', 'test-b', 'acme/test-c', 'web']) await sexton(`stream create ${name}`);
});
afterEach(() => server.close());

const sexton = (line: string, io: Partial<CliIo> = {}) =>
  run([...line.split(' '), `--endpoints=${server.address}`], io);

async function listed(flags = ''): Promise<string[]> {
  const { stdout } = await sexton(`stream list -o json ${flags}`.trim());
  return stdout.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as Stream).name));
}

describe('purge now', () => {
  const graceEndOf = (name: string) => readCurrent(world.node.catalog, '', name)?.graceEnd;
  beforeEach(async () => {
    const served = new AbortController();
    await world.node.sessions.serve(served.signal);
    for (const name of ['web', 'test-a']) await sexton(`stream delete ${name} --grace-period 7d`);
    return () => served.abort();
  });

  it('is named by a second delete, which says that it changed nothing', async () => {
    const note = async () => (await sexton('stream delete web --grace-period 0s')).stderr;
    expect((await sexton('stream delete test-b --grace-period 1d')).stderr).toBe('');
    expect(await note()).toMatch(
      /nothing was changed.*: sexton purge now web --incarnation \d+ --endpoints \S+\n$/,
    );
    await sexton('purge pause --all');
    expect(await note()).toMatch(/nothing was changed. 'sexton purge list web'/);
  });

  it('previews each stream, asks once, and says what the purges still wait for', async () => {
    await sexton('purge pause --all');
    const { status, stdout, stderr } = await sexton('purge now web test-a', {
      ask: () => Promise.resolve('y'),
    });
    expect(stderr).toMatch(/purge now +web.*ends now instead.*purge now +test-a.*bucket without a session/s);
    expect(stdout).toMatch(/delay +all purges are paused.*\nname is free +now/);
    expect([status, graceEndOf('web'), graceEndOf('test-a')]).toEqual([
      0,
      expect.anything(),
      expect.anything(),
    ]);
    expect(await sexton('purge now web')).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/^the grace period of web was over already\nAdd to each .*\n$/),
    });
  });

  it('says at once that a stream is in use, and purges it only with --discard-new-writes', async () => {
    const web = () => readCurrent(world.node.catalog, '', 'web')!;
    const { incarnation, tombstoneRevision = 0 } = web();
    const events = { tenant: '', name: 'web', incarnation, tombstoneRevision, ageMs: 0, sender: 'user ann' };
    world.node.apply({ kind: 'recordLateEvents', ...events });
    expect((await sexton('stream get web')).stdout).toMatch(/late events +first at .* from user ann/);
    const waiting = await sexton('purge now web -y --wait');
    expect(waiting.status).not.toBe(0);
    expect(waiting.stderr).toMatch(
      /^error: \[PURGE_PENDING\] web is still in use: .*user ann.*stream undelete.*--discard-new-writes/,
    );
    expect(web().graceEnd).toBeUndefined();
    expect((await sexton('purge now web --discard-new-writes --dry-run')).stdout).toMatch(
      /new writes +are also removed.*user ann/,
    );
    await sexton('purge now web --discard-new-writes', { ask: () => Promise.resolve('n') });
    expect(web().purge.discardNewWrites).toBe(false);
    // Nothing purges here, so the wait ends by its limit.
    expect((await sexton('purge now web --discard-new-writes -y --wait 1s')).stderr).toMatch(
      /DEADLINE_EXCEEDED.*\nNext: sexton purge list web /,
    );
    expect(web().purge.discardNewWrites).toBe(true);
  });

  it('says what only a person can lift before --wait waits', async () => {
    await sexton('purge pause --all');
    expect((await sexton('purge now web --dry-run')).stdout).toMatch(/^delay +all purges are paused/m);
    const { status, stderr } = await sexton('purge now web -y --wait 1s');
    expect([status, stderr]).toEqual([
      2,
      expect.stringMatching(
        /waits: .*'sexton purge resume --all'.*but not purged yet.*: --endpoints \S+\n$/s,
      ),
    ]);
  });

  const deleteAgain = async () => {
    await sexton('stream undelete web');
    await sexton('stream delete web --grace-period 7d');
    return 'y';
  };

  it.each<[string, Partial<CliIo>, number]>([
    ['web', { ask: () => Promise.resolve('') }, 5],
    ['web', {}, 3],
    ['web', { ask: deleteAgain }, 4],
    ['web --validate-only', {}, 0],
    ['web test-b --yes', {}, 4],
    ['web test-a --incarnation 1 --yes', {}, 3],
  ])('changes nothing with %s and %o', async (line, io, status) => {
    expect(await sexton(`purge now ${line}`, io)).toMatchObject({ status });
    expect(graceEndOf('web')).toBeUndefined();
  });
});

describe('a delete by name prefix', () => {
  it('shows the streams of one tenant, asks once, and deletes only what it has shown', async () => {
    const asked: string[] = [];
    const ask = async (question: string) => {
      asked.push(question);
      await sexton('stream create test-late');
      return 'y';
    };
    const { status, stderr } = await sexton('stream delete --name-prefix test- --grace-period 1d', { ask });
    expect([status, asked]).toEqual([0, ['Delete 2 streams? [y/N] ']]);
    expect(stderr).toMatch(/test-a.*\ntest-b.*\ngrace period: 1d/);
    expect(await listed()).toEqual(['test-late', 'web', 'test-c']);
  });

  it.each<[string, Partial<CliIo>, number]>([
    ['--name-prefix test-', { ask: () => Promise.resolve('') }, 5],
    ['--name-prefix test-', {}, 3],
    ['--name-prefix test- --validate-only', {}, 0],
    ['--name-prefix= --yes', {}, 3],
    ['--yes', { env: { SEXTON_NAME_PREFIX: 'test-' } }, 3],
    ['web --name-prefix test- --yes', {}, 3],
    ['--name-prefix test- --yes --wait', {}, 3],
  ])('deletes nothing with %s and %o', async (flags, io, status) => {
    expect(await sexton(`stream delete ${flags}`, io)).toMatchObject({ status });
    expect(await listed()).toHaveLength(4);
  });

  it('leaves a held stream, says so, and deletes it after its release', async () => {
    expect((await sexton('stream hold test-a --reason case-7')).stdout).toMatch(/held .*: case-7/);
    expect(await listed('--held')).toEqual(['test-a']);
    const { status, stderr } = await sexton('stream delete --name-prefix test- --yes');
    expect([status, stderr]).toEqual([
      4,
      expect.stringMatching(/test-a.*hold: case-7\n1 of 2 streams deleted/),
    ]);
    await sexton('stream release test-a');
    expect(await sexton('stream delete test-a')).toMatchObject({ status: 0 });
  });
});

describe('a release by name', () => {
  beforeEach(async () => {
    for (const line of ['delete web', 'create web']) await sexton(`stream ${line}`);
  });

  it('undoes a hold by name', async () => {
    await sexton('stream hold web --reason case-7');
    expect(await sexton('stream release web --dry-run')).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/^incarnations \d+, \d+ of web would be released\n$/),
    });
    expect(await listed('--held --all')).toEqual(['web', 'web']);
    expect(
      await sexton('stream release web --request-id 6f1c2a34-9b7d-4e15-8a20-3c5d7e9f0b12'),
    ).toMatchObject({ status: 0 });
    expect(await listed('--held --all')).toEqual([]);
  });

  it('releases nothing if the holds have different reasons', async () => {
    const incarnation = readCurrent(world.node.catalog, '', 'web')?.incarnation;
    await sexton(`stream hold web --incarnation ${incarnation} --reason case-6`);
    await sexton('stream hold web --reason case-7');
    expect(await sexton('stream release web')).toMatchObject({ status: 4 });
    expect(await listed('--held --all')).toEqual(['web', 'web']);
  });
});

it("adds no connection flags to a command in a hold's reason", async () => {
  const reason = "do not run 'sexton stream delete web' yet";
  await run(['stream', 'hold', 'web', '--reason', reason, `--endpoints=${server.address}`]);
  for (const line of ['stream get web', 'stream list --held', 'stream delete web --yes']) {
    const { stdout, stderr } = await sexton(line);
    expect(stdout + stderr, line).toContain(reason);
  }
});

it('an undelete of many holds a stream whose name is in use again', async () => {
  await sexton('stream delete --name-prefix test- --yes');
  await sexton('stream create test-a');
  const { status, stderr } = await sexton('stream undelete --deleted-by=');
  expect([status, stderr]).toEqual([
    4,
    expect.stringMatching(/test-a.*now has a hold.*retention.*\n1 of 2 streams undeleted/),
  ]);
  expect([await listed('--held'), await listed('--name-prefix test-b')]).toEqual([['test-a'], ['test-b']]);
});

it('the rehearsal of an undelete of many restores one incarnation of a name, like the command', async () => {
  for (const line of ['delete web', 'create web', 'delete web']) await sexton(`stream ${line}`);
  const rehearsed = await sexton('stream undelete --deleted-by= --validate-only');
  const done = await sexton('stream undelete --deleted-by=');
  expect([rehearsed.status, rehearsed.stdout.replace('would be ', '')]).toEqual([done.status, done.stdout]);
});

it.each(['test-b', '--name-prefix test- --yes'])(
  'the delete of %s prints the command that undoes it',
  async (selection) => {
    const before = await listed();
    const { stdout, stderr } = await sexton(`stream delete ${selection}`);
    expect(await listed()).not.toContain('test-b');
    const [, printed, endpoints] = /sexton (stream undelete .*) --endpoints (.*)/.exec(stdout + stderr)!;
    expect(endpoints).toBe(server.address);
    const undo = printed!.replaceAll("''", ''); // A shell removes the quotes.
    expect((await sexton(`${undo} --dry-run`)).stderr).not.toContain('set it aside');
    expect((await sexton(undo)).stderr).toContain('set it aside');
    expect(await listed()).toEqual(before);
  },
);

it('stream get shows the etag that a delete accepts', async () => {
  const etag = /^etag +(.*)/m.exec((await sexton('stream get web')).stdout)![1]!;
  expect(await sexton(`stream delete web --etag ${etag}`)).toMatchObject({ status: 0 });
});

it('an undelete of many says so if nothing matches', async () => {
  await sexton('stream delete web');
  expect((await sexton('stream undelete --deleted-by bob')).stderr).toContain('no DELETED stream matches');
});

it('policy set changes only the rules that it names', async () => {
  const policy = async (line: string) =>
    (JSON.parse((await sexton(`${line} -o json`)).stdout) as PolicyAnswer).policy;
  expect(await policy('policy')).toBeNull();
  await policy('policy set --min-grace-period 1d --max-purges-per-hour 5');
  expect(await policy('policy set --default-grace-period 1w')).toMatchObject({
    defaultGracePeriodMs: 604_800_000,
    minGracePeriodMs: 86_400_000,
    purgesPerHourMax: 5,
  });
  await sexton('policy set --min-grace-period 1d', { env: { SEXTON_DEFAULT_GRACE_PERIOD: '2d' } });
  expect(await policy('policy')).toMatchObject({ defaultGracePeriodMs: 604_800_000 });
  expect(await policy('policy set --max-purges-per-hour off')).not.toHaveProperty('purgesPerHourMax');
  expect(await sexton('policy set')).toMatchObject({ status: 3 });
  expect(await policy('policy remove')).toBeNull();
});

it('policy set --if-unset sets a policy, and never changes one', async () => {
  await sexton('policy set --if-unset --min-grace-period 14d');
  const again = await sexton('policy set --if-unset --min-grace-period 1d --max-purges-per-hour 20');
  expect(again).toMatchObject({ status: 0, stderr: expect.stringContaining('leaves it as it is') });
  expect(again.stdout).toMatch(/minimum grace period +14d\npurges in an hour +no limit/);
});

it('status says what is destroyed next, when, and on whose order', async () => {
  const line = async (flags = '') => /^next purge +(.*)/m.exec((await sexton(`status${flags}`)).stdout)?.[1];
  expect(await line()).toBe('none');
  await sexton('stream delete web --grace-period 1d');
  const web = readCurrent(world.node.catalog, '', 'web')!;
  const stream = { ...web, deletedBy: 'bob', deleteTimeMs: 1_000, purgeAfterMs: Date.UTC(2999, 0) };
  world.node.cluster.nextPurge = { stream, streamCount: 20 };
  expect(await line()).toMatch(/^web, WAITING, due in \d+d[^,]*; deleted by bob; 19 more pending$/);
  expect(await line(' --verbose')).toMatch(
    /^web, WAITING, due in \d+d.*, at 2999-01-01T00:00:00Z; deleted by bob at 1970-01-01T00:00:01Z; 19 more pending$/,
  );
  world.node.cluster.nextPurge = { stream: { ...stream, purgeAfterMs: 2_000 }, streamCount: 1 };
  expect(await line()).toMatch(/^web, QUEUED;/);
  const blocked = { ...stream, state: 'PURGING', purge: { ...web.purge, phase: 'BLOCKED' } } as const;
  world.node.cluster.nextPurge = { stream: blocked, streamCount: 1 };
  expect(await line()).toMatch(/^web, BLOCKED;/);
  world.node.cluster.nextPurge = { stream: undefined, streamCount: 0 };
  expect(await line()).toMatch(/^none; every deleted stream is held/);
});

it.each(['', 'bob'])(
  'the advice for deletes by %j undeletes no stream that the alarm is not about',
  (principal) => {
    const [alarm] = guardAlarms(readGuards(world.node.catalog), { shortGrace: [{ principal, streams: 2 }] });
    expect(alarm?.message).toContain("'sexton stream undelete NAME'");
    expect(alarm?.message).not.toContain('--deleted-by');
  },
);

it('purge approve lets the purges begin that wait for it', async () => {
  await sexton('policy set --max-purges-per-hour 0');
  await sexton('stream delete --name-prefix test- --yes');
  expect((await sexton('purge list')).stdout).toContain("waits for an admin's approval");
  expect(await sexton('purge approve --all')).toMatchObject({ status: 3 });
  await sexton('purge approve test-a');
  expect(await listed('--awaits-approval')).toEqual(['test-b']);
  expect(await sexton('purge approve --all --yes')).toMatchObject({ status: 0 });
  expect(await listed('--awaits-approval')).toEqual([]);
});

it('lists and approves the deletes with a short grace period, but not usual or held ones', async () => {
  await sexton('policy set --default-grace-period 7d --min-grace-period 1d');
  await sexton('stream delete test-a --grace-period 2d');
  await sexton('stream delete test-b --grace-period 1h');
  await sexton('stream delete acme/test-c --grace-period 2d');
  await sexton('stream hold acme/test-c --reason case');
  await sexton('stream delete web');
  expect(await listed('--awaits-approval')).toEqual(['test-a', 'test-b']);
  expect(await sexton('purge approve --all --yes')).toMatchObject({ status: 0 });
  expect(await listed('--awaits-approval')).toEqual([]);
  expect(readCurrent(world.node.catalog, '', 'web')?.approval).toBeUndefined();
  await sexton('stream release acme/test-c');
  expect(await listed('--awaits-approval')).toEqual(['test-c']);
});

it('purge history filters receipts, as a table and as CSV', async () => {
  for (const name of ['test-a', 'web']) {
    const { incarnation } = JSON.parse(
      (await sexton(`stream delete ${name} --grace-period 0 -o json`)).stdout,
    ) as Stream;
    const drained = world.node.apply({ kind: 'beginDrain', incarnation });
    const drainRevision = drained.stream?.drainRevision ?? 0;
    world.node.apply({ kind: 'beginPurge', incarnation, drainRevision });
    const totals = { objectsDeleted: 1_200, bytesDeleted: 2_048, uploadsAborted: 0 };
    world.node.apply({
      kind: 'markPurged',
      incarnation,
      ...totals,
      reusableAfterMs: 0,
      nextSweepTimeMs: undefined,
      mayRemain: ['REPLICAS'],
    });
  }
  expect((await sexton('purge history')).stdout).toMatch(/web .*>=1,200 +>=2.0 KiB .*REPLICAS\n.*test-a/);
  expect((await sexton('purge history --until 2001-01-01 -o json')).stdout).toBe('');
  let csv = '';
  const stdoutBytes = (bytes: Uint8Array) => Promise.resolve(void (csv += Buffer.from(bytes).toString()));
  await sexton('purge history web -o csv', { stdoutBytes });
  expect(csv).toMatch(
    /^\ufefftenant,name,.*,may_remain,grace_ended_by,grace_end_time,delete_note\r\n,web,.*,1200,0,2048,0,false,.*,REPLICAS,,,\r\n$/,
  );
});

it('text stays text in CSV', () => {
  const cells = [
    '=1+1',
    '+a',
    '-a',
    '@a',
    ' =a',
    '007',
    '1e5',
    'mar-1',
    'TRUE',
    "'a",
    'a,"b"',
    'a;b',
    'a\r\nb',
    'web',
    7,
    undefined,
  ];
  expect(csvLine(cells)).toBe(
    String.raw`'=1+1,'+a,'-a,'@a,' =a,'007,'1e5,'mar-1,'TRUE,''a,"a,""b""","a;b",a\x0d\x0ab,web,7,` + '\r\n',
  );
  expect(csvLine(['a;=1+1'])).toBe(`"a;'=1+1"\r\n`);
});

describe('a time', () => {
  const nowMs = Date.UTC(2026, 2, 1, 12);
  it.each([
    ['2h', '2026-03-01T10:00:00.000Z'],
    ['2026-02-28', '2026-02-28T00:00:00.000Z'],
    ['2026-02-28 14:30', '2026-02-28T14:30:00.000Z'],
    ['2026-02-28T14:30:05.120Z', '2026-02-28T14:30:05.120Z'],
    ['2026-02-28T14:30+02:00', '2026-02-28T12:30:00.000Z'],
  ])('%s is %s', (text, expected) => {
    expect(new Date(parseTime(text, nowMs)).toISOString()).toBe(expected);
  });

  it.each(['2026-02-30', '2026-13-01', '03/01/2026', '14:30', 'yesterday', '2026'])(
    '%s is refused',
    (text) => {
      expect(() => parseTime(text, nowMs)).toThrow(/^It must be/);
    },
  );
});

it('doctor mentions a missing policy, and does not take it for a problem', async () => {
  expect((await sexton('doctor')).stdout).toMatch(/^NOTICE +no policy is set/m);
  await sexton('policy set --min-grace-period 1d');
  expect((await sexton('doctor')).stdout).toMatch(/^OK +a policy is set/m);
});

it('doctor recalls a paused purge until it is resumed', async () => {
  await sexton('stream create forgotten');
  await sexton('stream delete forgotten --grace-period 1d --yes');
  await sexton('purge pause forgotten');
  expect((await sexton('doctor')).stdout).toMatch(/^NOTICE +Sexton removes nothing of 1 deleted stream/m);
  await sexton('purge resume forgotten');
  expect((await sexton('doctor')).stdout).not.toContain('purge is paused');
});
