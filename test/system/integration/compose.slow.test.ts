/**
 * deploy/compose.yaml without containers: its service `create-secrets` runs in a directory, and three nodes start with the
 * environment of the file. Only addresses and folders differ. Needs openssl.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { startProcess } from '../../support/run-process.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { readYaml, root } from '../../tooling/deploy/deploy-files.js';
import { withProgram } from '../../support/with-program.js';
import { PROGRAM, runProgram, testCluster, type TestCluster } from './processes.js';

interface Service {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly healthcheck: { readonly test: readonly string[] };
}
const [{ services }] = readYaml('deploy/compose.yaml') as [{ services: Readonly<Record<string, Service>> }];
const FOLDER = '/etc/sexton';

let running: TestCluster | undefined;
let store: S3Endpoint | undefined;
afterEach(async () => {
  await running?.close();
  await store?.stop();
});

/** Runs the commands of `create-secrets` in a folder, as a user who may not give files away. */
function createSecrets(folder: string): void {
  const programs = join(folder, 'programs');
  mkdirSync(programs, { recursive: true });
  writeFileSync(join(programs, 'sexton'), `#!/bin/sh\nexec '${process.execPath}' '${PROGRAM}' "$@"\n`);
  chmodSync(join(programs, 'sexton'), 0o755);
  symlinkSync('/bin/true', join(programs, 'chown'));
  const [script = ''] = services['create-secrets']!.command;
  const text = script.replaceAll('$$', '$').replace('/certificates.sh', `${root}/deploy/certificates.sh`);
  const { status, stderr } = spawnSync('/bin/sh', ['-euc', text], {
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, PATH: `${programs}:${process.env['PATH'] ?? ''}` },
  });
  expect(status, stderr).toBe(0);
}

const hasOpenssl = spawnSync('openssl', ['version']).status === 0;

it.runIf(hasOpenssl)(
  'the nodes of the compose file form a cluster with TLS, and refuse strangers',
  async () => {
    const environment = services['sexton-1']!.environment;
    // The folder is known only when the cluster exists, and a process gets its environment when it starts.
    const env: NodeJS.ProcessEnv = { PATH: process.env['PATH'] };
    running = await testCluster({ env, objectStore: 'local:/replaced' });
    const { cluster, directory } = running;
    createSecrets(directory);
    for (const [name, value] of Object.entries(environment)) env[name] = value.replace(FOLDER, directory);
    const credentials = readFileSync(env['AWS_SHARED_CREDENTIALS_FILE']!, 'utf8');
    const credential = (name: string): string =>
      new RegExp(`^${name}=(.+)$`, 'm').exec(credentials)?.[1] ?? '';
    store = await S3Endpoint.start({
      credentials: {
        accessKeyId: credential('aws_access_key_id'),
        secretAccessKey: credential('aws_secret_access_key'),
      },
    });
    store.createBucket('sexton');
    const backups = store.createBucket('sexton-backup');
    env['SEXTON_BACKUP_TO'] = environment['SEXTON_BACKUP_TO']!.replace('http://s3:7070', store.url);
    const bucket = environment['SEXTON_OBJECT_STORE']!.replace('http://s3:7070', store.url);
    const members = cluster.members.map((member) => {
      const own = services[`sexton-${member.id}`]!.environment;
      const file = (name: string): string => own[name]!.replace(FOLDER, directory);
      return withProgram(member, PROGRAM, [
        `--object-store=${bucket}`,
        `--tls-cert-file=${file('SEXTON_TLS_CERT_FILE')}`,
        `--tls-key-file=${file('SEXTON_TLS_KEY_FILE')}`,
      ]);
    });
    try {
      for (const member of members) member.start();
      const user = {
        ...env,
        SEXTON_ENDPOINTS: cluster.endpoints.join(','),
        SEXTON_TIMEOUT: '60s',
      };
      expect(await runProgram(['stream', 'create', 'web'], user)).toMatchObject({ code: 0, stderr: '' });

      const [, setPolicy = ''] = /until sexton (.*?);/.exec(services['set-policy']!.command[0]!) ?? [];
      expect(await runProgram(setPolicy.split(' '), user)).toMatchObject({ code: 0, stderr: '' });
      const { stdout } = await runProgram(['policy', 'get', '-o', 'json'], user);
      expect(JSON.parse(stdout)).toMatchObject({
        policy: { defaultGracePeriodMs: 60_000, purgesPerHourMax: 20 },
      });

      await expect.poll(() => backups.keys('sexton/')).toContainEqual(expect.stringMatching(/\.backup$/));

      const [, , script = ''] = services['sexton-1']!.healthcheck.test;
      const { endpoint, httpUrl } = members[0]!;
      const check = (variables: NodeJS.ProcessEnv) =>
        startProcess(process.execPath, [script, new URL(httpUrl).host, endpoint], undefined, {
          ...env,
          ...variables,
        }).ran;
      await expect.poll(() => check({ SEXTON_TOKEN_FILE: '' })).toMatchObject({ code: 0, stdout: 'ok\n' });
      // If only flags name the certificate, /readyz does not answer, and `sexton health` decides.
      const unnamed = { SEXTON_TLS_CERT_FILE: '', SEXTON_TLS_KEY_FILE: '' };
      expect(await check(unnamed)).toMatchObject({ code: 0 });
      expect(await check({ ...unnamed, SEXTON_TOKEN_FILE: '' })).toMatchObject({ code: 1 });

      const stranger = await runProgram(['status'], { ...user, SEXTON_TOKEN_FILE: '' });
      expect(stranger.stderr).toContain('UNAUTHENTICATED');
    } finally {
      await Promise.all(members.map((member) => member.kill()));
    }
  },
);
