/** `sexton cluster init`, and what other commands take from its directory. No test here reaches a host. */
import { X509Certificate } from 'node:crypto';
import {
  appendFileSync,
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { newHostPair } from '../../../../src/addons/cluster/directory/certificates.js';
import { readClusterDirectory } from '../../../../src/addons/cluster/directory/cluster-directory.js';
import { endpointsIn } from '../../../../src/addons/cluster/directory/location.js';
import { envFileText, withoutSecrets } from '../../../../src/addons/cluster/member-env.js';
import { applyClusterDirectory } from '../../../../src/cli/flags/cluster-directory.js';
import { applyEnvironment } from '../../../../src/cli/flags/environment.js';
import { createProgram } from '../../../../src/cli/run-cli.js';
import { parseVariables } from '../../../../src/shared/env-file.js';
import { run, testIo } from '../run.js';

const SECRET = `it's "$(reboot)" \\ \`id\` # not a comment`;
let home: string;
let directory: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'sexton-home-'));
  directory = join(home, '.config', 'sexton', 'cluster');
});
afterEach(() => rmSync(home, { recursive: true }));

const sexton = (args: string[], env: NodeJS.ProcessEnv = {}) =>
  run(args, { env: { HOME: home, PATH: join(home, 'bin'), ...env } });
const init = (env: NodeJS.ProcessEnv = {}, hosts = ['a', 'deploy@b', 'fd00::3']) =>
  sexton(['cluster', 'init', ...hosts, '--object-store', 's3://logs'], env);
const chosen = () => readClusterDirectory(directory).settings.chosenFor('a');

describe('cluster init', () => {
  it('makes a private directory with the settings as text, and shows no secret', async () => {
    const env = {
      AWS_ACCESS_KEY_ID: 'id',
      AWS_SECRET_ACCESS_KEY: SECRET,
      AZURE_STORAGE_KEY: 'other',
      SEXTON_ALARM_WEBHOOK: 'https://chat.example/hook',
    };
    const { status, stdout, stderr } = await init(env);
    expect(status).toBe(0);
    expect(stdout + stderr).not.toMatch(/reboot|hook$|chat\.example/);
    expect(statSync(directory).mode & 0o777).toBe(0o700);
    expect(readdirSync(directory).map((name) => statSync(join(directory, name)).mode & 0o077)).toEqual(
      Array(9).fill(0),
    );
    expect(chosen()).toMatchObject({
      AWS_SECRET_ACCESS_KEY: SECRET,
      SEXTON_ALARM_WEBHOOK: env.SEXTON_ALARM_WEBHOOK,
      SEXTON_NOTICE_WEBHOOK: env.SEXTON_ALARM_WEBHOOK,
      SEXTON_LISTEN: '[::]:7401',
    });
    expect(chosen()).not.toHaveProperty('AZURE_STORAGE_KEY');
    expect((await sexton(['token', 'list'])).stdout).toMatch(
      /admin +admin.*approver +admin.*ingest +ingest.*prometheus +reader/s,
    );
  });

  it('does not copy the keys of a login session', async () => {
    const { stdout } = await init({
      AWS_ACCESS_KEY_ID: 'id',
      AWS_SECRET_ACCESS_KEY: 'key',
      AWS_SESSION_TOKEN: 'hour',
      AWS_REGION: 'eu-west-1',
    });
    expect(Object.keys(chosen()).filter((name) => name.startsWith('AWS_'))).toEqual(['AWS_REGION']);
    expect(stdout).toContain('no lasting key');
  });

  it('never overwrites a directory', async () => {
    await init();
    const key = readFileSync(join(directory, 'ca.key'), 'utf8');
    expect((await init()).status).toBe(4);
    rmSync(join(directory, 'settings.env'));
    expect((await init()).status).toBe(3);
    expect(readFileSync(join(directory, 'ca.key'), 'utf8')).toBe(key);
  });

  it.each(['a;reboot', '$(id)', 'u@-oProxyCommand=x', '../a', 'a:22', 'a,A'])(
    'refuses the host %s',
    async (host) => {
      expect((await init({}, [host])).status).toBe(3);
      expect(existsSync(directory)).toBe(false);
    },
  );

  it.each(['sexton-1.example', '10.0.0.1', 'fd00::3'])('signs a certificate for %s', async (host) => {
    await init();
    const { signer } = readClusterDirectory(directory);
    const certificate = new X509Certificate((await newHostPair(host, signer!, Date.now())).certificate);
    expect(
      certificate.checkIssued(signer!.certificate) && certificate.verify(signer!.certificate.publicKey),
    ).toBe(true);
    expect(host.startsWith('sexton') ? certificate.checkHost(host) : certificate.checkIP(host)).toBe(host);
  });
});

