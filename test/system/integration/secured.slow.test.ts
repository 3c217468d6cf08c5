/** Three real nodes with TLS, member certificates and an access file: they form a cluster, forward calls, and refuse strangers. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { createToken } from '../../../src/service/access/tokens.js';
import { SextonClient } from '../../../src/client/index.js';
import { clientTls, pemPath } from '../../support/tls/files.js';
import { testCluster, type TestCluster } from './processes.js';

const directory = mkdtempSync(join(tmpdir(), 'sexton-secured-'));
let running: TestCluster | undefined;
const clients: SextonClient[] = [];
afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await running?.close();
  rmSync(directory, { recursive: true });
});

const secretFile = join(directory, 'secret');
const tlsFlags = [
  `--tls-cert-file=${pemPath('member')}`,
  `--tls-key-file=${pemPath('member-key')}`,
  `--tls-client-ca-file=${pemPath('authority')}`,
];

it.each([
  ['certificates', tlsFlags, clientTls()],
  ['a secret', [`--cluster-secret-file=${secretFile}`], false],
])('members that have %s', async (_what, flags, tls) => {
  mkdirSync(directory, { recursive: true });
  writeFileSync(secretFile, '0123456789abcdef'.repeat(4));
  const admin = createToken();
  const accessFile = join(directory, 'access.json');
  const accessLog = join(directory, 'access.log');
  writeFileSync(
    accessFile,
    JSON.stringify({ principals: [{ name: 'alice', role: 'admin', tokens: [admin.hash] }] }),
  );
  running = await testCluster({
    serveArguments: [...flags, '--access-file', accessFile, '--access-log', accessLog],
  });
  const { cluster } = running;
  cluster.start();
  const open = (endpoints: string[], token?: string): SextonClient => {
    const client = new SextonClient({
      endpoints,
      requestTimeoutMs: 60_000,
      tls,
      ...(token === undefined ? {} : { token }),
    });
    clients.push(client);
    return client;
  };
  const all = open(cluster.endpoints, admin.token);
  await all.createStream({ name: 'web' });
  const { leader } = await all.leaderStatus();
  const follower = cluster.members.find(({ id }) => id !== leader.memberId)!;
  // The follower forwards these, in the name of the caller.
  const there = open([follower.endpoint], admin.token);
  const session = await there.openIngestSession({ nodeId: 'ingest-1' });
  await session.close();
  await expect(open([follower.endpoint]).createStream({ name: 'db' })).rejects.toMatchObject({
    reason: 'UNAUTHENTICATED',
  });
  const log = readFileSync(accessLog, 'utf8');
  expect(log).toMatch(
    /"principal":"alice".*"method":"StreamService\/CreateStream","name":"web".*"result":"OK"/,
  );
  expect(log).toMatch(/"principal":"alice".*"method":"IngestService\/OpenSession"/);
  // No secret reaches a log.
  for (const { id } of cluster.members) expect(await running.log(id)).not.toContain(admin.token.slice(-43));
  expect(log).not.toContain(admin.token.slice(-43));
});
