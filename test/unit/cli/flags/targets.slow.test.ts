/** Which stream a command concerns: names with several incarnations, and variables that select streams. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readSummary } from '../../../../src/service/catalog/queries.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { type GrpcFixture, startGrpc } from '../../../support/grpc-fixture.js';
import {
  beginDrain,
  beginPurge,
  create,
  forget,
  markDeleted,
  markPurged,
} from '../../service/catalog/support/memory-catalog.js';
import { run } from '../run.js';

let node: FakeNode;
let server: GrpcFixture;

beforeEach(async () => {
  node = new FakeNode();
  node.raiseFeatureLevel();
  server = await startGrpc(node);
});
afterEach(async () => {
  await server.close();
});

const sexton = (line: string, env: NodeJS.ProcessEnv = {}) =>
  run([...line.split(' '), `--endpoints=${server.address}`], { env });

describe('a name that was created again after a wrong delete', () => {
  beforeEach(() => {
    for (const command of [create('web'), markDeleted('web'), create('web'), create('web2')])
      node.apply(command);
  });

  it('get and list show the deleted incarnation', async () => {
    expect((await sexton('stream get web')).stdout).toMatch(
      /ACTIVE[^]*Other incarnations[^]* 2 +DELETED +- .*web\/2\//,
    );
    expect(JSON.parse((await sexton('stream get web -o json')).stdout)).toMatchObject({
      incarnation: 4,
      otherIncarnations: [{ incarnation: 2 }],
    });
    const { stdout, stderr } = await sexton('stream list');
    expect(stdout).not.toContain('DELETED');
    expect(stderr).toContain('still have data: web.');
    expect((await sexton('stream list --all')).stderr).toBe('');
  });

  it('get shows it after the new incarnation is forgotten', async () => {
    node.apply(markDeleted('web'));
    node.apply(beginPurge(4, node.apply(beginDrain(4)).index));
    node.apply(markPurged(4));
    node.apply(forget(4));
    expect((await sexton('stream get web')).stdout).toMatch(/incarnation +2\nstate +DELETED/);
  });

  it('hold shows both holds, and release ends both', async () => {
    expect((await sexton('stream hold web --reason case-7')).stdout).toMatch(
      /held .*case-7[^]* 2 +DELETED +held/,
    );
    expect((await sexton('stream release web')).status).toBe(0);
    expect((await sexton('stream list --held')).stdout).not.toContain('web');
  });

  it('hold says that the purge of the deleted incarnation had begun', async () => {
    node.apply(beginPurge(2, node.apply(beginDrain(2)).index));
    expect((await sexton('stream hold web --reason case-7')).stderr).toMatch(/had begun.* --incarnation 2/);
  });

  it('undelete names the release that a hold by name makes necessary, in a form that SEXTON_TENANT allows', async () => {
    const env = { SEXTON_TENANT: 'acme' };
    await sexton('stream hold web --reason case-7');
    const { stderr } = await sexton('stream undelete /web', env);
    const [release = '', restore = ''] = [...stderr.matchAll(/'sexton (stream [^']+)'/g)].map(
      ([, line]) => line,
    );
    for (const line of [release, 'stream delete /web', restore])
      expect(await sexton(line, env)).toMatchObject({ status: 0 });
  });

  it('undelete names the commands that keep and restore the data', async () => {
    const { status, stderr } = await sexton('stream undelete web');
    const [keep = '', restore = ''] = [...stderr.matchAll(/'sexton (stream [^']+)'/g)].map(
      ([, line]) => line,
    );
    expect(stderr).toContain(`Add to each command that calls the cluster: --endpoints ${server.address}\n`);
    expect([status, keep]).toEqual([4, 'stream hold web --incarnation 2 --reason TEXT']);
    for (const line of [keep, 'stream delete web', restore])
      expect(await sexton(line)).toMatchObject({ status: 0 });
    expect((await sexton('stream get web')).stdout).toMatch(/incarnation +2\nstate +ACTIVE/);
  });
});

describe('a variable', () => {
  beforeEach(() => {
    for (const tenant of ['', 'acme']) node.apply(create('web', { tenant }));
  });

  it.each(['SEXTON_TENANT', 'SEXTON_NAME_PREFIX'])(
    '%s does not stop the pause of all purges',
    async (variable) => {
      const { status, stdout, stderr } = await sexton('purge pause --all', { [variable]: 'acme' });
      expect(status).toBe(0);
      expect(stdout + stderr).toContain('purges of the cluster are paused');
    },
  );

  it.each([
    ['SEXTON_TENANT=acme', 'stream delete web'],
    ['SEXTON_TENANT=acme', 'stream create api'],
    ['SEXTON_TENANT=acme', 'stream hold web --reason x'],
    ['SEXTON_TENANT=acme', 'purge retry web'],
    ['SEXTON_TENANT=acme', 'purge resume --all'],
    ['SEXTON_TENANT=acme', 'adopt --all --as deleted --yes'],
    ['SEXTON_TENANT=acme', 'check --repair --yes'],
    ['SEXTON_NAME_PREFIX=test-', 'stream delete web'],
    ['SEXTON_NAME_PREFIX=test-', 'purge resume --all'],
    ['SEXTON_DELETED_BY=ci', 'stream undelete web'],
    ['SEXTON_SINCE=2h', 'stream undelete web'],
    ['SEXTON_ALL=true', 'purge approve web'],
    ['SEXTON_ALL=true', 'purge resume'],
    ['SEXTON_INCARNATION=2', 'stream delete --name-prefix w --yes'],
    ['SEXTON_INCARNATION=2', 'purge pause --all'],
    ['SEXTON_ETAG=2', 'purge approve --all --yes'],
    ['SEXTON_DRY_RUN=1', 'leader transfer'],
    ['SEXTON_DRY_RUN=y', 'backup save x.backup'],
    ['SEXTON_VALIDATE_ONLY=1', 'member add --address a:1'],
    ['SEXTON_DRY_RUN=1', 'usage --scan'],
  ])('%s is not ignored: %s is refused', async (setting, line) => {
    const [variable = '', value] = setting.split('=');
    const { status, stderr } = await sexton(line, { [variable]: value });
    expect([status, stderr]).toEqual([3, expect.stringMatching(`error: .*${variable}`)]);
    expect(server.requests).toEqual([]);
  });

  it.each([
    [
      'SEXTON_TENANT=acme',
      'stream delete --name-prefix w --yes',
      '--tenant acme comes from the variable SEXTON_TENANT',
    ],
    ['SEXTON_TENANT=acme', 'stream delete /web', 'SEXTON_TENANT=acme does not apply'],
    [
      'SEXTON_INCARNATION=2',
      'stream delete web',
      '--incarnation 2 comes from the variable SEXTON_INCARNATION',
    ],
    [
      'SEXTON_GRACE_PERIOD=0s',
      'stream delete web',
      '--grace-period 0s comes from the variable SEXTON_GRACE_PERIOD',
    ],
    ['SEXTON_TENANT=acme', 'stream delete acme/web', '^$'],
    ['SEXTON_VALIDATE_ONLY=false', 'stream delete web', '^$'],
  ])('with %s, %s deletes one stream and says: %s', async (setting, line, note) => {
    const [variable = '', value] = setting.split('=');
    const { status, stderr } = await sexton(line, { [variable]: value });
    expect([status, stderr]).toEqual([0, expect.stringMatching(note)]);
    expect(readSummary(node.catalog).streams.DELETED).toBe(1);
  });

  it('that a read ignores gets a warning', async () => {
    expect(await sexton('stream get web', { SEXTON_TENANT: 'acme' })).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/^warning: .*write acme\/web/) as string,
    });
  });
});