describe('the settings', () => {
  it.each([
    ['SEXTON_MEMBER_ID=2', "is set by 'sexton cluster' itself"],
    ['SEXTON_BACKUP_KEEP=many', 'SEXTON_BACKUP_KEEP in the cluster directory: is not valid'],
    ['SEXTON_ALARM_WEBHOOK=chat.example/hook', 'settings.env: must be a URL'],
    ['SEXTON_HTTP_LISTEN=off', 'again in line'],
    ['SEXTON_LOG_LEVEL: debug', 'has no NAME=value in line'],
    ['AWS_SECRET_ACCESS_KEY="open', 'a quote that is not closed'],
  ])('refuse %s before any connection', async (line, message) => {
    await init();
    appendFileSync(join(directory, 'settings.env'), `${line}\n`);
    expect(await sexton(['cluster', 'apply'])).toMatchObject({
      status: 3,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });

  it('refuse an access file that would lock the directory out', async () => {
    await init();
    await sexton(['token', 'revoke', 'admin']);
    expect((await sexton(['cluster', 'apply'])).stderr).toContain('would lock you out');
  });

  it('keep every value through the file of a host, and out of its messages', () => {
    const variables = {
      AWS_SECRET_ACCESS_KEY: SECRET,
      EMPTY: '',
      SPACES: ' a ',
      URL: 's3://a?b=c&d=[e]',
      WORD: 'größe',
    };
    expect(parseVariables(envFileText(variables), () => true)).toEqual(variables);
    expect(withoutSecrets(`bad ${SECRET} größe`, variables)).toBe('bad [AWS_SECRET_ACCESS_KEY] größe');
  });
});

describe('ssh', () => {
  it("keeps the user's check of host keys, and its failure names the host and the cause", async () => {
    await init({ AWS_SECRET_ACCESS_KEY: SECRET });
    mkdirSync(join(home, 'bin'));
    const ssh = join(home, 'bin', 'ssh');
    writeFileSync(
      ssh,
      '#!/bin/sh\nprintf "%s\\n" "$*" >>"$HOME/arguments"\necho "Host key verification failed." >&2\nexit 255\n',
    );
    chmodSync(ssh, 0o755);
    const { status, stderr } = await sexton(['cluster', 'init', '--from', 'deploy@b']);
    expect(status).toBe(4);
    expect(stderr).toContain('b cannot be reached: Host key verification failed.');
    const words = readFileSync(join(home, 'arguments'), 'utf8');
    expect(words).toContain(' -- deploy@b ');
    expect(words).not.toMatch(/HostKey|KnownHosts|reboot/);
  });
});

describe('other commands', () => {
  /** The connection that `status` would use. */
  function connection(args: string[], variables: NodeJS.ProcessEnv = {}) {
    const env = { HOME: home, ...variables };
    const command = createProgram(testIo(), () => undefined).commands.find(
      (each) => each.name() === 'status',
    )!;
    command.parseOptions(args);
    applyEnvironment(command, env);
    applyClusterDirectory(command, env);
    const { endpoints, tlsCaFile, tokenFile } = command.opts<Record<string, string>>();
    return [endpoints?.startsWith('127.0.0.1') ? 'local' : endpoints, tlsCaFile, tokenFile].map((each) =>
      each?.replace(`${directory}/`, '').replace(`${home}/`, ''),
    );
  }
  const HOSTS = 'a:7401,b:7401,[fd00::3]:7401';

  it('take the hosts, the authority and the token from the directory', async () => {
    expect(connection([])).toEqual(['local', undefined, undefined]);
    await init();
    expect(connection([])).toEqual([HOSTS, 'ca.crt', 'admin.token']);
    expect(connection([], { HOME: '/nowhere', SEXTON_CLUSTER: directory })).toEqual([
      HOSTS,
      'ca.crt',
      'admin.token',
    ]);
    expect(connection(['--token-file', join(directory, 'approver.token')])).toEqual([
      HOSTS,
      'ca.crt',
      'approver.token',
    ]);
  });

  it('send no token to another cluster', async () => {
    await init();
    const other = join(home, 'other.token');
    await run(['token', 'create', '--name', 'x', '--role', 'admin', '--token-to', other]);
    expect(connection(['--endpoints', 'x:1'])).toEqual(['x:1', undefined, undefined]);
    expect(connection([], { SEXTON_ENDPOINTS: 'x:1', SEXTON_CLUSTER: directory })).toEqual([
      'x:1',
      undefined,
      undefined,
    ]);
    expect(connection(['--token-file', other])).toEqual(['local', undefined, 'other.token']);
    expect(connection(['--tls-ca-file', 'other.crt'])).toEqual(['local', 'other.crt', undefined]);
    expect(connection([], { SEXTON_DATA_DIR: 'of-parseable' })).toEqual(['local', undefined, undefined]);
  });

  it('do not fall back to another cluster if the named directory is not valid', () => {
    expect(() => connection(['--cluster', home])).toThrow('is not a cluster directory');
  });

  it('change the access file of the directory, and say that it is not applied', async () => {
    await init();
    const created = await sexton([
      'token',
      'create',
      '--name',
      'bob',
      '--role',
      'operator',
      '--token-to',
      join(home, 'bob.token'),
    ]);
    expect(created.stderr).toContain('until you run:\n  sexton cluster apply\n');
    expect((await sexton(['token', 'revoke', 'bob'])).stdout).toContain('sexton cluster apply');
    expect((await sexton(['token', 'list'], { SEXTON_ENDPOINTS: 'x:1' })).stderr).toContain(
      '--access-file: is required',
    );
  });

  it('call no host that is in HOSTS but not yet a member', async () => {
    await init();
    const [first = '', , third = ''] = endpointsIn(directory).split(',');
    const members = [first, third].map((endpoint) => endpoint.replace(/^\[|]?:\d+$/g, ''));
    writeFileSync(join(directory, 'members.txt'), `${members.join('\n')}\nreplaced\n`);
    expect(endpointsIn(directory)).toBe(`${first},${third}`);
  });

  it('use the directory in a shell whose endpoints are its hosts', async () => {
    await init();
    const listed = await sexton(['token', 'list'], { SEXTON_ENDPOINTS: endpointsIn(directory) });
    expect(listed.stdout).toContain('admin');
  });

  it('revoke a token in an older copy only after the directory has lost it', async () => {
    await init();
    await sexton(['token', 'create', '--name', 'bob', '--role', 'operator']);
    const copy = join(home, 'access.json');
    copyFileSync(join(directory, 'access.json'), copy);
    const inCopy = ['token', 'revoke', 'bob', '--access-file', copy];
    expect((await sexton(inCopy)).stderr).toContain('Revoke it there first');
    await sexton(['token', 'revoke', 'bob']);
    expect((await sexton(inCopy)).stdout).toContain('Revoked');
  });
});
