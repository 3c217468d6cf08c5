/** One rule renews what the process keeps about a store: for the bucket and the backups, on S3 and Azure. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { ClientSecretCredential } from '@azure/identity';
import { BlobServiceClient } from '@azure/storage-blob';
import { expect, it, onTestFinished, vi } from 'vitest';
import { AzureAccount } from '../../../../src/service/objectstore/azure/account.js';
import { resolveAzureConfig } from '../../../../src/service/objectstore/azure/config.js';
import { AzureConnection } from '../../../../src/service/objectstore/azure/connection.js';
import { AzureLargeObjects } from '../../../../src/service/objectstore/azure/large-objects.js';
import { Signer } from '../../../../src/service/objectstore/azure/signer.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { openObjectStore } from '../../../../src/service/objectstore/open-object-store.js';
import { S3LargeObjects } from '../../../../src/service/objectstore/s3/large-objects.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { RENEW_AFTER_MS } from '../../../../src/shared/renewal.js';
import { VirtualClock } from '../../../support/clocks.js';
import { movingServer } from '../../../support/moving-server.js';
import { issue } from '../../../support/tls/issue.js';
import { temporaryDirectory } from '../storage/temporary-directory.js';
import { s3Config } from './s3-subject.js';

const call = { signal: new AbortController().signal };
const PATIENCE = { timeout: 10_000 };
const s3 = (url: string, env = {}) =>
  s3Config(`s3://logs?endpoint=${url}`, { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b', ...env });
const azure = (url: string, env: Record<string, string> = { P_AZR_ACCESS_KEY: 'a2V5' }) =>
  resolveAzureConfig({ endpoint: `${url}/acct`, container: 'logs' }, { P_AZR_ACCOUNT: 'acct', ...env });
const codeOf = (read: Promise<unknown>) =>
  read.then(
    () => 'NoSuchKey',
    (error: unknown) => (error as ObjectStoreError).code,
  );

async function reader(use: string, config: ReturnType<typeof s3 | typeof azure>, clock: VirtualClock) {
  if (use === 'bucket') {
    const store = await openObjectStore(config, { clock, logger: silentLogger });
    onTestFinished(() => store.close());
    return () => codeOf(store.getObject('a', call));
  }
  const objects =
    config.kind === 's3' ? new S3LargeObjects(config, clock) : await AzureLargeObjects.open(config, clock);
  onTestFinished(() => objects.close());
  return () => codeOf(buffer(objects.read('a')));
}

it.each([
  ['bucket', 'S3'],
  ['backups', 'S3'],
  ['bucket', 'Azure'],
  ['backups', 'Azure'],
])('leaves a connection to the wrong server: %s on %s', async (use, vendor) => {
  const clock = new VirtualClock();
  const server = await movingServer(vendor === 'S3' ? 'NoSuchKey' : 'BlobNotFound');
  const read = await reader(use, (vendor === 'S3' ? s3 : azure)(server.url), clock);
  clock.advanceSync(RENEW_AFTER_MS);
  expect(await read()).toBe('NoSuchKey');
  await setImmediate();
  server.move();
  expect(await read()).toBe('AccessDenied');
  await setImmediate();
  expect(await read()).toBe('NoSuchKey');
});

it.each(['bucket', 'backups'])('reads AWS_CA_BUNDLE again for the %s', async (use) => {
  const [clock, authority, directory] = [new VirtualClock(), issue('new'), await temporaryDirectory()];
  onTestFinished(() => directory.remove());
  const path = join(directory.path, 'ca.pem');
  await writeFile(path, issue('old').cert);
  const { url } = await movingServer('NoSuchKey', authority);
  const read = await reader(use, s3(url, { AWS_CA_BUNDLE: path }), clock);
  expect(await read()).toBe('UNABLE_TO_VERIFY_LEAF_SIGNATURE');
  await writeFile(path, authority.cert);
  clock.advanceSync(RENEW_AFTER_MS);
  await expect.poll(read, PATIENCE).toBe('NoSuchKey');
});

it("replaces Azure's token and delegation key, but keeps them while no login is possible", async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const logIn = vi
    .spyOn(ClientSecretCredential.prototype, 'getToken')
    .mockRejectedValue(new Error('unavailable'));
  const getKey = vi
    .spyOn(BlobServiceClient.prototype, 'getUserDelegationKey')
    .mockResolvedValue({ _response: { headers: new Map() } } as never);
  const clock = new VirtualClock();
  const { url } = await movingServer('BlobNotFound', issue('root'));
  const config = azure(url, { P_AZR_TENANT_ID: 't', P_AZR_CLIENT_ID: 'c', P_AZR_CLIENT_SECRET: 's' });
  const connection = await AzureConnection.open(config, {}, clock);
  const signer = new Signer(new AzureAccount(config, connection, clock));
  const first = connection.container.credential;
  await signer.ready(call);
  const afterFailure = async (logins: number) => {
    clock.advanceSync(RENEW_AFTER_MS);
    connection.failed(new ObjectStoreError('ACCESS_DENIED', undefined, 'denied'));
    await expect.poll(() => logIn.mock.calls.length, PATIENCE).toBe(logins);
    await setImmediate();
    await signer.ready(call);
    return { isNew: connection.container.credential !== first, keys: getKey.mock.calls.length };
  };
  expect(await afterFailure(1)).toEqual({ isNew: false, keys: 1 });
  logIn.mockResolvedValue({ token: 'new', expiresOnTimestamp: Infinity });
  expect(await afterFailure(2)).toEqual({ isNew: true, keys: 2 });
});
