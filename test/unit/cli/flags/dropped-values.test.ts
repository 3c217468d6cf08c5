/** Repeated flags and empty values, on the real commands. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type GrpcFixture, startGrpc } from '../../../support/grpc-fixture.js';
import { World } from '../../service/audit/world.js';
import { type CliRun, run } from '../run.js';

let server: GrpcFixture;
beforeAll(async () => {
  const world = new World();
  world.create('web', 'web/');
  server = await startGrpc(world.node);
});
afterAll(() => server.close());

const sexton = (line: string, env: NodeJS.ProcessEnv = {}): Promise<CliRun> =>
  run(line.split(' '), { env: { SEXTON_ENDPOINTS: server.address, ...env } });

it.each([
  ['stream undelete --deleted-by=', '--name-prefix', 'web- api-'],
  ['stream undelete', '--deleted-by', 'ci cron'],
  ['stream undelete --deleted-by=', '--since', '2h 1h'],
  ['stream delete --yes', '--name-prefix', 'web-test web'],
  ['stream delete web', '--etag', 'a b'],
  ['stream delete web', '--grace-period', '0s 7d 1h'],
  ['stream hold web', '--reason', 'a b'],
  ['stream release web', '--reason', 'a b'],
  ['purge pause web', '--incarnation', '1 2'],
  ['purge approve --all', '--tenant', 'a b'],
  ['adopt old', '--prefix', 'a/ b/'],
  ['adopt old', '--as', 'active deleted'],
  ['adopt old --as=deleted', '--minimum-age', '7d 1h'],
  ['check --repair', '--settle-time', '1h 0s'],
  ['policy set', '--default-grace-period', '7d 1d'],
  ['policy set', '--min-grace-period', '7d 1d'],
  ['policy set', '--receipt-retention', '400d 100d'],
  ['policy set', '--max-purges-per-hour', '5 off'],
  ['restore file', '--after-revision', '10 9'],
])('%s refuses %s with the values %s', async (command, flag, values) => {
  const repeats = values.split(' ').map((value) => `${flag}=${value}`);
  const { status, stderr } = await sexton([command, ...repeats].join(' '));
  expect([status, stderr]).toEqual([3, expect.stringContaining(`error: ${flag} is given more than once`)]);
});

it.each([
  ['stream delete web', '--etag'],
  ['purge now web --yes', '--etag'],
  ['stream delete web', '--request-id'],
  ['stream delete --yes', '--name-prefix'],
  ['purge approve --all --yes', '--name-prefix'],
  ['stream release web', '--reason'],
  ['adopt old --as=deleted --yes', '--prefix'],
])('%s refuses an empty %s', async (command, flag) => {
  const { status, stderr } = await sexton(`${command} ${flag}=`);
  expect([status, stderr]).toEqual([3, expect.stringContaining(`error: ${flag} must not be empty`)]);
});

it.each([
  ['stream list --name-prefix=api --name-prefix=web', '--name-prefix is given more than once'],
  ['stream list -o table --output=json', '--output is given more than once'],
  [
    'stream delete web --dry-run --grace-period=0s --grace-period=7d',
    '--grace-period is given more than once',
  ],
  ['stream list --name-prefix=', '--name-prefix has an empty value'],
])('%s runs with a warning', async (line, warning) => {
  expect(await sexton(line)).toEqual({
    status: 0,
    stdout: expect.stringContaining('web'),
    stderr: expect.stringContaining(`warning: ${warning}`),
  });
});

it('does not stop a service', async () => {
  const { status, stderr } = await sexton(
    'parseable gateway --dry-run --node=127.0.0.1:1 --listen=127.0.0.1:0 --grace-period=7d --grace-period=0s',
  );
  expect([status, stderr]).toEqual([0, expect.stringContaining('warning: --grace-period')]);
});

it.each([
  'stream list --state=active --state=deleted --tenant=',
  'stream create api --dry-run --label=a=1 --label=b=2',
  'stream delete web --dry-run --validate-only --grace-period=1h --grace-period=60m',
  'permissions --object-store=s3://logs --kms-key=arn:aws:kms:us-east-1:111122223333:key/a --kms-key=arn:aws:kms:us-east-1:111122223333:key/b',
])('%s drops nothing, also if it overrides a variable', async (line) => {
  const { status, stderr } = await sexton(line, { SEXTON_GRACE_PERIOD: '7d' });
  expect([status, stderr]).toEqual([0, expect.not.stringContaining('warning')]);
});

it('only warns of an empty prefix in an undelete, because a refusal would protect nothing', async () => {
  expect(await sexton('stream undelete --deleted-by= --name-prefix=')).toMatchObject({
    status: 0,
    stderr: expect.stringContaining('warning: --name-prefix has an empty value'),
  });
});
