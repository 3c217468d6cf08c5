/** A real node and the command line run with a marked secret of each kind. No output and no file that they write contains one. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createToken } from '../../../src/service/access/tokens.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { pemPath } from '../../support/tls/files.js';
import { run } from '../../unit/cli/run.js';
import { scratchDirectory, testCluster } from './processes.js';

/** The body of the answer. A stream of events is read up to the end of its first document. */
function bodyOf(url: string, token: string): Promise<string> {
  const options = {
    ca: readFileSync(pemPath('authority')),
    headers: { authorization: `Bearer ${token}` },
    agent: false,
  };
  return new Promise((resolve, reject) => {
    get(url, options, (response) => {
      let body = '';
      response.on('data', (part: Buffer) => {
        body += part.toString();
        if (/^data: .*\n\n/m.test(body)) response.destroy();
      });
      response.on('close', () => resolve(body));
    }).on('error', reject);
  });
}

function filesBelow(directory: string): [string, Buffer][] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name))]);
}

it('no secret is in the logs, the data directory, a backup, an HTTP answer or the output of a command', async () => {
  const [inputs, written] = [await scratchDirectory(), await scratchDirectory()];
  const input = (name: string, content: string): string => {
    writeFileSync(join(inputs, name), content);
    return join(inputs, name);
  };
  const s3 = await S3Endpoint.start();
  s3.createBucket('logs');
  const [admin, unknown] = [createToken(), createToken()];
  const secrets = {
    cluster: 'marked-cluster-secret-'.repeat(2),
    token: admin.token.slice(-43),
    unknownToken: unknown.token.slice(-43),
    malformedToken: 'marked.malformed.token',
    privateKey: readFileSync(pemPath('member-key'), 'utf8').split('\n')[2]!,
    store: s3.environment['AWS_SECRET_ACCESS_KEY']!,
  };
  const principals = [{ name: 'alice', role: 'admin', tokens: [admin.hash] }];
  const env = { AWS_REGION: 'us-east-1', ...s3.environment };
  const running = await testCluster({
    members: 1,
    objectStore: s3.storeUrl('logs'),
    env: { ...process.env, ...env },
    serveArguments: [
      '--log-level=debug',
      `--tls-cert-file=${pemPath('member')}`,
      `--tls-key-file=${pemPath('member-key')}`,
      `--cluster-secret-file=${input('secret', secrets.cluster)}`,
      `--access-file=${input('access.json', JSON.stringify({ principals }))}`,
      `--access-log=${join(written, 'access.log')}`,
    ],
  });
  onTestFinished(async () => {
    await running.close();
    await s3.stop();
    for (const directory of [inputs, written]) rmSync(directory, { recursive: true });
  });
  running.cluster.start();
  const member = running.cluster.member(1);

  const outputs: [string, string | Buffer][] = [];
  const command = async (token: string, ...args: readonly string[]): Promise<number> => {
    const flags = [
      `--endpoints=${member.endpoint}`,
      '--timeout=60s',
      `--tls-ca-file=${pemPath('authority')}`,
      `--token-file=${input('token', token)}`,
    ];
    const { status, stdout, stderr } = await run([...args, ...flags], { env });
    expect(status, stderr).not.toBe(EXIT_STATUS.INVALID_INPUT);
    outputs.push([args.join(' '), stdout + stderr]);
    return status;
  };
  expect(await command(admin.token, 'stream', 'create', 'web')).toBe(EXIT_STATUS.OK);
  expect(await command(admin.token, 'backup', 'save', join(written, 'backup'))).toBe(EXIT_STATUS.OK);
  await command(admin.token, 'doctor', `--object-store=${s3.storeUrl('logs')}`);
  for (const token of [admin.token, unknown.token, secrets.malformedToken]) {
    await command(token, 'stream', 'delete', 'web', '--yes');
    for (const format of ['table', 'json']) await command(token, 'status', '-o', format);
    for (const path of ['/metrics', '/status/events', '/status/streams'])
      outputs.push([path, await bodyOf(`https://127.0.0.1:${member.options.httpPort}${path}`, token)]);
  }
  await running.cluster.stop();

  outputs.push(...filesBelow(running.directory), ...filesBelow(written));
  const containing = (text: string): string[] =>
    outputs.filter(([, output]) => output.includes(text)).map(([name]) => name);
  expect(containing('alice')).toEqual(expect.arrayContaining(['access.log', 'backup']));
  expect(containing('"method":"ClusterService/Backup","result":"OK"')).toEqual(['access.log']);
  expect(containing('node.stopped')).toHaveLength(1);
  for (const [kind, secret] of Object.entries(secrets)) expect(containing(secret), kind).toEqual([]);
});
