/** --dry-run of the services beside Parseable. A stand-in has the gateway's address, as it does while they run. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../src/shared/logger.js';
import { openNodeStorage } from '../../../../src/service/storage/directory/open-node-storage.js';
import { type CliRun, run } from '../run.js';

const root = mkdtempSync(join(tmpdir(), 'sexton-dry-run-'));
const missing = join(root, 'missing');
let connections = 0;
const servers = [
  createServer().on('connection', () => connections++),
  createServer(),
  createServer(({ url }, response) => response.writeHead(url === '/sexton/livez' ? 200 : 404).end('ok\n')),
  createServer((_request, response) => response.end('<html>')),
].map((server) => server.listen(0, '127.0.0.1'));
await Promise.all(servers.map((server) => once(server, 'listening')));
const [node, member, gateway, other] = servers.map(
  (server) => `127.0.0.1:${(server.address() as AddressInfo).port}`,
);
await new Promise((resolve) => servers[1]?.close(resolve));
afterAll(() => {
  for (const server of servers) server.close();
  rmSync(root, { recursive: true });
});

const SETTINGS = {
  run: {
    P_ADDR: node,
    P_FS_DIR: join(root, 'store'),
    SEXTON_DATA_DIR: join(root, 'data'),
    SEXTON_LISTEN: member,
    SEXTON_GATEWAY_LISTEN: gateway,
    SEXTON_HTTP_LISTEN: 'off',
  },
  gateway: { SEXTON_NODE: node, SEXTON_ENDPOINTS: member, SEXTON_LISTEN: gateway },
};

function dryRun(
  command: keyof typeof SETTINGS,
  env: NodeJS.ProcessEnv,
  flags = ['--dry-run'],
): Promise<CliRun> {
  return run(['parseable', command, ...flags], { env: { ...SETTINGS[command], ...env } });
}

it.each(['run', 'gateway'] as const)(
  '%s accepts good settings, and neither writes nor contacts Parseable',
  async (command) => {
    for (const { status, stdout, stderr } of [
      await dryRun(command, {}),
      await dryRun(command, { SEXTON_DRY_RUN: '1' }, []),
    ]) {
      expect([status, stdout], stderr).toEqual([0, expect.stringContaining('The settings are valid')]);
      expect(stderr.includes('has no catalog')).toBe(command === 'run');
    }
    expect([readdirSync(root), connections]).toEqual([[], 0]);
  },
);

it.each([
  ['gateway', '--ca-file', { SEXTON_CA_FILE: missing }],
  ['gateway', 'to itself', { SEXTON_LISTEN: node }],
  ['run', 'SEXTON_GRACE_PERIOD', { SEXTON_GRACE_PERIOD: '1month' }],
  ['run', 'SEXTON_UPLOAD_DEADLINE', { SEXTON_UPLOAD_DEADLINE: 'soon' }],
  ['run', 'SEXTON_SCAN_EVERY', { SEXTON_SCAN_EVERY: 'daily' }],
  ['run', 'cannot be read', { SEXTON_TOKEN_FILE: missing }],
  ['run', '--credentials-file', { SEXTON_CREDENTIALS_FILE: missing }],
  ['run', '--cluster-secret-file', { SEXTON_CLUSTER_SECRET_FILE: missing }],
  ['run', '--insecure', { SEXTON_HTTP_LISTEN: '0.0.0.0:7411' }],
  [
    'run',
    '--http-listen uses that port',
    { SEXTON_GATEWAY_LISTEN: '127.0.0.1:7411', SEXTON_HTTP_LISTEN: undefined },
  ],
  [
    'run',
    '--http-listen uses that port',
    { SEXTON_GATEWAY_LISTEN: '0.0.0.0:7411', SEXTON_HTTP_LISTEN: undefined },
  ],
  ['run', '--listen uses that port', { SEXTON_HTTP_LISTEN: member }],
  ['run', 'Parseable uses that port', { SEXTON_HTTP_LISTEN: node }],
  ['run', '--backup-to', { SEXTON_BACKUP_TO: 'ftp://backups' }],
  ['run', '--backup-to', { SEXTON_BACKUP_TO: join(import.meta.filename, 'backups') }],
  ['run', 'both P_S3_BUCKET and P_FS_DIR', { P_S3_BUCKET: 'logs' }],
  ['run', "inside Parseable's store", { P_FS_DIR: root }],
] as const)('%s refuses a bad setting: %s', async (command, cause, env) => {
  const { status, stdout, stderr } = await dryRun(command, env);
  expect([status, stdout, stderr]).toEqual([3, '', expect.stringContaining(cause)]);
});

it.each([
  ['gateway', 'SEXTON_LISTEN', '--listen'],
  ['run', 'SEXTON_LISTEN', '--listen'],
  ['run', 'SEXTON_GATEWAY_LISTEN', '--gateway-listen'],
  ['run', 'SEXTON_HTTP_LISTEN', '--http-listen'],
] as const)('%s refuses a port of another program in %s', async (command, variable, flag) => {
  const { status, stderr } = await dryRun(command, { [variable]: other });
  expect(stderr).toMatch(new RegExp(`another program uses ${other}.* with ${flag}`));
  expect(status).not.toBe(0);
});

it('run refuses a log that it could not write', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-dry-run-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'helper.log'));
  const env = { ...SETTINGS.run, SEXTON_DATA_DIR: directory };
  const { status, stderr } = await run(['parseable', 'run', '--dry-run'], { env, isTerminal: true });
  expect([status, stderr]).toEqual([3, expect.stringContaining('helper.log')]);
});

it('run compares the settings with a data directory that is in use', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-dry-run-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const outcome = async (env: NodeJS.ProcessEnv): Promise<unknown> => {
    const { status, stderr } = await dryRun('run', { SEXTON_DATA_DIR: directory, ...env });
    return [status, stderr];
  };
  writeFileSync(join(directory, 'parseable-cluster-id'), 'logs\n');
  writeFileSync(join(directory, 'set-up'), '');
  expect(await outcome({})).toEqual([3, expect.stringContaining("cluster 'logs' is not in")]);
  expect(await outcome({ SEXTON_DATA_DIR: join(directory, 'set-up'), SEXTON_BACKUP_TO: 'off' })).toEqual([
    83,
    expect.stringContaining('cannot be used'),
  ]);

  const storage = await openNodeStorage({
    directory: join(directory, 'member'),
    clusterId: 'logs',
    memberId: 1,
    logger: silentLogger,
  });
  onTestFinished(() => storage.close());
  expect(await outcome({})).toEqual([0, '']);
  for (const env of [{ SEXTON_CLUSTER_ID: 'wrong' }, { SEXTON_MEMBER_ID: '2' }])
    expect(await outcome(env)).toEqual([82, expect.stringContaining('member 1 of cluster "logs"')]);
});

it('passes --discover of run to the helper, in place of the variable', async () => {
  const env = { SEXTON_QUERY: node, SEXTON_INGEST: other, SEXTON_DISCOVER: 'ftp://query' };
  expect(await dryRun('run', env)).toMatchObject({ status: 3, stderr: expect.stringContaining('discover') });
  expect(await dryRun('run', env, ['--dry-run', `--discover=${node}`])).toMatchObject({ status: 0 });
});
